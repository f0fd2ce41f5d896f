package io.murmuration.tool.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.bootstrap.admin.json.ServiceDocuments.ServicePlacement;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.cli.ExitCodes;
import io.murmuration.tool.cli.Output;
import io.murmuration.tool.client.NodeClient;
import io.murmuration.tool.client.RemoteCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** A command for one group, or for each group of a sharded service. */
abstract class ServiceCommand extends RemoteCommand {
    @Option(
            names = "--service",
            paramLabel = "NAME",
            description = "All groups of a sharded service; list its nodes in --url, or add --discover.")
    @Nullable
    String service;

    /** The groups of the service's shards, in order. */
    final List<String> shards(NodeClient node) {
        ServicePlacement placement = node.get("services/" + service, ServicePlacement.class, statusTimeout());
        List<String> groups =
                placement.shards().stream().map(shard -> shard.group()).toList();
        if (groups.isEmpty() || !groups.stream().allMatch(RemoteCommand::isGroupName)) {
            throw node.notAdminApi("unexpected JSON");
        }
        return groups;
    }

    /**
     * Runs a step for the group or for each shard, prints the documents that it passes on, and returns the exit code.
     *
     * @param harmless whether a shard's error still counts as success
     */
    final int inGroupOrShards(BiPredicate<List<NodeClient>, Consumer<ObjectNode>> step, Predicate<String> harmless) {
        List<NodeClient> nodes = connection.open();
        if (service == null) {
            return step.test(nodes, output::document) ? ExitCodes.FINE : ExitCodes.PROBLEM;
        }
        ObjectNode all = Output.object().put("service", service);
        ArrayNode results = all.putArray("groups");
        List<String> shards = firstAnswer(nodes, this::shards);
        List<String> excused = new ArrayList<>();
        List<String> failed = inEach(shards, () -> step.test(nodes, results::add), (group, why) -> {
            output.line("Group %s: %s", group, why);
            results.addObject().put("group", group).put("why", why);
            if (harmless.test(why)) {
                excused.add(group);
            }
        });
        output.document(all);
        return excused.containsAll(failed) ? ExitCodes.FINE : ExitCodes.PROBLEM;
    }

    /** Runs a step for one group at a time, to bound the load, and returns the groups for which it has failed. */
    final List<String> inEach(List<String> groups, BooleanSupplier step, BiConsumer<String, String> onError) {
        List<String> failed = new ArrayList<>();
        for (String group : groups) {
            continueWith(group);
            try {
                if (!step.getAsBoolean()) {
                    failed.add(group);
                }
            } catch (CommandException failure) {
                if (isFinal(failure)) {
                    throw failure;
                }
                boolean absent = failure.code().equals("unknown_group");
                String remedy = absent ? " List all nodes in --url, or add --discover." : "";
                onError.accept(group, failure.getMessage() + remedy);
                failed.add(group);
            }
            output.line("");
        }
        return failed;
    }
}
