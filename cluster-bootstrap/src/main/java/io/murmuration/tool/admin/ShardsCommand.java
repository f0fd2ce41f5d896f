package io.murmuration.tool.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import io.murmuration.bootstrap.admin.json.ServiceDocuments.ServiceList;
import io.murmuration.bootstrap.admin.json.ServiceDocuments.ServicePlacement;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.cli.ExitCodes;
import io.murmuration.tool.cli.Output;
import io.murmuration.tool.client.NodeClient;
import io.murmuration.tool.client.NodeClient.Response;
import io.murmuration.tool.client.RemoteCommand;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code murmuration shards} command. */
@Command(
        name = "shards",
        description = "Shows where the replicas and leaders of each sharded service are, and the moves in progress."
                + " Exits with 1 unless all are balanced.")
public final class ShardsCommand extends RemoteCommand {
    private static final Duration RETRY = Duration.ofMillis(500);

    @Option(names = "--service", paramLabel = "NAME", description = "The service. Default: all of the node.")
    private @Nullable String service;

    @Option(names = "--each", description = "Also list each shard's leader and voters.")
    private boolean each;

    @Option(names = "--wait", description = "Wait until all are balanced, by default for up to 30m.")
    private boolean wait;

    @Override
    protected Duration defaultTimeout() {
        return wait ? Duration.ofMinutes(30) : STATUS_TIMEOUT;
    }

    @Override
    public Integer call() {
        if (group().isPresent()) {
            throw CommandException.unusable("This command takes --service, not --group.");
        }
        checkService(service);
        List<NodeClient> nodes = connection.open();
        while (true) {
            try {
                List<Response<ServicePlacement>> placements = firstAnswer(nodes, this::placements);
                Optional<ServicePlacement> unbalanced = placements.stream()
                        .map(Response::value)
                        .filter(placement -> !placement.balanced())
                        .findFirst();
                if (unbalanced.isEmpty() || !wait || !awaitRetry(RETRY, verdict(unbalanced.get()))) {
                    return finish(placements, unbalanced.isEmpty());
                }
            } catch (CommandException failure) {
                if (isFinal(failure) || !wait || !awaitRetry(RETRY, failure.getMessage())) {
                    throw failure;
                }
            }
        }
    }

    private List<Response<ServicePlacement>> placements(NodeClient node) {
        List<String> names = service == null ? servicesOf(node) : List.of(service);
        return names.stream()
                .map(name -> node.read(node.get("services/" + name, statusTimeout()), ServicePlacement.class))
                .toList();
    }

    private List<String> servicesOf(NodeClient node) {
        ServiceList list = node.get("services", ServiceList.class, statusTimeout());
        list.names().forEach(node::requireName);
        if (list.services().isEmpty()) {
            throw CommandException.unknown(
                    "unknown_service", "Node " + list.node() + " runs no sharded service. Name another node in --url.");
        }
        return list.names();
    }

    private int finish(List<Response<ServicePlacement>> placements, boolean balanced) {
        ArrayNode printed = Output.object().arrayNode();
        for (Response<ServicePlacement> placement : placements) {
            if (!printed.isEmpty()) {
                output.line("");
            }
            print(placement.value());
            printed.add(placement.json());
        }
        output.document(Output.object().put("balanced", balanced).set("services", printed));
        return balanced ? ExitCodes.FINE : ExitCodes.PROBLEM;
    }

    private void print(ServicePlacement placement) {
        output.line(
                "%s: %d shards%s, replication factor %d, placement group on %s",
                placement.service(),
                placement.shards().size(),
                placement.partitions().isDeclared() ? ", " + placement.partitions() : "",
                placement.replicationFactor(),
                names(placement.placementVoters()));
        table("NODE ZONE STATE REPLICAS LEADERS", placement.nodes(), node -> {
            String state = node.state().toLowerCase(Locale.ROOT);
            return Output.row(node.name(), node.zone(), state, node.replicas(), node.leaders());
        });
        for (ServicePlacement.Node node : placement.nodes()) {
            if (node.unfitToLead()) {
                output.line("%s is unfit to lead. Run \"murmuration explain\" with its URL to see why.", node.name());
            }
        }
        if (each) {
            table(
                    "SHARD GROUP LEADER VOTERS",
                    placement.shards(),
                    shard -> Output.row(shard.number(), shard.group(), shard.leader(), names(shard.voters())));
        }
        table("MOVING KIND FROM TO STARTED", placement.moves(), move -> {
            String started = move.started().replaceFirst("\\.\\d+Z$", "Z");
            return Output.row(move.group(), move.kind().toLowerCase(Locale.ROOT), move.from(), move.to(), started);
        });
        for (ServicePlacement.Move move : placement.moves()) {
            if (move.failure() != null) {
                output.line("%s: its previous move failed. %s", move.group(), move.failure());
            }
        }
        output.line("");
        output.line(
                "Completed: %d replica moves, %d leadership transfers.",
                placement.replicaMoves(), placement.leaderMoves());
        if (placement.balanced() && placement.shards().get(0).voters().size() < placement.replicationFactor()) {
            output.line(
                    "%s runs on one node, and has no redundancy until %d nodes have joined.",
                    placement.service(), placement.replicationFactor());
        }
        output.line("%s", verdict(placement));
    }

    private <T> void table(String headings, List<T> items, Function<T, List<String>> row) {
        if (!items.isEmpty()) {
            output.line("");
            output.table(headings, items.stream().map(row));
        }
    }

    private static String verdict(ServicePlacement placement) {
        String name = placement.service();
        return placement.balanced()
                ? name + " is balanced."
                : name + " is not balanced. " + Objects.toString(placement.why(), "");
    }
}
