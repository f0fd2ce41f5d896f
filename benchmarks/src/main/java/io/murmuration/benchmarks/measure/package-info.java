/** Load generators, measurements and their statistics, which all benchmarks share. */
@NullMarked
package io.murmuration.benchmarks.measure;

import org.jspecify.annotations.NullMarked;
