package io.murmuration.codec.cbor;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BigIntegerNode;
import com.fasterxml.jackson.databind.node.BinaryNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.DoubleNode;
import com.fasterxml.jackson.databind.node.FloatNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import com.fasterxml.jackson.dataformat.cbor.CBORReadContext;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.AbstractMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Converts between CBOR and the tree that a migration edits. Unlike Jackson's own conversion, it keeps
 * {@link CborTags}, which stay with a node that is moved or copied, and the exact type and scale of numbers.
 */
public final class CborTree {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private CborTree() {}

    /** A node that was read from stored data, or is a copy of one. */
    private interface Stored {}

    private interface Tagged extends Stored {
        int tag();
    }

    /** False for a node that a migration has built. Booleans and null are shared, and count as stored. */
    static boolean isStored(JsonNode node) {
        return node instanceof Stored || node.isBoolean() || node.isNull();
    }

    static int tagOf(JsonNode node) {
        return node instanceof Tagged tagged ? tagged.tag() : CborTags.NONE;
    }

    /** An equal scalar that does not count as stored. */
    static JsonNode asBuilt(JsonNode scalar) {
        if (scalar instanceof TaggedBytes bytes) {
            return new BinaryNode(bytes.binaryValue());
        }
        if (!scalar.isNumber()) {
            return scalar.isTextual() ? new TextNode(scalar.textValue()) : scalar;
        }
        return switch (scalar.numberType()) {
            case INT -> NODES.numberNode(scalar.intValue());
            case LONG -> NODES.numberNode(scalar.longValue());
            case BIG_INTEGER -> NODES.numberNode(scalar.bigIntegerValue());
            case FLOAT -> NODES.numberNode(scalar.floatValue());
            case DOUBLE -> NODES.numberNode(scalar.doubleValue());
            case BIG_DECIMAL -> new DecimalNode(scalar.decimalValue());
        };
    }

    /** Whether the parser is at an object's start, or inside it after Jackson has consumed a type id. */
    static boolean isAtObject(JsonParser in) {
        return in.hasToken(JsonToken.START_OBJECT)
                || in.hasToken(JsonToken.FIELD_NAME)
                || in.hasToken(JsonToken.END_OBJECT);
    }

    /** Reads a whole value, with its escapes undone. */
    public static JsonNode read(CBORFactory factory, byte[] bytes) throws IOException {
        try (JsonParser in = factory.createParser(bytes)) {
            return in.nextToken() == null ? NODES.missingNode() : read(in);
        }
    }

    /** Reads the value at the current token. */
    static JsonNode read(JsonParser in) throws IOException {
        int tag = tagAt(in);
        if (isAtObject(in)) {
            return new TaggedObject(tag, fields(in));
        }
        return switch (in.currentToken()) {
            case START_ARRAY -> {
                ArrayNode array = new TaggedArray(tag);
                while (in.nextToken() != JsonToken.END_ARRAY) {
                    array.add(read(in));
                }
                yield array;
            }
            case VALUE_STRING ->
                tag == CborTags.ESCAPED_TEXT
                        ? new TaggedText(CborTags.NONE, EscapingGenerator.unescape(in.getText()))
                        : new TaggedText(tag, in.getText());
            case VALUE_EMBEDDED_OBJECT -> new TaggedBytes(tag, in.getBinaryValue());
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> number(in);
            case VALUE_TRUE, VALUE_FALSE -> NODES.booleanNode(in.getBooleanValue());
            case VALUE_NULL -> NODES.nullNode();
            default -> throw JsonMappingException.from(in, "Expected a value, but found " + in.currentToken());
        };
    }

    private static int tagAt(JsonParser in) {
        int tag = CborTags.current(in);
        return tag >= CborTags.FIRST_CONTAINER && tag <= CborTags.BIT_SET ? tag : CborTags.NONE;
    }

    private static Map<String, JsonNode> fields(JsonParser in) throws IOException {
        Map<String, JsonNode> fields = new LinkedHashMap<>();
        JsonToken token = in.hasToken(JsonToken.START_OBJECT) ? in.nextToken() : in.currentToken();
        for (; token == JsonToken.FIELD_NAME; token = in.nextToken()) {
            String name = in.currentName();
            in.nextToken();
            fields.put(name, read(in));
        }
        return fields;
    }

    private static JsonNode number(JsonParser in) throws IOException {
        return switch (in.getNumberType()) {
            case INT -> new StoredInt(in.getIntValue());
            case LONG -> new StoredLong(in.getLongValue());
            case BIG_INTEGER -> new StoredBigInteger(in.getBigIntegerValue());
            case FLOAT -> new StoredFloat(in.getFloatValue());
            case DOUBLE ->
                isDouble(in) ? new StoredDouble(in.getDoubleValue()) : new StoredDecimal(new BigDecimal(in.getText()));
            case BIG_DECIMAL -> new StoredDecimal(in.getDecimalValue());
        };
    }

    /** JSON does not tell a decimal from a double. Only a number that is written like a double is taken for one. */
    private static boolean isDouble(JsonParser in) throws IOException {
        return in.getParsingContext() instanceof CBORReadContext
                || Double.toString(in.getDoubleValue()).equals(in.getText());
    }

    /** Replaces a value with an empty text. The path has the possible names of a field for each level. */
    public static byte[] withEmptyText(byte[] bytes, List<List<String>> path, ObjectMapper mapper) throws IOException {
        JsonNode root;
        try (JsonParser in = mapper.createParser(bytes)) {
            root = in.nextToken() == null ? NODES.missingNode() : read(in);
        }
        JsonNode node = root;
        for (int level = 0; level < path.size(); level++) {
            String name = path.get(level).stream()
                    .filter(node::has)
                    .findFirst()
                    .orElseThrow(() -> new IOException("A field on the path " + path + " is missing."));
            node = level < path.size() - 1 ? node.path(name) : ((ObjectNode) node).put(name, "");
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        write(root, mapper, out);
        return out.toByteArray();
    }

    static void write(JsonNode tree, ObjectMapper mapper, OutputStream to) throws IOException {
        try (JsonGenerator out = new EscapingGenerator(mapper.createGenerator(to))) {
            write(tree, out, mapper.getSerializerProviderInstance());
        }
    }

    private static void write(JsonNode node, JsonGenerator out, SerializerProvider provider) throws IOException {
        if (node instanceof Tagged tagged && tagged.tag() != CborTags.NONE) {
            CborTags.write(out, tagged.tag());
        }
        if (node.isObject()) {
            out.writeStartObject();
            for (Map.Entry<String, JsonNode> field : node.properties()) {
                out.writeFieldName(field.getKey());
                write(field.getValue(), out, provider);
            }
            out.writeEndObject();
        } else if (node.isArray()) {
            out.writeStartArray(node, node.size());
            for (JsonNode element : node) {
                write(element, out, provider);
            }
            out.writeEndArray();
        } else if (node.isMissingNode()) {
            throw new IOException(
                    "it returned a missing node at \"" + out.getOutputContext().pathAsPointer() + "\"");
        } else {
            node.serialize(out, provider);
        }
    }

    /** The fields of the object at the parser, which are read only if somebody looks at them. Not thread-safe. */
    static final class LazyFields extends AbstractMap<String, JsonNode> {
        private final JsonParser in;
        private @Nullable Map<String, JsonNode> fields;

        private final boolean keepsOriginal;
        private @Nullable JsonNode original;

        LazyFields(JsonParser in, boolean keepsOriginal) {
            this.in = in;
            this.keepsOriginal = keepsOriginal;
        }

        /** A copy of the object as it was read, if one is kept. */
        @Nullable
        JsonNode original() {
            return original;
        }

        ObjectNode asNode() {
            return new TaggedObject(tagAt(in), this);
        }

        boolean isRead() {
            return fields != null;
        }

        /** Reads the fields if necessary, which leaves the parser at the object's end. */
        Map<String, JsonNode> read() {
            try {
                if (fields == null) {
                    fields = fields(in);
                    original = keepsOriginal ? new TaggedObject(CborTags.NONE, fields).deepCopy() : null;
                }
                return fields;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public Set<Entry<String, JsonNode>> entrySet() {
            return read().entrySet();
        }

        @Override
        public @Nullable JsonNode get(Object name) {
            return read().get(name);
        }

        @Override
        public @Nullable JsonNode put(String name, JsonNode value) {
            return read().put(name, value);
        }
    }

    @SuppressWarnings({"serial", "unchecked"}) // never serialized; Jackson narrows the type of deepCopy
    private static final class TaggedObject extends ObjectNode implements Tagged {
        private final int tag;

        TaggedObject(int tag, Map<String, JsonNode> fields) {
            super(NODES, fields);
            this.tag = tag;
        }

        @Override
        public int tag() {
            return tag;
        }

        @Override
        public ObjectNode deepCopy() {
            return new TaggedObject(tag, new LinkedHashMap<>()).setAll(super.deepCopy());
        }
    }

    @SuppressWarnings({"serial", "unchecked"}) // as above
    private static final class TaggedArray extends ArrayNode implements Tagged {
        private final int tag;

        TaggedArray(int tag) {
            super(NODES);
            this.tag = tag;
        }

        @Override
        public int tag() {
            return tag;
        }

        @Override
        public ArrayNode deepCopy() {
            return new TaggedArray(tag).addAll(super.deepCopy());
        }
    }

    @SuppressWarnings("serial") // never serialized
    private static final class StoredInt extends IntNode implements Stored {
        StoredInt(int value) {
            super(value);
        }
    }

    @SuppressWarnings("serial") // never serialized
    private static final class StoredLong extends LongNode implements Stored {
        StoredLong(long value) {
            super(value);
        }
    }

    @SuppressWarnings("serial") // never serialized
    private static final class StoredBigInteger extends BigIntegerNode implements Stored {
        StoredBigInteger(BigInteger value) {
            super(value);
        }
    }

    @SuppressWarnings("serial") // never serialized
    private static final class StoredFloat extends FloatNode implements Stored {
        StoredFloat(float value) {
            super(value);
        }
    }

    @SuppressWarnings("serial") // never serialized
    private static final class StoredDouble extends DoubleNode implements Stored {
        StoredDouble(double value) {
            super(value);
        }
    }

    @SuppressWarnings("serial") // never serialized
    private static final class StoredDecimal extends DecimalNode implements Stored {
        StoredDecimal(BigDecimal value) {
            super(value);
        }
    }

    @SuppressWarnings("serial") // never serialized
    private static final class TaggedText extends TextNode implements Tagged {
        private final int tag;

        TaggedText(int tag, String text) {
            super(text);
            this.tag = tag;
        }

        @Override
        public int tag() {
            return tag;
        }
    }

    @SuppressWarnings("serial") // never serialized
    private static final class TaggedBytes extends BinaryNode implements Tagged {
        private final int tag;

        TaggedBytes(int tag, byte[] bytes) {
            super(bytes);
            this.tag = tag;
        }

        @Override
        public int tag() {
            return tag;
        }
    }
}
