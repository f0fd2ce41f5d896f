package io.murmuration.core.apply.leader;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
final class ReceiversTest {
    @Test
    void partitionsTakeTurnsAtAReceiverAndEachKeepsItsOrder() {
        DeliveryLimits oneAtATime = new DeliveryLimits(1, 1, 1, 1, SentCommands.relayed(SentCommands.BYTES_MAX));
        Receivers<String> receivers = new Receivers<>(oneAtATime, any -> true, effect -> effect.substring(0, 1));
        List.of("a1", "a2", "a3", "a4", "b1", "b2").forEach(effect -> receivers.add("shard", effect));
        receivers.remove("shard", "a3");

        List<String> started = new ArrayList<>();
        for (String next = receivers.next(0); next != null; next = receivers.next(0)) {
            started.add(next);
            receivers.answered("shard");
        }

        assertThat(started).containsExactly("a1", "b1", "a2", "b2", "a4");
    }
}
