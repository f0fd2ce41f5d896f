/**
 * The shells: actors that receive, call their core and perform its effects in order. They hold no rule of Raft.
 *
 * <p>Internal. A type of this package may change in any build unless an API signature, the docs or a
 * {@code reference.conf} names it.
 */
@NullMarked
package io.murmuration.actor;

import org.jspecify.annotations.NullMarked;
