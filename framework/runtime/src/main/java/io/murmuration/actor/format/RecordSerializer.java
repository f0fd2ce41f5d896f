package io.murmuration.actor.format;

import io.murmuration.core.model.StoreRecord;
import java.io.NotSerializableException;
import java.nio.ByteBuffer;
import java.util.stream.Stream;
import org.apache.pekko.serialization.SerializerWithStringManifest;

/**
 * Serializes a {@link StoreRecord} as its format version followed by its fields. Unreadable bytes cause a
 * {@link NotSerializableException}, which fails recovery: nothing is skipped, and no field has a default. Thread-safe.
 */
public final class RecordSerializer extends SerializerWithStringManifest {
    /** Stored with each record, so it is not configurable. */
    public static final int IDENTIFIER = 7712;

    static final FormatTable<StoreRecord> FORMATS = new FormatTable<>(
            "RecordSerializer", Stream.of(RecordFormats.records(), LineageFormat.records(), ResultsFormat.records()));

    @Override
    public int identifier() {
        return IDENTIFIER;
    }

    @Override
    public String manifest(Object storeRecord) {
        return FORMATS.of(storeRecord).manifest();
    }

    @Override
    public byte[] toBinary(Object storeRecord) {
        Format<? extends StoreRecord> format = FORMATS.of(storeRecord);
        BinaryOutput size = BinaryOutput.counting();
        write(format, storeRecord, size);
        byte[] bytes = new byte[size.counted()];
        write(format, storeRecord, BinaryOutput.into(ByteBuffer.wrap(bytes)));
        return bytes;
    }

    @Override
    public Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
        try {
            BinaryInput in = new BinaryInput(ByteBuffer.wrap(bytes));
            StoreRecord storeRecord = FORMATS.read(manifest, in).reader().read(in);
            in.end();
            return storeRecord;
        } catch (RuntimeException e) {
            throw FORMATS.unreadable(manifest, e);
        }
    }

    private static void write(Format<? extends StoreRecord> format, Object storeRecord, BinaryOutput out) {
        out.octet(format.versionFor(storeRecord));
        format.write(out, storeRecord);
    }
}
