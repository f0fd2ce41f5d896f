/** The replicated tables of timers, effects, idempotency keys and replies. */
@NullMarked
package io.murmuration.core.apply.tables;

import org.jspecify.annotations.NullMarked;
