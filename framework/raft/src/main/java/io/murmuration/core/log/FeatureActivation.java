package io.murmuration.core.log;

import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.time.Deadline;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;

/**
 * Raises the group's machine version, and its feature level beyond {@link FeatureLevel#FLOOR}, when every member,
 * learners included, allows a higher one. Not thread-safe.
 *
 * <p>Announcements only start the attempt: a member may have been stopped and rolled back since it sent one. The leader
 * then asks all members, and appends the activation only if all of them confirm within one election timeout. The
 * activation is a configuration entry, so it never overlaps with a membership change.
 */
final class FeatureActivation {

    /** For how many election timeouts a new leader expects announcements. */
    static final long ANNOUNCE_TIMEOUTS = 4;

    /** A member that is silent for this many rounds is not asked again until it announces again. */
    static final int ROUNDS_MAX = 5;

    /** The sequence number of a request outside the rounds. Its response counts only as an announcement. */
    static final long NO_ROUND = 0;

    private static final long NOT_BLOCKED = -1;

    private final LogState state;
    private final long term;
    private final BooleanSupplier mayAppend;
    private final MembershipCoordinator.Appender appender;
    private final Support allowed;
    private final long announcedBy;
    private final Map<Peer, Support> announced = new HashMap<>();
    private final Map<Peer, Support> confirmed = new HashMap<>();
    private final Map<Peer, Integer> silentRounds = new HashMap<>();
    private long round;
    private long roundEnds = Deadline.NEVER;
    /** The configuration index for which announcements are missing or too low. Keeps {@link #step} off the hot path. */
    private long blockedAt = NOT_BLOCKED;

    FeatureActivation(
            LogState state, long term, BooleanSupplier mayAppend, MembershipCoordinator.Appender appender, long now) {
        this.state = state;
        this.term = term;
        this.mayAppend = () -> mayAppend.getAsBoolean() && !state.holdsActivation();
        this.appender = appender;
        this.allowed = Support.of(state.settings().capabilities());
        this.announcedBy = now + ANNOUNCE_TIMEOUTS * state.settings().timeoutNanos();
    }

    void announced(Peer peer, Support support, long now) {
        announced.put(peer, support);
        // It may have missed the current round, and should not have to announce again.
        silentRounds.remove(peer);
        blockedAt = NOT_BLOCKED;
        step(now);
    }

    void confirmed(Peer peer, LogRpc.LevelConfirmed answer, long now) {
        Support support = new Support(answer.featureLevel(), answer.machineVersion());
        if (answer.sequence() != NO_ROUND && answer.sequence() != round) {
            return;
        }
        if (answer.sequence() != NO_ROUND) {
            confirmed.put(peer, support);
        }
        announced(peer, support, now);
    }

    /** Called before a configuration is appended, because a node that is added again may have been upgraded. */
    void forgetFormerMembers() {
        announced.keySet().removeIf(peer -> !state.members().contains(peer));
    }

    /** The machine version that a member has announced, if it has announced anything. */
    OptionalInt versionOf(Peer peer) {
        Support support = peer.equals(state.self()) ? allowed : announced.get(peer);
        return support == null ? OptionalInt.empty() : OptionalInt.of(support.machineVersion());
    }

    /** Whether a higher machine version is likely to follow soon. */
    boolean expectsVersion(long now) {
        return allowed.raisesVersion(state.members())
                && waits(now)
                && lowest(announced, allowed).raisesVersion(state.members());
    }

    private boolean waits(long now) {
        // Rounds repeat for as long as a membership change holds the activation back.
        return (roundEnds != Deadline.NEVER && mayAppend.getAsBoolean()) || !Deadline.due(announcedBy, now);
    }

    /** Called when something was committed or announced, and at {@link #wakeAt}. */
    void step(long now) {
        Members members = state.members();
        if (members.featureLevel() < FeatureLevel.FLOOR
                || !allowed.raises(members)
                || blockedAt == state.membersIndex()) {
            return;
        }
        if (Deadline.due(roundEnds, now)) {
            endIncompleteRound();
        }
        if (!lowest(announced, Support.NONE).raises(members)) {
            roundEnds = Deadline.NEVER;
            blockedAt = state.membersIndex();
            return;
        }
        if (roundEnds == Deadline.NEVER) {
            beginRound(now);
        }
        Support common = lowest(confirmed, Support.NONE);
        if (common.raises(members) && mayAppend.getAsBoolean()) {
            roundEnds = Deadline.NEVER;
            appender.append(common.activatedIn(members), now);
        }
    }

    /** The members that keep the group below the level that this leader allows, once they have had time to announce. */
    List<String> heldBackBy(long now) {
        Members members = state.members();
        if (members.featureLevel() < FeatureLevel.FLOOR
                || !allowed.raisesLevel(members)
                || !Deadline.due(announcedBy, now)) {
            return List.of();
        }
        return members.othersThan(state.self()).stream()
                .filter(peer -> !supportOf(peer).raisesLevel(members))
                .map(Peer::node)
                .toList();
    }

    /** The members, this one included, that keep the group below a machine version that any member implements. */
    List<String> versionHeldBackBy(long now) {
        Members members = state.members();
        if (!Deadline.due(announcedBy, now)
                || members.everyone().allMatch(peer -> supportOf(peer).machineVersion() <= members.machineVersion())) {
            return List.of();
        }
        return members.everyone()
                .filter(peer -> !supportOf(peer).raisesVersion(members))
                .map(Peer::node)
                .distinct()
                .toList();
    }

    long wakeAt() {
        return roundEnds;
    }

    private void beginRound(long now) {
        round++;
        roundEnds = now + state.settings().timeoutNanos();
        confirmed.clear();
        for (Peer peer : state.members().othersThan(state.self())) {
            state.emit(new Effect.Send(peer.node(), new LogRpc.ConfirmLevel(term, round, true)));
        }
    }

    private void endIncompleteRound() {
        roundEnds = Deadline.NEVER;
        announced
                .keySet()
                .removeIf(peer ->
                        !confirmed.containsKey(peer) && silentRounds.merge(peer, 1, Integer::sum) >= ROUNDS_MAX);
        silentRounds.keySet().retainAll(announced.keySet());
    }

    /** What all members allow, this one included. */
    private Support lowest(Map<Peer, Support> supports, Support ifUnknown) {
        return state.members()
                .everyone()
                .filter(peer -> !peer.equals(state.self()))
                .map(peer -> supports.getOrDefault(peer, ifUnknown))
                .reduce(allowed, Support::min);
    }

    private Support supportOf(Peer peer) {
        return peer.equals(state.self()) ? allowed : announced.getOrDefault(peer, Support.NONE);
    }
}
