package io.murmuration.actor.driver;

import io.murmuration.actor.memory.MemoryPool;
import io.murmuration.actor.table.ChunkReader;
import io.murmuration.actor.table.TableExport;
import io.murmuration.actor.table.TableImport;
import io.murmuration.actor.table.TableSnapshots;
import io.murmuration.core.apply.FoldFailed;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.SnapshotRpc.SnapshotChunk;
import io.murmuration.core.model.SnapshotRpc.SnapshotId;
import io.murmuration.core.model.table.TableEnvelope;
import io.murmuration.core.model.table.TableFailed;
import io.murmuration.core.snapshot.Effect;
import io.murmuration.core.snapshot.Snapshots;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Streams the snapshots that are too large for the heap, for a {@link SnapshotsDriver}: a download goes into a table
 * chunk by chunk, and a served snapshot is read from its source. Not thread-safe.
 */
final class TableTransfers {
    /** Bounds the requests that wait for the disk. Dropped ones are retried. */
    private static final int QUEUED_MAX = 64;

    /** The driver. */
    interface Owner {
        void perform(List<Effect> effects);

        void send(Effect.Send effect);

        /** This release cannot decode the current download. */
        void importUndecodable(String why);
    }

    private final TableSnapshots tables;
    private final Snapshots core;
    private final Owner owner;
    private final LongSupplier clock;
    private final SerialJobs writes;
    private final SerialJobs reads;
    private final SerialJobs deletions;
    private final Set<Effect.Export> queued = new HashSet<>();
    private final MemoryPool pool;

    /** Open only during a transfer, so that idle replicas take no share. */
    private MemoryPool.@Nullable Account memory;

    private @Nullable Download download;
    private @Nullable Served served;

    private static final class Download {
        final long number;
        final TableImport rows;
        long unwrittenBytes;

        /** Set by the job that fails, so that those after it do nothing. */
        volatile boolean failed;

        Download(long number, TableImport rows) {
            this.number = number;
            this.rows = rows;
        }
    }

    private record Served(SnapshotId id, ChunkReader chunks) {}

    TableTransfers(
            TableSnapshots tables,
            Snapshots core,
            Owner owner,
            LongSupplier clock,
            SerialJobs.Background background,
            MemoryPool pool) {
        this.pool = pool;
        this.tables = tables;
        this.core = core;
        this.owner = owner;
        this.clock = clock;
        this.writes = new SerialJobs(background);
        this.reads = new SerialJobs(background);
        this.deletions = new SerialJobs(background);
    }

    // ---- receiving

    void write(Effect.Import effect) {
        if (download == null || download.number != effect.download()) {
            discardDownload();
            download = new Download(effect.download(), tables.startImport());
        }
        Download current = download;
        long size = effect.bytes().size();
        current.unwrittenBytes += size;
        importing(current, () -> {
            current.rows.add(effect.bytes());
            return () -> {
                current.unwrittenBytes -= size;
                owner.perform(core.imported(current.number, effect.end(), clock.getAsLong()));
            };
        });
    }

    void finish() {
        Download current = Objects.requireNonNull(download, "A complete download has chunks.");
        importing(current, () -> {
            TableImport.Result result = current.rows.finish();
            return () -> owner.perform(core.importEnded(
                    result.image().last(),
                    result.image().members(),
                    result.image(),
                    result.snapshot(),
                    clock.getAsLong()));
        });
    }

    private void importing(Download current, SerialJobs.Job step) {
        writes.add(() -> {
            try {
                return current.failed ? () -> {} : step.run();
            } catch (RuntimeException | StackOverflowError | LinkageError | AssertionError failure) {
                current.failed = true;
                return () -> {
                    rethrowIfFinal(failure);
                    if ((failure instanceof Codec.CodecException || failure instanceof FoldFailed)
                            && core.downloads(current.number)) {
                        owner.importUndecodable(describe(failure));
                    }
                    owner.perform(core.importFailed(current.number, describe(failure), clock.getAsLong()));
                };
            }
        });
    }

    /** No other snapshot would help in these cases, so the replica stops. */
    private static void rethrowIfFinal(Throwable failure) {
        if (failure instanceof FoldFailed fold && (fold.machineTooOld() || fold.schemaMismatch())) {
            throw fold;
        }
        if (failure instanceof TableFailed table && table.kind() == TableFailed.Kind.DISK) {
            throw table;
        }
    }

    private static String describe(Throwable failure) {
        return Objects.requireNonNullElse(failure.getMessage(), failure.toString());
    }

    /** The state machine has taken over the table of the download. */
    void installed() {
        download = null;
    }

    private void discardDownload() {
        Download dropped = download;
        download = null;
        if (dropped != null) {
            dropped.failed = true;
            writes.addAction(dropped.rows::discard);
        }
    }

    // ---- sending

    /** Opens a loaded snapshot that has a source, and then tells the core. */
    void serve(SnapshotId id, Blocks snapshot) {
        export(snapshot, export -> {
            if (export == null) {
                owner.perform(core.loaded(id, null, clock.getAsLong()));
                return;
            }
            closeServed();
            // Reading a table again for a lost chunk is so slow that only a full pool justifies it.
            served = new Served(id, new ChunkReader(export, () -> pool.isFull() ? pool.share() : Long.MAX_VALUE));
            owner.perform(core.opened(id, TableEnvelope.transferBytes(snapshot), clock.getAsLong()));
        });
    }

    void export(Blocks snapshot, Consumer<@Nullable TableExport> then) {
        reads.add(() -> {
            TableExport export = tables.export(snapshot);
            return () -> then.accept(export);
        });
    }

    void read(Effect.Export request) {
        Served current = served;
        // An empty chunk answers a probe, and only keeps its place among the others.
        boolean empty = request.length() == 0;
        if (current == null || !(empty || current.id().equals(request.id())) || queued.size() >= QUEUED_MAX) {
            return;
        }
        if (queued.add(request)) {
            reads.add(() -> {
                byte[] bytes;
                try {
                    bytes = empty
                            ? new byte[0]
                            : current.chunks().read(request.node(), request.offset(), request.length());
                } catch (TableFailed failure) {
                    if (failure.kind() != TableFailed.Kind.CORRUPT) {
                        throw failure;
                    }
                    // The export has reported it, so the next request is refused.
                    return () -> queued.remove(request);
                }
                return () -> {
                    queued.remove(request);
                    count();
                    owner.send(new Effect.Send(
                            request.node(),
                            new SnapshotChunk(request.id(), request.offset(), Blocks.of(bytes), request.last())));
                };
            });
        }
    }

    private void closeServed() {
        if (served != null) {
            reads.addAction(served.chunks()::close);
            served = null;
        }
    }

    // ---- cleaning up

    /** Releases what the core no longer uses. Called after each of its steps. */
    void follow() {
        if (download != null && !core.downloads(download.number)) {
            discardDownload();
        }
        if (served != null && !core.serves(served.id())) {
            closeServed();
        }
        count();
    }

    private void count() {
        if (download == null && served == null) {
            stop();
        } else {
            memory = memory == null ? pool.open() : memory;
            memory.set((download == null ? 0 : download.unwrittenBytes)
                    + (served == null ? 0 : served.chunks().keptBytes()));
        }
        if (tables.isOnDisk()) {
            // Half, because the transfers that start later lower the share.
            core.limitBuffer(pool.share() / 2);
        }
    }

    void stop() {
        if (memory != null) {
            memory.set(0);
            memory.close();
            memory = null;
        }
    }

    void deleteBelow(long index) {
        deletions.addAction(() -> tables.deleteBelow(index));
    }

    /** Calls {@code then} unless older rows remain. */
    void purgeBelow(long index, Runnable then) {
        if (deletions.isIdle()) {
            deletions.add(() -> tables.purgeBelow(index) ? then : () -> {});
        }
    }

    void unsaved(Blocks snapshot) {
        deletions.addAction(() -> tables.unsaved(snapshot));
    }

    boolean streamsState() {
        return tables.streamsState();
    }

    boolean isOnDisk() {
        return tables.isOnDisk();
    }
}
