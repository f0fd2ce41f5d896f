package io.murmuration.core.model.request;

import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.RestorePoint;
import java.util.UUID;

/** What has caused a log entry, from outside its group. Its fold sees a caller, but no dependency. */
public sealed interface Source {
    /** An authenticated caller. A name that is long or not valid Unicode is replaced by its hash. */
    record Caller(String name) implements Source {
        public Caller {
            name = ManagedState.nameOf(name);
        }
    }

    /**
     * A committed entry of a shard. A cut across the shards that includes the dependent entry must include this one. An
     * index up to the group's {@link RestorePoint} stands for the state that the group has started with.
     */
    record Dependency(UUID group, long index, Origin origin) implements Source {
        public Dependency(UUID group, long index) {
            this(group, index, Origin.UNKNOWN);
        }
    }

    /**
     * What a sent command follows from, which a shard knows while it has the outcomes of an undo. That needs feature
     * level 8. The order is part of the stored form.
     */
    enum Origin {
        UNKNOWN,
        /** Work that was pending in the backup. */
        BACKUP,
        /** The same, after the restored service has put it off to a time of the wall clock. */
        POSTPONED,
        /** A command that a caller has sent since the restore. */
        CALLER;

        private static final Origin[] BY_CODE = values();

        @SuppressWarnings("EnumOrdinal")
        public int code() {
            return ordinal();
        }

        public static boolean isCode(int code) {
            return code >= 0 && code < BY_CODE.length;
        }

        public static Origin of(int code) {
            return BY_CODE[code];
        }
    }
}
