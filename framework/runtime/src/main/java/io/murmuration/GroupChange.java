package io.murmuration;

import org.jspecify.annotations.Nullable;

/**
 * A group's leader and members as known to one node, emitted by {@link Replica#watchGroup}. A membership change takes
 * effect, and is reported, as soon as its entry is in this node's log, even before it is committed (§6).
 *
 * @param term the highest term for which this node has learned of a leader, or that there is none
 * @param leader the leader of that term, or null if this node knows of none
 * @param members the current configuration
 */
public record GroupChange(long term, @Nullable String leader, MembersView members) {}
