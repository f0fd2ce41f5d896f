/** A shop with products, customers and orders. */
@NullMarked
package io.murmuration.examples.shop;

import org.jspecify.annotations.NullMarked;
