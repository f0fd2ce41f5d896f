package io.murmuration.codec.cbor;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.util.JsonGeneratorDelegate;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import com.fasterxml.jackson.dataformat.cbor.CBORGenerator;
import com.fasterxml.jackson.dataformat.cbor.CBORParser;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The CBOR tags (RFC 8949, section 3.4) of the tagged encoding. They are stored, so a number never changes its meaning.
 * A value without a tag is decoded as it always was, and a decoder that predates the tags skips them.
 */
public final class CborTags {

    static final int NONE = -1;

    /** Tags of collections and maps: this number + 16 * {@link ContainerKind#id} + the comparator's code. */
    static final int FIRST_CONTAINER = 0xE800;

    static final int LAST_CONTAINER = 0xE9FF;

    /** A string in which unpaired surrogates and backslashes are escaped. */
    static final int ESCAPED_TEXT = 0xEA00;

    /** A relative {@code Path} or {@code File}, as a string. */
    static final int RELATIVE_PATH = 0xEA01;

    /** A {@code java.sql.Timestamp}, as its instant in ISO-8601 format. */
    static final int TIMESTAMP = 0xEA02;

    /** A {@code BitSet}, as its little-endian bytes. */
    static final int BIT_SET = 0xEA03;

    /** The first byte of a tag whose number takes two bytes. */
    private static final byte TAG_16 = (byte) 0xD9;

    private CborTags() {}

    /** Whether tags can be written. They cannot where Jackson buffers tokens. */
    static boolean canWrite(JsonGenerator out) {
        return cbor(out) != null || out instanceof JsonTags.Writing;
    }

    /** Tags the next value, if tags can be written. */
    static void write(JsonGenerator out, int tag) throws IOException {
        CBORGenerator cbor = cbor(out);
        if (cbor != null) {
            cbor.writeTag(tag);
        } else if (out instanceof JsonTags.Writing json) {
            json.tagNext(tag);
        }
    }

    /** The tag of the current token, or {@link #NONE}. */
    static int current(JsonParser in) {
        if (in instanceof CBORParser cbor) {
            return cbor.getCurrentTag();
        } else if (in instanceof JsonTags.Reading json) {
            return json.currentTag();
        }
        return in instanceof JsonParserDelegate wrapper ? current(wrapper.delegate()) : NONE;
    }

    static boolean isContainer(int tag) {
        return tag >= FIRST_CONTAINER && tag <= LAST_CONTAINER;
    }

    /** False if the bytes certainly hold none of these tags. Does not parse them. */
    public static boolean mayOccurIn(byte[] bytes) {
        for (int i = 1; i < bytes.length; i++) {
            int high = bytes[i] & 0xFF;
            if (bytes[i - 1] == TAG_16 && high >= FIRST_CONTAINER >> 8 && high <= BIT_SET >> 8) {
                return true;
            }
        }
        return false;
    }

    private static @Nullable CBORGenerator cbor(JsonGenerator out) {
        if (out instanceof CBORGenerator cbor) {
            return cbor;
        }
        return out instanceof JsonGeneratorDelegate wrapper ? cbor(wrapper.delegate()) : null;
    }
}
