/**
 * The client side of sessions (thesis 6.3): sequence numbers, retries and outcomes. Pure logic, without I/O.
 *
 * <p>Internal: these types may change in any build.
 */
@NullMarked
package io.murmuration.core.client;

import org.jspecify.annotations.NullMarked;
