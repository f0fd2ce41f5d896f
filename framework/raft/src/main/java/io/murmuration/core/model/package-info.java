/**
 * Value types for Raft's concepts: ids, entries, terms and votes, configurations, messages between nodes and journal
 * records.
 *
 * <p>Internal: these types may change in any build.
 */
@NullMarked
package io.murmuration.core.model;

import org.jspecify.annotations.NullMarked;
