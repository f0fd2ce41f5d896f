package io.murmuration.codec.cbor;

import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.KeyDeserializer;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.io.ObjectStreamConstants;
import java.time.DateTimeException;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;

/**
 * Gives a decoded {@code ZonedDateTime} its stored local time and offset, whatever rules the JDK has for its zone.
 * Jackson would apply those rules, so an update of the JDK would move an appointment, and only on the updated nodes.
 */
final class StoredOffsets {
    // From the specification of the serialized form of java.time.
    private static final String SERIAL_CLASS = "java.time.Ser";
    private static final long SERIAL_VERSION = -7683839454370182990L;
    private static final int ZONED_DATE_TIME = 6;
    private static final int ZONE_REGION = 7;
    private static final int OFFSET_IN_SECONDS = 127;

    private StoredOffsets() {}

    /** The time that was stored as this text, given the one that Jackson has read from it. */
    static ZonedDateTime restore(String text, ZonedDateTime read) throws IOException {
        String zone = "[" + read.getZone().getId() + "]";
        if (!text.endsWith(zone) || text.endsWith(read.getOffset().getId() + zone)) {
            return read;
        }
        try {
            OffsetDateTime stored = OffsetDateTime.parse(text.substring(0, text.length() - zone.length()));
            return stored.getOffset().equals(read.getOffset()) ? read : of(stored, read.getZone());
        } catch (DateTimeException ofTheApplicationsFormat) {
            return read;
        }
    }

    /** Wraps Jackson's deserializer of such a map key. */
    static KeyDeserializer keys(KeyDeserializer standard) {
        return new KeyDeserializer() {
            @Override
            public Object deserializeKey(String text, DeserializationContext context) throws IOException {
                Object key = standard.deserializeKey(text, context);
                return key instanceof ZonedDateTime read ? restore(text, read) : key;
            }
        };
    }

    /** Every factory method applies the rules. The serialized form, which has the same need, does not. */
    @SuppressWarnings("BanSerializableRead") // of bytes that are written here
    private static ZonedDateTime of(OffsetDateTime time, ZoneId zone) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeShort(ObjectStreamConstants.STREAM_MAGIC);
        out.writeShort(ObjectStreamConstants.STREAM_VERSION);
        out.write(new byte[] {ObjectStreamConstants.TC_OBJECT, ObjectStreamConstants.TC_CLASSDESC});
        out.writeUTF(SERIAL_CLASS);
        out.writeLong(SERIAL_VERSION);
        out.write(ObjectStreamConstants.SC_EXTERNALIZABLE | ObjectStreamConstants.SC_BLOCK_DATA);
        out.writeShort(0);
        out.write(new byte[] {ObjectStreamConstants.TC_ENDBLOCKDATA, ObjectStreamConstants.TC_NULL});
        byte[] fields = fieldsOf(time, zone);
        out.write(ObjectStreamConstants.TC_BLOCKDATALONG);
        out.writeInt(fields.length);
        out.write(fields);
        out.write(ObjectStreamConstants.TC_ENDBLOCKDATA);
        try (ObjectInputStream in = new ObjectInputStream(new ByteArrayInputStream(bytes.toByteArray()))) {
            // Replaces the filter of the JVM, which may refuse every class.
            in.setObjectInputFilter(any -> ObjectInputFilter.Status.ALLOWED);
            return (ZonedDateTime) in.readObject();
        } catch (ClassNotFoundException e) {
            throw new IOException(e);
        }
    }

    private static byte[] fieldsOf(OffsetDateTime time, ZoneId zone) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.write(ZONED_DATE_TIME);
        out.writeInt(time.getYear());
        out.write(time.getMonthValue());
        out.write(time.getDayOfMonth());
        out.write(time.getHour());
        out.write(time.getMinute());
        out.write(time.getSecond());
        out.writeInt(time.getNano());
        out.write(OFFSET_IN_SECONDS);
        out.writeInt(time.getOffset().getTotalSeconds());
        out.write(ZONE_REGION);
        out.writeUTF(zone.getId());
        return bytes.toByteArray();
    }
}
