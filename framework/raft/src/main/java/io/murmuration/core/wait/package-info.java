/**
 * Decides when and where the queries of waiting callers are evaluated. Pure logic, without I/O.
 *
 * <p>Internal. A type of this package may change in any build unless an API signature, the docs or a
 * {@code reference.conf} names it.
 */
@NullMarked
package io.murmuration.core.wait;

import org.jspecify.annotations.NullMarked;
