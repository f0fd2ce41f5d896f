package io.murmuration.machine.internal;

/** The table of a replica, whose entities can be read without decoding them. */
public interface StoredRows extends ValueCodec.Source {
    /** Receives the rows of a scan. */
    @FunctionalInterface
    interface RowVisitor {
        /** Returns whether to continue. The value must not be modified, and {@code bytes} includes the key. */
        boolean visit(String key, byte[] value, int bytes);
    }

    /** Visits the rows from a key on, in the order of their keys. */
    void scanRows(String from, RowVisitor visitor);
}
