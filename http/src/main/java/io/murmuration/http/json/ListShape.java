package io.murmuration.http.json;

import com.fasterxml.classmate.ResolvedType;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.lang.reflect.Array;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A collection or an array: a JSON array. A set refuses an element that it already has. */
record ListShape(Class<?> type, ResolvedType elementType, Shape element) implements Shape {
    private record Kind(Class<?> type, Supplier<Collection<@Nullable Object>> empty) {}

    private static final List<Kind> KINDS = List.of(
            new Kind(ArrayList.class, ArrayList::new),
            new Kind(HashSet.class, HashSet::new),
            new Kind(LinkedHashSet.class, LinkedHashSet::new),
            new Kind(TreeSet.class, TreeSet::new));

    boolean isReadable() {
        return type.isArray() || kinds().findAny().isPresent();
    }

    boolean isSet() {
        return Set.class.isAssignableFrom(type);
    }

    private Stream<Kind> kinds() {
        return KINDS.stream().filter(kind -> type.isAssignableFrom(kind.type()));
    }

    @Override
    public Object read(JsonNode json) {
        if (!json.isArray()) {
            throw InvalidInput.expected("an array", json);
        }
        Collection<@Nullable Object> values = empty();
        for (int index = 0; index < json.size(); index++) {
            try {
                if (!values.add(element.read(json.get(index)))) {
                    throw new InvalidInput("repeats an earlier element of this set.");
                }
            } catch (InvalidInput invalid) {
                throw invalid.inside(String.valueOf(index));
            }
        }
        if (!type.isArray()) {
            return values;
        }
        Object array = Array.newInstance(type.getComponentType(), values.size());
        int index = 0;
        for (Object value : values) {
            Array.set(array, index++, value);
        }
        return array;
    }

    /** A plain Set keeps the caller's order, because the order of a HashSet can differ between replicas. */
    private Collection<@Nullable Object> empty() {
        return type == Set.class
                ? new LinkedHashSet<>()
                : kinds().findFirst().orElse(KINDS.get(0)).empty().get();
    }

    @Override
    public void forEachRecord(Object value, Consumer<Object> action) {
        if (!(element instanceof Scalar)) {
            Collection<?> values = value instanceof Collection<?> all ? all : Arrays.asList((Object[]) value);
            values.stream().filter(Objects::nonNull).forEach(each -> element.forEachRecord(each, action));
        }
    }

    @Override
    public void write(Object value, JsonGenerator out) throws IOException {
        out.writeStartArray();
        if (value instanceof Collection<?> values) {
            for (Object each : values) {
                element.writeNullable(each, out);
            }
        } else {
            for (int index = 0; index < Array.getLength(value); index++) {
                element.writeNullable(Array.get(value, index), out);
            }
        }
        out.writeEndArray();
    }
}
