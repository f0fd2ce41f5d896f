package io.murmuration.machine.internal;

import io.murmuration.machine.Entities;
import io.murmuration.machine.KeyRange;
import io.murmuration.machine.Keys;
import io.murmuration.machine.Page;
import io.murmuration.machine.RowPage;
import io.murmuration.machine.RowRange;
import io.murmuration.machine.Rows;
import io.murmuration.machine.spi.StateWrapper;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The implementation of {@link Entities}. Two are equal if they hold equal entities. That reads all of them, as
 * {@code hashCode} and {@code toString} do, so only tests may rely on it.
 *
 * @param schema what the machine has declared
 * @param table the entities
 * @param <E> the type of an entity
 */
@SuppressWarnings("unchecked") // the table holds what the folds have returned
public record EntityState<E>(EntitySchema<E> schema, EntityTable table) implements Entities<E> {

    /**
     * {@return a state without entities}
     *
     * @param schema what the machine has declared
     * @param <E> the type of an entity
     */
    public static <E> EntityState<E> empty(EntitySchema<E> schema) {
        return new EntityState<>(schema, ObjectTable.EMPTY);
    }

    /**
     * {@return the entities that a state is or wraps, or null if it is another kind of state}
     *
     * @param state the state of any machine
     */
    public static @Nullable EntityState<?> in(@Nullable Object state) {
        if (state instanceof EntityState<?> entities) {
            return entities;
        }
        return state instanceof StateWrapper<?> wrapper ? in(wrapper.content()) : null;
    }

    /**
     * {@return a state with the same wrappers around another content}
     *
     * @param state any state
     * @param content replaces the innermost content
     */
    public static Object rewrapped(Object state, Object content) {
        return state instanceof StateWrapper<?> wrapper
                ? ((StateWrapper<Object>) wrapper)
                        .withContent(rewrapped(Objects.requireNonNull(wrapper.content()), content))
                : content;
    }

    /**
     * {@return what a codec sees of a state: its wrappers, around the initial entity in place of any entities}
     *
     * @param state the state of any machine
     */
    public static Object withoutTable(Object state) {
        EntityState<?> entities = in(state);
        return entities == null ? state : rewrapped(state, entities.schema.initial());
    }

    /**
     * {@return an equal state whose entities are plain objects, so that it stays readable when its replica moves on}
     *
     * @param state the state of any machine
     */
    public static Object detached(Object state) {
        EntityState<?> entities = in(state);
        if (entities == null || entities.table instanceof ObjectTable) {
            return state;
        }
        return rewrapped(state, entities.with(entities.copiedInto(ObjectTable.EMPTY)));
    }

    /**
     * {@return a table with these entities added}
     *
     * @param target another table
     */
    public EntityTable copiedInto(EntityTable target) {
        EntityTable copy = target;
        for (Map.Entry<String, Object> each : all().entrySet()) {
            copy = copy.slot(each.getKey()).with(each.getValue(), 1);
        }
        for (Cells.Cell cell : otherCells()) {
            copy = ((Cells) copy).with(((Cells) copy).cell(cell.key()), cell.value(), 1);
        }
        return copy;
    }

    /** All but the entities of the first kind. */
    private List<Cells.Cell> otherCells() {
        List<Cells.Cell> cells = new ArrayList<>();
        if (!Kinds.of(schema).arePlain()) {
            ((Cells) table).scan(CellKeys.endOfKind(""), CellKeys.end(), false, cells::add);
        }
        return cells;
    }

    private List<?> otherContents() {
        return otherCells().stream()
                .filter(cell -> !CellKeys.isMetadata(cell.key()))
                .map(cell -> List.of(ByteBuffer.wrap(cell.key()), cell.value()))
                .toList();
    }

    @Override
    public <K> Entities<K> kind(String name, Class<K> type) {
        KindView<K> view = KindView.of(this, name);
        if (!type.isInstance(view.own().initial())) {
            throw new IllegalArgumentException(
                    "The kind " + name + " does not have the type " + type.getSimpleName() + ".");
        }
        return view;
    }

    @Override
    public Rows rowsOf(String key) {
        return KindView.of(this, "").rowsOf(key);
    }

    @Override
    public <T> RowPage<T> rows(RowRange<T> range) {
        RangeSpec<T> spec = RangeSpec.of(range);
        return spec.answerOf(spec.source().page(this, spec.checkedPositions(null)), null);
    }

    /**
     * {@return a state with the same schema}
     *
     * @param next its table
     */
    public EntityState<E> with(EntityTable next) {
        return new EntityState<>(schema, next);
    }

    @Override
    public long size() {
        return table.size();
    }

    @Override
    public Optional<E> find(String key) {
        return Keys.isValid(key) ? Optional.ofNullable((E) table.slot(key).entity()) : Optional.empty();
    }

    /**
     * {@return an entity, or the initial one if it does not exist}
     *
     * @param key the key
     */
    public E findOrInitial(String key) {
        return find(key).orElseGet(() -> (E) table.copyOf(schema.initial()));
    }

    @Override
    public Page<E> page(KeyRange range) {
        PageFiller<E> filler = new PageFiller<>(range);
        table.scan(range.from(), filler);
        return new Page<>(filler.entries, Optional.ofNullable(filler.next));
    }

    private static final class PageFiller<E> implements EntityTable.Visitor {
        private final KeyRange range;
        private final List<Page.Entry<E>> entries = new ArrayList<>();
        private @Nullable String next;
        private long size;

        PageFiller(KeyRange range) {
            this.range = range;
        }

        @Override
        public boolean visit(String key, Supplier<Object> entity, int bytes) {
            if (range.until().isPresent() && KeyRange.compare(key, range.until().get()) >= 0) {
                return false;
            }
            size += bytes;
            if (PageQuery.isFull(entries.size(), size, range.limit())) {
                next = key;
                return false;
            }
            return entries.add(new Page.Entry<>(key, (E) entity.get()));
        }
    }

    private Map<String, Object> all() {
        Map<String, Object> all = new LinkedHashMap<>();
        table.scan("", (key, entity, bytes) -> {
            all.put(key, entity.get());
            return true;
        });
        return all;
    }

    @Override
    public boolean equals(Object other) {
        return this == other
                || (other instanceof EntityState<?> that
                        && size() == that.size()
                        && all().equals(that.all())
                        && otherContents().equals(that.otherContents()));
    }

    @Override
    public int hashCode() {
        return all().hashCode();
    }

    @Override
    public String toString() {
        if (!(table instanceof ObjectTable)) {
            return "Entities[" + size() + "]";
        }
        Map<String, Object> shown = all();
        otherCells().stream()
                .filter(cell -> CellKeys.holdsValue(cell.key()))
                .forEach(cell -> shown.put(CellKeys.describe(cell.key()), cell.value()));
        return "Entities" + shown;
    }
}
