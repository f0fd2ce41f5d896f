/**
 * Decides when and where the queries of waiting callers are evaluated. Pure logic, without I/O.
 *
 * <p>Internal: these types may change in any build.
 */
@NullMarked
package io.murmuration.core.wait;

import org.jspecify.annotations.NullMarked;
