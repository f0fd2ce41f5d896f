package io.murmuration.machine.spi;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Iterator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The table of a machine that runs as plain Java. A replica replaces it with one that encodes its entities. */
@SuppressWarnings("deprecation") // the entity types of machine.spi are deprecated for users only
record ObjectTable(KeyTree<Object> tree, long size) implements EntityTable {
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
            if (!visitor.visit(new String(node.key(), UTF_8), () -> Objects.requireNonNull(node.value()), 0)) {
                return;
            }
        }
    }
}
