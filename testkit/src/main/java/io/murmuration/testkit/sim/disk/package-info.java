/** The simulated storage of a replica: its journal, snapshots and table files. */
@NullMarked
package io.murmuration.testkit.sim.disk;

import org.jspecify.annotations.NullMarked;
