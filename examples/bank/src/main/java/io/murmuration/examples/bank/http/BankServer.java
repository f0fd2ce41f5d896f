package io.murmuration.examples.bank.http;

import io.murmuration.Replica;
import io.murmuration.examples.bank.ledger.Ledger;
import io.murmuration.sharding.ShardedService;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.function.LongSupplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.ServerBinding;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.http.javadsl.settings.ServerSettings;
import org.apache.pekko.japi.function.Function;

/** The bank's HTTP interface of one node, bound to a port. */
public final class BankServer {
    /** How long requests in flight may take when the node stops. */
    private static final Duration END_WITHIN = Duration.ofSeconds(3);

    /** The idle timeout exceeds the longest timeout that a request may set, with time left for the response. */
    private static final Duration IDLE_AT_MOST = Query.TIMEOUT_MAX.plusSeconds(60);

    /** Stays below the limit of connections, because a request on a further one would wait unread. */
    private static final int REQUESTS_MAX = 1_024;

    private final ServerBinding binding;
    private final EventStream events;

    private BankServer(ServerBinding binding, EventStream events) {
        this.binding = binding;
        this.events = events;
    }

    /**
     * Binds the interface.
     *
     * @param system the node's ActorSystem
     * @param bank the node's replica
     * @param host the interface to bind; 127.0.0.1 unless other machines need access
     * @param port the port, or 0 for a free one
     * @param diskBytes the node's disk usage
     * @return the server; fails if the port is taken
     */
    public static CompletionStage<BankServer> bind(
            ActorSystem<?> system, Replica<Ledger> bank, String host, int port, LongSupplier diskBytes) {
        return bind(system, bank, host, port, diskBytes, new OriginGuard(host, List.of()), PageRoutes.withoutConsole());
    }

    /**
     * Binds the interface, with the complete page.
     *
     * @param guard decides which browsers may write
     * @param page the routes of the page
     * @return the server; fails if the port is taken
     */
    public static CompletionStage<BankServer> bind(
            ActorSystem<?> system,
            Replica<Ledger> bank,
            String host,
            int port,
            LongSupplier diskBytes,
            OriginGuard guard,
            PageRoutes page) {
        EventStream events = new EventStream(bank, diskBytes);
        return bind(system, host, port, new BankRoutes(bank, events).route(guardAt(host, guard), page), events);
    }

    /**
     * Binds the interface of a sharded bank.
     *
     * @param bank the sharded service on this node
     * @return the server; fails if the port is taken
     */
    public static CompletionStage<BankServer> bindSharded(
            ActorSystem<?> system,
            ShardedService bank,
            String host,
            int port,
            LongSupplier diskBytes,
            OriginGuard guard,
            PageRoutes page) {
        LocalReplicas local = new LocalReplicas(system, bank, diskBytes);
        EventStream events = new EventStream(local::view);
        BankRoutes routes = new BankRoutes(new ShardedBackend(bank, local), events, BankRoutes.BODY_WITHIN);
        return bind(system, host, port, routes.route(guardAt(host, guard), page), events);
    }

    private static CompletionStage<BankServer> bind(
            ActorSystem<?> system, String host, int port, Route route, EventStream events) {
        return Http.get(system)
                .newServerAt(host, port)
                .withSettings(settings(system))
                .bind(limited(system, REQUESTS_MAX, route.handler(system)))
                .thenApply(binding -> new BankServer(binding, events));
    }

    /** Refuses the requests beyond {@code max} in flight, and closes their connections. */
    static Function<HttpRequest, CompletionStage<HttpResponse>> limited(
            ActorSystem<?> system, int max, Function<HttpRequest, CompletionStage<HttpResponse>> handler) {
        Semaphore free = new Semaphore(max);
        HttpResponse refusal = Problem.overloaded(
                        "This node has " + max + " requests in flight. Retry later.", Duration.ofSeconds(1))
                .response()
                .addHeader(HttpHeader.parse("Connection", "close"));
        return request -> free.tryAcquire()
                ? handler.apply(request).whenComplete((response, failure) -> free.release())
                : request.discardEntityBytes(system).completionStage().thenApply(discarded -> refusal);
    }

    /** Resolves the host, because a machine's own name often stands for a loopback address. */
    static OriginGuard guardAt(String host, OriginGuard guard) {
        InetSocketAddress address = new InetSocketAddress(host, 0);
        return address.isUnresolved() || address.getAddress().isLoopbackAddress() ? guard.onLoopback() : guard;
    }

    static ServerSettings settings(ActorSystem<?> system) {
        ServerSettings defaults = ServerSettings.create(system.settings().config());
        // Each request has its own deadline, so that the response can distinguish "not applied" from "unknown".
        ServerSettings.Timeouts timeouts = defaults.getTimeouts()
                .withRequestTimeout(scala.concurrent.duration.Duration.Inf())
                .withIdleTimeout(scala.concurrent.duration.Duration.fromNanos(IDLE_AT_MOST.toNanos()));
        // By default Pekko returns 503 for requests in flight at shutdown, which in this API means "not applied".
        return defaults.withTimeouts(timeouts)
                .withMaxConnections(Math.max(2 * REQUESTS_MAX, defaults.getMaxConnections()))
                .withBacklog(Math.max(REQUESTS_MAX, defaults.getBacklog()))
                .withTransparentHeadRequests(true)
                .withTerminationDeadlineExceededResponse(Problem.stopped().response());
    }

    /**
     * Returns the bound address.
     *
     * @return address and port
     */
    public InetSocketAddress address() {
        return binding.localAddress();
    }

    /**
     * Stops accepting requests, and lets those in flight finish.
     *
     * @return completed within a few seconds
     */
    public CompletionStage<Done> stop() {
        events.close();
        return binding.terminate(END_WITHIN).thenApply(terminated -> Done.getInstance());
    }
}
