package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs in the restore of a backup, and in the recovery from a lost majority. */
final class SuccessorMutants {

    private static final String FOUNDING = "core/founding/Founding.java";
    private static final String RESTORED = "core/founding/RestoredMembers.java";
    private static final String MONITOR = "core/founding/PeerMonitor.java";
    private static final String TESTS = "io.murmuration.core.founding.";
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
                        .inWorldsWith(RESTORES)
                        .caughtBy("SUCCESSION", "INCIDENT_FOUND"),
                Mutant.of("origin not compared", "restore", "a group starts with a member that holds another backup")
                        .patch(RESTORED, "if (origin == point.origin()) {", "if (origin != 0) {")
                        .inWorldsWith(RESTORES)
                        .caughtBy("SUCCESSION"),
                Mutant.of("base depends on the snapshot", "restore", "a member starts from the initial state")
                        .patch(
                                "core/model/StartingPoint.java",
                                "return restored != null && journal.base().equals(EntryId.NONE)",
                                "return restored != null && journal.base().index() < 0")
                        .inWorldsWith(RESTORES)
                        .caughtBy("SUCCESSION"),
                Mutant.of("duplicate rule ignores predecessors", "restore", "the original group halts the restored one")
                        .patch(MONITOR, "return predecessors.isEmpty()", "return true")
                        .inWorldsWith(RESTORES)
                        .caughtBy("NO_FALSE_ALARM"),
                Mutant.of("duplicate rule applied while joining", "restore", "the original group halts a new member")
                        .patch(MONITOR, "&& founded.contains(self)", "")
                        .inWorldsWith(RESTORES)
                        .caughtBy("NO_FALSE_ALARM"),
                Mutant.of("restore supersedes", "restore", "a restored copy halts the original group")
                        .patch("core/model/Predecessors.java", "return superseded && groups", "return groups")
                        .inWorldsWith(RESTORES)
                        .caughtBy("NO_FALSE_ALARM"),
                Mutant.of("objection ignored", "restore", "one backup starts a second group beside the first")
                        .patch(RESTORED, "!due || !conflicts.isEmpty() ||", "!due ||")
                        .caughtByUnitTest(
                                TESTS + "RestoredMembersTest#waitsForAsLongAsALaterMemberOfAnEarlierRestoreRuns"),
                Mutant.of("backup on another node ignored", "restore", "an empty group starts beside the backup")
                        .patch(FOUNDING, "&& withBackup.isEmpty()", "")
                        .caughtByUnitTest(TESTS + "FoundingTest#neverFoundsAnEmptyGroupWhileAnyNodeHoldsABackup"));
    }

    static List<Mutant> recoveries() {
        return List.of(
                Mutant.of("Supersedes not sent", "recovery", "the old majority serves beside the recovered group")
                        .patch(MONITOR, "if (predecessors.supersedes(theirs)) {", "if (false) {")
                        .inWorldsWith(RECOVERIES)
                        .caughtBy("INCIDENT_FOUND"),
                Mutant.of("earlier predecessors forgotten", "recovery", "a second recovery lets the old members run")
                        .patch("core/model/Predecessors.java", "superseded ? groups : List.of()", "List.of()")
                        .inWorldsWith(RECOVERIES)
                        .caughtBy("INCIDENT_FOUND"),
                Mutant.of("second recovery ignored", "recovery", "both survivors serve separate histories")
                        .patch(MONITOR, "siblings.add(theirs);", "siblings.remove(theirs);")
                        .inWorldsWith(RECOVERIES)
                        .caughtBy("INCIDENT_FOUND"),
                Mutant.of("both recoveries yield", "recovery", "no survivor serves")
                        .patch("actor/driver/LogDriver.java", "core.last().index() < m.index()", "m.index() > 0")
                        .inWorldsWith(RECOVERIES)
                        .caughtBy("INCIDENT_FOUND", "NO_FALSE_ALARM"),
                Mutant.of("kept recovery halts again", "recovery", "keep-history does not last")
                        .patch(
                                "actor/driver/PeerDriver.java",
                                "if (!settings.keptHistories()",
                                "if (index > 0 || !settings.keptHistories()")
                        .inWorldsWith(RECOVERIES)
                        .caughtBy("INCIDENT_FOUND"),
                Mutant.of("silent group forgotten", "recovery", "the finding ends before its alert fires")
                        .patch("core/founding/OtherGroups.java", "report.halted() && now", "now")
                        .inWorldsWith(RECOVERIES)
                        .caughtBy("INCIDENT_FOUND"),
                Mutant.of("tail not folded", "recovery", "the commands after the survivor's snapshot are lost")
                        .patch(
                                "core/apply/Succession.java",
                                "for (Entry entry : snapshot.entries()) {",
                                "for (Entry entry : snapshot.entries().subList(0, 0)) {")
                        .inWorldsWith(RECOVERIES)
                        .caughtBy("SUCCESSION"),
                Mutant.of("only committed entries kept", "recovery", "acknowledged commands on the survivor are lost")
                        .patch(
                                "core/model/SuccessorRecords.java",
                                "entry.index() > snapshot)",
                                "entry.index() > snapshot && entry.index() <= survivor.commit())")
                        .inWorldsWith(RECOVERIES)
                        .caughtBy("SUCCESSION"),
                Mutant.of("old group never forgotten", "recovery", "commands on an emptied node time out")
                        .patch(FOUNDING, " || unconfirmedTicks == FORGET_TICKS", "")
                        .inWorldsWith(RECOVERIES)
                        .caughtBy("INCIDENT_FOUND"));
    }
}
