/** Wallets as entities: one fold for each key, and more of them than fit in the heap. */
@NullMarked
package io.murmuration.examples.wallets;

import org.jspecify.annotations.NullMarked;
