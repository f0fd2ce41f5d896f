/**
 * The versioned binary formats of protocol messages, journal records and snapshots.
 *
 * <p>Internal: these types may change in any build.
 */
@NullMarked
package io.murmuration.actor.format;

import org.jspecify.annotations.NullMarked;
