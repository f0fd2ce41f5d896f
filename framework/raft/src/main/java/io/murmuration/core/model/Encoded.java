package io.murmuration.core.model;

import java.util.Arrays;
import java.util.Objects;

/**
 * An application value in the encoded form in which it is sent, logged and stored. A command is encoded once by the
 * client and decoded by each replica that applies it. Two instances are equal if their contents are equal. This record
 * takes ownership of the array, which must not be modified afterwards.
 *
 * @param serializer the identifier of the Pekko serializer that produced the bytes
 * @param manifest the type hint that the serializer needs to decode them
 * @param bytes the encoded value; not copied
 */
@SuppressWarnings("ArrayRecordComponent") // equals and hashCode compare the contents
public record Encoded(int serializer, String manifest, byte[] bytes) {
    /** The approximate cost of an encoded value in memory and on disk, in addition to its bytes. */
    private static final int OVERHEAD = 16;

    /** Takes ownership of the bytes without copying them. */
    public Encoded {
        Objects.requireNonNull(manifest);
        Objects.requireNonNull(bytes);
    }

    /**
     * The approximate size, as counted against memory and message limits.
     *
     * @return the size in bytes
     */
    public int size() {
        return OVERHEAD + manifest.length() + bytes.length;
    }

    @Override
    public boolean equals(Object other) {
        return this == other
                || (other instanceof Encoded that
                        && serializer == that.serializer
                        && manifest.equals(that.manifest)
                        && Arrays.equals(bytes, that.bytes));
    }

    @Override
    public int hashCode() {
        return 31 * (31 * serializer + manifest.hashCode()) + Arrays.hashCode(bytes);
    }

    @Override
    public String toString() {
        return "Encoded[" + serializer + " " + manifest.trim() + " " + bytes.length + " bytes]";
    }
}
