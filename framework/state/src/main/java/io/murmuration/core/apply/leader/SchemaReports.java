package io.murmuration.core.apply.leader;

import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.schema.ReplicaSchema;
import io.murmuration.core.model.MachineRpc.SchemaReport;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.time.Deadline;
import io.murmuration.machine.internal.DropControl;
import io.murmuration.machine.internal.IndexStates;
import io.murmuration.machine.internal.StoredRelations;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges {@link SchemaReport}s. A member sends its own when it is asked, and repeats it while it has a stale index
 * or the group has stored another digest for it. A report changes no state; the leader may log an entry in response. A
 * late, lost or repeated report can therefore only delay an index build, or repeat it. The leader drops a table or kind
 * on the basis of reports that are up to three seconds old, even if a sender has been rolled back meanwhile. Not
 * thread-safe.
 */
final class SchemaReports {
    static final long REPEAT_NANOS = 1_000_000_000;
    private static final long FRESH_NANOS = 3 * REPEAT_NANOS;

    private final AppliedState<?> state;
    private final ReplicaSchema schema;
    private final LeaderPort port;
    private final Map<Peer, Received> received = new HashMap<>();
    private @Nullable IndexStates reported;
    private boolean asked;
    private boolean awaitsService;
    private long repeatAt = Deadline.NEVER;

    private record Received(SchemaReport report, long freshUntil) {}

    SchemaReports(AppliedState<?> state, ReplicaSchema schema, LeaderPort port) {
        this.state = state;
        this.schema = schema;
        this.port = port;
        this.awaitsService = state.blueprint().machine().initial() instanceof DropControl.Gated;
    }

    void receive(Peer from, SchemaReport report, long now) {
        asked |= report.asks();
        received.merge(
                from,
                new Received(report, Deadline.after(now, FRESH_NANOS)),
                (known, next) -> known.report().applied() > report.applied() && !Deadline.due(known.freshUntil(), now)
                        ? known
                        : next);
        received.keySet().removeIf(peer -> !state.members().contains(peer));
    }

    @SuppressWarnings("ReferenceEquality") // another object stands for a change
    void step(long now) {
        if (!schema.isStored()) {
            repeatAt = Deadline.NEVER;
        } else if (asked || schema.indices() != reported || Deadline.due(repeatAt, now)) {
            // This may be the last member of a rollout. The leader then need not wait for its next request.
            boolean asks = schema.indices() != reported
                    && schema.sampling() != null
                    && !ownCode().isEmpty();
            reported = schema.indices();
            SchemaReport own = own(asks);
            boolean stale = !own.outdated().isEmpty() || !own.mismatched().isEmpty() || hasOtherDigest();
            if (asked
                    || asks
                    || stale
                    || repeatAt != Deadline.NEVER
                    || !schema.unbuilt().isEmpty()
                    || !own.dropping().isEmpty()) {
                port.tellMembers(own);
            }
            asked = false;
            repeatAt = stale ? Deadline.after(now, REPEAT_NANOS) : Deadline.NEVER;
        }
    }

    long wakeAt() {
        return repeatAt;
    }

    void ask() {
        port.tellMembers(own(true));
    }

    private SchemaReport own(boolean asks) {
        return schema.report(state.applied().index(), asks, ownDigest());
    }

    /** The digest of the code, a dot, and that of all else which an index function may read; or empty. */
    String ownDigest() {
        String code = ownCode();
        return code.isEmpty() ? "" : code + "." + state.blueprint().codec().decodingDigest();
    }

    /** Empty if it is unknown, or not needed. */
    String ownCode() {
        return !schema.kinds().indexIds().isEmpty() || schema.sampling() != null
                ? state.blueprint().codec().releaseDigest()
                : "";
    }

    private boolean hasOtherDigest() {
        String stored = schema.digests().members().get(state.blueprint().self().node());
        return stored != null && !stored.equals(ownDigest());
    }

    /** By node, the digests that the members have last announced. That of a silent member is the stored one. */
    Map<String, String> digests(long now) {
        Map<String, String> all = new TreeMap<>();
        state.members().everyone().forEach(peer -> {
            SchemaReport report = fresh(peer, now);
            all.put(
                    peer.node(),
                    report != null
                            ? report.digest()
                            : schema.digests().members().getOrDefault(peer.node(), ""));
        });
        all.values().removeIf(String::isEmpty);
        return all;
    }

    /** The indices that a member has reported since their last reset, each with such a member's node. */
    Map<String, String> stale(Function<SchemaReport, List<String>> listed, long now) {
        Map<String, String> all = new TreeMap<>();
        state.members().everyone().forEach(peer -> {
            SchemaReport report = fresh(peer, now);
            if (report != null) {
                listed.apply(report).stream()
                        .filter(id -> report.applied() >= schema.resetAt(id))
                        .forEach(id -> all.putIfAbsent(id, peer.node()));
            }
        });
        return all;
    }

    void permitDrops(boolean permitted) {
        awaitsService = !permitted;
    }

    /** Whether all members ask to drop a relation, and for a shard also the other nodes of its service. */
    boolean agreeToDrop(String name, long now) {
        return !awaitsService && allConfirm(report -> report.dropping().contains(name), now) && !dropLosesRequests();
    }

    /** Only a rollback could deliver them, and a drop would rule that out. */
    boolean dropLosesRequests() {
        return state.managed().effects.count() > 0
                && schema.dropping().stream()
                        .anyMatch(name -> StoredRelations.awaitsAnswers(Objects.requireNonNull(state.table()), name));
    }

    /** Whether every member has lately sent such a report. */
    boolean allConfirm(Predicate<SchemaReport> agrees, long now) {
        return state.members().everyone().allMatch(peer -> {
            SchemaReport report = fresh(peer, now);
            return report != null && agrees.test(report);
        });
    }

    /** Whether every member has lately reported this node's code, which must be known. */
    boolean allHaveOwnCode(long now) {
        String code = ownCode();
        return !code.isEmpty() && allConfirm(report -> report.digest().startsWith(code + "."), now);
    }

    /** Whether a member has lately reported that it lacks an index. */
    boolean anyLacks(String id, long now) {
        return state.members().everyone().anyMatch(peer -> {
            SchemaReport report = fresh(peer, now);
            return report != null && !report.indices().contains(id);
        });
    }

    private @Nullable SchemaReport fresh(Peer peer, long now) {
        if (peer.equals(state.blueprint().self())) {
            return own(false);
        }
        Received last = received.get(peer);
        return last == null || Deadline.due(last.freshUntil(), now) ? null : last.report();
    }
}
