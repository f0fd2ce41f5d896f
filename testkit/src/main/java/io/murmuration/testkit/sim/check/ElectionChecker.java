package io.murmuration.testkit.sim.check;

import io.murmuration.core.log.ReplicatedLog;
import io.murmuration.core.model.Ballot;
import io.murmuration.core.model.ElectionRpc;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.model.SimGroup;
import io.murmuration.testkit.sim.node.EventFormatter;
import io.murmuration.testkit.sim.node.SimNode;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Checks terms, votes and leaders, based on the messages that nodes send. Not thread-safe. */
final class ElectionChecker {
    private final Map<Long, String> leaders = new HashMap<>();
    /** By node: the candidate that its current incarnation voted for in each term. */
    private final Map<Integer, Map<Long, String>> votes = new HashMap<>();
    /** Every vote cast in the run. */
    private final Set<Vote> given = new HashSet<>();
    /** By node: the term and vote that would survive a power failure. */
    private final Ballot[] ballots;
    /** By node: the highest term in which it has voted. */
    private final long[] fences;
    /** By node: the highest term that its Election has sent. */
    private final long[] sentTerm;
    /** By node: the highest term that the current instance of its Election has adopted. */
    private final long[] adoptedTerm;

    private final ConfigurationTracker configurations;

    private record Vote(Peer voter, long term, String candidate) {}

    ElectionChecker(SimGroup group, ConfigurationTracker configurations) {
        this.configurations = configurations;
        this.ballots = new Ballot[group.names().size()];
        Arrays.fill(ballots, Ballot.NONE);
        this.fences = new long[group.names().size()];
        this.sentTerm = new long[group.names().size()];
        this.adoptedTerm = new long[group.names().size()];
    }

    void says(SimNode node, String other, ElectionRpc message) {
        if (!(message instanceof ElectionRpc.PreVote)) {
            long highest = sentTerm[node.number()];
            if (message.term() < highest) {
                throw Invariant.TERM_NEVER_FALLS.violatedBy(node.name() + " sent " + EventFormatter.of(message)
                        + " after sending a message in term " + highest + ".");
            }
            sentTerm[node.number()] = message.term();
            requireDurable(node, message.term(), message);
        }
        if (message instanceof ElectionRpc.VoteReply reply && reply.granted()) {
            votes(node, reply.term(), other);
            requireDurableVote(node, reply.term(), other);
            requireFence(node, reply.term());
        } else if (message instanceof ElectionRpc.RequestVote request) {
            votes(node, request.term(), node.name());
            requireDurableVote(node, request.term(), node.name());
            requireFence(node, request.term());
        } else if (message instanceof ElectionRpc.Heartbeat heartbeat) {
            leads(node, heartbeat.term());
        }
    }

    /** A term must be durable before it is sent, so that a crash cannot revert it. */
    void requireDurable(SimNode node, long term, Object message) {
        if (term > ballots[node.number()].term()) {
            throw Invariant.BALLOT_FIRST.violatedBy(node.name() + " sent " + EventFormatter.of(message)
                    + ", but its durable term and vote are " + ballots[node.number()] + ".");
        }
    }

    private void requireDurableVote(SimNode node, long term, String candidate) {
        Ballot ballot = ballots[node.number()];
        Peer known = ballot.term() == term ? ballot.votedFor() : null;
        if (ballot.term() <= term && (known == null || !known.node().equals(candidate))) {
            throw Invariant.BALLOT_FIRST.violatedBy(node.name() + " voted for " + candidate + " in term " + term
                    + ", but its durable term and vote are " + ballot + ".");
        }
    }

    void durable(SimNode node, List<StoreRecord> records) {
        for (StoreRecord record : records) {
            if (record instanceof StoreRecord.BallotCast cast) {
                ballots[node.number()] = cast.ballot();
            }
        }
    }

    private void requireFence(SimNode node, long term) {
        ReplicatedLog log = node.log();
        if (log == null || log.fence() < term) {
            throw Invariant.FENCE.violatedBy(node.name() + " voted in term " + term + ", but its Log's fence is "
                    + (log == null ? "missing" : log.fence()) + ".");
        }
        fences[node.number()] = Math.max(fences[node.number()], term);
    }

    /** The highest term in which the node has voted. Its Log must acknowledge nothing from a lower term. */
    long fence(SimNode node) {
        return fences[node.number()];
    }

    private void votes(SimNode node, long term, String candidate) {
        given.add(new Vote(Objects.requireNonNull(node.self()), term, candidate));
        String before = votes(node).putIfAbsent(term, candidate);
        if (before != null && !before.equals(candidate)) {
            throw Invariant.ONE_VOTE.violatedBy(node.name() + " voted for " + candidate + " in term " + term
                    + ", but had already voted for " + before + ".");
        }
    }

    private Map<Long, String> votes(SimNode node) {
        return votes.computeIfAbsent(node.number(), number -> new HashMap<>());
    }

    void won(SimNode node, long term) {
        leads(node, term);
        // A sole voter sends no vote request, so its own vote is recorded here.
        votes(node, term, node.name());
        requireDurableVote(node, term, node.name());
        Members members = configurations.of(node);
        if (!ConfigurationTracker.survives(members, voter -> given.contains(new Vote(voter, term, node.name())))) {
            List<String> votes = given.stream()
                    .filter(vote -> vote.term() == term && vote.candidate().equals(node.name()))
                    .map(vote -> vote.voter().toString())
                    .sorted()
                    .toList();
            throw Invariant.WON_BY_MAJORITY.violatedBy(node.name() + " won term " + term + " with the votes of " + votes
                    + ", which are not a quorum of " + members + ".");
        }
    }

    private void leads(SimNode node, long term) {
        String before = leaders.putIfAbsent(term, node.name());
        if (before != null && !before.equals(node.name())) {
            throw Invariant.ELECTION_SAFETY.violatedBy(
                    before + " and " + node.name() + " both lead term " + term + ".");
        }
    }

    void became(SimNode node, long term) {
        if (term < adoptedTerm[node.number()]) {
            throw Invariant.TERM_NEVER_FALLS.violatedBy(
                    node.name() + " went back from term " + adoptedTerm[node.number()] + " to term " + term + ".");
        }
        adoptedTerm[node.number()] = term;
    }

    /** The recovered term and vote must cover everything that the node sent before it stopped. */
    void recovered(SimNode node, Recovered recovered) {
        Ballot ballot = recovered.ballot();
        adoptedTerm[node.number()] = ballot.term();
        if (ballot.term() < sentTerm[node.number()]) {
            throw Invariant.NEVER_FORGETS.violatedBy(node.name() + " sent a message in term " + sentTerm[node.number()]
                    + ", but its journal recovered " + ballot + ".");
        }
        String candidate = votes(node).get(ballot.term());
        String known = ballot.votedFor() == null ? null : ballot.votedFor().node();
        if (candidate != null && !candidate.equals(known)) {
            throw Invariant.NEVER_FORGETS.violatedBy(node.name() + " voted for " + candidate + " in term "
                    + ballot.term() + ", but its journal recovered " + ballot + ".");
        }
    }

    /** A node with a new disk is a different voter. */
    void wiped(SimNode node) {
        sentTerm[node.number()] = 0;
        fences[node.number()] = 0;
        ballots[node.number()] = Ballot.NONE;
        votes(node).clear();
    }

    @Nullable
    String leader(long term) {
        return leaders.get(term);
    }

    long leaders() {
        return leaders.size();
    }
}
