/**
 * Applies committed entries to the state and tracks client sessions (§8, thesis 6). The package has no Pekko
 * dependency, clock or I/O.
 *
 * <p>Internal. A type of this package may change in any build unless an API signature, the docs or a
 * {@code reference.conf} names it.
 */
@NullMarked
package io.murmuration.core.apply;

import org.jspecify.annotations.NullMarked;
