package io.murmuration.machine.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Iterator;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The table of a machine that runs as plain Java. A replica replaces it with one that encodes its entities. */
record ObjectTable(KeyTree<Object> tree, long size) implements Cells {
    static final EntityTable EMPTY = new ObjectTable(KeyTree.empty(), 0);

    @Override
    public Slot slot(String key) {
        byte[] bytes = key.getBytes(UTF_8);
        KeyTree.Node<Object> found = tree.find(bytes);
        long others = found == null ? size : size - 1;
        return new Slot() {
            @Override
            public @Nullable Object entity() {
                return found == null ? null : found.value();
            }

            @Override
            public EntityTable with(@Nullable Object entity, long index) {
                return entity == null
                        ? new ObjectTable(tree.without(bytes), others)
                        : new ObjectTable(tree.with(bytes, entity, index), others + 1);
            }
        };
    }

    @Override
    public void scan(String from, Visitor visitor) {
        for (Iterator<KeyTree.Node<Object>> nodes = tree.from(from.getBytes(UTF_8)); nodes.hasNext(); ) {
            KeyTree.Node<Object> node = nodes.next();
            if (!CellKeys.isOfFirstKind(node.key())
                    || !visitor.visit(new String(node.key(), UTF_8), () -> Objects.requireNonNull(node.value()), 0)) {
                return;
            }
        }
    }

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Found(byte[] key, @Nullable Object object) implements Cell {
        @Override
        public boolean exists() {
            return object != null;
        }

        @Override
        public Object value() {
            return Objects.requireNonNull(object);
        }

        @Override
        public byte[] stored() {
            return new byte[0];
        }
    }

    @Override
    public Cell cell(byte[] key) {
        KeyTree.Node<Object> node = tree.find(key);
        return new Found(key, node == null ? null : node.value());
    }

    @Override
    public Cells with(Cell cell, @Nullable Object value, long index) {
        int added = (value == null ? 0 : 1) - (cell.exists() ? 1 : 0);
        return new ObjectTable(
                value == null ? tree.without(cell.key()) : tree.with(cell.key(), value, index),
                CellKeys.isEntity(cell.key()) ? size + added : size);
    }

    @Override
    public @Nullable Cell scan(byte[] from, byte[] until, boolean descending, Predicate<Cell> continues) {
        for (var nodes = tree.between(from, until, descending); nodes.hasNext(); ) {
            KeyTree.Node<Object> node = nodes.next();
            Cell cell = new Found(node.key(), node.value());
            if (!continues.test(cell)) {
                return cell;
            }
        }
        return null;
    }
}
