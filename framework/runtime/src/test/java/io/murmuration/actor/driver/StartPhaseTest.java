package io.murmuration.actor.driver;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.slf4j.event.Level;

final class StartPhaseTest {
    private final StartPhase phase = new StartPhase(Duration.ofNanos(100));

    @Test
    void theStartLastsWhileTheReplicaWaitsForItsFirstLeader() {
        phase.leaderLost();
        phase.advance(1_000_000);

        assertThat(phase.level()).isEqualTo(Level.DEBUG);
    }

    @Test
    void laterLeadersDoNotExtendTheStart() {
        phase.running(1_000);
        phase.running(1_090);
        phase.advance(1_099);
        assertThat(phase.level()).isEqualTo(Level.DEBUG);

        phase.advance(1_100);
        assertThat(phase.level()).isEqualTo(Level.INFO);
    }

    @Test
    void theLossOfALeaderEndsTheStartAtOnce() {
        phase.running(1_000);
        phase.leaderLost();
        phase.advance(1_001);

        assertThat(phase.level()).isEqualTo(Level.INFO);
    }
}
