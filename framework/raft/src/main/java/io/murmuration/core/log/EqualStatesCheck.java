package io.murmuration.core.log;

import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.text.Printable;
import io.murmuration.core.model.text.Remedy;
import io.murmuration.core.model.time.Deadline;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Holds the {@link FloorActivation} back until the members of a group of entities, which have each folded the stored
 * log for themselves, have shown equal states. Afterwards, a leader that has diverged would overwrite the values of the
 * others. It lasts for one term. Not thread-safe.
 */
final class EqualStatesCheck {

    /** For how many election timeouts equal hashes count. A member may diverge while the activation is held up. */
    static final long VALID_TIMEOUTS = 10;

    /** The first pause after a missing hash, in election timeouts. Each further failure doubles it. */
    static final long RETRY_TIMEOUTS = 2;

    /** The pause after a difference, which seldom ends by itself. No pause is longer, because callers wait. */
    static final long DIFFERENCE_RETRY_TIMEOUTS = 64;

    private static final int REASON_CHARS_MAX = 1_200;
    private static final String STAYS = "The group accepts no command before feature level " + FeatureLevel.FLOOR
            + ", and cannot activate it, because ";

    private enum Phase {
        DUE,
        COMPARING,
        PAUSED,
        OPEN
    }

    private final LogState state;
    private final Map<String, Long> stamps = new HashMap<>();
    private Phase phase = Phase.DUE;
    private long phaseEnds = Deadline.NEVER;
    private long comparison;

    /** The configuration of the last comparison. Its index would not do, because each compaction moves that. */
    private Members compared = Members.NONE;

    private long pauseNanos;
    private List<String> differing = List.of();
    private List<String> missing = List.of();
    private @Nullable String problem;

    EqualStatesCheck(LogState state) {
        this.state = state;
    }

    private boolean applies() {
        Members members = state.members();
        return state.folded().areFoldedUnder(members) && members.reachable().size() > 1;
    }

    /** Whether the activation may be appended now. Begins a comparison if one is due. */
    boolean passes() {
        if (!applies()) {
            return true;
        }
        if (phase == Phase.DUE) {
            phase = Phase.COMPARING;
            comparison = state.folded().nextComparison();
            compared = state.members();
        }
        return phase == Phase.OPEN;
    }

    /** Ends a pause, and voids the last comparison if it is too old or of another configuration. */
    void step(long now) {
        if (phase != Phase.DUE && (!compared.equals(state.members()) || Deadline.due(phaseEnds, now))) {
            phase = Phase.DUE;
            phaseEnds = Deadline.NEVER;
        }
    }

    /** The number of the comparison that is awaited, or 0. */
    long comparison() {
        return phase == Phase.COMPARING ? comparison : 0;
    }

    long wakeAt() {
        return phaseEnds;
    }

    /**
     * A member has announced its {@link FoldedEntries#stamp}. After a restart or a reseed it may have another state, so
     * the last comparison is void whatever it has found, and the next one follows soon. So it does when a missing
     * member is first heard.
     */
    void announced(Peer peer, long stamp, long now) {
        Long before = stamp == 0 ? null : stamps.put(peer.node(), stamp);
        boolean changed = before == null ? stamp != 0 && missing.contains(peer.node()) : before != stamp;
        if (changed && phase != Phase.DUE) {
            phase = Phase.PAUSED;
            phaseEnds = Deadline.earlier(phaseEnds, Deadline.after(now, timeouts(RETRY_TIMEOUTS)));
        }
    }

    /** The awaited comparison has ended. It may know other members than the log does. */
    void compared(Map<String, String> allHashes, Map<String, String> reasons, long now) {
        List<String> nodes =
                state.members().reachable().stream().map(Peer::node).toList();
        Map<String, String> hashes = new TreeMap<>(allHashes);
        hashes.keySet().retainAll(nodes);
        List<String> missingBefore = missing;
        missing = nodes.stream().filter(node -> !hashes.containsKey(node)).toList();
        if (Set.copyOf(hashes.values()).size() > 1) {
            differing = hashes.keySet().stream()
                    .filter(node -> 2 * Collections.frequency(hashes.values(), hashes.get(node)) <= hashes.size())
                    .toList();
            pause(difference(differing.size() < hashes.size()), DIFFERENCE_RETRY_TIMEOUTS, now);
        } else if (missing.isEmpty()) {
            open(now);
        } else if (!Collections.disjoint(differing, missing)) {
            pause(
                    lack(reasons) + " The state of " + String.join(", ", differing) + " has differed before. Run "
                            + Remedy.command("reseed") + " there, unless that is in progress.",
                    RETRY_TIMEOUTS,
                    now);
        } else if (state.folded().acceptsMissingHashes() && missing.equals(missingBefore)) {
            // Not at the first time, because a member that differs may just have been restarting.
            state.emit(new Effect.Warn("Feature level " + FeatureLevel.FLOOR + " is activated without the hash of "
                    + String.join(", ", missing) + ", as " + FoldedEntries.OVERRIDE
                    + " allows. Remove the setting afterwards."));
            open(now);
        } else {
            pause(
                    lack(reasons)
                            + " Fix that or remove the member, and the leader compares again by itself. To"
                            + " activate the level without these hashes, restart the members with "
                            + Remedy.listing(FoldedEntries.OVERRIDE) + ".",
                    RETRY_TIMEOUTS,
                    now);
        }
    }

    private void open(long now) {
        phase = Phase.OPEN;
        phaseEnds = Deadline.after(now, timeouts(VALID_TIMEOUTS));
        differing = List.of();
        problem = null;
    }

    private void pause(String why, long timeoutsMin, long now) {
        if (!why.equals(problem)) {
            state.emit(new Effect.Warn(why));
        }
        problem = why;
        pauseNanos = Math.min(timeouts(DIFFERENCE_RETRY_TIMEOUTS), Math.max(timeouts(timeoutsMin), 2 * pauseNanos));
        phase = Phase.PAUSED;
        phaseEnds = Deadline.after(now, pauseNanos);
    }

    private String difference(boolean hasMajority) {
        String names = String.join(", ", differing);
        String reseed =
                " If the members run different releases, finish that deployment. Otherwise fix the cause, and run "
                        + Remedy.command("reseed");
        return STAYS
                + (hasMajority
                        ? "the state of " + names + " differs from the majority's." + reseed
                                + " with the URL of each node that differs."
                        : "the states of " + names + " differ, and none has a majority." + reseed
                                + " on one node at a time until they agree. That copies the state of any other member,"
                                + " so first take a backup on the one whose state is right.")
                + " The leader then compares again by itself.";
    }

    private String lack(Map<String, String> reasons) {
        return missing.stream()
                .map(node -> node + ": "
                        + Printable.of(reasons.getOrDefault(node, "It took no part."), REASON_CHARS_MAX)
                                .replaceFirst("\\.?$", "."))
                .collect(Collectors.joining(" ", STAYS + "not every member has hashed its state. ", ""));
    }

    /** Why the last comparison holds the level back, and the remedy; otherwise null. */
    @Nullable
    String problem() {
        return problem != null && applies() ? problem : null;
    }

    private long timeouts(long count) {
        return count * state.settings().timeoutNanos();
    }
}
