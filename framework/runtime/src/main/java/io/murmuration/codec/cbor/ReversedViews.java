package io.murmuration.codec.cbor;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.SequencedSet;

/**
 * The {@link ContainerKind}s of a reversed {@code LinkedHashSet} or {@code LinkedHashMap}. Unlike their copies, these
 * views add elements at the start, which shows once a fold modifies a plain state. They are written in the view's
 * order, and have these kinds only if the writer has this class as an attribute.
 */
public final class ReversedViews {
    private static final Class<?> SET_VIEW = new LinkedHashSet<>().reversed().getClass();
    private static final Class<?> MAP_VIEW = new LinkedHashMap<>().reversed().getClass();

    private ReversedViews() {}

    static List<ContainerKind> kinds() {
        return List.of(set(), map(false), map(true));
    }

    /** The tag of a container that otherwise has the tag {@code plain}. */
    static int tagOf(Object container, int plain) {
        Object inner = Objects.requireNonNullElse(Wrappers.wrappedBy(container), container);
        if (inner.getClass() != SET_VIEW && inner.getClass() != MAP_VIEW) {
            return plain;
        } else if (container instanceof Map && inner instanceof SequencedMap<?, ?> view) {
            return map(ContainerKind.ACCESS_ORDERED_MAP.equals(ContainerKind.exactly(view.reversed())))
                    .tag();
        }
        return plain == ContainerKind.LINKED_SET.tag() ? set().tag() : plain;
    }

    private static ContainerKind set() {
        return new ContainerKind(
                27,
                SequencedSet.class,
                (order, element) -> new LinkedHashSet<>(),
                (filled, order) -> new LinkedHashSet<>(((SequencedSet<?>) filled).reversed()).reversed());
    }

    private static ContainerKind map(boolean accessOrder) {
        return new ContainerKind(
                accessOrder ? 29 : 28, SequencedMap.class, (order, key) -> new LinkedHashMap<>(), (filled, order) -> {
                    SequencedMap<Object, Object> base = new LinkedHashMap<>(16, 0.75f, accessOrder);
                    base.putAll(((SequencedMap<?, ?>) filled).reversed());
                    return base.reversed();
                });
    }
}
