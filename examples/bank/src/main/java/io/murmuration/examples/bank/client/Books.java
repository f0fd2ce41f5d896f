package io.murmuration.examples.bank.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.ReplicaRole;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Inspects the state of individual nodes. */
public final class Books {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final Duration VIEW_WITHIN = Duration.ofSeconds(2);

    private Books() {}

    /**
     * Waits until one of the nodes is the leader.
     *
     * @param urls the nodes
     * @param timeout how long to wait
     * @return the leader's name, or empty on timeout
     * @throws InterruptedException if the thread is interrupted
     */
    public static Optional<String> awaitLeader(List<URI> urls, Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (System.nanoTime() < deadline) {
            for (URI url : urls) {
                Optional<NodeView> view = NodeView.of(url, VIEW_WITHIN);
                if (view.isPresent() && view.get().replicaRole() == ReplicaRole.LEADER) {
                    return Optional.of(view.get().node());
                }
            }
            Thread.sleep(POLL_INTERVAL.toMillis());
        }
        return Optional.empty();
    }

    /**
     * Waits until a node has applied an index.
     *
     * @param url the node
     * @param index the index
     * @param timeout how long to wait
     * @return false on timeout
     * @throws InterruptedException if the thread is interrupted
     */
    public static boolean awaitApplied(URI url, long index, Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (System.nanoTime() < deadline) {
            Optional<NodeView> view = NodeView.of(url, VIEW_WITHIN);
            if (view.isPresent() && view.get().number("applied") >= index) {
                return true;
            }
            Thread.sleep(POLL_INTERVAL.toMillis());
        }
        return false;
    }

    /**
     * Reads all accounts from one node's local state, page by page.
     *
     * @param url the node
     * @return the balance of each account
     * @throws InterruptedException if the thread is interrupted
     * @throws IllegalStateException if the node does not respond
     */
    public static Map<String, Long> of(URI url) throws InterruptedException {
        try (BankClient client = new BankClient(List.of(url), Duration.ofSeconds(5))) {
            return read(client, "local", Duration.ofSeconds(10), url.toString());
        }
    }

    /**
     * Reads all accounts of the bank, with one linearizable read for each page.
     *
     * @param client the client
     * @param timeout how long to retry each page
     * @return the balance of each account
     * @throws InterruptedException if the thread is interrupted
     * @throws IllegalStateException if the bank does not respond
     */
    public static Map<String, Long> of(BankClient client, Duration timeout) throws InterruptedException {
        return read(client, "linearizable", timeout, "The bank");
    }

    private static Map<String, Long> read(BankClient client, String consistency, Duration timeout, String source)
            throws InterruptedException {
        Map<String, Long> books = new HashMap<>();
        String after = "";
        boolean more = true;
        while (more) {
            Call page = Call.get("/accounts?consistency=" + consistency + "&limit=200&after=" + after);
            if (!(client.send(page, timeout) instanceof Reply.Answered answered && answered.carriedOut())) {
                throw new IllegalStateException(source + " did not return its accounts.");
            }
            for (JsonNode account : answered.body().path("accounts")) {
                books.put(
                        account.path("account").asText(),
                        account.path("balance").asLong());
            }
            after = answered.body().path("next").asText("");
            more = answered.body().path("next").isTextual();
        }
        return books;
    }
}
