package io.murmuration.codec.cbor;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.murmuration.core.model.hash.QuickHash;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;

/**
 * Hashes an encoded value without its tags and without the order of any array or object. A view such as
 * {@code map.values()} may iterate in another order on each replica, and a snapshot restores it as a list, which cannot
 * be told from one whose order is defined.
 */
public final class UnorderedHash {
    private final QuickHash hash = new QuickHash();
    private final JsonParser in;

    private UnorderedHash(JsonParser in) {
        this.in = in;
    }

    /** Hashes the next value of a parser. */
    public static byte[] of(JsonParser in) throws IOException {
        in.nextToken();
        return ByteBuffer.allocate(Long.BYTES)
                .putLong(new UnorderedHash(in).current())
                .array();
    }

    private long current() throws IOException {
        JsonToken token = in.currentToken();
        if (token.isStructStart()) {
            long sum = 0;
            while (!Objects.requireNonNull(in.nextToken()).isStructEnd()) {
                sum += current();
            }
            hash.number(sum);
        } else if (token == JsonToken.FIELD_NAME) {
            String name = in.currentName();
            in.nextToken();
            long value = current();
            hash.text(name).number(value);
        } else if (token == JsonToken.VALUE_EMBEDDED_OBJECT) {
            hash.bytes(in.getBinaryValue());
        } else {
            hash.text(in.getText());
        }
        hash.number(token.id());
        return hash.take();
    }
}
