/**
 * Runs that check the availability of groups and services during lasting faults and planned work.
 *
 * <p>Internal: these types may change in any build.
 */
@NullMarked
package io.murmuration.testkit.sim.availability;

import org.jspecify.annotations.NullMarked;
