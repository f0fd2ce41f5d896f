package io.murmuration.http;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.http.javadsl.model.AttributeKeys;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.RemoteAddress;
import org.apache.pekko.http.scaladsl.Http;
import org.apache.pekko.http.scaladsl.HttpExt;
import org.apache.pekko.http.scaladsl.settings.ServerSettings;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.SharedKillSwitch;
import org.apache.pekko.stream.TLSClosing;
import org.apache.pekko.stream.TLSProtocol.SslTlsInbound;
import org.apache.pekko.stream.TLSProtocol.SslTlsOutbound;
import org.apache.pekko.stream.javadsl.BidiFlow;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.TLS;
import org.apache.pekko.stream.javadsl.TLSPlacebo;
import org.apache.pekko.stream.javadsl.Tcp;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import scala.Option;

/**
 * Serves HTTP on a port, with a {@link DisconnectDetector} below Pekko's HTTP layer. Pekko's own binding shows a
 * handler only the end of the requests, which follows both a disconnect and {@code Connection: close}. Thread-safe.
 */
final class Listener {
    private final ActorSystem system;
    private final ServerSettings settings;
    private final @Nullable ServerTls tls;
    private final Flow<HttpRequest, HttpResponse, NotUsed> handler;
    private final SharedKillSwitch sockets = KillSwitches.shared("sockets");

    /** Connections share it, and with it the parser's cache of headers. */
    private final BidiFlow<HttpResponse, ByteString, ByteString, HttpRequest, NotUsed> sharedLayers;

    private final Tcp.ServerBinding binding;

    /** Binds the port, or throws a CompletionException. */
    Listener(Definition api, ServerSettings settings, Flow<HttpRequest, HttpResponse, NotUsed> handler) {
        this.system = api.system();
        this.settings = settings;
        this.tls = api.settings().tls().map(ServerTls::new).orElse(null);
        this.handler = handler;
        this.sharedLayers = layers(Option.empty());
        this.binding = Tcp.get(system)
                .bind(
                        api.settings().host(),
                        api.settings().port(),
                        settings.getBacklog(),
                        settings.getSocketOptions(),
                        /* halfClose= */ false,
                        Optional.empty())
                .mapAsyncUnordered(settings.getMaxConnections(), this::serve)
                .to(Sink.ignore())
                .run(system)
                .toCompletableFuture()
                .join();
    }

    private BidiFlow<HttpResponse, ByteString, ByteString, HttpRequest, NotUsed> layers(
            Option<InetSocketAddress> caller) {
        // Only the Scala API can mark requests as HTTPS.
        BidiFlow<HttpResponse, SslTlsOutbound, SslTlsInbound, HttpRequest, NotUsed> http =
                widened(((HttpExt) Http.get(system))
                        .serverLayer(settings, caller, system.log(), tls != null)
                        .asJava());
        BidiFlow<SslTlsOutbound, ByteString, ByteString, SslTlsInbound, NotUsed> encryption =
                tls == null ? widened(TLSPlacebo.getInstance()) : TLS.create(tls::newEngine, TLSClosing.eagerClose());
        return http.atop(BidiFlow.fromFlows(Flow.<SslTlsOutbound>create(), new DisconnectDetector()))
                .atop(encryption)
                .atop(BidiFlow.<ByteString, ByteString>bidirectionalIdleTimeout(
                        Duration.ofNanos(settings.getTimeouts().idleTimeout().toNanos())))
                .atop(BidiFlow.fromFlows(sockets.<ByteString>flow(), Flow.<ByteString>create()));
    }

    @SuppressWarnings("unchecked") // Java does not see Scala's variance, or that each message has one implementation
    private static <A, B, C, D> BidiFlow<A, B, C, D, NotUsed> widened(BidiFlow<?, ?, ?, ?, NotUsed> layer) {
        return (BidiFlow<A, B, C, D, NotUsed>) layer;
    }

    /** Completes after the last response. It never fails, because that would close the port. */
    @SuppressWarnings("deprecation") // an application may still have remote-address-header on
    private CompletionStage<Done> serve(Tcp.IncomingConnection socket) {
        RemoteAddress caller = RemoteAddress.create(socket.remoteAddress());
        // As in Pekko's binding, so that a cancellation does not overtake the last response.
        Attributes delayed =
                Attributes.apply(new Attributes.CancellationStrategy(Attributes.cancellationStrategyAfterDelay(
                        settings.streamCancellationDelay(), Attributes.cancellationStrategyFailStage())));
        return Flow.<HttpRequest>create()
                .map(request -> settings.getRemoteAddressAttribute()
                        ? request.addAttribute(AttributeKeys.remoteAddress, caller)
                        : request)
                .via(handler)
                .watchTermination(
                        (none, ended) -> ended.handleAsync((done, failure) -> Done.getInstance(), Runnable::run))
                .join(settings.getRemoteAddressHeader() ? layers(Option.apply(socket.remoteAddress())) : sharedLayers)
                .join(socket.flow())
                .addAttributes(delayed.and(new Connection()))
                .run(system);
    }

    int port() {
        return binding.localAddress().getPort();
    }

    /** Closes the port, and leaves its connections open. */
    CompletableFuture<?> unbind() {
        return binding.unbind().toCompletableFuture();
    }

    /** Resets all connections. */
    void abort() {
        sockets.abort(new IllegalStateException("The HTTP server has stopped."));
    }
}
