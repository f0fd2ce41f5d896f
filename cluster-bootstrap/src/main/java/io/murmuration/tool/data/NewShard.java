package io.murmuration.tool.data;

import io.murmuration.BackupInfo;
import io.murmuration.actor.format.SnapshotFormat;
import io.murmuration.core.apply.entities.LengthDigest;
import io.murmuration.core.apply.feed.FeedLoader;
import io.murmuration.core.apply.feed.FeedTable;
import io.murmuration.core.apply.rows.RowFormat;
import io.murmuration.core.apply.rows.RowInput;
import io.murmuration.core.apply.rows.RowLoader;
import io.murmuration.core.apply.rows.RowOutput;
import io.murmuration.core.apply.tables.HeapEffects;
import io.murmuration.core.apply.tables.Timers;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.EncodedState;
import io.murmuration.core.model.Fork;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Predecessors;
import io.murmuration.core.model.Snapshot;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.RowCounters;
import io.murmuration.core.model.table.TableEnvelope;
import io.murmuration.core.model.table.TableWriter;
import io.murmuration.machine.internal.CellKeys;
import io.murmuration.machine.internal.CellLayout;
import io.murmuration.machine.internal.HeldWork;
import io.murmuration.tool.cli.CommandException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Collects the rows of one group of a new backup, and then writes its file. Not thread-safe. */
final class NewShard {
    /** A plain state is sorted before all rows. */
    private static final byte[] STATE = {};

    final int number;
    final UUID id;
    final Item.Shard start;
    final RowLoader managed;
    final List<Fork> forks = new ArrayList<>();
    final CellLayout.@Nullable Builder cells;

    @Nullable
    FeedLoader feed;

    RowCounters counters = RowCounters.INITIAL;

    /** That of the item which is being added. */
    long origin;

    long keysHash;

    private final Sorter rows;
    private final Application application;
    private final LongFunction<String> origins;
    private final LengthDigest lengths = new LengthDigest();
    private long entities;
    private long rowBytes;
    private Item.@Nullable Owner lastRequired;

    NewShard(
            int number, UUID id, Item.Shard start, Sorter rows, Application application, LongFunction<String> origins) {
        this.number = number;
        this.id = id;
        this.start = start;
        this.rows = rows;
        this.application = application;
        this.origins = origins;
        this.cells = application.hasEntities()
                ? new CellLayout(application.kinds()).newBuilder(start.version(), this::add)
                : null;
        this.managed = new RowLoader(this::add);
    }

    /** A plain state keeps everything but its feed in the head. */
    private boolean isInTable(byte[] key) {
        return application.hasEntities() || FeedTable.owns(key);
    }

    void add(byte[] key, byte[] value) {
        rows.add(number, key, value, origin);
        keysHash += Arrays.hashCode(key);
        lengths.add(key, value);
        if (isInTable(key)) {
            entities += Row.isEntity(key) ? 1 : 0;
            rowBytes += Row.size(key, value);
        }
    }

    void add(Item.Timer timer) {
        long due = elapsedAt(-timer.dueInMillis());
        ManagedState.Hold hold = null;
        if (timer.setAside() != null) {
            hold = new ManagedState.SetAside(timer.setAside());
        } else if (timer.dueAt() != null) {
            due = timer.dueAt().toEpochMilli();
            hold = new ManagedState.OnClock();
        }
        managed.timer(new ManagedState.Timer(timer.key(), due, 0, timer.command(), hold));
    }

    /** Must follow the last cell. */
    void addLengthDigest() {
        Row digest = lengths.row();
        add(digest.key(), digest.value());
    }

    void addState(EncodedState state) {
        add(
                STATE,
                new RowOutput()
                        .encoded(new Encoded(
                                state.serializer(),
                                state.manifest(),
                                state.bytes().joined()))
                        .finish());
    }

    /** Makes the backup fail unless it gets this entity. */
    void require(Item.Owner entity) {
        if (!entity.equals(lastRequired)) {
            lastRequired = entity;
            rows.add(number, Item.Owner.cellOf(entity), Row.DELETED, origin);
        }
    }

    /** The elapsed time at which something of this age has happened. */
    long elapsedAt(long ageMillis) {
        return Math.max(0, start.elapsedMillis() - ageMillis);
    }

    /**
     * Writes the file, after the rows are sorted and the earlier shards written. {@code empty} is the head of entities.
     */
    BackupInfo write(Path file, String group, Instant taken, Supplier<EncodedState> empty) throws IOException {
        ManagedState.Retention retention = new ManagedState.Retention(
                start.retention().millis(),
                Math.max(
                        start.retention().bytes(),
                        counters.keys().end()
                                + Math.max(
                                        counters.keys().end(), counters.keys().replyBytes())));
        Blocks head = application.hasEntities()
                ? head(
                        id,
                        start,
                        forks,
                        empty.get(),
                        new ManagedState(start.version(), List.of(), List.of(), retention, List.of(), counters))
                : plainHead(retention);
        return NewBackupFile.write(file, group, id, start.last(), taken, out -> {
            if (!application.hasEntities() && rowBytes == 0) {
                NewBackupFile.copy(head, out);
                return;
            }
            TableWriter table = new TableWriter(new TableEnvelope(entities, rowBytes, "", head), this::next);
            while (table.position() < table.size()) {
                out.write(table.next(Blocks.BLOCK_BYTES));
            }
        });
    }

    static Blocks head(UUID id, Item.Shard start, List<Fork> forks, EncodedState state, ManagedState managed) {
        return SnapshotFormat.toBlocks(
                new Snapshot(
                        id,
                        start.last(),
                        Members.NONE
                                .withFeatureLevel(start.featureLevel())
                                .withPredecessors(Predecessors.NONE.withForks(forks)),
                        start.timeMillis(),
                        start.elapsedMillis(),
                        start.timeMillis(),
                        0,
                        0,
                        List.of(),
                        List.of(),
                        state,
                        managed.holding(HeldWork.bits(start.held()))),
                Long.MAX_VALUE);
    }

    private Blocks plainHead(ManagedState.Retention retention) {
        Row first = next();
        if (first == null || first.key().length > 0) {
            throw CommandException.unusable("The state of shard " + number + " is missing.");
        }
        Encoded state = new RowInput(first.value()).encoded();
        List<Record> all = new ArrayList<>();
        for (Sorter.Entry ahead = rows.peek();
                ahead != null && ahead.shard() == number && !isInTable(ahead.key());
                ahead = rows.peek()) {
            Optional.ofNullable(RowFormat.contentOf(Objects.requireNonNull(next())))
                    .ifPresent(all::add);
        }
        return head(
                id,
                start,
                forks,
                new EncodedState(state.serializer(), state.manifest(), Blocks.of(state.bytes())),
                new ManagedState(
                        start.version(),
                        only(all, ManagedState.Timer.class)
                                .sorted(Timers.FIRING_ORDER)
                                .toList(),
                        new HeapEffects(only(all, ManagedState.Effect.class).toList()).copy(),
                        retention,
                        only(all, ManagedState.Key.class).toList()));
    }

    private static <T> Stream<T> only(List<Record> all, Class<T> type) {
        return all.stream().filter(type::isInstance).map(type::cast);
    }

    /** Returns the next row, which must have been added exactly once. */
    private @Nullable Row next() {
        Sorter.Entry place = rows.peek();
        if (place == null || place.shard() != number) {
            return null;
        }
        Sorter.Entry found = null;
        for (Sorter.Entry ahead = place; ahead != null && ahead.hasPlaceOf(place); ahead = rows.peek()) {
            Sorter.Entry entry;
            try {
                entry = Objects.requireNonNull(rows.next());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            if (entry.value().length > 0 && found != null) {
                String what = entry.key().length > 0 && CellKeys.holdsValue(entry.key())
                        ? "The key \"" + CellKeys.describe(entry.key()) + "\""
                        : "This record";
                throw CommandException.unusable(origins.apply(entry.origin()) + ": " + what
                        + " is repeated. It first occurs in " + origins.apply(found.origin()) + ".");
            }
            found = entry.value().length > 0 ? entry : found;
        }
        if (found == null) {
            throw CommandException.unusable(origins.apply(place.origin()) + ": The entity "
                    + CellKeys.describe(place.key()) + " of this row is missing. Add it, or remove its rows.");
        }
        return new Row(found.key(), found.value());
    }
}
