/**
 * Collects a replica's status and turns it into the findings of {@code explain()}.
 *
 * <p>Internal: these types may change in any build.
 */
@NullMarked
package io.murmuration.actor.status;

import org.jspecify.annotations.NullMarked;
