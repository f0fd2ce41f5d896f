/**
 * Terms, votes and leadership (§5.2, §5.4.1, thesis 9.6): pure rules, no Pekko, no clock, no I/O.
 *
 * <p>Internal. A type of this package may change in any build unless an API signature, the docs or a
 * {@code reference.conf} names it.
 */
@NullMarked
package io.murmuration.core.election;

import org.jspecify.annotations.NullMarked;
