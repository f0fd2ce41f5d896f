package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs in the admission of requests by time. */
final class OverloadMutants {
    private static final String SOURCE = "overload";
    private static final String PEAKS = "io.murmuration.testkit.sim.load.OverloadTest#";
    private static final String TURNS = "io.murmuration.testkit.sim.load.TurnsTest#";
    private static final String JOB = "io.murmuration.testkit.sim.load.BatchJobTest#";
    private static final String GATEWAY = "io.murmuration.core.client.CommandAdmissionTest#";

    private OverloadMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("cancelled query is sent again", SOURCE, "members run queries that have no caller")
                        .patch(
                                "core/client/QueryTracker.java",
                                "remove(asked);\n            for (String node",
                                "for (String node")
                        .caughtByUnitTest("io.murmuration.core.client.QueryTrackerTest#"
                                + "aWithdrawnQueryIsCancelledWhereverItWasSentAndNeverSentAgain"),
                Mutant.of("callers wait for a whole wave of timers", SOURCE, "no command is answered meanwhile")
                        .patch("core/log/Proposals.java", "|| size(lastTaken) == 0", "|| lastTaken == Kind.OWN")
                        .caughtByUnitTest(PEAKS + "aWaveOfTimersTakesTurnsWithTheCallers"),
                Mutant.of("leader never waits for a member that folds", SOURCE, "the member never catches up")
                        .patch("core/log/BatchGate.java", "quorumLags && !dryRuns", "false")
                        .caughtByUnitTest(PEAKS + "aFollowerThatTheQuorumNeedsCatchesUpUnderOverload"),
                Mutant.of("leader keeps other shards behind a batch job", SOURCE, "they wait for its commands")
                        .patch("core/log/Proposals.java", "Kind.of(fresh)", "Kind.CALLER")
                        .caughtByUnitTest(PEAKS + "patientCallersOfAnotherNodeLetOtherShardsIn"),
                Mutant.of("gateway keeps other shards behind a batch job", SOURCE, "none of their attempts is sent")
                        .patch("core/client/ClientSessions.java", "if (apart) {", "if (false) {")
                        .caughtByUnitTest(PEAKS + "patientCallersBehindTheSendWindowLetOtherShardsIn"),
                Mutant.of("callers share a session with a batch job", SOURCE, "those with short timeouts are refused")
                        .patch("core/client/ClientSessions.java", "|| pending.highestRank() == rank", "|| true")
                        .caughtByUnitTest(JOB + "aJobThatOverloadsTheGroupIsRefusedAlone"),
                Mutant.of("commands overtake their own rank", SOURCE, "a caller's commands change their order")
                        .patch("core/client/ClientSessions.java", "next.follows = home.session.open();", "")
                        .caughtByUnitTest(JOB + "commandsWithEqualTimeoutsKeepTheirOrder"),
                Mutant.of("resent batch job counts as impatient", SOURCE, "callers are refused after a failover")
                        .patch("core/log/Proposals.java", "silent.add(copy.gatewayId);", "")
                        .caughtByUnitTest(JOB + "itDoesNotDelayOtherCallersAfterAFailover"),
                Mutant.of("patient callers get no turn", SOURCE, "an overload fails a batch job")
                        .patch("core/model/flow/Patience.java", "passedOver++ < PASSED_OVER_MAX", "true")
                        .caughtByUnitTest(JOB + "itFinishesAlthoughTheOtherCallersOverloadTheGroup"),
                Mutant.of("timers wait for a standing queue", SOURCE, "they fire many seconds late")
                        .patch("core/log/Proposals.java", "wait <= precedenceNanos", "true")
                        .caughtByUnitTest(JOB + "timersWaitForItOnlyBriefly"),
                Mutant.of("admission ignores time", SOURCE, "every command is applied after its timeout")
                        .patch("core/log/DeadlineCheck.java", "if (due != null) {", "if (false) {")
                        .caughtByUnitTest(PEAKS + "aPeakOfEntityCommandsIsServed"),
                Mutant.of(
                                "leader logs more than it can fold",
                                SOURCE,
                                "commands wait in the log, where none can be refused")
                        .patch("actor/driver/LogDriver.java", "core.measureFolds();", "")
                        .caughtByUnitTest(PEAKS + "aPeakOfPlainCommandsIsServed"),
                Mutant.of("leader logs more than it can commit", SOURCE, "each batch takes longer than the last")
                        .patch("core/log/LogWindow.java", "Math.min(byFolds, byLatency)", "byFolds")
                        .caughtByUnitTest(PEAKS + "aPeakOnSlowDisksIsServed"),
                Mutant.of("queue stays long under overload", SOURCE, "the latency is still high long after a peak")
                        .patch("core/model/flow/LoadShedder.java", "SHORT_QUEUE_PARTS = 8", "SHORT_QUEUE_PARTS = 1")
                        .caughtByUnitTest(PEAKS + "aPeakOfPlainCommandsIsServed"),
                Mutant.of("short slowdown counts as overload", SOURCE, "commands that had time left are refused")
                        .patch("core/model/flow/LoadShedder.java", "Math.round(recentNanos / recentServed)", "interval")
                        .caughtByUnitTest(PEAKS + "aShortSlowdownOfALongQueueRefusesNothing"),
                Mutant.of("overload outlasts its queue", SOURCE, "the next burst is refused although it fits")
                        .patch("core/model/flow/LoadShedder.java", "empty > 0 || waitedNanos < unit / 10", "false")
                        .caughtByUnitTest(PEAKS + "overloadOfCommandsEndsWithItsQueue"),
                Mutant.of("commands that cannot finish count as a queue", SOURCE, "all later ones are refused")
                        .patch(
                                "core/model/flow/LoadShedder.java",
                                "return ahead * interval(now) <= waitMax;",
                                "return true;")
                        .caughtByUnitTest(GATEWAY + "commandsThatCannotFinishDoNotKeepOutLaterOnes"),
                Mutant.of("timers wait for a whole batch job", SOURCE, "they fire as late as its last command")
                        .patch("core/log/Proposals.java", "|| size(lastTaken) == 0", "|| lastTaken == Kind.CALLER")
                        .caughtByUnitTest(TURNS + "timersTakeTurnsWithABatchJob"),
                Mutant.of("one batch follows each slow query", SOURCE, "most commands are refused")
                        .patch("actor/driver/FoldTurn.java", "!Deadline.due(wakeAt, now)", "false")
                        .caughtByUnitTest(TURNS + "commandsGetAsMuchTimeAsSlowQueries"),
                Mutant.of("commands keep a turn that they do not need", SOURCE, "queries get half of an idle replica")
                        .patch("actor/driver/FoldTurn.java", "backlog ? turn.nanos()", "true ? turn.nanos()")
                        .caughtByUnitTest(TURNS + "fewCommandsLeaveTheirTimeToSlowQueries"),
                Mutant.of("a short turn of reads follows each slow fold", SOURCE, "most queries are refused")
                        .patch("actor/gateway/ReadQueue.java", "creditOtherWork(unit / 2);", "creditOtherWork(turn());")
                        .caughtByUnitTest(TURNS + "slowFoldsLengthenTheTurnsOfQueries"),
                Mutant.of("window ignores the wait for a thread", SOURCE, "logged commands time out")
                        .patch("core/log/LogWindow.java", "Math.min(byFolds, byLatency)", "byFolds")
                        .caughtByUnitTest(TURNS + "busyGroupsThatShareAThreadTakeShorterTurns"),
                Mutant.of("kinds of work alternate by batch", SOURCE, "costly timers leave callers no time")
                        .patch("core/log/BatchGate.java", "now + 2 * (now - permittedAt)", "now")
                        .caughtByUnitTest(TURNS + "cheapCommandsGetAsMuchTimeAsCostlyTimers"),
                Mutant.of("timers are batched by the cost of commands", SOURCE, "one batch of them takes seconds")
                        .patch(
                                "core/log/BatchGate.java",
                                "dryRuns ? Kind.CALLER : turn, unapplied",
                                "Kind.CALLER, unapplied")
                        .caughtByUnitTest(TURNS + "cheapCommandsGetAsMuchTimeAsCostlyTimers"),
                Mutant.of("queries go to the members in turn", SOURCE, "a slow member keeps a third of the callers")
                        .patch(
                                "core/client/QueryTracker.java",
                                "expectedWait(node, now) < expectedWait(best, now)",
                                "false")
                        .caughtByUnitTest(TURNS + "aSlowFollowerGetsFewQueries"),
                Mutant.of("scan's requests avoid a slow member", SOURCE, "a remote consumer never reads the state")
                        .patch("core/client/QueryTracker.java", "seeksOneMember.test(asked.query)", "false")
                        .caughtByUnitTest("io.murmuration.core.client.QueryTrackerTest#"
                                + "aQueryThatSeeksOneMemberReachesItAlthoughItIsSlowAndAnotherLeads"),
                Mutant.of("reads stay in order while callers leave", SOURCE, "each runs as its caller gives up")
                        .patch("actor/gateway/ReadQueue.java", "now - lane.newestFirstUntil < 0", "false")
                        .caughtByUnitTest(TURNS + "queriesAreAnsweredWhileTheirCallersKeepLeaving"),
                Mutant.of("commands keep the time of their arrival", SOURCE, "a lease ends when it is granted")
                        .patch("core/log/Proposals.java", "batchAt - copy.arrival.nanos()", "0")
                        .caughtByUnitTest(TURNS + "aWaitInTheQueueDoesNotUseUpTheDelayOfATimer"),
                Mutant.of("timer overtakes an earlier command", SOURCE, "a confirmation in time finds its hold expired")
                        .patch("core/log/Proposals.java", "now - copy.queuedAt <= waited", "false")
                        .caughtByUnitTest(TURNS + "aTimerDoesNotOvertakeAnEarlierCommand"),
                Mutant.of("any cancellation reorders the reads", SOURCE, "the oldest ones are refused")
                        .patch("actor/gateway/ReadQueue.java", "abandoned && lane.waiting == 0", "abandoned")
                        .caughtByUnitTest(TURNS + "oneImpatientCallerDoesNotReorderTheQueriesOfOthers"),
                Mutant.of("reads never end their turn", SOURCE, "commands and reads wait in the mailbox")
                        .patch("actor/gateway/ReadQueue.java", "return turnLeft <= 0;", "return false;")
                        .caughtByUnitTest(PEAKS + "aPeakOfQueriesIsServed"),
                Mutant.of("command is refused during its dry run", SOURCE, "another command is logged with its result")
                        .patch("core/log/PendingDryRun.java", "waiting ? requested : 0", "0")
                        .caughtByUnitTest(PEAKS + "aPeakOfEntityCommandsIsServed"),
                Mutant.of("late copy counts as the only one", SOURCE, "a command in the log is reported as not applied")
                        .patch("core/client/CommandTracker.java", "late && !command.copies.mayTakeEffect()", "late")
                        .caughtByUnitTest(GATEWAY + "aResentCommandThatTheLeaderFindsLateKeepsItsUnknownOutcome"),
                Mutant.of("gateway sends late commands", SOURCE, "the end of a burst gets unknown outcomes")
                        .patch("core/client/CommandTracker.java", "admission.isLate(command, ahead, now)", "false")
                        .caughtByUnitTest(GATEWAY + "theEndOfTooLargeABurstIsNotSent"));
    }
}
