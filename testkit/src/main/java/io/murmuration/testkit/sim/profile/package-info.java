/** The faults, limits and load that a seed chooses for its run. */
@NullMarked
package io.murmuration.testkit.sim.profile;

import org.jspecify.annotations.NullMarked;
