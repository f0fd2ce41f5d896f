package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs in timers, effects, idempotency keys and dry runs. */
final class ManagedMutants {
    private static final String SPELLINGS =
            "io.murmuration.testkit.sim.SimulatedSpellingsTest#aKeyIsAppliedOnceInAnySpelling";
    private static final String TASKS = "core/apply/leader/LeaderTasks.java";
    private static final String TABLES = "core/apply/ManagedTables.java";
    private static final String TICKS = "core/apply/leader/TickSchedule.java";
    private static final String RECEIVERS = "core/apply/leader/Receivers.java";
    private static final String RELAYED = "io.murmuration.core.apply.RelayedEffectsTest#";

    private ManagedMutants() {}

    static List<Mutant> timers() {
        return List.of(
                Mutant.of("a tick fires a timer that is not due", "timers", "a timer fires early")
                        .patch(
                                "core/apply/PreparedEntry.java",
                                "timer == null || timer.dueInMillis(now.elapsedMillis(), now.clockMillis()) > 0",
                                "timer == null")
                        .withJobs("CRASH")
                        .caughtBy("TIMER_ONCE")
                        .from(13),
                Mutant.of("any clock is plausible", "timers", "a wrong clock fires a year's timers")
                        .patch(TABLES, "hold.releasesLateTimers() ? 0", "clockMillis > 0 ? 0")
                        .withJobs("CLOCK_JUMP")
                        .from(17)
                        .caughtBy("TIMER_ONCE"),
                Mutant.of("a late timer hides the others", "timers", "no deadline of a shard fires")
                        .patch("core/apply/rows/TimerList.java", "head.dueMillis() >= millis) {", "millis >= 0) {")
                        .caughtByUnitTest(
                                "io.murmuration.core.apply.rows.ManagedRowsTest#timersOnTheClockAreFoundFromAnyTime"),
                Mutant.of("a timer overtakes a late one", "timers", "a membership starts after its end")
                        .patch(TABLES, "ofEntities.firstOnClockBeside(next)", "next")
                        .caughtByUnitTest("io.murmuration.testkit.sim.scenario.LateTimersTest"
                                + "#aLateTimerFiresBeforeALaterOneOfItsEntityAndHoldsUpNoOther"),
                Mutant.of("a leader trusts its own clock", "timers", "one wrong clock fires deadlines early")
                        .patch("core/model/time/PeerClocks.java", "<= TOLERANCE_MILLIS ? own", ">= 0 ? own")
                        .caughtByUnitTest(
                                "io.murmuration.testkit.sim.scenario.WrongClockTest#aLeadersJumpMovesNoTimer"),
                Mutant.of("a fired timer stays", "timers", "a timer fires twice")
                        .patch("core/apply/EntryApplier.java", "state.managed().timers.cancel(next.timer().key());", "")
                        .withJobs("CRASH")
                        .caughtBy("TIMER_ONCE", "MANAGED_STATE"),
                Mutant.of("a snapshot omits timers", "timers", "a timer never fires after a restart")
                        .patch(TABLES, "timers.copy(),", "List.of(),")
                        .withJobs("CRASH")
                        .caughtBy("MANAGED_STATE"),
                Mutant.of("no tick in an idle log", "timers", "a long timer fires late")
                        .patch(TICKS, "LogTime.STEP_MILLIS_MAX / 2", "LogTime.STEP_MILLIS_MAX * 6")
                        .withJobs("CRASH")
                        .caughtBy("TIMER_FIRES")
                        .from(100),
                Mutant.of("a successor drops managed state", "timers", "a recovery loses timers, effects and keys")
                        .patch(
                                "core/apply/Succession.java",
                                "state.managed().copy()",
                                "io.murmuration.core.model.ManagedState.EMPTY")
                        .withJobs("RESTORE_BACKUP", "LOST_MAJORITY")
                        .caughtBy("MANAGED_STATE"));
    }

    static List<Mutant> effects() {
        return List.of(
                Mutant.of("delivers before the no-op is applied", "effects", "a new leader repeats completed effects")
                        .patch(TASKS, "&& state.applied().term() == term", "")
                        .withJobs("HAND_OVER", "UNRELIABLE_RECEIVER")
                        .caughtBy("EFFECT_ORDER"),
                Mutant.of("a repeated completion counts", "effects", "a result is applied twice")
                        .patch(
                                "core/apply/leader/LeaderTasks.java",
                                "unsent.add(completed);",
                                "unsent.add(completed); unsent.add(completed);")
                        .patch(
                                "core/apply/PreparedEntry.java",
                                "first == null || !first.id().equals(completed.id())",
                                "first == null")
                        .withJobs("CRASH")
                        .caughtBy("RESULT_ONCE", "MANAGED_STATE"),
                Mutant.of("ids ignore the group", "effects", "effects of two groups share an id")
                        .patch(
                                "core/apply/Evaluator.java",
                                "this.groupId = blueprint.id();",
                                "this.groupId = new UUID(0, 0);")
                        .withJobs("CRASH")
                        .amongGroups(3)
                        .caughtBy("EFFECT_ID"),
                Mutant.of("a failed effect is dropped", "effects", "an effect is never performed")
                        .patch("core/apply/leader/Deliveries.java", "retries.add(head);", "")
                        .withJobs("UNRELIABLE_RECEIVER")
                        .caughtBy("EFFECT_DELIVERED"),
                Mutant.of("a dry run ignores the backlog", "effects", "the backlog is unbounded")
                        .patch("core/apply/leader/Admission.java", "backlog.check(next, change)", "null")
                        .withJobs("UNRELIABLE_RECEIVER")
                        .caughtBy("BACKLOG_BOUND"),
                Mutant.of("a received command has no headroom", "effects", "two full groups wait for each other")
                        .patch(
                                "core/apply/tables/EffectBacklog.java",
                                "2 * Math.min(limit.effects(), Integer.MAX_VALUE / 2),",
                                "limit.effects(),")
                        .caughtByUnitTest(RELAYED + "aReceivedCommandMayUseTwiceTheBacklog"),
                Mutant.of("a dry run ignores what is sent", "effects", "a sent command can never be logged")
                        .patch("core/apply/leader/Admission.java", "-> checkSent(next, change)", "-> null")
                        .caughtByUnitTest(RELAYED + "refusesACallersCommandThatSendsTooMuchButDropsNoTimer"),
                Mutant.of("an unavailable receiver is not probed", "effects", "a storm of requests")
                        .patch(RECEIVERS, "receiver.pauses > 0 ? 1 : limits.concurrency()", "limits.concurrency()")
                        .caughtByUnitTest(RELAYED + "aReceiverThatHangsDelaysNoOtherEffect"));
    }

    static List<Mutant> keysAndRejections() {
        return List.of(
                Mutant.of("a key is not recorded", "idempotency keys", "a retry is applied again")
                        .patch(
                                "core/apply/EntryApplier.java",
                                "keys.retain(next, keyed, reply, state.logsResults() ? change : null);",
                                "")
                        .withJobs("CRASH")
                        .caughtBy("KEY_ONCE", "MANAGED_STATE"),
                Mutant.of("a snapshot omits keys", "idempotency keys", "a retry is applied again after a restart")
                        .patch(TABLES, "keys.copy(),", "List.of(),")
                        .withJobs("CRASH")
                        .caughtBy("MANAGED_STATE"),
                Mutant.of("any command gets a key's reply", "idempotency keys", "a new command is silently dropped")
                        .patch(
                                "core/apply/KeyedOutcomes.java",
                                "used.fingerprint() == keyed.fingerprint()",
                                "used.index() > 0")
                        .withJobs("CRASH")
                        .caughtBy("KEY_ONCE"),
                Mutant.of("only a key's own spelling is found", "idempotency keys", "a quoted retry pays twice")
                        .patch("core/apply/PreparedEntry.java", "firstOf(keyed.spellings())", "get(keyed.key())")
                        .caughtByUnitTest(SPELLINGS),
                Mutant.of("a key is retained in another spelling", "idempotency keys", "a retry on 0.3.0 pays twice")
                        .patch(
                                "core/model/request/KeyedCommand.java",
                                "subList(0, spellings.size() - 1)",
                                "subList(1, 2)")
                        .caughtByUnitTest(SPELLINGS),
                Mutant.of("an aborted command is folded", "dry runs", "a fixed release applies a rejected command")
                        .patch(
                                "core/apply/AppliedState.java",
                                "Change known =",
                                "if (entry.payload() instanceof io.murmuration.core.model.Payload.Aborted a"
                                        + " && a.reply().cause().name().equals(\"FOLD_THREW\")) { try { var plain ="
                                        + " PreparedEntry.of( new Entry(entry.id(), entry.timeMillis(), a.original()),"
                                        + " this); evaluator.evaluate(plain); next = plain; } catch (FoldFailed again)"
                                        + " {} } Change known =")
                        .patch(
                                "core/apply/AppliedState.java",
                                "samples.removeIf(sample -> !sample.add(next));",
                                "var sampled = next; samples.removeIf(sample -> !sample.add(sampled));")
                        .withJobs("UPGRADE")
                        .caughtBy("REJECTION_STANDS", "HONEST_OUTCOME")
                        .from(12),
                Mutant.of("a dry run survives a configuration entry", "dry runs", "the wrong command is rejected")
                        .patch("core/log/Leader.java", "dryRun.discard(); activation.", "activation.")
                        .withJobs("CHANGE_MEMBERS", "SLOW_MAILBOX")
                        .caughtBy("REJECTION_STANDS", "CORE")
                        .from(6),
                Mutant.of("no entry while a dry run hangs", "dry runs", "a leader whose Machine hangs never resigns")
                        .patch("core/log/Leader.java", "DRY_RUN_TIMEOUTS = 3;", "DRY_RUN_TIMEOUTS = 3_000;")
                        .withJobs("HUNG_FOLD")
                        .caughtBy("PROMPT_RESIGNATION")
                        .from(15));
    }
}
