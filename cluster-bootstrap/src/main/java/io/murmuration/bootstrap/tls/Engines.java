package io.murmuration.bootstrap.tls;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.persistence.pekko.PekkoAssumption;
import io.murmuration.security.PemFiles;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.event.LogSource;
import org.apache.pekko.event.Logging;
import org.apache.pekko.remote.artery.tcp.ssl.RotatingKeysSSLEngineProvider;

/** Creates TLS engines for one version of a node's files. A server engine requires a client certificate. */
interface Engines {
    /** Pekko's provider can be created from a configuration of its own, outside Artery. */
    PekkoAssumption OWN_PROVIDER = new PekkoAssumption(
            "create Pekko's TLS provider", "It uses the JDK's directly, with the same protocol and cipher suites.");

    SSLEngine create(boolean client, String host, int port);

    /**
     * Uses Pekko's provider where it can read the files. It reads only RSA keys and only the first certificate of each
     * file, so EC keys, intermediate certificates and CA bundles go to the JDK directly, with the same protocol and
     * cipher suites.
     */
    static Engines load(ActorSystem system, TlsSettings settings, Credentials credentials) {
        Config config = engineSettings(system);
        boolean pekkoReads = credentials.key().getAlgorithm().equals("RSA")
                && PemFiles.isSingleBlock(settings.certificate())
                && PemFiles.isSingleBlock(settings.key())
                && PemFiles.isSingleBlock(settings.ca());
        Supplier<Engines> jdk = () -> tried(jdk(credentials, config));
        return pekkoReads ? OWN_PROVIDER.attempt(() -> tried(pekko(system, settings, config)), jdk) : jdk.get();
    }

    /** Returns engines that trust further authorities. */
    static Engines alsoTrusting(ActorSystem system, Credentials own, List<X509Certificate> further) {
        List<X509Certificate> all =
                Stream.concat(own.authorities().stream(), further.stream()).toList();
        return tried(jdk(new Credentials(own.file(), own.chain(), own.key(), all), engineSettings(system)));
    }

    private static Config engineSettings(ActorSystem system) {
        return system.settings().config().getConfig("pekko.remote.artery.ssl.rotating-keys-engine");
    }

    /** Pekko reads the files on first use. */
    private static Engines tried(Engines engines) {
        engines.create(true, "localhost", 0);
        engines.create(false, "", -1);
        return engines;
    }

    private static Engines pekko(ActorSystem system, TlsSettings settings, Config defaults) {
        // NodeTls reloads the files once they are consistent. When its cache expires, Pekko loads whatever it finds.
        Config config = ConfigFactory.parseMap(Map.of(
                        "cert-file",
                        settings.certificate().toString(),
                        "key-file",
                        settings.key().toString(),
                        "ca-cert-file",
                        settings.ca().toString(),
                        "ssl-context-cache-ttl",
                        "36500d"))
                .withFallback(defaults);
        RotatingKeysSSLEngineProvider provider = new RotatingKeysSSLEngineProvider(
                config,
                Logging.withMarker(system, RotatingKeysSSLEngineProvider.class.getName(), LogSource.fromString()));
        return (client, host, port) ->
                client ? provider.createClientSSLEngine(host, port) : provider.createServerSSLEngine(host, port);
    }

    private static Engines jdk(Credentials credentials, Config config) {
        SSLContext context = SslContexts.of(credentials);
        String[] protocols = {config.getString("protocol")};
        String[] cipherSuites = config.getStringList("enabled-algorithms").toArray(String[]::new);
        return (client, host, port) -> {
            SSLEngine engine = context.createSSLEngine(host, port);
            engine.setUseClientMode(client);
            engine.setNeedClientAuth(!client);
            engine.setEnabledProtocols(protocols);
            engine.setEnabledCipherSuites(cipherSuites);
            return engine;
        };
    }
}
