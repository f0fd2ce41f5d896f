package io.murmuration.actor;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.util.ClassUtil;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.EncodedState;
import java.io.IOException;

/** Encodes and verifies values with {@code murmuration-cbor}. */
record CborEncoder(CborForm form, RoundTrip roundTrip) implements ValueEncoder {

    private static final String UNENCODABLE = "cannot be encoded";
    private static final String UNDECODABLE = "can be encoded, but not decoded";

    @Override
    public Checked encode(Object value, boolean tagged) {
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

    @Override
    public CheckedState encodeState(Object state, long bytesMax, boolean tagged) {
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
        form.write(state, mode, blocks, large);
        return new Written(blocks.written(), large);
    }
}
