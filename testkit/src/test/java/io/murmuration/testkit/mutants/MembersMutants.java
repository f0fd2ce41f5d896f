package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs in membership changes, joint quorums and joining. */
final class MembersMutants {
    private static final String QUORUM = "core/model/Quorum.java";
    private static final String CHANGE = "core/log/MembershipCoordinator.java";
    private static final String STATE = "core/log/LogState.java";
    private static final String PREFIX = "core/log/CompactedPrefix.java";
    private static final String FOUNDING = "core/bootstrap/Bootstrap.java";

    private static final String CHANGES = "io.murmuration.core.log.LogChangeTest#";
    private static final String STORIES = "io.murmuration.core.log.LogChangeStoriesTest#";
    private static final String ORDERS = "io.murmuration.core.log.LogAdminRequestsTest#";
    private static final String FOLLOWER = "io.murmuration.core.log.LogFollowerTest#";
    private static final String SNAPSHOTS = "io.murmuration.core.log.LogSnapshotTest#";
    private static final String FOUNDINGS = "io.murmuration.core.bootstrap.BootstrapTest#";

    private MembersMutants() {}

    static List<Mutant> changing() {
        return List.of(
                Mutant.of(
                                "only the new voters counted",
                                "§6",
                                "a joint configuration decides without a majority of the old voters")
                        .patch(
                                QUORUM,
                                "return majority(members.voters(), said) && (members.outgoing().isEmpty() ||"
                                        + " majority(members.outgoing(), said));",
                                "return majority(members.voters(), said);")
                        .patch(
                                QUORUM,
                                "return members.outgoing().isEmpty() ? incoming :"
                                        + " Math.min(incoming, agreed(members.outgoing(), value));",
                                "return incoming;")
                        .caughtBy("WON_BY_MAJORITY", "COMMITTED_IS_DURABLE")
                        .from(4),
                Mutant.of(
                                "only the old voters counted",
                                "§6",
                                "a joint configuration decides without a majority of the new voters")
                        .patch(
                                QUORUM,
                                "return majority(members.voters(), said) && (members.outgoing().isEmpty() ||"
                                        + " majority(members.outgoing(), said));",
                                "return majority(members.joint() ? members.outgoing() : members.voters(), said);")
                        .patch(
                                QUORUM,
                                "return members.outgoing().isEmpty() ? incoming :"
                                        + " Math.min(incoming, agreed(members.outgoing(), value));",
                                "return members.joint() ? agreed(members.outgoing(), value) : incoming;")
                        .caughtBy("WON_BY_MAJORITY", "COMMITTED_IS_DURABLE")
                        .from(4),
                Mutant.of(
                                "final configuration before the joint one commits",
                                "§6",
                                "the old and the new voters can decide independently")
                        .patch(
                                CHANGE,
                                "|| state.commit() < noOp || pending()) { return; }",
                                "|| state.commit() < noOp || (pending() && !state.members().joint())) { return; }")
                        .patch(CHANGE, "if (pending()) { throw", "if (pending() && !state.members().joint()) { throw")
                        .caughtByUnitTest(CHANGES + "jointConfigurationNeedsBothMajoritiesAndTheFinalOneOnlyTheNew"),
                Mutant.of(
                                "membership change before the term's first commit",
                                "membership",
                                "a change conflicts with an earlier leader's uncommitted change")
                        .patch(
                                CHANGE,
                                "if (state.commit() < noOp) { return new InProgress",
                                "if (false) { return new InProgress")
                        .patch(
                                CHANGE,
                                "|| state.commit() < noOp || pending()) { return; }",
                                "|| pending()) { return; }")
                        .caughtByUnitTest(CHANGES + "changesNothingBeforeAnEntryOfItsOwnTermIsCommitted"),
                Mutant.of("two changes at once", "thesis 4.1", "a second request replaces a change in progress")
                        .patch(
                                CHANGE,
                                "if (current != null && !current.goal.same(goal)) {",
                                "if (current != null && !current.goal.same(goal)) { begin(goal, now); } if (false) {")
                        .caughtByUnitTest(CHANGES + "declinesASecondChangeButMergesAnEquivalentOne"),
                Mutant.of(
                                "configuration takes effect at commit",
                                "§6",
                                "a node does not use the latest configuration in its log")
                        .patch(
                                STATE,
                                "members.appended(entries); tellMembers(before); long sequence",
                                "tellMembers(before); long sequence")
                        .patch(
                                STATE,
                                "boolean settles = latest.index() > commit; commit = index;",
                                "boolean settles = true; if (index > commit) {"
                                        + " members.appended(tail.slice(commit + 1, index, Long.MAX_VALUE)); }"
                                        + " commit = index;")
                        .caughtBy("COMMITTED_IS_DURABLE", "CORE", "LIVENESS", "LEADER_COMPLETENESS", "WON_BY_MAJORITY"),
                Mutant.of("configuration not rolled back", "§6", "a truncated configuration stays current")
                        .patch(STATE, "members.truncated(from);", "")
                        .caughtByUnitTest(FOLLOWER + "configurationTakesEffectWhenAppendedAndRevertsWhenTruncated"),
                Mutant.of("learners counted", "thesis 4.2.1", "a learner counts toward a majority")
                        .patch(
                                QUORUM,
                                "long incoming = agreed(members.voters(), value);",
                                "long incoming = agreed(java.util.stream.Stream.concat(members.voters().stream(),"
                                        + " members.learners().stream()).toList(), value);")
                        .caughtBy("COMMITTED_IS_DURABLE")
                        .from(14),
                Mutant.of("promoted without catch-up", "thesis 4.2.1", "a voter with an empty log blocks commits")
                        .patch(
                                CHANGE,
                                "return current.caughtUp(newcomers, replication, state.commit(), end, now)",
                                "return (current.caughtUp(newcomers, replication, state.commit(), end, now)"
                                        + " || true)")
                        .caughtByUnitTest(CHANGES + "aLearnerIsPromotedOnlyAfterARoundThatWasShort"),
                Mutant.of("unreachable voters accepted", "§6", "a membership change leaves the group without a quorum")
                        .patch(CHANGE, "&& current.canDecide(target, state.self(), replication, now);", ";")
                        .caughtByUnitTest(STORIES + "changeIsDeclinedIfAMajorityOfTheNewVotersIsUnreachable"),
                Mutant.of("removed leader counts itself", "§6", "a leader commits its own removal with a minority")
                        .patch(
                                "core/log/Leader.java",
                                "CommitRule.counted(state.members(),",
                                "CommitRule.counted(state.members().votes(state.self())"
                                        + " ? state.members() : new Members("
                                        + "java.util.stream.Stream.concat(state.members().voters().stream(),"
                                        + " java.util.stream.Stream.of(state.self())).toList(),"
                                        + " state.members().outgoing(), state.members().learners()),")
                        .caughtBy("COMMITTED_IS_DURABLE")
                        .from(4));
    }

    static List<Mutant> ordering() {
        return List.of(
                Mutant.of(
                                "late copy of an admin request executed",
                                "membership",
                                "a change that was completed and then reversed is repeated")
                        .patch(
                                "core/log/AdminRequestDeduplicator.java",
                                "if (seen == null || !seen.ticket().equals(message.ticket())) {",
                                "if (seen == null) { remember(order, new Known(new Ticket(term, ++tickets),"
                                        + " false, null));"
                                        + " return true; } if (false) {")
                        .caughtByUnitTest(ORDERS + "requestWithoutACurrentTicketStartsNoChange"),
                Mutant.of(
                                "completed admin requests forgotten",
                                "membership",
                                "a retried admin request takes effect twice")
                        .patch(
                                CHANGE,
                                "return members.joint() || pending() ? new InProgress(how())"
                                        + " : new Completed(members.bare());",
                                "return null;")
                        .caughtByUnitTest(ORDERS + "changeThatAnEarlierLeaderCompletedIsNotRepeated"),
                Mutant.of(
                                "admin request completed without a log entry",
                                "thesis 6.4",
                                "an isolated leader answers from a stale configuration")
                        .patch(CHANGE, "if (waiters.allIn(members)) { end(", "if (true) { end(")
                        .caughtByUnitTest(ORDERS + "requestThatChangesNothingCompletesOnlyAfterACommit"));
    }

    static List<Mutant> joining() {
        return List.of(
                Mutant.of(
                                "candidacy ignores the committed configuration",
                                "§6",
                                "no node can win if only removed voters hold the final configuration")
                        .patch(
                                STATE,
                                "return members.inForce().votes(self) || decidedMembers().votes(self);",
                                "return members.inForce().votes(self);")
                        .caughtByUnitTest(
                                FOLLOWER + "removedNodeMayCampaignUntilItsRemovalCommitsAndAfterItIsTruncated"),
                Mutant.of("learners campaign", "thesis 4.2.1", "a learner raises the term and may become leader")
                        .patch(
                                STATE,
                                "return members.inForce().votes(self) || decidedMembers().votes(self);",
                                "return members.inForce().contains(self) || decidedMembers().votes(self);")
                        .caughtByUnitTest(FOLLOWER + "invitedNodeMayNotCampaignUntilTheLogMakesItAVoter"),
                Mutant.of(
                                "invitation for another incarnation accepted",
                                "bootstrap",
                                "a node that lost its disk joins under its old identity")
                        .patch(
                                FOUNDING,
                                "List.of(), List.of(), List.of(invited.you()));",
                                "List.of(), List.of(), List.of(self));")
                        .patch(FOUNDING, "return invited.you().equals(self) ? heardOf", "return true ? heardOf")
                        .caughtByUnitTest(FOUNDINGS + "invitationForAnotherIncarnationIsIgnored"),
                Mutant.of(
                                "later configuration stored as the initial one",
                                "bootstrap",
                                "a joining node stores the wrong members at index 0")
                        .patch(
                                FOUNDING,
                                "persist(new StoreRecord.Founded(known, atZero));",
                                "persist(new StoreRecord.Founded(known, named));")
                        .caughtBy("FOUNDED_ONCE"),
                Mutant.of(
                                "joined without the initial members",
                                "bootstrap",
                                "one log starts without a configuration, unlike the others")
                        .patch(FOUNDING, "return atZero.equals(Members.NONE) ? List.of() : persist(", "return persist(")
                        .caughtByUnitTest(FOUNDINGS + "nodeDoesNotJoinUntilItLearnsTheInitialMembers"),
                Mutant.of(
                                "initial members lost in compaction",
                                "compaction",
                                "a node that joins later cannot learn the initial members")
                        .patch(PREFIX, "state.founded(), members,", "Members.NONE, members,")
                        .caughtByUnitTest(SNAPSHOTS + "compactionRecordsTheConfigurationAtTheNewBase"),
                Mutant.of(
                                "two incarnations share sequence numbers",
                                "incarnations",
                                "one incarnation's replies count for the other")
                        .patch(
                                "core/log/Replication.java",
                                "next, incarnation * INCARNATION_SEQUENCES, now);",
                                "next, 0, now);")
                        .caughtByUnitTest(STORIES + "replyToAnAppendThatWasMeantForAnotherIncarnationIsIgnored"),
                Mutant.of(
                                "only the newer incarnation receives entries",
                                "incarnations",
                                "a reachable voter that the quorum needs is not replicated to")
                        .patch(
                                "core/log/Replication.java",
                                "for (Peer peer : members.everyone().toList()) {",
                                "for (Peer peer : members.reachable()) {")
                        .caughtByUnitTest(STORIES + "newLeaderReplicatesToTheOldIncarnationOfAVoterBeingReplaced"),
                Mutant.of(
                                "vote of another incarnation counted",
                                "incarnations",
                                "a node that lost its disk votes for its former incarnation")
                        .patch(
                                "core/election/Campaign.java",
                                "if (asked && members.votes(from)) { granted.add(from); }",
                                "if (asked) { members.everyone().filter(peer -> peer.node().equals(from.node()))"
                                        + ".forEach(granted::add); }")
                        .caughtByUnitTest("io.murmuration.core.election."
                                + "CandidacyTest#ignoresVotesOfNonMembersLearnersAndOtherIncarnations"));
    }
}
