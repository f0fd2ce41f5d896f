/**
 * Value types for Raft's concepts: ids, entries, terms and votes, configurations, messages between nodes and journal
 * records.
 *
 * <p>Internal. A type of this package may change in any build unless an API signature, the docs or a
 * {@code reference.conf} names it.
 */
@NullMarked
package io.murmuration.core.model;

import org.jspecify.annotations.NullMarked;
