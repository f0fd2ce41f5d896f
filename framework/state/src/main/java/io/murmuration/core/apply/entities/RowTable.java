package io.murmuration.core.apply.entities;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.hash.Digest;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.RowCursor;
import io.murmuration.core.model.table.TableFailed;
import io.murmuration.machine.internal.CalledFold;
import io.murmuration.machine.internal.CellKeys;
import io.murmuration.machine.internal.Cells;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.EntityTable;
import io.murmuration.machine.internal.FoldRules;
import io.murmuration.machine.internal.IndexCheck;
import io.murmuration.machine.internal.KeyTree;
import io.murmuration.machine.internal.Kinds;
import io.murmuration.machine.internal.Refusals;
import io.murmuration.machine.internal.StoredRows;
import io.murmuration.machine.internal.ValueCodec;
import io.murmuration.machine.spi.EntityRefused;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A replica's entities after some command, as an immutable value. Each entity is encoded and verified when a fold
 * returns it, and decoded for each use, so tables in the heap and on disk behave alike.
 *
 * <p>Without a {@link Backing}, the tree holds all rows. With one, it holds the changes that are not written yet,
 * deletions included. A dry run therefore needs no copy: its changes only extend its own tree. The changes that a
 * snapshot has written stay in the tree as a cache, until it has used up its heap or {@linkplain Backing#spill spills}.
 */
public final class RowTable implements Cells, StoredRows {
    /** What a change takes in the heap besides its key and value: a node and two array headers. */
    private static final int CHANGE_OVERHEAD_BYTES = 80;

    /** A larger entity is not left in the table in its decoded form. */
    private static final int DECODED_BYTES_MAX = 1 << 10;

    private static final byte[] FIRST_KEY = {};

    /**
     * What a table tells the leader during dry runs.
     *
     * @param relations receives the name of each table and further kind that is used, and may refuse it
     * @param rollbacks receives the sentences of {@link Cells#warnUnlessAnswered}
     */
    public record Guard(Consumer<String> relations, Consumer<String> warnings, Consumer<String> rollbacks) {
        public Guard(Consumer<String> relations, Consumer<String> warnings) {
            this(relations, warnings, any -> {});
        }

        public Guard withRollbacks(Consumer<String> listener) {
            return new Guard(relations, warnings, listener);
        }
    }

    /** What all versions of a table share. */
    private record Context(
            Codec codec,
            boolean copiesInitial,
            @Nullable Backing backing,
            @Nullable Guard guard,
            FoldRules rules,
            UnreadableKey unreadable) {
        Context(Codec codec, boolean copiesInitial, @Nullable Backing backing) {
            this(codec, copiesInitial, backing, null, FoldRules.LATEST, new UnreadableKey());
        }
    }

    /**
     * What the tree of a table on disk takes in the heap.
     *
     * @param unwrittenBytes the part of the changes after {@code writtenIndex}
     * @param cells for a table in the heap, how many cells are not entities
     */
    private record Footprint(long bytes, long unwrittenBytes, long writtenIndex, long cells) {
        static final Footprint NONE = new Footprint(0, 0, 0);

        Footprint(long bytes, long unwrittenBytes, long writtenIndex) {
            this(bytes, unwrittenBytes, writtenIndex, 0);
        }

        Footprint plusCells(long added) {
            return new Footprint(0, 0, 0, cells + added);
        }

        Footprint plus(byte[] key, KeyTree.@Nullable Node<byte[]> replaced, byte[] value) {
            long added = changeBytes(key, value);
            long freed = replaced == null ? 0 : changeBytes(key, Objects.requireNonNull(replaced.value()));
            long freedUnwritten = replaced != null && replaced.index() > writtenIndex ? freed : 0;
            return new Footprint(bytes + added - freed, unwrittenBytes + added - freedUnwritten, writtenIndex);
        }
    }

    /**
     * What a fold has stored under a key, even if that changed nothing.
     *
     * @param entity null if the key has none
     * @param edit the same in encoded form
     * @param earlier the previous write of the same fold
     * @param replaced the previous value, or null if that is large
     * @param called the fold that this write has ended, if it was called and has emitted effects
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Write(
            String key,
            @Nullable Object entity,
            Edit edit,
            @Nullable Write earlier,
            byte @Nullable [] replaced,
            @Nullable CalledFold called) {
        public Write {
            replaced = edit.lengthBefore() > DECODED_BYTES_MAX ? null : replaced;
        }
    }

    /**
     * A write that an equal table can {@linkplain #applyEdit apply} without reading the disk.
     *
     * @param lengthBefore the length of the value that it has replaced
     * @param value null if the row has stayed as it was
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Edit(byte[] key, int lengthBefore, byte @Nullable [] value) implements Cells.Replacement {
        /** The heap that it takes. */
        public long bytes() {
            return changeBytes(key, value == null ? Row.DELETED : value);
        }
    }

    private final Context context;
    private final KeyTree<byte[]> tree;
    private final long size;
    private final long rowBytes;
    private final Footprint footprint;

    /** The log index of the last command that was folded into it. */
    private final long index;

    private final @Nullable Write write;

    /** A cache, which later versions inherit. A race between readers only loses some of it. */
    Gaps gaps = Gaps.NONE;

    private RowTable(Context context, KeyTree<byte[]> tree, long size, long rowBytes, Footprint footprint, long index) {
        this(context, tree, size, rowBytes, footprint, index, null);
    }

    private RowTable(
            Context context,
            KeyTree<byte[]> tree,
            long size,
            long rowBytes,
            Footprint footprint,
            long index,
            @Nullable Write write) {
        this.write = write;
        this.context = context;
        this.tree = tree;
        this.size = size;
        this.rowBytes = rowBytes;
        this.footprint = footprint;
        this.index = index;
    }

    /** An empty table in the heap, for the initial entity of each kind. */
    public static RowTable empty(Codec codec, Object... initials) {
        boolean mutable = !Arrays.stream(initials).allMatch(codec::isImmutable);
        Context heap = new Context(codec, mutable, null);
        return new RowTable(heap, KeyTree.empty(), 0, 0, Footprint.NONE, 0);
    }

    /** The table of a replica's state, or null if that holds no entities. */
    public static @Nullable RowTable of(Object state) {
        EntityState<?> entities = EntityState.in(state);
        return entities != null && entities.table() instanceof RowTable table ? table : null;
    }

    /** Returns a state in which any entities are encoded. */
    @SuppressWarnings("unchecked") // only the table changes
    public static <S> S encoding(S state, Codec codec) {
        EntityState<?> entities = EntityState.in(state);
        if (entities == null || entities.table() instanceof RowTable) {
            return state;
        }
        EntityTable table =
                entities.copiedInto(empty(codec, Kinds.of(entities.schema()).initials()));
        return (S) EntityState.rewrapped(Objects.requireNonNull(state), entities.with(table));
    }

    /** Returns a state of entities with this table in place of its own. */
    @SuppressWarnings("unchecked") // only the table changes
    public <S> S placedIn(S state) {
        return (S) EntityState.rewrapped(
                Objects.requireNonNull(state),
                Objects.requireNonNull(EntityState.in(state)).with(this));
    }

    /** A table in the heap with these rows, which are in ascending order. */
    public RowTable holding(List<KeyTree.Node<byte[]>> rows, long bytes) {
        Context heap = new Context(context.codec(), context.copiesInitial(), null);
        long entities = rows.stream().filter(row -> Row.isEntity(row.key())).count();
        return new RowTable(
                heap,
                KeyTree.ofSorted(rows),
                entities,
                bytes,
                Footprint.NONE.plusCells(rows.stream()
                        .filter(row -> CellKeys.isBelowEntity(row.key()))
                        .count()),
                0);
    }

    /** A table without changes, over rows on disk. */
    public RowTable over(Backing backing, long rows, long bytes) {
        Context disk = new Context(context.codec(), context.copiesInitial(), backing);
        return new RowTable(disk, KeyTree.empty(), rows, bytes, Footprint.NONE, 0);
    }

    /** Turns the rows that folds have added to an empty table in the heap into changes of an empty table on disk. */
    public RowTable movedTo(Backing empty) {
        Context disk = new Context(context.codec(), context.copiesInitial(), empty);
        long bytes = rowBytes;
        for (var nodes = tree.from(FIRST_KEY); nodes.hasNext(); nodes.next()) {
            bytes += CHANGE_OVERHEAD_BYTES;
        }
        return new RowTable(disk, tree, size, rowBytes, new Footprint(bytes, bytes, 0), index);
    }

    /** An equal table for dry runs. Its successors have the guard too. */
    public RowTable guardedBy(Guard guard) {
        Context guarded = new Context(
                context.codec(), context.copiesInitial(), context.backing(), guard, rules(), context.unreadable());
        return new RowTable(guarded, tree, size, rowBytes, footprint, index);
    }

    @Override
    public RowTable under(FoldRules rules) {
        Context next = new Context(
                context.codec(),
                context.copiesInitial(),
                context.backing(),
                context.guard(),
                rules,
                context.unreadable());
        return knowing(gaps, new RowTable(next, tree, size, rowBytes, footprint, index));
    }

    @Override
    public FoldRules rules() {
        return context.rules();
    }

    @Override
    public long size() {
        return size;
    }

    /** The size of all rows in a snapshot. */
    public long rowBytes() {
        return rowBytes;
    }

    /** The heap that the unwritten changes of a table on disk take. */
    public long changesBytes() {
        return footprint.unwrittenBytes();
    }

    /** The heap that a table on disk takes, including the written changes that it still holds. */
    public long heapBytes() {
        return footprint.bytes();
    }

    public long index() {
        return index;
    }

    public @Nullable Backing backing() {
        return context.backing();
    }

    @Override
    public Object copyOf(Object initial) {
        return context.copiesInitial() ? context.codec().copy(initial) : initial;
    }

    /** An {@code equals} may ignore fields, or compare arrays by identity, so the contents decide. */
    @Override
    @SuppressWarnings("ReferenceEquality") // saves the hashes
    public boolean isUnchanged(Object initial, Object entity) {
        if (!context.copiesInitial() && (entity == initial || !entity.equals(initial))) {
            return entity == initial;
        }
        Codec codec = context.codec();
        try {
            return Arrays.equals(codec.hashState(entity, () -> false), codec.hashState(initial, () -> false));
        } catch (Codec.CodecException unreadable) {
            return false;
        }
    }

    @Override
    public Slot slot(String text) {
        byte[] key = text.getBytes(UTF_8);
        KeyTree.Node<byte[]> change = tree.find(key);
        return slot(text, key, change != null ? Objects.requireNonNull(change.value()) : stored(key));
    }

    @Override
    public Slot slot(String text, Cell known) {
        return slot(text, known.key(), known.stored());
    }

    private Slot slot(String text, byte[] key, byte[] value) {
        used(value);
        return new Slot() {
            @Override
            public @Nullable Object entity() {
                return value.length == 0 ? null : decode(FIRST_KEY, text, value);
            }

            @Override
            public EntityTable with(@Nullable Object entity, long at) {
                byte[] next = entity == null ? Row.DELETED : encode(text, entity);
                used(next);
                Edit edit = new Edit(key, value.length, Arrays.equals(value, next) ? null : next);
                return applyEdit(edit, at).after(new Write(text, entity, edit, writeAt(at), value, null));
            }
        };
    }

    @Override
    public Cell cell(byte[] key) {
        return new StoredCell(key, valueOf(key));
    }

    /** A cell whose value is known. */
    public Cell cell(byte[] key, byte[] stored) {
        return new StoredCell(key, stored);
    }

    @Override
    public Cell twinOf(Cell cell, byte[] key) {
        return new StoredCell(key, cell.stored());
    }

    private final class StoredCell implements Cell {
        private final byte[] key;
        private final byte[] stored;

        StoredCell(byte[] key, byte[] stored) {
            this.key = key;
            this.stored = stored;
        }

        @Override
        public byte[] key() {
            return key;
        }

        @Override
        public boolean exists() {
            return stored.length > 0;
        }

        @Override
        public byte[] stored() {
            return stored;
        }

        @Override
        public Object value() {
            if (!CellKeys.holdsValue(key)) {
                return new String(stored, UTF_8);
            }
            String name = CellKeys.describe(key);
            used(stored);
            return decode(key, name, stored);
        }
    }

    @Override
    public Cells with(Cell cell, @Nullable Object value, long at) {
        byte[] key = cell.key();
        byte[] next = Row.DELETED;
        if (value != null && CellKeys.holdsValue(key)) {
            next = encode(CellKeys.describe(key), value);
            used(next);
        } else if (value != null) {
            next = ((String) value).getBytes(UTF_8);
        }
        Edit edit = new Edit(key, cell.stored().length, Arrays.equals(cell.stored(), next) ? null : next);
        return applyEdit(edit, at)
                .after(new Write(new String(key, ISO_8859_1), value, edit, writeAt(at), cell.stored(), null));
    }

    @Override
    public @Nullable Cell scan(byte[] from, byte[] until, boolean descending, Predicate<Cell> continues) {
        try (RowCursor rows = new RangeCursor(this, from, until, descending)) {
            for (Row row = rows.next(); row != null; row = rows.next()) {
                Cell cell = new StoredCell(row.key(), row.value());
                if (!continues.test(cell)) {
                    return cell;
                }
            }
            return null;
        }
    }

    MergedCursor merged(byte[] from, byte[] until, boolean descending) {
        return new MergedCursor(
                tree.between(from, until, descending),
                storedRows(backing -> backing.range(from, until, descending)),
                descending);
    }

    private static RowTable knowing(Gaps known, RowTable fresh) {
        fresh.gaps = known;
        return fresh;
    }

    @Override
    public boolean isDryRun() {
        return context.guard() != null;
    }

    @Override
    public void requireOnAllMembers(String relation) {
        if (context.guard() != null) {
            context.guard().relations().accept(relation);
        }
    }

    @Override
    public void warn(String sentence) {
        if (context.guard() != null) {
            context.guard().warnings().accept(sentence);
        }
    }

    @Override
    public void warnUnlessAnswered(String sentence) {
        if (context.guard() != null) {
            context.guard().rollbacks().accept(sentence);
        }
    }

    @Override
    public int writtenBytes() {
        if (write == null) {
            return 0;
        }
        byte[] value = write.edit().value();
        return value == null ? write.edit().lengthBefore() : value.length;
    }

    @Override
    public void awaitDecodeMemory(int bytes) {
        Backing backing = context.backing();
        if (backing != null) {
            backing.memory().used(bytes);
        }
    }

    /** How many entities, rows and index entries a table in the heap has. */
    public long heapCells() {
        return size + footprint.cells();
    }

    /** Returns the value of any row, or {@link Row#DELETED}. */
    public byte[] valueOf(byte[] key) {
        KeyTree.Node<byte[]> change = tree.find(key);
        return usedIfLarge(change != null ? Objects.requireNonNull(change.value()) : stored(key));
    }

    private byte[] usedIfLarge(byte[] value) {
        if (value.length > DECODED_BYTES_MAX) {
            used(value);
        }
        return value;
    }

    private void used(byte[] value) {
        awaitDecodeMemory(value.length);
    }

    /** Makes a write that is encoded already, such as one that a dry run has made to an equal table. */
    public RowTable applyEdit(Edit edit, long at) {
        return changed(edit, at).trimmed();
    }

    /** Whether the last fold has left a large decoded entity here, which no budget counts. */
    public boolean holdsLargeWrite() {
        return write != null
                && (write.earlier() != null
                        || Math.max(write.edit().lengthBefore(), write.edit().bytes()) > DECODED_BYTES_MAX);
    }

    public RowTable withoutWrite() {
        return after(null);
    }

    private RowTable after(@Nullable Write last) {
        return knowing(gaps, new RowTable(context, tree, size, rowBytes, footprint, index, last));
    }

    /** The last write of the fold at a log index, if it has returned this table; otherwise null. */
    public @Nullable Write writeAt(long at) {
        return at == index ? write : null;
    }

    @Override
    public Cells endingCall(int step, int effects) {
        Write last = Objects.requireNonNull(write);
        CalledFold called = new CalledFold(last.edit().key(), step, effects);
        return after(new Write(last.key(), last.entity(), last.edit(), last.earlier(), last.replaced(), called));
    }

    /** The called fold behind each effect of that fold, in order. Its own effects follow, and are not listed. */
    public List<CalledFold> emittersAt(long at) {
        List<CalledFold> emitters = null;
        for (Write each = writeAt(at); each != null; each = each.earlier()) {
            if (each.called() != null) {
                emitters = emitters == null ? new ArrayList<>() : emitters;
                emitters.addAll(0, Collections.nCopies(each.called().effects(), each.called()));
            }
        }
        return emitters == null ? List.of() : emitters;
    }

    /** All writes of that fold, oldest first. */
    public List<Edit> editsAt(long at) {
        Write last = writeAt(at);
        if (last != null && last.earlier() == null) {
            return List.of(last.edit());
        }
        List<Edit> edits = new ArrayList<>();
        for (Write each = last; each != null; each = each.earlier()) {
            edits.add(each.edit());
        }
        Collections.reverse(edits);
        return Collections.unmodifiableList(edits);
    }

    private byte[] stored(byte[] key) {
        Backing backing = context.backing();
        if (backing == null) {
            return Row.DELETED;
        }
        byte[] value = backing.get(key);
        requireCurrent(backing);
        return value;
    }

    /** Called after a read, so that a write which has overtaken it is noticed. */
    private void requireCurrent(Backing backing) {
        if (backing.writingIndex() > index) {
            throw TableFailed.closed();
        }
    }

    private RowTable changed(Edit edit, long at) {
        byte[] key = edit.key();
        byte[] after = edit.value();
        if (after == null) {
            return knowing(gaps, new RowTable(context, tree, size, rowBytes, footprint, at));
        }
        Found found = new Found();
        boolean removes = after.length == 0 && context.backing() == null;
        KeyTree<byte[]> next = removes ? tree.without(key) : tree.with(key, after, at, found);
        KeyTree.Node<byte[]> replaced = removes ? tree.find(key) : found.node;
        // After a fold that was not reused, an equal entity may have other bytes here than in the dry run.
        int before = replaced == null ? edit.lengthBefore() : Objects.requireNonNull(replaced.value()).length;
        int added = Integer.signum(after.length) - Integer.signum(before);
        long rows = Row.isEntity(key) ? size + added : size;
        long bytes = rowBytes + Row.size(key, after) - Row.size(key, before);
        if (context.backing() == null) {
            return new RowTable(
                    context,
                    next,
                    rows,
                    bytes,
                    CellKeys.isBelowEntity(key) ? footprint.plusCells(added) : footprint,
                    at);
        }
        return knowing(
                after.length == 0 ? gaps : gaps.splitAt(key),
                new RowTable(context, next, rows, bytes, footprint.plus(key, replaced, after), at));
    }

    private static final class Found implements Consumer<KeyTree.Node<byte[]>> {
        KeyTree.@Nullable Node<byte[]> node;

        @Override
        public void accept(KeyTree.Node<byte[]> replaced) {
            node = replaced;
        }
    }

    private static long changeBytes(byte[] key, byte[] value) {
        return (long) CHANGE_OVERHEAD_BYTES + key.length + value.length;
    }

    /** Returns an equal table that knows which changes have been written, and drops those that it cannot cache. */
    public RowTable trimmed() {
        Backing backing = context.backing();
        long written = backing == null ? 0 : backing.writtenIndex();
        boolean evicts =
                backing != null && (backing.spilledBytes() > 0 || footprint.bytes() >= 2 * backing.changesBytesMax());
        if (written <= footprint.writtenIndex() && !(evicts && footprint.bytes() > footprint.unwrittenBytes())) {
            return this;
        }
        List<KeyTree.Node<byte[]>> kept = new ArrayList<>();
        long bytes = 0;
        for (var nodes = tree.from(FIRST_KEY); nodes.hasNext(); ) {
            KeyTree.Node<byte[]> node = nodes.next();
            if (node.index() > written) {
                kept.add(node);
                bytes += changeBytes(node.key(), Objects.requireNonNull(node.value()));
            }
        }
        Footprint next = new Footprint(evicts ? bytes : footprint.bytes(), bytes, written);
        return knowing(
                gaps, new RowTable(context, evicts ? KeyTree.ofSorted(kept) : tree, size, rowBytes, next, index));
    }

    /** Passes on the changes after an index, in the order of their keys. */
    public void changesAfter(long written, Consumer<Row> each) {
        tree.from(FIRST_KEY).forEachRemaining(node -> {
            if (node.index() > written) {
                each.accept(new Row(node.key(), Objects.requireNonNull(node.value())));
            }
        });
    }

    public boolean hasChangeAfter(long written, byte[] key) {
        KeyTree.Node<byte[]> change = tree.find(key);
        return change != null && change.index() > written;
    }

    /** Whether a snapshot should write the changes now. */
    public boolean isSnapshotDue() {
        Backing backing = context.backing();
        return backing != null && (changesBytes() >= backing.changesBytesMax() || backing.isImported());
    }

    /** Whether folding must wait until the changes are written. */
    public boolean isFull() {
        Backing backing = context.backing();
        return backing != null && changesBytes() >= 2 * backing.changesBytesMax();
    }

    /** By how much the unwritten changes exceed the replica's share of the heap. */
    public long excessBytes() {
        Backing backing = context.backing();
        return backing == null ? 0 : Math.max(0, changesBytes() - 2 * backing.changesBytesMax());
    }

    /** Returns all rows. Unlike this table, the cursor stays readable when later changes are written. */
    public RowCursor cursor() {
        return cursor(FIRST_KEY);
    }

    /** Begins a scan of a replica's current table, without blocking. */
    public EntityScan newScan(IndexCheck indices, Predicate<byte[]> declared) {
        return new EntityScan(new RowCodec(context.codec()), indices, declared, unwatchedCursor(FIRST_KEY));
    }

    /** See {@link Backing#unwatchedCursor}. */
    public RowCursor unwatchedCursor(byte[] from) {
        Backing backing = context.backing();
        RowCursor stored = backing == null ? RowCursor.EMPTY : backing.unwatchedCursor(from);
        return new MergedCursor(tree.from(from), stored, false);
    }

    public RowCursor cursor(byte[] from) {
        return new MergedCursor(tree.from(from), storedRows(backing -> backing.cursor(from)), false);
    }

    private RowCursor storedRows(Function<Backing, RowCursor> opening) {
        Backing backing = context.backing();
        if (backing == null) {
            return RowCursor.EMPTY;
        }
        RowCursor stored = opening.apply(backing);
        try {
            requireCurrent(backing);
        } catch (TableFailed outdated) {
            stored.close();
            throw outdated;
        }
        return stored;
    }

    @Override
    public void scan(String from, Visitor visitor) {
        scanRows(from, (key, value, bytes) -> visitor.visit(key, () -> decode(FIRST_KEY, key, value), bytes));
    }

    @Override
    public ValueCodec values() {
        return new RowCodec(context.codec());
    }

    @Override
    public void scanRows(String from, RowVisitor visitor) {
        try (RowCursor rows = new RangeCursor(this, from.getBytes(UTF_8), CellKeys.endOfFirstKind(), false)) {
            for (Row row = rows.next(); row != null; row = rows.next()) {
                String key = new String(row.key(), UTF_8);
                byte[] value = row.value();
                used(value);
                if (!visitor.visit(key, value, Row.size(row.key(), value))) {
                    return;
                }
            }
        }
    }

    /**
     * Adds a row's contents to a hash, and returns them. Its bytes would not do, because another release may have
     * written them.
     */
    public Object hash(Row row, Digest digest) {
        Object entity = decode(row.key(), CellKeys.describe(row.key()), row.value());
        digest.bytes(row.key()).bytes(context.codec().hashState(entity, () -> false));
        return entity;
    }

    private byte[] encode(String key, Object entity) {
        Encoded encoded = null;
        try {
            encoded = context.codec().encodeEntity(entity);
            return Row.valueOf(encoded);
        } catch (Codec.CodecException refused) {
            String why = "The entity " + key + " cannot be stored. " + refused.getMessage();
            throw encoded == null ? new EntityRefused(why, refused) : Refusals.ofSize(why);
        }
    }

    /** Returns the key of a value that any reader has failed to decode since the last call, or null. */
    public @Nullable String takeUnreadable() {
        return context.unreadable().take();
    }

    /** Any key of the same relation will do for {@code cell}. */
    private Object decode(byte[] cell, String key, byte[] value) {
        try {
            return context.codec().decodeCell(cell, Row.entityOf(value));
        } catch (Codec.CodecException unknown) {
            context.unreadable().set(key);
            throw new EntityRefused(
                    "The entity " + key + " cannot be read. " + unknown.getMessage(),
                    new UnreadableEntity(key, unknown));
        }
    }
}
