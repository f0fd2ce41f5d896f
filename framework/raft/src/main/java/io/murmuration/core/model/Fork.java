package io.murmuration.core.model;

import java.util.UUID;

/**
 * Where a restore or a recovery has left the log of a group. The state that it continues has no later entry.
 *
 * @param group the id of that group
 * @param last its last entry that was kept
 */
public record Fork(UUID group, EntryId last) {}
