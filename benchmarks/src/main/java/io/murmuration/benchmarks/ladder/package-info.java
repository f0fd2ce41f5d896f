/** Measures the cost of a command as a service adds one feature after another. */
@NullMarked
package io.murmuration.benchmarks.ladder;

import org.jspecify.annotations.NullMarked;
