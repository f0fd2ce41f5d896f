/**
 * Log replication and commitment (§5.3, §5.4.2). Pure logic, without Pekko, clocks or I/O.
 *
 * <p>Internal. A type of this package may change in any build unless an API signature, the docs or a
 * {@code reference.conf} names it.
 */
@NullMarked
package io.murmuration.core.log;

import org.jspecify.annotations.NullMarked;
