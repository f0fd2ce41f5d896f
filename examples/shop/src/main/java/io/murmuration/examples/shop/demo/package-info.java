/** Runs the shop on three JVMs, kills a leader, and compares the result with a model. */
@NullMarked
package io.murmuration.examples.shop.demo;

import org.jspecify.annotations.NullMarked;
