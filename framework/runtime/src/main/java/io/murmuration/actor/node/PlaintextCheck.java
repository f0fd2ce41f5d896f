package io.murmuration.actor.node;

import com.typesafe.config.Config;
import java.util.stream.Stream;

/** Keeps groups off an ActorSystem that has TLS files configured but runs its remoting without them. */
final class PlaintextCheck {
    private static final String TRANSPORT = "pekko.remote.artery.transport";

    private PlaintextCheck() {}

    /** Throws an IllegalStateException if {@code murmuration.tls} is set and has no effect. */
    static void requireTlsIfConfigured(Config config) {
        boolean configured = Stream.of("certificate", "key", "ca")
                .map(key -> "murmuration.tls." + key)
                .anyMatch(key -> config.hasPath(key) && !config.getString(key).isBlank());
        if (configured && !config.getString(TRANSPORT).equals("tls-tcp")) {
            throw new IllegalStateException("murmuration.tls is set, but " + TRANSPORT + " is "
                    + config.getString(TRANSPORT) + ", so nodes would communicate in plaintext. Use MurmurationNode, or"
                    + " pass the configuration through TlsSettings.configure before you create the ActorSystem.");
        }
    }
}
