package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs in saving, serving and downloading snapshots. */
final class SnapshotMutants {
    private static final String SNAPSHOTS = "core/snapshot/Snapshots.java";
    private static final String RECEIVER = "core/snapshot/SnapshotReceiver.java";
    private static final String DOWNLOAD = "core/snapshot/SnapshotDownload.java";

    private static final String TESTS = "io.murmuration.core.snapshot.SnapshotsTest#";

    private SnapshotMutants() {}

    static List<Mutant> keeping() {
        return List.of(
                Mutant.of(
                                "log compacted before the snapshot is saved",
                                "§7",
                                "a crash loses both the entries and the snapshot")
                        .patch(
                                SNAPSHOTS,
                                "saves.add(new SaveQueue.Job(last, bytes, checksum, false));",
                                "saves.add(new SaveQueue.Job(last, bytes, checksum, false));"
                                        + " out.emit(new Effect.Compact(new Held(new SnapshotId(self, last.index(),"
                                        + " checksum), last, bytes.size())));")
                        .caughtBy("SNAPSHOT_FIRST"),
                Mutant.of("a new snapshot is offered late", "§7", "each offered snapshot is gone before it is pulled")
                        .patch("core/log/ReplicatedLog.java", "leader.offerAgain(now);", "")
                        .caughtByUnitTest("io.murmuration.core.log.LogSnapshotTest"
                                + "#aSnapshotThatReplacesTheOfferedOneIsOfferedAtOnce"),
                Mutant.of(
                                "snapshot installed before it is saved",
                                "snapshots",
                                "the log depends on a snapshot that a crash can lose")
                        .patch(
                                SNAPSHOTS,
                                "saves.add(job); saveNext();",
                                "saves.add(job); saveNext(); receiver.stored();")
                        .caughtBy("SNAPSHOT_FIRST"),
                Mutant.of(
                                "older snapshot deleted too early",
                                "snapshot retention",
                                "no snapshot is left if the newest is corrupt")
                        .patch(SNAPSHOTS, "if (index < covered) {", "if (true) { covered = Math.max(covered, index);")
                        .caughtByUnitTest(TESTS + "deletesOldOnesOnlyOnceTheLogCoversANewerOneThatIsDurable"),
                Mutant.of(
                                "newest snapshot deleted",
                                "snapshot retention",
                                "a snapshot is deleted although no newer one is durable")
                        .patch(SNAPSHOTS, "Math.min(covered, newest.id().index())", "covered + 1")
                        .caughtByUnitTest(TESTS + "deletesOldOnesOnlyOnceTheLogCoversANewerOneThatIsDurable"),
                Mutant.of("Machine not notified of a failed snapshot", "snapshots", "no further snapshot is taken")
                        .patch(SNAPSHOTS, "takeEnded(index, false);", "")
                        .caughtByUnitTest(TESTS + "notifiesTheMachineWhenEncodingOrSavingASnapshotFails"),
                Mutant.of("durable snapshot overwritten", "snapshots", "a failed save would delete a durable snapshot")
                        .patch(SNAPSHOTS, "if (!holds(index) || repairs(job)) {", "if (true) {")
                        .patch(SNAPSHOTS, "return; } durable(saves.ended(index)); }", "return; } }")
                        .caughtByUnitTest(TESTS + "savesNothingAtAnIndexThatItHoldsAlready"),
                Mutant.of(
                                "outdated snapshot served",
                                "snapshot transfer",
                                "a request for a deleted snapshot gets no reply")
                        .patch(
                                "core/snapshot/SnapshotSender.java",
                                "(newest == null || !id.equals(newest.id()));",
                                "newest == null;")
                        .caughtByUnitTest("io.murmuration.core.snapshot.SnapshotSenderTest"
                                + "#repliesGoneToAPullOfAnySnapshotButTheNewest"));
    }

    static List<Mutant> pulling() {
        return List.of(
                Mutant.of(
                                "chunks of two snapshots mixed",
                                "snapshot transfer",
                                "a chunk of another snapshot is accepted as the next one")
                        .patch(DOWNLOAD, "&& held.id().equals(chunk.id())", "")
                        .caughtByUnitTest(TESTS + "ignoresLateDoubledAndForeignChunks"),
                Mutant.of(
                                "duplicate chunk accepted",
                                "snapshot transfer",
                                "a duplicate chunk is accepted as the next one")
                        .patch(
                                DOWNLOAD,
                                "early.putIfAbsent(chunk.offset(), chunk); }",
                                "early.putIfAbsent(chunk.offset(), chunk); }"
                                        + " if (ahead < 0 && phase == Phase.BYTES) { early.put(received, chunk); }")
                        .caughtByUnitTest(TESTS + "ignoresLateDoubledAndForeignChunks"),
                Mutant.of(
                                "duplicate chunk accepted and checksum ignored",
                                "snapshot transfer",
                                "a state is decoded from misplaced bytes")
                        .patch(
                                DOWNLOAD,
                                "early.putIfAbsent(chunk.offset(), chunk); }",
                                "early.putIfAbsent(chunk.offset(), chunk); }"
                                        + " if (ahead < 0 && phase == Phase.BYTES) { early.put(received, chunk); }")
                        .patch(
                                DOWNLOAD,
                                "return end <= held.size() && chunk.last() == (end == held.size());",
                                "return end" + " <= held.size();")
                        .patch(RECEIVER, "} else if (current.intact()) {", "} else if (current.complete()) {")
                        .caughtByUnitTest(
                                "io.murmuration.core.snapshot.SnapshotsWalkTest#endsWithTheRightBytesAndNeverMixes"),
                Mutant.of("checksum ignored", "snapshots", "a corrupt snapshot is installed")
                        .patch(RECEIVER, "} else if (current.intact()) {", "} else if (current.complete()) {")
                        .caughtByUnitTest(TESTS + "discardsADownloadWithAWrongChecksum"),
                Mutant.of(
                                "download restarts from offset 0",
                                "snapshot transfer",
                                "received chunks are requested repeatedly")
                        .patch(RECEIVER, "node(), pull)", "node(), new SnapshotPull(pull.id(), 0))")
                        .from(74)
                        .caughtBy("LIVENESS"),
                Mutant.of("lost chunk not requested again", "snapshot transfer", "one lost message stalls a download")
                        .patch(
                                RECEIVER,
                                "} else if (Deadline.due(current.askAgainAt(), now)) {",
                                "} else if (Deadline.due(current.askAgainAt(), now) && current.received() < 0) {")
                        .caughtByUnitTest(TESTS + "repeatsAPullOnlyWhenALaterProbeIsAnswered"),
                Mutant.of(
                                "newer offer interrupts a download",
                                "snapshot transfer",
                                "a download from a busy leader never completes")
                        .patch(
                                RECEIVER,
                                "if (offer.id().holder().node().equals(self.node()) || busy(now)) {",
                                "if (offer.id().holder().node().equals(self.node())) {")
                        .caughtByUnitTest(TESTS + "ignoresOtherOffersWhileItMakesProgress"),
                Mutant.of(
                                "notice of a deleted snapshot ignored",
                                "snapshot transfer",
                                "a follower waits for a snapshot that was deleted")
                        .patch(
                                RECEIVER,
                                "if (current == null || current.phase() != SnapshotDownload.Phase.BYTES",
                                "if (current == null || current.received() >= 0")
                        .caughtByUnitTest(TESTS + "restartsAtOffsetZeroWhenTheSenderNoLongerHasTheSnapshot"),
                Mutant.of(
                                "decoded snapshot not checked against the offer",
                                "snapshots",
                                "a snapshot with a different last entry is accepted")
                        .patch(RECEIVER, "if (!last.equals(held.last())) {", "if (last.index() < 0) {")
                        .caughtByUnitTest(TESTS + "refusesASnapshotWhoseLastEntryDiffersFromTheOffer"),
                Mutant.of(
                                "replacement state too old",
                                "recovery",
                                "a replica accepts a state that ends before its log begins")
                        .patch(
                                SNAPSHOTS,
                                "if (requester != null && held.snapshot().id().index() >= requester.index()) {",
                                "if (requester != null) {")
                        .caughtByUnitTest(TESTS + "asksTheOthersInTurnForAStateUntilOneIsInstalled"),
                Mutant.of(
                                "no snapshot taken for a replica without a state",
                                "recovery",
                                "the replica waits for the next regular snapshot")
                        .patch(
                                SNAPSHOTS,
                                "tookForOthersAt = now; out.emit(new Effect.TakeNow());",
                                "tookForOthersAt =" + " now;")
                        .caughtByUnitTest(TESTS + "takesASnapshotOnRequestOfAMemberThatLostItsState"));
    }
}
