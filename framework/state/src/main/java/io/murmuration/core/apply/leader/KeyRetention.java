package io.murmuration.core.apply.leader;

import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.Blueprint;
import io.murmuration.core.apply.entities.Backing;
import io.murmuration.core.apply.schema.ReplicaSchema;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.MachineRpc;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.ManagedState.Retention;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.time.Deadline;
import io.murmuration.machine.MachineOptions;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Works out the retention of idempotency keys that this node logs when it leads. Unless the machine sets a size, that
 * is the least disk space that any member has reported, and at least the default. A member that has not reported
 * neither raises nor lowers it. Replicas follow only the log, so a late or lost report cannot make them diverge. Not
 * thread-safe.
 */
final class KeyRetention {
    /** Reports are repeated only while entries are applied, so an idle group sends none. */
    private static final long REPEAT_NANOS = 5_000_000_000L;

    /** Keeps the number of keys within an {@code int}. */
    private static final long BYTES_MAX = 512L << 30;

    private final AppliedState<?> state;
    private final LeaderPort port;
    private final Peer self;
    private final Retention declared;
    private final boolean followsDisk;
    private final Map<Peer, Long> reports = new HashMap<>();

    private Retention wanted;

    /** Whether the group has adopted another release. Dropped keys do not return, so this one lowers nothing yet. */
    private boolean keeps;

    // As of this node's last report.
    private Members members = Members.NONE;
    private EntryId applied = EntryId.NONE;
    private long loggedBytes;
    private long reportedBytes;
    private long repeatAt;

    KeyRetention(Blueprint<?> blueprint, AppliedState<?> state, LeaderPort port) {
        MachineOptions options = blueprint.machine().options();
        this.state = state;
        this.port = port;
        this.self = blueprint.self();
        this.declared = new Retention(
                options.retention().time().toMillis(), options.retention().bytes());
        this.followsDisk = options.entities() && !options.limitsKeyBytes();
        this.wanted = declared;
    }

    /** As of the last {@link #step}. */
    Retention wanted() {
        if (!keeps) {
            return wanted;
        }
        Retention logged = state.managed().keys.retention();
        return new Retention(Math.max(wanted.millis(), logged.millis()), Math.max(wanted.bytes(), logged.bytes()));
    }

    /**
     * The size at which a machine that refuses new keys does so, or 0. Keys that only the adopted release retains make
     * room instead, because it takes an applied command to adopt this one.
     */
    long refusedAtBytes() {
        ManagedState.Key oldest = keeps ? state.managed().keys.oldest() : null;
        boolean outlived = oldest != null
                && declared.millis() < state.managed().keys.retention().millis()
                && state.time().elapsedMillis() - oldest.elapsedMillis() > declared.millis();
        return outlived ? 0 : wanted().bytes();
    }

    void reported(Peer member, long bytes) {
        reports.put(member, bytes);
        if (members.contains(member)) {
            decide();
        }
    }

    /** {@code votersKeepMore} says for a plain state what the stored schema says for entities. */
    void step(long now, boolean votersKeepMore) {
        ReplicaSchema schema = state.schema();
        keeps = votersKeepMore || (schema != null && schema.hasOtherFacts());
        if (!followsDisk || !state.managed().areRows() || state.applied().equals(applied)) {
            return;
        }
        long logged = state.managed().keys.retention().bytes();
        long own = ownBytes();
        if (logged == loggedBytes
                && own == reportedBytes
                && state.applied().term() == applied.term()
                && state.members().equals(members)
                && !Deadline.due(repeatAt, now)) {
            applied = state.applied();
            return;
        }
        if (logged > loggedBytes) {
            // The leader has had newer reports than these.
            reports.values().removeIf(bytes -> bytes < logged);
        }
        if (!applied.equals(EntryId.NONE) && state.applied().term() != applied.term()) {
            // A member may have restarted with its table in the heap, which it reports only after a raise.
            reports.values().removeIf(bytes -> bytes > logged);
        }
        members = state.members();
        applied = state.applied();
        loggedBytes = logged;
        reportedBytes = own;
        repeatAt = Deadline.after(now, REPEAT_NANOS);
        reports.keySet().removeIf(peer -> !members.contains(peer));
        reports.put(self, own);
        if (Math.max(own, logged) > declared.bytes()) {
            port.tellMembers(new MachineRpc.KeySpace(own));
        }
        decide();
    }

    /** Rounds down by less than an eighth, so that one more replica on the node rarely changes it for the others. */
    private long ownBytes() {
        Backing disk = Objects.requireNonNull(state.table()).backing();
        long bytes = disk == null ? 0 : Math.min(disk.keyBytesMax(), BYTES_MAX);
        return bytes & -Long.highestOneBit(bytes / 8);
    }

    private void decide() {
        long least = members.everyone()
                .mapToLong(member -> reports.getOrDefault(member, loggedBytes))
                .min()
                .orElse(0);
        wanted = new Retention(declared.millis(), Math.max(declared.bytes(), least));
    }
}
