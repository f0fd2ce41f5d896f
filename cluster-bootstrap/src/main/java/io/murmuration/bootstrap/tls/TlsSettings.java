package io.murmuration.bootstrap.tls;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The settings under {@code murmuration.tls}.
 *
 * @param certificate the PEM file with this node's certificate, followed by any intermediate certificates
 * @param key the PEM file with the certificate's private key
 * @param ca the PEM file with the trusted certificate authorities
 * @param reloadInterval how often the files are checked for changes
 */
public record TlsSettings(Path certificate, Path key, Path ca, Duration reloadInterval) {
    private static final String PREFIX = "murmuration.tls";
    private static final List<String> PATHS = List.of("certificate", "key", "ca");
    private static final String RELOAD = "reload-interval";
    private static final Duration RELOAD_DEFAULT = Duration.ofSeconds(10);
    private static final Duration RELOAD_MIN = Duration.ofMillis(100);
    private static final String TRANSPORT = "pekko.remote.artery.transport";
    private static final String PROVIDER = "pekko.remote.artery.ssl.ssl-engine-provider";

    /**
     * Reads the settings, but not the files.
     *
     * @param config the complete configuration
     * @return the settings, or empty if none of the three paths is set
     * @throws IllegalArgumentException if only some paths are set, or a key is unknown
     */
    public static Optional<TlsSettings> from(Config config) {
        Config tls = config.hasPath(PREFIX) ? config.getConfig(PREFIX) : ConfigFactory.empty();
        for (String key : tls.root().keySet()) {
            // Elsewhere an unknown key is a warning. Here it could leave the node running in plaintext.
            if (!PATHS.contains(key) && !key.equals(RELOAD)) {
                throw new IllegalArgumentException(PREFIX + "." + key + " is not a known setting. To turn TLS on, set"
                        + " certificate, key and ca under " + PREFIX + ".");
            }
        }
        List<String> missing = PATHS.stream()
                .filter(key -> !tls.hasPath(key) || tls.getString(key).isBlank())
                .toList();
        if (missing.equals(PATHS)) {
            return Optional.empty();
        }
        if (!missing.isEmpty()) {
            throw new IllegalArgumentException("TLS needs a certificate, a key and a CA. Also set "
                    + missing.stream()
                            .map(key -> PREFIX + "." + key + " (--tls-" + key + ")")
                            .collect(Collectors.joining(" and "))
                    + ", or set none of the three to run without TLS.");
        }
        Duration reload = tls.hasPath(RELOAD) ? tls.getDuration(RELOAD) : RELOAD_DEFAULT;
        if (reload.compareTo(RELOAD_MIN) < 0) {
            throw new IllegalArgumentException(PREFIX + "." + RELOAD + " is " + reload.toMillis()
                    + " ms; it must be at least " + RELOAD_MIN.toMillis() + " ms.");
        }
        return Optional.of(new TlsSettings(
                Path.of(tls.getString("certificate")),
                Path.of(tls.getString("key")),
                Path.of(tls.getString("ca")),
                reload));
    }

    /**
     * Switches Artery to mutual TLS if {@code murmuration.tls} is set, after checking the files.
     * {@code MurmurationNode} calls this; call it yourself before you create your own ActorSystem.
     *
     * @param config the complete configuration
     * @return the configuration for the ActorSystem; unchanged if TLS is off
     * @throws IllegalArgumentException if the settings or the files are unusable; the message gives the remedy
     */
    public static Config configure(Config config) {
        Optional<TlsSettings> settings = from(config);
        if (settings.isEmpty()) {
            if (ReadOnlyCa.file(config).isPresent()) {
                throw new IllegalArgumentException(ReadOnlyCa.KEY + " is set, but TLS is off, so anyone may read. Set"
                        + " certificate, key and ca under " + PREFIX + ", or remove it.");
            }
            return config;
        }
        String transport = config.getString(TRANSPORT);
        if (!List.of("tcp", "tls-tcp").contains(transport)) {
            throw new IllegalArgumentException(PREFIX + " is set, but " + TRANSPORT + " is " + transport
                    + ", which has no TLS. Remove one of the two settings.");
        }
        Credentials credentials = settings.get().read();
        credentials.requireValidForNode();
        var _ = ReadOnlyCa.read(config, credentials);
        // A service with static addresses may exclude pekko-discovery, without which ContactPointTls cannot be loaded.
        boolean hasDiscovery = config.hasPath("pekko.discovery.aggregate.class");
        return ConfigFactory.parseMap(
                        Map.of(TRANSPORT, "tls-tcp", PROVIDER, ArteryTls.class.getName()), "derived from " + PREFIX)
                .withFallback(hasDiscovery ? ContactPointTls.configure(config) : config);
    }

    Credentials read() {
        return Credentials.read(certificate, key, ca);
    }
}
