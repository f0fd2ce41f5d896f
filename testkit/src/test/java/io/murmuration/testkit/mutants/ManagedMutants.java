package io.murmuration.testkit.mutants;

import io.murmuration.testkit.sim.model.Invariant;
import java.util.List;

/** Bugs in timers, effects and idempotency keys. */
final class ManagedMutants {
    static final List<Mutant> ALL = List.of(
            Mutant.of("timers not scoped", "entities", "an entity replaces another's timer")
                    .patch(
                            "machine/internal/TimerKey.java",
                            "entity.replace(\"%\", \"%25\").replace(\"/\", \"%2F\") + \"/\";",
                            "\"\";")
                    .withEntities("LOSS")
                    .caughtBy(Invariant.TIMER_ONCE),
            Mutant.of("a timer overtakes parked ones", "timers", "effects of a key are out of order")
                    .patch("core/apply/leader/BacklogCheck.java", "|| timers.isBehind(timer, queue)", "")
                    .withJobs("UNRELIABLE_RECEIVER", "SLOW_MAILBOX")
                    .caughtBy(Invariant.TIMER_ORDER),
            Mutant.of("a delivery resumes no timer", "timers", "a parked timer never fires")
                    .patch(
                            "core/apply/ManagedTables.java",
                            "timers.countIn(queue) > 0) { mayResume",
                            "timers.countIn(queue) < 0) { mayResume")
                    .withJobs("UNRELIABLE_RECEIVER")
                    .caughtBy(Invariant.TIMER_FIRES),
            Mutant.of("a timer is postponed, not parked", "timers", "waiting timers flood the log")
                    .patch(
                            "core/apply/leader/Refusal.java",
                            "new Payload.Held(original, new ManagedState.Parked(queue))",
                            "aborted(original)")
                    .withJobs("UNRELIABLE_RECEIVER")
                    .caughtBy(Invariant.IDLE_LOG),
            Mutant.of("a leader ignores the stored hold", "hold", "held work runs")
                    .patch("core/apply/leader/LeaderTasks.java", "|| state.managed().hold.kinds().contains(kind)", "")
                    .withJobs("HOLD")
                    .caughtBy(Invariant.WORK_HELD),
            Mutant.of("a failed effect is dropped", "effects", "an effect is never performed")
                    .patch("core/apply/leader/Deliveries.java", "retries.add(head);", "")
                    .withJobs("UNRELIABLE_RECEIVER")
                    .caughtBy(Invariant.EFFECT_DELIVERED),
            Mutant.of("delivers before the no-op is applied", "effects", "a new leader repeats completed effects")
                    .patch("core/apply/leader/LeaderTasks.java", "&& state.applied().term() == term", "")
                    .withJobs("HAND_OVER", "UNRELIABLE_RECEIVER")
                    .caughtBy(Invariant.EFFECT_ORDER),
            Mutant.of("ids ignore the group", "effects", "effects of two groups share an id")
                    .patch(
                            "core/apply/Evaluator.java",
                            "this.groupId = blueprint.id();",
                            "this.groupId = new UUID(0, 0);")
                    .withJobs("CRASH")
                    .amongGroups(3)
                    .caughtBy(Invariant.EFFECT_ID),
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
                    .caughtBy(Invariant.RESULT_ONCE),
            Mutant.of("a dry run ignores the backlog", "effects", "the backlog is unbounded")
                    .patch("core/apply/leader/Admission.java", "backlog.check(next, change)", "null")
                    .withJobs("UNRELIABLE_RECEIVER")
                    .caughtBy(Invariant.BACKLOG_BOUND),
            Mutant.of("any command gets a key's reply", "idempotency keys", "a new command is silently dropped")
                    .patch(
                            "core/apply/KeyedOutcomes.java",
                            "used.fingerprint() == keyed.fingerprint()",
                            "used.index() > 0")
                    .withJobs("CRASH")
                    .caughtBy(Invariant.KEY_ONCE),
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
                    .caughtBy(Invariant.REJECTION_STANDS),
            Mutant.of("a snapshot omits timers", "timers", "a timer never fires after a restart")
                    .patch("core/apply/ManagedTables.java", "timers.copy(),", "List.of(),")
                    .withJobs("CRASH")
                    .caughtBy(Invariant.MANAGED_STATE));

    private ManagedMutants() {}
}
