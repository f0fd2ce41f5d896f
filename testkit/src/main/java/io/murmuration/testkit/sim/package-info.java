/**
 * A deterministic simulator that runs a whole group in one thread, with virtual time and faults chosen by a seed.
 *
 * @see io.murmuration.testkit.sim.SimulatedCluster
 */
@NullMarked
package io.murmuration.testkit.sim;

import org.jspecify.annotations.NullMarked;
