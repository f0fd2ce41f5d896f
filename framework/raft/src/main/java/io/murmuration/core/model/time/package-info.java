/** Deadlines and timeouts. */
@NullMarked
package io.murmuration.core.model.time;

import org.jspecify.annotations.NullMarked;
