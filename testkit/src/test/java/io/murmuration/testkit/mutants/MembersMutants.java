package io.murmuration.testkit.mutants;

import io.murmuration.testkit.sim.model.Invariant;
import java.util.List;

/** Bugs in changes of the configuration, and in the history of a group. */
final class MembersMutants {
    static final List<Mutant> ALL = List.of(
            Mutant.of(
                            "only the new voters counted",
                            "§6",
                            "a joint configuration decides without a majority of the old voters")
                    .patch(
                            "core/model/Quorum.java",
                            "return majority(members.voters(), said) && (members.outgoing().isEmpty() ||"
                                    + " majority(members.outgoing(), said));",
                            "return majority(members.voters(), said);")
                    .patch(
                            "core/model/Quorum.java",
                            "return members.outgoing().isEmpty() ? incoming :"
                                    + " Math.min(incoming, agreed(members.outgoing(), value));",
                            "return incoming;")
                    .caughtBy(Invariant.COMMITTED_IS_DURABLE),
            Mutant.of(
                            "membership change before the term's first commit",
                            "membership",
                            "a change conflicts with an earlier leader's uncommitted change")
                    .patch(
                            "core/log/MembershipCoordinator.java",
                            "if (state.commit() < noOp) { return new InProgress",
                            "if (false) { return new InProgress")
                    .patch(
                            "core/log/MembershipCoordinator.java",
                            "|| state.commit() < noOp || pending()) { return; }",
                            "|| pending()) { return; }")
                    .inTest("io.murmuration.core.log.LogChangeTest#"
                            + "changesNothingBeforeAnEntryOfItsOwnTermIsCommitted"),
            Mutant.of("two changes at once", "thesis 4.1", "a second request replaces a change in progress")
                    .patch(
                            "core/log/MembershipCoordinator.java",
                            "if (current != null && !current.goal.same(goal)) {",
                            "if (current != null && !current.goal.same(goal)) { begin(goal, now); } if (false) {")
                    .inTest("io.murmuration.core.log.LogChangeTest#" + "declinesASecondChangeButMergesAnEquivalentOne"),
            Mutant.of("configuration not rolled back", "§6", "a truncated configuration stays current")
                    .patch("core/log/LogState.java", "members.truncated(from);", "")
                    .inTest("io.murmuration.core.log.LogFollowerTest#"
                            + "configurationTakesEffectWhenAppendedAndRevertsWhenTruncated"),
            Mutant.of("removed leader counts itself", "§6", "a leader commits its own removal with a minority")
                    .patch(
                            "core/log/Leader.java",
                            "CommitRule.counted(state.members(),",
                            "CommitRule.counted(state.members().votes(state.self())"
                                    + " ? state.members() : new Members("
                                    + "java.util.stream.Stream.concat(state.members().voters().stream(),"
                                    + " java.util.stream.Stream.of(state.self())).toList(),"
                                    + " state.members().outgoing(), state.members().learners()),")
                    .withFaults("CHANGE_MEMBERS", "SLOW_DISK", "DELAY")
                    .caughtBy(Invariant.COMMITTED_IS_DURABLE),
            Mutant.of(
                            "later configuration stored as the initial one",
                            "bootstrap",
                            "a joining node stores the wrong members at index 0")
                    .patch(
                            "core/bootstrap/Bootstrap.java",
                            "persist(new StoreRecord.Founded(known, atZero));",
                            "persist(new StoreRecord.Founded(known, named));")
                    .caughtBy(Invariant.FOUNDED_ONCE),
            Mutant.of("membership change resets the level", "feature levels", "an activated group admits older builds")
                    .patch(
                            "core/model/Members.java",
                            "new Members(voting, leaving, learning, orders, featureLevel, deleted, predecessors,"
                                    + " machineVersion)",
                            "new Members(voting, leaving, learning, orders)")
                    .withFaults("LOSS", "CHANGE_MEMBERS")
                    .caughtBy(Invariant.FEATURE_LEVEL),
            Mutant.of("command overtakes an upgrade", "logged results", "it folds a state of the old version")
                    .patch(
                            "core/apply/leader/Admission.java",
                            "upgrades.refusal(Objects.requireNonNull(next.command()))",
                            "null")
                    .withFaults(SimulatorTrial.DICE + "UPGRADE")
                    .caughtBy(Invariant.MACHINE_VERSION),
            Mutant.of("commit index not recovered", "forks", "a restarted replica truncates committed entries")
                    .patch(
                            "core/log/LogState.java",
                            "this.commit = recovered.commit();",
                            "this.commit = recovered.base().index();")
                    .withFaults("RESTORE_FROM_COPY", "LOSS")
                    .caughtBy(Invariant.COMMIT_SURVIVES),
            Mutant.of(
                            "erased before the deletion commits",
                            "deletion",
                            "members are erased by a deletion that never commits")
                    .patch(
                            "core/log/LogState.java",
                            "if (members().deleted() && membersAt(commit).deleted()) {",
                            "if (members().deleted()) {")
                    .withFaults("DELETE_GROUP", "LOSS")
                    .caughtBy(Invariant.NO_FALSE_ALARM),
            Mutant.of("duplicate group keeps running", "second bootstrap", "two groups with one name accept writes")
                    .patch(
                            "core/bootstrap/PeerMonitor.java",
                            "&& !own.containsAll(original.votingNodes());",
                            "&& own.containsAll(original.votingNodes());")
                    .withFaults("WIPED_FOUNDER", "LOSS")
                    .caughtBy(Invariant.INCIDENT_FOUND),
            Mutant.of("tail not folded", "recovery", "the commands after the survivor's snapshot are lost")
                    .patch(
                            "core/apply/Succession.java",
                            "for (Entry entry : snapshot.entries()) {",
                            "for (Entry entry : snapshot.entries().subList(0, 0)) {")
                    .withFaults("LOST_MAJORITY", "LOSS")
                    .caughtBy(Invariant.SUCCESSION),
            Mutant.of(
                            "session opened below the floor",
                            "feature levels",
                            "a leader works by rules that it no longer has")
                    .patch("core/log/Leader.java", "!floor.isApplied() || overloaded(", "overloaded(")
                    .caughtBy(Invariant.FLOOR_FIRST),
            Mutant.of(
                            "old sessions numbered by today's rule",
                            "stored logs",
                            "their commands are refused in the replay")
                    .patch("core/apply/EntryApplier.java", "state.rules().hashesSessions() ?", "true ?")
                    .withJobs("OLDER_RELEASE")
                    .caughtBy(Invariant.STORED_LOG));

    private MembersMutants() {}
}
