package io.murmuration.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class ScopedEffectKeysTest {
    private static final Meta META = new Meta(1, 1, Instant.EPOCH, Duration.ZERO, new UUID(0, 0), 0);

    record Pay(String key, boolean asks) implements Command<Void> {}

    record Mail() {}

    private static EntityBuilder<Long> builder() {
        return Entities.startingFrom(0L, Pay.class, Pay::key)
                .emitting(Mail.class)
                .onAnswer(Pay.class, (entity, rows, pay, answer, meta) -> Applied.of(entity))
                .on(
                        Pay.class,
                        (entity, pay, meta) -> pay.asks()
                                ? Applied.of(1L).request("17", new Pay("bolt/b", false))
                                : Applied.of(1L).emit("17", new Mail()));
    }

    private static List<String> keysOfRequestEffectAndAnswer(StateMachine<Entities<Long>> machine) {
        var asked = machine.apply(machine.initial(), new Pay("acme/a", true), META);
        Action.Emit request = (Action.Emit) asked.actions().get(0);
        List<Action> received = machine.apply(machine.initial(), (Command<?>) request.effect(), META)
                .actions();
        return List.of(request.key(), received.get(0).key(), received.get(1).key());
    }

    @Test
    void eachKeyBeginsWithThePartitionThatEmitsIt() {
        assertThat(keysOfRequestEffectAndAnswer(
                        builder().partitionedAt('/').scopingEffectKeys().build()))
                .containsExactly("acme//17", "bolt//17", "bolt//answer/acme//17");
    }

    @Test
    void partitionsAloneShareTheirKeys() {
        assertThat(keysOfRequestEffectAndAnswer(builder().partitionedAt('/').build()))
                .containsExactly("17", "17", "answer/17");
    }

    @Test
    void theOptionNeedsPartitions() {
        assertThatThrownBy(() -> builder().scopingEffectKeys().build()).hasMessageContaining("partitionedAt");
    }
}
