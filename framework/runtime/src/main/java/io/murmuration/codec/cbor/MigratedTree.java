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
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The result of a migration while it is decoded. It tells the migrations of the values inside which of them come from
 * the stored data, and which the outer migration has built. Not thread-safe.
 *
 * <p>A stored value has the version in the manifest, and a Java object is in the current form. Nothing shows for which
 * version of its class a built value was written, so it is refused unless all versions that can read it agree.
 */
final class MigratedTree {
    private final Migration.Step builder;
    private final JsonParser in;
    private final JsonNode result;

    MigratedTree(Migration.Step builder, JsonParser in, JsonNode result) {
        this.builder = builder;
        this.in = in;
        this.result = result;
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

    CodecException ambiguity(Class<?> type, Migration.Step stored, Migration.Step other) {
        String why = "its result has a new " + type.getName() + ", which could be in version " + stored.from()
                + " or in version " + other.from()
                + ". Build that value as a Java object, as in node.putPOJO(name, value), which is never migrated";
        return builder.migration().failed(builder.from(), why, null);
    }
}
