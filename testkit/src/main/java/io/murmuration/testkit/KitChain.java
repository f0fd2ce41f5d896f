package io.murmuration.testkit;

import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An immutable list that shares its elements with the list that it extends, so that a step copies no earlier one. */
final class KitChain<T> {
    private final @Nullable Link<T> last;
    private final int size;

    private record Link<T>(T element, @Nullable Link<T> previous) {}

    private KitChain(@Nullable Link<T> last, int size) {
        this.last = last;
        this.size = size;
    }

    static <T> KitChain<T> of(List<T> elements) {
        return new KitChain<T>(null, 0).plus(elements);
    }

    KitChain<T> plus(List<T> more) {
        Link<T> link = last;
        for (T element : more) {
            link = new Link<>(element, link);
        }
        return new KitChain<>(link, size + more.size());
    }

    int size() {
        return size;
    }

    /** The elements after the first {@code count}. */
    List<T> after(int count) {
        ArrayDeque<T> elements = new ArrayDeque<>();
        for (Link<T> link = last; link != null && elements.size() < size - count; link = link.previous()) {
            elements.addFirst(link.element());
        }
        return List.copyOf(elements);
    }
}
