package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs in copying the log into an archive, and in keeping it for that. */
final class ArchiverMutants {
    private static final String SOURCE = "continuous backup";
    private static final String LOG = "io.murmuration.core.log.LogArchiveTest#";
    private static final String ARCHIVER = "io.murmuration.data.archive.ArchiverTest#";
    private static final String AUDIT = "io.murmuration.data.archive.FileAuditTest#";
    private static final String DIRECTORY = "io.murmuration.data.archive.ArchiveDirectoryTest#";

    private ArchiverMutants() {}

    static List<Mutant> pins() {
        return List.of(
                Mutant.of("compaction ignores the archiver", SOURCE, "each snapshot can cause a gap")
                        .patch("core/log/CompactedPrefix.java", "target = state.archivePins().limit(target, now);", "")
                        .caughtByUnitTest(LOG + "pinnedEntriesOutlastSnapshotsOnDiskAndAreReadBack"),
                Mutant.of("archiver's pin is unbounded", SOURCE, "a dead archiver takes the disk of other groups")
                        .patch("core/log/ArchivePins.java", "equalDiskShare = equalShare;", "")
                        .caughtByUnitTest(LOG + "aSilentArchiversPinGivesWayAtTheEqualShareOfTheDisk"),
                Mutant.of("purge waits for the archiver's lease", SOURCE, "deleted data stays for an hour or more")
                        .patch("core/log/ArchivePins.java", "unwanted = index;", "")
                        .caughtByUnitTest(LOG + "aPurgeWaitsBrieflyForAnArchiverAndThenOverridesItsPin"),
                Mutant.of("pin lost in a restart", SOURCE, "a deployment can cause a gap")
                        .patch("core/model/Replay.java", "pin = noted;", "")
                        .caughtByUnitTest(LOG + "aPinOutlastsARestartUntilTheArchiverRenewsIt"),
                Mutant.of("pin lost in a compaction", SOURCE, "a later restart can cause a gap")
                        .patch("core/log/MetadataWrites.java", "return unpinned ?", "return true ?")
                        .caughtByUnitTest(LOG + "aPinOutlastsTheDeletionOfItsFirstRecord"),
                Mutant.of("any archiver releases a stored pin", SOURCE, "a restart causes a gap in another archive")
                        .patch(
                                "core/log/ArchivePins.java",
                                "pins.remove(archiver) != null;",
                                "pins.remove(archiver) != null; pins.remove(UNNAMED);")
                        .caughtByUnitTest(LOG + "belowLevel8TheStoredPinNamesNoArchiverAndLastsForItsLease"),
                Mutant.of("uncommitted entries are archived", SOURCE, "a restore has commands that never applied")
                        .patch(
                                "core/log/ArchiveReads.java",
                                "tail.term(first), state.commit())",
                                "tail.term(first), tail.lastIndex())")
                        .caughtByUnitTest(LOG + "onlyCommittedEntriesOfOneTermAreServed"));
    }

    static List<Mutant> copying() {
        return List.of(
                Mutant.of("archiver compares only terms", SOURCE, "a timeline joins two histories")
                        .patch("data/archive/ArchiveSource.java", "nonce == other.nonce", "true")
                        .caughtByUnitTest(ARCHIVER + "aRollbackWhoseLogHasGrownAgainIsNotCopied"),
                Mutant.of("checkpoint without every shard", SOURCE, "a restore lacks committed commands")
                        .patch("data/archive/Archiver.java", "!current.incomplete().isEmpty()", "false")
                        .caughtByUnitTest(ARCHIVER + "anUnavailableShardStopsCheckpointsButNotTheCopying"),
                Mutant.of("base of any history is named", SOURCE, "a restore applies entries to another state")
                        .patch("data/archive/TimelineWriter.java", "log.contains(download.reached())", "true")
                        .caughtByUnitTest(ARCHIVER + "aBaseOfAHistoryThatWasRolledBackUnseenIsDiscarded"),
                Mutant.of("pruning trusts a base", SOURCE, "the only usable base is deleted")
                        .patch("data/archive/Retention.java", "!intact.join() || ", "")
                        .caughtByUnitTest(DIRECTORY + "aCorruptBaseReplacesNoOther"),
                Mutant.of("one clock dates the stored bases", SOURCE, "a clock that is ahead prunes the retention")
                        .patch("data/archive/Retention.java", "? own : nodes.minus(USABLE_DELAY)", "? own : own")
                        .caughtByUnitTest(DIRECTORY + "aClockThatIsAheadAtARestartPrunesNothing"),
                Mutant.of("bases are due by the wall clock", SOURCE, "a slow clock postpones them")
                        .patch(
                                "data/archive/Retention.java",
                                "|| since(age).plus(age.most()).compareTo(settings.baseEvery()) >= 0",
                                "")
                        .caughtByUnitTest(DIRECTORY + "aClockThatRunsSlowlyPostponesNoBase"),
                Mutant.of("unread files are trusted", SOURCE, "a restarted archiver reports times that do not restore")
                        .patch("data/archive/Archiver.java", "audit != null && audit.isTrusted() ?", "audit != null ?")
                        .caughtByUnitTest(AUDIT + "aRestartedArchiverCopiesButReportsNothingUntilItHasReadItsFiles"));
    }
}
