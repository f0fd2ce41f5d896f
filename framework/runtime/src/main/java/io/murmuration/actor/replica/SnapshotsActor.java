package io.murmuration.actor.replica;

import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.ReplicaRefs;
import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.actor.StatusPart;
import io.murmuration.actor.dispatch.BackgroundTasks;
import io.murmuration.actor.dispatch.FatalErrorGuard;
import io.murmuration.actor.driver.SnapshotsDriver;
import io.murmuration.actor.replica.SnapshotCoder.Bytes;
import io.murmuration.actor.replica.SnapshotCoder.Content;
import io.murmuration.actor.table.TableSnapshots;
import io.murmuration.actor.transport.ChunkSize;
import io.murmuration.core.apply.FoldFailed;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.InvariantViolation;
import io.murmuration.core.model.SnapshotRpc.Held;
import io.murmuration.core.model.SnapshotRpc.SnapshotId;
import io.murmuration.core.model.table.TableFailed;
import io.murmuration.core.model.time.LinkWindows;
import io.murmuration.core.snapshot.Effect;
import io.murmuration.core.snapshot.SnapshotSettings;
import io.murmuration.core.snapshot.Snapshots;
import io.murmuration.core.snapshot.SnapshotsView;
import io.murmuration.pekko.PluginClientActor;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.persistence.DeleteSnapshotFailure;
import org.apache.pekko.persistence.DeleteSnapshotSuccess;
import org.apache.pekko.persistence.DeleteSnapshotsFailure;
import org.apache.pekko.persistence.DeleteSnapshotsSuccess;
import org.apache.pekko.persistence.Recovery;
import org.apache.pekko.persistence.SaveSnapshotFailure;
import org.apache.pekko.persistence.SaveSnapshotSuccess;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.Option;

/**
 * Runs a replica's {@link SnapshotsDriver} (§7). It keeps snapshots in the Pekko snapshot store, as {@code byte[][]}
 * under their Raft index, and encodes and decodes them on a separate dispatcher.
 *
 * <p>It is a classic persistent actor with a typed reference: only a persistent actor can reach a snapshot store, and a
 * typed one stores snapshots under its own sequence numbers. It persists no events. It never restarts in place; after a
 * failure, it sends {@link SnapshotsMessage.Failed} to the group actor and stops.
 */
public final class SnapshotsActor {
    /** The dispatcher that encodes and decodes snapshots. */
    static final String DISPATCHER = "murmuration.snapshot-dispatcher";

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotsActor.class);
    private static final Duration LOAD_RETRY = Duration.ofSeconds(10);

    private final ReplicaContext context;
    private final SnapshotCoder coder;
    private final SnapshotSettings settings;
    private final ActorRef<GroupMessage> parent;

    private SnapshotsActor(
            ReplicaContext context, SnapshotCoder coder, SnapshotSettings settings, ActorRef<GroupMessage> parent) {
        this.context = context;
        this.coder = coder;
        this.settings = settings;
        this.parent = parent;
    }

    /**
     * Starts the actor as a child of the group actor, which may watch it. It expects
     * {@link SnapshotsMessage.LoadNewest} or {@link SnapshotsMessage.Distrust} first, then {@link ReplicaRefs}. Until
     * then it answers status requests and drops all other messages.
     *
     * @param coder encodes and decodes the Machine's image
     */
    public static ActorRef<SnapshotsMessage> spawn(
            ActorContext<GroupMessage> parent, String name, ReplicaContext replica, SnapshotCoder coder) {
        int chunk = ChunkSize.of(parent.getSystem().settings().config(), replica.group());
        SnapshotSettings settings =
                new SnapshotSettings(chunk, replica.settings().electionTimeout(), coder.bytesMax(), coder.table());
        SnapshotsActor actor = new SnapshotsActor(replica, coder, settings, parent.getSelf());
        Props props = Props.create(Persistent.class, actor::started)
                .withDispatcher(replica.settings().dispatcher());
        return Adapter.toTyped(Adapter.actorOf(parent, props, name));
    }

    private Persistent started() {
        try {
            return new Persistent();
        } catch (RuntimeException e) {
            throw failed("The snapshot plugin cannot be started. Check murmuration.snapshot-plugin.", e);
        }
    }

    private <E extends Throwable> E failed(String why, E cause) {
        if (!(cause instanceof FoldFailed)) {
            LOG.error("{} stops ({})", name(), why, cause);
        }
        parent.tell(new SnapshotsMessage.Failed(why, cause));
        return cause;
    }

    private String name() {
        return "[" + context.group() + "/" + context.self().node() + " snapshots]";
    }

    /** Completes a background task on this actor's thread. */
    private record Completion(Runnable action) {}

    /** An inner class, because its superclass reads the plugin ids in its constructor. */
    private final class Persistent extends PluginClientActor implements SnapshotsDriver.Storage {
        private final Executor threads = getContext()
                .getSystem()
                .dispatchers()
                .lookup(coder.table() == SnapshotSettings.Table.DISK ? NodeTables.IO_DISPATCHER : DISPATCHER);
        private final BackgroundTasks background =
                new BackgroundTasks(threads, action -> getSelf().tell(new Completion(action), getSelf()));
        private final BackupLeases leases =
                new BackupLeases(getContext().getSystem().scheduler(), threads);
        private final SnapshotLoads loads = new SnapshotLoads(this::load, this::retryLoad);
        private final FatalErrorGuard.Guard errorGuard = new FatalErrorGuard.Guard();
        private boolean loadRequested;
        private boolean storeKnown;
        private @Nullable Held newest;
        private @Nullable SnapshotsDriver driver;
        private @Nullable SnapshotWaiters waiters;
        /** During a reseed, the actor to notify once another node's snapshot has replaced the stored ones. */
        private @Nullable ActorRef<GroupMessage> reseedReplyTo;

        private long savingAt;
        private long deletedUpTo;
        /** Deletes the snapshots from before a reseed. It cannot recognize a new snapshot, so saves wait for it. */
        private @Nullable SnapshotPurge purge;

        private Effect.@Nullable Save saveAfterPurge;

        @Override
        public String persistenceId() {
            return "murmuration|" + context.group() + "|" + context.self().node() + "|"
                    + context.self().incarnation();
        }

        @Override
        public String journalPluginId() {
            return context.settings().journalPlugin();
        }

        @Override
        public String snapshotPluginId() {
            return context.settings().snapshotPlugin();
        }

        /** Snapshots are stored under their Raft index. */
        @Override
        public long snapshotSequenceNr() {
            return savingAt;
        }

        /** Recovery has its own timeout, which a large snapshot could exceed, so snapshots are loaded explicitly. */
        @Override
        public Recovery recovery() {
            return Recovery.create(SnapshotSelectionCriteria.none());
        }

        @Override
        protected void onPluginFailure(RuntimeException failure) {
            failed("The snapshot plugin cannot be started. Check murmuration.snapshot-plugin.", failure);
        }

        @Override
        public Receive createReceiveRecover() {
            return receiveBuilder().matchAny(event -> {}).build();
        }

        @Override
        public Receive createReceive() {
            return receiveLoads(found -> guarded(() -> loads.found(found)), cause -> guarded(() -> loads.failed(cause)))
                    .match(Completion.class, completion -> guarded(completion.action()))
                    .match(SnapshotsMessage.class, message -> guarded(() -> on(message)))
                    .match(
                            SaveSnapshotSuccess.class,
                            saved -> guarded(
                                    () -> running().saved(saved.metadata().sequenceNr())))
                    .match(
                            SaveSnapshotFailure.class,
                            saved -> guarded(() ->
                                    running().saveFailed(saved.metadata().sequenceNr(), String.valueOf(saved.cause()))))
                    .match(
                            DeleteSnapshotSuccess.class,
                            result -> guarded(() -> deleted(result.metadata().sequenceNr(), null)))
                    .match(
                            DeleteSnapshotFailure.class,
                            result -> guarded(() -> deleted(result.metadata().sequenceNr(), result.cause())))
                    .match(
                            DeleteSnapshotsSuccess.class,
                            deleted -> deletedUpTo =
                                    Math.max(deletedUpTo, deleted.criteria().maxSequenceNr()))
                    .match(DeleteSnapshotsFailure.class, this::deleteFailed)
                    .build();
        }

        private void on(SnapshotsMessage message) {
            SnapshotsDriver started = driver;
            if (message instanceof SnapshotsMessage.LoadNewest load) {
                loadNewest(load.replyTo());
            } else if (message instanceof SnapshotsMessage.Distrust distrust) {
                distrust(distrust.replyTo());
            } else if (message instanceof ReplicaRefs refs) {
                begin(refs);
            } else if (message instanceof SnapshotsMessage.AskStatus ask) {
                ask.replyTo().tell(started == null ? new StatusPart.OfSnapshots(SnapshotsView.NONE) : started.status());
            } else if (message instanceof SnapshotsMessage.Waiter waiter) {
                Objects.requireNonNull(waiters, "The gateway learns of this actor only after it has started.")
                        .add(waiter);
            } else if (started != null) {
                if (message instanceof SnapshotsMessage.Installed installed) {
                    replaced(installed.index());
                }
                started.receive(message);
            }
        }

        private void begin(ReplicaRefs refs) {
            if (!storeKnown) {
                throw new InvariantViolation("The snapshot actor received ReplicaRefs before LoadNewest completed.");
            }
            if (driver == null) {
                ActorHost host = new ActorHost(
                        context,
                        refs,
                        () -> LOG,
                        System::nanoTime,
                        delay -> timers().startSingleTimer(
                                        SnapshotsMessage.Wake.class, new SnapshotsMessage.Wake(), delay));
                LinkWindows links =
                        NodeLinkWindows.of(Adapter.toTyped(getContext().getSystem()));
                driver = new SnapshotsDriver(
                        context.replica(),
                        new Snapshots(context.self(), settings, newest, links),
                        host,
                        this,
                        context.memory().node());
                TableSnapshots tables = coder.tables();
                if (tables != null) {
                    driver.useTables(
                            tables,
                            job -> background.run(job::run, why -> () -> {
                                throw new IllegalStateException(why);
                            }));
                }
                driver.useDisk(NodeDiskSpace.of(Adapter.toTyped(getContext().getSystem())));
                waiters = new SnapshotWaiters(context, driver, this::read, leases);
            }
        }

        @Override
        public void postStop() throws Exception {
            if (driver != null) {
                driver.stop();
            }
            TableSnapshots tables = coder.tables();
            if (tables != null) {
                threads.execute(tables::close);
            }
            super.postStop();
        }

        private void loadNewest(ActorRef<? super SnapshotsMessage.Stored> replyTo) {
            if (loadRequested) {
                return;
            }
            loadRequested = true;
            new SnapshotFinder(context, persistenceId(), coder, loads, background, parent::tell, stored -> {
                        storeKnown = true;
                        newest = stored instanceof SnapshotsMessage.Newest found ? found.held() : null;
                        replyTo.tell(stored);
                    })
                    .load();
        }

        private void distrust(ActorRef<GroupMessage> replyTo) {
            if (!loadRequested) {
                loadRequested = true;
                storeKnown = true;
                reseedReplyTo = replyTo;
                replyTo.tell(new SnapshotsMessage.None());
            }
        }

        /** Completes a reseed by deleting the old snapshots, including those with a higher index than the new one. */
        private void replaced(long index) {
            ActorRef<GroupMessage> requester = reseedReplyTo;
            if (requester != null) {
                reseedReplyTo = null;
                // Keep a snapshot with a higher index if this node has already pulled one.
                Held held = running().newest();
                long kept = held == null ? index : Math.max(index, held.id().index());
                deleteSnapshots(SnapshotSelectionCriteria.create(kept - 1, Long.MAX_VALUE));
                SnapshotPurge started =
                        new SnapshotPurge(kept, loads, this::deleteSnapshot, failure -> purged(requester, failure));
                purge = started;
                started.start();
            }
        }

        private void purged(ActorRef<GroupMessage> requester, @Nullable Throwable failure) {
            if (failure != null) {
                LOG.warn(
                        "{} could not delete the snapshots from before reseed() ({}); call it again, or"
                                + " the next start may load one of them",
                        name(),
                        String.valueOf(failure));
            }
            purge = null;
            requester.tell(new SnapshotsMessage.Replaced());
            Effect.Save waiting = saveAfterPurge;
            saveAfterPurge = null;
            if (waiting != null) {
                save(waiting);
            }
        }

        private void deleted(long index, @Nullable Throwable failure) {
            SnapshotPurge running = purge;
            if (running != null) {
                running.deleted(index, failure);
            }
        }

        private void deleteFailed(DeleteSnapshotsFailure failure) {
            LOG.warn(
                    "{} could not delete old snapshots ({}); they use space until the next deletion."
                            + " Check this node's disk.",
                    name(),
                    String.valueOf(failure.cause()));
        }

        @Override
        public void encode(Effect.Encode effect) {
            background.run(
                    () -> {
                        if (coder.needsPause(effect.image())) {
                            return () -> running().needsPause(effect);
                        }
                        Bytes encoded = coder.toBytes(effect.image());
                        return () -> running().encoded(effect, encoded.bytes(), encoded.checksum());
                    },
                    why -> () -> running().encodingFailed(effect, why.replaceFirst("\\.$", "")));
        }

        @Override
        public void decode(Effect.Decode effect) {
            long index = running().incomingIndex();
            background.run(
                    SnapshotCoder.stoppingIfFinal(
                            () -> {
                                Content content = coder.fromBytes(context.id(), effect.bytes());
                                return () -> running().decoded(content.last(), content.members(), content.image());
                            },
                            why -> parent.tell(new GroupMessage.Undecodable(index, why))),
                    why -> () -> running().undecodable(why));
        }

        @Override
        public void save(Effect.Save effect) {
            if (purge != null) {
                saveAfterPurge = effect;
                return;
            }
            savingAt = effect.last().index();
            saveSnapshot(effect.bytes().arrays().toArray(byte[][]::new));
        }

        @Override
        public void load(Effect.Load effect) {
            read(effect.id(), bytes -> running().loaded(effect.id(), bytes));
        }

        private void read(SnapshotId id, Consumer<@Nullable Blocks> then) {
            loads.exactly(
                    id.index(),
                    found -> background.run(
                            () -> {
                                Blocks bytes = found == null ? null : SnapshotCoder.intact(found.snapshot(), id);
                                return () -> then.accept(bytes);
                            },
                            why -> () -> then.accept(null)),
                    index -> then.accept(null));
        }

        private void retryLoad(Runnable retry) {
            LOG.warn(
                    "[{}/{} snapshots] a download or backup waits (the snapshot does not fit in the heap; raise it)",
                    context.group(),
                    context.self().node());
            getContext()
                    .getSystem()
                    .scheduler()
                    .scheduleOnce(
                            LOAD_RETRY,
                            getSelf(),
                            new Completion(retry),
                            getContext().dispatcher(),
                            getSelf());
        }

        private void load(long minIndex, long maxIndex) {
            loadSnapshot(
                    persistenceId(),
                    SnapshotSelectionCriteria.create(maxIndex, Long.MAX_VALUE, minIndex, 0),
                    Long.MAX_VALUE);
        }

        @Override
        public void deleteBelow(Effect.DeleteBelow effect) {
            if (effect.index() > 0) {
                deleteSnapshots(SnapshotSelectionCriteria.create(effect.index() - 1, Long.MAX_VALUE));
            }
        }

        @Override
        public boolean purgeBelow(long index) {
            leases.endBelow(index);
            boolean gone = deletedUpTo >= index - 1;
            if (!gone) {
                deleteBelow(new Effect.DeleteBelow(index));
            }
            return gone;
        }

        private SnapshotsDriver running() {
            return Objects.requireNonNull(driver, "Only a running driver starts work.");
        }

        @Override
        public void onRecoveryFailure(Throwable cause, Option<Object> event) {
            fail("Recovery of " + persistenceId() + " from the journal failed.", cause);
        }

        /** An exception must not reach the supervisor: by default it would restart this actor in place. */
        private void guarded(Runnable action) {
            try {
                errorGuard.run(action);
                if (waiters != null) {
                    errorGuard.run(waiters::serve);
                }
            } catch (FoldFailed | TableFailed explained) {
                fail(String.valueOf(explained.getMessage()), explained);
            } catch (RuntimeException e) {
                fail("The snapshot actor of " + persistenceId() + " failed.", e);
            }
        }

        private void fail(String why, Throwable cause) {
            failed(why, cause);
            getContext().stop(getSelf());
        }
    }
}
