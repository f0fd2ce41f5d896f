/** Hashes of values and states. */
@NullMarked
package io.murmuration.core.model.hash;

import org.jspecify.annotations.NullMarked;
