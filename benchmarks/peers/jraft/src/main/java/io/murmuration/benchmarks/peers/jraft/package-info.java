/** The benchmark adapter for SOFAJRaft. */
@NullMarked
package io.murmuration.benchmarks.peers.jraft;

import org.jspecify.annotations.NullMarked;
