package io.murmuration.core.apply.leader;

import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.entities.UnreadableEntity;
import io.murmuration.core.apply.tables.ReplyLimits;
import io.murmuration.core.model.DryRun;
import io.murmuration.core.model.MachineRpc;
import io.murmuration.core.model.Quorum;
import io.murmuration.core.model.VoterTypes;
import io.murmuration.core.model.time.Deadline;
import io.murmuration.machine.spi.EntityRefused;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * The entities that other members cannot read. The leader's dry runs refuse their commands, because such a member could
 * not apply one, and would serve no entity until it had fetched a snapshot. The refusal is logged, so a report that is
 * late, doubled or lost cannot make replicas diverge. It holds one bounded report for each member. Not thread-safe.
 */
@SuppressWarnings("deprecation") // the entity types of machine.spi are deprecated for users only
final class WithheldEntities {
    private record Report(Set<String> keys, int hash, long expiresAt) {}

    /** Another member, and not the leader, cannot read an entity. */
    private static final class Withheld extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final String report;

        Withheld(String problem, String report) {
            super(problem, null, false, false);
            this.report = report;
        }
    }

    private final Map<String, Report> reports = new TreeMap<>();

    void reported(String node, List<String> keys, long now) {
        if (keys.isEmpty()) {
            reports.remove(node);
        } else {
            Set<String> all = new HashSet<>(keys);
            reports.put(node, new Report(all, all.hashCode(), Deadline.after(now, MachineRpc.CannotRead.VALID_NANOS)));
        }
    }

    /** A member that has stopped or was rolled back no longer repeats its report. */
    void expire(long now) {
        if (!reports.isEmpty()) {
            reports.values().removeIf(report -> Deadline.due(report.expiresAt(), now));
        }
    }

    /**
     * A voter that returns after a rollout, and holds entities which it cannot read, must neither lead nor hold up the
     * other entities. During a rollout, or if the group needs it for a quorum, it is protected like any other.
     */
    DryRun withoutReporters(DryRun request, AppliedState<?> state) {
        if (reports.isEmpty()
                || !state.logsResults()
                || !Objects.requireNonNull(state.schema()).types().isReleaseAdopted()) {
            return request;
        }
        VoterTypes all = request.voters();
        List<VoterTypes.Voter> others = all.differing().stream()
                .filter(voter -> !reports.containsKey(voter.node()))
                .toList();
        List<String> excluded = all.differing().stream()
                .map(VoterTypes.Voter::node)
                .filter(reports::containsKey)
                .toList();
        if (!Quorum.reached(
                state.members(),
                peer -> !excluded.contains(peer.node()) && !all.silent().contains(peer))) {
            return request;
        }
        return new DryRun(
                request.number(),
                request.entries(),
                request.continues(),
                request.mayPrepend(),
                new VoterTypes(others, all.silent(), all.incomplete(), all.mayDefer()));
    }

    /** Throws {@link EntityRefused} if a member cannot read the entity. */
    void requireReadable(String key) {
        reports.forEach((node, report) -> {
            if (report.keys().contains(key)) {
                String problem = "The entity " + key + " cannot be read by the release on " + node + ".";
                throw new EntityRefused(
                        problem + " Roll that node back, or deploy a release on it that reads the entity.",
                        new UnreadableEntity(
                                key,
                                new Withheld(problem, "report " + Integer.toHexString(report.hash()) + " of " + node)));
            }
        });
    }

    /**
     * Refuses a command whose fold has met an {@link UnreadableEntity}. Its timer's queue changes with the report or
     * the leader. All timers are then tried again, so an entity that stays unreadable holds up no other.
     */
    static Refusal refusalOf(Throwable thrown, long term) {
        Withheld withheld =
                Objects.requireNonNull(thrown.getCause()).getCause() instanceof Withheld cause ? cause : null;
        String why = withheld == null
                ? thrown.getMessage() + " The leader needs the release that wrote it, or another that reads it."
                : withheld.getMessage() + " That node needs the release that wrote it, or another that reads it.";
        return new Refusal(FailureCause.UNREADABLE_ENTITY, ReplyLimits.truncated(why))
                .awaiting("a release that reads their entities ("
                        + (withheld == null ? "leader of term " + term : withheld.report) + ")");
    }
}
