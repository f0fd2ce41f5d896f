/**
 * Seeded simulation runs: the event loop, the workload and the injected faults.
 *
 * <p>Internal: these types may change in any build.
 */
@NullMarked
package io.murmuration.testkit.sim.random;

import org.jspecify.annotations.NullMarked;
