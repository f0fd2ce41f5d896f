package io.murmuration.actor.group;

import io.murmuration.Group;
import io.murmuration.GroupSettings;
import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.ReplicaRefs;
import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.actor.StoreMessage;
import io.murmuration.actor.Wire;
import io.murmuration.actor.dispatch.FatalErrorGuard;
import io.murmuration.actor.gateway.DeletionProgress;
import io.murmuration.actor.gateway.Gateway;
import io.murmuration.actor.gateway.GatewayHandle;
import io.murmuration.actor.gateway.QueryEvaluator;
import io.murmuration.actor.replica.NodeMemoryBudget;
import io.murmuration.actor.replica.ReplicaContext;
import io.murmuration.actor.replica.SnapshotCoder;
import io.murmuration.actor.replica.SnapshotsActor;
import io.murmuration.actor.replica.StoreActor;
import io.murmuration.actor.transport.InboundRoutes;
import io.murmuration.actor.transport.OutboundRoutes;
import io.murmuration.core.apply.Diverged;
import io.murmuration.core.founding.Founding;
import io.murmuration.core.founding.HaltedReplica;
import io.murmuration.core.founding.PeerMonitor;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.ForkDetected;
import io.murmuration.core.model.FoundingRpc;
import io.murmuration.core.model.Halt;
import io.murmuration.core.model.InvariantViolation;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.StoreRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;

/**
 * The life of one replica: its Store is read, its group founded or found, then Election, Log and Machine run. They live
 * and die together (F5): when one fails, all stop, and after a pause the replica starts anew from its Store, unless
 * {@link RestartPolicy} says that this cannot help. The Gateway outlives them.
 */
public final class GroupActor<S> {
    /** An in-place restart waits for the old Store's writes in flight; beyond this it gives up loudly. */
    private static final Duration STOP_LIMIT = Duration.ofSeconds(60);

    private final ActorContext<GroupMessage> context;
    private final TimerScheduler<GroupMessage> timers;
    private final Group<S> group;
    private final GroupSettings settings;
    private final Codec codec;
    private final OutboundRoutes routes;
    private final ActorRef<GatewayMessage> gateway;
    private final CompletableFuture<String> gatewayStopped = new CompletableFuture<>();
    private final InboundRoutes inbound;
    private final DeduplicatingLogger logger;

    private final RestartBackoff backoff = new RestartBackoff();
    private final AtomicInteger featureLevel = new AtomicInteger(FeatureLevel.BASE);
    /** Whether the next replica is not to trust what it holds, and takes another member's state. */
    private boolean anew;

    private final DeletionProgress deletion;
    private StartMode mode;

    /** Why the next replica must halt, until its journal says so. */
    private @Nullable Halt pendingHalt;

    private GroupActor(
            ActorContext<GroupMessage> context,
            TimerScheduler<GroupMessage> timers,
            Group<S> group,
            GroupSettings settings,
            Codec codec,
            OutboundRoutes routes,
            InboundRoutes inbound,
            StartMode mode,
            DeletionProgress deletion) {
        this.mode = mode;
        this.deletion = deletion;
        this.context = context;
        this.timers = timers;
        this.group = group;
        this.settings = settings;
        this.codec = codec;
        this.routes = routes;
        QueryEvaluator evaluator = new QueryEvaluator(group.name(), group.machine());
        this.gateway = context.spawn(
                Gateway.create(group.name(), settings, codec, routes, context.getSelf(), evaluator, gatewayStopped),
                "gateway",
                DispatcherSelector.sameAsParent());
        this.inbound = inbound;
        inbound.open(context.getSelf(), gateway);
        this.logger = new DeduplicatingLogger(context.getLog(), group.name() + "/" + settings.node());
        context.watch(gateway);
    }

    /** The GroupActor of a group. It starts the Gateway first, and says so. */
    public static <S> Behavior<GroupMessage> create(
            Group<S> group,
            GroupSettings settings,
            Codec codec,
            OutboundRoutes routes,
            InboundRoutes inbound,
            StartMode mode,
            DeletionProgress deletion,
            CompletableFuture<GatewayHandle> started) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> {
            GroupActor<S> actor =
                    new GroupActor<>(context, timers, group, settings, codec, routes, inbound, mode, deletion);
            started.complete(new GatewayHandle(actor.gateway, actor.gatewayStopped, actor.featureLevel::get, deletion));
            return actor.begin();
        }));
    }

    private Behavior<GroupMessage> begin() {
        return new Life().recovering();
    }

    /** One run of the replica, from the reading of its Store to the end of its last actor. */
    private final class Life implements Founding.Port, ReplicaSpawner.Children {
        private final ActorRef<StoreMessage> store;
        private final List<ActorRef<?>> living = new ArrayList<>();
        private final long startedAt = System.nanoTime();
        private Recovered recovered = Recovered.NOTHING;
        private @Nullable Founding founding;
        private long writes;
        private boolean runs;
        private @Nullable ReplicaContext joined;
        private @Nullable ActorRef<SnapshotsMessage> snapshots;
        private @Nullable ReplicaRefs refs;
        private boolean forGood;
        private @Nullable RecoveredState recoveredState;
        private @Nullable String staysDown;
        private boolean diverged;
        private @Nullable PeerShell peers;
        private Members members = Members.NONE;
        private boolean resuming;
        /** The index at which the group was deleted, or 0. */
        private long deletedAt;

        private StoreRecord.@Nullable Erased tombstone;
        private final BootstrapReporter reporter = new BootstrapReporter(gateway, logger, routes);

        Life() {
            store = StoreActor.spawn(context, group.name(), settings);
            living.add(store);
            context.watch(store);
        }

        Behavior<GroupMessage> recovering() {
            gateway.tell(new GatewayMessage.ReplicaDown("recovering", "The journal of this replica is being read."));
            return Behaviors.receive(GroupMessage.class)
                    .onMessage(StoreMessage.Loaded.class, this::loaded)
                    .onMessage(GroupMessage.Reseed.class, this::reseedLater)
                    .onMessage(StoreMessage.Failed.class, failed -> fail(failed.why(), failed.cause()))
                    .onMessage(GroupMessage.Stop.class, stop -> finish())
                    .onSignal(Terminated.class, this::ended)
                    .build();
        }

        private Behavior<GroupMessage> loaded(StoreMessage.Loaded loaded) {
            recovered = loaded.recovered();
            tombstone = recovered.metadata().erased();
            if (tombstone != null && mode.findsDeleted(recovered)) {
                return deleted(tombstone.deletedAt());
            }
            String refusal = mode.refusal(settings, recovered);
            if (refusal != null) {
                return refuse(refusal);
            }
            mode = new StartMode(mode.create(), false);
            Founding core = new Founding(
                    settings.node(),
                    settings.founders(),
                    mode.mayFound(settings, recovered),
                    recovered.incarnation(),
                    UUID.randomUUID(),
                    UUID.randomUUID());
            founding = core;
            core.contacts(routes.nodes());
            perform(core.start(recovered));
            keepTicking();
            return active(core);
        }

        private Behavior<GroupMessage> active(Founding core) {
            return Behaviors.receive(GroupMessage.class)
                    .onMessage(Wire.class, wire -> on(core, wire))
                    .onMessage(StoreMessage.Written.class, written -> written(core))
                    .onMessage(SnapshotsMessage.Replaced.class, replaced -> {
                        anew = false;
                        return Behaviors.same();
                    })
                    .onMessage(SnapshotsMessage.Stored.class, this::stored)
                    .onMessage(SnapshotsMessage.Failed.class, failed -> fail(failed.why(), failed.cause()))
                    .onMessage(GroupMessage.Reseed.class, this::reseed)
                    .onMessage(GroupMessage.AskAgain.class, again -> askAgain(core))
                    .onMessage(GroupMessage.Identify.class, asked -> perform(core.identify(asked.node())))
                    .onMessage(GroupMessage.Invite.class, asked -> perform(core.invite(asked.peer())))
                    .onMessage(GroupMessage.MembersAre.class, are -> membersAre(core, are.members()))
                    .onMessage(GroupMessage.LevelIs.class, news -> {
                        featureLevel.set(news.level());
                        return monitor(each -> each.levelIs(news.level()));
                    })
                    .onMessage(GroupMessage.LeaderKnown.class, news -> {
                        mode = news.known() ? mode.joined() : mode;
                        return monitor(each -> each.leaderKnown(news.known(), System.nanoTime()));
                    })
                    .onMessage(
                            GroupMessage.OtherGroup.class,
                            news -> monitor(each -> each.heardOtherGroup(news.node(), System.nanoTime())))
                    .onMessage(GroupMessage.MustHalt.class, this::mustHalt)
                    .onMessage(GroupMessage.Deleted.class, news -> deleted(news.index()))
                    .onMessage(StoreMessage.Failed.class, failed -> fail(failed.why(), failed.cause()))
                    .onMessage(GroupMessage.Stop.class, this::leave)
                    .onSignal(Terminated.class, this::ended)
                    .build();
        }

        private Behavior<GroupMessage> on(Founding core, Wire wire) {
            if (!(wire.body() instanceof FoundingRpc rpc)) {
                return Behaviors.same();
            }
            Wire gone =
                    rpc instanceof FoundingRpc.Deleted ? null : TombstoneActor.answer(tombstone, wire, settings.node());
            if (gone != null) {
                routes.group(wire.from().node()).tell(gone);
                return Behaviors.same();
            }
            boolean foreign = runs && wire.group() != null && !wire.group().equals(recovered.group());
            boolean asks = rpc instanceof FoundingRpc.AreYouEmpty;
            if ((asks || !foreign) && (peers == null || peers.answers(wire))) {
                perform(core.on(wire.from().node(), rpc));
            }
            if (!foreign) {
                reporter.heard(core, wire.from(), rpc, runs);
            }
            if (refs != null && !(foreign && asks)) {
                refs.heard(core, wire.from(), rpc);
            }
            if (peers != null) {
                peers.on(wire, rpc);
            }
            return keepTicking();
        }

        private Behavior<GroupMessage> membersAre(Founding core, Members current) {
            members = current;
            logger.tell(StartMode.risk(settings, current), true);
            reporter.membersAre(core, current);
            return monitor(each -> each.membersAre(current));
        }

        private Behavior<GroupMessage> monitor(Consumer<PeerMonitor> news) {
            if (peers != null) {
                peers.tell(news);
            }
            return keepTicking();
        }

        /** An idle group has no timer here. */
        private Behavior<GroupMessage> keepTicking() {
            if (runs && (peers == null || !peers.needsTicks())) {
                timers.cancel(GroupMessage.AskAgain.class);
            } else if (!timers.isTimerActive(GroupMessage.AskAgain.class)) {
                timers.startTimerWithFixedDelay(
                        GroupMessage.AskAgain.class,
                        new GroupMessage.AskAgain(),
                        settings.electionTimeout().dividedBy(2));
            }
            return Behaviors.same();
        }

        private Behavior<GroupMessage> askAgain(Founding core) {
            if (!runs) {
                reporter.tellObstacle(core, runs);
                core.contacts(routes.nodes());
                perform(core.tick());
            } else if (peers != null) {
                peers.tick();
            }
            return keepTicking();
        }

        private Behavior<GroupMessage> perform(List<Founding.Effect> effects) {
            effects.forEach(effect -> effect.to(this));
            return Behaviors.same();
        }

        @Override
        public void persist(StoreRecord record) {
            store.tell(new StoreMessage.Write(StoreMessage.Owner.GROUP, ++writes, List.of(record)));
        }

        @Override
        public void send(String node, FoundingRpc rpc) {
            Peer self = Objects.requireNonNull(founding, "founding has begun").self();
            routes.group(node).tell(new Wire(recovered.group(), self, rpc));
        }

        @Override
        public void join(UUID id, Peer self, Members initial) {
            runs = true;
            if (recovered.group() == null) {
                recovered = new Recovered(
                        self.incarnation(), id, recovered.ballot(), recovered.base(), initial, recovered.entries());
                mode = mode.joined();
                context.getLog()
                        .info("[{}/{}] group founded id={} members={}", group.name(), self, id, initial.voters());
            }
            Recovered lean = recovered.withoutEntries();
            joined = new ReplicaContext(
                    group.name(), id, self, settings, lean, NodeMemoryBudget.of(context.getSystem()), routes);
            SnapshotCoder coder = SnapshotCoder.of(joined, codec);
            ActorRef<SnapshotsMessage> opened = SnapshotsActor.spawn(context, "snapshots-behind", joined, coder);
            context.watch(opened);
            living.add(opened);
            snapshots = opened;
            opened.tell(
                    anew
                            ? new SnapshotsMessage.Distrust(context.getSelf())
                            : new SnapshotsMessage.LoadNewest(context.getSelf()));
        }

        private Behavior<GroupMessage> stored(SnapshotsMessage.Stored stored) {
            RecoveredState found;
            try {
                found = RecoveredState.of(recovered, stored, anew);
            } catch (InvariantViolation mixed) {
                return fail(String.valueOf(mixed.getMessage()), mixed);
            }
            logger.tell(found.notice(stored), true);
            if (found.point().records().isEmpty()) {
                run(found);
            } else {
                recoveredState = found;
                store.tell(new StoreMessage.Write(
                        StoreMessage.Owner.GROUP, ++writes, found.point().records()));
            }
            return Behaviors.same();
        }

        private Behavior<GroupMessage> written(Founding core) {
            RecoveredState adopted = recoveredState;
            if (adopted != null) {
                recoveredState = null;
                run(adopted);
                return Behaviors.same();
            }
            if (resuming) {
                return stop("An operator has chosen the history of this replica.");
            }
            return perform(core.written());
        }

        private void run(RecoveredState from) {
            Recovered journal = from.point().recovered();
            recovered = journal.withoutEntries();
            PeerShell shell = new PeerShell(Objects.requireNonNull(joined), context.getSelf(), gateway, logger);
            peers = shell;
            Halt halt = journal.metadata().halt() != null ? journal.metadata().halt() : pendingHalt;
            if (halt != null && halts(shell, shell.prepareHalt(from.point(), halt))) {
                keepTicking();
                return;
            }
            ActorRef<SnapshotsMessage> opened = Objects.requireNonNull(snapshots);
            refs = new ReplicaSpawner(group.machine(), codec, store, opened, gateway, context.getSelf(), inbound)
                    .perform(Objects.requireNonNull(joined), from, this);
            shell.monitor(journal, refs.log());
            keepTicking();
        }

        /** Returns false if an operator has lifted a halt that has left no trace in the journal. */
        private boolean halts(PeerShell shell, HaltedReplica halted) {
            boolean lifted = halted.mayResume() && settings.keptHistories().contains(halted.token());
            List<StoreRecord> records =
                    lifted ? halted.resume(System.nanoTime(), System.currentTimeMillis()) : halted.records();
            if (!records.isEmpty()) {
                store.tell(new StoreMessage.Write(StoreMessage.Owner.GROUP, ++writes, records));
            }
            if (!lifted) {
                shell.stayHalted(halted);
                return true;
            }
            logger.tell(
                    "This replica runs again on its own history (murmuration.keep-history = " + halted.token() + ").",
                    true);
            pendingHalt = null;
            resuming = !records.isEmpty();
            return resuming;
        }

        private Behavior<GroupMessage> mustHalt(GroupMessage.MustHalt news) {
            if (refs == null) {
                return Behaviors.same();
            }
            pendingHalt = news.halt();
            return stop("This replica halts and keeps its data.");
        }

        private Behavior<GroupMessage> refuse(String why) {
            context.getLog().error("[{}/{}] {}", group.name(), settings.node(), why);
            staysDown = why;
            gateway.tell(new GatewayMessage.Close(why, false));
            return stop(why);
        }

        /** The other members may not have heard of the commit, and this node will not tell them in its log. */
        private Behavior<GroupMessage> deleted(long index) {
            UUID id = recovered.group();
            if (id != null) {
                members.everyone()
                        .map(Peer::node)
                        .filter(node -> !node.equals(settings.node()))
                        .forEach(node -> send(node, new FoundingRpc.Deleted(id, index)));
            }
            deletedAt = index;
            String why = DeletionProgress.sentence(group.name());
            context.getLog().info("[{}/{}] {}", group.name(), settings.node(), why);
            if (!mode.create()) {
                deletion.committed().complete(null);
                gateway.tell(new GatewayMessage.Close(why, false));
            }
            return stop(why);
        }

        private Behavior<GroupMessage> erasing() {
            ActorRef<Void> eraser =
                    ReplicaEraser.spawn(context, group.name(), settings, new ReplicaEraser.Reason(deletedAt, true));
            return Behaviors.receive(GroupMessage.class)
                    .onMessage(GroupMessage.Stop.class, stop -> {
                        forGood = true;
                        return Behaviors.same();
                    })
                    .onMessage(GroupMessage.Erased.class, erased -> {
                        context.unwatch(eraser);
                        return erased(erased.failure());
                    })
                    .build();
        }

        private Behavior<GroupMessage> erased(@Nullable Throwable failure) {
            if (failure != null) {
                context.getLog()
                        .error(
                                "[{}/{}] data of the deleted group remains until it is started again",
                                group.name(),
                                settings.node(),
                                failure);
            }
            if (mode.create()) {
                pendingHalt = null;
                featureLevel.set(FeatureLevel.BASE);
                return forGood ? GracefulShutdown.end(gateway, ending()) : pausing();
            }
            var unused = failure == null
                    ? deletion.erased().complete(null)
                    : deletion.erased().completeExceptionally(failure);
            return forGood ? GracefulShutdown.end(gateway, ending()) : down();
        }

        @Override
        public <M> ActorRef<M> child(Behavior<M> behavior, String name, DispatcherSelector dispatcher) {
            ActorRef<M> child = context.spawn(FatalErrorGuard.of(behavior), name, dispatcher);
            context.watch(child);
            living.add(child);
            return child;
        }

        private Behavior<GroupMessage> leave(GroupMessage.Stop asked) {
            timers.cancel(GroupMessage.AskAgain.class);
            return GracefulShutdown.of(
                    context.getSelf(), refs, settings.electionTimeout(), timers, this::finish, child -> {
                        gone(child);
                        return finish();
                    });
        }

        private void gone(Terminated child) {
            RestartPolicy.requireGateway(group.name(), gateway, child);
            living.removeIf(ref -> ref.equals(child.getRef()));
        }

        private Behavior<GroupMessage> finish() {
            forGood = true;
            close();
            return stop("This node is being stopped.");
        }

        private void close() {
            gateway.tell(new GatewayMessage.Close(ending(), false));
        }

        private String ending() {
            return deletion.committed().isDone()
                    ? DeletionProgress.sentence(group.name())
                    : "The group " + group.name() + " is being stopped on this node.";
        }

        private Behavior<GroupMessage> ended(Terminated child) {
            gone(child);
            String name = child.getRef().path().name();
            return child instanceof ChildFailed failed
                    ? fail(RestartPolicy.words(name, failed.cause()), failed.cause())
                    : fail(name + " ended although it should not.", null);
        }

        private Behavior<GroupMessage> fail(String what, @Nullable Throwable cause) {
            staysDown = RestartPolicy.staysDown(cause);
            String reason = staysDown == null ? what : what + " " + staysDown;
            context.getLog().error("[{}/{}] replica stops ({})", group.name(), settings.node(), reason);
            diverged = cause instanceof Diverged;
            if (cause instanceof ForkDetected detected) {
                pendingHalt = detected.fork();
            }
            if (staysDown != null && !diverged) {
                gateway.tell(new GatewayMessage.Close(reason, false));
            }
            return stop(reason);
        }

        /** Its state is not to be trusted: another member's is taken. One that contradicts itself stays down. */
        private Behavior<GroupMessage> reseed(GroupMessage.Reseed asked) {
            if (deletedAt > 0 || pendingHalt != null || recovered.metadata().halt() != null) {
                return Behaviors.same();
            }
            anew = true;
            if (!living.isEmpty()) {
                return stop("This replica distrusts its state and takes another member's.");
            }
            if (staysDown != null && !diverged) {
                return Behaviors.same();
            }
            timers.cancelAll();
            return begin();
        }

        private Behavior<GroupMessage> reseedLater(GroupMessage.Reseed asked) {
            anew = true;
            return Behaviors.same();
        }

        private Behavior<GroupMessage> stop(String reason) {
            gateway.tell(new GatewayMessage.ReplicaDown("stopped", reason));
            timers.cancel(GroupMessage.AskAgain.class);
            inbound.close();
            living.stream().filter(child -> !child.equals(store)).forEach(child -> context.stop(child));
            store.tell(new StoreMessage.Finish());
            timers.startSingleTimer(new GroupMessage.StillStopping(), STOP_LIMIT);
            return stopping();
        }

        private Behavior<GroupMessage> stopping() {
            if (living.isEmpty()) {
                timers.cancelAll();
                if (deletedAt > 0) {
                    return erasing();
                }
                if (forGood) {
                    return GracefulShutdown.end(gateway, ending());
                }
                return staysDown == null || (diverged && anew) ? pausing() : down();
            }
            return Behaviors.receive(GroupMessage.class)
                    .onMessage(GroupMessage.Stop.class, stop -> {
                        forGood = true;
                        close();
                        return Behaviors.same();
                    })
                    .onMessage(GroupMessage.Reseed.class, this::reseedLater)
                    .onMessage(GroupMessage.StillStopping.class, late -> {
                        String why = RestartPolicy.stuck(group.name(), STOP_LIMIT, living);
                        routes.stuck(why);
                        throw new IllegalStateException(why);
                    })
                    .onSignal(Terminated.class, child -> {
                        gone(child);
                        return stopping();
                    })
                    .build();
        }

        private Behavior<GroupMessage> pausing() {
            timers.startSingleTimer(new GroupMessage.StartAnew(), backoff.next(System.nanoTime() - startedAt));
            return down();
        }

        /** Until the pause is over, if there is one; else until the node is stopped. */
        private Behavior<GroupMessage> down() {
            return Behaviors.receive(GroupMessage.class)
                    .onMessage(GroupMessage.StartAnew.class, again -> begin())
                    .onMessage(GroupMessage.Reseed.class, this::reseed)
                    .onMessage(GroupMessage.Stop.class, stop -> GracefulShutdown.end(gateway, ending()))
                    .onSignal(Terminated.class, child -> {
                        gone(child);
                        return Behaviors.same();
                    })
                    .build();
        }
    }
}
