/**
 * The CBOR serializer for application types, and the comparison that verifies each encoding.
 *
 * <p>Internal: these types may change in any build.
 */
@NullMarked
package io.murmuration.actor.cbor;

import org.jspecify.annotations.NullMarked;
