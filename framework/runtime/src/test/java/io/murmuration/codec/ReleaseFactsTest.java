package io.murmuration.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.Group;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Test;

/** A group keeps data for a rollback while a release has other facts, so these must show each retention. */
final class ReleaseFactsTest {
    record Open(String key) implements Command<Void> {}

    record Opened(String key) {}

    private static String factsOf(ActorSystem<?> system, int days, long bytes) {
        var machine = Entities.startingFrom(0L, Open.class, Open::key)
                .on(Open.class, (count, open, meta) -> Applied.of(count + 1))
                .publishing(Opened.class, Duration.ofDays(days), bytes)
                .build();
        return GroupCodec.forGroup(system, Group.of("g", machine)).releaseFacts();
    }

    @Test
    void theRetentionOfTheFeedIsAFact() {
        try (Releases releases = new Releases()) {
            ActorSystem<Void> system = releases.system("");

            assertThat(factsOf(system, 7, 1 << 20))
                    .isEqualTo(factsOf(system, 7, 1 << 20))
                    .isNotIn(factsOf(system, 1, 1 << 20), factsOf(system, 7, 1 << 16));
        }
    }
}
