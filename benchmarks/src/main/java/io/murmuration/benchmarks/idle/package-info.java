/** The cost of idle groups. */
@NullMarked
package io.murmuration.benchmarks.idle;

import org.jspecify.annotations.NullMarked;
