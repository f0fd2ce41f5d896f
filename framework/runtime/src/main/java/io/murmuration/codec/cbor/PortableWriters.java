package io.murmuration.codec.cbor;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.ext.NioPathSerializer;
import com.fasterxml.jackson.databind.ser.ContextualSerializer;
import com.fasterxml.jackson.databind.ser.std.StdScalarSerializer;
import java.io.IOException;
import java.nio.file.Path;
import java.text.SimpleDateFormat;
import java.time.ZoneOffset;
import java.util.Date;
import java.util.Locale;
import java.util.TimeZone;
import org.jspecify.annotations.Nullable;

/**
 * Replaces those serializers of Jackson whose output depends on the node, so that its replicas would diverge.
 * {@link WriteMode#BASE} keeps their output.
 */
final class PortableWriters {
    /** By name, so that the module java.sql is needed only where its class is used. */
    private static final String SQL_DATE = "com.fasterxml.jackson.databind.ser.std.SqlDateSerializer";

    private PortableWriters() {}

    static JsonSerializer<?> of(JsonSerializer<?> standard) {
        if (standard.getClass() == NioPathSerializer.class) {
            return new PathWriter();
        }
        return standard.getClass().getName().equals(SQL_DATE) ? new DayWriter(standard) : standard;
    }

    /** The URI of a path ends with a slash on a node that has such a directory. */
    private static final class PathWriter extends NioPathSerializer {
        private static final long serialVersionUID = 1L;

        @Override
        public void serialize(Path path, JsonGenerator out, SerializerProvider provider) throws IOException {
            String uri = path.toUri().toString();
            boolean cut = WriteMode.of(provider) != WriteMode.BASE && path.getNameCount() > 0 && uri.endsWith("/");
            out.writeString(cut ? uri.substring(0, uri.length() - 1) : uri);
        }
    }

    /** Without a format, Jackson writes a {@code java.sql.Date} in the node's time zone, but reads it in UTC. */
    private static final class DayWriter extends StdScalarSerializer<Date> implements ContextualSerializer {
        private static final long serialVersionUID = 1L;

        private final transient JsonSerializer<?> standard;

        DayWriter(JsonSerializer<?> standard) {
            super(Date.class);
            this.standard = standard;
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // Jackson returns the same object unless there is a format
        public JsonSerializer<?> createContextual(SerializerProvider provider, @Nullable BeanProperty property)
                throws JsonMappingException {
            JsonSerializer<?> formatted = provider.handleSecondaryContextualization(standard, property);
            return formatted == standard && !provider.isEnabled(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
                    ? this
                    : formatted;
        }

        @Override
        @SuppressWarnings("JavaUtilDate") // the user's choice
        public void serialize(Date day, JsonGenerator out, SerializerProvider provider) throws IOException {
            if (WriteMode.of(provider) == WriteMode.BASE) {
                out.writeString(day.toString());
                return;
            }
            SimpleDateFormat format = new SimpleDateFormat("yyyy-MM-dd", Locale.ROOT);
            format.setTimeZone(TimeZone.getTimeZone(ZoneOffset.UTC));
            out.writeString(format.format(day));
        }
    }
}
