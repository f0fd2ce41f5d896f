/** Benchmarks of the package-private code that applies commands. */
@NullMarked
package io.murmuration.core.apply;

import org.jspecify.annotations.NullMarked;
