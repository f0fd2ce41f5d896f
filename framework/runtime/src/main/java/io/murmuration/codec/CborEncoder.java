package io.murmuration.codec;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.util.ClassUtil;
import io.murmuration.actor.cbor.CborMapping;
import io.murmuration.actor.cbor.CborSerializer;
import io.murmuration.actor.cbor.RoundTrip;
import io.murmuration.codec.cbor.BlocksInput;
import io.murmuration.codec.cbor.BlocksOutput;
import io.murmuration.codec.cbor.Difference;
import io.murmuration.codec.cbor.LargeContainers;
import io.murmuration.codec.cbor.WriteMode;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.EncodedState;
import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/** Encodes and verifies values with {@code murmuration-cbor}. */
record CborEncoder(CborMapping form, RoundTrip roundTrip) implements ValueEncoder {

    private static final String UNENCODABLE = "cannot be encoded";
    private static final String UNDECODABLE = "can be encoded, but not decoded";

    /** Falls back to the base encoding, since a custom deserializer may understand only that. */
    @Override
    public Checked encode(Object value, boolean tagged) {
        return orBase(tagged, mode -> encodeOnce(value, mode), result -> !Difference.isFinal(result.difference()));
    }

    @Override
    public CheckedState encodeState(Object state, long bytesMax) {
        return orBase(
                true,
                mode -> encodeStateOnce(state, bytesMax, mode),
                result -> result.difference() == null
                        || result.difference().severity() == Difference.Severity.CLASS_ONLY);
    }

    /** Tries the requested encoding, then the base one. If neither is good, returns or throws the first outcome. */
    private static <T> T orBase(boolean tagged, Function<Boolean, T> attempt, Predicate<T> good) {
        T first;
        try {
            first = attempt.apply(tagged);
        } catch (Codec.CodecException e) {
            if (!tagged || ClassUtil.getRootCause(e) instanceof Blocks.TooLargeException) {
                throw e;
            }
            return base(attempt, good).orElseThrow(() -> e);
        }
        return !tagged || good.test(first) ? first : base(attempt, good).orElse(first);
    }

    private static <T> Optional<T> base(Function<Boolean, T> attempt, Predicate<T> good) {
        try {
            return Optional.of(attempt.apply(false)).filter(good);
        } catch (Codec.CodecException alsoFails) {
            return Optional.empty();
        }
    }

    /** Whether the value encodes to exactly these bytes. It decodes nothing. */
    boolean reproduces(Object value, Encoded stored) {
        return Arrays.equals(
                ValueEncoder.attempt(value, UNENCODABLE, () -> form.write(value, WriteMode.TAGGED)), stored.bytes());
    }

    private Checked encodeOnce(Object value, boolean tagged) {
        byte[] bytes = ValueEncoder.attempt(
                value, UNENCODABLE, () -> form.write(value, tagged ? WriteMode.TAGGED : WriteMode.BASE));
        return ValueEncoder.attempt(value, UNDECODABLE, () -> {
            Object copy = form.read(bytes);
            return new Checked(
                    new Encoded(CborSerializer.IDENTIFIER, form.manifest(), bytes),
                    copy,
                    roundTrip.compare(value, copy));
        });
    }

    private CheckedState encodeStateOnce(Object state, long bytesMax, boolean tagged) {
        Written written = ValueEncoder.attempt(state, UNENCODABLE, () -> {
            try {
                return write(state, bytesMax, tagged ? WriteMode.TAGGED : WriteMode.BASE);
            } catch (JacksonException e) {
                if (!tagged || ClassUtil.getRootCause(e) instanceof Blocks.TooLargeException) {
                    throw e;
                }
                return write(state, bytesMax, WriteMode.ESCAPED);
            }
        });
        EncodedState encoded = new EncodedState(CborSerializer.IDENTIFIER, form.manifest(), written.bytes());
        return ValueEncoder.attempt(state, UNDECODABLE, () -> {
            HeapGuard heap = null;
            try {
                HeapGuard guard = new HeapGuard(written.bytes().size());
                heap = guard;
                Object copy = form.read(() -> guard.guard(new BlocksInput(written.bytes())), written.large());
                return new CheckedState(encoded, roundTrip.compare(state, copy), false);
            } catch (IOException e) {
                if (heap == null || !heap.hasTripped()) {
                    throw e;
                }
                return new CheckedState(encoded, null, true);
            } catch (OutOfMemoryError oneLargeArray) {
                return new CheckedState(encoded, null, true);
            }
        });
    }

    private record Written(Blocks bytes, LargeContainers large) {}

    private Written write(Object state, long bytesMax, WriteMode mode) throws IOException {
        BlocksOutput blocks = new BlocksOutput(bytesMax);
        LargeContainers large = new LargeContainers(blocks::size, roundTrip);
        form.writeState(state, mode, blocks, large);
        return new Written(blocks.written(), large);
    }
}
