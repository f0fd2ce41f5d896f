/**
 * The invariants that are checked after every simulation step.
 *
 * <p>Internal: these types may change in any build.
 */
@NullMarked
package io.murmuration.testkit.sim.check;

import org.jspecify.annotations.NullMarked;
