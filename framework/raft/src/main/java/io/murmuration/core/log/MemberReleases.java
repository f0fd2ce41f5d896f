package io.murmuration.core.log;

import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Quorum;
import io.murmuration.core.model.ReleaseFit;
import io.murmuration.core.model.VoterTypes;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides which members a leader must write for, from what they have announced. A voter that serves is protected, and
 * one that cannot counts as stopped. That is so if it applies nothing, or if it cannot read the data and lacks the
 * adopted release. Such a voter loses its protection only to a leader with the adopted release, or to a quorum, so one
 * new node never writes what the others cannot read.
 *
 * <p>A leader gives way only to a voter that by these same rules would not give way to it, so the leadership comes to
 * rest. They affect no more than who leads and what it refuses: replicas store results without decoding them, so a late
 * or lost announcement cannot make them diverge. It lasts for one term. Not thread-safe.
 */
final class MemberReleases {
    private final LogState state;
    private final Replication replication;
    private final PeerTypeSupport types;
    private final long electedAt;
    private final String own;
    private final Map<Peer, Release> releases = new TreeMap<>();
    private List<Peer> stalled = List.of();

    private record Release(String id, String yieldsTo, Set<String> names, ReleaseFit fit) {}

    MemberReleases(LogState state, Replication replication, PeerTypeSupport types, long now) {
        this.state = state;
        this.replication = replication;
        this.types = types;
        this.electedAt = now;
        this.own = CapabilityAnnouncement.of(state.settings()).release();
    }

    /** Returns whether the announcement differs from the member's previous one. */
    boolean announced(Peer from, CapabilityAnnouncement announcement) {
        Release next = new Release(
                announcement.release(), announcement.yieldsTo(), Set.copyOf(announcement.names()), announcement.fit());
        return !next.equals(releases.put(from, next));
    }

    /** Election reports the voters that answer heartbeats, but do not apply the log. */
    void stalled(List<Peer> voters) {
        stalled = voters;
    }

    boolean hasAnnounced(Peer member) {
        return releases.containsKey(member);
    }

    String releaseOf(Peer announced) {
        return Objects.requireNonNull(releases.get(announced)).id();
    }

    boolean lacksTypes(Peer member) {
        return !lackedBy(member).isEmpty();
    }

    /** A required field counts only for an old voter. In a new release it is a mistake, which that must report. */
    private Set<String> lackedBy(Peer member) {
        if (state.fit().isAdopted() || fitOf(member).isUnadopted()) {
            return types.lackedBy(member);
        }
        Set<String> all = new TreeSet<>(types.lackedBy(member));
        all.addAll(types.incompleteFor(member));
        return all;
    }

    /** Whether a member has given way to this node's release. */
    boolean yields(Peer member) {
        Release release = releases.get(member);
        return release != null
                && !release.yieldsTo().isEmpty()
                && (release.yieldsTo().equals(own)
                        || release.yieldsTo().equals(state.fit().code()));
    }

    private ReleaseFit fitOf(Peer member) {
        Release release = releases.get(member);
        return isSelf(member) ? state.fit() : release == null ? ReleaseFit.UNKNOWN : release.fit();
    }

    private boolean isSelf(Peer member) {
        return member.equals(state.self());
    }

    List<Peer> otherVoters() {
        return state.members()
                .everyone()
                .filter(peer -> state.members().votes(peer) && !isSelf(peer))
                .toList();
    }

    /** Whether this node and these voters all serve, with the same release. On the hot path. */
    boolean allAgree(List<Peer> voters, long now) {
        for (Peer peer : voters) {
            Release release = releases.get(peer);
            if (!isSelf(peer)
                    && (release == null
                            || !release.id().equals(own)
                            || (hasOtherCode(peer) && !majority(now).isEmpty())
                            || release.fit().unreadable()
                            || release.fit().indicesLacked() > 0
                            || !replication.answers(peer, now))) {
                return false;
            }
        }
        return stalled.isEmpty()
                && !state.fit().unreadable()
                && state.fit().indicesLacked() == 0
                && !state.fit().otherFacts();
    }

    /** The test for the voters whose types limit what this leader writes. */
    Predicate<Peer> protectedAt(long now) {
        boolean adopted = state.fit().isAdopted();
        boolean young = now - electedAt
                < LearnerCatchUp.READY_TIMEOUTS * state.settings().timeoutNanos();
        Predicate<Peer> answers = peer -> isSelf(peer) || replication.answers(peer, now);
        // Without a responsive quorum, an entry can commit only when a silent voter returns.
        Predicate<Peer> runs = young || !Quorum.reached(state.members(), answers) ? any -> true : answers;
        Predicate<Peer> serves = runs.and(peer -> !stalled.contains(peer)
                && !(fitOf(peer).isUnadopted() && fitOf(peer).unreadable()));
        // It lacks what this release writes, but would give the leadership back, so no transfer helps.
        Predicate<Peer> conflicts =
                peer -> fitOf(peer).isUnadopted() && (yields(peer) || maintainsLess(peer)) && lacksTypes(peer);
        Predicate<Peer> agrees = serves.and(conflicts.negate());
        return Quorum.reached(state.members(), agrees.or(this::isSelf)) ? agrees : adopted ? serves : runs;
    }

    /**
     * Whether commands must be ones that a member can decode. A release that is not adopted holds back neither those of
     * the adopted one nor those of a quorum's, which a group adopts only with its next result.
     */
    boolean limitsCommands(Peer member, long now) {
        Predicate<Peer> same =
                peer -> isSelf(peer) || (hasAnnounced(peer) && releaseOf(peer).equals(own));
        return replication.answers(member, now)
                && !(fitOf(member).isUnadopted() && (state.fit().isAdopted() || Quorum.reached(state.members(), same)))
                && (!state.members().votes(member) || protectedAt(now).test(member));
    }

    /**
     * The voters that should lead if this node cannot decode a command. A release that is not adopted leaves it to the
     * one that is, or to the {@link #majority}, whose release an idle group has not adopted. Between releases with the
     * same types, the majority decides what is valid.
     */
    List<String> decoders(long now) {
        List<String> majority = majority(now);
        return otherVoters().stream()
                .filter(peer -> mayTakeOver(peer, now))
                .filter(peer -> releaseOf(peer).equals(own)
                        ? majority.contains(peer.node())
                        : state.fit().isUnadopted() && (!fitOf(peer).isUnadopted() || majority.contains(peer.node())))
                .map(Peer::node)
                .toList();
    }

    private boolean mayTakeOver(Peer voter, long now) {
        return hasAnnounced(voter) && replication.answers(voter, now) && !stalled.contains(voter) && !readsLess(voter);
    }

    /** The voters that are a quorum with the same code, if that is not this node's. */
    private List<String> majority(long now) {
        return otherVoters().stream()
                .filter(peer -> hasOtherCode(peer) && mayTakeOver(peer, now))
                .filter(peer -> Quorum.reached(
                        state.members(),
                        other -> fitOf(other).code().equals(fitOf(peer).code())))
                .map(Peer::node)
                .toList();
    }

    private boolean hasOtherCode(Peer member) {
        String code = fitOf(member).code();
        return !code.isEmpty()
                && !state.fit().code().isEmpty()
                && !code.equals(state.fit().code());
    }

    /** Whether any member is known to run other code than this node. */
    boolean codeDiffers() {
        return state.members().everyone().anyMatch(this::hasOtherCode);
    }

    /** What this node, once it has given way to a voter, should leave the leadership to from then on, or null. */
    @Nullable
    String toYieldTo(Peer voter) {
        if (lacksTypes(voter)
                || (state.fit().isUnadopted()
                        && hasAnnounced(voter)
                        && !releaseOf(voter).equals(own))) {
            return releaseOf(voter);
        }
        return hasOtherCode(voter) && Quorum.reached(state.members(), this::hasOtherCode)
                ? fitOf(voter).code()
                : null;
    }

    /** The voters that would keep the leadership if this node gave way for a value that it cannot read. */
    List<Peer> readers() {
        Predicate<Peer> reads = peer ->
                hasAnnounced(peer) && !stalled.contains(peer) && !fitOf(peer).unreadable();
        return otherVoters().stream()
                .filter(reads)
                .filter(peer -> !yields(peer)
                        || (state.fit().isUnadopted()
                                && (!fitOf(peer).isUnadopted() || Quorum.reached(state.members(), reads))))
                .toList();
    }

    /** The voters that would keep the leadership if this node gave way for an index, and how many they lack. */
    private Map<Peer, Integer> indexKeepers() {
        Predicate<Peer> serves = peer -> hasAnnounced(peer) && !stalled.contains(peer) && !readsLess(peer);
        // One that has given way to this release does so again, unless it has a quorum without this node.
        boolean outvoted =
                state.fit().isUnadopted() && Quorum.reached(state.members(), serves.and(this::maintainsMore));
        Map<Peer, Integer> keepers = new TreeMap<>();
        otherVoters().stream()
                .filter(serves.and(peer -> outvoted || !yields(peer)))
                .forEach(peer -> keepers.put(peer, fitOf(peer).indicesLacked()));
        return keepers;
    }

    private boolean maintainsMore(Peer member) {
        return fitOf(member).indicesLacked() < state.fit().indicesLacked();
    }

    /** Whether a member can maintain fewer of the group's indices than this node. */
    boolean maintainsLess(Peer member) {
        return fitOf(member).indicesLacked() > state.fit().indicesLacked();
    }

    /** The members that would give the leadership away for their release. This node is one if it should do so now. */
    List<Peer> unfitToLead() {
        List<Peer> readers = state.fit().unreadable() ? readers() : List.of();
        return state.members()
                .everyone()
                .filter(peer -> readers.isEmpty()
                        ? yields(peer) || readsLess(peer) || maintainsLess(peer)
                        : !readers.contains(peer))
                .toList();
    }

    /** Whether a member has failed to read something, and this node has not. */
    boolean readsLess(Peer member) {
        return fitOf(member).unreadable() && !state.fit().unreadable();
    }

    /** What a dry run needs to know. {@code running} are the other voters that are protected. */
    VoterTypes describe(List<Peer> running, boolean mayDefer, long now) {
        List<Peer> others = otherVoters();
        Map<String, Integer> keepers = new TreeMap<>();
        indexKeepers().forEach((peer, lacked) -> {
            if (running.contains(peer) || replication.answers(peer, now)) {
                keepers.put(peer.node(), lacked);
            }
        });
        return new VoterTypes(
                running.stream()
                        .filter(this::lacksTypes)
                        .map(peer -> describe(peer, running))
                        .toList(),
                others.stream().filter(peer -> !running.contains(peer)).toList(),
                !releases.keySet().containsAll(running),
                mayDefer,
                running.stream().allMatch(this::hasOwnRelease),
                readers().stream()
                        .filter(peer -> running.contains(peer) || replication.answers(peer, now))
                        .map(Peer::node)
                        .toList(),
                others.stream().anyMatch(peer -> !fitOf(peer).unreadable()),
                keepers,
                majority(now));
    }

    /**
     * An idle group records no release, so two later ones can both differ from the recorded one. Facts may also vary
     * between two starts of the same code, which must not prevent its adoption.
     */
    private boolean hasOwnRelease(Peer voter) {
        ReleaseFit fit = fitOf(voter);
        return hasAnnounced(voter)
                && releaseOf(voter).equals(own)
                && (!state.fit().otherFacts() || fit.otherFacts())
                && (fit.facts().equals(state.fit().facts()) || !hasOtherCode(voter));
    }

    private VoterTypes.Voter describe(Peer voter, List<Peer> running) {
        Release release = Objects.requireNonNull(releases.get(voter));
        boolean returns = yields(voter)
                ? !(state.fit().isUnadopted() && Quorum.reached(state.members(), runs(release.id(), running)))
                : running.stream().anyMatch(runs(release.yieldsTo(), running));
        boolean unable = stalled.contains(voter) || (release.fit().isUnadopted() && readsLess(voter));
        return new VoterTypes.Voter(voter.node(), lackedBy(voter), release.names(), returns || unable);
    }

    private Predicate<Peer> runs(String release, List<Peer> running) {
        return peer ->
                running.contains(peer) && hasAnnounced(peer) && releaseOf(peer).equals(release);
    }
}
