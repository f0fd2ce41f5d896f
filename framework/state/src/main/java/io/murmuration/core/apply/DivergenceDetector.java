package io.murmuration.core.apply;

import io.murmuration.core.model.MachineRpc.OutcomeHash;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Quorum;
import io.murmuration.core.model.text.Remedy;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Detects whether this replica has diverged from its group. Each member sends the hash of its outcomes to all others at
 * the same indices. Each replica, including the leader, checks only itself, and stops if its hash differs from that of
 * a majority of the voters. If no hash has a majority, no replica stops. Hashes are chained, so the next report in the
 * same epoch covers a lost one. Not thread-safe.
 *
 * <p>Only hashes of the same reply shape are compared. While application versions are mixed, the majority is still
 * counted over all voters, so a replica whose shape no majority shares is never stopped.
 *
 * <p>Bounds: {@link #OWN_MAX} applied indices, {@link #AHEAD_MAX} indices that are not applied yet, and
 * {@link #REPORTS_MAX} reports for each.
 */
final class DivergenceDetector {
    /** The number of this replica's hashes that are kept. Reports for earlier indices are ignored. */
    static final int OWN_MAX = 16;
    /** The number of unapplied indices for which reports are kept. The lowest are kept, as they are reached first. */
    static final int AHEAD_MAX = 64;
    /** Exceeds the size of any group, with room for former members. */
    static final int REPORTS_MAX = 32;

    private final String group;
    private final Peer self;
    private final long shape;
    private final long shapeWithActions;
    private final long epochEntries;
    private final NavigableMap<Long, Round> rounds = new TreeMap<>();
    private long reached;
    private long origin;
    private long agreed;
    private boolean anyAgreed;
    private String warning = "";

    /** The hashes reported for one index. */
    private static final class Round {
        final Map<Peer, Long> values = new TreeMap<>();
        /** The configuration at that index; null until this replica has applied it. */
        @Nullable
        Members members;

        long own;
        boolean settled;
    }

    DivergenceDetector(Blueprint<?> blueprint) {
        this.group = blueprint.group();
        this.self = blueprint.self();
        this.shape = blueprint.shape();
        this.shapeWithActions = blueprint.shapeWithActions();
        this.epochEntries = blueprint.settings().epochEntries();
    }

    /** The state was restored from a snapshot at this index. Discards the reports up to it. */
    void restored(long index) {
        passed(index);
        origin = index;
        anyAgreed = false;
        warning = "";
    }

    /** The last index that has been compared or skipped. */
    long reached() {
        return reached;
    }

    /** Why no hash has a majority, until one has again; otherwise empty. */
    String warning() {
        return warning;
    }

    /** Skips an applied index for which this replica has no comparable hash. */
    void passed(long index) {
        rounds.headMap(index, true).clear();
        reached = index;
    }

    /**
     * Records this replica's hash at an index that it has applied.
     *
     * @return the reason why it must stop, or null
     */
    @Nullable
    Diverged own(OutcomeHash hash, Members members, List<Effect> out) {
        long index = hash.index();
        rounds.subMap(reached, false, index, false).clear();
        reached = index;
        Round round = rounds.computeIfAbsent(index, any -> new Round());
        round.own = hash.chain();
        round.members = members;
        round.values.put(self, hash.chain());
        if (rounds.headMap(index, true).size() > OWN_MAX) {
            leave(rounds.pollFirstEntry(), out);
        }
        return judge(index, round, members, out);
    }

    /**
     * Records another member's hash.
     *
     * @return the reason why this replica must stop, or null
     */
    @Nullable
    Diverged reported(Peer from, OutcomeHash hash, List<Effect> out) {
        long index = hash.index();
        Round round = rounds.get(index);
        boolean comparable = hash.shape() == shape || hash.shape() == shapeWithActions;
        if (!comparable || from.equals(self) || (round == null && !makeRoom(index))) {
            return null;
        }
        if (round == null) {
            round = new Round();
            rounds.put(index, round);
        }
        if (round.values.size() < REPORTS_MAX || round.values.containsKey(from)) {
            round.values.put(from, hash.chain());
        }
        return round.members == null ? null : judge(index, round, round.members, out);
    }

    /** Whether to keep the first report for an index. May evict the highest unapplied index. */
    private boolean makeRoom(long index) {
        if (index <= reached) {
            return false;
        }
        NavigableMap<Long, Round> ahead = rounds.tailMap(reached, false);
        if (ahead.size() >= AHEAD_MAX && index < ahead.lastKey()) {
            ahead.pollLastEntry();
        }
        return ahead.size() < AHEAD_MAX;
    }

    private @Nullable Diverged judge(long index, Round round, Members members, List<Effect> out) {
        if (round.settled) {
            return null;
        }
        for (long value : round.values.values()) {
            if (Quorum.reached(members, peer -> Objects.equals(round.values.get(peer), value))) {
                round.settled = true;
                return value == round.own ? agree(index) : diverged(index, value, round);
            }
        }
        boolean complete = members.everyone().filter(members::votes).allMatch(round.values::containsKey);
        if (complete) {
            warn(index, round, out);
        }
        return null;
    }

    private @Nullable Diverged agree(long index) {
        agreed = Math.max(agreed, index);
        anyAgreed = true;
        warning = "";
        return null;
    }

    /** Warns if an evicted round has conflicting hashes, so that a missing report cannot hide a divergence. */
    private void leave(Map.Entry<Long, Round> oldest, List<Effect> out) {
        Round round = oldest.getValue();
        if (!round.settled && round.values.values().stream().distinct().count() > 1) {
            warn(oldest.getKey(), round, out);
        }
    }

    private void warn(long index, Round round, List<Effect> out) {
        Members members = round.members;
        if (!warning.isEmpty() || members == null || members.voters().isEmpty()) {
            return;
        }
        warning = String.format(
                Locale.ROOT,
                "The members of group %s have diverged %s. No outcome hash has a majority, so the correct state is"
                        + " unknown and no replica stops (%s). %s",
                group,
                where(index),
                values(round),
                "A fold is not deterministic. Compare the members' states, and check the folds for clocks, randomness"
                        + " and the iteration order of hash collections.");
        out.add(new Effect.Warn(warning));
    }

    private Diverged diverged(long index, long majority, Round round) {
        String sentence = String.format(
                Locale.ROOT,
                "This replica of group %s has diverged from the majority %s: its outcomes hash to %016x, those"
                        + " of the majority to %016x (%s). %s",
                group,
                where(index),
                round.own,
                majority,
                values(round),
                "It stops because its state differs from the group's. Check the folds for clocks, randomness and the"
                        + " iteration order of hash collections. Deploy the fix, then call admin().reseed() on this"
                        + " replica, or run " + Remedy.command("reseed", group)
                        + ", to copy another member's state. If the folds are"
                        + " deterministic, check this node's memory and disk.");
        return new Diverged(index, sentence);
    }

    /** Describes the range in which the divergence began. A hash covers only its epoch, which bounds the range. */
    private String where(long index) {
        long epoch = (index - 1) / epochEntries * epochEntries;
        if (anyAgreed && agreed >= epoch && agreed < index) {
            return String.format(
                    Locale.ROOT,
                    "after index %,d, where the hashes matched, and at or before index %,d",
                    agreed,
                    index);
        }
        String range = String.format(
                Locale.ROOT, "after index %,d, where the hash chain starts, and at or before index %,d", epoch, index);
        return origin <= epoch
                ? range
                : String.format(
                        Locale.ROOT,
                        "%s (this replica started at index %,d from a snapshot, which supplied the hash up to that"
                                + " index)",
                        range,
                        origin);
    }

    private static String values(Round round) {
        return round.values.entrySet().stream()
                .map(each -> String.format(Locale.ROOT, "%s: %016x", each.getKey(), each.getValue()))
                .collect(Collectors.joining(", "));
    }
}
