package io.murmuration.persistence.journal;

import org.jspecify.annotations.Nullable;

/** The type of a record in a segment. The codes are stored on disk, so their meanings never change. */
public enum RecordKind {
    /** The metadata that must outlive earlier segments; the first record of every segment. */
    CHECKPOINT(1),
    /** A persistence id and the small number that represents it in later records. */
    STREAM(2),
    /** The events of one atomic write. */
    EVENTS(3),
    /** Deletes a persistence id's events up to a sequence number. */
    DELETED(4),
    /** The segment is complete and a later one exists; always the last record. */
    SEALED(5),
    /** An {@link #EVENTS} record copied from an earlier segment. It may follow newer records of its persistence id. */
    COPIED(6);

    private static final RecordKind[] BY_CODE = {null, CHECKPOINT, STREAM, EVENTS, DELETED, SEALED, COPIED};

    private final byte code;

    RecordKind(int code) {
        this.code = (byte) code;
    }

    byte code() {
        return code;
    }

    public boolean holdsEvents() {
        return this == EVENTS || this == COPIED;
    }

    public static @Nullable RecordKind of(byte code) {
        return code > 0 && code < BY_CODE.length ? BY_CODE[code] : null;
    }
}
