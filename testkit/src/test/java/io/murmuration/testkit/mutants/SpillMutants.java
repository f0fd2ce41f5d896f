package io.murmuration.testkit.mutants;

import java.util.List;
import java.util.stream.Stream;

/** Bugs in moving changes from the heap into a table's write buffer. */
final class SpillMutants {
    private static final String SOURCE = "entities";
    private static final String POLICY = "core/apply/SpillPolicy.java";
    private static final String WORKING = "actor/table/WorkingTable.java";
    private static final String TEST = "io.murmuration.testkit.sim.node.TableOnDiskTest#";

    private SpillMutants() {}

    static List<Mutant> all() {
        return Stream.concat(spilling().stream(), releasing().stream()).toList();
    }

    private static List<Mutant> releasing() {
        String paused = "io.murmuration.testkit.sim.node.UnreadableEntitiesTest#pausedScansKeepNoCursorAndMissNothing";
        return List.of(
                Mutant.of("spilled rows need no room", SOURCE, "a flush fills the volume")
                        .patch("actor/table/SnapshotRoom.java", "+ disk.spilledBytes()", "")
                        .caughtByUnitTest(TEST + "aSnapshotBeginsOnlyIfItsSpilledRowsFit"),
                Mutant.of("spilled deletions need no room", SOURCE, "a flush fills the volume")
                        .patch(WORKING, "deletions.add(rows);", "")
                        .caughtByUnitTest(TEST + "aSnapshotBeginsOnlyIfItsSpilledDeletionsFit"),
                Mutant.of("spilled rows get one attempt", SOURCE, "an idle replica never frees space")
                        .patch(POLICY, "mayRequest |= idle;", "")
                        .caughtByUnitTest(TEST + "anIdleReplicaRetriesARefusedSnapshotLessAndLessOften"),
                Mutant.of("closed value check continues", SOURCE, "an unreadable timer goes unreported")
                        .patch("actor/driver/ValueCheckDriver.java", "closedForPause = true;", "")
                        .caughtByUnitTest(paused));
    }

    private static List<Mutant> spilling() {
        return List.of(
                Mutant.of("spill during a snapshot", SOURCE, "a checkpoint has rows of later entries")
                        .patch(POLICY, "trigger.isRunning() || bytes <=", "bytes <=")
                        .caughtByUnitTest(TEST + "aCheckpointHasTheRowsSpilledBeforeItAndNoLaterOnes"),
                Mutant.of("no spill after a snapshot", SOURCE, "one slow snapshot causes a series of small ones")
                        .patch("core/apply/Machine.java", "spillHeldChanges();", "")
                        .caughtByUnitTest(TEST + "theChangesThatWaitedForASlowSnapshotSpillInsteadOfStartingAnother"),
                Mutant.of("refused spill outlasts a snapshot", SOURCE, "a busy replica never spills again")
                        .patch("core/apply/Machine.java", "spills.forgetRefusal();", "")
                        .caughtByUnitTest(TEST + "spillsResumeAfterTheSnapshotThatTheirRefusalCaused"),
                Mutant.of("stalled spill counts as written", SOURCE, "changes are lost")
                        .patch(
                                WORKING,
                                "if (!watched(() -> open.tryWrite(rows))) {",
                                "if (!watched(() -> open.tryWrite(rows) || true)) {")
                        .caughtByUnitTest(TEST + "aSpillThatStallsLosesNothing"),
                Mutant.of("spill during a copy", SOURCE, "a new leader cannot read its state")
                        .patch("core/apply/Machine.java", "!copying && entitiesOnDisk()", "entitiesOnDisk()")
                        .caughtByUnitTest(TEST + "nothingSpillsWhileTheStateIsCopied"),
                Mutant.of("spilled changes stay in the tree", SOURCE, "each change copies a long path")
                        .patch("core/apply/entities/RowTable.java", "backing.spilledBytes() > 0 ||", "")
                        .caughtByUnitTest(TEST + "changesLeaveTheHeapBetweenSnapshots"),
                Mutant.of("spills without a limit", SOURCE, "write buffers fill the cache")
                        .patch(POLICY, "disk.spilledBytes() + bytes <=", "bytes <=")
                        .caughtByUnitTest(TEST + "shardsAndMembersFillTheirWriteBuffersAtDifferentIndices"),
                Mutant.of("spill on a short disk", SOURCE, "the checkpoint keeps compacted files")
                        .patch(WORKING, "|| open.isReclaiming()", "")
                        .caughtByUnitTest(TEST + "aShortageOfSpaceEndsSpillsWithOneSnapshot"),
                Mutant.of("idle write buffer kept", SOURCE, "busy shards lack their memory")
                        .patch(POLICY, "disk.spilledBytes() > bufferBytes(disk) ||", "")
                        .caughtByUnitTest(TEST + "anIdleReplicaFreesItsWriteBufferWhenItsShareShrinks"),
                Mutant.of("hot entities spill", SOURCE, "each of their commands uses the engine")
                        .patch(WORKING, "|| rewrites.isHot()", "")
                        .caughtByUnitTest(TEST + "hotEntitiesStayInTheHeapUntilOthersFillIt"),
                Mutant.of("deletions not spilled", SOURCE, "a deleted entity returns")
                        .patch(WORKING, "rows::add);", "rows::add); rows.removeIf(Row::isDeleted);")
                        .withEntities("LOSS")
                        .caughtBy("MANAGED_STATE", "SAME_STATE", "LOGGED_RESULT", "TRUE_READ"));
    }
}
