/** An inventory service whose reservations expire by a timer, and whose confirmations go to a webhook. */
@NullMarked
package io.murmuration.examples.inventory;

import org.jspecify.annotations.NullMarked;
