package io.murmuration.core.model.storage;

import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.RestorePoint;
import java.util.List;

/**
 * The first snapshot of a restored or recovered group. An offline tool writes it without the application's classes, so
 * it holds the predecessor's snapshot and log as they were. Each replica that loads it applies those entries under
 * their original indices and terms.
 *
 * @param start where the new group begins
 * @param entries the predecessor's entries after {@code previous}
 * @param previous the predecessor's encoded snapshot; empty if its log begins at index 1
 */
public record SuccessorSnapshot(RestorePoint start, List<Entry> entries, Blocks previous) {}
