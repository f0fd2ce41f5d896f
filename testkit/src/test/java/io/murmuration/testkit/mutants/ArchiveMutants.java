package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs in the continuous backup, and in the restore to a time. */
final class ArchiveMutants {
    private static final String RULE = "continuous backup";
    private static final String CUT = "data/archive/Cut.java";
    private static final String COPIER = "data/archive/LogCopier.java";

    private ArchiveMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("cut by timestamps alone", RULE, "a restore keeps a credit without its debit")
                        .patch(CUT, "|| !hasCause(next, logs)", "")
                        .withFaults(SimulatorTrial.ARCHIVE + "CLOCK_JUMP")
                        .caughtBy("CUT_CLOSED"),
                Mutant.of("cut ignores completions", RULE, "a restore loses a command between shards")
                        .patch(CUT, "completed ? completed.receiver() : null", "completed ? null : null")
                        .withFaults(SimulatorTrial.ARCHIVE + "CLOCK_JUMP")
                        .caughtBy("CUT_CLOSED")
                        .from(4),
                Mutant.of("cut trusts a clock that is ahead", RULE, "a restore lacks what was acknowledged long before")
                        .patch(CUT, "next.index() > lowest && ", "")
                        .withFaults(SimulatorTrial.ARCHIVE + "CLOCK_JUMP")
                        .caughtBy("CUT_IN_TIME"),
                Mutant.of("end stops at the checkpoint", RULE, "the commands of healthy shards cannot be restored")
                        .patch(CUT, "last, ends, ends,", "last, ends, indicesAt(interval, last),")
                        .patch("data/archive/Tail.java", "entry.index() <= end.get(log) ? 1 : 0", "1")
                        .withFaults(SimulatorTrial.ARCHIVE + "CRASH")
                        .caughtBy("CUT_IN_TIME")
                        .from(15),
                Mutant.of("error omits the timeline", RULE, "an error recommends a time that is then refused")
                        .patch("data/archive/Intervals.java", "(isAmbiguous(time) ?", "(false ?")
                        .caughtByUnitTest(
                                "io.murmuration.data.archive.IntervalsTest#anErrorNamesTheTimelineOfAnAmbiguousTime"),
                Mutant.of("fork at the new index", RULE, "a second undo brings the first mistake back unannounced")
                        .patch(
                                "core/model/storage/SuccessorRecords.java",
                                "new Fork(group, last)",
                                "new Fork(group, new EntryId(last.index() + 1_000, last.term() + 1_000))")
                        .withFaults(SimulatorTrial.ARCHIVE + "RESTORE_BACKUP")
                        .caughtBy("RESTORABLE"),
                Mutant.of("undone rollback still counts", RULE, "commands that the service has count as discarded")
                        .patch("data/archive/Discarded.java", "later.reversed()", "later")
                        .caughtByUnitTest("io.murmuration.data.archive.DiscardedTest#anUndoneRollbackDiscardsNothing"),
                Mutant.of("older rollback is certain", RULE, "commands that the service has count as discarded")
                        .patch("data/archive/Discarded.java", "isNewest ? found : found.inDoubt()", "found")
                        .caughtByUnitTest("io.murmuration.data.archive.DiscardedTest"
                                + "#aLaterTimelineWithoutEpochsMayHaveUndoneARollback"),
                Mutant.of("unknown epochs taken for a gap", RULE, "discarded commands count as kept")
                        .patch(
                                "data/archive/Discarded.java",
                                "end.index()) : Bounds.UNKNOWN",
                                "end.index()) : Bounds.ALL_KEPT")
                        .caughtByUnitTest("io.murmuration.data.archive.DiscardedTest"
                                + "#withoutEpochsAGapWithAnElectionMayHideARollback"),
                Mutant.of("rollback taken for a gap", RULE, "commands that a rollback has discarded count as kept")
                        .patch(
                                "data/archive/Discarded.java",
                                "end == null ? Bounds.ALL_KEPT :",
                                "true ? Bounds.ALL_KEPT :")
                        .withFaults(SimulatorTrial.ARCHIVE + "RESTORE_FROM_COPY")
                        .caughtBy("RESTORABLE")
                        .from(16),
                Mutant.of("missed gap", RULE, "the archive lists times whose entries it lacks")
                        .patch(COPIER, "dropped++;", "last = new Mark(batch.base(), last.term(), last.nonce());")
                        .withFaults(SimulatorTrial.ARCHIVE + "CRASH,POWER_FAILURE")
                        .caughtBy("RESTORABLE")
                        .from(6),
                Mutant.of("archiver ignores corrupt entries", RULE, "it reports times that do not restore")
                        .patch("data/archive/FileAudit.java", "file.verifyEntries(segment);", "")
                        .withFaults(SimulatorTrial.ARCHIVE + "DELAY")
                        .caughtBy("RESTORABLE")
                        .from(5),
                Mutant.of("archiver never reads its base", RULE, "it reports times that do not restore")
                        .patch(
                                "data/archive/FileAudit.java",
                                "LogReplay.check(base, group);",
                                "Files.size(base.file(group));")
                        .withFaults(SimulatorTrial.ARCHIVE + "DELAY")
                        .caughtBy("RESTORABLE")
                        .from(26),
                Mutant.of("stored pins end with the first renewal", RULE, "a restart causes a gap in another archive")
                        .patch(
                                "core/log/ArchivePins.java",
                                "boolean known =",
                                "pins.values().removeIf(pin -> pin.renewedAt() == startedAt); boolean known =")
                        .patch(
                                "core/log/ArchivePins.java",
                                "recovered = PinNoted.NONE;",
                                "recovered = PinNoted.NONE; startedAt = now;")
                        .patch(
                                "core/log/ArchivePins.java",
                                "private long unwantedSince;",
                                "private long unwantedSince, startedAt;")
                        .withFaults(SimulatorTrial.ARCHIVE + "DELAY")
                        .caughtBy("ARCHIVE_FOLLOWS")
                        .from(4),
                Mutant.of("pin never gives way", RULE, "a stalled archiver stops all writes")
                        .patch("core/log/ArchivePins.java", "&& !isAffordable(pin, now)", "&& now == 0")
                        .withFaults(SimulatorTrial.ARCHIVE + "DELAY")
                        .caughtBy("ARCHIVE_FOLLOWS", "LIVENESS")
                        .from(12));
    }
}
