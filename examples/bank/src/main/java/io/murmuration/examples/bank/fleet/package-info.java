/** Starts, kills and pauses nodes as processes on one machine, and ends them with their launcher. */
@NullMarked
package io.murmuration.examples.bank.fleet;

import org.jspecify.annotations.NullMarked;
