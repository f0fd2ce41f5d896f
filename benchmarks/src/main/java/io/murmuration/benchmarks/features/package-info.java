/** Benchmarks of single features: timers, keys, waiting, sharding and the HTTP API. */
@NullMarked
package io.murmuration.benchmarks.features;

import org.jspecify.annotations.NullMarked;
