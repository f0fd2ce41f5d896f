package io.murmuration.core.apply;

import static io.murmuration.core.apply.Scripted.mail;
import static io.murmuration.core.apply.Scripted.timer;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.apply.Scripted.Sent;
import io.murmuration.core.apply.leader.DeliveryLimits;
import io.murmuration.core.apply.leader.DryRunCopy;
import io.murmuration.core.apply.leader.GrowthCheck;
import io.murmuration.core.apply.leader.LeaderPort;
import io.murmuration.core.apply.leader.LeaderTasks;
import io.murmuration.core.apply.leader.ManagedView;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.ClientRpc.Reply.Aborted.Cause;
import io.murmuration.core.model.DryRun;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.MachineRpc;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.request.SystemCommand;
import io.murmuration.core.model.time.Deadline;
import io.murmuration.machine.Action;
import io.murmuration.machine.Applied;
import io.murmuration.machine.StateMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the leader's Machine asks for: ticks, deliveries and the results of dry runs. */
class LeaderTasksTest {
    private static final long MS = 1_000_000;
    private static final Payload TICK = new Payload.Tick();
    private boolean overfull;

    private final HeapQuota fullRoom = new HeapQuota() {
        @Override
        public boolean isOverfull() {
            return overfull;
        }

        @Override
        public String growTo(long bytes) {
            return "Full.";
        }
    };

    private final List<Payload> appended = new ArrayList<>();
    private final List<LeaderPort.Attempt> started = new ArrayList<>();
    private final List<LeaderPort.Attempt> abandoned = new ArrayList<>();
    private final List<Supplier<DryRunCopy>> jobs = new ArrayList<>();
    private final List<DryRun.Result> results = new ArrayList<>();
    private Scripted group;
    private LeaderTasks tasks;

    private final class Recorder implements LeaderPort {
        @Override
        public void followLeadership() {}

        @Override
        public void append(long term, List<Payload> payloads) {
            appended.addAll(payloads);
        }

        @Override
        public void deliver(Attempt attempt) {
            started.add(attempt);
        }

        @Override
        public void abandon(Attempt attempt) {
            abandoned.add(attempt);
        }

        @Override
        public void copy(Supplier<DryRunCopy> job) {
            jobs.add(job);
        }

        @Override
        public void dryRunEnded(DryRun.Result result) {
            results.add(result);
        }

        @Override
        public void report(String sentence, Throwable cause) {}
    }

    @BeforeEach
    void leadWithDefaults() {
        lead(new Scripted());
    }

    private void lead(Scripted scripted) {
        group = scripted;
        tasks = new LeaderTasks(group.machine, new DeliveryLimits(1_000 * MS, 100 * MS, 400 * MS, 4), new Recorder());
        tasks.leads(1);
    }

    private long now() {
        return (group.millis - Scripted.START) * MS;
    }

    private void after(long millis) {
        group.millis += millis;
        tasks.step(now(), group.millis);
    }

    private void commit() {
        Payload[] payloads = appended.toArray(Payload[]::new);
        appended.clear();
        group.apply(payloads);
        after(0);
    }

    private LeaderPort.Attempt last() {
        return started.get(started.size() - 1);
    }

    private List<String> texts() {
        return started.stream()
                .map(each -> ((Scripted.Mail) Till.CODEC.decode(each.effect().value())).text())
                .toList();
    }

    private DryRun.Result dryRun(Payload... payloads) {
        tasks.dryRun(new DryRun(1, group.next(payloads), false));
        after(0);
        assertThat(group.machine.isPaused()).isTrue();
        tasks.copied(jobs.remove(0).get());
        after(0);
        return results.remove(0);
    }

    @Test
    void aPurgeMakesAnIdlePlainStateTickUntilTheRepliesOfOtherSessionsCanBeErased() {
        Scripted plain = new Scripted();
        plain.log.clear();
        plain.machine = Till.fresh();
        plain.apply(Till.open(Till.GATEWAY_ID, "n1"), Till.open(Till.OTHER_GATEWAY_ID, "n1"));
        lead(plain);
        group.apply(Till.proposed(2, 1, 1, new Till.Pay("secret")));
        assertThat(tasks.isNeeded()).isFalse();
        assertThat(repliesAfterPurge()).isOne();

        for (int second = 0; second < 30; second++) {
            group.millis += 1_000;
            if (tasks.isNeeded()) {
                after(0);
                commit();
            }
        }

        assertThat(repliesAfterPurge()).isZero();
    }

    private long repliesAfterPurge() {
        group.apply(group.proposed(new SystemCommand(SystemCommand.Kind.PURGE, "").encoded()));
        return group.machine.appliedState().expiry().holders().replies();
    }

    @Test
    void anIdleGroupTicksOnlyWhileATimerIsPending() {
        after(60_000);
        assertThat(tasks.wakeAt()).isEqualTo(Deadline.NEVER);
        group.apply(group.proposed("set", timer("t", 62_000, "fired")));
        long scheduledAt = group.millis;
        after(0);

        while (tasks.wakeAt() != Deadline.NEVER) {
            assertThat(tasks.wakeAt() - now()).isBetween(MS, 5_000 * MS);
            after((tasks.wakeAt() - now()) / MS);
            assertThat(appended).containsExactly(TICK);
            commit();
        }

        assertThat(group.machine.state()).containsExactly("set", "fired");
        assertThat(group.millis - scheduledAt).isEqualTo(62_000);
    }

    @Test
    void requestsOneTickForEachDueTimerAndRepeatsOnlyRefusedOnes() {
        group.apply(group.proposed("set", timer("a", 1, "a"), timer("b", 1, "b"), timer("c", 9_000, "c")));
        after(1);
        after(2_000);
        assertThat(appended).containsExactly(TICK, TICK);

        appended.clear();
        tasks.refused(1, List.of(TICK), "the log is full", now());
        after(999);
        assertThat(appended).isEmpty();
        after(1);

        assertThat(appended).containsExactly(TICK);
    }

    @Test
    void ticksAtOnceWhenTheClockIsSetBackFar() {
        group.apply(group.proposed("set", timer("t", 1_000, "fired")));
        group.millis -= 60_000;
        after(0);
        commit();

        after(1_000);
        commit();

        assertThat(group.machine.state()).containsExactly("set", "fired");
    }

    @Test
    void aClockBefore1970CausesOneTick() {
        group.apply(group.proposed("set", timer("t", 1_000, "fired")));
        group.millis = -60_000;
        after(0);
        assertThat(appended).containsExactly(TICK);

        commit();

        assertThat(appended).isEmpty();
    }

    @Test
    void doesNothingUntilItsOwnTermIsAppliedOrAfterLeadershipEnds() {
        group.apply(group.proposed("set", timer("t", 0, "fired"), mail("k", "one")));
        tasks.leads(2);
        after(1);
        assertThat(appended).isEmpty();
        assertThat(started).isEmpty();

        group.term = 2;
        group.apply(new Payload.NoOp());
        after(0);
        tasks.leads(0);
        tasks.delivered(last().id(), null);
        after(60_000);

        assertThat(appended).containsExactly(TICK);
        assertThat(abandoned).hasSize(1).isEqualTo(started);
    }

    @Test
    void theNextEffectOfAKeyWaitsUntilTheCompletionIsApplied() {
        group.apply(group.proposed("send", mail("k", "one"), mail("k", "two")));
        after(0);
        tasks.delivered(last().id(), null);
        after(5_000);
        assertThat(texts()).containsExactly("one");

        commit();

        assertThat(texts()).containsExactly("one", "two");
    }

    @Test
    void aFailingEffectBacksOffAndDoesNotBlockOtherKeys() {
        group.apply(group.proposed("send", mail("bad", "bad"), mail("bad", "behind")));
        after(0);
        List<Long> pauses = new ArrayList<>();
        for (int failure = 0; failure < 70; failure++) {
            tasks.notDelivered(last().id(), "refused", null, now());
            long failedAt = group.millis;
            for (int attempts = started.size(); started.size() == attempts; commit()) {
                after((tasks.wakeAt() - now() + MS - 1) / MS);
            }
            pauses.add(group.millis - failedAt);
        }
        group.apply(group.proposed("other", mail("good", "good")));
        after(0);

        assertThat(pauses.get(0)).isEqualTo(100);
        assertThat(pauses.get(1)).isBetween(150L, 200L);
        assertThat(pauses.subList(2, 70)).allMatch(pause -> pause >= 300 && pause <= 400);
        assertThat(texts()).endsWith("bad", "good").doesNotContain("behind");
        assertThat(tasks.view(now(), group.millis).delivering().longest())
                .extracting(ManagedView.Failing::key, ManagedView.Failing::attempts, ManagedView.Failing::error)
                .containsExactly("bad", 71, "refused");
    }

    @Test
    void effectsThatHangTimeOutAndLeaveRoomForNewOnes() {
        group.apply(
                group.proposed("send", mail("a", "a"), mail("b", "b"), mail("c", "c"), mail("d", "d"), mail("e", "e")));
        after(0);
        assertThat(started).hasSize(4);

        after(1_000);
        tasks.delivered(started.get(0).id(), null);
        after(100);
        group.apply(group.proposed("more", mail("f", "f")));
        after(0);

        assertThat(abandoned).isEqualTo(started.subList(0, 4));
        assertThat(appended).as("the late success of an abandoned attempt").isEmpty();
        assertThat(started.subList(4, started.size()))
                .extracting(LeaderPort.Attempt::number)
                .containsExactly(1, 2, 2, 1);
    }

    @Test
    void laterAttemptsKnowThatAnEffectWasPerformed() {
        group.apply(group.proposed("send", mail("k", "one")));
        after(0);

        for (Throwable cause : List.of(new Error(), new LeaderPort.ResultRefused("too large", null), new Error())) {
            tasks.notDelivered(last().id(), "failed", cause, now());
            after(400);
        }

        assertThat(started).extracting(LeaderPort.Attempt::performed).containsExactly(false, false, true, true);
    }

    @Test
    void logsItsRetentionOnce() {
        lead(new Scripted(builder -> builder.retainingKeys(Duration.ofSeconds(5), 4_096)));
        var same = new MachineRpc.Retains(
                new ManagedState.Retention(5_000, 4_096), new ManagedState.Retention(0, 0), false);
        List.of(Till.SECOND, Till.THIRD).forEach(voter -> tasks.retains(voter, same));

        after(0);
        after(0);

        assertThat(appended).containsExactly(new Payload.RetentionSet(new ManagedState.Retention(5_000, 4_096)));
    }

    @Test
    void aDryRunAbortsOnlyTheCommandsThatThrowAndChangesNothing() {
        lead(new Scripted(StateMachine.Builder::rejectingOnException));
        group.throwing.add("bad");

        DryRun.Result result = dryRun(
                group.proposed("good", timer("t", 0, "bad")),
                group.proposed("bad"),
                TICK,
                TICK,
                group.proposed("good"));

        assertThat(result.count()).isEqualTo(5);
        assertThat(result.replaced()).containsOnlyKeys(3L, 4L);
        assertThat(((Payload.Aborted) result.replaced().get(3L)).reply().why())
                .contains("Step", "IllegalStateException: planted");
        assertThat(group.machine.state()).isEmpty();
        assertThat(group.machine.managed().isEmpty()).isTrue();
        assertThat(group.machine.isPaused()).isFalse();
    }

    @Test
    void withoutThePolicyACommandThatThrowsIsLoggedAsItIs() {
        group.throwing.add("bad");

        DryRun.Result result = dryRun(group.proposed("bad"), group.proposed("good"));

        assertThat(result.count()).isEqualTo(1);
        assertThat(result.replaced()).isEmpty();
    }

    @Test
    void anUndecodableCommandIsNotRejected() {
        lead(new Scripted(StateMachine.Builder::rejectingOnException));

        assertThat(dryRun(new Payload.Proposed(Till.session(1), 1, 1, new Encoded(1, "broken", new byte[1])))
                        .replaced())
                .isEmpty();
    }

    @Test
    void aFullKeyRefusesOnlyItsOwnCommandsAndAFullBacklogAllThatEmit() {
        lead(new Scripted(builder -> builder.limitingEffects(20, 1 << 20)));
        List<Payload> payloads = new ArrayList<>();
        for (int each = 0; each < 22; each++) {
            payloads.add(group.proposed("send" + each, mail(each < 3 ? "same" : "k" + each, "text")));
        }
        payloads.add(group.proposed("silent"));

        DryRun.Result result = dryRun(payloads.toArray(Payload[]::new));

        assertThat(result.replaced()).containsOnlyKeys(4L, 23L);
        assertThat(result.replaced().values())
                .allMatch(each -> ((Payload.Aborted) each).reply().cause() == Cause.BACKLOG_FULL);
    }

    @Test
    void aNewCopyWaitsUntilTheWholeLogIsApplied() {
        Payload earlier = group.proposed("earlier");
        tasks.dryRun(new DryRun(1, group.next(earlier, group.proposed("next")).subList(1, 2), false));
        after(0);
        assertThat(jobs).isEmpty();

        group.apply(earlier);
        after(0);

        assertThat(jobs).hasSize(1);
    }

    @Test
    void aNewEffectOvertakesManyThatHang() {
        for (int each = 0; each < 50; each++) {
            group.apply(group.proposed("send" + each, mail("k" + each, "hangs")));
        }
        after(0);
        group.apply(group.proposed("more", mail("new", "new")));

        after(1_000);

        assertThat(texts()).contains("new");
    }

    @Test
    void onlyNoOpsAreAppliedWhileTheStateIsCopied() {
        tasks.dryRun(new DryRun(1, group.next(group.proposed("next")), false));
        after(0);

        group.apply(new Payload.NoOp(), group.proposed("later"));
        assertThat(group.machine.applied().index()).isEqualTo(2);
        Till.drained(group.machine, tasks.copied(jobs.remove(0).get()));

        assertThat(group.machine.state()).containsExactly("later");
    }

    @Test
    void withoutMemoryOnlyCommandsThatAddDataAreRefused() {
        lead(new Scripted(StateMachine.Builder::refusingKeysWhenFull));
        group.apply(group.proposed("set", timer("a", 9_000, "a"), timer("b", 9_000, "b")));
        tasks.limitData(fullRoom);
        long first = group.machine.applied().index() + 1;

        DryRun.Result result = dryRun(
                group.proposed("adds", timer("c", 9_000, "c")),
                group.proposed("emits", mail("k", "text")),
                group.keyed("key", "keyed"),
                group.proposed("plain"),
                group.proposed("moves", timer("a", 5_000, "a")),
                group.keyed("other", "cancels", new Action.Cancel("b")));

        assertThat(result.count()).isEqualTo(6);
        assertThat(result.replaced()).containsOnlyKeys(first, first + 1, first + 2);
        assertThat(((Payload.Aborted) result.replaced().get(first)).reply())
                .isEqualTo(new Reply.Aborted(Cause.BACKLOG_FULL, GrowthCheck.REFUSAL + "Full."));
    }

    @Test
    void largeEffectsAndTheirResultsAreLimitedInBytes() {
        tasks.limitData(new HeapQuota() {
            @Override
            public long share() {
                return 600_000;
            }
        });
        String text = "x".repeat(10_000);
        group.apply(group.proposed("emits", mail("a", text), mail("b", text), mail("c", text), mail("d", text)));
        after(0);
        assertThat(started).hasSize(2);

        tasks.delivered(last().id(), group.proposed(text).command());
        after(0);
        assertThat(started).hasSize(2);
        commit();
        assertThat(started).hasSize(3);
    }

    @Test
    void aLargeEffectThatHangsDelaysNoSmallOneAndItsRetryNoNewOne() {
        tasks.limitData(new HeapQuota() {
            @Override
            public long share() {
                return 0;
            }
        });
        String text = "x".repeat(10_000);
        group.apply(group.proposed("emits", mail("hangs", text), mail("large", text), mail("small", "x")));
        after(0);
        assertThat(started).extracting(each -> each.effect().key()).containsExactly("hangs", "small");
        tasks.delivered(last().id(), null);
        after(1_000);
        tasks.delivered(last().id(), null);
        after(400);

        group.apply(group.proposed("emits", mail("new", text)));
        after(0);
        assertThat(started)
                .extracting(each -> each.effect().key())
                .containsExactly("hangs", "small", "large", "hangs", "new");
    }

    @Test
    void withoutMemoryAKeyPassesIfOlderOnesMayBeDropped() {
        tasks.limitData(fullRoom);

        assertThat(dryRun(group.keyed("key", "keyed")).replaced()).isEmpty();
    }

    @Test
    void withoutMemoryASentCommandIsDeliveredUntilItsReserveIsUsed() {
        lead(new Scripted(
                Scripted.StepOrSent.class,
                builder -> builder.on(
                        Sent.class,
                        (state, sent, meta) -> Applied.of(state).withActions(List.of(timer("t", 9_000, "t"))))));
        tasks.limitData(fullRoom);

        assertThat(dryRun(group.proposed(Till.CODEC.encode(new Sent("add", "g"))))
                        .replaced())
                .isEmpty();
        assertThat(tasks.latest().managed().timers.count()).isEqualTo(1);

        overfull = true;
        assertThat(dryRun(group.proposed(Till.CODEC.encode(new Sent("add", "g"))))
                        .replaced())
                .hasSize(1);
    }

    @Test
    void aDryRunAndASliceEndWhenTheirTimeIsUp() {
        group.machine
                .appliedState()
                .evaluator()
                .reportTo(
                        new FoldMonitor() {
                            @Override
                            public boolean isTurnOver() {
                                return true;
                            }
                        },
                        false);
        Payload[] commands = {group.proposed("a"), group.proposed("b")};

        assertThat(dryRun(commands).count()).isOne();
        assertThat(group.machine.committed(group.next(commands), true)).contains(new Effect.Continue());
        assertThat(group.machine.state()).containsExactly("a");
    }
}
