package io.murmuration.actor.group;

import io.murmuration.Group;
import io.murmuration.GroupSettings;
import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.LogMessage;
import io.murmuration.actor.ReplicaRefs;
import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.actor.StoreMessage;
import io.murmuration.actor.metrics.GroupRecorder;
import io.murmuration.actor.replica.NodeMemoryBudget;
import io.murmuration.actor.replica.NodeTables;
import io.murmuration.actor.replica.ReplicaContext;
import io.murmuration.actor.replica.SnapshotCoder;
import io.murmuration.actor.replica.SnapshotsActor;
import io.murmuration.actor.replica.StoreActor;
import io.murmuration.actor.table.TableSnapshots;
import io.murmuration.actor.transport.OutboundRoutes;
import io.murmuration.actor.transport.RemoteSender;
import io.murmuration.core.apply.Blueprint;
import io.murmuration.core.apply.Machine;
import io.murmuration.core.apply.PreparedEntry;
import io.murmuration.core.apply.ResultTracker;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Recovered;
import io.murmuration.machine.internal.LoggedWrapper;
import io.murmuration.machine.internal.Maintenance;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.BehaviorBuilder;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;

/**
 * Recovers a stored replica with the production actors and checks its replay, without starting it: it joins no cluster,
 * fires no timer and delivers no effect. Opening the storage modifies it, so the system must run on a copy.
 */
final class OfflineReplay {
    private static final long PAGE_BYTES = 512 << 10;

    private final ActorSystem<?> system;
    private final Group<?> group;
    private final Codec codec;
    private final GroupSettings settings;
    private final CompletableFuture<@Nullable Loaded> loaded = new CompletableFuture<>();

    /** The answer to the one read in flight, or why none will come. */
    private final BlockingQueue<StoreMessage.EntriesRead> pages = new LinkedBlockingQueue<>();

    /**
     * An entry either is folded by every replica and has digests, or has a logged result.
     *
     * @param commands how many folds of the application they have compared
     */
    record Checks(ResultTracker digests, ResultComparison logged, long commands) {}

    private record Loaded(
            ActorRef<StoreMessage> store,
            ReplicaContext replica,
            @Nullable TableSnapshots tables,
            SnapshotsMessage.Stored stored) {}

    private OfflineReplay(ActorSystem<?> system, Group<?> group, Codec codec) {
        this.system = system;
        this.group = group;
        this.codec = codec;
        this.settings = GroupSettings.from(system.settings().config());
    }

    /**
     * Replays the committed entries after the newest snapshot, on the calling thread.
     *
     * @return the finished checks, or null if the node holds no replica of the group
     * @throws RuntimeException if the replica would not start, with the reason as its message
     */
    static @Nullable Checks run(ActorSystem<?> system, Group<?> group, Codec codec) {
        OfflineReplay replay = new OfflineReplay(system, group, codec);
        if (Blueprint.hasTable(group.machine().options())) {
            NodeTables.of(system).requireUsable(group.name(), replay.settings);
        }
        ActorRef<GroupMessage> reader = system.systemActorOf(
                Behaviors.setup(replay::readJournal), "replay-" + UUID.randomUUID(), Props.empty());
        try {
            Loaded found = replay.loaded.join();
            return found == null ? null : replay.replay(found);
        } catch (CompletionException failure) {
            throw new IllegalStateException(
                    Objects.requireNonNull(failure.getCause()).getMessage(), failure);
        } finally {
            reader.tell(new GroupMessage.Stop());
        }
    }

    private Checks replay(Loaded found) {
        if (found.stored() instanceof SnapshotsMessage.Unreadable unreadable) {
            throw new IllegalStateException(unreadable.why());
        }
        RecoveredState state = RecoveredState.of(found.replica().recovered(), found.stored(), false);
        if (state.withoutState()) {
            throw new IllegalStateException(
                    "Group " + group.name() + " has no readable snapshot that reaches its log.");
        }
        Recovered journal = state.point().recovered();
        Machine<?> core = state.machine(found.replica(), group.machine(), codec, found.tables());
        RecoveredState.checkReplay(core, journal, settings, system.settings().config());
        ResultTracker results = Objects.requireNonNull(core.appliedState().results());
        ResultComparison logged = new ResultComparison(core.appliedState());
        long commands = 0;
        long housekeeping = 0;
        long next = core.applied().index() + 1;
        while (next <= journal.commit()) {
            List<Entry> page = read(found.store(), next, journal.commit());
            for (Entry entry : page) {
                long before = results.compared() + logged.compared();
                housekeeping += isHousekeeping(
                                PreparedEntry.of(entry, core.appliedState()).command())
                        ? 1
                        : 0;
                logged.compare(entry);
                results.replay(entry);
                // A digest covers all folds since the previous one.
                long compared = results.compared() + logged.compared() - before;
                if (compared > 0) {
                    commands += Math.max(0, compared - housekeeping);
                    housekeeping = 0;
                }
            }
            next += page.size();
        }
        return new Checks(results, logged, commands);
    }

    /** Whether a command runs no fold of the application, like those with which a backup pauses a shard. */
    private boolean isHousekeeping(@Nullable Encoded command) {
        return command != null
                && (command.manifest().equals(Maintenance.class.getName())
                        || (group.machine().initial() instanceof LoggedWrapper shard
                                && shard.handlesAlone(command.manifest())));
    }

    /** Reads the first entries of a range, because all of them may not fit into the heap. */
    private List<Entry> read(ActorRef<StoreMessage> store, long first, long last) {
        store.tell(new StoreMessage.Read(first, first, last, PAGE_BYTES));
        try {
            StoreMessage.EntriesRead page = pages.take();
            if (page.entries().isEmpty()) {
                throw new IllegalStateException("Entry " + first + " of group " + group.name() + " cannot be read: "
                        + Objects.requireNonNullElse(page.failure(), "it is not in the journal."));
            }
            return page.entries();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("The replay was interrupted.", e);
        }
    }

    private Behavior<GroupMessage> readJournal(ActorContext<GroupMessage> actor) {
        ActorRef<StoreMessage> store = StoreActor.spawn(actor, group.name(), settings, GroupRecorder.disabled());
        actor.watch(store);
        ActorRef<LogMessage> log = actor.spawnAnonymous(Behaviors.receive(LogMessage.class)
                .onMessage(StoreMessage.EntriesRead.class, page -> {
                    pages.add(page);
                    return Behaviors.same();
                })
                .build());
        store.tell(new ReplicaRefs(
                system.ignoreRef(),
                log,
                system.ignoreRef(),
                store,
                system.ignoreRef(),
                system.ignoreRef(),
                actor.getSelf()));
        return reporting()
                .onMessage(StoreMessage.Loaded.class, read -> readSnapshot(actor, store, read.recovered()))
                .build();
    }

    private Behavior<GroupMessage> readSnapshot(
            ActorContext<GroupMessage> actor, ActorRef<StoreMessage> store, Recovered journal) {
        if (journal.group() == null || journal.incarnation() == null) {
            loaded.complete(null);
            return Behaviors.stopped();
        }
        Peer self = new Peer(settings.node(), journal.incarnation());
        ReplicaContext replica = new ReplicaContext(
                group.name(), journal.group(), self, settings, journal, NodeMemoryBudget.of(system), new NoRoutes());
        SnapshotCoder coder = RecoveredState.coder(system, replica, group.machine(), codec, journal.founded());
        ActorRef<SnapshotsMessage> snapshots = SnapshotsActor.spawn(actor, "snapshots", replica, coder);
        actor.watch(snapshots);
        snapshots.tell(new SnapshotsMessage.LoadNewest(actor.getSelf()));
        return reporting()
                .onMessage(SnapshotsMessage.Stored.class, stored -> {
                    loaded.complete(new Loaded(store, replica, coder.tables(), stored));
                    return Behaviors.same();
                })
                .build();
    }

    private BehaviorBuilder<GroupMessage> reporting() {
        return Behaviors.receive(GroupMessage.class)
                .onMessage(StoreMessage.Failed.class, failed -> fail(failed.why()))
                .onMessage(SnapshotsMessage.Failed.class, failed -> fail(failed.why()))
                .onMessage(GroupMessage.Stop.class, stop -> Behaviors.stopped())
                .onSignal(
                        ChildFailed.class,
                        failed -> fail(String.valueOf(failed.getCause().getMessage())))
                .onSignal(PostStop.class, stopped -> fail("Group " + group.name() + " cannot be read; see the log."));
    }

    private Behavior<GroupMessage> fail(String why) {
        pages.add(new StoreMessage.EntriesRead(0, List.of(), why));
        loaded.completeExceptionally(new IllegalStateException(why));
        return Behaviors.stopped();
    }

    private static final class NoRoutes implements OutboundRoutes {
        @Override
        public RemoteSender election(String node) {
            return wire -> {};
        }

        @Override
        public RemoteSender log(String node) {
            return wire -> {};
        }

        @Override
        public RemoteSender machine(String node) {
            return wire -> {};
        }

        @Override
        public RemoteSender gateway(String node) {
            return wire -> {};
        }

        @Override
        public RemoteSender snapshots(String node) {
            return wire -> {};
        }

        @Override
        public RemoteSender group(String node) {
            return wire -> {};
        }
    }
}
