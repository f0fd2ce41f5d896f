package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs in Election: persistence of the term and vote, voting, terms and read confirmation. */
final class ElectionMutants {
    private static final String ROLES = "core/election/RoleTransitions.java";
    private static final String VOTER = "core/election/VoteHandler.java";
    private static final String STATE = "core/election/ElectionState.java";
    private static final String CAMPAIGN = "core/election/Campaign.java";
    private static final String LEADERSHIP = "core/election/Leadership.java";
    private static final String TESTS = "io.murmuration.core.election.";

    private ElectionMutants() {}

    static List<Mutant> ballots() {
        return List.of(
                Mutant.of(
                                "vote sent before it is durable",
                                "figure 2, fence rule F1",
                                "a restarted node votes twice in a term")
                        .patch(
                                STATE,
                                "emitIfReady(ballots.onceVoteIsDurable(new Effect.Send(to.node(), message)));",
                                "send(to, message);")
                        .caughtBy("BALLOT_FIRST"),
                Mutant.of(
                                "term and vote stored in two writes",
                                "figure 2",
                                "a candidate forgets that it voted for itself")
                        .patch(
                                ROLES,
                                "state.cast(state.ballots.current().advancedTo(state.term() +"
                                        + " 1).castFor(state.self), now);",
                                "state.cast(state.ballots.current().advancedTo(state.term() + 1), now);"
                                        + " state.cast(state.ballots.current().castFor(state.self), now);")
                        .caughtBy("BALLOT_FIRST", "NEVER_FORGETS"),
                Mutant.of(
                                "fence raised before the term is durable",
                                "fence rule F1",
                                "a node acts on a term that a crash can revert")
                        .patch(STATE, "if (ballots.termIsDurable()) {", "if (true) {")
                        .caughtBy("BALLOT_FIRST"),
                Mutant.of("recovered term and vote ignored", "figure 2", "a restarted node begins at term 0")
                        .patch(STATE, "new TermAndVote(recovered);", "new TermAndVote(Ballot.NONE);")
                        .caughtBy("TERM_NEVER_FALLS", "ONE_VOTE", "ELECTION_SAFETY"),
                Mutant.of(
                                "voter does not wait for slower voters",
                                "late votes",
                                "with slow disks, a voter deposes the candidate that it has elected")
                        .patch(ROLES, "state.timer.restart(othersWritten);", "state.timer.restart(now);")
                        .caughtByUnitTest(TESTS + "VotingTest#voterWithASlowDiskWaitsForSlowerVoters"),
                Mutant.of(
                                "hint makes a voter ignore slower voters",
                                "late votes",
                                "after the leader's death, a voter deposes the candidate that it has elected")
                        .patch(ROLES, "awaitOutcome(othersWritten);", "")
                        .caughtByUnitTest(TESTS + "LeaderDownHintTest#repeatedHintLetsSlowerVotersFinish"),
                Mutant.of("forgotten vote", "§5.2", "a node votes for two candidates in one term")
                        .patch(
                                "core/election/VoteRule.java",
                                "ballot.votedFor() == null || ballot.votedFor().equals(candidate);",
                                "true;")
                        .caughtBy("ONE_VOTE", "BALLOT_FIRST", "ELECTION_SAFETY")
                        .from(16),
                Mutant.of(
                                "vote lost in replay",
                                "journal replay",
                                "a record without a vote overrides the vote of the same term")
                        .patch("core/model/Ballot.java", "return votedFor != null ? this : other;", "return this;")
                        .caughtBy("NEVER_FORGETS", "ONE_VOTE", "ELECTION_SAFETY"),
                Mutant.of("replay lowers the term", "journal replay", "replay keeps the lower of two terms")
                        .patch(
                                "core/model/Ballot.java",
                                "term > other.term ? this : other",
                                "term < other.term ? this : other")
                        .caughtBy("NEVER_FORGETS", "TERM_NEVER_FALLS", "CORE: holds no ballot above term"));
    }

    static List<Mutant> votes() {
        return List.of(
                Mutant.of("no fence for a vote", "fence rule F3", "a vote is based on a stale log position")
                        .patch(
                                ROLES,
                                "state.fence(vote, now);",
                                "decide(new FencePurpose.VoteOf(from, request), 0, state.stalls.last(), now);")
                        .caughtBy("FENCE"),
                Mutant.of(
                                "logs compared by index before term",
                                "§5.4.1",
                                "a longer log with older terms wins an election")
                        .patch(
                                "core/model/EntryId.java",
                                "return term != other.term ? term > other.term : index >= other.index;",
                                "return index != other.index ? index > other.index : term >= other.term;")
                        .caughtByUnitTest(
                                "io.murmuration.paper.PaperSection541Test#laterTermIsMoreUpToDateWhateverTheLength"),
                Mutant.of("up-to-date check missing", "§5.4.1", "a candidate that lacks committed entries can win")
                        .patch(
                                "core/model/EntryId.java",
                                "return term != other.term ? term > other.term : index >= other.index;",
                                "return true;")
                        .caughtBy("LEADER_COMPLETENESS", "STATE_MACHINE_SAFETY", "CORE: The leader holds")
                        .from(8),
                Mutant.of("vote counted twice", "§5.2", "a duplicate reply lets a minority elect a leader")
                        .patch(CAMPAIGN, "private boolean asked;", "private boolean asked; private int replies = 1;")
                        .patch(
                                CAMPAIGN,
                                "if (asked && members.votes(from)) {",
                                "if (asked && members.votes(from)) { replies++;")
                        .patch(
                                CAMPAIGN,
                                "Quorum.reached(members, granted::contains)",
                                "replies > members.voters().size() / 2")
                        .from(105)
                        .caughtBy("WON_BY_MAJORITY"),
                Mutant.of(
                                "vote from a stale term counted",
                                "§5.2",
                                "a late reply from an earlier election counts in this one")
                        .patch(ROLES, "reply.granted() && reply.term() == state.term(), now", "reply.granted(), now")
                        .caughtByUnitTest(
                                "io.murmuration.core.election.CandidacyTest#countsNoReplyOfAnEarlierTermOrCandidacy"),
                Mutant.of(
                                "pre-vote counted as a vote",
                                "thesis 9.6",
                                "a candidate wins with votes that were never cast")
                        .patch(
                                ROLES,
                                "agreed(from, Role.PRE_CANDIDATE, reply.granted() && reply.proposed() =="
                                        + " state.term() + 1, now);",
                                "agreed(from, Role.PRE_CANDIDATE, reply.granted() && reply.proposed() =="
                                        + " state.term() + 1, now);"
                                        + " agreed(from, Role.CANDIDATE, reply.granted() && reply.proposed() =="
                                        + " state.term(), now);")
                        .caughtBy("WON_BY_MAJORITY"),
                Mutant.of("majority of votes off by one", "§5.2", "a minority elects a leader")
                        .patch(
                                "core/model/Quorum.java",
                                "return yes > voters.size() / 2;",
                                "return yes >= voters.size() / 2;")
                        .caughtBy("WON_BY_MAJORITY"),
                Mutant.of(
                                "incarnations ignored",
                                "incarnations",
                                "a node that lost its disk votes under its old identity")
                        .patch(
                                "core/model/Peer.java",
                                "@Override public int compareTo(Peer other) { return ORDER.compare(this, other); }",
                                "@Override public int compareTo(Peer other) { return node.compareTo(other.node); }"
                                        + " @Override public boolean equals(Object o)"
                                        + " { return o instanceof Peer p && p.node.equals(node); }"
                                        + " @Override public int hashCode() { return node.hashCode(); }")
                        .from(32)
                        .caughtBy(
                                "ELECTION_SAFETY",
                                "NEVER_FORGETS",
                                "LEADER_COMPLETENESS",
                                "STATE_MACHINE_SAFETY",
                                "LIVENESS: there is no leader"),
                Mutant.of(
                                "non-member's vote counted",
                                "incarnations",
                                "a vote counts although its node and incarnation are not a member")
                        .patch(CAMPAIGN, "if (asked && members.votes(from)) {", "if (asked) {")
                        .patch(
                                CAMPAIGN,
                                "Quorum.reached(members, granted::contains)",
                                "granted.size() > members.voters().size() / 2")
                        .caughtByUnitTest(
                                TESTS + "CandidacyTest#ignoresVotesOfNonMembersLearnersAndOtherIncarnations"));
    }

    static List<Mutant> terms() {
        return List.of(
                Mutant.of(
                                "leader stays in office in a higher term",
                                "figure 2",
                                "a leader adopts a term that it did not win")
                        .patch(ROLES, "if (leadership != null) { endLeadership(leadership, now); }", "")
                        .from(71)
                        .caughtBy(
                                "ELECTION_SAFETY",
                                "CORE: both lead term",
                                "CORE: At most one leader",
                                "BALLOT_FIRST",
                                "LIVENESS"),
                Mutant.of(
                                "higher term in a response ignored",
                                "figure 2",
                                "a node with a stale term never learns the current one")
                        .patch(
                                ROLES,
                                "adoptIfHigher(message.term(), now, from.node()); inTerm",
                                "!(message instanceof ElectionRpc.PreVoteReply || message instanceof"
                                        + " ElectionRpc.VoteReply"
                                        + " || message instanceof ElectionRpc.HeartbeatReply)"
                                        + " && adoptIfHigher(message.term(), now, from.node()); inTerm")
                        .caughtByUnitTest(TESTS + "CandidacyTest#adoptsTheHigherCurrentTermOfAPreVoteReply"),
                Mutant.of(
                                "request with a lower term dropped silently",
                                "§5.1",
                                "a pre-vote with a lower term gets no reply")
                        .patch(
                                VOTER,
                                "if (request.term() <= state.term() || refuses(now, false)) { refuse(from, request);",
                                "if (request.term() <= state.term() || refuses(now, false)) {")
                        .caughtByUnitTest(
                                TESTS + "VotingTest#followerWithALiveLeaderRejectsVotesAndPreVotesAndKeepsItsTerm"),
                Mutant.of(
                                "pre-candidates refuse each other",
                                "thesis 9.6",
                                "two simultaneous pre-candidates block each other")
                        .patch(ROLES, "() -> leadership != null);", "() -> leadership != null || campaign != null);")
                        .caughtBy("LIVENESS")
                        .from(5),
                Mutant.of("election timeouts not randomized", "§5.2", "nodes repeatedly campaign at the same time")
                        .patch(
                                "core/election/ElectionTimer.java",
                                "random.nextLong(timeout)",
                                "0 * random.nextLong(timeout)")
                        .caughtByUnitTest(
                                TESTS + "CandidacyTest#eachElectionTimeoutIsRandomBetweenOneAndTwoBaseTimeouts"),
                Mutant.of("no pre-vote", "thesis 9.6", "a partitioned node raises the term of a healthy group")
                        .patch(
                                ROLES,
                                "campaign = Campaign.forPreVotes("
                                        + "state.fence(new FencePurpose.Stand(), now), campaign);",
                                "run(false, \"no pre-vote\", now);")
                        .caughtByUnitTest(TESTS + "CandidacyTest#sendsPreVotesAfterTheFenceWithoutRaisingItsTerm"),
                Mutant.of("pre-vote raises the term", "thesis 9.6", "a pre-vote request changes the receiver's term")
                        .patch(
                                ROLES,
                                "voteHandler.asked(from, request, now); } else if (message instanceof"
                                        + " ElectionRpc.RequestVote",
                                "adoptIfHigher(request.term(), now, from.node());"
                                        + " voteHandler.asked(from, request, now);"
                                        + " } else if (message instanceof ElectionRpc.RequestVote")
                        .caughtByUnitTest(TESTS + "CandidacyTest#proposedTermOfAPreVoteIsNotAdopted"),
                Mutant.of("no leader stickiness", "§6", "a node grants a vote while it has a live leader")
                        .patch("core/election/LeaderStickiness.java", "(leads || silence < timeout)", "leads")
                        .caughtByUnitTest(
                                TESTS + "VotingTest#followerWithALiveLeaderRejectsVotesAndPreVotesAndKeepsItsTerm"),
                Mutant.of("no check-quorum", "thesis 6.2", "an isolated leader never steps down")
                        .patch(
                                ROLES,
                                "} else if (!leadership.hasQuorum(now)) {",
                                "} else if (!leadership.hasQuorum(now) && false) {")
                        .caughtByUnitTest(TESTS + "LeadershipTest#leaderWithoutAMajorityStepsDownWithinTwoTimeouts"),
                Mutant.of(
                                "no grace period after a restart",
                                "fence rule F4",
                                "a restarted voter votes while a lease that it granted is valid")
                        .patch(VOTER, "inGrace(now) ? 0 : leaderTracker.silence(now)", "leaderTracker.silence(now)")
                        .caughtByUnitTest(
                                TESTS + "VotingTest#restartedVoterRejectsVotesAndKeepsItsTermForOneElectionTimeout"),
                Mutant.of(
                                "grace period refuses a leadership transfer",
                                "thesis 3.10",
                                "a rolling restart leaves the group without a leader for an election timeout")
                        .patch(VOTER, "return LeaderStickiness", "return inGrace(now) || LeaderStickiness")
                        .caughtByUnitTest(TESTS + "VotingTest#restartedVoterVotesInALeadershipTransferAtOnce"));
    }

    static List<Mutant> reads() {
        return List.of(
                Mutant.of(
                                "read confirmed by the round in flight",
                                "thesis 6.4",
                                "heartbeats sent before the read confirm it")
                        .patch(
                                LEADERSHIP,
                                "reads.add(gateway, gatewayId, id, index, round + 1);",
                                "reads.add(gateway, gatewayId, id, index, round);")
                        .caughtByUnitTest(TESTS + "ReadIndexQueueTest#readIsConfirmedByARoundThatStartedAfterItCame"),
                Mutant.of("read not confirmed", "thesis 6.4", "a deposed leader serves reads")
                        .patch(LEADERSHIP, "long round = confirmedRound();", "long round = this.round;")
                        .caughtByUnitTest(TESTS + "ReadIndexQueueTest#readStartsAHeartbeatRoundAtOnceIfNoneIsInFlight"),
                Mutant.of(
                                "heartbeat reply from an old term counted",
                                "thesis 6.4",
                                "a reply from an earlier term confirms the current leadership")
                        .patch(ROLES, "leadership != null && reply.term() == state.term()", "leadership != null")
                        .caughtByUnitTest(TESTS + "ReadIndexQueueTest#replyOfAnEarlierTermConfirmsNoRead"));
    }
}
