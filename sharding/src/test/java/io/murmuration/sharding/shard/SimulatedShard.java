package io.murmuration.sharding.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.Delivery;
import io.murmuration.EffectHandler;
import io.murmuration.Group;
import io.murmuration.NotAppliedException;
import io.murmuration.core.apply.Blueprint;
import io.murmuration.core.apply.Effect;
import io.murmuration.core.apply.Image;
import io.murmuration.core.apply.LogTime;
import io.murmuration.core.apply.Machine;
import io.murmuration.core.apply.MachineSettings;
import io.murmuration.core.apply.Sessions;
import io.murmuration.core.apply.leader.DeliveryLimits;
import io.murmuration.core.apply.leader.DryRunCopy;
import io.murmuration.core.apply.leader.LeaderPort;
import io.murmuration.core.apply.leader.LeaderTasks;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.DryRun;
import io.murmuration.core.model.EncodedState;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Snapshot;
import io.murmuration.machine.Command;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * A shard's production Machine with its dry runs, deliveries and handler, and a follower that must agree with it.
 * Entries commit at once, at the time of the test's clock.
 */
final class SimulatedShard implements LeaderPort {
    private static final long MS = 1_000_000;
    private static final Members MEMBERS = Members.NONE.withFeatureLevel(FeatureLevel.LATEST);
    private static final Peer SELF = new Peer("n1", new UUID(0, 0));
    private static final MachineSettings SETTINGS = MachineSettings.DEFAULT.withSessions(
            new Sessions.Bounds(1, Sessions.BYTES_MAX, Duration.ofMillis(Long.MAX_VALUE)));

    private final Group<?> group;
    private final Codec codec;
    private final LongSupplier clock;
    private final List<Payload> appended = new ArrayList<>();
    private final List<Attempt> attempts = new ArrayList<>();
    private Machine<?> machine;
    private Machine<?> follower;
    private LeaderTasks tasks;
    private DryRunCopy copy;
    private DryRun.Result dryRun;
    private long term;
    private long sequence;

    record Backup(EntryId last, LogTime time, EncodedState state, ManagedState managed) {}

    SimulatedShard(Group<?> group, Codec codec, LongSupplier clock, UUID id) {
        this.group = group;
        this.codec = codec;
        this.clock = clock;
        EncodedState initial = codec.encodeState(group.machine().initial(), Long.MAX_VALUE);
        restore(new Backup(EntryId.NONE, LogTime.START, initial, ManagedState.EMPTY), id);
    }

    Backup backup() {
        return new Backup(
                machine.applied(),
                machine.time(),
                codec.encodeState(machine.state(), Long.MAX_VALUE),
                machine.managed());
    }

    void restore(Backup backup, UUID id) {
        Blueprint<?> blueprint = new Blueprint<>(group.name(), SELF, group.machine(), codec, SETTINGS).withId(id);
        Snapshot.Session session =
                new Snapshot.Session(1, new UUID(0, 0), "n1", 1, backup.time().elapsedMillis(), List.of());
        Supplier<Machine<?>> restored = () -> Machine.restored(
                blueprint,
                new Image<>(
                        backup.last(),
                        MEMBERS,
                        backup.time(),
                        blueprint.shape(),
                        0,
                        new Sessions.Table(List.of(session), List.of()),
                        codec.decodeState(backup.state()),
                        backup.managed()));
        machine = restored.get();
        follower = restored.get();
        elect();
    }

    /** Starts a new term, whose leader knows nothing of the attempts and completions that were not logged. */
    void elect() {
        if (tasks != null) {
            tasks.stop();
        }
        appended.clear();
        attempts.clear();
        tasks = new LeaderTasks(machine, new DeliveryLimits(500 * MS, 10 * MS, 200 * MS, 8), this);
        tasks.leads(++term);
        commit(entry(new Payload.NoOp()));
    }

    /** Applies a command, and fails like a client does. */
    @SuppressWarnings("unchecked") // the command declares its reply
    <R> CompletableFuture<R> ask(Command<R> command) {
        sequence++;
        Entry entry = entry(new Payload.Proposed(1, sequence, sequence, codec.encodeForLog(command)));
        if (group.machine().options().needsDryRun()) {
            tasks.dryRun(new DryRun(entry.index(), List.of(entry), true));
            runTasks();
            if (copy != null) {
                tasks.copied(copy);
                copy = null;
                runTasks();
            }
            entry = entry(dryRun.replaced().getOrDefault(entry.index(), entry.payload()));
        }
        Reply reply = commit(entry);
        if (reply instanceof Reply.Replied replied) {
            return CompletableFuture.completedFuture(replied.isVoid() ? null : (R) codec.decode(replied.value()));
        }
        return CompletableFuture.failedFuture(
                reply instanceof Reply.Aborted aborted && aborted.cause() == Reply.Aborted.Cause.BACKLOG_FULL
                        ? new NotAppliedException.Overloaded(aborted.why(), Duration.ZERO)
                        : new NotAppliedException.Rejected(reply.toString(), entry.index()));
    }

    /** Logs the completions, and starts the attempts that are due. */
    @SuppressWarnings("unchecked") // the tests emit only envelopes
    void step() throws Exception {
        runTasks();
        for (Payload payload : drain(appended)) {
            commit(entry(payload));
        }
        runTasks();
        LeaderTasks leader = tasks;
        for (Attempt attempt : drain(attempts)) {
            ManagedState.Effect effect = attempt.effect();
            Envelope<?> stored = (Envelope<?>) codec.decode(effect.value());
            Envelope<?> envelope = attempt.fill() > 0 ? stored.withSenderFill(attempt.fill()) : stored;
            var _ = ((EffectHandler<Object>) group.handlers().get(Envelope.class))
                    .handle(envelope, new Delivery(effect.id(), effect.key(), 0, Instant.EPOCH, 1))
                    .whenComplete((receipt, failure) -> {
                        if (failure == null) {
                            leader.delivered(attempt.id(), null);
                        } else {
                            leader.notDelivered(attempt.id(), "failed", failure.getCause(), clock.getAsLong() * MS);
                        }
                    });
        }
    }

    ShardState<?> state() {
        return (ShardState<?>) machine.state();
    }

    int backlog() {
        return machine.managed().effects().size();
    }

    List<Envelope<?>> outbox() {
        return outbox(machine.managed());
    }

    List<Envelope<?>> outbox(ManagedState managed) {
        return managed.effects().stream()
                .<Envelope<?>>map(effect -> (Envelope<?>) codec.decode(effect.value()))
                .toList();
    }

    /** Makes the comparisons of divergence detection and of {@code verify}. */
    void assertFollowerAgrees() {
        assertThat(follower.chain()).isEqualTo(machine.chain());
        assertThat(follower.managed()).isEqualTo(machine.managed());
        assertThat(codec.hashState(follower.state(), () -> false))
                .isEqualTo(codec.hashState(machine.state(), () -> false));
    }

    private static <T> List<T> drain(List<T> list) {
        List<T> all = List.copyOf(list);
        list.clear();
        return all;
    }

    private void runTasks() {
        tasks.step(clock.getAsLong() * MS, clock.getAsLong());
    }

    private Entry entry(Payload payload) {
        return new Entry(new EntryId(machine.applied().index() + 1, term), clock.getAsLong(), payload);
    }

    private Reply commit(Entry entry) {
        follower.committed(List.of(entry), false);
        Reply reply = null;
        for (Effect effect : machine.committed(List.of(entry), true)) {
            if (effect instanceof Effect.Stop stop) {
                throw stop.cause();
            }
            if (effect instanceof Effect.Answer answer && answer.message() instanceof ClientRpc.Outcomes answered) {
                reply = answered.outcomes().get(0).reply();
            }
        }
        return reply;
    }

    @Override
    public void followLeadership() {}

    @Override
    public void append(long inTerm, List<Payload> payloads) {
        appended.addAll(payloads);
    }

    @Override
    public void deliver(Attempt attempt) {
        attempts.add(attempt);
    }

    @Override
    public void abandon(Attempt attempt) {}

    @Override
    public void copy(Supplier<DryRunCopy> job) {
        copy = job.get();
    }

    @Override
    public void dryRunEnded(DryRun.Result result) {
        dryRun = result;
    }

    @Override
    public void report(String sentence, Throwable cause) {}
}
