/**
 * The vocabulary of the Raft paper as values: ids, entries, ballots, members, messages between nodes, stored records.
 *
 * <p>Internal. A type of this package may change in any build unless an API signature, the docs or a
 * {@code reference.conf} names it.
 */
@NullMarked
package io.murmuration.core.model;

import org.jspecify.annotations.NullMarked;
