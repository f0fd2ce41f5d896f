package io.murmuration.tool.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.cli.ExitCodes;
import io.murmuration.tool.cli.Output;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code murmuration top} command. */
@Command(
        name = "top",
        description = "Counts the commands of a group or service for a time, and shows its busiest entities, partitions"
                + " and shards. Exits with 1 if a shard is missing.")
public final class TopCommand extends StoreCommand {
    private static final int SECONDS_MAX = 600;
    private static final int LIMIT_MAX = 50;

    @Option(names = "--seconds", paramLabel = "N", description = "How long to count, up to 600. Default: 10.")
    private int seconds = 10;

    @Option(names = "--limit", paramLabel = "N", description = "The length of each list, up to 50. Default: 10.")
    private int limit = 10;

    @Override
    protected Duration defaultTimeout() {
        return Duration.ofSeconds(30L + seconds);
    }

    @Override
    public Integer call() {
        if (seconds < 1 || seconds > SECONDS_MAX || limit < 1 || limit > LIMIT_MAX) {
            throw CommandException.unusable(
                    "--seconds must be from 1 to " + SECONDS_MAX + ", and --limit from 1 to " + LIMIT_MAX + ".");
        }
        Store store = store();
        ObjectNode body = Output.object().put("seconds", seconds).put("limit", limit);
        ObjectNode sample =
                run(store.node(), store.path("top"), body, ObjectNode.class).json();
        output.document(sample);
        List<JsonNode> shards = listOf(sample, "shards");
        long total = shards.stream()
                .mapToLong(shard -> shard.path("commands").asLong())
                .sum();
        output.line("%s has applied %,d commands in %d s.", store.name(), total, seconds);
        print("KIND KEY SHARD", listOf(sample, "keys"), total, "kind", "key", "shard");
        print("PARTITION SHARD", listOf(sample, "partitions"), total, "partition", "shard");
        if (shards.size() > 1) {
            print(
                    "SHARD",
                    shards.stream()
                            .filter(shard -> shard.path("commands").asLong() > 0)
                            .sorted(Comparator.comparingLong(
                                    shard -> -shard.path("commands").asLong()))
                            .limit(limit)
                            .toList(),
                    total,
                    "shard");
        }
        List<JsonNode> missing =
                shards.stream().filter(shard -> shard.has("error")).toList();
        missing.forEach(shard -> output.line(
                "Shard %s is missing: %s",
                shard.path("shard"), shard.path("error").asText()));
        return missing.isEmpty() ? ExitCodes.FINE : ExitCodes.PROBLEM;
    }

    private static List<JsonNode> listOf(JsonNode sample, String name) {
        List<JsonNode> items = new ArrayList<>();
        sample.path(name).forEach(items::add);
        return items;
    }

    private void print(String headings, List<JsonNode> items, long total, String... fields) {
        if (items.isEmpty()) {
            return;
        }
        output.line("");
        output.table(headings + " COMMANDS SHARE", items.stream().map(item -> {
            long least = item.path("commands").asLong();
            long most = item.path("atMost").asLong(least);
            Stream<String> numbers = Stream.of(
                    least == most ? Long.toString(least) : least + " to " + most,
                    String.format(Locale.ROOT, "%.1f%%", 100.0 * least / total));
            return Output.row(Stream.concat(
                            Stream.of(fields).map(field -> item.path(field).asText()), numbers)
                    .toArray());
        }));
    }
}
