/** Exports the placement of sharded services through Micrometer. Internal. */
@NullMarked
package io.murmuration.sharding.metrics;

import org.jspecify.annotations.NullMarked;
