package io.murmuration.testkit.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.actor.Wire;
import io.murmuration.core.log.Lag;
import io.murmuration.core.log.LogView;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.SnapshotRpc;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.IdleLogs;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.profile.NodeLimits;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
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

    /** Writes at the full rate until the member has caught up and is no longer reported. */
    private void refill() {
        int timeouts = 0;
        do {
            assertThat(group.write(1)).isEqualTo(FULL_RATE);
            assertThat(++timeouts).as("the duration of the refill").isLessThan(150);
        } while (member.log().commit() < group.leader().log().commit() - 10 || lag() != null);
    }

    private @Nullable Lag lag() {
        LogView view = group.leader().log().view(group.leader().nanos());
        return Objects.requireNonNull(view.leading()).followers().stream()
                .filter(follower -> follower.peer().node().equals(member.name()))
                .findFirst()
                .orElseThrow()
                .lag();
    }

    /** Writes at the full rate, and returns the advice, which there must be throughout the second half. */
    private String staysBehind(int timeouts) {
        assertThat(group.write(timeouts / 2)).isEqualTo(timeouts / 2 * FULL_RATE);
        for (int i = 0; i < timeouts / 2; i++) {
            assertThat(group.write(1)).isEqualTo(FULL_RATE);
            assertThat(group.leader().log().retainedBytes()).isLessThan(DISK_BYTES + 40 * COMMAND_BYTES);
            assertThat(lag()).isNotNull().matches(Lag::persists);
        }
        return Objects.requireNonNull(lag()).advice(member.name());
    }

    private static long number(String advice, String pattern) {
        Matcher matcher = Pattern.compile(pattern).matcher(advice);
        assertThat(matcher.find()).as(advice).isTrue();
        return Long.parseLong(matcher.group(1).replace(",", ""));
    }

    private void follow(String advice) {
        group.limitDisk(number(advice, "log-disk-bytes-max to at least (\\d+)MiB") << 20);
    }

    @Test
    void aFastRefillNeedsOneDownload() {
        downloadNanos = 2 * T;

        refill();

        assertThat(downloads).hasSize(1);
    }

    @Test
    void theAdvisedLimitLetsASlowDownloadFinish() {
        follow(staysBehind(60));

        refill();
    }

    @Test
    void theAdvisedLimitLetsASlowInstallationFinish() {
        downloadNanos = T;
        installNanos = 40 * T;
        String advice = staysBehind(90);
        assertThat(advice).startsWith("The refill of " + member.name() + " cannot finish, because its disk or CPU");
        assertThat(number(advice, "at least (\\d+)MiB")).isBetween(6L, 8L);

        follow(advice);

        refill();
    }

    @Test
    void theAdviceCoversTheOtherLogsOfTheNode() {
        downloadNanos = T;
        installNanos = 40 * T;
        group.nodes().forEach(node -> IdleLogs.add(node.host(), 3, 1L << 30));
        String advice = staysBehind(90);
        assertThat(advice).contains("each of the leader's 4 logs");

        follow(advice);

        refill();
    }

    @Test
    void noLimitIsAdvisedForASlowLinkAndTheMemberCatchesUpOnceTheLoadEnds() {
        downloadNanos = T;
        refill();
        entryNanos = T / 15;

        String advice = staysBehind(40);

        assertThat(advice)
                .contains("its link is too slow", "no murmuration.log-disk")
                .doesNotContain("Set ");
        double share = (double) number(advice, "receives ([\\d,]+)") / number(advice, "grows by ([\\d,]+)");
        assertThat(share).isBetween(0.5, 0.7);
        group.runFor(20 * T);
        assertThat(member.log().commit()).isEqualTo(group.leader().log().commit());
        assertThat(lag()).isNull();
    }

    @Test
    void anInstallationThatHangsSlowsNobody() {
        downloadNanos = T;
        installNanos = 1_000 * T;

        assertThat(staysBehind(40)).containsPattern("at least [\\d.]+ s to install");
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
