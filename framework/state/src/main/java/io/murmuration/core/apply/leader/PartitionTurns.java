package io.murmuration.core.apply.leader;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A queue in which the partitions take turns, and each keeps its own order. Not thread-safe. */
final class PartitionTurns<T> {
    private final Function<T, String> partitionOf;
    private final Map<String, ArrayDeque<T>> lines = new LinkedHashMap<>();

    PartitionTurns(Function<T, String> partitionOf) {
        this.partitionOf = partitionOf;
    }

    void add(T item) {
        lines.computeIfAbsent(partitionOf.apply(item), any -> new ArrayDeque<>(1))
                .add(item);
    }

    /** The first item of the first partition that may proceed, or null. */
    @Nullable
    T next(Predicate<T> mayProceed) {
        for (ArrayDeque<T> line : lines.values()) {
            if (mayProceed.test(line.element())) {
                return line.element();
            }
        }
        return null;
    }

    /** Removes the result of {@link #next}, which ends the turn of its partition. */
    T take(T next) {
        String partition = partitionOf.apply(next);
        ArrayDeque<T> line = Objects.requireNonNull(lines.remove(partition));
        T taken = line.remove();
        if (!line.isEmpty()) {
            lines.put(partition, line);
        }
        return taken;
    }

    /** Moves the newest item of a partition to the front of its line. */
    void preferNewest(String partition) {
        ArrayDeque<T> line = lines.get(partition);
        if (line != null) {
            line.addFirst(line.removeLast());
        }
    }

    void remove(T item) {
        lines.computeIfPresent(
                partitionOf.apply(item), (any, line) -> line.remove(item) && line.isEmpty() ? null : line);
    }

    boolean isEmpty() {
        return lines.isEmpty();
    }

    void clear() {
        lines.clear();
    }
}
