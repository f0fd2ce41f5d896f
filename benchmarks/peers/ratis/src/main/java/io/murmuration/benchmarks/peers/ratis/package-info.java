/** The benchmark adapter for Apache Ratis. */
@NullMarked
package io.murmuration.benchmarks.peers.ratis;

import org.jspecify.annotations.NullMarked;
