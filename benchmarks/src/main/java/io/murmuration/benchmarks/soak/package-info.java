/** The soak test: lasting load and faults on small heaps, checked against a model. */
@NullMarked
package io.murmuration.benchmarks.soak;

import org.jspecify.annotations.NullMarked;
