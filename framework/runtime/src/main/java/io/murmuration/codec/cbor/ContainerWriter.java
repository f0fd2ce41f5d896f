package io.murmuration.codec.cbor;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.ser.ContainerSerializer;
import com.fasterxml.jackson.databind.ser.ContextualSerializer;
import com.fasterxml.jackson.databind.type.CollectionType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Tags a collection or map with its {@link ContainerKind} and leaves the elements to Jackson's own serializer. A map
 * whose keys have no text form is written as a list of {@link Pair}s.
 */
final class ContainerWriter extends ContainerSerializer<Object> implements ContextualSerializer {

    private static final long serialVersionUID = 1L;

    private final transient JsonSerializer<Object> standard;
    private final JavaType type;
    private final boolean textKeys;
    /** Writes the elements as their property declares them, if {@link #type} has lost that. Else null. */
    private transient @Nullable JsonSerializer<Object> asDeclared;

    /** One entry of a map that is written as a list. The names are stored. */
    record Pair<K, V>(K k, V v) {

        static CollectionType listOf(TypeFactory factory, JavaType map) {
            JavaType[] arguments = factory.findTypeParameters(map, Map.class);
            return factory.constructCollectionType(
                    Collection.class, factory.constructParametricType(Pair.class, arguments));
        }
    }

    @SuppressWarnings("unchecked") // Jackson hands each serializer values of its own type
    ContainerWriter(JsonSerializer<?> standard, JavaType type, boolean textKeys) {
        super(type);
        this.standard = (JsonSerializer<Object>) standard;
        this.type = type;
        this.textKeys = textKeys;
    }

    @Override
    public void serialize(Object value, JsonGenerator out, SerializerProvider provider) throws IOException {
        LargeContainers large = LargeContainers.of(provider);
        long start = large == null ? 0 : large.position(out);
        write(value, out, provider);
        if (large != null) {
            large.written(value, start, out);
        }
    }

    private void write(Object value, JsonGenerator out, SerializerProvider provider) throws IOException {
        WriteMode mode = WriteMode.of(provider);
        if (mode == WriteMode.BASE || !CborTags.canWrite(out)) {
            standard.serialize(value, out, provider);
            return;
        }
        boolean pairs = value instanceof Map<?, ?> map && (!textKeys || (mode.escapes() && hasIrregularKey(map)));
        if (!mode.isCanonical()) {
            int tag = ContainerKind.tagOf(value);
            // Every map and set has a tag, so a reply has the same size on replicas that hold them in other classes.
            if (tag != ContainerKind.LIST.tag()) {
                boolean keepsViews = provider.getAttribute(ReversedViews.class) != null;
                CborTags.write(out, keepsViews ? ReversedViews.tagOf(value, tag) : tag);
            }
        }
        if (pairs) {
            writePairs((Map<?, ?>) value, out, provider);
        } else {
            (asDeclared != null ? asDeclared : standard).serialize(value, out, provider);
        }
    }

    private void writePairs(Map<?, ?> map, JsonGenerator out, SerializerProvider provider) throws IOException {
        JsonSerializer<Object> pair = provider.findValueSerializer(
                Pair.listOf(provider.getTypeFactory(), type).getContentType(), null);
        out.writeStartArray(map, map.size());
        for (Map.Entry<?, ?> entry : map.entrySet()) {
            pair.serialize(new Pair<Object, Object>(entry.getKey(), entry.getValue()), out, provider);
        }
        out.writeEndArray();
    }

    private static boolean hasIrregularKey(Map<?, ?> map) {
        for (Object key : map.keySet()) {
            if (key == null
                    || ((key instanceof String || key instanceof Character)
                            && EscapingGenerator.needsEscaping(key.toString()))) {
                return true;
            }
        }
        return false;
    }

    @Override
    public void serializeWithType(Object value, JsonGenerator out, SerializerProvider provider, TypeSerializer types)
            throws IOException {
        standard.serializeWithType(value, out, provider, types);
    }

    @Override
    public JsonSerializer<?> createContextual(SerializerProvider provider, @Nullable BeanProperty property)
            throws JsonMappingException {
        JsonSerializer<?> contextual = provider.handleSecondaryContextualization(standard, property);
        JsonSerialize custom = property == null ? null : property.getAnnotation(JsonSerialize.class);
        JsonDeserialize reader = property == null ? null : property.getAnnotation(JsonDeserialize.class);
        boolean ownKeys = (custom != null && custom.keyUsing() != JsonSerializer.None.class)
                || (reader != null && reader.keyUsing() != KeyDeserializer.None.class);
        ContainerWriter writer = new ContainerWriter(contextual, type, textKeys || ownKeys);
        if (property != null && hasLostElementType(property.getType())) {
            JavaType declared = provider.getTypeFactory()
                    .constructCollectionType(
                            Collection.class, property.getType().getContentType());
            writer.asDeclared = provider.findValueSerializer(declared, property) instanceof ContainerWriter found
                    ? found.standard
                    : null;
        }
        return writer;
    }

    /** The class of a view such as {@code map.values()} has no type parameters for Jackson to bind. */
    private boolean hasLostElementType(JavaType declared) {
        return type.isCollectionLikeType()
                && type.getContentType().isJavaLangObject()
                && declared.isCollectionLikeType()
                && !declared.getContentType().getRawClass().isAssignableFrom(type.getRawClass());
    }

    @Override
    public JsonSerializer<?> withFilterId(Object filterId) {
        return new ContainerWriter(standard.withFilterId(filterId), type, textKeys);
    }

    @Override
    protected ContainerSerializer<?> _withValueTypeSerializer(TypeSerializer types) {
        return standard instanceof ContainerSerializer<?> container
                ? new ContainerWriter(container.withValueTypeSerializer(types), type, textKeys)
                : this;
    }

    @Override
    public boolean isEmpty(SerializerProvider provider, Object value) {
        return standard.isEmpty(provider, value);
    }

    @Override
    public JavaType getContentType() {
        return type.getContentType();
    }

    @Override
    public @Nullable JsonSerializer<?> getContentSerializer() {
        return standard instanceof ContainerSerializer<?> container ? container.getContentSerializer() : null;
    }

    @Override
    public boolean hasSingleElement(Object value) {
        return (value instanceof Map<?, ?> map ? map.size() : ((Collection<?>) value).size()) == 1;
    }
}
