package io.murmuration.core.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.apply.leader.DeliveryLimits;
import io.murmuration.core.apply.leader.DryRunCopy;
import io.murmuration.core.apply.leader.LeaderPort;
import io.murmuration.core.apply.leader.LeaderTasks;
import io.murmuration.core.apply.leader.ManagedView;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.DryRun;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.request.SystemCommand;
import io.murmuration.core.model.time.Deadline;
import io.murmuration.machine.internal.HeldWork;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;

/** Leads a {@link Scripted} group: each entry passes a dry run and commits at once, and the test answers deliveries. */
final class ScriptedLeader implements LeaderPort {
    private static final long MS = 1_000_000;

    final Scripted group;
    final List<Attempt> running = new ArrayList<>();
    LeaderTasks tasks;

    /** What the next leader holds. */
    Set<HeldWork> held = Set.of();

    /** Whether entries are logged as they were requested, as for a state that cannot be copied. */
    boolean skipsDryRuns;

    /** Whether the leader's own entries wait in Log's queue. */
    boolean keepsRequests;

    private final List<Payload> appended = new ArrayList<>();
    private Supplier<DryRunCopy> copy;
    private DryRun.Result result;
    private boolean continues;
    private long now;

    ScriptedLeader(Scripted group) {
        this.group = group;
        elect();
    }

    /** Starts a new term, from a snapshot. */
    void elect() {
        group.restart();
        running.clear();
        continues = false;
        tasks = new LeaderTasks(
                group.machine, new DeliveryLimits(1_000 * MS, 100 * MS, 60_000 * MS, 4).holding(held), this);
        tasks.leads(++group.term);
        group.apply(new Payload.NoOp());
        settle();
    }

    Reply submit(Payload payload) {
        Reply reply = Till.outcomes(commit(List.of(payload))).get(0).reply();
        settle();
        return reply;
    }

    Reply intervene(SystemCommand.Kind kind, String target) {
        return submit(group.proposed(new SystemCommand(kind, target).encoded()));
    }

    /** Advances both clocks. */
    void after(long millis) {
        for (long end = now + millis * MS; now < end; ) {
            long next = Math.min(end, tasks.wakeAt() == Deadline.NEVER ? end : tasks.wakeAt());
            long step = Math.max(1, (next - now) / MS);
            now += step * MS;
            group.millis += step;
            settle();
        }
    }

    /** Completes the oldest attempt, and returns the text of its mail. */
    String deliver() {
        Attempt attempt = running.remove(0);
        tasks.delivered(attempt.id(), null);
        settle();
        return ((Scripted.Mail) Till.CODEC.decode(attempt.effect().value())).text();
    }

    void fail() {
        tasks.notDelivered(running.remove(0).id(), "refused", null, now);
        settle();
    }

    /** Ends the oldest attempt with a value that is no completion, and returns the id of its effect. */
    UUID returnInvalidResult() {
        Attempt attempt = running.remove(0);
        tasks.notDelivered(attempt.id(), "invalid", new InvalidResult("invalid"), now);
        settle();
        return attempt.effect().id();
    }

    /** Refuses the entries that wait, and appends later ones again. */
    void refuseRequests() {
        tasks.refused(group.term, List.copyOf(appended), "its queue is full", now);
        appended.clear();
        keepsRequests = false;
    }

    ManagedView view() {
        return tasks.view(now, group.millis);
    }

    void settle() {
        for (tasks.step(now, group.millis); !keepsRequests && !appended.isEmpty(); tasks.step(now, group.millis)) {
            List<Payload> payloads = List.copyOf(appended);
            assertThat(group.log.size()).as("entries").isLessThan(5_000);
            appended.clear();
            commit(payloads);
        }
    }

    private List<Effect> commit(List<Payload> payloads) {
        if (skipsDryRuns) {
            return group.apply(payloads.toArray(Payload[]::new));
        }
        List<Effect> effects = new ArrayList<>();
        for (int from = 0; from < payloads.size(); from += result.count()) {
            DryRun request = new DryRun(
                    1, group.next(payloads.subList(from, payloads.size()).toArray(Payload[]::new)), continues);
            continues = true;
            tasks.dryRun(request);
            tasks.step(now, group.millis);
            if (copy != null) {
                tasks.copied(copy.get());
                copy = null;
                tasks.step(now, group.millis);
            }
            effects.addAll(group.apply(request.entries().subList(0, result.count()).stream()
                    .map(entry -> result.replaced().getOrDefault(entry.index(), entry.payload()))
                    .toArray(Payload[]::new)));
        }
        return effects;
    }

    @Override
    public void followLeadership() {}

    @Override
    public void append(long term, List<Payload> payloads) {
        appended.addAll(payloads);
    }

    @Override
    public void deliver(Attempt attempt) {
        running.add(attempt);
    }

    @Override
    public void abandon(Attempt attempt) {
        running.removeIf(each -> each.id() == attempt.id());
    }

    @Override
    public void copy(Supplier<DryRunCopy> job) {
        copy = job;
    }

    @Override
    public void dryRunEnded(DryRun.Result ended) {
        result = ended;
    }

    @Override
    public void report(String sentence, Throwable cause) {}
}
