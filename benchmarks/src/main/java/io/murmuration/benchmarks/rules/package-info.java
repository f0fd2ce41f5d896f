/** JMH microbenchmarks of serialization, run by {@code benchmarks/run rules}. */
@NullMarked
package io.murmuration.benchmarks.rules;

import org.jspecify.annotations.NullMarked;
