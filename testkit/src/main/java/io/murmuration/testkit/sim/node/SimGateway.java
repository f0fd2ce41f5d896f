package io.murmuration.testkit.sim.node;

import io.murmuration.GroupSettings;
import io.murmuration.RemoteClient;
import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.MachineActivity;
import io.murmuration.actor.StatusPart;
import io.murmuration.actor.StatusReplies;
import io.murmuration.actor.Wire;
import io.murmuration.actor.gateway.DeletionProgress;
import io.murmuration.actor.gateway.GatewayDriver;
import io.murmuration.actor.gateway.GatewayHandle;
import io.murmuration.actor.gateway.GatewayPort;
import io.murmuration.actor.gateway.GatewayRemoteClient;
import io.murmuration.actor.gateway.GatewayReplica;
import io.murmuration.actor.gateway.QueryEvaluator;
import io.murmuration.actor.gateway.RequestSubmitter;
import io.murmuration.actor.memory.MemoryUse;
import io.murmuration.actor.metrics.GroupRecorder;
import io.murmuration.actor.wait.WaitBudget;
import io.murmuration.core.apply.Machine;
import io.murmuration.core.client.ClientSettings;
import io.murmuration.core.client.Effect;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.table.TableFailed;
import io.murmuration.machine.StateMachine;
import io.murmuration.testkit.sim.model.SimGroup;
import io.murmuration.testkit.sim.profile.FaultProfile;
import io.murmuration.testkit.sim.profile.SimRandom;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Runs the {@link GatewayDriver} of one node. It outlives the replica. Not thread-safe. */
final class SimGateway extends SimActor implements GatewayDriver.Host, GatewayPort {
    private static final GroupRecorder NO_METRICS = GroupRecorder.disabled();

    private final GroupSettings settings;
    private final GatewayHandle handle;
    private final GatewayDriver driver;
    private final MachineActivity activity = new MachineActivity(this::nanos);
    /** Null if an application has started the group, and makes its own calls. */
    private final @Nullable SimCaller caller;

    private boolean closed;
    private boolean stopped;
    private boolean receiving;

    /** {@code groupStart} is null if the group starts with the process. */
    SimGateway(SimNode node, @Nullable GroupStart groupStart, SimRandom random) {
        super(node, ActorKind.GATEWAY);
        SimGroup group = node.group();
        CompletableFuture<String> ended = new CompletableFuture<>();
        AtomicBoolean leads = new AtomicBoolean();
        this.settings = settings(node, groupStart);
        this.handle = new GatewayHandle(
                this,
                ended,
                leads::get,
                new DeletionProgress(),
                NO_METRICS,
                node.host().memory().node());
        this.caller = groupStart == null ? new SimCaller(node, handle, settings) : null;
        ClientSettings client = new ClientSettings(
                group.name(),
                node.name(),
                settings.initialMembers(),
                group.electionTimeout(),
                settings.gatewayBytesMax(),
                node.environment().limits().machine().sessions().idle(),
                node.host().batching().member(() -> tell(new GatewayMessage.Flush())));
        boolean hasReplica = groupStart == null || groupStart.kind() != GroupStart.Kind.CLIENT;
        GatewayDriver.Context context = new GatewayDriver.Context(
                settings,
                client,
                group.codec(),
                hasReplica ? new QueryEvaluator(group.name(), node.environment().machine(node)) : null,
                Integer.MAX_VALUE,
                caller == null
                        ? node.environment().waitBudget(node)
                        : new WaitBudget(group.hasFeed() ? 100 : 0, 1 << 20, 1, new AtomicInteger()),
                handle.memory(),
                caller == null ? node::complete : caller,
                random,
                ended,
                leads);
        this.driver = new GatewayDriver(context, this, this);
    }

    /** A Gateway ignores the settings of the log, the snapshots and the election. */
    private static GroupSettings settings(SimNode node, @Nullable GroupStart groupStart) {
        long bytesMax = node.environment().limits().gatewayBytesMax();
        long ignored = 1 << 20;
        return new GroupSettings(
                node.name(),
                groupStart == null ? node.group().initialMembers() : groupStart.initialMembers(),
                groupStart == null || groupStart.kind() != GroupStart.Kind.JOIN,
                false,
                node.group().electionTimeout(),
                Duration.ofSeconds(5),
                (int) Math.min(bytesMax, 128 << 10),
                ignored,
                0,
                ignored / 2,
                ignored,
                bytesMax,
                0,
                "",
                "",
                "",
                0,
                OptionalInt.empty(),
                FeatureLevel.LATEST,
                List.of(),
                false,
                List.of());
    }

    <S> GatewayReplica<S> replica(StateMachine<S> machine) {
        SimGroup group = node.group();
        return new GatewayReplica<>(group.name(), handle, machine, group.codec(), settings, node::complete);
    }

    RemoteClient client(StateMachine<?> machine) {
        SimGroup group = node.group();
        RequestSubmitter submitter =
                new RequestSubmitter(group.name(), handle, machine.commands(), group.codec(), settings, node::complete);
        return new GatewayRemoteClient(group.name(), submitter, settings, node.lookup()::members, machine);
    }

    void receive(Object message) {
        receiving = true;
        if (message instanceof Message.Asked asked) {
            long held = node.host().memoryChecker().held(MemoryUse.REQUESTS);
            Objects.requireNonNull(caller).submit(asked);
            node.host().memoryChecker().admitted(node, held);
        } else if (message instanceof Message.Verify verify) {
            Objects.requireNonNull(caller).verify(verify);
        } else if (message instanceof Message.StartPurge purge) {
            Objects.requireNonNull(caller).purge(purge);
        } else if (message instanceof Message.ReplicaUp up) {
            if (!stopped) {
                driver.replicaUp(up.group(), activity);
            }
        } else {
            drive((GatewayMessage) message);
        }
        resumeCaller();
        receiving = false;
    }

    private void drive(GatewayMessage message) {
        if (stopped) {
            return;
        }
        Machine<?> machine = node.machine();
        if (machine != null) {
            activity.waits(MachineActivity.Kind.IDLE, machine.applied().index(), 0);
        }
        driver.receive(message);
        if (message instanceof GatewayMessage.Close close) {
            closed = true;
            stopped = close.ends();
            if (stopped) {
                driver.stop();
            }
        }
    }

    private void resumeCaller() {
        if (caller != null) {
            caller.resume();
        }
    }

    /** Whether it fails every request. */
    boolean closed() {
        return closed;
    }

    /** The process has died. */
    void died() {
        stopped = true;
        if (caller != null) {
            caller.died();
        }
    }

    /** A {@code SimCall} has already waited in the mailbox, as a {@link Message.Asked}. */
    @Override
    public void tell(GatewayMessage message) {
        if (caller != null && receiving && message instanceof GatewayMessage.Mail) {
            caller.execute(() -> drive(message));
        } else if (!stopped) {
            node.post(ActorKind.CALLER, ActorKind.GATEWAY, message);
        }
    }

    @Override
    public Future<?> schedule(Runnable task, long delayNanos) {
        CompletableFuture<?> timer = new CompletableFuture<>();
        // Time must pass, even on a clock that runs slow.
        long delay = Math.max(delayNanos, 10 * FaultProfile.MICRO);
        node.environment().postLater(node, ActorKind.CALLER, delay, new GatewayMessage.Task("timer", () -> {
            if (timer.complete(null)) {
                task.run();
                resumeCaller();
            }
        }));
        return timer;
    }

    @Override
    public void postLater(long delayNanos, GatewayMessage.Task task) {
        node.environment().postLater(node, ActorKind.GATEWAY, delayNanos, task);
    }

    @Override
    public void beforeAnswer(Effect.Answer answer) {
        if (caller != null) {
            caller.beforeAnswer(answer);
        }
    }

    @Override
    public void afterAnswer() {
        if (caller != null) {
            caller.afterAnswer();
        }
    }

    @Override
    public void readThrew(Throwable thrown) {
        // As in production, a read is repeated after the replica has stopped. It does not stop for a closed table.
        Throwable cause = thrown.getSuppressed().length == 1 ? thrown.getSuppressed()[0] : thrown;
        if (!(cause instanceof TableFailed disk) || disk.kind() == TableFailed.Kind.CLOSED) {
            throw new FailedCheck(thrown);
        }
    }

    @Override
    public void collectStatus(StatusReplies replies, CompletableFuture<StatusReplies> answer) {
        StatusReplies all = replies;
        for (StatusPart part : node.statusParts()) {
            all = all.with(part);
        }
        answer.complete(all);
    }

    /** Simulated nodes have no addresses. */
    @Override
    public void introduce(String other, Wire wire) {}

    @Override
    public void learnAddress(String other, String address) {}
}
