package io.murmuration.bootstrap.tls;

import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.remote.artery.tcp.SSLEngineProvider;
import scala.Option;

/**
 * Gives Artery the engines of {@link NodeTls}. It accepts every valid certificate from a trusted authority, whereas
 * Pekko's own provider also requires that the certificates of all nodes share a name.
 */
public final class ArteryTls implements SSLEngineProvider {
    private final NodeTls tls;

    /**
     * Called by Pekko.
     *
     * @param system the system that is starting
     */
    public ArteryTls(ActorSystem system) {
        this.tls = NodeTls.get(system);
    }

    @Override
    public SSLEngine createServerSSLEngine(String hostname, int port) {
        return tls.serverEngine();
    }

    @Override
    public SSLEngine createClientSSLEngine(String hostname, int port) {
        return tls.clientEngine(hostname, port);
    }

    @Override
    public Option<Throwable> verifyClientSession(String hostname, SSLSession session) {
        return verifyServerSession(hostname, session);
    }

    @Override
    public Option<Throwable> verifyServerSession(String hostname, SSLSession session) {
        Optional<Exception> problem = NodeTls.peerProblem(session);
        // Some JDKs resume a session of the management port here, without checking its certificate again.
        if (problem.isEmpty() && !tls.hasFullAccess(session)) {
            return Option.apply(new SSLPeerUnverifiedException("The certificate is not from the cluster's CA."));
        }
        return problem.map(Option::<Throwable>apply).orElse(Option.empty());
    }
}
