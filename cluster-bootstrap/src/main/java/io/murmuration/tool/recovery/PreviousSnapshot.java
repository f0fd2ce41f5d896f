package io.murmuration.tool.recovery;

import io.murmuration.core.model.table.TablePrefix;
import io.murmuration.persistence.OfflineStorage;
import org.jspecify.annotations.Nullable;

/**
 * The snapshot from which a restored or recovered group continues.
 *
 * @param owner the group or replica that took it
 * @param index its last index
 * @param table its first fields if it has entities, otherwise null
 * @param content streams and verifies all its bytes
 */
record PreviousSnapshot(
        String owner, long index, long bytes, @Nullable TablePrefix table, OfflineStorage.Content content) {

    /** The predecessor's log begins at index 1. */
    static final PreviousSnapshot NONE = new PreviousSnapshot("", 0, 0, null, out -> {});
}
