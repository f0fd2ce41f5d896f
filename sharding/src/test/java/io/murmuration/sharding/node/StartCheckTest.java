package io.murmuration.sharding.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.Status;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The election timeout is one nanosecond. */
final class StartCheckTest {
    private final StartCheck check = new StartCheck(Duration.ofNanos(1));

    @Test
    void aReplicaThatRestartsMustReplayItsLogAgain() {
        assertThat(passes("follower", 9, 1, 0)).isFalse();
        assertThat(passes("stopped", 0, 0, 20)).isFalse();
        assertThat(passes("recovering", 0, 0, 40)).isFalse();
        assertThat(passes("follower", 9, 1, 41)).isFalse();
        assertThat(passes("follower", 9, 9, 42)).isTrue();
    }

    @Test
    void aReplicaThatStopsWhileItIsAskedHasNotReplayedItsLog() {
        assertThat(passes("follower", 9, 1, 0)).isFalse();
        assertThat(passes("follower", 0, 0, 20)).isFalse();
    }

    @Test
    void aReplicaThatKeepsFailingHoldsTheServiceOnlyForAWhile() {
        assertThat(passes("stopped", 0, 0, 0)).isFalse();
        assertThat(passes("follower", 9, 1, 5)).isFalse();
        assertThat(passes("stopped", 0, 0, 10)).isTrue();
    }

    private boolean passes(String role, long last, long applied, long now) {
        List<String> voters = last == 0 ? List.of() : List.of("n1");
        check.note(
                0,
                new Status(
                        "g", "id", "n1", role, 1, null, last, last, applied, applied, 0, 0, voters, List.of(),
                        List.of(), null, Map.of(), null),
                now);
        return check.unchecked(Set.of(0)).isEmpty();
    }
}
