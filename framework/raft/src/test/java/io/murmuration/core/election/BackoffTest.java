package io.murmuration.core.election;

import static io.murmuration.core.election.Rig.N2;
import static io.murmuration.core.election.Rig.N3;
import static io.murmuration.core.election.Rig.T;
import static io.murmuration.core.election.Rig.THREE;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.ElectionRpc.Heartbeat;
import io.murmuration.core.model.ElectionRpc.RequestVote;
import io.murmuration.core.model.EntryId;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the timeouts after elections without a winner. */
final class BackoffTest {
    private static final EntryId END = new EntryId(5, 3);

    private final Rig rig = Rig.following(THREE, 3, END);

    @Test
    void candidateDoublesItsIntervalTwice() {
        assertSpreadUpTo(3, () -> {
            hearsLeader();
            losesElection();
            return losesElection();
        });
        assertSpreadUpTo(5, this::losesElection);
    }

    @Test
    void voterBacksOffToo() {
        rig.passes(T);

        assertSpreadUpTo(5, () -> {
            rig.receivesAndSettles(N3, new RequestVote(rig.term() + 1, END, false));
            return rig.waitsUntilPreCandidate();
        });
    }

    @Test
    void leaderEndsTheBackoff() {
        assertSpreadUpTo(2, () -> {
            losesElection();
            hearsLeader();
            return losesElection();
        });
    }

    @Test
    void partitionedNodeRequestsPreVotesAtTheUsualRate() {
        losesElection();
        losesElection();

        assertSpreadUpTo(2, rig::waitsUntilPreCandidate);
    }

    @Test
    void repeatedLeaderDownHintDoesNotCancelTheBackoff() {
        List<Duration> waits = samples(() -> {
            rig.standsUntilCandidate();
            rig.election.gone("n2", rig.now);
            return rig.waitsUntilPreCandidate();
        });

        assertThat(waits.get(0)).isEqualTo(T.dividedBy(2));
        assertThat(Collections.max(waits)).isGreaterThan(T.multipliedBy(3));
    }

    private Duration losesElection() {
        rig.standsUntilCandidate();
        return rig.waitsUntilPreCandidate();
    }

    private void hearsLeader() {
        rig.receivesAndSettles(N2, new Heartbeat(rig.term(), 1));
    }

    private static List<Duration> samples(Supplier<Duration> wait) {
        return Stream.generate(wait).limit(100).toList();
    }

    private static void assertSpreadUpTo(int timeouts, Supplier<Duration> wait) {
        List<Duration> waits = samples(wait);
        assertThat(Collections.min(waits)).isBetween(T, T.multipliedBy(2));
        assertThat(Collections.max(waits)).isBetween(T.multipliedBy(timeouts - 1), T.multipliedBy(timeouts));
    }
}
