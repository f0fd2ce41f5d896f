package io.murmuration.codec.cbor;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import java.io.IOException;
import java.util.TimeZone;

/**
 * Refuses a {@code TimeZone} that the writer's JDK has and this one lacks, which Jackson would read as GMT. A custom id
 * is GMT on every node, and an old log that holds one must still replay.
 */
final class TimeZoneReader extends DelegatingDeserializer {
    private static final long serialVersionUID = 1L;

    TimeZoneReader(JsonDeserializer<?> standard) {
        super(standard);
    }

    @Override
    protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> standard) {
        return new TimeZoneReader(standard);
    }

    @Override
    public Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
        String id = in.hasToken(JsonToken.VALUE_STRING) ? in.getText() : "";
        Object value = super.deserialize(in, context);
        if (value instanceof TimeZone zone && zone.getID().equals("GMT") && isInKnownArea(id)) {
            throw JsonScalars.refusal(in, id, "is not a known time zone. If the name is right, update the JDK.");
        }
        return value;
    }

    /** The time-zone database names a new zone after an existing area, such as {@code America/}. */
    private static boolean isInKnownArea(String id) {
        String area = id.substring(0, id.indexOf('/') + 1);
        return !area.isEmpty() && TimeZone.availableIDs().anyMatch(known -> known.startsWith(area));
    }
}
