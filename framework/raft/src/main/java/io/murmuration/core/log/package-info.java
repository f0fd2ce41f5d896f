/**
 * Log replication and commitment (§5.3, §5.4.2). Pure logic, without Pekko, clocks or I/O.
 *
 * <p>Internal: these types may change in any build.
 */
@NullMarked
package io.murmuration.core.log;

import org.jspecify.annotations.NullMarked;
