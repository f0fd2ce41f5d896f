/** Benchmarks of whole clusters: local processes, each with its own journal and real fsyncs. */
@NullMarked
package io.murmuration.benchmarks;

import org.jspecify.annotations.NullMarked;
