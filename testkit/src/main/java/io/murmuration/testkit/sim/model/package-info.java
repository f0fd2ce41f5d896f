/** What a run simulates and checks: groups, their calls and encoding, and the invariants. */
@NullMarked
package io.murmuration.testkit.sim.model;

import org.jspecify.annotations.NullMarked;
