package io.murmuration.actor.cbor;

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
 * Writes what {@link PlainRecordReader} reads, byte for byte as Jackson does, since nodes compare replies by their
 * bytes, and in a fraction of its time. It looks at what Jackson has resolved for a type, so that no annotation, module
 * or setting of the user is passed over; such types, and values that are not plain, are Jackson's. Thread-safe.
 */
final class PlainRecordWriter {
    private static final byte OBJECT = (byte) 0xBF;
    private static final byte END = (byte) 0xFF;

    /** The longest name whose length is in its first byte. */
    private static final int NAME_MAX = 23;

    /** What a component needs besides its name, unless it is a text or bytes. */
    private static final int VALUE_BYTES = 9;

    /** By what Jackson would write a component with. */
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
                        out.truth((Boolean) value);
                        return true;
                    },
            ByteArraySerializer.class,
                    (out, value) -> {
                        out.bytes((byte[]) value);
                        return true;
                    },
            StringSerializer.class, (out, value) -> out.ascii((String) value));

    /** How a component is written; false if Jackson must write the record. */
    @FunctionalInterface
    private interface Kind {
        boolean write(PlainOutput out, Object value);
    }

    @SuppressWarnings("ArrayRecordComponent") // Encoded, never compared.
    private record Component(byte[] name, BeanPropertyWriter property, Kind kind) {}

    private final Component[] components;
    /** What the last record took: most of a type are about as large. */
    private int capacity;

    private PlainRecordWriter(Component[] components) {
        this.components = components;
        this.capacity = 2;
        for (Component component : components) {
            capacity += component.name().length + VALUE_BYTES;
        }
    }

    /**
     * How a type is written.
     *
     * @param mapper which would write it otherwise
     * @param type any type
     * @return null unless Jackson would do nothing but write the components
     */
    static @Nullable PlainRecordWriter of(ObjectMapper mapper, JavaType type) {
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

    /** What Jackson has resolved for a record, of which it shows all to subclasses only. */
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

    /** The same for a component. */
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
     * @param value a record of the type
     * @return null if Jackson must write it, or say what is wrong
     */
    byte @Nullable [] write(Object value) {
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
            // Jackson asks again, and wraps what the accessor throws as ever.
            return null;
        }
    }
}
