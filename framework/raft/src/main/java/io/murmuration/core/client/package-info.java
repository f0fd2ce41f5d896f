/**
 * The client side of sessions (thesis 6.3): sequence numbers, retries and outcomes. Pure logic, without I/O.
 *
 * <p>Internal. A type of this package may change in any build unless an API signature, the docs or a
 * {@code reference.conf} names it.
 */
@NullMarked
package io.murmuration.core.client;

import org.jspecify.annotations.NullMarked;
