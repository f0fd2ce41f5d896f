package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs in tables of entities. */
final class EntityMutants {
    private static final String SOURCE = "entities";
    private static final String SNAPSHOTS = "actor/table/TableSnapshots.java";
    private static final String WORKING = "actor/table/WorkingTable.java";
    private static final String SOURCES = "actor/table/Sources.java";
    private static final String ROWS = "core/apply/entities/RowTable.java";
    private static final String MACHINE = "core/apply/Machine.java";
    private static final String DRY_RUNS = "core/apply/leader/DryRuns.java";
    private static final String SENT = "core/apply/leader/SentCommands.java";
    private static final String MERGE = "sharding/page/PageMerge.java";
    private static final String TEST = "io.murmuration.testkit.sim.node.TableOnDiskTest#";

    private EntityMutants() {}

    static List<Mutant> unreadable() {
        String driver = "actor/driver/EntityScanDriver.java";
        String test = "io.murmuration.testkit.sim.node.UnreadableEntitiesTest#";
        return List.of(
                Mutant.of("scan ends after one slice", SOURCE, "an unreadable entity goes unreported")
                        .patch(driver, "if (slice.ended()) {", "if (true) {")
                        .caughtByUnitTest(test + "aReplicaIsReadyBeforeItsScanAndThenNamesTheEntity"),
                Mutant.of("value check ends after one slice", SOURCE, "an unreadable timer goes unreported")
                        .patch("core/apply/leader/UnreadableValues.java", "!holdsFiles() &&", "")
                        .caughtByUnitTest(test + "manyTimersAreCheckedInTurns"),
                Mutant.of("scan never paused", SOURCE, "it takes the CPU that a catch-up needs")
                        .patch(driver, "node.pause(host.nanos());", "")
                        .caughtByUnitTest(test + "scansPauseUntilTheReplicaHasCaughtUp"),
                Mutant.of("scan paused for ever", SOURCE, "a node with a wrong clock holds up a rollout")
                        .patch(driver, "&& host.nanos() - startedAt < CATCH_UP_NANOS_MAX", "")
                        .caughtByUnitTest(test + "aReplicaThatStaysBehindIsScannedAllTheSame"),
                Mutant.of("unreadable entity not withheld", SOURCE, "one entity takes a follower's state away")
                        .patch(ROWS, "context.guard().beforeRead().accept(text);", "")
                        .caughtByUnitTest(test + "theLeaderRefusesOnlyWhatAFollowerCannotRead"),
                Mutant.of("entity withheld for ever", SOURCE, "its commands fail after the rollback")
                        .patch("core/apply/leader/LeaderTasks.java", "withheld.expire(state.logsResults(), now);", "")
                        .caughtByUnitTest(test + "theLeaderAcceptsTheEntityAgainAfterARollback"),
                Mutant.of("unreadable key lost in a restart", SOURCE, "a follower downloads snapshots without end")
                        .patch(driver, "suspects = left.keys();", "")
                        .caughtByUnitTest(test + "anEntityBeyondTheBoundIsReportedFromItsFirstFailureOn"));
    }

    static List<Mutant> writing() {
        return List.of(
                Mutant.of("checkpoint before the changes", SOURCE, "a restart loses the latest changes")
                        .patch(SNAPSHOTS, "disk.write(table);", "")
                        .patch(
                                SNAPSHOTS,
                                "() -> disk.checkpoint(index)",
                                "() -> { String name = disk.checkpoint(index); disk.write(table); return name; }")
                        .withEntities("CRASH")
                        .caughtBy("TABLE_INTACT", "SAME_STATE", "LOGGED_RESULT", "TRUE_READ")
                        .from(8),
                Mutant.of("checkpoint without its last batch", SOURCE, "no snapshot can be loaded")
                        .patch(
                                WORKING,
                                "TableFiles.Table written = writeBatch();",
                                "batch.clear(); TableFiles.Table written = writeBatch();")
                        .withEntities("CRASH")
                        .caughtBy("TABLE_INTACT")
                        .from(3),
                Mutant.of("changes trimmed while being written", SOURCE, "a fold reads an outdated entity")
                        .patch(ROWS, "0 : backing.writtenIndex();", "0 : backing.writingIndex();")
                        .caughtByUnitTest("io.murmuration.core.apply.entities.RowTableTest"
                                + "#aFullTableKeepsAChangeUntilItsWriteHasEnded"),
                Mutant.of("one change too many trimmed", SOURCE, "an entity loses a command")
                        .patch(ROWS, "if (node.index() > written) { kept", "if (node.index() > written + 1) { kept")
                        .withEntities("SLOW_DISK")
                        .caughtBy("SAME_STATE", "LOGGED_RESULT", "TRUE_READ")
                        .from(4),
                Mutant.of("deletions not written", SOURCE, "a deleted entity returns")
                        .patch(
                                ROWS,
                                "if (node.index() > written) { each",
                                "if (node.index() > written && node.value().length > 0) { each")
                        .withEntities("LOSS")
                        .caughtBy("MANAGED_STATE", "SAME_STATE", "LOGGED_RESULT", "TRUE_READ")
                        .from(5),
                Mutant.of("stored row hides its change", SOURCE, "a page shows an outdated entity")
                        .patch(
                                "core/apply/entities/MergedCursor.java",
                                "Row next = order <= 0 ? change : row;",
                                "Row next = order < 0 ? change : row;")
                        .withEntities("LOSS")
                        .caughtBy("MANAGED_STATE", "SAME_STATE", "LOGGED_RESULT", "TRUE_READ"));
    }

    static List<Mutant> recovery() {
        return List.of(
                Mutant.of("source deleted too early", SOURCE, "the newest snapshot loses its rows")
                        .patch(SOURCES, "snapshotIndex < index", "snapshotIndex <= index")
                        .withEntities("CRASH")
                        .caughtBy("SNAPSHOT_FIRST"),
                Mutant.of("index of a checkpoint unchecked", SOURCE, "older rows are combined with newer sessions")
                        .patch(WORKING, "AppliedIndex.require(copy, checkpoint, index);", "")
                        .withEntities("DAMAGED_TABLE")
                        .caughtBy("SAME_STATE", "LOGGED_RESULT", "TRUE_READ", "MANAGED_STATE")
                        .from(12),
                Mutant.of("corrupt table not refilled", SOURCE, "the replica fails again and again")
                        .patch("actor/driver/ReplicaLifecycle.java", "mayResume |= !reseeds; reseeds = true;", "")
                        .withEntities("DAMAGED_TABLE")
                        .caughtBy("TABLE_REFILLS"),
                Mutant.of("table failure blamed on the fold", SOURCE, "a disk error rejects a command")
                        .patch("core/apply/Evaluator.java", "thrown instanceof TableFailed disk ? disk :", "")
                        .withEntities("DAMAGED_TABLE")
                        .caughtBy("REJECTION_STANDS", "CORE")
                        .from(19),
                Mutant.of("last rows of a snapshot not imported", SOURCE, "a table that moves to disk loses entities")
                        .patch(SNAPSHOTS, "disk::importRow); disk.endImport();", "disk::importRow);")
                        .withEntities("CRASH")
                        .caughtBy("MANAGED_STATE", "SAME_STATE", "LOGGED_RESULT", "TRUE_READ")
                        .from(6));
    }

    static List<Mutant> transfers() {
        return List.of(
                Mutant.of("ingestion drops its last file", SOURCE, "a follower lacks entities")
                        .patch(WORKING, "filled.endIngestion();", "")
                        .withEntities("CUT")
                        .caughtBy("TABLE_INTACT", "SAME_STATE", "LOGGED_RESULT", "TRUE_READ")
                        .from(7),
                Mutant.of("earlier chunk served again", SOURCE, "no download completes")
                        .patch(
                                "actor/table/ChunkReader.java",
                                "return next(position, length);",
                                "next(position, length); return position.kept().firstEntry().getValue();")
                        .withEntities("CUT")
                        .caughtBy("LIVENESS")
                        .from(33),
                Mutant.of("successor folded before its last rows", SOURCE, "a member of a recovered group diverges")
                        .patch(SNAPSHOTS, "must find every row. disk.endImport();", "must find every row.")
                        .withEntities("LOST_MAJORITY")
                        .caughtBy("TABLE_INTACT", "SAME_STATE", "LOGGED_RESULT", "SUCCESSION"),
                Mutant.of("successor's index in its checkpoint", SOURCE, "a member of a recovered group cannot restart")
                        .patch(SNAPSHOTS, "-> checkpoint[0]", "-> disk.checkpoint(image.last().index())")
                        .withEntities("LOST_MAJORITY", "RESTORE_BACKUP")
                        .caughtBy("TABLE_INTACT")
                        .from(8));
    }

    static List<Mutant> ingestion() {
        String test = "io.murmuration.testkit.sim.node.IngestionCrashTest#";
        return List.of(
                Mutant.of("refill deletes the checkpoint for room", SOURCE, "a crash during it loses the rows")
                        .patch(SNAPSHOTS, "startImport() {", "startImport() { files.retain(java.util.Set.of());")
                        .caughtByUnitTest(test + "aCrashDuringARefillKeepsTheEarlierSnapshotAndTheNextRefillSucceeds"),
                Mutant.of("restored file deleted once open", SOURCE, "a crash during its ingestion loses the rows")
                        .patch(SNAPSHOTS, "source.requireIndex(index);", "files.delete(envelope.source());")
                        .caughtByUnitTest(test + "aCrashDuringTheFirstStartAfterARestoreLosesNoRow"));
    }

    static List<Mutant> resources() {
        return List.of(
                Mutant.of("changes unwritten behind a download", "entities", "they outgrow their memory budget")
                        .patch("core/snapshot/Snapshots.java", "&& settings.table() != SnapshotSettings.Table.DISK", "")
                        .caughtByUnitTest("io.murmuration.core.snapshot.StreamedDownloadTest"
                                + "#aMachineBehindAnUnneededDownloadStillWritesItsChangesButSavesNoSnapshot"),
                Mutant.of("folding ignores a full table", SOURCE, "the unwritten changes exhaust the heap")
                        .patch(MACHINE, "waitsForCopy() || waitsForTable();", "waitsForCopy();")
                        .withEntities("SLOW_DISK")
                        .caughtBy("TABLE_BOUNDED"),
                Mutant.of("written changes never evicted", SOURCE, "the whole table ends up in the heap")
                        .patch(ROWS, "boolean evicts = backing != null &&", "boolean evicts = false &&")
                        .withEntities("LOSS")
                        .caughtBy("TABLE_BOUNDED"),
                Mutant.of("no resumption after a snapshot", SOURCE, "committed entries wait for the next one")
                        .patch(
                                MACHINE,
                                "takeIfDue(resume(new ArrayList<>(snapshotEncoded(index))));",
                                "takeIfDue(new ArrayList<>(snapshotEncoded(index)));")
                        .caughtByUnitTest(TEST + "foldingResumesByItselfWhenASnapshotHasWrittenTheChanges"),
                Mutant.of("old checkpoints kept", SOURCE, "the disk fills up")
                        .patch(SOURCES, "files.retain(Set.copyOf(needed.keySet()));", "")
                        .withEntities("LOSS")
                        .caughtBy("TABLE_BOUNDED"),
                Mutant.of("replaced table stays open", SOURCE, "each install leaks a table")
                        .patch(SNAPSHOTS, "earlier.forEach(this::discard);", "")
                        .withEntities("CUT")
                        .caughtBy("TABLE_BOUNDED")
                        .from(7),
                Mutant.of("served snapshot stays open", SOURCE, "each transfer leaks a table and its cursors")
                        .patch("actor/driver/TableTransfers.java", "reads.addAction(served.chunks()::close);", "")
                        .withEntities("CUT")
                        .caughtBy("TABLE_BOUNDED")
                        .from(30));
    }

    static List<Mutant> memory() {
        return List.of(
                Mutant.of("dry runs ignore their share", SOURCE, "a burst exhausts the heap of the leader")
                        .patch(DRY_RUNS, "committed.kept().excessBytes() <= 0 &&", "")
                        .withEntities("SLOW_DISK")
                        .caughtBy("TABLE_BOUNDED"),
                Mutant.of("replay ignores its share", SOURCE, "a restart exhausts the heap")
                        .patch(MACHINE, "writeUncheckedChanges();", "")
                        .caughtByUnitTest(TEST + "aCheckedReplayStaysWithinASmallerShareWithoutASnapshot"),
                Mutant.of("folds ignore the node's excess", SOURCE, "many shards exhaust the heap")
                        .patch(MACHINE, "!memory.admits(TableMemory.Use.CHANGES)", "count < 0")
                        .caughtByUnitTest(TEST + "foldsWaitWhileOtherGroupsExceedTheirShares"),
                Mutant.of("dry runs ignore the node's excess", SOURCE, "many leaders exhaust the heap")
                        .patch(DRY_RUNS, "&& TableMemory.of(committed.state()).admits(TableMemory.Use.DRY_RUNS)", "")
                        .caughtByUnitTest(TEST + "dryRunsWaitWhileThoseOfOtherGroupsExceedTheirShares"),
                Mutant.of("excess never released", SOURCE, "the shards of a node stop folding")
                        .patch("actor/table/ExcessPool.java", "if (bytes != excess)", "if (bytes > excess)")
                        .caughtByUnitTest(TEST + "dryRunsWaitWhileThoseOfOtherGroupsExceedTheirShares"));
    }

    static List<Mutant> reuse() {
        return List.of(
                Mutant.of("reuse drops the writes", SOURCE, "the leader loses a change")
                        .patch(
                                "core/apply/AppliedState.java",
                                "store.apply(edits.get(at),",
                                "store.apply(new RowTable.Edit(edits.get(at).key(), 0, null),")
                        .withEntities("LOSS")
                        .caughtBy("SAME_STATE", "LOGGED_RESULT"),
                Mutant.of("reuse drops the mailbox", SOURCE, "a sent command is applied twice")
                        .patch("core/apply/AppliedState.java", "rewrapped(change.state(),", "rewrapped(state,")
                        .withShardedEntities("LOSS")
                        .caughtBy("SAME_STATE", "LOGGED_RESULT"),
                Mutant.of("reuse drops the digests", SOURCE, "a former leader cannot restart")
                        .patch("core/apply/ResultTracker.java", "sums.addAll(change.sums());", "")
                        .withEntities("CRASH", "UPGRADE")
                        .caughtBy("CORE: gives other results")
                        .from(7),
                Mutant.of("reuse of a discarded dry run", SOURCE, "the leader applies another command")
                        .patch(DRY_RUNS, "committed.kept().clear();", "")
                        .caughtByUnitTest(TEST + "aDiscardedDryRunIsNotReused"),
                Mutant.of("reuse across terms", SOURCE, "a former leader diverges")
                        .patch("core/apply/KeptChanges.java", "&& last.meta().term() == id.term()", "")
                        .caughtByUnitTest(TEST + "aDryRunIsNotReusedForAnotherLeadersEntry"));
    }

    static List<Mutant> pages() {
        return List.of(
                Mutant.of("page lacks the slowest shard", SOURCE, "a page omits entities")
                        .patch("sharding/page/PageRead.java", "last = parts.size() ==", "last = parts.size() + 1 ==")
                        .withShardedEntities("LOSS")
                        .caughtBy("TRUE_READ"),
                Mutant.of("count lacks the slowest shard", SOURCE, "a count is too low")
                        .patch(
                                "sharding/page/PageRead.java",
                                "++counted == shards.length",
                                "++counted + 1 >= shards.length")
                        .withFaults(SimulatorTrial.SHARDS + SimulatorTrial.TABLES + "LOSS")
                        .caughtBy("TRUE_READ"),
                Mutant.of("pages merged in UTF-16 order", SOURCE, "a page is out of order")
                        .patch(MERGE, "new TreeMap<>(KeyRange::compare)", "new TreeMap<>()")
                        .withShardedEntities("LOSS")
                        .caughtBy("TRUE_READ"),
                Mutant.of("end of a shard's page ignored", SOURCE, "the next page skips entities")
                        .patch(MERGE, "page.next().ifPresent(this::endBefore);", "")
                        .withShardedEntities("LOSS")
                        .caughtBy("TRUE_READ"),
                Mutant.of("merged page not cut", SOURCE, "a page exceeds its limit")
                        .patch(MERGE, "endBefore(row.key());", "")
                        .withShardedEntities("LOSS")
                        .caughtBy("TRUE_READ"));
    }

    static List<Mutant> folds() {
        return List.of(
                Mutant.of("timers not scoped", SOURCE, "an entity replaces another's timer")
                        .patch(
                                "machine/internal/TimerKey.java",
                                "entity.replace(\"%\", \"%25\").replace(\"/\", \"%2F\") + \"/\";",
                                "\"\";")
                        .withEntities("LOSS")
                        .caughtBy("TIMER_ONCE"),
                Mutant.of("slash in a key not escaped", SOURCE, "two entities can share a timer")
                        .patch("machine/internal/TimerKey.java", ".replace(\"/\", \"%2F\")", "")
                        .withEntities("LOSS")
                        .caughtBy("TIMER_ONCE")
                        .from(4),
                Mutant.of("size unchecked between shards", SOURCE, "an acknowledged credit never arrives")
                        .patch(
                                "core/apply/leader/SentCommands.java",
                                "if (excess != null) { return",
                                "if (excess == \"\") { return")
                        .withShardedEntities("LOSS")
                        .caughtBy("SENT_ONCE", "LIVENESS"),
                Mutant.of("size unchecked between entities", SOURCE, "an acknowledged command never arrives")
                        .patch(SENT, "entities = machine.options().entities();", "entities = false;")
                        .caughtByUnitTest("io.murmuration.testkit.sim.SimulatedEntitiesTest#"
                                + "aCommandThatSendsTooMuchIsRefusedInOneGroupAndInShards"),
                Mutant.of("rows not hashed", SOURCE, "verify misses a difference in an entity")
                        .patch(
                                "core/apply/entities/EntityHash.java",
                                "table.hash(row, digest)",
                                "table.hash(row, new Digest())")
                        .caughtByUnitTest(TEST + "theHashOfAStateCoversTheRowsOnDisk"),
                Mutant.of("result applied in any shard", SOURCE, "an entity exists where no query finds it")
                        .patch(
                                "sharding/shard/ShardMachine.java",
                                "requireOwnEntity(definition, command, state.mailbox().shard());",
                                "")
                        .withShardedEntities("LOSS")
                        .caughtBy("LAW", "TRUE_READ"));
    }
}
