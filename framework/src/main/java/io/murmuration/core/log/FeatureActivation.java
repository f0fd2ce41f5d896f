package io.murmuration.core.log;

import io.murmuration.core.model.Deadline;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.Peer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * Raises the group's feature level when every member, learners included, allows a higher one. Not thread-safe.
 *
 * <p>Announcements only start the attempt: a member may have been stopped and rolled back since it sent one. The leader
 * then asks all members, and appends the activation only if all of them confirm within one election timeout. The
 * activation is a configuration entry, so it never overlaps with a membership change.
 */
final class FeatureActivation {

    /** For how many election timeouts a new leader expects announcements. */
    static final long ANNOUNCE_TIMEOUTS = 4;

    /** After this many incomplete rounds, silent members are not asked again until they announce again. */
    static final int ROUNDS_MAX = 5;

    private static final long NOT_BLOCKED = -1;

    private final LogState state;
    private final long term;
    private final BooleanSupplier mayAppend;
    private final MembershipCoordinator.Appender appender;
    private final int allowed;
    private final long announcedBy;
    private final Map<Peer, Integer> announced = new HashMap<>();
    private final Map<Peer, Integer> confirmed = new HashMap<>();
    private long round;
    private long roundEnds = Deadline.NEVER;
    private int incompleteRounds;
    /** The configuration index for which announcements are missing or too low. Keeps {@link #step} off the hot path. */
    private long blockedAt = NOT_BLOCKED;

    FeatureActivation(
            LogState state, long term, BooleanSupplier mayAppend, MembershipCoordinator.Appender appender, long now) {
        this.state = state;
        this.term = term;
        this.mayAppend = mayAppend;
        this.appender = appender;
        this.allowed = state.settings().capabilities().featureLevel();
        this.announcedBy = now + ANNOUNCE_TIMEOUTS * state.settings().timeoutNanos();
    }

    void announced(Peer peer, int level, long now) {
        announced.put(peer, level);
        if (!confirmed.containsKey(peer)) {
            // It may have missed the current round, and will not announce again while the group is quiescent.
            incompleteRounds = 0;
        }
        blockedAt = NOT_BLOCKED;
        step(now);
    }

    void confirmed(Peer peer, LogRpc.LevelConfirmed answer, long now) {
        if (answer.sequence() == round) {
            confirmed.put(peer, answer.featureLevel());
            announced(peer, answer.featureLevel(), now);
        }
    }

    /** Whether an activation is likely to follow soon, so that a command that needs it is worth a retry. */
    boolean isExpected(long now) {
        boolean waits = roundEnds != Deadline.NEVER || !Deadline.due(announcedBy, now);
        return waits && lowest(announced, allowed) > active();
    }

    /** Called when something was committed or announced, and at {@link #wakeAt}. */
    void step(long now) {
        if (allowed <= active() || blockedAt == state.membersIndex()) {
            return;
        }
        if (Deadline.due(roundEnds, now)) {
            endIncompleteRound();
        }
        if (lowest(announced, FeatureLevel.BASE) <= active()) {
            roundEnds = Deadline.NEVER;
            blockedAt = state.membersIndex();
            return;
        }
        if (roundEnds == Deadline.NEVER) {
            beginRound(now);
        }
        int level = lowest(confirmed, FeatureLevel.BASE);
        if (level > active() && mayAppend.getAsBoolean()) {
            roundEnds = Deadline.NEVER;
            appender.append(state.members().withFeatureLevel(level), now);
        }
    }

    /** The members that keep the group below the level that this leader allows, once they have had time to announce. */
    List<String> heldBackBy(long now) {
        if (allowed <= active() || !Deadline.due(announcedBy, now)) {
            return List.of();
        }
        return state.members().othersThan(state.self()).stream()
                .filter(peer -> announced.getOrDefault(peer, FeatureLevel.BASE) <= active())
                .map(Peer::node)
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
            state.emit(new Effect.Send(peer.node(), new LogRpc.ConfirmLevel(term, round)));
        }
    }

    private void endIncompleteRound() {
        roundEnds = Deadline.NEVER;
        if (++incompleteRounds % ROUNDS_MAX == 0) {
            announced.keySet().retainAll(confirmed.keySet());
        }
    }

    /** The lowest level of all members, this one included. */
    private int lowest(Map<Peer, Integer> levels, int ifUnknown) {
        return state.members()
                .everyone()
                .filter(peer -> !peer.equals(state.self()))
                .map(peer -> levels.getOrDefault(peer, ifUnknown))
                .reduce(allowed, Math::min);
    }

    private int active() {
        return state.members().featureLevel();
    }
}
