package io.murmuration.core.apply;

import io.murmuration.core.model.MachineRpc.OutcomeHash;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Quorum;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Compares one kind of hash, which each member sends to all others at the same indices. Of the members that differ,
 * only those with the hash of the most voters may continue. Each replica, including the leader, judges only itself. It
 * does so at once if a hash has a majority. Otherwise the index is a {@link Dispute}, until a majority agrees there or
 * later, or until {@link #breakTie}. Not thread-safe.
 *
 * <p>It receives only hashes that are comparable with its own. While application versions are mixed, the majority is
 * still counted over all voters.
 *
 * <p>Bounds: {@link #OWN_MAX} applied indices and a disputed one, {@link #AHEAD_MAX} indices that are not applied yet,
 * and {@link #REPORTS_MAX} reports for each.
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
    private final Dispute.Subject subject;
    private final long epochEntries;
    private final Consumer<Peer> overruled;
    private final NavigableMap<Long, Round> rounds = new TreeMap<>();
    private long reached;
    private long origin;
    private long agreed;
    private boolean anyAgreed;
    private @Nullable Dispute dispute;

    /** The hashes reported for one index. */
    private static final class Round {
        final Map<Peer, Long> values = new TreeMap<>();
        /** The configuration at that index; {@link Members#NONE} until this replica has a hash there. */
        Members members = Members.NONE;

        boolean hasOwn;
        long own;
        boolean settled;

        /** A state can be verified again at the same index, and may have been corrupted or replaced in between. */
        void put(Peer member, long value) {
            Long before = values.put(member, value);
            settled &= before == null || before == value;
        }

        boolean isDisputed() {
            return !settled
                    && values.entrySet().stream()
                            .anyMatch(each -> each.getValue() != own && members.votes(each.getKey()));
        }

        boolean isComplete() {
            return members.everyone().filter(members::votes).allMatch(values::containsKey);
        }

        /** In the order of their names. */
        List<Peer> votersWith(long value) {
            return values.keySet().stream()
                    .filter(peer -> members.votes(peer) && Objects.equals(values.get(peer), value))
                    .toList();
        }
    }

    /** {@code overruled} receives each member that must stop because this replica's hash has prevailed. */
    DivergenceDetector(Blueprint<?> blueprint, Dispute.Subject subject, Consumer<Peer> overruled) {
        this.group = blueprint.group();
        this.self = blueprint.self();
        this.subject = subject;
        this.epochEntries = blueprint.settings().epochEntries();
        this.overruled = overruled;
    }

    /** The state was restored from a snapshot at this index. Discards the reports up to it. */
    void restored(long index) {
        passed(index);
        origin = index;
        anyAgreed = false;
    }

    /** The last index that has been compared or skipped. */
    long reached() {
        return reached;
    }

    /** Skips an applied index for which this replica has no comparable hash. */
    void passed(long index) {
        rounds.headMap(index, true).clear();
        reached = index;
        dispute = null;
    }

    /**
     * Records this replica's hash at an index that it has applied.
     *
     * @return the reason why it must stop, or null
     */
    @Nullable
    Diverged own(OutcomeHash hash, Members members) {
        long index = hash.index();
        if (index < reached) {
            return null;
        }
        rounds.subMap(reached, false, index, false).clear();
        reached = index;
        Round round = rounds.computeIfAbsent(index, any -> new Round());
        round.hasOwn = true;
        round.own = hash.chain();
        round.members = members;
        round.put(self, hash.chain());
        // A slow voter must still be able to decide the dispute.
        NavigableMap<Long, Round> evictable = rounds.subMap(dispute == null ? 0 : dispute.index(), false, index, true);
        if (evictable.size() > OWN_MAX) {
            evictable.pollFirstEntry();
        }
        return judge(index, round);
    }

    /**
     * Records another member's hash.
     *
     * @return the reason why this replica must stop, or null
     */
    @Nullable
    Diverged reported(Peer from, OutcomeHash hash) {
        long index = hash.index();
        Round round = rounds.get(index);
        if (from.equals(self) || (round == null && !makeRoom(index))) {
            return null;
        }
        if (round == null) {
            round = new Round();
            rounds.put(index, round);
        }
        if (round.values.size() < REPORTS_MAX || round.values.containsKey(from)) {
            round.put(from, hash.chain());
        }
        return round.hasOwn ? judge(index, round) : null;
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

    private @Nullable Diverged judge(long index, Round round) {
        if (round.settled) {
            return null;
        }
        for (long value : round.values.values()) {
            if (Quorum.reached(round.members, peer -> Objects.equals(round.values.get(peer), value))) {
                if (value != round.own) {
                    return diverged(index, round, value, "the majority");
                }
                agreed = Math.max(agreed, index);
                anyAgreed = true;
                prevail(round);
                return null;
            }
        }
        findDispute();
        return null;
    }

    private void prevail(Round round) {
        round.settled = true;
        round.values.keySet().stream()
                .filter(peer -> !Objects.equals(round.values.get(peer), round.own))
                .toList()
                .forEach(overruled);
        findDispute();
    }

    /** Drops the hashes of a member that stops, so that this replica cannot lose a later tie to it and stop too. */
    void forget(Peer member) {
        rounds.values().stream().filter(round -> !round.settled).forEach(round -> round.values.remove(member));
        findDispute();
    }

    private void findDispute() {
        dispute = null;
        for (Map.Entry<Long, Round> each : rounds.headMap(reached, true).entrySet()) {
            Round round = each.getValue();
            if ((!anyAgreed || each.getKey() >= agreed) && round.isDisputed()) {
                boolean complete = round.isComplete();
                if (complete || (dispute == null && subject != Dispute.Subject.VERIFIED_STATE)) {
                    dispute = new Dispute(subject, each.getKey(), complete);
                }
                if (complete) {
                    break;
                }
            }
        }
        // Keeps the bound, because only the rounds after a dispute are evicted.
        if (dispute != null) {
            rounds.headMap(dispute.index(), false).clear();
        }
    }

    /** The index that no majority has decided, or null. */
    @Nullable
    Dispute dispute() {
        return dispute;
    }

    /**
     * Ends the dispute in favor of the hash that the most voters have reported. Among equals the leader's prevails,
     * because callers have seen its results, and otherwise that of the first voter by name.
     *
     * @param leader the last leader that this replica has known. Without one it cannot tell how the others decide, so
     *     it continues until the next comparison: if all stopped, no state would be left to copy
     * @return the reason why this replica must stop, or null
     */
    @Nullable
    Diverged breakTie(@Nullable String leader) {
        long index = Objects.requireNonNull(dispute).index();
        Round round = Objects.requireNonNull(rounds.get(index));
        List<Peer> winners = round.values.values().stream()
                .map(round::votersWith)
                .filter(voters -> !voters.isEmpty())
                .max(Comparator.<List<Peer>>comparingInt(List::size)
                        .thenComparing(voters ->
                                voters.stream().anyMatch(peer -> peer.node().equals(leader)))
                        .thenComparing(List::getFirst, Comparator.reverseOrder()))
                .orElseThrow();
        long value = Objects.requireNonNull(round.values.get(winners.getFirst()));
        if (leader == null || value == round.own) {
            prevail(round);
            return null;
        }
        return diverged(index, round, value, winners.stream().map(Peer::node).collect(Collectors.joining(", ")));
    }

    private Diverged diverged(long index, Round round, long prevailing, String others) {
        boolean outcomes = subject == Dispute.Subject.OUTCOMES;
        return Diverged.fromMembers(
                group,
                index,
                String.format(
                        Locale.ROOT,
                        "This replica of group %s has diverged from %s %s: its %s to %016x, %s of %2$s to %016x (%s).",
                        group,
                        others,
                        outcomes ? where(index) : String.format(Locale.ROOT, "at or before index %,d", index),
                        outcomes ? "outcomes hash" : "state hashes",
                        round.own,
                        outcomes ? "those" : "that",
                        prevailing,
                        values(round)));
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
