/** Runs the wallets on three JVMs under faults, and compares them with an independent model. */
@NullMarked
package io.murmuration.examples.wallets.demo;

import org.jspecify.annotations.NullMarked;
