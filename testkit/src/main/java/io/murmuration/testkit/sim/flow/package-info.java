/**
 * Runs that check the rules of flow control, with open-loop callers and folds that take time.
 *
 * <p>Internal: these types may change in any build.
 */
@NullMarked
package io.murmuration.testkit.sim.flow;

import org.jspecify.annotations.NullMarked;
