package io.murmuration.core.model.table;

import org.jspecify.annotations.Nullable;

/** A table cannot be read, written or held. It is never the outcome of a command: the replica stops. */
public final class TableFailed extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Only the text of a failure reaches another node, so this must not change. */
    private static final String CORRUPTION = "The table of entities is corrupt (";

    /** What can help. */
    public enum Kind {
        /** Stored data is wrong or missing, so the replica needs another member's. */
        CORRUPT,
        /** A query has met corruption that no member can repair. Only that query fails. */
        UNREADABLE,
        /** The disk is full or refuses an operation. The last snapshot is intact, so the replica restarts from it. */
        DISK,
        /** The replica has stopped, or has moved on to a later state. */
        CLOSED,
        /** The replica's data does not fit in the heap, which may pass, so it restarts with a back-off. */
        HEAP
    }

    private final Kind kind;

    private TableFailed(Kind kind, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.kind = kind;
    }

    /** {@code finding} is a clause. */
    public static TableFailed corrupt(String finding, @Nullable Throwable cause) {
        return new TableFailed(Kind.CORRUPT, CORRUPTION + finding + "). Check this node's disk.", cause);
    }

    /** {@code finding} is a clause. */
    public static TableFailed disk(String finding, @Nullable Throwable cause) {
        return new TableFailed(
                Kind.DISK,
                "The table of entities cannot use the disk (" + finding + "). Free some space, or repair the disk.",
                cause);
    }

    /** The engine's version lacks an operation. As after a refusal of the disk, the last snapshot is intact. */
    public static TableFailed unsupported(String explanation, Throwable cause) {
        return new TableFailed(Kind.DISK, explanation, cause);
    }

    public static TableFailed unreadable(TableFailed corruption) {
        return new TableFailed(Kind.UNREADABLE, String.valueOf(corruption.getMessage()), corruption);
    }

    public static TableFailed heapFull() {
        return new TableFailed(
                Kind.HEAP,
                "This replica's data does not fit in the heap. What it has stored is intact. If this persists,"
                        + " restart the node with a"
                        + " larger heap, or with murmuration.entities.storage = disk if the machine has entities.",
                null);
    }

    public static TableFailed tooLargeForHeap(long bytes, long snapshotBytesMax) {
        return new TableFailed(
                Kind.HEAP,
                "This replica's entity store does not fit in the heap: its " + bytes + " bytes exceed "
                        + (bytes > snapshotBytesMax
                                ? "murmuration.snapshot-bytes-max (" + snapshotBytesMax + ")"
                                : "half of the maximum heap size")
                        + ". What it has stored is intact. Restart the node with murmuration.entities.storage = disk,"
                        + " or raise that limit.",
                null);
    }

    public static TableFailed closed() {
        return new TableFailed(
                Kind.CLOSED, "The table of entities has been closed or replaced, because its replica moved on.", null);
    }

    /** Whether the reason that a member has reported includes a {@link #corrupt} failure. */
    public static boolean tellsOfCorruption(String why) {
        return why.contains(CORRUPTION);
    }

    public Kind kind() {
        return kind;
    }
}
