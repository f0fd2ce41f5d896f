/** The benchmark adapter for Aeron Cluster. */
@NullMarked
package io.murmuration.benchmarks.peers.aeron;

import org.jspecify.annotations.NullMarked;
