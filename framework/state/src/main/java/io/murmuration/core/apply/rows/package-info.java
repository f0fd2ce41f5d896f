/** The timers, effects and idempotency keys of a machine of entities, as rows of its table. */
@NullMarked
package io.murmuration.core.apply.rows;

import org.jspecify.annotations.NullMarked;
