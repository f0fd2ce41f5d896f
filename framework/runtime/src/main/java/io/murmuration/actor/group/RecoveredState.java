package io.murmuration.actor.group;

import com.typesafe.config.Config;
import io.murmuration.GroupSettings;
import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.actor.replica.NodeTables;
import io.murmuration.actor.replica.ReplicaContext;
import io.murmuration.actor.replica.SnapshotCoder;
import io.murmuration.actor.table.TableSnapshots;
import io.murmuration.codec.GroupDigests;
import io.murmuration.codec.InitialStates;
import io.murmuration.core.apply.Blueprint;
import io.murmuration.core.apply.Image;
import io.murmuration.core.apply.Machine;
import io.murmuration.core.apply.MachineSettings;
import io.murmuration.core.apply.ReplayOverride;
import io.murmuration.core.apply.ResultTracker;
import io.murmuration.core.apply.Succession;
import io.murmuration.core.apply.feed.FeedRows;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.SnapshotRpc.Held;
import io.murmuration.core.model.StartingPoint;
import io.murmuration.core.model.hash.ValueDigests;
import io.murmuration.core.model.storage.NotedResults;
import io.murmuration.core.model.storage.SuccessorSnapshot;
import io.murmuration.machine.StateMachine;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * What a replica starts from: its journal and its newest snapshot, reconciled by {@link StartingPoint}.
 *
 * @param point the result of the reconciliation
 * @param held the newest snapshot, or null unless the replica starts from it
 * @param image the decoded snapshot, or null unless the replica starts from it
 */
record RecoveredState(
        StartingPoint point, @Nullable Held held, @Nullable Object image) {
    /**
     * Reconciles the journal with the snapshot.
     *
     * @param stored the result of loading the newest snapshot
     * @param reseed whether to ignore the local state and fetch another member's
     */
    static RecoveredState of(Recovered journal, SnapshotsMessage.Stored stored, boolean reseed) {
        if (reseed) {
            return new RecoveredState(StartingPoint.withoutState(journal), null, null);
        }
        if (stored instanceof SnapshotsMessage.Newest newest) {
            StartingPoint point = StartingPoint.of(journal, newest.held().last(), newest.members());
            boolean used = point.state() == StartingPoint.State.SNAPSHOT;
            return new RecoveredState(point, used ? newest.held() : null, used ? newest.image() : null);
        }
        return new RecoveredState(StartingPoint.of(journal, EntryId.NONE, Members.NONE), null, null);
    }

    /** Returns a warning for the operator, or null if there is none. */
    @Nullable
    String notice(SnapshotsMessage.Stored stored) {
        String why = stored instanceof SnapshotsMessage.Unreadable unreadable ? " " + unreadable.why() : "";
        return withoutState()
                ? "This replica has no state to start from, and will fetch one from another member." + why
                : why.isEmpty() ? null : why.strip();
    }

    boolean withoutState() {
        return point.state() == StartingPoint.State.LOST;
    }

    <S> Machine<S> machine(
            ReplicaContext context, StateMachine<S> machine, Codec codec, @Nullable TableSnapshots tables) {
        MachineSettings settings = MachineSettings.DEFAULT
                .withSnapshotBytes(context.settings().snapshotEveryBytes())
                .withWatchBytes(context.settings().watchBytesMax());
        Blueprint<S> blueprint =
                new Blueprint<>(context.group(), context.self(), machine, codec, settings).withId(context.id());
        Machine<S> core = switch (point.state()) {
            case INITIAL -> {
                S initial = InitialStates.unshared(machine.initial(), codec);
                yield new Machine<>(
                        blueprint, point.recovered().baseMembers(), tables == null ? initial : tables.initial(initial));
            }
            case SNAPSHOT -> Machine.restored(blueprint, (Image<?>) Objects.requireNonNull(image));
            case LOST -> Machine.withoutState(blueprint);
        };
        FeedRows feed = core.appliedState().feed();
        if (tables != null && feed != null) {
            tables.placeFeed(core.appliedState());
            feed.limitSnapshots(context.settings().snapshotBytesMax());
        }
        core.serveReadsFrom(point.recovered().commit());
        return core;
    }

    /** Makes a new Machine compare its replay with the journal's results, and report those of later entries. */
    static void checkReplay(Machine<?> core, Recovered journal, GroupSettings settings, Config config) {
        ValueDigests digests = GroupDigests.of(core.blueprint().codec());
        NotedResults noted = journal.metadata().results();
        if (settings.snapshotOverrides().contains(core.blueprint().group())) {
            // The operator has accepted that a snapshot changes the state.
            noted = new NotedResults(noted.ranges(), List.of());
        }
        if (digests != null) {
            ResultTracker.attach(core, digests, noted, ReplayOverride.parse(config.getStringList(ReplayOverride.KEY)));
        }
    }

    /** Creates what reads and writes a replica's snapshots. */
    static SnapshotCoder coder(
            ActorSystem<?> system, ReplicaContext replica, StateMachine<?> machine, Codec codec, Members founded) {
        AtomicReference<@Nullable TableSnapshots> tables = new AtomicReference<>();
        SnapshotCoder coder = SnapshotCoder.of(
                replica, codec, machine.options(), succession(replica, machine, codec, founded, tables));
        if (Blueprint.hasTable(machine.options())) {
            coder = coder.withTables(replica, machine.initial(), codec, NodeTables.of(system));
            tables.set(coder.tables());
        }
        return coder;
    }

    /** Creates the function that derives the first state of a restored or recovered group. */
    private static <S> BiFunction<SuccessorSnapshot, @Nullable Image<?>, Image<?>> succession(
            ReplicaContext context,
            StateMachine<S> machine,
            Codec codec,
            Members founded,
            AtomicReference<@Nullable TableSnapshots> tables) {
        return (snapshot, previous) -> {
            S initial = InitialStates.unshared(machine.initial(), codec);
            TableSnapshots storage = previous == null ? tables.get() : null;
            return Succession.image(
                    new Blueprint<>(
                            context.group(), context.self(), machine, codec, MachineSettings.DEFAULT.withWatchBytes(0)),
                    storage == null ? initial : storage.initial(initial),
                    previous,
                    snapshot,
                    founded);
        };
    }
}
