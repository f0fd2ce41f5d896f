package io.murmuration.core.apply.feed;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.murmuration.core.apply.entities.EntityStore;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.machine.internal.KeyPrefixes;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** The feed's rows in a replica's current table. Their keys follow all others, and are stored. Reads may block. */
public final class FeedTable {
    /** The prefix of a projection's name. */
    static final byte[] PROJECTIONS = {KeyPrefixes.NO_ENTITY, KeyPrefixes.PROJECTION};

    /**
     * Holds the offset and position before the oldest event, and the {@link FeedHistory}. It also keeps scans away from
     * the deleted events.
     */
    static final byte[] HEAD = {KeyPrefixes.NO_ENTITY, KeyPrefixes.FEED_HEAD};

    private final EntityStore store;

    public FeedTable(EntityStore store) {
        this.store = store;
    }

    /** Whether a row belongs to the feed, or to one of its projections. */
    public static boolean owns(byte[] key) {
        return Arrays.compareUnsigned(key, PROJECTIONS) >= 0;
    }

    /** Whether replicas may differ in this row, and in all later ones, because each drops events on its own. */
    public static boolean isLocal(byte[] key) {
        return Arrays.compareUnsigned(key, HEAD) >= 0;
    }

    /** The key of the event that follows this many others. */
    static byte[] event(long count) {
        return ByteBuffer.allocate(2 + Long.BYTES)
                .put(KeyPrefixes.NO_ENTITY)
                .put(KeyPrefixes.EVENT)
                .putLong(count)
                .array();
    }

    static long countIn(byte[] key) {
        return ByteBuffer.wrap(key).getLong(2);
    }

    static byte[] projection(String name) {
        byte[] text = name.getBytes(UTF_8);
        return ByteBuffer.allocate(PROJECTIONS.length + text.length)
                .put(PROJECTIONS)
                .put(text)
                .array();
    }

    RowTable current() {
        return store.table();
    }

    void replace(byte[] key, int lengthBefore, byte[] value, long index) {
        store.apply(new RowTable.Edit(key, lengthBefore, value), index);
    }

    void put(byte[] key, byte[] value, long index) {
        replace(key, current().valueOf(key).length, value, index);
    }
}
