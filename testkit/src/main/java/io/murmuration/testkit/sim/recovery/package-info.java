/** What restore, recovery and purge read from simulated disks and write to them. */
@NullMarked
package io.murmuration.testkit.sim.recovery;

import org.jspecify.annotations.NullMarked;
