package io.murmuration.tool.sql;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import io.murmuration.actor.StoredForms;
import io.murmuration.codec.cbor.CborTree;
import io.murmuration.codec.cbor.EscapingGenerator;
import io.murmuration.codec.cbor.Parsers;
import io.murmuration.core.model.Encoded;
import io.murmuration.tool.sql.StoredType.Form;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Base64;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Turns stored bytes into JSON that survives DuckDB's functions, and that a node reads back: a UUID is text, and so is
 * a decimal number, which they would round. Not thread-safe.
 */
public final class StoredJson {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final CBORFactory CBOR = Parsers.cbor();
    private static final int UUID_BYTES = 16;

    // The identifiers of Pekko's serializers.
    private static final int BYTES = 4;
    private static final int LONG = 18;
    private static final int INT = 19;
    private static final int STRING = 20;
    private static final int BOOLEAN = 35;

    /** A value, and its type as in a manifest. */
    public record Value(String manifest, JsonNode tree) {}

    private final StoredTypes types;
    private final Consumer<String> notes;

    StoredJson(StoredTypes types, Consumer<String> notes) {
        this.types = types;
        this.notes = notes;
    }

    /** Returns null if only the application's serializer can read it. */
    public static @Nullable Value read(Encoded stored) throws IOException {
        ByteBuffer number = ByteBuffer.wrap(stored.bytes()).order(ByteOrder.LITTLE_ENDIAN);
        return StoredForms.isCbor(stored)
                ? new Value(stored.manifest(), CborTree.read(CBOR, stored.bytes()))
                : switch (stored.serializer()) {
                    case BYTES -> new Value("[B", NODES.binaryNode(stored.bytes()));
                    case LONG -> new Value("java.lang.Long", NODES.numberNode(number.getLong()));
                    case INT -> new Value("java.lang.Integer", NODES.numberNode(number.getInt()));
                    case STRING -> new Value("java.lang.String", NODES.textNode(new String(stored.bytes(), UTF_8)));
                    case BOOLEAN -> new Value("java.lang.Boolean", NODES.booleanNode(number.get() != 0));
                    default -> null;
                };
    }

    /** May change the given tree. */
    JsonNode readable(JsonNode value, StoredType type) throws IOException {
        if (value.isBinary()) {
            byte[] bytes = value.binaryValue();
            ByteBuffer id = ByteBuffer.wrap(bytes);
            boolean isId = bytes.length == UUID_BYTES && type.name().equals("UUID");
            if (bytes.length == UUID_BYTES && type.form() == Form.UNKNOWN) {
                notes.accept("Some values may be UUIDs, but the data does not say so. They are shown in Base64.");
            }
            return NODES.textNode(
                    isId
                            ? new UUID(id.getLong(), id.getLong()).toString()
                            : Base64.getEncoder().encodeToString(bytes));
        } else if (value.isBigDecimal() || value.isBigInteger()) {
            return NODES.textNode(value.asText());
        } else if (value.isTextual() && type.form() == Form.SCALAR && type.content() != null) {
            String enumType = type.element().name();
            if (!types.partsOf(enumType).containsKey(value.asText())) {
                notes.accept("Some values of " + StoredTypes.simple(enumType) + " are stored under a former name."
                        + " Pass --definition and --class-path to show one name for each constant.");
            }
        } else if (value.isTextual() && EscapingGenerator.needsEscaping(value.asText())) {
            return NODES.textNode(wellFormed(value.asText()));
        } else if (value instanceof ArrayNode array) {
            for (int at = 0; at < array.size(); at++) {
                array.set(at, readable(array.get(at), elementOf(type, array)));
            }
        } else if (value instanceof ObjectNode object) {
            Map<String, StoredType> fields = type.form() == Form.RECORD ? types.partsOf(type.name()) : Map.of();
            for (Map.Entry<String, JsonNode> field : object.properties()) {
                field.setValue(readable(field.getValue(), fields.getOrDefault(field.getKey(), type.element())));
            }
        }
        return value;
    }

    /** A sealed type is a pair of a member's name and its fields. */
    private StoredType elementOf(StoredType type, ArrayNode array) {
        return switch (type.form()) {
            case SEALED -> types.partsOf(type.name()).getOrDefault(array.path(0).asText(), StoredType.UNKNOWN);
            case LIST -> type.element();
            default -> StoredType.UNKNOWN;
        };
    }

    String wellFormed(String text) {
        if (!EscapingGenerator.needsEscaping(text)) {
            return text;
        }
        notes.accept("Some texts have half of a surrogate pair, which is shown as \uFFFD.");
        StringBuilder safe = new StringBuilder();
        text.codePoints()
                .forEach(point ->
                        safe.appendCodePoint(Character.getType(point) == Character.SURROGATE ? 0xFFFD : point));
        return safe.toString();
    }
}
