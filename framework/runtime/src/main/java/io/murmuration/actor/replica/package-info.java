/**
 * The actors of a running replica: election, log, state machine, snapshots and store. They hold no Raft rule.
 *
 * <p>Internal: these types may change in any build.
 */
@NullMarked
package io.murmuration.actor.replica;

import org.jspecify.annotations.NullMarked;
