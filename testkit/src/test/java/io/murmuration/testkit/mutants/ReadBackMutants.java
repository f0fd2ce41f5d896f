package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs in evicting the log from the heap, and in reading it back from the journal. */
final class ReadBackMutants {
    private static final String SOURCE = "log read-back";
    private static final String TEST = "io.murmuration.core.log.LogReadBackTest#";
    private static final String ABSENT = "io.murmuration.core.log.AbsentFollowerTest#";
    private static final String LAGGING = "io.murmuration.testkit.sim.scenario.LaggingMemberScenariosTest#";
    private static final String RANGES =
            "io.murmuration.core.model.storage.JournalRangeTest#theOutlineAndTheReadsGiveTheWholeLog";

    private ReadBackMutants() {}

    static List<Mutant> reading() {
        return List.of(
                Mutant.of("refusal resets the window", SOURCE, "a distant follower loses ground after each snapshot")
                        .patch("core/log/Progress.java", "Math.min(roomBytes, bytes)", "0")
                        .caughtByUnitTest("io.murmuration.core.log.FullFollowerTest"
                                + "#aLogThatIsFullOnlyBrieflyKeepsAboutHalfOfItsWindow"),
                Mutant.of("offers pin nothing", SOURCE, "a distant follower downloads one snapshot after another")
                        .patch("core/log/Refill.java", "overtaken = true;", "")
                        .caughtByUnitTest("io.murmuration.core.log.LogSnapshotTest"
                                + "#afterCompactionHasOvertakenAPullItWaitsBrieflyForTheNextOnes"),
                Mutant.of(
                                "entry evicted before its fsync",
                                SOURCE,
                                "a read finds nothing, or the entry that it replaced")
                        .patch(
                                "core/log/LogMemoryPolicy.java",
                                "Math.min(state.commit(), state.durability().durable())",
                                "state.commit()")
                        .caughtByUnitTest(TEST + "onlyCommittedAndDurableEntriesAreEvicted"),
                Mutant.of("read result is trusted", SOURCE, "a truncated entry is sent or applied")
                        .patch("core/log/JournalReads.java", "!state.tail().holds(entry.id())", "false")
                        .caughtByUnitTest(TEST + "aWrongResultIsNotSentAndTheReadIsRepeated"),
                Mutant.of("read ignores a truncation", SOURCE, "it returns replaced entries")
                        .patch("core/model/storage/JournalRange.java", "Math.min(kept, live.size())", "live.size()")
                        .caughtByUnitTest(RANGES),
                Mutant.of("replay evicts a configuration", SOURCE, "a restarted node counts the wrong voters")
                        .patch("core/model/ReplayedEntries.java", "evictedConfigurations.add(entry);", "")
                        .caughtByUnitTest(RANGES),
                Mutant.of("snapshot not found among evicted entries", SOURCE, "a restart discards or refuses its log")
                        .patch("core/model/StartingPoint.java", " || journal.evicted().holds(last)", "")
                        .caughtByUnitTest(RANGES),
                Mutant.of("failed read is not repeated", SOURCE, "a replica never applies its log")
                        .patch("core/log/ReplicatedLog.java", "state.reads().resumes(now)", "false")
                        .caughtByUnitTest(TEST + "readsThatKeepFailingRestartTheReplica"));
    }

    static List<Mutant> limits() {
        return List.of(
                Mutant.of("ping ends the wait for entries", SOURCE, "a replaced disk downloads its table twice")
                        .patch(
                                "core/log/Follower.java",
                                "boolean room = room(",
                                "commitAtOffer = -1; boolean room = room(")
                        .caughtByUnitTest("io.murmuration.core.log.LogSnapshotTest#"
                                + "followerWaitsForEntriesBeforeItFetchesASecondSnapshot"),
                Mutant.of("reads shrink with the share", SOURCE, "a follower of many groups never catches up")
                        .patch("core/log/LogLimits.java", "Math.max(least,", "Math.max(0,")
                        .caughtByUnitTest(TEST + "aTinyShareDoesNotMakeReadsTiny"),
                Mutant.of("eviction hides a log from the budget", SOURCE, "a rollback runs out of heap")
                        .patch("core/log/LogLimits.java", "mayOutgrowHeap() ? 0 :", "true ? 0 :")
                        .caughtByUnitTest(TEST + "evictedEntriesCountAgainstTheNodeWhileARollbackWouldLoadThem"),
                Mutant.of("log evicts nothing", SOURCE, "it outgrows its share of the heap")
                        .patch("core/log/LogState.java", "memoryPolicy.evict();", "")
                        .withFaults("SCARCE_MEMORY")
                        .caughtBy("LOG_BOUNDED")
                        .from(13),
                Mutant.of("retained entries fill the log", SOURCE, "a slow member stops writes")
                        .patch("core/log/LogLimits.java", "tail.bytesAfter(settled)", "tail.bytes()")
                        .withFaults("LASTING_FAULTS", "LATEST_LEVEL")
                        .caughtBy("AVAILABLE"),
                Mutant.of("refill ends after one round", SOURCE, "under load it restarts for ever")
                        .patch("core/log/Refill.java", "if (caughtUp ||", "if (true ||")
                        .caughtByUnitTest(TEST + "entriesAreRetainedUntilTheFollowerHasCaughtUpWithTheLoad"),
                Mutant.of("absent follower gets no tail", SOURCE, "a restart under load downloads every table")
                        .patch("core/log/LogMemoryPolicy.java", "tailFor(lagging)", "0")
                        .caughtByUnitTest(ABSENT + "itsEntriesOutlastTheRoutineTailUntilItHasThem"),
                Mutant.of("compaction passes a busy follower", SOURCE, "under load, each download causes more")
                        .patch("core/log/LogMemoryPolicy.java", "tailFor(advancing)", "0")
                        .caughtByUnitTest(ABSENT + "theConfiguredTailAppliesOnlyOnceItHasStoppedAdvancing"),
                Mutant.of("new leader keeps no tail", SOURCE, "the previous one downloads its table after a restart")
                        .patch("core/log/Replication.java", "Math.max(each.match(), firstBase)", "each.match()")
                        .caughtByUnitTest(ABSENT + "aNewLeaderKeepsItsWholeLogForAFollowerThatHasNotAnswered"),
                Mutant.of("follower ignores a lagging member", SOURCE, "each election costs that member a download")
                        .patch("core/log/Follower.java", "state.memoryPolicy().retainAfter(retain.index());", "")
                        .caughtByUnitTest(LAGGING + "aMemberThatRestartsUnderAnotherLeaderNeedsNoSnapshot"),
                Mutant.of("new leader ignores a download", SOURCE, "the entries after the old snapshot are dropped")
                        .patch("core/log/Replication.java", "notices.inherited(now)", "CompactedPrefix.NO_PIN")
                        .caughtByUnitTest(LAGGING + "aDownloadThatOutlastsTwoLeadersIsNotRepeated"),
                Mutant.of("retention has no limit", SOURCE, "a slow member fills the leader's disk")
                        .patch("core/log/Replication.java", "if (pin >= floor)", "if (true)")
                        .caughtByUnitTest(TEST + "beyondTheDiskLimitTheFollowerLosesItsEntriesAndWritesGoOn"),
                Mutant.of("journal's index is not counted", SOURCE, "small records exhaust the heap")
                        .patch("core/log/LogTail.java", "records += written;", "")
                        .caughtByUnitTest(TEST + "theIndexOfManySmallRecordsCountsAgainstTheHeap"));
    }
}
