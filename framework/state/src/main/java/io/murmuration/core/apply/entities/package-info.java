/** A replica's table of encoded entities, as an immutable value. */
@NullMarked
package io.murmuration.core.apply.entities;

import org.jspecify.annotations.NullMarked;
