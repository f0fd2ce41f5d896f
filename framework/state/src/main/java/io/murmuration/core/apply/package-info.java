/**
 * Applies committed entries to the state and tracks client sessions (§8, thesis 6). The package has no Pekko
 * dependency, clock or I/O.
 *
 * <p>Internal: these types may change in any build.
 */
@NullMarked
package io.murmuration.core.apply;

import org.jspecify.annotations.NullMarked;
