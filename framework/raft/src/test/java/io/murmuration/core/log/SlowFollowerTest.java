package io.murmuration.core.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.LogRpc;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Followers b and c keep up, while a downloads a snapshot slowly, and d may need one too. */
class SlowFollowerTest {
    private static final long T = JournaledLog.T;
    private static final long SNAPSHOT_BYTES = 1L << 30;

    private final JournaledLog rig = new JournaledLog(0, Logs.working("a", "b", "c", "d", "l"), List.of("b", "c"));
    private final long slow;

    SlowFollowerTest() {
        rig.write(10, 1_000);
        slow = rig.snapshot(SNAPSHOT_BYTES);
        assertThat(offerTo("a")).isEqualTo(slow);
        pull(0);
    }

    /** The follower answers a probe with an empty log. Returns the index of the snapshot that it is offered. */
    private long offerTo(String node) {
        rig.effects.clear();
        rig.now += T / 2;
        rig.perform(rig.log.wake(rig.now));
        rig.from(
                node,
                new LogRpc.Mismatched(1, Logs.sentAppend(rig.effects, node).sequence(), EntryId.NONE));
        return Logs.sent(rig.effects, node, LogRpc.SnapshotOffer.class)
                .get(0)
                .snapshot()
                .last()
                .index();
    }

    private void pull(double fraction) {
        rig.perform(rig.log.pulled(Logs.peer("a"), slow, fraction, rig.now));
    }

    private long newerSnapshot() {
        rig.write(10, 1_000);
        return rig.snapshot(SNAPSHOT_BYTES);
    }

    /** The advice early in a download that takes 100 T, while 20 commands are written in each T. */
    private String advice(int commandBytes) {
        for (int timeouts = 1; timeouts <= 6; timeouts++) {
            rig.now += T;
            pull(timeouts / 100.0);
            rig.write(20, commandBytes);
            rig.snapshot(SNAPSHOT_BYTES);
        }
        return advice(rig);
    }

    private static String advice(JournaledLog leader) {
        Lag lag = Objects.requireNonNull(leader.log.view(leader.now).leading())
                .followers()
                .get(0)
                .lag();
        assertThat(lag).isNotNull().matches(Lag::persists);
        return lag.advice("a");
    }

    @Test
    void anotherFollowerJoinsTheDownloadInsteadOfWaitingForIt() {
        newerSnapshot();

        assertThat(offerTo("d")).isEqualTo(slow);
    }

    @Test
    void anotherFollowerReplacesADownloadFromWhichTheLogNoLongerContinues() {
        rig.perform(rig.log.shareDisk(5_000, 15_000, rig.now));
        newerSnapshot();
        long newest = newerSnapshot();

        assertThat(offerTo("d")).isEqualTo(newest);
        assertThat(rig.effects).contains(new Effect.Outdated(slow));
    }

    @Test
    void aSnapshotThatHasArrivedIsNotOfferedAgain() {
        long newest = newerSnapshot();
        pull(1);

        assertThat(offerTo("d")).isEqualTo(newest);
    }

    @Test
    void theAdviceNamesTheFoldsOfAFollowerThatKeepsRefusingEntries() {
        JournaledLog full = new JournaledLog();
        for (long match = 1; match <= 12; match++) {
            // It accepts one entry in each T, and acknowledges no more of the entries that follow.
            for (int answers = 0; answers < 2; answers++) {
                List<LogRpc.AppendEntries> sent = Logs.sent(full.effects, "a", LogRpc.AppendEntries.class);
                full.from("a", new LogRpc.Matched(1, sent.get(sent.size() - 1).sequence(), match));
                full.write(2, 100);
            }
            full.now += T;
            full.perform(full.log.wake(full.now));
        }

        assertThat(advice(full)).startsWith("a cannot keep up, because its folds or snapshots are too slow");
    }

    @Test
    void theAdviceNamesTheHeapIfTheIndexOfTheEntriesWouldNotFit() {
        assertThat(advice(1))
                .contains("its link is too slow", "Set murmuration.log-bytes-max to at least 1MiB")
                .doesNotContain("log-disk-bytes-max");
    }

    @Test
    void theAdviceNamesTheVolumeIfItsFreeSpaceWouldNotAllowTheLimit() {
        rig.log.limitRetention(1 << 20, 1, 1 << 20);

        assertThat(advice(1_000))
                .contains("log-disk-bytes-max to at least 6MiB", "also need 18 MiB free beyond their reserve");
    }
}
