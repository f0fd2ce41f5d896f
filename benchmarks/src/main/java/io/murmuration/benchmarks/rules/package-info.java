/**
 * JMH microbenchmarks, run by {@code benchmarks/run rules}. Those that need package-private access are in the packages
 * that they measure.
 */
@NullMarked
package io.murmuration.benchmarks.rules;

import org.jspecify.annotations.NullMarked;
