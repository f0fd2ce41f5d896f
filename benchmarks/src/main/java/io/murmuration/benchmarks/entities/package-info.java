/** Benchmarks of entities, rows, the event feed and imports. */
@NullMarked
package io.murmuration.benchmarks.entities;

import org.jspecify.annotations.NullMarked;
