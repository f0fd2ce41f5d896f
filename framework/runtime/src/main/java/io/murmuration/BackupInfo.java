package io.murmuration;

import java.time.Instant;

/**
 * Describes a {@link Backup}.
 *
 * @param group the group's name
 * @param groupId the id of the group from which it was taken, as in {@link Status#groupId}
 * @param index the last log index that it includes
 * @param taken when it was taken, by the clock of the node that took it
 * @param bytes the size of the whole file
 */
public record BackupInfo(String group, String groupId, long index, Instant taken, long bytes) {}
