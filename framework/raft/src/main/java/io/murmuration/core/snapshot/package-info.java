/**
 * Saving, sending and installing snapshots (§7, thesis 5.1): pure rules, no Pekko, no clock, no I/O.
 *
 * <p>Internal. A type of this package may change in any build unless an API signature, the docs or a
 * {@code reference.conf} names it.
 */
@NullMarked
package io.murmuration.core.snapshot;

import org.jspecify.annotations.NullMarked;
