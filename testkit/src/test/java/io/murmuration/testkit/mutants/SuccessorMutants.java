package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs in the restore of a backup, and in the recovery from a lost majority. */
final class SuccessorMutants {

    private static final String FOUNDING = "core/bootstrap/Bootstrap.java";
    private static final String RESTORED = "core/bootstrap/RestoredMembers.java";
    private static final String MONITOR = "core/bootstrap/PeerMonitor.java";
    private static final String TESTS = "io.murmuration.core.bootstrap.";
    private static final String[] RESTORES = {"RESTORE_BACKUP", "LOSS"};
    private static final String[] RECOVERIES = {"LOST_MAJORITY", "LOSS"};

    private SuccessorMutants() {}

    static List<Mutant> restores() {
        return List.of(
                Mutant.of("restored node reports Empty", "restore", "an empty group starts in place of the backup")
                        .patch(
                                RESTORED,
                                "new FoundingRpc.HoldsBackup(self.incarnation(), point.origin())",
                                "new FoundingRpc.Empty(self.incarnation())")
                        .withFaults(RESTORES)
                        .caughtBy("SUCCESSION", "INCIDENT_FOUND"),
                Mutant.of("removed node keeps waiting with its backup", "restore", "it never reads the placement map")
                        .patch(FOUNDING, "isPlaced() || restored.point().isStartOf(known.group())", "isPlaced()")
                        .caughtByUnitTest(TESTS
                                + "RestoredMembersTest#sendsRequestsToTheGroupThatHasStartedFromItsBackupAndRemovedIt"),
                Mutant.of("origin not compared", "restore", "a group starts with a member that holds another backup")
                        .patch(RESTORED, "if (origin == point.origin()) {", "if (origin != 0) {")
                        .withFaults(RESTORES)
                        .caughtBy("SUCCESSION")
                        .from(4),
                Mutant.of("base depends on the snapshot", "restore", "a member starts from the initial state")
                        .patch(
                                "core/model/StartingPoint.java",
                                "return restored != null && journal.base().equals(EntryId.NONE)",
                                "return restored != null && journal.base().index() < 0")
                        .withFaults(RESTORES)
                        .caughtBy("SUCCESSION")
                        .from(5),
                Mutant.of("duplicate rule ignores predecessors", "restore", "the original group halts the restored one")
                        .patch(MONITOR, "return predecessors.isEmpty()", "return true")
                        .withFaults(RESTORES)
                        .caughtBy("NO_FALSE_ALARM"),
                Mutant.of("duplicate rule applied while joining", "restore", "the original group halts a new member")
                        .patch(MONITOR, "&& founded.contains(self)", "")
                        .withFaults(RESTORES)
                        .caughtBy("NO_FALSE_ALARM"),
                Mutant.of("restore supersedes", "restore", "a restored copy halts the original group")
                        .patch("core/model/Predecessors.java", "return superseded && groups", "return groups")
                        .withFaults(RESTORES)
                        .caughtBy("NO_FALSE_ALARM"),
                Mutant.of("objection ignored", "restore", "one backup starts a second group beside the first")
                        .patch(RESTORED, "!due || !conflicts.isEmpty() ||", "!due ||")
                        .caughtByUnitTest(
                                TESTS + "RestoredMembersTest#waitsForAsLongAsALaterMemberOfAnEarlierRestoreRuns"),
                Mutant.of("backup on another node ignored", "restore", "an empty group starts beside the backup")
                        .patch(FOUNDING, "&& withBackup.isEmpty()", "")
                        .caughtByUnitTest(TESTS + "BootstrapTest#neverBootstrapsAnEmptyGroupWhileAnyNodeHoldsABackup"));
    }

    static List<Mutant> recoveries() {
        return List.of(
                Mutant.of("Supersedes not sent", "recovery", "the old majority serves beside the recovered group")
                        .patch(MONITOR, "if (predecessors.supersedes(theirs)) {", "if (false) {")
                        .withFaults(RECOVERIES)
                        .caughtBy("INCIDENT_FOUND"),
                Mutant.of("earlier predecessors forgotten", "recovery", "a second recovery lets the old members run")
                        .patch("core/model/Predecessors.java", "superseded ? groups : List.of()", "List.of()")
                        .withFaults(RECOVERIES)
                        .caughtBy("INCIDENT_FOUND"),
                Mutant.of("second recovery ignored", "recovery", "both survivors serve separate histories")
                        .patch(MONITOR, "siblings.add(theirs);", "siblings.remove(theirs);")
                        .withFaults(RECOVERIES)
                        .caughtBy("INCIDENT_FOUND"),
                Mutant.of("both recoveries yield", "recovery", "no survivor serves")
                        .patch("actor/driver/LogDriver.java", "core.last().index() < m.index()", "m.index() > 0")
                        .withFaults(RECOVERIES)
                        .caughtBy("INCIDENT_FOUND", "NO_FALSE_ALARM")
                        .from(5),
                Mutant.of("kept recovery halts again", "recovery", "keep-history does not last")
                        .patch(
                                "actor/driver/PeerDriver.java",
                                "if (!settings.keptHistories()",
                                "if (index > 0 || !settings.keptHistories()")
                        .withFaults(RECOVERIES)
                        .caughtBy("INCIDENT_FOUND")
                        .from(8),
                Mutant.of("silent group forgotten", "recovery", "the finding ends before its alert fires")
                        .patch("core/bootstrap/OtherGroups.java", "report.halted() && now", "now")
                        .withFaults(RECOVERIES)
                        .caughtBy("INCIDENT_FOUND")
                        .from(8),
                Mutant.of("tail not folded", "recovery", "the commands after the survivor's snapshot are lost")
                        .patch(
                                "core/apply/Succession.java",
                                "for (Entry entry : snapshot.entries()) {",
                                "for (Entry entry : snapshot.entries().subList(0, 0)) {")
                        .withFaults(RECOVERIES)
                        .caughtBy("SUCCESSION"),
                Mutant.of("only committed entries kept", "recovery", "acknowledged commands on the survivor are lost")
                        .patch(
                                "core/model/storage/SuccessorRecords.java",
                                "entry.index() > snapshot)",
                                "entry.index() > snapshot && entry.index() <= survivor.commit())")
                        .withFaults(RECOVERIES)
                        .caughtBy("SUCCESSION")
                        .from(8),
                Mutant.of("old group never forgotten", "recovery", "commands on an emptied node time out")
                        .patch(FOUNDING, " || unconfirmedTicks == FORGET_TICKS", "")
                        .withFaults(RECOVERIES)
                        .caughtBy("INCIDENT_FOUND")
                        .from(4));
    }
}
