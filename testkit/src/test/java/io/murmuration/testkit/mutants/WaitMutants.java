package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs in waiting for a query. */
final class WaitMutants {
    private static final String SOURCE = "waiting";
    private static final String TABLE = "core/wait/WaiterTable.java";
    private static final String LOCAL = "core/wait/LocalSweeps.java";
    private static final String REMOTE = "core/wait/RemotePolls.java";
    private static final String TEST = "io.murmuration.core.wait.WaitersTest#";

    private WaitMutants() {}

    static List<Mutant> safety() {
        return List.of(
                Mutant.of("waiter starts from any answer", "thesis 6.4", "its first answer is stale")
                        .patch(TABLE, "if (waiter.startedAt > readAt) {", "if (readAt < 0) {")
                        .patch(TABLE, "deadlines.add(waiter);", """
                                deadlines.add(waiter);
                                if (watched.latest != null) { park(watched, watched.latest, 0); }""")
                        .withWaiters("CUT")
                        .caughtBy("REAL_TIME"),
                Mutant.of("waiter ignores the read index", "thesis 6.4", "a lagging follower gives a stale answer")
                        .patch(
                                "actor/wait/WaitDriver.java",
                                "awaitIndex(confirming, read.index());",
                                "awaitIndex(confirming, 0);")
                        .withWaiters("CUT", "LOSS")
                        .caughtBy("REAL_TIME"),
                Mutant.of("late answer replaces a newer one", SOURCE, "a waiter goes back in time")
                        .patch(TABLE, "index >= watched.index ||", "index >= 0 ||")
                        .caughtByUnitTest(TEST + "neverGoesBackToAnAnswerThatArrivesLate"),
                Mutant.of("erased replica fails its waiters", SOURCE, "a wait does not survive a recovery")
                        .patch("sharding/routing/RoutedWait.java", "&& !routes.isClosed()", "&& false")
                        .withWaiters("LOST_MAJORITY")
                        .caughtBy("TRUE_WAIT"));
    }

    static List<Mutant> liveness() {
        return List.of(
                Mutant.of("only the first index wakes", SOURCE, "later changes wait for the periodic read")
                        .patch(
                                LOCAL,
                                "if (number == awaiting) { awaiting = NONE;",
                                "if (number == awaiting) { awaiting = -1;")
                        .withWaiters("LOSS")
                        .caughtBy("WAITERS_WAKE"),
                Mutant.of("round covers what follows its start", SOURCE, "a change during a round is missed")
                        .patch(LOCAL, "if (ofRound) {", "if (ofRound) { roundIndex = index;")
                        .caughtByUnitTest(TEST + "repeatsARoundDuringWhichTheStateChanged"),
                Mutant.of("silent replica is trusted", SOURCE, "waiters on a follower that is cut off never wake")
                        .patch(LOCAL, "return running && !Deadline.due(overdueAt, now);", "return running;")
                        .patch(LOCAL, "return isCurrent(now) ?", "return !Deadline.due(overdueAt, now) ?")
                        .caughtByUnitTest(TEST + "turnsToOtherMembersWhileItsReplicaCannotConfirmARead"),
                Mutant.of("waiters ignore a new Machine", SOURCE, "they do not wake after a restart of the replica")
                        .patch(LOCAL, "confirmedAt = NONE; awaiting = NONE;", "confirmedAt = NONE;")
                        .caughtByUnitTest(TEST + "continuesOnTheNextMachine"),
                Mutant.of("long poll is not renewed", SOURCE, "a remote waiter sees only its first answer")
                        .patch(REMOTE, "later(renewals, poll.watched(), now + LEAVING_NANOS);", "")
                        .withWaiters("LOSS")
                        .caughtBy("WAITERS_WAKE"),
                Mutant.of("routed wait cannot be cancelled", SOURCE, "its waiter stays until the timeout")
                        .patch("sharding/routing/RoutedWait.java", "sent.cancel(false);", "")
                        .withWaiters("LOSS")
                        .caughtBy("WAITERS_WAKE"));
    }
}
