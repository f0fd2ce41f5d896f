package io.murmuration.testkit.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.actor.Wire;
import io.murmuration.core.model.LogRpc.RetainAfter;
import io.murmuration.core.model.SnapshotRpc.SnapshotChunk;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.profile.NodeLimits;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The leader changes while a member lags. Snapshots are large, and the tail lasts about three election timeouts. */
final class LaggingMemberScenariosTest {
    private static final long T = LoadedGroup.T;
    private static final int COMMAND_BYTES = 500;
    private static final int SNAPSHOT_BYTES = 1 << 20;
    private static final long DOWNLOAD_NANOS = 30 * T;

    /** What a log retains without a lagging member: the tail, and the entries since the last snapshot. */
    private static final long ROUTINE_BYTES = 160 * COMMAND_BYTES;

    private final Set<Long> downloads = new HashSet<>();
    private final LoadedGroup group = new SlowDownloads();
    private final SimNode member;
    private SimNode muted;
    private int notices;
    private boolean losesLastNotice;

    LaggingMemberScenariosTest() {
        group.group().codec().weighSnapshots(SNAPSHOT_BYTES);
        group.start(COMMAND_BYTES);
        member =
                group.nodes().stream().filter(node -> !node.leads()).findFirst().orElseThrow();
        group.write(4);
    }

    @Test
    void aMemberThatRestartsUnderAnotherLeaderNeedsNoSnapshot() {
        member.host().crash(0);
        group.write(8);
        // The election needs the member's vote, but it gets no entries until afterward.
        muted = group.leader();
        member.host().start();
        changeLeader();

        catchUp();

        assertThat(downloads).isEmpty();
        assertRoutineLogs();
    }

    @Test
    void aDownloadThatOutlastsTwoLeadersIsNotRepeated() {
        member.host().crash(0);
        group.write(14);
        member.host().start();
        for (int election = 0; election < 2; election++) {
            group.write(5);
            changeLeader();
        }

        catchUp();

        assertThat(downloads).hasSize(1);
        assertRoutineLogs();
    }

    @Test
    void aMemberThatStaysDownLosesItsEntriesOnEveryNode() {
        member.host().crash(0);
        group.write(14);

        assertRoutineLogs();
    }

    @Test
    void ifTheLastNoticeIsLostTheRetentionEndsAtTheSizeOfTheSnapshot() {
        losesLastNotice = true;
        member.host().crash(0);
        group.write(20);
        assertThat(group.nodes()).anyMatch(node -> node.up() && node.log().retainedBytes() > ROUTINE_BYTES);

        group.write(SNAPSHOT_BYTES / COMMAND_BYTES / 25 - 20);

        assertRoutineLogs();
    }

    @Test
    void noNoticeIsSentWhileNoMemberLags() {
        assertRoutineLogs();

        assertThat(notices).isZero();
    }

    /** Silences the leader until the other member that is up to date has replaced it. */
    private void changeLeader() {
        SimNode before = group.leader();
        muted = before;
        group.runFor(5 * T);
        muted = null;
        assertThat(group.leader()).isNotSameAs(before);
    }

    private void catchUp() {
        for (int timeouts = 0; member.log().commit() < group.leader().log().commit() - 10; timeouts++) {
            assertThat(timeouts).as("the duration of the catch-up").isLessThan(100);
            group.write(1);
        }
    }

    private void assertRoutineLogs() {
        group.write(5);
        assertThat(group.nodes().stream().filter(SimNode::up))
                .allSatisfy(node -> assertThat(node.log().retainedBytes()).isLessThan(ROUTINE_BYTES));
    }

    private final class SlowDownloads extends LoadedGroup {
        private long busyUntil;

        SlowDownloads() {
            super(
                    new NodeLimits(
                            1 << 20,
                            1L << 30,
                            80 * COMMAND_BYTES,
                            8 << 10,
                            NodeLimits.WIDE.machine().withSnapshotBytes(50 * COMMAND_BYTES)),
                    1L << 30,
                    Long.MAX_VALUE);
        }

        @Override
        public void transmit(SimNode node, ActorKind from, String other, ActorKind to, Wire message) {
            if (message.body() instanceof RetainAfter notice) {
                notices++;
                if (losesLastNotice && notice.index() == Long.MAX_VALUE) {
                    return;
                }
            }
            if (to == ActorKind.SNAPSHOTS && node(other) == member) {
                busyUntil = Math.max(now(), busyUntil);
                if (message.body() instanceof SnapshotChunk chunk
                        && chunk.bytes().size() > 0) {
                    downloads.add(chunk.id().index());
                    busyUntil += DOWNLOAD_NANOS * chunk.bytes().size() / SNAPSHOT_BYTES;
                }
                engine.later(busyUntil - now(), "", () -> super.transmit(node, from, other, to, message));
            } else if (node != muted) {
                super.transmit(node, from, other, to, message);
            }
        }
    }
}
