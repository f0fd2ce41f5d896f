/** Stopped groups as a release below the feature floor has left them, which no leader can write any more. */
@NullMarked
package io.murmuration.testkit.sim.older;

import org.jspecify.annotations.NullMarked;
