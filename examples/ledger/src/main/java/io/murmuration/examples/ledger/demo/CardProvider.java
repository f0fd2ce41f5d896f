package io.murmuration.examples.ledger.demo;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.murmuration.Delivery;
import io.murmuration.examples.ledger.demo.Subscription.Charge;
import io.murmuration.examples.support.Calls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/**
 * The outside world, which no restore undoes. It ignores a request whose id it has seen, and charges every other one.
 * Thread-safe.
 */
final class CardProvider implements AutoCloseable {
    private static final String URL = "demo.card-provider";
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final Map<UUID, Charge> charges = new ConcurrentHashMap<>();
    private final HttpServer server =
            HttpServer.create(new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), 0), 0);

    CardProvider() throws IOException {
        server.createContext("/", this::receive);
        server.start();
    }

    /** The JVM option with which a node finds this provider. */
    String nodeOption() {
        return "-D" + URL + "=http://127.0.0.1:" + server.getAddress().getPort();
    }

    /** The nodes' handler of the effect. */
    static CompletionStage<?> send(Charge charge, Delivery delivery) {
        URI uri = URI.create(
                System.getProperty(URL) + "/" + delivery.id() + "/" + charge.tenant() + "/" + charge.period());
        HttpRequest request = HttpRequest.newBuilder(uri)
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
        return HTTP.sendAsync(request, HttpResponse.BodyHandlers.discarding()).thenApply(response -> {
            if (response.statusCode() != 204) {
                throw new IllegalStateException("The provider has answered with " + response.statusCode() + ".");
            }
            return new Subscription.Paid(charge.tenant());
        });
    }

    private void receive(HttpExchange exchange) throws IOException {
        try (exchange) {
            String[] parts = exchange.getRequestURI().getPath().split("/", -1);
            charges.putIfAbsent(UUID.fromString(parts[1]), new Charge(parts[2], Integer.parseInt(parts[3])));
            exchange.sendResponseHeaders(204, -1);
        }
    }

    boolean hasSeen(UUID id) {
        return charges.containsKey(id);
    }

    int count() {
        return charges.size();
    }

    /** The periods for which a tenant was charged, in order, each as often as it was charged. */
    private List<Integer> periodsOf(String tenant) {
        return charges.values().stream()
                .filter(charge -> charge.tenant().equals(tenant))
                .map(Charge::period)
                .sorted()
                .toList();
    }

    int lastPeriod() {
        return charges.values().stream().mapToInt(Charge::period).max().orElse(0);
    }

    /** Waits until every tenant is charged for a period. Returns a summary, or throws. */
    String requireEachPeriodOnce(int until) {
        for (String tenant : Users.TENANTS) {
            List<Integer> periods = Calls.until(
                    tenant + " is not charged for period " + until,
                    () -> periodsOf(tenant),
                    all -> all.contains(until));
            if (!periods.equals(IntStream.rangeClosed(1, periods.size()).boxed().toList())) {
                throw new IllegalStateException(tenant + " was not charged once for each period, but for " + periods);
            }
        }
        return "Each tenant was charged exactly once for each of the first " + until + " periods.";
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
