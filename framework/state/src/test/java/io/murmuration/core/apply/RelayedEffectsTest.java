package io.murmuration.core.apply;

import static io.murmuration.core.apply.Scripted.mail;
import static io.murmuration.core.apply.Scripted.timer;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.apply.leader.DeliveryLimits;
import io.murmuration.core.apply.leader.DryRunCopy;
import io.murmuration.core.apply.leader.LeaderPort;
import io.murmuration.core.apply.leader.LeaderTasks;
import io.murmuration.core.apply.leader.SentCommands;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.DryRun;
import io.murmuration.core.model.Payload;
import io.murmuration.machine.Action;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.spi.Relayed;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class RelayedEffectsTest implements LeaderPort {
    private static final long MS = 1_000_000;
    private static final int CONCURRENCY = 4;
    private static final int BACKLOG = 100;

    @SuppressWarnings("serial") // the tests carry only strings
    record RequestOrAnswer<C>(String receiver, C command) implements Relayed<C>, Command<Void>, Serializable {}

    private final List<Attempt> started = new ArrayList<>();
    private final List<String> reports = new ArrayList<>();
    private final Scripted group = new Scripted(builder -> builder.limitingEffects(BACKLOG, 1 << 20)
            .spi()
            .relaying(RequestOrAnswer.class, List.of())
            .on(carrier(), (state, carrier, meta) -> Applied.of(state).emit("k", new Scripted.Mail("answer"))));
    private final LeaderTasks tasks;
    private DryRunCopy copy;
    private DryRun.Result result;

    @SuppressWarnings("unchecked") // a class has no type arguments
    private static Class<RequestOrAnswer<?>> carrier() {
        return (Class<RequestOrAnswer<?>>) (Class<?>) RequestOrAnswer.class;
    }

    RelayedEffectsTest() {
        tasks = new LeaderTasks(
                group.machine,
                new DeliveryLimits(5_000 * MS, 100 * MS, 30_000 * MS, CONCURRENCY, SentCommands.relayed(2_000)),
                this);
        tasks.leads(1);
    }

    private static Action[] toReceiver(String receiver, int count) {
        return IntStream.range(0, count)
                .mapToObj(number -> new Action.Emit(receiver + number, new RequestOrAnswer<>(receiver, "text")))
                .toArray(Action[]::new);
    }

    private long now() {
        return (group.millis - Scripted.START) * MS;
    }

    /** Returns the attempts that start. */
    private List<Attempt> after(long millis) {
        started.clear();
        group.millis += millis;
        tasks.step(now(), group.millis);
        return List.copyOf(started);
    }

    private void unavailable(List<Attempt> attempts, boolean planned) {
        attempts.forEach(each -> tasks.notDelivered(each.id(), "", new Relayed.Unavailable("down", planned), now()));
    }

    private Reply.Aborted dryRun(Payload payload) {
        tasks.dryRun(new DryRun(1, group.next(payload), false));
        after(0);
        tasks.copied(copy);
        after(0);
        return result.replaced().get(group.log.size() + 1L) instanceof Payload.Aborted aborted ? aborted.reply() : null;
    }

    @Test
    void aReceiverThatHangsDelaysNoOtherEffect() {
        group.apply(group.proposed("a", toReceiver("down", 20)));
        assertThat(after(0)).hasSize(CONCURRENCY);

        group.apply(group.proposed("b", toReceiver("up", 2)), group.proposed("c", mail("mail", "text")));
        List<Attempt> others = after(0);
        assertThat(others).extracting(each -> each.effect().key()).containsExactly("up0", "up1", "mail");
        others.forEach(each -> tasks.delivered(each.id(), null));

        assertThat(after(5_000)).isEmpty();
        assertThat(after(1_000)).hasSize(1);
    }

    @Test
    void anUnavailableReceiverLeavesRoomForTheEffectsOfOthers() {
        group.apply(group.proposed("a", toReceiver("down", BACKLOG)));
        assertThat(dryRun(group.proposed("b", toReceiver("up", 1)))).isNotNull();

        unavailable(after(5_000 + 1_000), false);
        assertThat(dryRun(group.proposed("b", toReceiver("up", 1)))).isNull();
        assertThat(dryRun(group.proposed("c", toReceiver("down", 1)))).isNotNull();

        group.apply(group.proposed("d", toReceiver("other", BACKLOG / 2)));
        assertThat(dryRun(group.proposed("b", toReceiver("up", 1)))).isNotNull();
    }

    @Test
    void anUnavailableReceiverGetsOneProbeASecondAndEverythingOnceItAnswers() {
        group.apply(group.proposed("a", toReceiver("down", 20)));
        unavailable(after(0), false);
        for (int second = 0; second < 200; second++) {
            assertThat(after(0)).isEmpty();
            assertThat(tasks.wakeAt() - now()).isBetween(MS, 1_000 * MS);
            List<Attempt> probes = after(1_000);
            assertThat(probes).hasSize(1);
            unavailable(probes, false);
        }
        assertThat(reports).containsExactly("commands wait for their receiver (down) receiver=down");

        tasks.delivered(after(1_000).get(0).id(), null);
        int delivered = 1;
        for (List<Attempt> next = after(0); !next.isEmpty(); next = after(0)) {
            assertThat(next).hasSize(Math.min(CONCURRENCY, 20 - delivered));
            next.forEach(each -> tasks.delivered(each.id(), null));
            delivered += next.size();
        }
        assertThat(delivered).isEqualTo(20);
        assertThat(tasks.view(now(), group.millis).delivering().failing()).isZero();
    }

    @Test
    void largeEffectsWaitForMemoryButNotForAnotherReceiver() {
        tasks.limitData(new HeapQuota() {
            @Override
            public long share() {
                return 0;
            }
        });
        for (String key : List.of("a1", "a2", "a3", "b1")) {
            group.apply(group.proposed(
                    key, new Action.Emit(key, new RequestOrAnswer<>(key.substring(0, 1), "x".repeat(10_000)))));
        }
        List<Attempt> first = after(0);
        assertThat(first).extracting(each -> each.effect().key()).containsExactly("a1", "b1");

        tasks.delivered(first.get(0).id(), null);
        assertThat(after(0)).extracting(each -> each.effect().key()).containsExactly("a2");
        tasks.notDelivered(started.get(0).id(), "refused", null, now());
        assertThat(after(0)).extracting(each -> each.effect().key()).containsExactly("a3");
    }

    @Test
    void aPlannedPauseIsVisibleButNeitherLoggedNorCounted() {
        group.apply(group.proposed("a", toReceiver("paused", 1)));
        unavailable(after(0), true);

        assertThat(reports).isEmpty();
        assertThat(tasks.view(now(), group.millis).delivering().failures()).isZero();
        assertThat(tasks.view(now(), group.millis).delivering().failing()).isOne();
    }

    @Test
    void anEffectThatItsReceiverRefusesBacksOffAlone() {
        group.apply(group.proposed("a", toReceiver("r", CONCURRENCY + 1)));
        Attempt refused = after(0).get(0);
        tasks.notDelivered(refused.id(), "its fold threw", new IllegalStateException(), now());

        assertThat(after(0)).extracting(each -> each.effect().key()).containsExactly("r" + CONCURRENCY);
        tasks.delivered(started.get(0).id(), null);
        assertThat(after(99)).isEmpty();
        assertThat(after(1)).extracting(Attempt::effect).containsExactly(refused.effect());
    }

    @Test
    void aReceivedCommandMayUseTwiceTheBacklog() {
        Action[] share =
                IntStream.range(0, BACKLOG / 10).mapToObj(each -> mail("k", "")).toArray(Action[]::new);
        Payload received = Till.proposed(1, 1_000, 1, new RequestOrAnswer<>("r", "text"));
        group.apply(group.proposed("fill", share));
        assertThat(dryRun(group.proposed("caller", mail("k", "")))).isNotNull();
        assertThat(dryRun(received)).isNull();

        group.apply(group.proposed("fill again", share));
        assertThat(dryRun(received).cause()).isEqualTo(Reply.Aborted.Cause.BACKLOG_FULL);
    }

    @Test
    void refusesACallersCommandThatSendsTooMuchButDropsNoTimer() {
        String text = "x".repeat(2_000);
        Payload sends = group.proposed("large", new Action.Emit("k", new RequestOrAnswer<>("r", text)));
        assertThat(dryRun(sends).why()).contains("murmuration.command-bytes-max (2,000)");
        assertThat(dryRun(group.proposed("mail", mail("k", text)))).isNull();

        group.apply(group.proposed("set", timer("t", 0, "large")));
        assertThat(dryRun(new Payload.Tick())).isNull();
    }

    @Override
    public void followLeadership() {}

    @Override
    public void append(long term, List<Payload> payloads) {}

    @Override
    public void deliver(Attempt attempt) {
        started.add(attempt);
    }

    @Override
    public void abandon(Attempt attempt) {}

    @Override
    public void copy(Supplier<DryRunCopy> job) {
        copy = job.get();
    }

    @Override
    public void dryRunEnded(DryRun.Result ended) {
        result = ended;
    }

    @Override
    public void report(String sentence, Throwable cause) {
        reports.add(sentence);
    }
}
