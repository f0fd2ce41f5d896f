package io.murmuration.actor.driver;

import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.PurgeStep;
import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.actor.StatusPart;
import io.murmuration.actor.Wire;
import io.murmuration.actor.disk.DiskSpace;
import io.murmuration.actor.memory.Heap;
import io.murmuration.actor.memory.HeapClaim;
import io.murmuration.actor.memory.MemoryUse;
import io.murmuration.actor.memory.NodeMemory;
import io.murmuration.actor.table.TableDamage;
import io.murmuration.actor.table.TableExport;
import io.murmuration.actor.table.TableSnapshots;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.SnapshotRpc;
import io.murmuration.core.model.SnapshotRpc.Held;
import io.murmuration.core.model.SnapshotRpc.SnapshotId;
import io.murmuration.core.model.table.TableEnvelope;
import io.murmuration.core.model.table.TableFailed;
import io.murmuration.core.snapshot.Effect;
import io.murmuration.core.snapshot.Port;
import io.murmuration.core.snapshot.Snapshots;
import io.murmuration.core.snapshot.SnapshotsView;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Passes messages and the results of slow work to {@link Snapshots}, and performs its effects. Not thread-safe. */
public final class SnapshotsDriver implements Port, TableTransfers.Owner {
    /** The slow work. Each result comes back through a method of the driver, on its thread. */
    public interface Storage {
        /** Ends with {@link #encoded}, {@link #needsPause} or {@link #encodingFailed}. */
        void encode(Effect.Encode effect);

        /** Ends with {@link #decoded} or {@link #undecodable}. */
        void decode(Effect.Decode effect);

        /** Ends with {@link #saved} or {@link #saveFailed}. */
        void save(Effect.Save effect);

        /** Ends with {@link #loaded}. */
        void load(Effect.Load effect);

        void deleteBelow(Effect.DeleteBelow effect);

        /**
         * Deletes the snapshots below an index, and lets their backups expire. Returns whether they are known to be
         * gone.
         */
        boolean purgeBelow(long index);
    }

    /** A smaller download is not what fills the heap. */
    private static final long MEASURED_OFFSET_MIN = 1 << 20;

    /** After this many downloads in a row without room, the replica stops, which reports the cause. */
    private static final int ABANDONED_MAX = 2;

    private final ReplicaId replica;
    private final Snapshots core;
    private final ReplicaHost host;
    private final Storage storage;
    private final NodeMemory memory;
    private final WakeTimer timer;
    private final HeapClaim claim;
    private int abandoned;
    private boolean tablesOnDisk;
    private DiskSpace.@Nullable Claim nextSnapshot;
    private long freeBeforeDownload;
    private boolean votes;

    /** The step for which a snapshot was requested last. */
    private @Nullable PurgeStep requestedFor;

    private @Nullable TableSnapshots tableSnapshots;
    private boolean swept;

    private @Nullable TableTransfers tables;
    private TableDamage damage = new TableDamage();

    /** What is being saved, if the machine has entities. */
    private @Nullable Blocks saving;

    /** The last snapshot of entities that was encoded here. One from another member may have the same index. */
    private @Nullable SnapshotId taken;

    public SnapshotsDriver(ReplicaId replica, Snapshots core, ReplicaHost host, Storage storage, NodeMemory memory) {
        this.memory = memory;
        this.claim = new HeapClaim(memory.heap());
        this.replica = replica;
        this.core = core;
        this.host = host;
        this.storage = storage;
        this.timer = new WakeTimer(host);
    }

    /** Must be called before the first message if the machine has entities. */
    public void useTables(TableSnapshots snapshots, SerialJobs.Background background) {
        tablesOnDisk = snapshots.isOnDisk();
        tables = new TableTransfers(snapshots, core, this, host::nanos, background, memory.pool(MemoryUse.TRANSFERS));
        damage = snapshots.damage();
        damage.listen(() -> host.toSnapshots(new SnapshotsMessage.Wake()));
        tableSnapshots = snapshots;
    }

    /** Reserves disk space for the next snapshot. Called before the first message, and after {@link #useTables}. */
    public void useDisk(DiskSpace space) {
        Held held = core.newest();
        nextSnapshot = space.claim(DiskSpace.Use.SNAPSHOTS, () -> host.toSnapshots(new SnapshotsMessage.Wake()));
        nextSnapshot.set(held == null || tablesOnDisk ? 0 : held.size());
    }

    private TableTransfers tables() {
        return Objects.requireNonNull(tables, "Only a machine of entities streams snapshots.");
    }

    /** Whether the entities of a loaded snapshot are on the disk, so that it is incomplete without {@link #export}. */
    public boolean needsExport(Blocks snapshot) {
        return tables != null && TableEnvelope.hasSource(snapshot);
    }

    /** Opens a loaded snapshot with its entities. The result is null if they have been deleted since. */
    public void export(Blocks snapshot, Consumer<@Nullable TableExport> then) {
        tables().export(snapshot, then);
    }

    /** Handles one message. An exception means that the whole replica must stop. */
    public void receive(SnapshotsMessage message) {
        if (tableSnapshots != null && !swept) {
            sweep(tableSnapshots);
            swept = true;
        }
        if (tableSnapshots != null && nextSnapshot != null) {
            tableSnapshots.diskIs(nextSnapshot.space().status().level());
        }
        perform(decide(message, host.nanos()));
        if (damage.exists()) {
            followDamage();
        }
    }

    /** Frees what a crash or a repair has left, because an idle replica takes no further snapshot. */
    private void sweep(TableSnapshots snapshots) {
        Held start = core.newest();
        if (start != null && snapshots.hasLeftovers()) {
            perform(core.covered(start.id().index()));
        } else {
            snapshots.reclaim();
        }
    }

    private void followDamage() {
        if (damage.takeReport()) {
            perform(core.damaged(host.nanos()));
            if (tables().isOnDisk()) {
                host.log().warn("{} {}", name(), damage.sentence());
            } else {
                damage.clear();
            }
        }
        if (!damage.isLasting() && core.lacksRepair(host.nanos())) {
            damage.markLasting();
            host.log().error("{} {}", name(), damage.sentence());
            host.toGroup(new GroupMessage.NoOtherTable());
        }
    }

    /** Releases its part of the memory budget and of the disk's reserve. */
    public void stop() {
        if (nextSnapshot != null) {
            nextSnapshot.release();
            nextSnapshot.space().snapshotFails(replica.group(), false);
        }
        claim.close();
        if (tables != null) {
            tables.stop();
        }
    }

    public StatusPart status() {
        return new StatusPart.OfSnapshots(core.view(host.nanos()));
    }

    /** The newest durable snapshot, or null. */
    public @Nullable Held newest() {
        return core.newest();
    }

    private List<Effect> decide(SnapshotsMessage message, long now) {
        if (message instanceof Wire wire) {
            return fromNode(wire, now);
        } else if (message instanceof SnapshotsMessage.Take m) {
            return core.taken(m.image(), m.last());
        } else if (message instanceof SnapshotsMessage.Fetch m) {
            return mayDownload(m.offer()) ? core.fetch(m.offer(), now) : List.of();
        } else if (message instanceof SnapshotsMessage.Covered m) {
            return core.covered(m.index());
        } else if (message instanceof SnapshotsMessage.Outdated m) {
            return core.outdated(m.index(), now);
        } else if (message instanceof SnapshotsMessage.Installed m) {
            abandoned = 0;
            if (tables != null) {
                tables.installed();
            }
            if (damage.exists()) {
                damage.clear();
                host.toGroup(new GroupMessage.TableReplaced(true));
            }
            return core.installed(m.index());
        } else if (message instanceof SnapshotsMessage.Unneeded m) {
            return core.unneeded(m.index());
        } else if (message instanceof SnapshotsMessage.Seed m) {
            return core.seed(m.index(), m.others(), now);
        } else if (message instanceof SnapshotsMessage.MembersAre m) {
            votes = m.members().votes(replica.self());
            return core.membersAre(m.members(), now);
        } else if (message instanceof SnapshotsMessage.Requested) {
            return core.requested();
        } else if (message instanceof PurgeStep m) {
            return m.kind() == PurgeStep.Kind.SNAPSHOT ? takeFor(m, now) : retireFor(m);
        } else if (message instanceof SnapshotsMessage.Wake) {
            timer.fired();
            return core.wake(now);
        }
        throw new IllegalArgumentException("The snapshot actor cannot handle " + message + ".");
    }

    private boolean mayDownload(Held offer) {
        return nextSnapshot == null || nextSnapshot.space().mayDownload(replica.group(), offer.size());
    }

    private List<Effect> takeFor(PurgeStep step, long now) {
        Held held = core.newest();
        SnapshotsView.Failure failure = core.view(now).failure();
        if (held != null && held.id().index() >= step.index()) {
            host.toMachine(step.ended(held.id().index(), 0));
        } else if (failure != null && step.equals(requestedFor)) {
            host.toMachine(step.failed("Its snapshot has failed: " + failure.why() + "."));
        } else if (!core.isTaking()) {
            requestedFor = step;
            return core.requested();
        }
        return List.of();
    }

    private List<Effect> retireFor(PurgeStep step) {
        if (core.isCovered(step.index()) && storage.purgeBelow(step.index())) {
            Runnable ended = () -> host.toMachine(step.ended(0, 0));
            if (tables == null) {
                ended.run();
            } else {
                tables.purgeBelow(step.index(), ended);
            }
        }
        return List.of();
    }

    private List<Effect> fromNode(Wire wire, long now) {
        if (!replica.owns(wire) || !(wire.body() instanceof SnapshotRpc rpc)) {
            return List.of();
        }
        host.accepted(wire);
        if (rpc instanceof SnapshotRpc.SnapshotHeld held && !mayDownload(held.snapshot())) {
            return List.of();
        }
        if (rpc instanceof SnapshotRpc.SnapshotChunk chunk && !hasRoomFor(chunk, now)) {
            List<Effect> effects = core.heapFull(now);
            if (++abandoned > ABANDONED_MAX) {
                throw TableFailed.heapFull();
            }
            return effects;
        }
        return core.receive(wire.from(), rpc, now);
    }

    private boolean hasRoomFor(SnapshotRpc.SnapshotChunk chunk, long now) {
        SnapshotsView.IncomingSnapshot incoming = core.view(now).incoming();
        if (incoming == null || incoming.whole() || (tables != null && tables.streamsState())) {
            return true;
        }
        // Rows are copied out of the download. Events on disk take no heap, and only they may make it large.
        int copies = tables == null ? 1 : tables.isOnDisk() ? 0 : 2;
        long missing = Math.max(0, copies * incoming.held().size() - incoming.received());
        return claim.take(missing, Heap.SNAPSHOT_SPARE_PERCENT)
                && (chunk.offset() < MEASURED_OFFSET_MIN || memory.heap().canLoad(0));
    }

    /** The state is mutable, so the state machine must take the snapshot again with folding paused. */
    public void needsPause(Effect.Encode request) {
        host.toMachine(new SnapshotsMessage.NeedsPause(request.last().index()));
    }

    public void encoded(Effect.Encode request, Blocks bytes, long checksum) {
        if (request.image() instanceof SnapshotsMessage.Paused) {
            host.toMachine(new SnapshotsMessage.Resume(request.last().index()));
        }
        if (core.isRepairing(host.nanos())) {
            tables().unsaved(bytes);
            encodingFailed(request, "its table is corrupt; wait until another member's has arrived");
        } else if (nextSnapshot != null
                && !needsExport(bytes)
                && !nextSnapshot.space().fitsSnapshot(bytes.size())) {
            nextSnapshot.space().snapshotFails(replica.group(), true);
            encodingFailed(
                    request,
                    "No space left on device for its " + bytes.size()
                            + " bytes; delete data, or free or enlarge the volume");
        } else {
            taken = tables == null
                    ? null
                    : new SnapshotId(replica.self(), request.last().index(), checksum);
            perform(core.encoded(request.last(), bytes, checksum));
        }
    }

    public void encodingFailed(Effect.Encode request, String why) {
        perform(core.encodingFailed(request.last(), why));
    }

    public void decoded(EntryId last, Members members, Object image) {
        perform(core.decoded(last, members, image, host.nanos()));
    }

    public void undecodable(String why) {
        perform(core.undecodable(why, host.nanos()));
    }

    /** The index of the snapshot that is being downloaded, or 0. */
    public long incomingIndex() {
        SnapshotsView.IncomingSnapshot incoming = core.view(host.nanos()).incoming();
        return incoming == null ? 0 : incoming.held().id().index();
    }

    @Override
    public void importUndecodable(String why) {
        host.toGroup(new GroupMessage.Undecodable(incomingIndex(), why));
    }

    private void endSave(boolean failed) {
        if (nextSnapshot != null) {
            nextSnapshot.endSave();
            // Entities on disk need the remaining space to write their deletions.
            boolean inHeap = tables == null || !tables.streamsState();
            nextSnapshot.space().snapshotFails(replica.group(), failed && inHeap);
        }
    }

    public void saved(long index) {
        endSave(false);
        saving = null;
        perform(core.saved(index));
        if (core.isRepaired()) {
            host.toGroup(new GroupMessage.TableReplaced(false));
        }
    }

    public void saveFailed(long index, String why) {
        endSave(true);
        if (saving != null) {
            tables().unsaved(saving);
            saving = null;
        }
        perform(core.saveFailed(index, why, host.nanos()));
    }

    /** The bytes are null if the snapshot cannot be read. */
    public void loaded(SnapshotId id, @Nullable Blocks bytes) {
        if (bytes != null && needsExport(bytes)) {
            tables().serve(id, bytes);
        } else {
            perform(core.loaded(id, bytes, host.nanos()));
        }
    }

    /** A snapshot could not be read for a backup. */
    public void unreadable(SnapshotId id) {
        perform(core.unreadable(id, host.nanos()));
    }

    @Override
    public void perform(List<Effect> effects) {
        if (!core.isReceiving()) {
            claim.close();
        }
        for (Effect effect : effects) {
            host.beforeEffect(effect);
            effect.to(this);
        }
        if (tables != null) {
            tables.follow();
        }
        timer.ensure(core.wakeAt());
    }

    @Override
    public void encode(Effect.Encode effect) {
        storage.encode(effect);
    }

    @Override
    public void decode(Effect.Decode effect) {
        storage.decode(effect);
    }

    @Override
    public void save(Effect.Save effect) {
        host.log()
                .info(
                        "{} saves a snapshot last={} bytes={}",
                        name(),
                        effect.last(),
                        effect.bytes().size());
        saving = tables == null ? null : effect.bytes();
        if (nextSnapshot != null) {
            nextSnapshot.beginSave(effect.bytes().size());
        }
        storage.save(effect);
    }

    @Override
    public void load(Effect.Load effect) {
        storage.load(effect);
    }

    @Override
    public void deleteBelow(Effect.DeleteBelow effect) {
        storage.deleteBelow(effect);
        if (tables != null) {
            tables.deleteBelow(effect.index());
        }
    }

    @Override
    public void importChunk(Effect.Import effect) {
        if (tablesOnDisk && nextSnapshot != null && lacksRoom(nextSnapshot.space(), effect)) {
            nextSnapshot.space().postponeDownload(replica.group(), effect.end(), freeBeforeDownload);
            // A failed write of the journal would stop every group of the node.
            throw TableFailed.disk("No space left on device for the rest of a download", null);
        }
        tables().write(effect);
    }

    /**
     * A quorum may need a voter's refill at any price. A replica that a service adds by itself must leave the reserve,
     * or replacing a dead node could make the remaining ones refuse the commands of all shards.
     */
    private boolean lacksRoom(DiskSpace space, Effect.Import effect) {
        boolean added = host.isPlaced() && !votes && core.newest() == null;
        return space.isFilledBy(effect.end()) || (added && space.losesReserveTo(effect.end(), freeBeforeDownload));
    }

    @Override
    public void finishImport(Effect.FinishImport effect) {
        tables().finish();
    }

    @Override
    public void exportChunk(Effect.Export effect) {
        tables().read(effect);
    }

    @Override
    public void send(Effect.Send effect) {
        if (effect.message() instanceof SnapshotRpc.SnapshotPull pull && pull.offset() == 0) {
            freeBeforeDownload = nextSnapshot == null ? 0 : nextSnapshot.space().freeForTables();
            host.log()
                    .info(
                            "{} pulls a snapshot from={} index={}",
                            name(),
                            pull.id().holder(),
                            pull.id().index());
        }
        host.send(Endpoint.SNAPSHOTS, effect.node(), replica.wire(effect.message()));
    }

    @Override
    public void takeNow(Effect.TakeNow effect) {
        host.toMachine(new SnapshotsMessage.TakeNow());
    }

    @Override
    public void takeEnded(Effect.TakeEnded effect) {
        Held held = core.newest();
        OptionalLong checksum =
                held != null && held.id().equals(taken) && held.id().index() == effect.index()
                        ? OptionalLong.of(held.id().checksum())
                        : OptionalLong.empty();
        host.toMachine(new SnapshotsMessage.TakeEnded(effect.index(), effect.ok(), checksum));
    }

    @Override
    public void compact(Effect.Compact effect) {
        host.toLog(new SnapshotsMessage.Compact(effect.snapshot()));
    }

    @Override
    public void lost(Effect.Lost effect) {
        host.toLog(new SnapshotsMessage.Lost(effect.id()));
        host.toMachine(new SnapshotsMessage.Lost(effect.id()));
    }

    @Override
    public void install(Effect.Install effect) {
        host.toLog(new SnapshotsMessage.Install(effect.last(), effect.members(), effect.image()));
    }

    @Override
    public void pulled(Effect.Pulled effect) {
        host.toLog(new SnapshotsMessage.Pulled(effect.follower(), effect.index(), core.fractionOf(effect)));
    }

    @Override
    public void warn(Effect.Warn effect) {
        host.log().warn("{} {}", name(), effect.what());
    }

    private String name() {
        return "[" + replica.label() + " snapshots]";
    }
}
