package io.murmuration.codec;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.murmuration.actor.cbor.CborMapping;
import io.murmuration.actor.cbor.CborSerializer;
import io.murmuration.codec.cbor.ConversionTracker;
import io.murmuration.codec.cbor.JsonTags;
import io.murmuration.codec.cbor.MergedEntries;
import io.murmuration.codec.cbor.Parsers;
import io.murmuration.codec.cbor.WriteMode;
import io.murmuration.core.apply.tables.ReplyLimits;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.machine.internal.BareNumbers;
import io.murmuration.machine.spi.Relayed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Converts a group's values to and from JSON with the same fields as their stored form. Thread-safe. */
public final class ValueJson {
    /** Refuses a name that occurs twice in an object. */
    public static final JsonFactory FACTORY = Parsers.json().enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION);

    private static final ObjectMapper TREES = new ObjectMapper(FACTORY);

    /** Pekko has its own serializers for these. */
    private static final List<Class<?>> SCALARS =
            List.of(String.class, Long.class, Integer.class, Boolean.class, byte[].class);

    private static final int FORMS_MAX = 1_024;

    /**
     * A value as JSON.
     *
     * @param type the stored name of its class, with the versions of any migrations
     * @param tags what JSON does not show, such as the order of a sorted map, by JSON pointer
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Text(String type, byte[] json, Map<String, Integer> tags) {}

    private record Form(CborMapping mapping, ObjectReader reader) {}

    private final GroupCodec codec;
    private final CborSerializer cbor;
    private final ObjectMapper current;
    private final ObjectMapper migrating;
    private final Map<String, Form> forms = new ConcurrentHashMap<>();
    private final Map<Class<?>, Form> byClass = new ConcurrentHashMap<>();

    ValueJson(GroupCodec codec, CborSerializer cbor) {
        this.codec = codec;
        this.cbor = cbor;
        this.current = cbor.newJsonMapper(false);
        this.migrating = cbor.newJsonMapper(true);
    }

    public static ValueJson of(Codec codec) {
        return ((GroupCodec) codec).json();
    }

    public static byte[] bytesOf(JsonNode document) {
        try {
            return TREES.writeValueAsBytes(document);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Adds the fields {@code type} and {@code value} for people, and {@code error} if this release cannot read it. */
    public void show(Encoded stored, ObjectNode target) {
        try {
            Object value = codec.decode(stored);
            Encoded own = stored;
            if (value instanceof Relayed<?> relayed) {
                value = Objects.requireNonNull(relayed.command());
                own = codec.encode(value);
            }
            Text text = write(value, own.serializer(), own.manifest());
            target.put("type", text.type()).putRawValue("value", new RawValue(new String(text.json(), UTF_8)));
        } catch (Codec.CodecException unreadable) {
            target.put("type", stored.manifest())
                    .putNull("value")
                    .put("error", ReplyLimits.truncated(String.valueOf(unreadable.getMessage())));
        }
    }

    /** Writes a value that has this encoding. One that Jackson cannot write becomes its text. */
    public Text write(Object value, int serializer, String manifest) {
        try {
            return write(
                    value,
                    (serializer == CborSerializer.IDENTIFIER ? formOf(manifest) : formOf(value.getClass())).mapping());
        } catch (IOException | RuntimeException unwritable) {
            return new Text(value.getClass().getName(), bytesOf(TextNode.valueOf(value.toString())), Map.of());
        }
    }

    /** Writes a value whose encoding is not at hand. */
    public byte[] writeByClass(Object value) {
        return write(value, 0, "").json();
    }

    private static Text write(Object value, CborMapping mapping) throws IOException {
        try {
            return write(value, mapping, WriteMode.TAGGED);
        } catch (JsonMappingException nullKey) {
            return write(value, mapping, WriteMode.ESCAPED);
        }
    }

    private static Text write(Object value, CborMapping mapping, WriteMode mode) throws IOException {
        Map<String, Integer> tags = new LinkedHashMap<>();
        ByteArrayBuilder bytes = new ByteArrayBuilder();
        try (JsonTags.Writing out = new JsonTags.Writing(FACTORY.createGenerator(bytes), tags)) {
            mapping.writeJson(value, mode, out);
        }
        return new Text(mapping.manifest(), bytes.toByteArray(), tags);
    }

    /** Whether reading a value's JSON gives one that is stored exactly like it. */
    public boolean preserves(Text text, Object value, int serializer) {
        try {
            CborMapping mapping = formOf(text.type()).mapping();
            return (serializer == CborSerializer.IDENTIFIER || SCALARS.contains(value.getClass()))
                    && Arrays.equals(
                            mapping.write(read(text), WriteMode.TAGGED), mapping.write(value, WriteMode.TAGGED));
        } catch (IOException | RuntimeException unreadable) {
            return false;
        }
    }

    /** Reads a value of one of the group's types, with its aliases and migrations. */
    public Object read(Text text) throws IOException {
        return read(exact(formOf(text.type())), text.json(), text.tags());
    }

    /** Reads a value of a class as this release has it. Its objects may have {@link JsonTags#INLINE}. */
    public Object read(Class<?> type, byte[] json) throws IOException {
        ByteArrayBuilder bare = new ByteArrayBuilder();
        Map<String, Integer> tags;
        try (JsonParser in = FACTORY.createParser(json);
                JsonGenerator out = FACTORY.createGenerator(bare)) {
            tags = JsonTags.separate(in, out);
        }
        return read(exact(formOf(type)), bare.toByteArray(), tags);
    }

    /** Reads a value with these tags, and reports the sets that lose elements instead of refusing them. */
    public Object read(Class<?> type, byte[] json, Map<String, Integer> tags, MergedEntries merged) throws IOException {
        return read(merged.watching(formOf(type).reader()), json, tags);
    }

    /** The tracker turns on the checks for lost entries and fields that stored data gets. */
    private static ObjectReader exact(Form form) {
        return MergedEntries.REFUSED
                .watching(form.reader())
                .withAttribute(ConversionTracker.class, new ConversionTracker());
    }

    private static Object read(ObjectReader reader, byte[] json, Map<String, Integer> tags) throws IOException {
        try (JsonParser in = new JsonTags.Reading(FACTORY.createParser(json), tags)) {
            Object value = reader.readValue(in);
            if (value == null) {
                throw JsonMappingException.from(in, "It must not be null.");
            }
            return value;
        }
    }

    /** Encodes a value that {@link #read} has returned. A generic one does not show its type. */
    public Encoded encode(Object value, String type) {
        return codec.encodeAs(value, formOf(type).mapping().type());
    }

    /** Whether the group's values may contain the class with this name. */
    public boolean mayContain(String className) {
        return codec.stateTypes().knows(className);
    }

    /** The stored fields of a class, with their types. */
    public Map<String, JavaType> fieldsOf(Class<?> type) {
        Map<String, JavaType> fields = new LinkedHashMap<>();
        current.getSerializationConfig().introspect(current.constructType(type)).findProperties().stream()
                .filter(BeanPropertyDefinition::couldSerialize)
                .forEach(field -> fields.put(field.getName(), field.getPrimaryType()));
        return fields;
    }

    /** The stored name of each field of a class, by that name and by its name in the source code. */
    public Map<String, String> namesOf(Class<?> type) {
        Map<String, String> names = new LinkedHashMap<>();
        current.getSerializationConfig().introspect(current.constructType(type)).findProperties().stream()
                .filter(BeanPropertyDefinition::couldSerialize)
                .forEach(field -> {
                    names.putIfAbsent(field.getInternalName(), field.getName());
                    names.put(field.getName(), field.getName());
                });
        return names;
    }

    /** A context in which to look up how a type is read. */
    public DeserializationContext newContext() {
        return ((DefaultDeserializationContext) current.getDeserializationContext())
                .createDummyInstance(current.getDeserializationConfig());
    }

    private Form formOf(Class<?> type) {
        return byClass.computeIfAbsent(type, any -> formOf(cbor.form(current.constructType(type))));
    }

    private Form formOf(CborMapping mapping) {
        return new Form(mapping, mapping.readerOf(mapping.migrates() ? migrating : current));
    }

    private Form formOf(String manifest) {
        Form form = forms.get(manifest);
        if (form == null) {
            form = Stream.concat(SCALARS.stream(), BareNumbers.CLASSES.stream())
                    .filter(type -> type.getName().equals(manifest))
                    .findFirst()
                    .map(this::formOf)
                    .orElseGet(() -> formOf(codec.stateFormOf(manifest)));
            if (forms.size() < FORMS_MAX) {
                forms.put(manifest, form);
            }
        }
        return form;
    }
}
