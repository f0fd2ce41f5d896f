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
import io.murmuration.actor.transport.ChunkSize;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.InvariantViolation;
import io.murmuration.core.model.SnapshotRpc.Held;
import io.murmuration.core.model.SnapshotRpc.SnapshotId;
import io.murmuration.core.snapshot.Effect;
import io.murmuration.core.snapshot.SnapshotSettings;
import io.murmuration.core.snapshot.Snapshots;
import io.murmuration.core.snapshot.SnapshotsView;
import java.util.Objects;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.persistence.AbstractPersistentActorWithTimers;
import org.apache.pekko.persistence.DeleteSnapshotFailure;
import org.apache.pekko.persistence.DeleteSnapshotSuccess;
import org.apache.pekko.persistence.DeleteSnapshotsFailure;
import org.apache.pekko.persistence.DeleteSnapshotsSuccess;
import org.apache.pekko.persistence.Recovery;
import org.apache.pekko.persistence.SaveSnapshotFailure;
import org.apache.pekko.persistence.SaveSnapshotSuccess;
import org.apache.pekko.persistence.SnapshotProtocol.LoadSnapshotFailed;
import org.apache.pekko.persistence.SnapshotProtocol.LoadSnapshotResult;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.Option;

/**
 * The shell of a replica's {@link Snapshots} (§7): it keeps them in the Pekko snapshot store, as {@code byte[][]} under
 * their index, and encodes and decodes on a dispatcher of its own.
 *
 * <p>A classic actor behind a typed face: only a persistent actor reaches a snapshot store, and the typed one persists
 * under its own numbers. It never persists an event. It is never restarted: what it cannot deal with, it says as
 * {@link SnapshotsMessage.Failed} to its GroupActor, and stops.
 */
public final class SnapshotsActor {
    /** Where snapshots are encoded and decoded. */
    static final String DISPATCHER = "murmuration.snapshot-dispatcher";

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotsActor.class);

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
     * Starts the Snapshots of a replica as a child of its GroupActor, which may watch it. It expects
     * {@link SnapshotsMessage.LoadNewest} first, then {@link ReplicaRefs}; what comes before these is dropped.
     *
     * @param parent the GroupActor's context
     * @param name the child's name
     * @param replica what the replica is started with
     * @param coder how a Machine's image is encoded and decoded
     * @return where to speak to it
     */
    public static ActorRef<SnapshotsMessage> spawn(
            ActorContext<GroupMessage> parent, String name, ReplicaContext replica, SnapshotCoder coder) {
        int chunk = ChunkSize.of(parent.getSystem().settings().config(), replica.group());
        SnapshotSettings settings =
                new SnapshotSettings(chunk, replica.settings().electionTimeout(), coder.bytesMax());
        SnapshotsActor actor = new SnapshotsActor(replica, coder, settings, parent.getSelf());
        Props props = Props.create(Persistent.class, actor::started)
                .withDispatcher(replica.settings().dispatcher());
        return Adapter.toTyped(Adapter.actorOf(parent, props, name));
    }

    private Persistent started() {
        try {
            return new Persistent();
        } catch (RuntimeException e) {
            throw failed("The snapshot plugin cannot be started; look at murmuration.snapshot-plugin.", e);
        }
    }

    private <E extends Throwable> E failed(String why, E cause) {
        LOG.error("{} stops ({})", name(), why, cause);
        parent.tell(new SnapshotsMessage.Failed(why, cause));
        return cause;
    }

    private String name() {
        return "[" + context.group() + "/" + context.self().node() + " snapshots]";
    }

    /** An act that ends work done elsewhere; it runs on this actor's thread. */
    private record Then(Runnable act) {}

    /** Inner, since its superclass asks for the ids of the plugins while it is being constructed. */
    private final class Persistent extends AbstractPersistentActorWithTimers implements SnapshotsDriver.Storage {
        private final BackgroundTasks background = new BackgroundTasks(
                getContext().getSystem().dispatchers().lookup(DISPATCHER),
                act -> getSelf().tell(new Then(act), getSelf()));
        private final SnapshotLoads loads = new SnapshotLoads(this::load);
        private final FatalErrorGuard.Guard intact = new FatalErrorGuard.Guard();
        private boolean asked;
        private boolean known;
        private @Nullable Held newest;
        private @Nullable SnapshotsDriver driver;
        /** Who is told when another node's snapshot has taken the place of those that are here. */
        private @Nullable ActorRef<GroupMessage> distrusting;

        private long savingAt;
        /** Deletes the distrusted snapshots. It could not tell a new one from those, so a save waits for it. */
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

        /**
         * A recovery has a deadline of its own, which a large snapshot could miss: it is loaded by an explicit call.
         */
        @Override
        public Recovery recovery() {
            return Recovery.create(SnapshotSelectionCriteria.none());
        }

        @Override
        public void aroundPreStart() {
            try {
                super.aroundPreStart();
            } catch (RuntimeException e) {
                throw failed("The snapshot plugin cannot be started; look at murmuration.snapshot-plugin.", e);
            }
        }

        @Override
        public Receive createReceiveRecover() {
            return receiveBuilder().matchAny(event -> {}).build();
        }

        @Override
        public Receive createReceive() {
            return receiveBuilder()
                    .match(Then.class, then -> guarded(then.act()))
                    .match(SnapshotsMessage.class, message -> guarded(() -> on(message)))
                    .match(LoadSnapshotResult.class, result -> guarded(() -> loads.found(result.snapshot())))
                    .match(LoadSnapshotFailed.class, result -> guarded(() -> loads.failed(result.cause())))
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
                    .match(DeleteSnapshotsSuccess.class, deleted -> {})
                    .match(DeleteSnapshotsFailure.class, this::deleteFailed)
                    .build();
        }

        private void on(SnapshotsMessage message) {
            SnapshotsDriver started = driver;
            if (message instanceof SnapshotsMessage.LoadNewest load) {
                loadNewest(load.replyTo());
            } else if (message instanceof SnapshotsMessage.Distrust distrust) {
                distrust(distrust.replyTo());
            } else if (message instanceof ReplicaRefs named) {
                begin(named);
            } else if (message instanceof SnapshotsMessage.AskStatus ask) {
                ask.replyTo().tell(started == null ? new StatusPart.OfSnapshots(SnapshotsView.NONE) : started.status());
            } else if (started != null) {
                if (message instanceof SnapshotsMessage.Installed installed) {
                    replaced(installed.index());
                }
                started.receive(message);
            }
        }

        private void begin(ReplicaRefs named) {
            if (!known) {
                throw new InvariantViolation("Snapshots must know what is stored before it begins: LoadNewest first.");
            }
            if (driver == null) {
                ActorHost host = new ActorHost(
                        context,
                        named,
                        LOG,
                        System::nanoTime,
                        delay -> timers().startSingleTimer(
                                        SnapshotsMessage.Wake.class, new SnapshotsMessage.Wake(), delay));
                driver = new SnapshotsDriver(
                        context.replica(), new Snapshots(context.self(), settings, newest), host, this);
            }
        }

        private void loadNewest(ActorRef<? super SnapshotsMessage.Stored> replyTo) {
            if (asked) {
                return;
            }
            asked = true;
            new SnapshotFinder(context, persistenceId(), coder, loads, background, stored -> {
                        known = true;
                        newest = stored instanceof SnapshotsMessage.Newest found ? found.held() : null;
                        replyTo.tell(stored);
                    })
                    .load();
        }

        private void distrust(ActorRef<GroupMessage> replyTo) {
            if (!asked) {
                asked = true;
                known = true;
                distrusting = replyTo;
                replyTo.tell(new SnapshotsMessage.None());
            }
        }

        /** What was distrusted goes only now, also what reached further than the new one. */
        private void replaced(long index) {
            ActorRef<GroupMessage> told = distrusting;
            if (told != null) {
                distrusting = null;
                // One that was pulled before and reaches further is what this node holds now.
                Held held = running().newest();
                long kept = held == null ? index : Math.max(index, held.id().index());
                deleteSnapshots(SnapshotSelectionCriteria.create(kept - 1, Long.MAX_VALUE));
                SnapshotPurge started =
                        new SnapshotPurge(kept, loads, this::deleteSnapshot, failure -> purged(told, failure));
                purge = started;
                started.start();
            }
        }

        private void purged(ActorRef<GroupMessage> told, @Nullable Throwable failure) {
            if (failure != null) {
                LOG.warn(
                        "{} could not delete the snapshots from before reseed() ({}); call it again, or"
                                + " the next start may load one of them",
                        name(),
                        String.valueOf(failure));
            }
            purge = null;
            told.tell(new SnapshotsMessage.Replaced());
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
                    "{} could not delete old snapshots ({}); they take up space until the next deletion,"
                            + " look at this node's disk",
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
                        Bytes made = coder.toBytes(effect.image());
                        return () -> running().encoded(effect, made.bytes(), made.checksum());
                    },
                    why -> () -> running().encodingFailed(effect, why.replaceFirst("\\.$", "")));
        }

        @Override
        public void decode(Effect.Decode effect) {
            background.run(
                    () -> {
                        Content content = coder.fromBytes(context.id(), effect.bytes());
                        return () -> running().decoded(content.last(), content.members(), content.image());
                    },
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
            SnapshotId id = effect.id();
            loads.exactly(
                    id.index(),
                    found -> background.run(
                            () -> {
                                Blocks bytes = found == null ? null : SnapshotCoder.intact(found.snapshot(), id);
                                return () -> running().loaded(id, bytes);
                            },
                            why -> () -> running().loaded(id, null)),
                    index -> running().loaded(id, null));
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

        private SnapshotsDriver running() {
            return Objects.requireNonNull(driver, "Only a running driver starts work.");
        }

        @Override
        public void onRecoveryFailure(Throwable cause, Option<Object> event) {
            fail("The journal cannot be asked for " + persistenceId() + ".", cause);
        }

        /** An exception must not reach the supervisor: by default it would restart this actor in place. */
        private void guarded(Runnable act) {
            try {
                intact.run(act);
            } catch (RuntimeException e) {
                fail("The Snapshots of " + persistenceId() + " cannot go on.", e);
            }
        }

        private void fail(String why, Throwable cause) {
            failed(why, cause);
            getContext().stop(getSelf());
        }
    }
}
