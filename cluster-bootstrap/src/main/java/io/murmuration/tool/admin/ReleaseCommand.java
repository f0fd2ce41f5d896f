package io.murmuration.tool.admin;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.bootstrap.admin.json.AdminJson;
import io.murmuration.bootstrap.admin.json.ServiceDocuments.HoldChanged;
import io.murmuration.bootstrap.admin.json.ServiceDocuments.StoreList;
import io.murmuration.machine.internal.HeldWork;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.cli.ExitCodes;
import io.murmuration.tool.client.NodeClient;
import io.murmuration.tool.client.NodeClient.Response;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;

/** The {@code murmuration release} command. */
@Command(
        name = "release",
        description = "Lets held timers, effects or projections run. Exits with 1 unless every shard is done, or if"
                + " the setting of a leader or of a node in --url still holds them. The default timeout is 1m.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  murmuration release --confirm shop --url http://10.0.0.1:7626",
            "  murmuration release timers --service shop --confirm shop --url URL"
        })
public final class ReleaseCommand extends HeldWorkCommand {
    @Override
    public Integer call() {
        Store store = confirmed("releases", "What has waited runs at once.");
        Response<HoldChanged> response = HoldRequest.send(this, store.node(), store.name(), false, work());
        HoldChanged result = response.value();
        Map<String, List<String>> settings = settings(result);
        ObjectNode json = response.json();
        json.set("settings", AdminJson.tree(settings));
        output.document(json);
        boolean complete = isComplete(result);
        if (complete) {
            output.line("%s has released its %s.", store.name(), HeldWork.words(work()));
            List<String> left = result.shards().stream()
                    .flatMap(shard -> shard.held().stream())
                    .distinct()
                    .toList();
            if (!left.isEmpty()) {
                output.line("It still holds its %s.", String.join(", ", left));
            }
        }
        boolean free = true;
        for (Map.Entry<String, List<String>> node : settings.entrySet()) {
            List<String> held = work().stream()
                    .sorted()
                    .map(HeldWork::word)
                    .filter(node.getValue()::contains)
                    .toList();
            if (!held.isEmpty()) {
                free = false;
                output.line(
                        "Node %s still holds %s by its setting %s (--hold). Restart it without that.",
                        node.getKey(), String.join(", ", held), HeldWork.KEY);
            }
        }
        return complete && free ? ExitCodes.FINE : ExitCodes.PROBLEM;
    }

    /** Adds the settings of the named nodes to those of the leaders. */
    private Map<String, List<String>> settings(HoldChanged result) {
        Map<String, List<String>> settings = new TreeMap<>(result.settings());
        for (NodeClient node : connection.open()) {
            try {
                StoreList found = node.get("stores", StoreList.class, statusTimeout());
                if (found.hold() != null && !found.hold().isEmpty()) {
                    settings.put(found.node(), found.hold());
                }
            } catch (CommandException unavailable) {
                output.progress("A node's setting is unknown. " + unavailable.getMessage());
            }
        }
        return settings;
    }
}
