/**
 * The driver behind {@code benchmarks/run compare}: starts three nodes of one system and measures them. The adapters
 * for other systems are modules under {@code benchmarks/peers}. This package shares their class paths, so it may use
 * only the JDK, HdrHistogram and SLF4J.
 */
@NullMarked
package io.murmuration.benchmarks.peers;

import org.jspecify.annotations.NullMarked;
