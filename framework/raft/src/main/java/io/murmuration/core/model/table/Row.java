package io.murmuration.core.model.table;

import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * A stored entity, unless its key begins with {@link #NOT_AN_ENTITY}. Its arrays are shared, and must not be modified.
 *
 * @param key the entity's key in UTF-8
 * @param value u32 serializer id, u16 length of the manifest, the manifest in UTF-8, and the serializer's bytes. In a
 *     write, {@link #DELETED} removes the key
 */
@SuppressWarnings("ArrayRecordComponent") // rows are never compared
public record Row(byte[] key, byte[] value) {
    /** No entity has an empty value. */
    @SuppressWarnings("MutablePublicArray") // it is empty
    public static final byte[] DELETED = {};

    /** UTF-8 never has this byte, so the framework's own rows follow all entities. */
    public static final byte NOT_AN_ENTITY = (byte) 0xFF;

    /** The limit for an entity. */
    public static final int VALUE_BYTES_MAX = 16 << 20;

    /** The lengths that precede the key and the value in a snapshot. */
    static final int LENGTHS_BYTES = Short.BYTES + Integer.BYTES;

    private static final int PREFIX_BYTES = Integer.BYTES + Short.BYTES;

    public static boolean isEntity(byte[] key) {
        return key.length == 0 || key[0] != NOT_AN_ENTITY;
    }

    public boolean isDeleted() {
        return value.length == 0;
    }

    /** The size of a row in a snapshot; 0 if it is deleted. */
    public static int size(byte[] key, byte[] value) {
        return size(key, value.length);
    }

    public static int size(byte[] key, int valueLength) {
        return valueLength == 0 ? 0 : LENGTHS_BYTES + key.length + valueLength;
    }

    /** Returns the value of a row, or throws {@link Codec.CodecException} if it is too large. */
    public static byte[] valueOf(Encoded entity) {
        byte[] manifest = entity.manifest().getBytes(StandardCharsets.UTF_8);
        long size = (long) PREFIX_BYTES + manifest.length + entity.bytes().length;
        if (size > VALUE_BYTES_MAX || manifest.length > Short.MAX_VALUE) {
            throw new Codec.CodecException(
                    "An entity of " + size + " bytes exceeds the limit of " + VALUE_BYTES_MAX
                            + ". Split it into several entities.",
                    null);
        }
        return ByteBuffer.allocate((int) size)
                .putInt(entity.serializer())
                .putShort((short) manifest.length)
                .put(manifest)
                .put(entity.bytes())
                .array();
    }

    public static Encoded entityOf(byte[] value) {
        ByteBuffer buffer = ByteBuffer.wrap(value);
        int serializer = buffer.getInt();
        int length = buffer.getShort();
        return new Encoded(
                serializer,
                new String(value, PREFIX_BYTES, length, StandardCharsets.UTF_8),
                Arrays.copyOfRange(value, PREFIX_BYTES + length, value.length));
    }
}
