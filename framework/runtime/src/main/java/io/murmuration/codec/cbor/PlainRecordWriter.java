package io.murmuration.codec.cbor;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.BeanSerializer;
import com.fasterxml.jackson.databind.ser.std.BooleanSerializer;
import com.fasterxml.jackson.databind.ser.std.ByteArraySerializer;
import com.fasterxml.jackson.databind.ser.std.NumberSerializers;
import com.fasterxml.jackson.databind.ser.std.StringSerializer;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import com.fasterxml.jackson.dataformat.cbor.CBORGenerator;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the records that {@link PlainRecordReader} reads, in a fraction of Jackson's time. The output is byte for
 * byte the same as Jackson's, because nodes compare replies by their bytes. It inspects the serializers that Jackson
 * has resolved, and leaves to Jackson any value that is not plain and any type that an annotation, module or setting
 * affects. Thread-safe.
 */
public final class PlainRecordWriter {
    private static final byte OBJECT = (byte) 0xBF;
    private static final byte END = (byte) 0xFF;

    /** The longest name whose length fits into its first byte. */
    private static final int NAME_MAX = 23;

    /** The largest encoding of a number or boolean. */
    private static final int VALUE_BYTES = 9;

    /** Keyed by the class of the serializer that Jackson would use for the component. */
    private static final Map<Class<?>, Kind> KINDS = Map.of(
            NumberSerializers.LongSerializer.class,
                    (out, value) -> {
                        out.int64((Long) value);
                        return true;
                    },
            NumberSerializers.IntegerSerializer.class,
                    (out, value) -> {
                        out.int64((Integer) value);
                        return true;
                    },
            NumberSerializers.DoubleSerializer.class,
                    (out, value) -> {
                        out.float64((Double) value);
                        return true;
                    },
            BooleanSerializer.class,
                    (out, value) -> {
                        out.bool((Boolean) value);
                        return true;
                    },
            ByteArraySerializer.class,
                    (out, value) -> {
                        out.bytes((byte[]) value);
                        return true;
                    },
            StringSerializer.class, (out, value) -> out.ascii((String) value));

    /** Writes a component, or returns false if Jackson must write the record. */
    @FunctionalInterface
    private interface Kind {
        boolean write(PlainOutput out, Object value);
    }

    @SuppressWarnings("ArrayRecordComponent") // Encoded, never compared.
    private record Component(byte[] name, BeanPropertyWriter property, Kind kind) {}

    private final Component[] components;
    /** The size of the last record written, as an estimate for the next. */
    private int capacity;

    private PlainRecordWriter(Component[] components) {
        this.components = components;
        this.capacity = 2;
        for (Component component : components) {
            capacity += component.name().length + VALUE_BYTES;
        }
    }

    /**
     * Creates the writer of a type.
     *
     * @param mapper the mapper whose output it must match
     * @return the writer, or null if Jackson would do more than write the components
     */
    public static @Nullable PlainRecordWriter of(ObjectMapper mapper, JavaType type) {
        if (!type.getRawClass().isRecord()
                || !(mapper.getFactory() instanceof CBORFactory factory)
                || factory.getFormatGeneratorFeatures() != CBORGenerator.Feature.collectDefaults()) {
            return null;
        }
        try {
            JsonSerializer<Object> found =
                    mapper.getSerializerProviderInstance().findTypedValueSerializer(type, true, null);
            return found.getClass() == BeanSerializer.class ? new Bean((BeanSerializer) found).writer() : null;
        } catch (JsonMappingException | IllegalArgumentException e) {
            return null;
        }
    }

    /** Exposes the protected fields of Jackson's serializer for a record. */
    private static final class Bean extends BeanSerializer {
        private static final long serialVersionUID = 1;

        Bean(BeanSerializer of) {
            super(of);
        }

        @Nullable
        PlainRecordWriter writer() {
            if (_objectIdWriter != null
                    || _propertyFilterId != null
                    || _typeId != null
                    || _filteredProps != null
                    || _props.length != handledType().getRecordComponents().length) {
                return null;
            }
            Component[] components = new Component[_props.length];
            for (int i = 0; i < components.length; i++) {
                Component component = new Property(_props[i]).component(_props[i]);
                if (component == null) {
                    return null;
                }
                components[i] = component;
            }
            return new PlainRecordWriter(components);
        }
    }

    /** Exposes the protected fields of Jackson's writer for a component. */
    private static final class Property extends BeanPropertyWriter {
        private static final long serialVersionUID = 1;

        Property(BeanPropertyWriter of) {
            super(of);
        }

        @Nullable
        Component component(BeanPropertyWriter of) {
            byte[] name = getName().getBytes(StandardCharsets.UTF_8);
            Kind kind = _serializer == null ? null : KINDS.get(_serializer.getClass());
            boolean plain = of.getClass() == BeanPropertyWriter.class
                    && name.length <= NAME_MAX
                    && _typeSerializer == null
                    && _suppressableValue == null
                    && !_suppressNulls;
            return plain && kind != null ? new Component(PlainInput.textOf(name), of, kind) : null;
        }
    }

    /**
     * Writes a value.
     *
     * @return its bytes, or null if Jackson must write it or report an error
     */
    public byte @Nullable [] write(Object value) {
        PlainOutput out = new PlainOutput(capacity);
        out.put(OBJECT);
        for (Component component : components) {
            Object part = valueOf(component, value);
            out.put(component.name());
            if (part == null || !component.kind().write(out, part)) {
                return null;
            }
        }
        out.put(END);
        byte[] written = out.written();
        capacity = written.length;
        return written;
    }

    private static @Nullable Object valueOf(Component component, Object value) {
        try {
            return component.property().get(value);
        } catch (Exception e) {
            // Jackson calls the accessor again and wraps the exception as usual.
            return null;
        }
    }
}
