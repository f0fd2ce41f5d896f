/** An HTTP client of the bank that fails over between nodes and never executes a payment twice. */
@NullMarked
package io.murmuration.examples.bank.client;

import org.jspecify.annotations.NullMarked;
