package io.murmuration.bootstrap.tls;

import io.micrometer.core.instrument.MeterRegistry;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's current certificate, key and authorities, shared by Artery and the management port. It reloads the files
 * when they change, and keeps the previous version while they are unreadable or inconsistent. Thread-safe.
 *
 * @since 0.2.0
 */
public final class NodeTls implements Extension {
    private static final Logger LOG = LoggerFactory.getLogger(NodeTls.class);
    private static final Duration WARNING_INTERVAL = Duration.ofHours(1);
    /** For each file. Bounds the series and the warnings, because a CA file may be a large bundle. */
    private static final int WATCHED_MAX = 20;

    private static final AbstractExtensionId<NodeTls> ID = new AbstractExtensionId<>() {
        @Override
        public NodeTls createExtension(ExtendedActorSystem system) {
            NodeTls tls = new NodeTls(system);
            Duration interval = tls.settings.reloadInterval();
            system.scheduler()
                    .scheduleWithFixedDelay(
                            interval,
                            interval,
                            tls::reload,
                            system.dispatchers().lookup("pekko.actor.default-blocking-io-dispatcher"));
            return tls;
        }
    };

    /**
     * A certificate that is due for renewal.
     *
     * @param expired whether it has expired
     * @param sentence the certificate, its file, its expiry and the remedy
     * @since 0.3.0
     */
    public record Warning(boolean expired, String sentence) {}

    private record Loaded(Credentials credentials, Engines engines, List<CertificateExpiry> watched) {}

    private final ActorSystem system;
    private final TlsSettings settings;
    private final Map<MeterRegistry, CertificateMetrics> metrics = new HashMap<>();
    /** When each current warning was last logged. */
    private final Map<String, Instant> warned = new HashMap<>();

    private volatile Loaded loaded;

    private NodeTls(ActorSystem system) {
        this.system = system;
        this.settings = TlsSettings.from(system.settings().config())
                .orElseThrow(() -> new IllegalArgumentException(
                        "TLS is not configured. Set certificate, key and ca under murmuration.tls."));
        this.loaded = load(settings.read());
    }

    /**
     * Returns the instance of an ActorSystem.
     *
     * @param system a system with {@code murmuration.tls} set
     * @return the instance
     * @throws IllegalArgumentException if TLS is not configured, or the files are unusable
     */
    public static NodeTls get(ActorSystem system) {
        return ID.get(system);
    }

    /**
     * Creates an engine for an accepted connection. It requires a trusted client certificate.
     *
     * @return the engine
     */
    public SSLEngine serverEngine() {
        return loaded.engines().create(false, "", -1);
    }

    /**
     * Creates an engine for a connection to another node. It requires a trusted certificate, for any host name.
     *
     * @param host the other node's host
     * @param port its port
     * @return the engine
     */
    public SSLEngine clientEngine(String host, int port) {
        return loaded.engines().create(true, host, port);
    }

    /**
     * Checks that the peer of a session presented a certificate that is still valid. The handshake has verified it, but
     * a session can be resumed after the certificate has expired.
     *
     * @param session an established session
     * @return the problem, or empty if the peer is authenticated
     */
    public static Optional<Exception> peerProblem(SSLSession session) {
        try {
            ((X509Certificate) session.getPeerCertificates()[0]).checkValidity();
            return Optional.empty();
        } catch (SSLPeerUnverifiedException | CertificateException problem) {
            return Optional.of(problem);
        }
    }

    /**
     * Checks the certificates in use: the node's own, its intermediates and the authorities.
     *
     * @return a warning for each that is due for renewal, the longest due first
     * @since 0.3.0
     */
    public List<Warning> warnings() {
        Instant now = Instant.now();
        return loaded.watched().stream()
                .filter(each -> each.isDue(now))
                .map(each -> new Warning(each.hasExpired(now), each.warning(now)))
                .toList();
    }

    /**
     * Returns whether an expiry has made this node's chain invalid. No new connection then succeeds, and the node would
     * not start again with these files.
     *
     * @return false if all is valid, or only a certificate that nodes do not check has expired
     * @since 0.3.0
     */
    public boolean hasExpiredChain() {
        Instant now = Instant.now();
        Loaded current = loaded;
        if (current.watched().stream().noneMatch(each -> each.hasExpired(now))) {
            return false;
        }
        try {
            current.credentials().requireValidForNode();
            return false;
        } catch (IllegalArgumentException rejected) {
            return true;
        }
    }

    /**
     * Exports the expiry of the certificates in use, until the ActorSystem terminates.
     *
     * @param registry the registry
     * @since 0.3.0
     */
    public synchronized void bindTo(MeterRegistry registry) {
        if (!metrics.containsKey(registry)) {
            CertificateMetrics gauges =
                    new CertificateMetrics(registry, system.settings().config().getString("murmuration.node"));
            system.registerOnTermination(() -> gauges.show(List.of()));
            metrics.put(registry, gauges);
            gauges.show(loaded.watched());
        }
    }

    private Loaded load(Credentials credentials) {
        credentials.requireValidForNode();
        Engines engines = Engines.load(system, settings, credentials);
        if (!settings.read().equals(credentials)) {
            throw new IllegalArgumentException("The TLS files changed while they were being loaded. Try again.");
        }
        LOG.info("Loaded the TLS certificate {} {}", settings.certificate(), credentials);
        List<CertificateExpiry> watched = Stream.of(
                        CertificateExpiry.of("certificate", settings.certificate(), credentials.chain()),
                        CertificateExpiry.of("ca", settings.ca(), credentials.authorities()))
                .flatMap(certificates -> certificates.stream()
                        .distinct()
                        .sorted(Comparator.comparing(CertificateExpiry::dueAt))
                        .limit(WATCHED_MAX))
                .sorted(Comparator.comparing(CertificateExpiry::dueAt))
                .toList();
        return new Loaded(credentials, engines, watched);
    }

    private synchronized void reload() {
        List<String> problems = new ArrayList<>();
        try {
            Credentials found = settings.read();
            if (!found.equals(loaded.credentials())) {
                loaded = load(found);
                metrics.values().forEach(gauges -> gauges.show(loaded.watched()));
            }
        } catch (RuntimeException unusable) {
            problems.add(
                    "Cannot reload the TLS files; still using " + loaded.credentials() + ". " + unusable.getMessage());
        }
        warnings().forEach(warning -> problems.add(warning.sentence()));
        log(problems);
    }

    private void log(List<String> problems) {
        Instant now = Instant.now();
        warned.keySet().retainAll(problems);
        for (String problem : problems) {
            if (now.isAfter(warned.getOrDefault(problem, Instant.EPOCH).plus(WARNING_INTERVAL))) {
                LOG.warn("{}", problem);
                warned.put(problem, now);
            }
        }
    }
}
