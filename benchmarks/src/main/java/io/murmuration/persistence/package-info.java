/** Benchmark access to the storage engine, which is not public API. */
@NullMarked
package io.murmuration.persistence;

import org.jspecify.annotations.NullMarked;
