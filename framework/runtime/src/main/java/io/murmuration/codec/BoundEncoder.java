package io.murmuration.codec;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.actor.cbor.RoundTrip;
import io.murmuration.codec.cbor.Difference;
import io.murmuration.codec.cbor.InstanceFields;
import io.murmuration.codec.cbor.Parsers;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.EncodedState;
import io.murmuration.pekko.PekkoInternals;
import java.util.Arrays;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;

/**
 * Encodes and verifies values with the Pekko serializer that the configuration binds them to. A serializer may return
 * or retain the array that it is given, as Pekko's does for {@code byte[]}, so arrays are copied in both directions.
 */
record BoundEncoder(Serialization serialization, Serializer serializer, RoundTrip roundTrip) implements ValueEncoder {

    /** Makes the decoding of a Jackson serializer independent of what it has decoded before. */
    static void prepare(Serializer serializer) {
        ObjectMapper mapper = PekkoInternals.jacksonMapper(serializer);
        if (mapper != null) {
            Parsers.stopSharingNames(mapper);
        }
    }

    static Object decode(Serialization serialization, Encoded encoded) {
        return serialization
                .deserialize(encoded.bytes().clone(), encoded.serializer(), encoded.manifest())
                .get();
    }

    @Override
    public Checked encode(Object value, boolean tagged) {
        Encoded encoded = write(value, Long.MAX_VALUE);
        if (value instanceof Long || value instanceof Integer || value instanceof Boolean) {
            return new Checked(encoded, value, null);
        }
        return verify(value, encoded);
    }

    @Override
    public CheckedState encodeState(Object state, long bytesMax) {
        Encoded whole = write(state, bytesMax);
        EncodedState encoded = new EncodedState(whole.serializer(), whole.manifest(), Blocks.of(whole.bytes()));
        try {
            return new CheckedState(encoded, verify(state, whole).difference(), false);
        } catch (OutOfMemoryError e) {
            return new CheckedState(encoded, null, true);
        }
    }

    private Encoded write(Object value, long bytesMax) {
        return ValueEncoder.attempt(value, "cannot be encoded", () -> {
            byte[] bytes = serializer.toBinary(value);
            if (bytes.length > bytesMax) {
                throw new Blocks.TooLargeException(bytesMax);
            }
            return new Encoded(serializer.identifier(), Serializers.manifestFor(serializer, value), bytes.clone());
        });
    }

    private Checked verify(Object value, Encoded encoded) {
        return ValueEncoder.attempt(value, "can be encoded, but not decoded", () -> {
            Object copy = decode(serialization, encoded);
            // Pekko's Jackson serializers have Jackson's lossy defaults, which encoding again would not reveal.
            Difference difference =
                    PekkoInternals.jacksonMapper(serializer) != null || InstanceFields.isJdk(value.getClass())
                            ? roundTrip.compare(value, copy)
                            : roundTrip.compareSerialized(
                                    value, copy, Arrays.equals(encoded.bytes(), serializer.toBinary(copy)));
            return new Checked(encoded, copy, difference);
        });
    }
}
