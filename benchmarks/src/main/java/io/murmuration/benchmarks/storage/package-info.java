/** Benchmarks of the journal, large states and catch-up. */
@NullMarked
package io.murmuration.benchmarks.storage;

import org.jspecify.annotations.NullMarked;
