/**
 * What all seeded runs share: virtual time, the event loop, the network and the disks.
 *
 * <p>Internal: these types may change in any build.
 */
@NullMarked
package io.murmuration.testkit.sim.engine;

import org.jspecify.annotations.NullMarked;
