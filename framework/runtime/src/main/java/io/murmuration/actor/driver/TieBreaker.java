package io.murmuration.actor.driver;

import io.murmuration.actor.ElectionMessage;
import io.murmuration.core.apply.Dispute;
import io.murmuration.core.apply.Effect;
import io.murmuration.core.apply.Machine;
import io.murmuration.core.model.time.Deadline;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a {@link Dispute} has waited long enough for a majority, and then has it decided with the leader that
 * Election knows. It has no timer and sends nothing while the members agree. Not thread-safe.
 */
final class TieBreaker {
    /** How long a missing voter may take to report. Deciding without it could stop the replicas that are right. */
    private static final long WAIT_NANOS = 10_000_000_000L;

    /** A member may hash its state at every second or fourth of this replica's points. */
    private static final long STATE_PAUSES = 4;

    private static final long IDLE_NANOS = 1_000_000_000;

    private final Machine<?> core;
    private final ReplicaHost host;
    private @Nullable Dispute dispute;
    private long askAt = Deadline.NEVER;
    private boolean asked;
    private long snapshotAt = Deadline.NEVER;
    private long applied;

    TieBreaker(Machine<?> core, ReplicaHost host) {
        this.core = core;
        this.host = host;
    }

    /** Called after each message, with the current pause between two hashes of a plain state. */
    List<Effect> step(long statePauseNanos) {
        Dispute next = core.divergence().dispute();
        if (!Objects.equals(next, dispute)) {
            dispute = next;
            asked = false;
            askAt = next == null ? Deadline.NEVER : Deadline.after(host.nanos(), waitNanos(next, statePauseNanos));
        }
        if (askAt != Deadline.NEVER && Deadline.due(askAt, host.nanos())) {
            askAt = Deadline.NEVER;
            asked = true;
            host.toElection(new ElectionMessage.AskLeader());
        }
        return snapshotAt == Deadline.NEVER ? List.of() : snapshotWhenIdle();
    }

    private static long waitNanos(Dispute dispute, long statePauseNanos) {
        if (dispute.complete()) {
            return 0;
        }
        return WAIT_NANOS + (dispute.subject() == Dispute.Subject.STATE ? STATE_PAUSES * statePauseNanos : 0);
    }

    long wakeAt() {
        return Deadline.earlier(askAt, snapshotAt);
    }

    /** Election has answered. */
    List<Effect> leaderIs(@Nullable String leader) {
        if (!asked) {
            return List.of();
        }
        asked = false;
        dispute = null;
        snapshotAt = Deadline.after(host.nanos(), IDLE_NANOS);
        return core.divergence().breakTie(leader);
    }

    /**
     * The state that has prevailed may be the only copy, and no replay gives the results of a nondeterministic fold
     * again. The snapshot must include the last command, which follows the decision if the others stop later.
     */
    private List<Effect> snapshotWhenIdle() {
        if (core.applied().index() != applied) {
            applied = core.applied().index();
            snapshotAt = Deadline.after(host.nanos(), IDLE_NANOS);
        }
        if (!Deadline.due(snapshotAt, host.nanos())) {
            return List.of();
        }
        snapshotAt = Deadline.NEVER;
        return core.snapshotNow();
    }
}
