/**
 * Records and exports a node's metrics through Micrometer. Actors count events in a {@link GroupRecorder}; gauges come
 * from the replicas' status, which a separate thread samples, so that reading a meter never waits for an actor.
 *
 * <p>Internal: these types may change in any build.
 */
@NullMarked
package io.murmuration.actor.metrics;

import org.jspecify.annotations.NullMarked;
