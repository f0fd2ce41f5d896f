package io.murmuration.actor.driver;

import io.murmuration.DeliverySettings;
import io.murmuration.NotAppliedException;
import io.murmuration.actor.LogMessage;
import io.murmuration.actor.MachineMessage;
import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.Effect;
import io.murmuration.core.apply.HeapQuota;
import io.murmuration.core.apply.Machine;
import io.murmuration.core.apply.ManagedTables;
import io.murmuration.core.apply.leader.DryRunCopy;
import io.murmuration.core.apply.leader.LeaderCounts;
import io.murmuration.core.apply.leader.LeaderPort;
import io.murmuration.core.apply.leader.LeaderPort.Attempt;
import io.murmuration.core.apply.leader.LeaderTasks;
import io.murmuration.core.apply.leader.ManagedView;
import io.murmuration.core.apply.leader.UnreadableValues;
import io.murmuration.core.model.DryRun;
import io.murmuration.core.model.MachineRpc;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.text.Printable;
import io.murmuration.core.model.text.Remedy;
import io.murmuration.core.model.time.Deadline;
import io.murmuration.core.model.time.PeerClocks;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Passes messages to a Machine's {@link LeaderTasks}, and performs what they ask for. Not thread-safe. */
final class LeaderTasksDriver implements LeaderPort {
    private static final long REPORT_EVERY_NANOS = 1_000_000_000;
    private static final long WARN_EVERY_NANOS = 60_000_000_000L;
    private static final int HEADLINES_MAX = 32;

    private final ReplicaId replica;
    private final Machine<?> core;
    private final ReplicaHost host;
    private final Executor background;
    private final @Nullable EffectRunner effects;
    private final LeaderTasks tasks;
    private final WakeTimer timer;
    private final EntityScanDriver scan;
    private long reportAt = Deadline.NEVER;
    private long unreported;

    /** The time of the log, as last given to {@link PeerClocks}. */
    private long sharedMillis;

    /** When each recent headline may be logged again. */
    private final Map<String, Long> warnAt = new HashMap<>();

    LeaderTasksDriver(
            ReplicaId replica,
            Machine<?> core,
            ReplicaHost host,
            WakeTimer timer,
            Executor background,
            @Nullable EffectRunner effects,
            EntityScanDriver scan,
            HeapQuota room) {
        this.replica = replica;
        this.core = core;
        this.host = host;
        this.background = background;
        this.effects = effects;
        this.tasks = new LeaderTasks(
                core, effects == null ? EffectRunner.limitsOf(DeliverySettings.DEFAULT) : effects.limits(), this);
        this.timer = timer;
        this.scan = scan;
        tasks.limitData(room);
    }

    /** Handles one message, and returns the Machine's effects. Must be followed by {@link #step}. */
    List<Effect> receive(MachineMessage.ForLeader message) {
        if (message instanceof MachineMessage.RunDry m) {
            tasks.dryRun(m.request());
        } else if (message instanceof MachineMessage.EndDryRuns) {
            tasks.endDryRuns();
        } else if (message instanceof MachineMessage.Delivered m) {
            tasks.delivered(m.attempt(), m.result(), m.receiver(), m.givenUp());
        } else if (message instanceof MachineMessage.Wake) {
            timer.fired();
        } else if (message instanceof MachineMessage.NotDelivered m) {
            tasks.notDelivered(m.attempt(), m.error(), m.cause(), host.nanos());
        } else if (message instanceof MachineMessage.Leads m) {
            tasks.leads(m.term());
        } else if (message instanceof MachineMessage.NotAppended m) {
            tasks.refused(m.term(), m.payloads(), m.why(), host.nanos());
        } else if (message instanceof MachineMessage.Checked m) {
            warnOf(tasks.checked(m.result()));
        } else if (message instanceof MachineMessage.AskPending m) {
            answer(m);
        } else if (message instanceof MachineMessage.PermitDrops m) {
            m.answer().complete(tasks.permitDrops(m.permitted()));
        } else if (message instanceof MachineMessage.Copied m) {
            return tasks.copied(m.copy());
        } else {
            throw new IllegalArgumentException("The state machine cannot handle " + message + ".");
        }
        return List.of();
    }

    private void warnOf(UnreadableValues.Counts unreadable) {
        if (unreadable.total() > 0) {
            host.log().warn("[{} machine] {}", replica.label(), Remedy.named(unreadable.sentence(), replica.group()));
        }
    }

    private void answer(MachineMessage.AskPending ask) {
        CompletableFuture<MachineMessage.Pending> answer = ask.answer();
        if (!core.hasState()) {
            answer.completeExceptionally(new NotAppliedException.Closed(
                    "This replica is waiting for another member's snapshot. Ask another node."));
            return;
        }
        long millis = agreedMillis();
        ManagedTables tables = core.appliedState().managed();
        answer.complete(new MachineMessage.Pending(
                core.applied().index(),
                core.time().at(millis).elapsedMillis(),
                millis,
                tables.copy(),
                tables.areRows() ? ask.ofRows().apply(tables) : null,
                tasks.failing()));
    }

    void schemaReport(Peer member, MachineRpc.SchemaReport report) {
        tasks.schemaReport(member, report, host.nanos());
    }

    void declares(Peer member, MachineRpc.Declares message) {
        tasks.declares(member, message, host.nanos());
    }

    void stillFolding(Peer member, MachineRpc.StillFolding report) {
        tasks.stillFolding(member, report, host.nanos());
    }

    void retains(Peer member, MachineRpc.Retains report) {
        tasks.retains(member, report);
    }

    void keySpace(Peer member, long bytes) {
        tasks.keySpace(member, bytes);
    }

    void step() {
        long logged = core.time().clockMillis();
        if (Math.abs(logged - sharedMillis) > PeerClocks.TOLERANCE_MILLIS) {
            sharedMillis = logged;
            host.clocks().applied(replica.group(), logged, host.nanos());
        }
        if (tasks.isNeeded()) {
            tasks.step(host.nanos(), agreedMillis());
            timer.ensure(tasks.wakeAt());
        }
        if (effects != null) {
            effects.releaseUnclaimed();
        }
    }

    void stop() {
        tasks.stop();
        host.clocks().stopped(replica.group());
        sharedMillis = 0;
        if (effects != null) {
            effects.close();
        }
    }

    AppliedState<?> latest() {
        return tasks.latest();
    }

    LeaderCounts counts() {
        return tasks.counts();
    }

    ManagedView view() {
        long own = host.millis();
        long now = host.nanos();
        long agreed = host.clocks()
                .agreed(replica.group(), core.members(), replica.self().node(), own, now);
        return tasks.view(now, agreed).withClockError(Math.abs(own - agreed));
    }

    /** The time with which Log would stamp an entry now. */
    private long agreedMillis() {
        return replica.agreedMillis(host, core.members(), host.nanos());
    }

    @Override
    public void followLeadership() {
        host.toLog(new LogMessage.FollowLeadership());
    }

    @Override
    public void append(long term, List<Payload> payloads) {
        host.toLog(new LogMessage.Append(term, payloads));
    }

    @Override
    public boolean reserveHandler(String type) {
        return effects == null || effects.reserve(type, () -> host.toMachine(new MachineMessage.Wake()));
    }

    @Override
    public void deliver(Attempt attempt) {
        if (effects == null) {
            host.toMachine(new MachineMessage.NotDelivered(attempt.id(), "this replica has no handlers", null));
        } else {
            effects.start(attempt, host::toMachine);
        }
    }

    @Override
    public void abandon(Attempt attempt) {
        if (effects != null) {
            effects.abandon(attempt);
        }
    }

    @Override
    public void copy(Supplier<DryRunCopy> job) {
        background.execute(() -> host.toMachine(new MachineMessage.Copied(job.get())));
    }

    @Override
    public void dryRunEnded(DryRun.Result result) {
        host.toLog(new LogMessage.DryRunEnded(result));
    }

    @Override
    public void failedToRead(@Nullable String entity) {
        scan.failedToRead(entity);
    }

    @Override
    public void lacksClass(String failure) {
        scan.lacksClass(failure);
    }

    @Override
    public void tellMembers(MachineRpc message) {
        replica.sendToMachines(host, core.members(), message);
    }

    @Override
    public void warn(String sentence) {
        long now = host.nanos();
        int details = sentence.indexOf(" (");
        String headline = details < 0 ? sentence : sentence.substring(0, details);
        warnAt.values().removeIf(at -> Deadline.due(at, now));
        if (warnAt.size() < HEADLINES_MAX
                && warnAt.putIfAbsent(headline, Deadline.after(now, WARN_EVERY_NANOS)) == null) {
            host.log().warn("[{} machine] {}", replica.label(), Printable.of(sentence));
        }
    }

    @Override
    public void report(String sentence, @Nullable Throwable cause) {
        long now = host.nanos();
        if (reportAt != Deadline.NEVER && !Deadline.due(reportAt, now)) {
            unreported++;
            return;
        }
        reportAt = Deadline.after(now, REPORT_EVERY_NANOS);
        host.log()
                .warn(
                        "[{} machine] {}{}",
                        replica.label(),
                        Printable.of(Remedy.named(sentence, replica.group())),
                        unreported == 0 ? "" : " suppressed=" + unreported,
                        Printable.failure(cause));
        unreported = 0;
    }
}
