/** Tests with pinned hashes. Those cover class names, so the types that they hash must keep this package. */
package io.murmuration.actor.codec;
