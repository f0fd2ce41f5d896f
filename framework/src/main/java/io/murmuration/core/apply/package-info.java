/**
 * Sessions and the fold of committed entries (§8, thesis 6): pure rules, no Pekko, no clock, no I/O.
 *
 * <p>Internal. A type of this package may change in any build unless an API signature, the docs or a
 * {@code reference.conf} names it.
 */
@NullMarked
package io.murmuration.core.apply;

import org.jspecify.annotations.NullMarked;
