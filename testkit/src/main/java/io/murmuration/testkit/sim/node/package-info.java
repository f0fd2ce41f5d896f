/**
 * A simulated node: the production cores with a virtual clock, disk and mailboxes.
 *
 * <p>Internal: these types may change in any build.
 */
@NullMarked
package io.murmuration.testkit.sim.node;

import org.jspecify.annotations.NullMarked;
