/** Benchmarks of entities in separate processes: their memory, restarts and waiters, and etcd beside them. */
@NullMarked
package io.murmuration.benchmarks.entities;

import org.jspecify.annotations.NullMarked;
