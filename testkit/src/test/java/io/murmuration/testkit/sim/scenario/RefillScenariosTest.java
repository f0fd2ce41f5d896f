package io.murmuration.testkit.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.actor.Wire;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.SnapshotRpc;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.profile.NodeLimits;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A member returns while the caller fills the disk limit of the log in about ten election timeouts. */
final class RefillScenariosTest {
    private static final long T = LoadedGroup.T;
    private static final int COMMAND_BYTES = 2_000;
    private static final long DISK_BYTES = 250 * COMMAND_BYTES;
    private static final int FULL_RATE = 25;

    private final Set<Long> downloads = new HashSet<>();
    private final LoadedGroup group = new SlowMember();
    private final SimNode member;
    private long downloadNanos = 20 * T;
    private long entryNanos;
    private long installNanos;

    RefillScenariosTest() {
        group.start(COMMAND_BYTES);
        member =
                group.nodes().stream().filter(node -> !node.leads()).findFirst().orElseThrow();
        member.host().crash(0);
        // The first simulated snapshots have too few bytes for a download in many steps.
        assertThat(group.write(11)).isEqualTo(11 * FULL_RATE);
        member.host().start();
    }

    /** Returns the commands of each election timeout until the member has caught up. */
    private List<Integer> refill() {
        List<Integer> rates = new ArrayList<>();
        do {
            rates.add(group.write(1));
            assertThat(group.leader().log().retainedBytes()).isLessThan(DISK_BYTES + 2 * COMMAND_BYTES);
            assertThat(rates).as("the duration of the refill").hasSizeLessThan(100);
        } while (member.log().commit() < group.leader().log().commit() - 10);
        return rates;
    }

    @Test
    void aSlowDownloadSlowsNobody() {
        assertThat(group.write(40)).isEqualTo(40 * FULL_RATE);
    }

    @Test
    void aFastRefillSlowsNobody() {
        downloadNanos = 2 * T;

        assertThat(refill()).containsOnly(FULL_RATE);
        assertThat(downloads).hasSize(1);
    }

    @Test
    void anInstallationThatHangsSlowsNobody() {
        downloadNanos = T;
        installNanos = 1_000 * T;
        group.write(7);

        assertThat(group.write(15)).isEqualTo(15 * FULL_RATE);
    }

    /** Delays the member's chunks, entries and decoding. */
    private final class SlowMember extends LoadedGroup {
        private final Map<ActorKind, Long> busyUntil = new HashMap<>();
        private long snapshotBytes;

        SlowMember() {
            super(new NodeLimits(1 << 20, 1L << 30, 0, 4, NodeLimits.WIDE.machine()), DISK_BYTES, Long.MAX_VALUE);
        }

        @Override
        public void transmit(SimNode node, ActorKind from, String other, ActorKind to, Wire message) {
            if (node(other) != member || !member.up()) {
                super.transmit(node, from, other, to, message);
                return;
            }
            long nanos = 0;
            if (message.body() instanceof LogRpc.SnapshotOffer offer) {
                snapshotBytes = offer.snapshot().size();
            } else if (message.body() instanceof LogRpc.AppendEntries append) {
                nanos = entryNanos * append.entries().size();
            } else if (message.body() instanceof SnapshotRpc.SnapshotChunk chunk
                    && chunk.bytes().size() > 0) {
                downloads.add(chunk.id().index());
                nanos = downloadNanos * chunk.bytes().size() / snapshotBytes;
            }
            long at = Math.max(now(), busyUntil.getOrDefault(to, 0L)) + nanos;
            busyUntil.put(to, at);
            engine.later(at - now(), "", () -> super.transmit(node, from, other, to, message));
        }

        @Override
        public void snapshotWork(SimNode node, String what, Runnable end) {
            long nanos = node == member && what.contains("decode") ? installNanos : 0;
            engine.later(node, ActorKind.CALLER, nanos, " " + what, end);
        }
    }
}
