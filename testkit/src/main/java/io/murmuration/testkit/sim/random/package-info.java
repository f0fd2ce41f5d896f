/**
 * Seeded runs of independent groups: their callers, faults and operator incidents.
 *
 * <p>Internal: these types may change in any build.
 */
@NullMarked
package io.murmuration.testkit.sim.random;

import org.jspecify.annotations.NullMarked;
