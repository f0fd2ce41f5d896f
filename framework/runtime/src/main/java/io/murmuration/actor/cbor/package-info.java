/**
 * The entry points of {@code codec.cbor}. They stay here because released configurations name the serializer, whose
 * signatures name the others.
 *
 * <p>Internal: these types may change in any build.
 */
@NullMarked
package io.murmuration.actor.cbor;

import org.jspecify.annotations.NullMarked;
