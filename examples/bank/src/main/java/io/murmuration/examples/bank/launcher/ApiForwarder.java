package io.murmuration.examples.bank.launcher;

import com.sun.net.httpserver.HttpExchange;
import io.murmuration.examples.bank.client.BankClient;
import io.murmuration.examples.bank.client.Call;
import io.murmuration.examples.bank.client.Reply;
import io.murmuration.examples.bank.http.Problem;
import io.murmuration.examples.bank.ledger.BankCommand;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Forwards the page's reads and payments to the nodes, preferring those that are under no fault. Thread-safe. */
final class ApiForwarder implements AutoCloseable {
    private static final Pattern PATH = Pattern.compile("/total|/transfers|/accounts(/[\\w%-]+){0,2}");
    private static final Set<String> METHODS = Set.of("GET", "PUT", "POST");
    private static final String KEY = "Idempotency-Key";
    private static final int BODY_BYTES_MAX = 64 * 1024;
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(5);

    private final BankClient client;
    private final NodeStates states;
    private final boolean sharded;

    ApiForwarder(List<URI> nodes, NodeStates states, boolean sharded) {
        this.sharded = sharded;
        this.client = new BankClient(nodes, ATTEMPT_TIMEOUT, states::isFaulty);
        this.states = states;
    }

    boolean handles(String method, String path) {
        return METHODS.contains(method) && (PATH.matcher(path).matches() || (sharded && path.equals("/placement")));
    }

    Response forward(String method, HttpExchange exchange) throws IOException, InterruptedException {
        byte[] body = exchange.getRequestBody().readNBytes(BODY_BYTES_MAX + 1);
        if (body.length > BODY_BYTES_MAX) {
            return Response.of(Problem.tooLarge());
        }
        Optional<Problem> encoded =
                Problem.ofEncodings(exchange.getRequestHeaders().getOrDefault("Content-Encoding", List.of()));
        if (encoded.isPresent() && body.length > 0) {
            return Response.of(encoded.get());
        }
        boolean payment = method.equals("POST");
        String key = exchange.getRequestHeaders().getFirst(KEY);
        // The client tries several nodes, so a payment without a key could be executed more than once.
        if (payment && (key == null || !BankCommand.isPaymentId(key))) {
            return Response.of(Problem.malformed(
                    KEY,
                    "A payment on this port needs the header Idempotency-Key, with 1 to 128 printable ASCII"
                            + " characters."));
        }
        Call call = payment
                ? new Call(method, target(exchange), new String(body, StandardCharsets.UTF_8), key)
                : new Call(method, target(exchange), null, null);
        return response(client.send(call, method.equals("GET") ? READ_TIMEOUT : WRITE_TIMEOUT));
    }

    /** Drops the request's timeout, because the client adds one for each attempt. */
    private static String target(HttpExchange exchange) {
        URI uri = exchange.getRequestURI();
        String query = uri.getRawQuery() == null ? "" : uri.getRawQuery().replaceAll("(^|&)timeout=[^&]*", "");
        return uri.getRawPath() + (query.isEmpty() ? "" : "?" + query);
    }

    private Response response(Reply reply) {
        if (reply instanceof Reply.Answered answered) {
            return Response.json(answered.status(), answered.body());
        }
        if (reply instanceof Reply.NotApplied notApplied) {
            return Response.of(Problem.of(503, "not-applied", "Not applied", explain(notApplied.why())));
        }
        return Response.of(Problem.outcomeUnknown(explain(((Reply.Unknown) reply).why())));
    }

    /** Without a majority, the faults explain a failure better than the last node's error does. */
    private String explain(String lastError) {
        List<String> faults = states.faults();
        if (sharded && !faults.isEmpty()) {
            return "Each shard needs two of its three replicas, and " + String.join(", ", faults) + ". The last error: "
                    + lastError;
        }
        return 2 * faults.size() >= states.get().size()
                ? "The bank needs a majority of its nodes, but " + String.join(", ", faults) + "."
                : "The last error: " + lastError;
    }

    @Override
    public void close() {
        client.close();
    }
}
