/**
 * One driver per core. A driver passes each message to its core, and turns the core's effects into messages. It reaches
 * clocks, timers and other actors only through a host interface and does not use Pekko, so the actors and the simulator
 * run the same code.
 *
 * <p>Internal: these types may change in any build.
 */
@NullMarked
package io.murmuration.actor.driver;

import org.jspecify.annotations.NullMarked;
