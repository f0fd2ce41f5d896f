/**
 * Saving, sending and installing snapshots (§7, thesis 5.1): pure rules, no Pekko, no clock, no I/O.
 *
 * <p>Internal: these types may change in any build.
 */
@NullMarked
package io.murmuration.core.snapshot;

import org.jspecify.annotations.NullMarked;
