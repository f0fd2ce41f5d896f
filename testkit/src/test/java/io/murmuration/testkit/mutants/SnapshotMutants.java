package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs of Snapshots: what is kept, served, and pulled from others. */
final class SnapshotMutants {
    private static final String SNAPSHOTS = "core/snapshot/Snapshots.java";
    private static final String INTAKE = "core/snapshot/SnapshotReceiver.java";
    private static final String PULL = "core/snapshot/SnapshotDownload.java";

    private static final String TESTS = "io.murmuration.core.snapshot.SnapshotsTest#";

    private SnapshotMutants() {}

    static List<Mutant> keeping() {
        return List.of(
                Mutant.of(
                                "Log may drop before the snapshot is saved",
                                "§7",
                                "a crash finds neither the entries nor the snapshot")
                        .patch(
                                SNAPSHOTS,
                                "saves.add(new SaveQueue.Job(last, bytes, checksum, false));",
                                "saves.add(new SaveQueue.Job(last, bytes, checksum, false));"
                                        + " out.emit(new Effect.Compact(new Held(new SnapshotId(self, last.index(),"
                                        + " checksum), last, bytes.size())));")
                        .caughtBy("SNAPSHOT_FIRST"),
                Mutant.of(
                                "Log may install before the snapshot is saved",
                                "snapshots",
                                "the log rests on a snapshot that a crash takes away")
                        .patch(
                                SNAPSHOTS,
                                "saves.add(job); saveNext();",
                                "saves.add(job); saveNext(); receiver.stored();")
                        .caughtBy("SNAPSHOT_FIRST"),
                Mutant.of(
                                "older snapshot deleted before it is covered",
                                "snapshot contents",
                                "nothing is left if the newest is bad")
                        .patch(SNAPSHOTS, "if (index < covered) {", "if (true) { covered = Math.max(covered, index);")
                        .caughtByUnitTest(TESTS + "deletesOldOnesOnlyOnceTheLogCoversANewerOneThatIsDurable"),
                Mutant.of(
                                "newest deleted",
                                "snapshot contents",
                                "what the log covers goes although nothing newer is durable")
                        .patch(SNAPSHOTS, "Math.min(covered, newest.id().index())", "covered + 1")
                        .caughtByUnitTest(TESTS + "deletesOldOnesOnlyOnceTheLogCoversANewerOneThatIsDurable"),
                Mutant.of("Machine not told of a failure", "snapshots", "no other snapshot is ever taken")
                        .patch(SNAPSHOTS, "takeEnded(index, false);", "")
                        .caughtByUnitTest(TESTS + "letsTheMachineGoOnWhenItsSnapshotFails"),
                Mutant.of("saved over a durable one", "snapshots", "a failure would delete what is durable")
                        .patch(
                                SNAPSHOTS,
                                "if (!holds(index)) { out.emit(new Effect.Save",
                                "if (true) { out.emit(" + "new Effect.Save")
                        .patch(SNAPSHOTS, "return; } durable(saves.ended(index)); }", "return; } }")
                        .caughtByUnitTest(TESTS + "savesNothingAtAnIndexThatItHoldsAlready"),
                Mutant.of(
                                "served although it is not the newest",
                                "snapshot transfer",
                                "what was deleted is answered with silence")
                        .patch(
                                "core/snapshot/SnapshotSender.java",
                                "if (!id.equals(loading) && (newest == null || !id.equals(newest.id()))) {",
                                "if (!id.equals(loading) && newest == null) {")
                        .caughtByUnitTest("io.murmuration.core.snapshot.SnapshotSenderTest"
                                + "#saysThatAnySnapshotButTheNewestIsGone"));
    }

    static List<Mutant> pulling() {
        return List.of(
                Mutant.of(
                                "chunks of two snapshots mixed",
                                "snapshot transfer",
                                "a piece of another snapshot is taken for the next")
                        .patch(PULL, "&& held.id().equals(chunk.id())", "")
                        .caughtByUnitTest(TESTS + "ignoresLateDoubledAndForeignChunks"),
                Mutant.of("chunk taken twice", "snapshot transfer", "a doubled piece is taken for the next")
                        .patch(PULL, "&& chunk.offset() == received", "")
                        .caughtByUnitTest(TESTS + "ignoresLateDoubledAndForeignChunks"),
                Mutant.of(
                                "chunk taken twice and checksum not compared",
                                "snapshot transfer",
                                "a state is made of bytes at wrong places")
                        .patch(PULL, "&& chunk.offset() == received", "")
                        .patch(
                                PULL,
                                "return end <= held.size() && chunk.last() == (end == held.size());",
                                "return end" + " <= held.size();")
                        .patch(INTAKE, "} else if (current.intact()) {", "} else if (current.complete()) {")
                        .caughtByUnitTest(
                                "io.murmuration.core.snapshot.SnapshotsWalkTest#endsWithTheRightBytesAndNeverMixes"),
                Mutant.of("checksum not compared", "snapshots", "a damaged snapshot is installed")
                        .patch(INTAKE, "} else if (current.intact()) {", "} else if (current.complete()) {")
                        .caughtByUnitTest(TESTS + "throwsAwayWhatHasAWrongChecksum"),
                Mutant.of("resumes at the beginning", "snapshots", "what has come is asked for again and again")
                        .patch(
                                INTAKE,
                                "new SnapshotPull(current.id(), current.received())",
                                "new SnapshotPull(current.id(), 0)")
                        .from(70)
                        .caughtBy("LIVENESS"),
                Mutant.of("what is lost is not asked for again", "snapshots", "a pull ends with a lost message")
                        .patch(
                                INTAKE,
                                "} else if (Deadline.due(current.askAgainAt(), now)) {",
                                "} else if (Deadline.due(current.askAgainAt(), now) && current.received() < 0) {")
                        .caughtByUnitTest(TESTS + "asksAgainAtItsOffsetWhenNothingComesAndWaitsLongerEachTime"),
                Mutant.of(
                                "newer offer interrupts a pull",
                                "snapshot transfer",
                                "a busy leader's snapshots chase each other")
                        .patch(
                                INTAKE,
                                "if (offer.id().holder().node().equals(self.node()) || busy(now)) {",
                                "if (offer.id().holder().node().equals(self.node())) {")
                        .caughtByUnitTest(TESTS + "ignoresOtherOffersWhileItMakesProgress"),
                Mutant.of("gone is not heard", "snapshot transfer", "a follower waits for a snapshot that was deleted")
                        .patch(
                                INTAKE,
                                "if (current == null || current.phase() != SnapshotDownload.Phase.BYTES",
                                "if (current == null || current.received() >= 0")
                        .caughtByUnitTest(TESTS + "startsAnewAtZeroWhenTheHolderNoLongerHasIt"),
                Mutant.of("decoded is not what was offered", "snapshots", "another entry than offered is believed")
                        .patch(INTAKE, "if (!last.equals(held.last())) {", "if (last.index() < 0) {")
                        .caughtByUnitTest(TESTS + "refusesWhatDecodesToAnotherEntryThanOffered"),
                Mutant.of(
                                "seed that does not reach",
                                "recovery",
                                "a state is taken that the log does not go on" + " from")
                        .patch(
                                SNAPSHOTS,
                                "if (requester != null && held.snapshot().id().index() >= requester.index()) {",
                                "if (requester != null) {")
                        .caughtByUnitTest(TESTS + "asksTheOthersInTurnForAStateUntilOneIsInstalled"),
                Mutant.of(
                                "nobody takes one for who has none",
                                "recovery",
                                "a replica without a state waits" + " for the next snapshot")
                        .patch(
                                SNAPSHOTS,
                                "tookForOthersAt = now; out.emit(new Effect.TakeNow());",
                                "tookForOthersAt =" + " now;")
                        .caughtByUnitTest(TESTS + "letsItsMachineTakeOneForWhoHasLostItsState"));
    }
}
