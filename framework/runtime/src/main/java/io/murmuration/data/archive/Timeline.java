package io.murmuration.data.archive;

import java.util.List;
import java.util.UUID;

/**
 * An unbroken copy of one history of a group or service. A gap, a rollback, a restore or a recovery ends it.
 *
 * @param id unique among all archives, and the name of its directory
 * @param name that of the group or sharded service
 * @param replicationFactor that of the service, or 0 for a group
 * @param logs the group, or the shards by number
 * @param cause a sentence for the operator that says why it has begun
 */
public record Timeline(String id, String name, int replicationFactor, List<Log> logs, String cause) {
    /** Each timeline's id matches this. */
    public static final String ID = "[0-9]{8}T[0-9]{6}Z-[0-9a-f]{8}";

    /** A group whose log is copied. */
    public record Log(String group, UUID groupId) {}

    public Timeline {
        logs = List.copyOf(logs);
    }

    public boolean isSharded() {
        return replicationFactor > 0;
    }
}
