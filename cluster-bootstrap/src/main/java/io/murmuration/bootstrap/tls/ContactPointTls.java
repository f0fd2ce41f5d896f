package io.murmuration.bootstrap.tls;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.security.NoSuchAlgorithmException;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.discovery.Discovery;
import org.apache.pekko.discovery.Lookup;
import org.apache.pekko.discovery.ServiceDiscovery;
import org.apache.pekko.http.javadsl.ConnectionContext;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.HttpsConnectionContext;
import org.apache.pekko.management.cluster.bootstrap.ClusterBootstrap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.concurrent.Future;
import scala.concurrent.duration.FiniteDuration;

/**
 * Makes Pekko Cluster Bootstrap probe its contact points with the node's certificate. Cluster Bootstrap can only use
 * Pekko HTTP's default client context. This class therefore wraps its discovery method to learn the contact points, and
 * installs a context that differs from Pekko's default only for their addresses. Thread-safe.
 */
public final class ContactPointTls extends ServiceDiscovery {
    private static final Logger LOG = LoggerFactory.getLogger(ContactPointTls.class);
    private static final String METHOD = "pekko.management.cluster.bootstrap.contact-point-discovery.discovery-method";
    private static final String NAME = "murmuration-tls";
    private static final String OWN = "pekko.discovery." + NAME;

    private final ExtendedActorSystem system;
    private final HttpsConnectionContext context;
    private final AtomicBoolean warned = new AtomicBoolean();
    /** The result of the last lookup. */
    private volatile Set<String> contactPoints = Set.of();

    /**
     * Called by Pekko when Cluster Bootstrap starts.
     *
     * @param system the node's ActorSystem
     */
    public ContactPointTls(ExtendedActorSystem system) {
        this.system = system;
        this.context = ConnectionContext.httpsClient((host, port) -> contactPoints.contains(address(host, port))
                ? NodeTls.get(system).clientEngine(host, port)
                : defaultEngine(host, port));
        Http.get(system).setDefaultClientHttpsContext(context);
    }

    /** Returns the configuration with this class in front of Cluster Bootstrap's discovery method. */
    static Config configure(Config config) {
        if (config.getStringList("pekko.extensions").contains(ClusterBootstrap.class.getName())) {
            throw new IllegalArgumentException("pekko.extensions lists Cluster Bootstrap, which would open the"
                    + " management port without TLS. Remove it there, and start it after the management server.");
        }
        String method = config.getString(METHOD);
        if (method.equals(NAME)) {
            return config;
        }
        return ConfigFactory.parseMap(
                        Map.of(METHOD, NAME, OWN + ".class", ContactPointTls.class.getName(), OWN + ".method", method))
                .withFallback(config);
    }

    @Override
    public Future<Resolved> lookup(Lookup lookup, FiniteDuration timeout) {
        if (!context.equals(Http.get(system).defaultClientHttpsContext()) && !warned.getAndSet(true)) {
            LOG.warn("The application replaced Pekko HTTP's default client context, so Cluster Bootstrap cannot present"
                    + " this node's certificate. Pass the application's context with each request instead.");
        }
        int fallbackPort = ClusterBootstrap.get(system).settings().getContactPointFallbackPort();
        return wrapped()
                .lookup(lookup, timeout)
                .map(
                        resolved -> {
                            contactPoints = resolved.getAddresses().stream()
                                    .map(target -> address(
                                            target.host(),
                                            target.getPort()
                                                    .map(Integer.class::cast)
                                                    .orElse(fallbackPort)))
                                    .collect(Collectors.toUnmodifiableSet());
                            return resolved;
                        },
                        system.dispatcher());
    }

    /** Not loaded by the constructor, because Pekko cannot reliably load one method while it loads another. */
    private ServiceDiscovery wrapped() {
        String method = system.settings().config().getString(OWN + ".method");
        Discovery discovery = Discovery.get(system);
        return method.equals("pekko.discovery") ? discovery.discovery() : discovery.loadServiceDiscovery(method);
    }

    /** Ignores case, and the brackets around an IPv6 address. */
    private static String address(String host, int port) {
        return host.toLowerCase(Locale.ROOT).replaceAll("[\\[\\]]", "") + ":" + port;
    }

    /** What Pekko HTTP does by default: it trusts the JVM's authorities and verifies the host name. */
    private static SSLEngine defaultEngine(String host, int port) throws NoSuchAlgorithmException {
        SSLEngine engine = SSLContext.getDefault().createSSLEngine(host, port);
        engine.setUseClientMode(true);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("https");
        engine.setSSLParameters(parameters);
        return engine;
    }
}
