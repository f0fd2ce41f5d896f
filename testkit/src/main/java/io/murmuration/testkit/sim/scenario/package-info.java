/**
 * The simulator's built-in state machines and their workloads.
 *
 * <p>Internal: these types may change in any build.
 */
@NullMarked
package io.murmuration.testkit.sim.scenario;

import org.jspecify.annotations.NullMarked;
