/**
 * The framework's only use of Pekko's internal API. No signature that other packages use names an internal type. Any
 * call may throw a {@link LinkageError} on another Pekko, so callers check a {@code PekkoAssumption} first.
 *
 * <p>Internal: these types may change in any build.
 */
@NullMarked
package io.murmuration.pekko;

import org.jspecify.annotations.NullMarked;
