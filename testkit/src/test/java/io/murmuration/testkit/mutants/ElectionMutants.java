package io.murmuration.testkit.mutants;

import io.murmuration.testkit.sim.model.Invariant;
import java.util.List;

/** Bugs in terms, votes, the fence and reads of a leader. */
final class ElectionMutants {
    static final List<Mutant> ALL = List.of(
            Mutant.of(
                            "vote sent before it is durable",
                            "figure 2, fence rule F1",
                            "a restarted node votes twice in a term")
                    .patch(
                            "core/election/ElectionState.java",
                            "emitIfReady(ballots.onceVoteIsDurable(new Effect.Send(to.node(), message)));",
                            "send(to, message);")
                    .caughtBy(Invariant.BALLOT_FIRST),
            Mutant.of("recovered term and vote ignored", "figure 2", "a restarted node begins at term 0")
                    .patch(
                            "core/election/ElectionState.java",
                            "new TermAndVote(recovered);",
                            "new TermAndVote(Ballot.NONE);")
                    .caughtBy(Invariant.TERM_NEVER_FALLS),
            Mutant.of("forgotten vote", "§5.2", "a node votes for two candidates in one term")
                    .patch(
                            "core/election/VoteRule.java",
                            "ballot.votedFor() == null || ballot.votedFor().equals(candidate);",
                            "true;")
                    .caughtBy(Invariant.ONE_VOTE),
            Mutant.of(
                            "vote lost in replay",
                            "journal replay",
                            "a record without a vote overrides the vote of the same term")
                    .patch("core/model/Ballot.java", "return votedFor != null ? this : other;", "return this;")
                    .caughtBy(Invariant.NEVER_FORGETS),
            Mutant.of("no fence for a vote", "fence rule F3", "a vote is based on a stale log position")
                    .patch(
                            "core/election/RoleTransitions.java",
                            "state.fence(vote, now);",
                            "decide(new FencePurpose.VoteOf(from, request), 0, state.stalls.last(), now);")
                    .caughtBy(Invariant.FENCE),
            Mutant.of("Log open before its first fence", "fence rule F4", "a restarted Log acknowledges a stale term")
                    .patch("core/log/ReplicatedLog.java", "private long fence = CLOSED;", "private long fence;")
                    .patch(
                            "core/log/ReplicatedLog.java",
                            "this.follower = new Follower(state, CLOSED);",
                            "this.fence = state.tail().last().term(); this.follower = new Follower(state, fence);")
                    .inTest("io.murmuration.core.log.LogFenceTest#" + "staysClosedUntilItsFirstFence"),
            Mutant.of("up-to-date check missing", "§5.4.1", "a candidate that lacks committed entries can win")
                    .patch(
                            "core/model/EntryId.java",
                            "return term != other.term ? term > other.term : index >= other.index;",
                            "return true;")
                    .caughtBy(Invariant.LEADER_COMPLETENESS),
            Mutant.of("logs compared by index before term", "§5.4.1", "a longer log with older terms wins an election")
                    .patch(
                            "core/model/EntryId.java",
                            "return term != other.term ? term > other.term : index >= other.index;",
                            "return index != other.index ? index > other.index : term >= other.term;")
                    .inTest("io.murmuration.paper.PaperSection541Test#" + "laterTermIsMoreUpToDateWhateverTheLength"),
            Mutant.of(
                            "vote from a stale term counted",
                            "§5.2",
                            "a late reply from an earlier election counts in this one")
                    .patch(
                            "core/election/RoleTransitions.java",
                            "reply.granted() && reply.term() == state.term(), now",
                            "reply.granted(), now")
                    .inTest("io.murmuration.core.election.CandidacyTest#" + "countsNoReplyOfAnEarlierTermOrCandidacy"),
            Mutant.of("pre-vote counted as a vote", "thesis 9.6", "a candidate wins with votes that were never cast")
                    .patch(
                            "core/election/RoleTransitions.java",
                            "agreed(from, Role.PRE_CANDIDATE, reply.granted() && reply.proposed() =="
                                    + " state.term() + 1, now);",
                            "agreed(from, Role.PRE_CANDIDATE, reply.granted() && reply.proposed() =="
                                    + " state.term() + 1, now);"
                                    + " agreed(from, Role.CANDIDATE, reply.granted() && reply.proposed() =="
                                    + " state.term(), now);")
                    .caughtBy(Invariant.WON_BY_MAJORITY),
            Mutant.of("refused vote counted", "§5.2", "both candidates of a term win")
                    .patch(
                            "core/election/RoleTransitions.java",
                            "reply.granted() && reply.term() == state.term(), now",
                            "reply.term() == state.term(), now")
                    .withFaults("POWER_FAILURE", "DELAY", "SLOW_DISK", "DISTANCE")
                    .caughtBy(Invariant.ELECTION_SAFETY),
            Mutant.of("majority of votes off by one", "§5.2", "a minority elects a leader")
                    .patch(
                            "core/model/Quorum.java",
                            "return yes > voters.size() / 2;",
                            "return yes >= voters.size() / 2;")
                    .caughtBy(Invariant.WON_BY_MAJORITY),
            Mutant.of(
                            "higher term in a response ignored",
                            "figure 2",
                            "a node with a stale term never learns the current one")
                    .patch(
                            "core/election/RoleTransitions.java",
                            "adoptIfHigher(message.term(), now, from.node()); inTerm",
                            "!(message instanceof ElectionRpc.PreVoteReply || message instanceof"
                                    + " ElectionRpc.VoteReply" + " || message instanceof ElectionRpc.HeartbeatReply)"
                                    + " && adoptIfHigher(message.term(), now, from.node()); inTerm")
                    .inTest("io.murmuration.core.election.CandidacyTest#"
                            + "adoptsTheHigherCurrentTermOfAPreVoteReply"),
            Mutant.of("read not confirmed", "thesis 6.4", "a deposed leader serves reads")
                    .patch(
                            "core/election/Leadership.java",
                            "long round = confirmedRound();",
                            "long round = this.round;")
                    .inTest("io.murmuration.core.election.ReadIndexQueueTest#"
                            + "readStartsAHeartbeatRoundAtOnceIfNoneIsInFlight"),
            Mutant.of(
                            "lease measured from the reply",
                            "thesis 6.4.1",
                            "a lease outlasts the followers' promise not to vote")
                    .patch("core/election/Lease.java", "private long until;", "private long until; long answeredAt;")
                    .patch(
                            "core/election/Lease.java",
                            "until = next.startedAt() + span;",
                            "until = Math.max(answeredAt, next.startedAt()) + span;")
                    .patch(
                            "core/election/Leadership.java",
                            "follower.heardAt = now; if",
                            "follower.heardAt = now; lease.answeredAt = now; if")
                    .inTest("io.murmuration.core.election.LeaseTest#"
                            + "leaseRunsFromTheSendingOfTheRoundNotFromItsAnswer"));

    private ElectionMutants() {}
}
