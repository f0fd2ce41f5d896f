package io.murmuration.machine.internal;

import io.murmuration.machine.Answer;
import io.murmuration.machine.Command;
import io.murmuration.machine.Index;
import io.murmuration.machine.KeyRange;
import io.murmuration.machine.Keys;
import io.murmuration.machine.Meta;
import io.murmuration.machine.Page;
import io.murmuration.machine.Query;
import io.murmuration.machine.RowCount;
import io.murmuration.machine.RowPage;
import io.murmuration.machine.RowRange;
import io.murmuration.machine.Rows;
import io.murmuration.machine.Table;
import io.murmuration.machine.internal.CellKeys.Space;
import io.murmuration.machine.internal.Cells.Cell;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The implementation of {@link Rows}. Its limits in rows hold on every replica. Those in bytes hold only in dry runs
 * and queries, because sizes differ between releases. Called folds and queries share the limits of their caller. Not
 * thread-safe.
 */
public final class EntityRows implements Rows {
    /** The stored size of the largest row that a fold may put. */
    public static final int ROW_BYTES_MAX = 128 << 10;

    private static final int READS_MAX = 10_000;
    private static final int WRITES_MAX = 1_000;
    private static final int FOUND_MAX = 16;
    private static final int BYTES_MAX = 4 << 20;
    private static final String HIDDEN_GENERATION = "-1";

    final Kinds kinds;
    final Kind kind;
    final String entity;

    /** Null in a query. */
    final @Nullable Meta meta;

    /** Null unless another fold or query has called this one. */
    final @Nullable Calls caller;

    /** The state at the start, or after the last called command. */
    private EntityState<?> base;

    // Created on demand, because most folds use no rows.
    private @Nullable CellWriter writer;
    private @Nullable Map<String, String> generations;
    private @Nullable Calls calls;

    /** The rows that were found last, and have not been written since. */
    private final List<Cell> found = new ArrayList<>(0);

    /** The thread of a running fold; otherwise null. */
    private @Nullable Thread thread;

    private @Nullable Throwable failure;
    private int reads;
    private int skipped;
    private int writes;
    private long readBytes;
    private long heldBytes = PageQuery.BYTES_MAX / 2;
    private boolean hasPut;
    private OnRejection onRejection = OnRejection.UNDECIDED;

    /** What the fold wants a rejection to do with its changes. */
    public enum OnRejection {
        /** It has not chosen. */
        UNDECIDED,
        /** It has called {@link Rows#keepOnRejection}. */
        KEEP,
        /** It has called {@link Rows#discardOnRejection}. */
        DISCARD
    }

    /** The rows of an entity, for a fold or, without {@code meta}, for a query. */
    public EntityRows(EntityState<?> state, Kind kind, String entity, @Nullable Meta meta, @Nullable Calls caller) {
        this.kinds = Kinds.of(state.schema());
        this.kind = kind;
        this.entity = entity;
        this.base = state;
        this.caller = caller;
        this.meta = meta;
        this.thread = meta == null ? null : Thread.currentThread();
    }

    /** The table with the changes so far. */
    public EntityTable table() {
        return writer == null ? base.table() : writer.cells();
    }

    EntityState<?> state() {
        return writer == null ? base : base.with(writer.cells());
    }

    /** Drops the writer, whose table and catalogs a called fold makes stale. The state includes its changes. */
    void continueFrom(EntityState<?> state) {
        settle(0);
        base = state;
    }

    /** Ends the writer's work, and counts it together with an entity of this size. */
    public void settle(int entityBytes) {
        root().calls().settledBytes += entityBytes + (writer == null ? 0 : writer.bytes());
        writer = null;
        countWritten();
    }

    private EntityRows root() {
        return caller == null ? this : caller.root.rows;
    }

    private Calls calls() {
        if (calls == null) {
            calls = new Calls(this);
        }
        return calls;
    }

    /** The commands that the fold has called, or null if there are none. */
    public @Nullable Calls calledCommands() {
        return calls != null && calls.hasCommands() ? calls : null;
    }

    @Override
    public <R> Answer<R> call(Command<R> command) {
        return guarded(() -> calls().call(command, false));
    }

    @Override
    public <R> Answer<R> tryCall(Command<R> command) {
        return guarded(() -> calls().call(command, true));
    }

    @Override
    public <R> R query(Query<R> query) {
        return guarded(() -> calls().query(query));
    }

    /** Whether the fold has put a row. */
    public boolean hasPut() {
        return hasPut;
    }

    /** The fold has returned or thrown, so it may no longer use these rows. Throws their first failure. */
    public void endFold() {
        thread = null;
        if (calls != null) {
            calls.endFold();
        }
        requireIntact();
    }

    /** Throws the first failure again. It may be local to this replica, so no fold may catch it and continue. */
    public void requireIntact() {
        if (failure != null) {
            EntityRows.<RuntimeException>rethrow(failure);
        }
    }

    @SuppressWarnings("unchecked") // a called fold in Kotlin or Scala may throw a checked exception
    private static <T extends Throwable> void rethrow(Throwable thrown) throws T {
        throw (T) thrown;
    }

    /** Whether the fold has put a row, or deleted one that existed. */
    public boolean hasChanges() {
        return writer != null && writer.bytes() > 0;
    }

    /** The fold's choice. */
    public OnRejection onRejection() {
        return onRejection;
    }

    @Override
    public void keepOnRejection() {
        onRejection = OnRejection.KEEP;
    }

    @Override
    public void discardOnRejection() {
        onRejection = OnRejection.DISCARD;
    }

    /** Shows the fold only the rows that it puts, in a generation that no entity has. They must be discarded. */
    public void hideStored() {
        generations = new HashMap<>();
        for (Relation table : kind.tables) {
            generations.put(table.name(), HIDDEN_GENERATION);
        }
    }

    /** Undoes the fold's own changes after {@link #hideStored}, and keeps those of its calls. */
    public void discardHidden() {
        rollBack();
        if (calledCommands() != null) {
            // A call has continued from the rows that were put before it.
            kind.tables.forEach(table -> writer().deleteRows(table, entity, HIDDEN_GENERATION, WRITES_MAX));
        }
    }

    /** Undoes all changes, including those of called folds. */
    public void rollBackTo(EntityState<?> start) {
        rollBack();
        base = start;
        calls = null;
    }

    /** Undoes the changes since the last called command, if any. */
    public void rollBack() {
        writer = null;
        hasPut = false;
    }

    @Override
    public <T> Optional<T> find(Table<T> table, String key) {
        return guarded(() -> {
            TableSpec<T> spec = (TableSpec<T>) table;
            Relation relation = own(spec.name());
            Cell cell = Keys.isValid(key) ? take(relation, key) : null;
            if (cell != null && found.add(cell) && found.size() > FOUND_MAX) {
                found.remove(0);
            }
            countRead(cell == null ? 0 : cell.stored().length);
            return cell != null && cell.exists() ? Optional.of(spec.type().cast(cell.value())) : Optional.empty();
        });
    }

    @Override
    public <T> RowPage<T> page(RowRange<T> range) {
        return guarded(() -> {
            RangeSpec<T> spec = RangeSpec.of(range);
            Relation table = ownTableOf(spec.source());
            String owner = table == null ? null : entity;
            List<Page.Entry<T>> entries = new ArrayList<>();
            Optional<String> next =
                    scan(spec, table, filling(entries, spec.positions().limit()));
            if (entries.isEmpty()) {
                countRead(0);
            }
            Page<T> page = new Page<>(entries, next);
            return meta == null ? spec.answerOf(page, owner) : spec.rowsOf(page, owner);
        });
    }

    @Override
    public RowCount count(RowRange<?> range, int limit) {
        return guarded(() -> {
            if (meta != null) {
                LegacyFolds.refuse("Rows.count", cells().rules());
            }
            RangeSpec<?> spec = RangeSpec.of(range);
            RowCounter counter = new RowCounter(limit, () -> countRead(0));
            var _ = scan(spec, ownTableOf(spec.source()), counter);
            return counter.count();
        });
    }

    /** Scans this entity's part of a table, or without one its partition. */
    private Optional<String> scan(RangeSpec<?> spec, @Nullable Relation table, PageSource.Visitor visitor) {
        PageSource source = spec.source();
        if (meta == null || cells().isDryRun()) {
            Catalog.requireTrusted(cells(), kinds.indexId(source.index()));
        }
        KeyRange positions = meta == null ? spec.checkedPositions(table == null ? null : entity) : spec.positions();
        PageScan scan = new PageScan(source, kinds, cells(), positions, visitor);
        return table == null
                ? scan.acrossWithoutGaps(this::countDeleted)
                : scan.within(table, entity, generation(table));
    }

    /** Counts and collects the items of a page. Within a fold, their sizes must not decide where it ends. */
    @SuppressWarnings("unchecked") // put has checked the type
    <T> PageSource.Visitor filling(List<Page.Entry<T>> entries, int limit) {
        EntityRows root = root();
        long before = root.readBytes;
        return (position, cell, bytes) -> {
            if (PageQuery.isFull(entries.size(), root.meta == null ? root.readBytes - before + bytes : 0, limit)) {
                return false;
            }
            countRead(bytes);
            return entries.add(new Page.Entry<>(position, (T) cell.value()));
        };
    }

    /** Checks that this entity may read a range. Returns null if that spans the entities of its partition. */
    private @Nullable Relation ownTableOf(PageSource source) {
        String partition = source.partition();
        if (partition != null) {
            kinds.partitions().requireReadable(entity, partition);
            if (!source.table().isEmpty()) {
                cells().requireOnAllMembers(kinds.table(source.table()).name());
            }
            return null;
        }
        if (source.table().isEmpty()) {
            throw Refusals.of(
                    "The index " + IndexSpec.withoutRule(source.index()) + " spans entities. Read it with pagingRows"
                            + (kinds.partitions().isDeclared() ? ", or add .in(partition) to the range." : "."));
        }
        return own(source.table());
    }

    @Override
    public boolean isComplete(Index<?, ?> index) {
        return guarded(() -> {
            String id = kinds.indexId(((IndexSpec<?, ?>) index).id);
            countRead(0);
            Relation relation = kinds.relationOfIndex(id);
            return Catalog.read(cells(), relation).isComplete(id, relation, cells())
                    && (meta != null
                            || !(cells().rules().mismatched().contains(id)
                                    || cells().cell(Space.STALE.key(id)).exists()));
        });
    }

    @Override
    public <T> void put(Table<T> table, String key, T row) {
        hasPut = guarded(() -> {
            Relation relation = own(((TableSpec<T>) table).name());
            if (!Keys.isValid(key)) {
                throw Refusals.ofInput(
                        "The key of a row of " + relation.name() + " must have 1 to " + Keys.LENGTH_MAX
                                + " characters of valid Unicode.",
                        null);
            }
            if (!relation.type().isInstance(row)) {
                throw Refusals.of("A row of " + relation.name() + " must be a "
                        + relation.type().getSimpleName() + ", and not null.");
            }
            return write(relation, key, row);
        });
    }

    @Override
    public void delete(Table<?> table, String key) {
        var _ = guarded(() -> Keys.isValid(key) && write(own(((TableSpec<?>) table).name()), key, null));
    }

    private boolean write(Relation table, String key, @Nullable Object row) {
        require(++root().writes, WRITES_MAX, "writes more than %,d rows");
        int bytes = writer().setRow(table, take(table, key), row);
        if (bytes > ROW_BYTES_MAX && cells().isDryRun()) {
            throw Refusals.ofSize(String.format(
                    Locale.ROOT,
                    "The row %s of %s has %,d bytes, and the limit is %,d. Split it.",
                    key,
                    table.name(),
                    bytes,
                    ROW_BYTES_MAX));
        }
        countWritten();
        return true;
    }

    private void countWritten() {
        if (cells().isDryRun()) {
            require(writtenBytes(), BYTES_MAX, "writes more than %,d bytes of rows and index entries");
        }
        reserveMemory();
    }

    private long writtenBytes() {
        Calls all = root().calls;
        return (all == null ? 0 : all.settledBytes) + (writer == null ? 0 : writer.bytes());
    }

    /** Counts a row or a called entity, before it is decoded. */
    public void countRead(int bytes) {
        EntityRows root = root();
        require(++root.reads, READS_MAX, "reads more than %,d rows");
        root.readBytes += bytes;
        if (root.meta == null || cells().isDryRun()) {
            require(root.readBytes, BYTES_MAX, "reads more than %,d bytes of rows");
        }
        reserveMemory();
    }

    /** Counts a row of a deleted entity. A retry finds it swept, unless this command has deleted it. */
    void countDeleted(byte[] marker) {
        EntityRows root = root();
        if (root.calls != null && root.calls.garbage.stream().anyMatch(own -> Arrays.equals(own, marker))) {
            require(++root.reads, READS_MAX, "reads more than %,d rows, some of an entity that it has deleted");
        } else if (++root.skipped > READS_MAX) {
            throw IndexNotReady.unswept();
        }
    }

    private void reserveMemory() {
        EntityRows root = root();
        long bytes = root.readBytes + writtenBytes();
        if (bytes > 2 * root.heldBytes) {
            root.heldBytes = bytes;
            cells().awaitDecodeMemory((int) Math.min(bytes, BYTES_MAX));
        }
    }

    private void require(long used, int limit, String excess) {
        if (used > limit) {
            EntityRows root = root();
            String function = root.meta == null ? "query" : "fold";
            String exceeds = String.format(Locale.ROOT, excess, limit);
            String why = root.calls == null
                    ? "The " + function + " of the entity " + root.entity + " " + exceeds
                            + ". Split the work into several steps."
                    : Refusals.INVALID_CALL + "the " + function + " " + exceeds
                            + ", counting the entities and rows of its calls. Split the work of the entity "
                            + root.entity + " into several steps.";
            throw limit == BYTES_MAX ? Refusals.ofSize(why) : Refusals.ofInput(why, null);
        }
    }

    private <T> T guarded(Supplier<T> operation) {
        requireIntact();
        try {
            requireInFold();
            if (meta != null && !cells().rules().usesRows()) {
                throw Refusals.ofInput("The command of a machine version uses rows, so it runs as a timer.", null);
            }
            return operation.get();
        } catch (Throwable thrown) {
            failure = thrown;
            throw thrown;
        }
    }

    /**
     * Concurrent or late changes would be lost. Without logged results, a refusal could differ between replicas. A
     * machine without calls may hand its rows to another thread and wait, which 0.4.0 allows.
     */
    @SuppressWarnings("ReferenceEquality") // threads have no other equality
    private void requireInFold() {
        if (meta != null
                && thread != Thread.currentThread()
                && kinds.hasCalls()
                && FoldRules.of(base.table()).keepsWork()) {
            throw new IllegalStateException("The Rows of the entity " + entity
                    + " are used on another thread, or after their fold has returned."
                    + " Use them only in that fold, without parallel streams or futures.");
        }
    }

    private Relation own(String name) {
        Relation table = kinds.table(name);
        if (!table.kind().equals(kind.name())) {
            throw Refusals.of("The table " + name + " belongs to another kind of entity. Ask that entity with"
                    + " Rows#query, or if it is in another partition, with a request.");
        }
        cells().requireOnAllMembers(name);
        return table;
    }

    /** Removes a row from those that were found, or else reads it. */
    private Cell take(Relation table, String row) {
        byte[] key = Space.ROW.key(table.name(), entity, generation(table), row);
        for (int at = 0; at < found.size(); at++) {
            if (Arrays.equals(found.get(at).key(), key)) {
                return found.remove(at);
            }
        }
        return cells().cell(key);
    }

    private String generation(Relation table) {
        if (generations == null) {
            generations = new HashMap<>();
        }
        return generations.computeIfAbsent(table.name(), name -> {
            Cell cell = cells().cell(Space.GENERATION.key(name, entity));
            return cell.exists() ? (String) cell.value() : "0";
        });
    }

    private Cells cells() {
        return (Cells) table();
    }

    private CellWriter writer() {
        if (meta == null) {
            throw Refusals.of("A query cannot change rows. Use a command.");
        }
        if (writer == null) {
            writer = new CellWriter(cells(), meta);
        }
        return writer;
    }

    /** Updates the indices of the entity, which is about to be replaced, or deleted if {@code next} is null. */
    public void reindexEntity(Cell cell, @Nullable Object next, int version) {
        if (!kind.indices.isEmpty()
                && kind.entities.hasCatalogIn(version)
                && cells().rules().indexesEntities()) {
            writer().reindex(kind.entities, cell, next);
        }
    }

    /**
     * Deletes a few rows, and hides the rest behind a new generation. Returns whether {@link Maintenance#SWEEP} must
     * follow.
     */
    public boolean deleteAll() {
        boolean remain = false;
        int limit = kinds.batches().inline();
        for (Relation table : storedTables()) {
            String generation = generation(table);
            if (writer().deleteRows(table, entity, generation, limit) > limit) {
                byte[] marker = Space.GARBAGE.key(table.name(), entity, generation);
                writer().set(marker, CellKeys.PRESENT);
                if (caller != null) {
                    caller.root.garbage.add(marker);
                }
                writer().set(Space.GENERATION.key(table.name(), entity), Long.toString(Long.parseLong(generation) + 1));
                remain = true;
            } else {
                writer().forgetGeneration(table, entity);
            }
        }
        return remain;
    }

    /** Until the group drops a table, every release deletes its rows with their entity. */
    private List<Relation> storedTables() {
        StoredSchema schema = kinds.dropping().isEmpty() ? null : StoredSchema.read(cells());
        if (schema == null) {
            return kind.tables;
        }
        List<Relation> all = new ArrayList<>(kind.tables);
        schema.relations().forEach((name, part) -> {
            if (part.owner().equals(kind.entities.name()) && kinds.dropping().contains(name)) {
                all.add(Relation.named(name));
            }
        });
        return all;
    }

    /** Notes that an incarnation of the entity awaits the answer to a request. Null stands for the current one. */
    public void await(RequestOrAnswer<?> request, @Nullable String incarnation) {
        writer().set(
                        request.pendingKey(),
                        incarnation != null ? incarnation : Incarnations.current(cells(), kind.name(), entity));
    }

    /** Sets the entity's current incarnation, or keeps it if {@code next} is null, for as long as requests need it. */
    public void updateIncarnation(@Nullable String next) {
        Incarnations.update(writer(), kind.name(), entity, next);
    }
}
