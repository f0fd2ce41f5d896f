/** The benchmark adapter for PostgreSQL. */
@NullMarked
package io.murmuration.benchmarks.peers.postgres;

import org.jspecify.annotations.NullMarked;
