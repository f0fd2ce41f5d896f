package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs in log compaction, snapshot installation and recovery. */
final class PrefixMutants {
    private static final String PREFIX = "core/log/CompactedPrefix.java";
    private static final String STATE = "core/log/LogState.java";
    private static final String REPLICATION = "core/log/Replication.java";
    private static final String STARTING_POINT = "core/model/StartingPoint.java";

    private static final String DROPPING = "io.murmuration.core.log.LogSnapshotTest#";
    private static final String INSTALLING = "io.murmuration.core.log.LogInstallTest#";
    private static final String MODEL = "io.murmuration.core.model.";

    private PrefixMutants() {}

    static List<Mutant> dropping() {
        return List.of(
                Mutant.of("log compacted beyond the snapshot", "§7", "entries that no snapshot includes are deleted")
                        .patch(
                                PREFIX,
                                "tail.indexBefore(index, tailBytes)",
                                "tail.indexBefore(state.commit(), tailBytes)")
                        .caughtBy("SNAPSHOT_FIRST"),
                Mutant.of(
                                "compaction beyond the known commit index",
                                "recovery",
                                "the base passes the commit index before the Machine has started")
                        .patch(
                                PREFIX,
                                "if (newest == null || newest.last().index()"
                                        + " > Math.min(state.commit(), state.applied())) {",
                                "if (newest == null) {")
                        .caughtByUnitTest(DROPPING + "dropsNothingThatIsNotKnownToBeCommitted"),
                Mutant.of(
                                "latest configuration stored in the base",
                                "membership",
                                "the base names a configuration that took effect after it")
                        .patch(
                                PREFIX,
                                "base(tail.id(target), state.membersAt(target))",
                                "base(tail.id(target), state.members())")
                        .caughtByUnitTest(DROPPING + "compactionRecordsTheConfigurationAtTheNewBase"),
                Mutant.of(
                                "pin ignored",
                                "snapshot transfer",
                                "the leader compacts entries that a downloading follower still needs")
                        .patch("core/log/Leader.java", "return replication.pin(now);", "return CompactedPrefix.NO_PIN;")
                        .caughtByUnitTest(DROPPING + "keepsTheEntriesAfterASnapshotThatIsBeingPulled"),
                Mutant.of(
                                "snapshots released before the base is durable",
                                "compaction",
                                "older snapshots are deleted too early")
                        .patch(PREFIX, "if (covering > 0 && sequence >= coveringSequence) {", "if (covering > 0) {")
                        .caughtByUnitTest(DROPPING + "olderSnapshotsAreNeededUntilTheRecordIsDurable"),
                Mutant.of(
                                "snapshot older than the base offered",
                                "§7",
                                "a follower downloads a snapshot that ends before the leader's log begins")
                        .patch(
                                REPLICATION,
                                "if (snapshot != null"
                                        + " && snapshot.last().index() >= state.tail().base().index()) {",
                                "if (snapshot != null) {")
                        .caughtByUnitTest(DROPPING + "offersNoSnapshotThatEndsBeforeItsLogBegins"),
                Mutant.of(
                                "offer acknowledged before the log is durable",
                                "durability",
                                "a follower that needs no snapshot acknowledges entries that are only in memory")
                        .patch(
                                "core/log/Follower.java",
                                "long matched = Math.min(commit, state.durability().durable());",
                                "long matched = commit;")
                        .caughtByUnitTest(DROPPING + "acknowledgesAnOfferOnlyAsFarAsItsLogIsDurable"));
    }

    static List<Mutant> installing() {
        return List.of(
                Mutant.of("suffix kept although the terms differ", "§7", "entries from another history are kept")
                        .patch(
                                PREFIX,
                                "boolean follows = state.tail().holds(incoming.last());",
                                "boolean follows = incoming.last().index() <= state.tail().lastIndex();")
                        .caughtByUnitTest(INSTALLING + "discardsTheLogIfItConflictsWithTheSnapshotsLastEntry"),
                Mutant.of(
                                "suffix dropped although it matches",
                                "§7",
                                "acknowledged entries after the snapshot are lost")
                        .patch(
                                PREFIX,
                                "EntryId kept = follows && end.index() > incoming.last().index() ? end : null;",
                                "EntryId kept = follows && end.index() < 0 ? end : null;")
                        .caughtByUnitTest(INSTALLING + "keepsWhatFollowsTheSnapshotIfTheLogHoldsItsLastEntry"),
                Mutant.of("commit index not raised by a snapshot", "§7", "the commit index stays below the base")
                        .patch(STATE, "commit = last.index(); applyWindow.suspend();", "applyWindow.suspend();")
                        .caughtBy("APPLIED_NEVER_FALLS", "CORE"),
                Mutant.of(
                                "entries sent to the Machine before it is restored",
                                "applying",
                                "entries overtake the snapshot")
                        .patch(
                                STATE,
                                "applyWindow.suspend();",
                                "applyWindow.suspend(); applyWindow.machineReady(last.index());")
                        .patch("core/log/ApplyWindow.java", "if (ready) { throw", "if (ready && index != fed) { throw")
                        .from(33)
                        .caughtBy("CORE: cannot follow", "CORE: has started twice"),
                Mutant.of(
                                "restored before the record is durable",
                                "§7",
                                "the Machine is ahead of what would survive a crash")
                        .patch(
                                PREFIX,
                                "if (incoming != null && sequence >= installingSequence) {",
                                "if (incoming != null) {")
                        .caughtByUnitTest(INSTALLING + "stateIsRestoredOnlyOnceTheInstallRecordIsDurable"),
                Mutant.of(
                                "snapshot acknowledged before it is durable",
                                "figure 2",
                                "a snapshot counts as a copy before its record is on disk")
                        .patch(
                                "core/log/DurabilityTracker.java",
                                "durable = Math.min(durable, kept);",
                                "durable = Math.max(snapshot, Math.min(durable, kept));")
                        .from(72)
                        .caughtBy("ACKNOWLEDGED_IS_DURABLE"),
                Mutant.of(
                                "snapshot installed without the fence",
                                "fence rule F1",
                                "an entry's term reaches the log before that term is durable")
                        .patch(PREFIX, "if (last.term() > fence) {", "if (last.term() < 0) {")
                        .caughtByUnitTest(INSTALLING + "aSnapshotOfALaterTermWaitsForTheFence"),
                Mutant.of(
                                "leader installs a snapshot",
                                "§5.3",
                                "a leader replaces its entries with another node's snapshot")
                        .patch(
                                PREFIX,
                                "(last.index() > state.commit() ? leads : !restores(last))",
                                "(last.index() <= state.commit() && !restores(last))")
                        .caughtByUnitTest(INSTALLING + "leaderInstallsNoSnapshot"),
                Mutant.of("older snapshot installed", "applying", "an older state replaces a newer one")
                        .patch(
                                PREFIX,
                                "if (!stateless || last.index() < state.tail().base().index()) {",
                                "if (last.index() < state.tail().base().index()) {")
                        .caughtByUnitTest(INSTALLING + "aSnapshotThatIsCommittedAlreadyIsNotNeeded"));
    }

    static List<Mutant> recovery() {
        return List.of(
                Mutant.of(
                                "snapshot ahead of the log not adopted",
                                "recovery",
                                "the Machine starts at an index beyond the end of the log")
                        .patch(
                                STARTING_POINT,
                                "return adopted(journal, last, members);",
                                "return new StartingPoint(journal, State.SNAPSHOT, List.of());")
                        .caughtByUnitTest(
                                MODEL + "StartingPointTest#aSnapshotAheadOfTheLogIsAdoptedBeforeAnythingElse"),
                Mutant.of(
                                "snapshot adopted although the log covers it",
                                "recovery",
                                "acknowledged entries after the snapshot are discarded at startup")
                        .patch(STARTING_POINT, "if (covers(journal, last)) {", "if (last.equals(journal.base())) {")
                        .caughtBy("COMMITTED_IS_DURABLE", "LEADER_COMPLETENESS", "LIVENESS", "CORE")
                        .from(6),
                Mutant.of(
                                "lost state replaced by the initial state",
                                "recovery",
                                "entries after the base are applied to the initial state")
                        .patch(
                                STARTING_POINT,
                                "State state = base.equals(EntryId.NONE) ? State.INITIAL : State.LOST;",
                                "State state = State.INITIAL;")
                        .caughtBy("CORE: The Machine starts at")
                        .from(15),
                Mutant.of(
                                "base without the term and vote",
                                "compaction",
                                "the vote is deleted with the compacted records")
                        .patch(
                                "core/model/storage/LastBallot.java",
                                "base.members(), last, base.last()",
                                "base.members(), base.ballot(), base.last()")
                        .caughtBy("CORE: no ballot above", "NEVER_FORGETS", "TERM_NEVER_FALLS", "ONE_VOTE")
                        .from(6),
                Mutant.of(
                                "replay re-evaluates the kept suffix",
                                "snapshot installation",
                                "replay discards a suffix that the installation kept")
                        .patch(
                                "core/model/Replay.java",
                                "if (kept == null) {",
                                "if (kept == null || entries.isEmpty() || first() > base.index()"
                                        + " || !entries.id(base.index()).equals(base)) {")
                        .caughtByUnitTest(MODEL + "ReplayTest#doesNotRecheckTheBaseOfAnInstalledSnapshotAgainstTheLog"),
                Mutant.of(
                                "one journal record too many deleted",
                                "compaction",
                                "a record that is still needed is deleted")
                        .patch(
                                "core/model/storage/JournalPrefix.java",
                                "live == null ? sequence : Math.min(live.sequence(), sequence)) - 1;",
                                "live == null ? sequence : Math.min(live.sequence(), sequence) + 1) - 1;")
                        .caughtBy("CORE: records are missing", "NEVER_FORGETS")
                        .from(6));
    }
}
