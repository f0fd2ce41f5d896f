package io.murmuration.actor;

import org.apache.pekko.actor.ExtendedActorSystem;

/**
 * Keeps configurations that name this class working.
 *
 * @deprecated Remove the setting; {@code reference.conf} registers the serializer.
 */
@Deprecated(since = "0.2.0")
final class CborSerializer extends io.murmuration.actor.cbor.CborSerializer {
    CborSerializer(ExtendedActorSystem system) {
        super(system);
    }
}
