package io.murmuration.tool.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.cli.ExitCodes;
import io.murmuration.tool.cli.Output;
import io.murmuration.tool.client.NodeClient;
import io.murmuration.tool.client.RemoteCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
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
        } else if (service != null && !isGroupName(service)) {
            throw CommandException.unusable("The service name \"" + service
                    + "\" is invalid; a name has only letters, digits, hyphens and underscores.");
        }
        List<NodeClient> nodes = connection.open();
        while (true) {
            try {
                ArrayNode placements = firstAnswer(nodes, this::placements);
                Optional<JsonNode> unbalanced = placements
                        .valueStream()
                        .filter(placement -> !placement.path("balanced").asBoolean())
                        .findFirst();
                if (unbalanced.isEmpty() || !keepsWaiting()) {
                    return finish(placements, unbalanced.isEmpty());
                }
                progress("Waiting: " + verdict(unbalanced.get()));
            } catch (CommandException failure) {
                if (isFinal(failure) || !keepsWaiting()) {
                    throw failure;
                }
                progress("Waiting: " + failure.getMessage());
            }
            pause(RETRY);
        }
    }

    private boolean keepsWaiting() {
        return wait && elapsed().plus(RETRY).compareTo(timeout()) < 0;
    }

    private ArrayNode placements(NodeClient node) {
        ArrayNode placements = Output.object().arrayNode();
        for (String name : service == null ? servicesOf(node) : List.of(service)) {
            ObjectNode placement = node.get("services/" + name, statusTimeout());
            if (!placement.path("balanced").isBoolean()) {
                throw node.notAdminApi("unexpected JSON");
            }
            placements.add(placement);
        }
        return placements;
    }

    private List<String> servicesOf(NodeClient node) {
        ObjectNode list = node.get("services", statusTimeout());
        List<String> names = list.path("services").findValuesAsText("service");
        if (!list.path("services").isArray() || !names.stream().allMatch(RemoteCommand::isGroupName)) {
            throw node.notAdminApi("unexpected JSON");
        } else if (names.isEmpty()) {
            throw new CommandException(
                    ExitCodes.UNUSABLE,
                    "unknown_service",
                    "Node " + list.path("node").asText() + " runs no sharded service. Name another node in --url.");
        }
        return names;
    }

    private int finish(ArrayNode placements, boolean balanced) {
        for (int i = 0; i < placements.size(); i++) {
            if (i > 0) {
                output.line("");
            }
            print(placements.get(i));
        }
        output.document(Output.object().put("balanced", balanced).set("services", placements));
        return balanced ? ExitCodes.FINE : ExitCodes.PROBLEM;
    }

    private void print(JsonNode placement) {
        output.line(
                "%s: %d shards, replication factor %d, placement group on %s",
                placement.path("service").asText(),
                placement.path("shards").size(),
                placement.path("replicationFactor").asInt(),
                names(placement.path("placementVoters")));
        table(placement.path("nodes"), "NODE ZONE STATE REPLICAS LEADERS", "name zone state replicas leaders");
        if (each) {
            table(placement.path("shards"), "SHARD GROUP LEADER VOTERS", "number group leader voters");
        }
        table(placement.path("moves"), "MOVING KIND FROM TO STARTED", "group kind from to started");
        for (JsonNode move : placement.path("moves")) {
            if (move.path("failure").isTextual()) {
                output.line(
                        "%s: its previous move failed. %s",
                        move.path("group").asText(), move.path("failure").asText());
            }
        }
        output.line("");
        output.line(
                "Completed: %d replica moves, %d leadership transfers.",
                placement.path("replicaMoves").asLong(),
                placement.path("leaderMoves").asLong());
        output.line("%s", verdict(placement));
    }

    private void table(JsonNode items, String headings, String keys) {
        if (items.isEmpty()) {
            return;
        }
        List<List<String>> rows = new ArrayList<>(List.of(List.of(headings.split(" "))));
        for (JsonNode item : items) {
            rows.add(Stream.of(keys.split(" "))
                    .map(key -> cell(key, item.path(key)))
                    .toList());
        }
        output.line("");
        output.table(rows);
    }

    private static String cell(String key, JsonNode value) {
        String text = value.isArray() ? names(value) : value.asText("");
        return switch (key) {
            case "state", "kind" -> text.toLowerCase(Locale.ROOT);
            case "started" -> text.replaceFirst("\\.\\d+Z$", "Z");
            default -> text.isEmpty() ? "-" : text;
        };
    }

    private static String verdict(JsonNode placement) {
        String name = placement.path("service").asText();
        return placement.path("balanced").asBoolean()
                ? name + " is balanced."
                : name + " is not balanced. " + placement.path("why").asText("");
    }
}
