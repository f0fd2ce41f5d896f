/**
 * The other side of sessions (thesis 6.3): serials, retries, honest outcomes. Pure rules.
 *
 * <p>Internal. A type of this package may change in any build unless an API signature, the docs or a
 * {@code reference.conf} names it.
 */
@NullMarked
package io.murmuration.core.client;

import org.jspecify.annotations.NullMarked;
