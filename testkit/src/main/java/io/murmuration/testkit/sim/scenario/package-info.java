/**
 * Scripted simulation runs, in which only the script delivers messages and advances time.
 *
 * <p>Internal: these types may change in any build.
 */
@NullMarked
package io.murmuration.testkit.sim.scenario;

import org.jspecify.annotations.NullMarked;
