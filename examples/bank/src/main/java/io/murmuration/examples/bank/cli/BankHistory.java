package io.murmuration.examples.bank.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.examples.bank.client.NodeView;
import io.murmuration.examples.bank.fleet.FleetException;
import io.murmuration.examples.bank.payments.Loader;
import io.murmuration.examples.bank.payments.ProgressFiles;
import java.net.URI;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Identifies the history of the groups that hold some accounts. A restore or recovery gives a group a new id.
 *
 * @param header the first line of the progress in this history
 * @param formerHeaders those that 0.2.0 may have written. It named one shard: that of the first account in the rows
 *     that it accepted.
 * @param witnesses an account of each shard
 */
record BankHistory(String header, List<String> formerHeaders, List<String> witnesses) {

    /** Opens the accounts, because a shard's reply to that names its group. */
    static BankHistory open(Connection connection, Loader loader, Collection<String> accounts, ProgressFiles files)
            throws InterruptedException {
        NodeView view = view(connection);
        NavigableMap<String, JsonNode> replies = new TreeMap<>();
        int notOpened = loader.open(accounts, replies::put);
        if (notOpened > 0) {
            throw new FleetException(notOpened + " accounts could not be opened; see \"bank status\".");
        }
        if (!view.isSharded()) {
            String header = files.header(view.groupId());
            return new BankHistory(header, List.of(), List.of());
        }
        NavigableMap<Integer, String> ids = new TreeMap<>();
        NavigableMap<Integer, String> witnesses = new TreeMap<>();
        replies.forEach((account, reply) -> {
            ids.putIfAbsent(reply.path("shard").asInt(), reply.path("groupId").asText());
            witnesses.putIfAbsent(reply.path("shard").asInt(), account);
        });
        // "sharded" stood for the shard if no row was accepted.
        List<String> former = Stream.concat(ids.values().stream(), Stream.of("sharded"))
                .map(id -> files.header(id))
                .toList();
        return new BankHistory(files.header(ids), former, List.copyOf(witnesses.values()));
    }

    private static NodeView view(Connection connection) throws InterruptedException {
        long deadline = System.nanoTime() + connection.timeout().toNanos();
        for (int round = 1; System.nanoTime() < deadline; round++) {
            for (URI url : connection.urls()) {
                Optional<NodeView> view = NodeView.of(url, Duration.ofSeconds(round == 1 ? 1 : 4))
                        .filter(node -> node.isSharded()
                                || (!node.groupId().isEmpty()
                                        && !node.replicaRole().isHalted()));
                if (view.isPresent()) {
                    return view.get();
                }
            }
            Thread.sleep(100);
        }
        throw new FleetException("No node of the bank could be reached within "
                + connection.timeout().toSeconds() + " s; start the bank with \"bank up\", or give a node with --url.");
    }
}
