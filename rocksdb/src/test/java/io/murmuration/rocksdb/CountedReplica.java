package io.murmuration.rocksdb;

import io.murmuration.actor.format.SnapshotFormat;
import io.murmuration.actor.memory.Heap;
import io.murmuration.actor.table.ChangesBudget;
import io.murmuration.actor.table.TableFiles;
import io.murmuration.actor.table.TableSnapshots;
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
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.DryRun;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Snapshot;
import io.murmuration.machine.StateMachine;
import io.murmuration.testkit.ProductionCodec;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * A replica's Machine over RocksDB, on the test's thread. It counts the lookups and cursors that reach the database.
 */
final class CountedReplica implements LeaderPort, TableSnapshots.Heads, AutoCloseable {
    private static final UUID ID = new UUID(1, 1);
    private static final Peer SELF = new Peer("n1", ID);
    private static final Set<String> READS = Set.of("get", "cursor", "scan", "range");

    final Codec codec;
    final Queue<Payload> appended = new ArrayDeque<>();
    Machine<?> machine;
    int reads;

    private final Blueprint<?> blueprint;
    private final TableSnapshots snapshots;
    private LeaderTasks tasks;
    private Supplier<DryRunCopy> copy;
    private DryRun.Result result;

    /** The replica begins empty, with the session 1. */
    CountedReplica(StateMachine<?> release, int featureLevel, TableFiles files) {
        codec = ProductionCodec.of(release);
        blueprint = new Blueprint<>("test", SELF, release, codec, MachineSettings.DEFAULT);
        var settings = new TableSnapshots.Settings(
                release.initial(), codec, new ChangesBudget(16 << 20), 1 << 20, 1L << 32, rows -> {});
        snapshots = new TableSnapshots(settings, this, counted(TableFiles.class, files), Heap.UNLIMITED);
        var sessions = new Sessions.Table(List.of(new Snapshot.Session(1, ID, "n1", 1, 0, List.of())), List.of());
        Members members = Members.voting(List.of(SELF)).withFeatureLevel(featureLevel);
        start(new Image<>(EntryId.NONE, members, LogTime.START, 0, 0, sessions, snapshots.initial(release.initial())));
    }

    private <T> T counted(Class<T> type, T target) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, args) -> {
            reads += READS.contains(method.getName()) ? 1 : 0;
            Object returned = method.invoke(target, args);
            return returned instanceof TableFiles.Table table ? counted(TableFiles.Table.class, table) : returned;
        }));
    }

    private void start(Image<?> image) {
        machine = Machine.restored(blueprint, image);
        tasks = new LeaderTasks(machine, new DeliveryLimits(1, 1, 1, 1), this);
    }

    /** Continues from a new snapshot, so that no row is in the heap. */
    void restart() {
        start(snapshots.decode(snapshots.encode(machine.appliedState().image())));
    }

    void lead() {
        tasks.leads(1);
    }

    /** Returns the next entry, as its dry run decides. */
    Entry evaluate(Payload payload) {
        EntryId id = new EntryId(machine.applied().index() + 1, 1);
        result = null;
        tasks.dryRun(new DryRun(id.index(), List.of(new Entry(id, 0, payload)), true));
        tasks.step(0, 0);
        if (result == null) {
            tasks.copied(copy.get());
            tasks.step(0, 0);
        }
        return new Entry(id, 0, result.replaced().getOrDefault(id.index(), payload));
    }

    void apply(Entry entry) {
        for (Effect effect : machine.committed(List.of(entry), false)) {
            if (effect instanceof Effect.Take take) {
                snapshots.encode(take.image());
                machine.snapshotEnded(entry.index(), true);
            } else if (effect instanceof Effect.Stop) {
                throw new AssertionError(effect);
            }
        }
        tasks.step(0, 0);
    }

    @Override
    public Blocks encode(Image<?> withoutTable) {
        return SnapshotFormat.toBlocks(withoutTable.encoded(ID, codec, Integer.MAX_VALUE), Integer.MAX_VALUE);
    }

    @Override
    public Image<?> decode(Blocks head, UnaryOperator<Image<?>> complete) {
        return complete.apply(Image.of(SnapshotFormat.fromBlocks(head), codec));
    }

    @Override
    public void followLeadership() {}

    @Override
    public void append(long term, List<Payload> payloads) {
        appended.addAll(payloads);
    }

    @Override
    public void deliver(Attempt attempt) {}

    @Override
    public void abandon(Attempt attempt) {}

    @Override
    public void copy(Supplier<DryRunCopy> job) {
        copy = job;
    }

    @Override
    public void dryRunEnded(DryRun.Result ended) {
        result = ended;
    }

    @Override
    public void report(String sentence, Throwable cause) {
        throw new AssertionError(sentence, cause);
    }

    @Override
    public void close() {
        snapshots.close();
    }
}
