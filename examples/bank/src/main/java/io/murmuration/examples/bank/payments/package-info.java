/** Reads and generates files of payments, and executes them over HTTP. */
@NullMarked
package io.murmuration.examples.bank.payments;

import org.jspecify.annotations.NullMarked;
