package io.murmuration.testkit;

import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The codec of a {@link KitReplica}. It passes values through the production core by reference, so that the kit also
 * works without encoding, and reports an encoding failure in its own checks. An encoding has the size of the real one,
 * because limits count it, and the value's number in place of the serializer id. Not thread-safe.
 */
final class ValueTable implements Codec {
    private final @Nullable Codec real;
    private final List<Object> values = new ArrayList<>();
    private Function<Encoded, Object> cells = this::decode;

    ValueTable(@Nullable Codec real) {
        this.real = real;
    }

    /** Values are numbered from 1, in the order in which they were encoded. */
    static int number(Encoded encoded) {
        return encoded.serializer();
    }

    @Override
    public Encoded encode(Object value) {
        values.add(value);
        Encoded encoded = realEncoding(value);
        return encoded == null
                ? new Encoded(values.size(), "", new byte[0])
                : new Encoded(values.size(), encoded.manifest(), encoded.bytes());
    }

    @Override
    public Object decode(Encoded encoded) {
        return values.get(number(encoded) - 1);
    }

    @Override
    public Object decodeCell(byte[] key, Encoded encoded) {
        return cells.apply(encoded);
    }

    /**
     * Runs a fold or a query. Each entity and row that it reads passes once through {@code reader}, unless the fold
     * itself has written that value.
     */
    <T> T reading(UnaryOperator<Object> reader, Supplier<T> action) {
        int existing = values.size();
        Map<Integer, Object> read = new HashMap<>();
        cells = encoded -> number(encoded) > existing
                ? decode(encoded)
                : read.computeIfAbsent(number(encoded), any -> reader.apply(decode(encoded)));
        try {
            return action.get();
        } finally {
            cells = this::decode;
        }
    }

    @Override
    public long fingerprint(Object command, Encoded numbered) {
        Encoded encoded = realEncoding(command);
        return real == null || encoded == null ? values.indexOf(command) : real.fingerprint(command, encoded);
    }

    private @Nullable Encoded realEncoding(Object value) {
        try {
            return real == null ? null : real.encode(value);
        } catch (CodecException reportedLater) {
            return null;
        }
    }
}
