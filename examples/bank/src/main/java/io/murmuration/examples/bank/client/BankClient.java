package io.murmuration.examples.bank.client;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Predicate;

/**
 * An HTTP client that retries each call across the nodes, with the same idempotency key, until it gets a definite
 * response or times out. Thread-safe; calls block.
 */
public final class BankClient implements AutoCloseable {
    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final Duration CONNECT_WITHIN = Duration.ofSeconds(1);
    private static final long BACK_OFF_MILLIS = 20;

    /** Extra time for the response, which a healthy node sends shortly after its own deadline. */
    private static final Duration GRACE = Duration.ofMillis(500);

    private final Targets targets;
    private final Duration tryTimeout;
    private final ExecutorService executor;
    private final HttpClient http;

    /**
     * Creates a client.
     *
     * @param urls the nodes, for example {@code http://127.0.0.1:8081}
     * @param tryTimeout how long to wait for one node before trying another
     */
    public BankClient(List<URI> urls, Duration tryTimeout) {
        this(urls, tryTimeout, url -> false);
    }

    /**
     * Creates a client that avoids nodes which are known to be faulty.
     *
     * @param urls the nodes
     * @param tryTimeout how long to wait for one node before trying another
     * @param faulty whether a node should be used only if all nodes are faulty; must be quick
     */
    public BankClient(List<URI> urls, Duration tryTimeout, Predicate<URI> faulty) {
        this.targets = new Targets(urls, faulty);
        this.tryTimeout = tryTimeout;
        this.executor = Executors.newFixedThreadPool(2, task -> {
            Thread thread = new Thread(task, "bank-client");
            thread.setDaemon(true);
            return thread;
        });
        this.http = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(CONNECT_WITHIN)
                .executor(executor)
                .build();
    }

    /**
     * Sends a call, and retries until it gets a definite response.
     *
     * @param call the request
     * @param timeout how long to retry
     * @return the response, or what is known of the outcome at the timeout
     * @throws InterruptedException if the thread is interrupted; the outcome is then unknown
     */
    public Reply send(Call call, Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        boolean unknown = false;
        String why = "no node was contacted";
        int tries = 0;
        int timeouts = 0;
        long remaining = timeout.toNanos();
        while (remaining > 0) {
            int target = targets.take();
            long began = System.nanoTime();
            long limit = Math.min(remaining, tryTimeout.toNanos() << Math.max(0, timeouts - 1));
            Reply reply = attempt(target, call, Duration.ofNanos(limit));
            // One node may hang. If more time out, the bank is slow, and short attempts would only add to its load.
            timeouts += System.nanoTime() - began >= limit ? 1 : 0;
            boolean answered = reply instanceof Reply.Answered;
            targets.gave(target, answered);
            if (reply instanceof Reply.Answered) {
                return reply;
            }
            if (reply instanceof Reply.NotApplied notApplied) {
                why = notApplied.why();
            } else if (reply instanceof Reply.Unknown unclear) {
                why = unclear.why();
                unknown = true;
            }
            tries++;
            remaining = deadline - System.nanoTime();
            if (remaining > 0) {
                Thread.sleep(Math.min(BACK_OFF_MILLIS * Math.min(tries, 10), 1 + remaining / 1_000_000));
            }
            remaining = deadline - System.nanoTime();
        }
        return unknown && !call.reads() ? new Reply.Unknown(why) : new Reply.NotApplied(why);
    }

    /**
     * Sends a call like {@link #send}. If it is a transfer that a sharded bank reports as pending, also waits until it
     * is completed or refunded.
     *
     * @param call the request
     * @param timeout how long to retry and wait
     * @return the last response, which is still pending at the timeout
     * @throws InterruptedException if the thread is interrupted; the outcome is then unknown
     */
    public Reply sendAndSettle(Call call, Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        Reply reply = send(call, timeout);
        for (int polls = 1; System.nanoTime() < deadline; polls++) {
            if (!(reply instanceof Reply.Answered last && last.state().equals("pending")) || call.key() == null) {
                break;
            }
            Thread.sleep(BACK_OFF_MILLIS * Math.min(polls, 10));
            Call poll = Call.transferState(last.body().at("/from/account").asText(), call.key());
            if (send(poll, Duration.ofNanos(deadline - System.nanoTime())) instanceof Reply.Answered next
                    && !next.state().isEmpty()) {
                reply = next;
            }
        }
        return reply;
    }

    private Reply attempt(int target, Call call, Duration limit) throws InterruptedException {
        URI base = targets.url(target);
        try {
            return classify(base, http.send(request(base, call, limit), BodyHandlers.ofString()));
        } catch (ConnectException | HttpConnectTimeoutException e) {
            return new Reply.NotApplied(base + " cannot be reached");
        } catch (IOException e) {
            return new Reply.Unknown(base + " did not respond (" + e + ")");
        }
    }

    private static HttpRequest request(URI base, Call call, Duration limit) {
        String path = call.path() + (call.path().contains("?") ? "&" : "?") + "timeout=" + Math.max(1, limit.toMillis())
                + "ms";
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create(base.toString().replaceAll("/+$", "") + path))
                .timeout(limit.plus(GRACE));
        if (call.key() != null) {
            request.header("Idempotency-Key", call.key());
        }
        if (call.body() != null) {
            request.header("Content-Type", "application/json");
        }
        return request.method(
                        call.method(),
                        call.body() == null ? BodyPublishers.noBody() : BodyPublishers.ofString(call.body()))
                .build();
    }

    private static Reply classify(URI base, HttpResponse<String> response) {
        int status = response.statusCode();
        JsonNode body = parse(response.body());
        // The response may come from a proxy, which does not know the outcome.
        if (!body.isObject() || (status >= 300 && !body.path("code").isTextual())) {
            return new Reply.Unknown(base + " returned " + status + " with a body that is not a bank response");
        }
        String message =
                base + " returned " + status + ": " + body.path("detail").asText("");
        return switch (status) {
            case 408, 429, 503 -> new Reply.NotApplied(message);
            case 500, 502, 504 -> new Reply.Unknown(message);
            default -> new Reply.Answered(status, body);
        };
    }

    private static JsonNode parse(String text) {
        try {
            return MAPPER.readTree(text);
        } catch (JsonProcessingException e) {
            return MissingNode.getInstance();
        }
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }
}
