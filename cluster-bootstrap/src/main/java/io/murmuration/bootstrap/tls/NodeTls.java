package io.murmuration.bootstrap.tls;

import io.micrometer.core.instrument.MeterRegistry;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509TrustManager;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's current certificate, key and authorities, shared by Artery and the management port. It reloads the files
 * when they change, and keeps the previous version while they are unreadable or inconsistent. Thread-safe.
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
     */
    public record Warning(boolean expired, String sentence) {}

    private record Loaded(
            Credentials credentials,
            List<X509Certificate> readOnly,
            Engines engines,
            Engines management,
            List<CertificateExpiry> watched) {}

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
        Credentials credentials = settings.read();
        this.loaded = load(credentials, ReadOnlyCa.read(system.settings().config(), credentials));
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
     * Creates an engine for a connection to the management port. It also trusts the read-only authorities, and accepts
     * a client without a certificate, such as a probe.
     *
     * @return the engine
     */
    public SSLEngine managementEngine() {
        SSLEngine engine = loaded.management().create(false, "", -1);
        engine.setWantClientAuth(true);
        return engine;
    }

    /**
     * Returns whether an authenticated peer may act as a node or an administrator.
     *
     * @param system the ActorSystem that has accepted the connection
     * @param session a session without a {@linkplain #peerProblem problem}
     * @return true if the cluster's CA has issued its certificate, or if the handshake trusts no other
     */
    public static boolean hasFullAccess(ActorSystem system, SSLSession session) {
        return ReadOnlyCa.file(system.settings().config()).isEmpty()
                || get(system).hasFullAccess(session);
    }

    boolean hasFullAccess(SSLSession session) {
        Loaded current = loaded;
        return current.readOnly().isEmpty() || isIssuedBy(current.credentials().authorities(), session);
    }

    /**
     * Returns whether a read-only authority has issued the peer's certificate.
     *
     * @param session an established session
     * @return false also if that authority has been removed since the handshake
     */
    public boolean isReader(SSLSession session) {
        List<X509Certificate> authorities = loaded.readOnly();
        return !authorities.isEmpty() && isIssuedBy(authorities, session);
    }

    private static boolean isIssuedBy(List<X509Certificate> authorities, SSLSession session) {
        try {
            X509Certificate[] chain = Arrays.stream(session.getPeerCertificates())
                    .map(X509Certificate.class::cast)
                    .toArray(X509Certificate[]::new);
            X509TrustManager trust = SslContexts.trustManager(authorities);
            trust.checkClientTrusted(chain, chain[0].getPublicKey().getAlgorithm());
            return true;
        } catch (SSLPeerUnverifiedException | CertificateException foreign) {
            return false;
        }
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

    private Loaded load(Credentials credentials, List<X509Certificate> readOnly) {
        credentials.requireValidForNode();
        Engines engines = Engines.load(system, settings, credentials);
        Engines management = readOnly.isEmpty() ? engines : Engines.alsoTrusting(system, credentials, readOnly);
        if (!settings.read().equals(credentials)) {
            throw new IllegalArgumentException("The TLS files changed while they were being loaded. Try again.");
        }
        LOG.info("Loaded the TLS certificate {} {}", settings.certificate(), credentials);
        List<CertificateExpiry> watched = Stream.of(
                        CertificateExpiry.of("certificate", settings.certificate(), credentials.chain()),
                        CertificateExpiry.of("ca", settings.ca(), credentials.authorities()),
                        ReadOnlyCa.file(system.settings().config())
                                .map(file -> CertificateExpiry.of("read-only-ca", file, readOnly))
                                .orElse(List.of()))
                .flatMap(certificates -> certificates.stream()
                        .distinct()
                        .sorted(Comparator.comparing(CertificateExpiry::dueAt))
                        .limit(WATCHED_MAX))
                .sorted(Comparator.comparing(CertificateExpiry::dueAt))
                .toList();
        return new Loaded(credentials, readOnly, engines, management, watched);
    }

    private synchronized void reload() {
        List<String> problems = new ArrayList<>();
        try {
            Credentials found = settings.read();
            List<X509Certificate> readOnly = ReadOnlyCa.read(system.settings().config(), found);
            if (!found.equals(loaded.credentials()) || !readOnly.equals(loaded.readOnly())) {
                loaded = load(found, readOnly);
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
