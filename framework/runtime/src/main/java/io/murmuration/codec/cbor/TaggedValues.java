package io.murmuration.codec.cbor;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.ser.ContextualSerializer;
import com.fasterxml.jackson.databind.ser.ResolvableSerializer;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.BitSet;
import java.util.Date;
import org.jspecify.annotations.Nullable;

/** Preserves the JDK values that Jackson alters or cannot read: relative paths, timestamps and bit sets. */
final class TaggedValues {

    /** By name, so that the module java.sql is needed only where its class is used. */
    static final String TIMESTAMP = "java.sql.Timestamp";

    private TaggedValues() {}

    /** Wraps Jackson's serializer of one of these types. A user's own serializer is left alone. */
    static JsonSerializer<?> writer(Class<?> type, JsonSerializer<?> standard) {
        JsonSerializer<?> portable = PortableWriters.of(standard);
        return isCovered(type) && isJacksons(standard) ? new Writer(portable) : portable;
    }

    static JsonDeserializer<?> reader(Class<?> type, JsonDeserializer<?> standard) {
        return isCovered(type) && isJacksons(standard) ? new Reader(type, standard) : standard;
    }

    static boolean isJacksons(Object handler) {
        return handler.getClass().getPackageName().startsWith(ObjectMapper.class.getPackageName());
    }

    private static boolean isCovered(Class<?> type) {
        return Path.class.isAssignableFrom(type)
                || type == File.class
                || type == BitSet.class
                || type == Date.class
                || type.getName().equals(TIMESTAMP);
    }

    private static final class Writer extends JsonSerializer<Object>
            implements ContextualSerializer, ResolvableSerializer {
        private final JsonSerializer<Object> standard;

        @SuppressWarnings("unchecked") // Jackson hands each serializer values of its own type
        Writer(JsonSerializer<?> standard) {
            this.standard = (JsonSerializer<Object>) standard;
        }

        @Override
        @SuppressWarnings("JavaUtilDate") // the user's choice
        public void serialize(Object value, JsonGenerator out, SerializerProvider provider) throws IOException {
            if (WriteMode.of(provider) == WriteMode.BASE || !CborTags.canWrite(out)) {
                standard.serialize(value, out, provider);
            } else if (value instanceof BitSet bits) {
                CborTags.write(out, CborTags.BIT_SET);
                out.writeBinary(bits.toByteArray());
            } else if (value instanceof Date date && date.getClass().getName().equals(TIMESTAMP)) {
                CborTags.write(out, CborTags.TIMESTAMP);
                out.writeString(date.toInstant().toString());
            } else if ((value instanceof Path path && !path.isAbsolute())
                    || (value instanceof File file && !file.isAbsolute())) {
                CborTags.write(out, CborTags.RELATIVE_PATH);
                out.writeString(value.toString());
            } else {
                standard.serialize(value, out, provider);
            }
        }

        @Override
        public void serializeWithType(
                Object value, JsonGenerator out, SerializerProvider provider, TypeSerializer types) throws IOException {
            standard.serializeWithType(value, out, provider, types);
        }

        @Override
        public boolean isEmpty(SerializerProvider provider, Object value) {
            return standard.isEmpty(provider, value);
        }

        @Override
        public JsonSerializer<?> createContextual(SerializerProvider provider, @Nullable BeanProperty property)
                throws JsonMappingException {
            return new Writer(provider.handleSecondaryContextualization(standard, property));
        }

        @Override
        public void resolve(SerializerProvider provider) throws JsonMappingException {
            if (standard instanceof ResolvableSerializer resolvable) {
                resolvable.resolve(provider);
            }
        }
    }

    private static final class Reader extends DelegatingDeserializer {
        private static final long serialVersionUID = 1L;

        private final Class<?> type;

        Reader(Class<?> type, JsonDeserializer<?> standard) {
            super(standard);
            this.type = type;
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> standard) {
            return new Reader(type, standard);
        }

        @Override
        public Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
            int tag = CborTags.current(in);
            if (tag == CborTags.BIT_SET && type == BitSet.class) {
                return BitSet.valueOf(in.getBinaryValue());
            }
            if (tag == CborTags.TIMESTAMP && Date.class.isAssignableFrom(type)) {
                return Timestamps.of(Instant.parse(in.getText()));
            }
            if (tag == CborTags.RELATIVE_PATH && (type == File.class || type == Path.class)) {
                return type == File.class ? new File(in.getText()) : Path.of(in.getText());
            }
            return super.deserialize(in, context);
        }
    }

    static final class Timestamps {
        static Object of(Instant instant) {
            return java.sql.Timestamp.from(instant);
        }
    }
}
