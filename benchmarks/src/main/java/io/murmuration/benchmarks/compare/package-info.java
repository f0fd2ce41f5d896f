/** Comparisons with other systems and earlier releases. */
@NullMarked
package io.murmuration.benchmarks.compare;

import org.jspecify.annotations.NullMarked;
