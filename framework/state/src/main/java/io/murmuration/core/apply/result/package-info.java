/** The form in which a leader logs the result of a fold, for all replicas to apply. Internal. */
@NullMarked
package io.murmuration.core.apply.result;

import org.jspecify.annotations.NullMarked;
