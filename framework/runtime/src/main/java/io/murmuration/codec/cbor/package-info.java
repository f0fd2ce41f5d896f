/** Verified CBOR encoding of application types. Its entry points are in {@code actor.cbor}. */
@NullMarked
package io.murmuration.codec.cbor;

import org.jspecify.annotations.NullMarked;
