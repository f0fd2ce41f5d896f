package io.murmuration.codec.cbor;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.POJONode;
import com.fasterxml.jackson.databind.type.TypeFactory;
import io.murmuration.core.model.Codec.CodecException;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The result of a migration while it is decoded. It tells the migrations of the values inside which of them come from
 * the stored data, and which the outer migration has built. Not thread-safe.
 *
 * <p>A built value has the version in which its class is stored, and a Java object is in the current form. But a
 * manifest looks the same for version 1 of a class as for data without that class. Unless the data shows which is true,
 * a built value that can be read in both forms is therefore refused.
 */
final class MigratedTree {
    private final Migration.Step builder;
    private final JsonParser in;
    private final JsonNode result;
    private final @Nullable JsonNode original;
    private final @Nullable MigratedTree outer;

    // Shared by the trees within the outermost one.
    private final Set<Class<?>> storedClasses;
    private final Map<Class<?>, Migration.Step> ambiguous;

    /** The {@code original} is a copy of the migration's input, if one was kept. */
    MigratedTree(
            Migration.Step builder,
            JsonParser in,
            JsonNode result,
            @Nullable JsonNode original,
            @Nullable MigratedTree outer) {
        this.builder = builder;
        this.in = in;
        this.result = result;
        this.original = original;
        this.outer = outer;
        this.storedClasses = outer == null ? new HashSet<>() : outer.storedClasses;
        this.ambiguous = outer == null ? new LinkedHashMap<>() : outer.ambiguous;
    }

    /** The node at a position of the parser, or the Java object that contains it. */
    JsonNode at(JsonStreamContext position) {
        JsonNode node = result;
        for (JsonPointer rest = position.pathAsPointer(); !rest.matches() && !node.isPojo(); rest = rest.tail()) {
            node = node.isArray() ? node.path(rest.getMatchingIndex()) : node.path(rest.getMatchingProperty());
        }
        return node;
    }

    /** The position of the map whose key the parser has just read. */
    JsonStreamContext keysPosition() {
        // Jackson may already have moved on to the key's value.
        JsonStreamContext map =
                in.currentToken().isStructStart() ? in.getParsingContext().getParent() : in.getParsingContext();
        return map.inRoot() ? map : map.getParent();
    }

    static boolean isBuilt(JsonNode node) {
        return !node.isMissingNode() && !CborTree.isStored(node);
    }

    /** Whether a built object has replaced a stored one with the same fields, which is an edit of that value. */
    boolean replacesStored(JsonStreamContext position, JsonNode built) {
        JsonNode before = original == null ? null : original.at(position.pathAsPointer());
        return before != null
                && before.isObject()
                && CborTree.isStored(before)
                && built.isObject()
                && before.size() == built.size()
                && built.properties().stream().allMatch(field -> before.has(field.getKey()));
    }

    /** Whether a node is a Java object that is, or may contain, an instance of such a class. */
    static boolean holds(JsonNode node, Predicate<Class<?>> wanted) {
        return node instanceof POJONode object && contains(object.getPojo(), wanted);
    }

    private static boolean contains(@Nullable Object value, Predicate<Class<?>> wanted) {
        if (value instanceof Optional<?> optional) {
            return contains(optional.orElse(null), wanted);
        } else if (value instanceof Map<?, ?> map) {
            return contains(map.keySet(), wanted) || contains(map.values(), wanted);
        } else if (value instanceof Collection<?> elements) {
            return elements.stream().anyMatch(element -> contains(element, wanted));
        } else if (value instanceof Object[] array) {
            return contains(Arrays.asList(array), wanted);
        }
        return value != null
                && ReachableClasses.from(TypeFactory.defaultInstance().constructType(SealedTypes.classOf(value)))
                        .stream()
                        .anyMatch(wanted);
    }

    /**
     * Marks the nodes of a tree that was parsed from {@code source} as stored or built, like those of the source. It
     * keeps the Java objects that hold a migrated class.
     */
    static JsonNode withOrigins(JsonNode parsed, JsonNode source, Predicate<Class<?>> migrated) {
        if (holds(source, migrated)) {
            return source;
        }
        boolean built = isBuilt(source);
        if (parsed instanceof ObjectNode object) {
            object.properties()
                    .forEach(field -> field.setValue(withOrigins(
                            field.getValue(), source.isPojo() ? source : source.path(field.getKey()), migrated)));
            return built ? JsonNodeFactory.instance.objectNode().setAll(object) : object;
        }
        if (parsed instanceof ArrayNode array) {
            for (int i = 0; i < array.size(); i++) {
                array.set(i, withOrigins(array.get(i), source.isPojo() ? source : source.path(i), migrated));
            }
            return built ? JsonNodeFactory.instance.arrayNode().addAll(array) : array;
        }
        return built ? CborTree.asBuilt(parsed) : parsed;
    }

    void noteStored(Class<?> type) {
        storedClasses.add(type);
    }

    boolean hasStored(Class<?> type) {
        return storedClasses.contains(type);
    }

    /** The classes that {@code check-release} asks the author of this tree's migration to look at. */
    Set<String> doubtful() {
        return builder.migration().doubtful();
    }

    void noteAmbiguous(Class<?> type, Migration.Step step) {
        ambiguous.put(type, step);
    }

    /** Called when the tree is decoded. Only the outermost one has seen all values. */
    void requireUnambiguous() {
        if (outer != null) {
            return;
        }
        ambiguous.forEach((type, step) -> {
            if (!storedClasses.contains(type)) {
                throw ambiguity(type, step);
            }
        });
    }

    CodecException ambiguity(Class<?> type, Migration.Step step) {
        String why = "its result has a new " + type.getName() + ", which could be in version " + step.from()
                + " or in the current version " + step.migration().current()
                + ". Build that value as a Java object, as in node.putPOJO(name, value), which is never migrated";
        return builder.migration().failed(builder.from(), why, null);
    }
}
