/** The comparison of this build with another checkout. */
@NullMarked
package io.murmuration.benchmarks.baseline;

import org.jspecify.annotations.NullMarked;
