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
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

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
    @Option(
            names = "--outcomes",
            paramLabel = "FILE",
            description = "After a restore to a time, its list of effects. It is stored first. An effect that repeats a"
                    + " listed one is then not delivered again, and its fold gets the listed result. \"none\" accepts"
                    + " the repetitions.")
    private @Nullable Path outcomes;

    @Override
    public Integer call() {
        Store store = confirmed("releases", "What has waited runs at once.");
        long stored = outcomes == null ? 0 : storeOutcomes(store, outcomes);
        Response<HoldChanged> response = HoldRequest.send(this, store.node(), store.name(), false, work());
        HoldChanged result = response.value();
        Map<String, List<String>> settings = settings(result);
        ObjectNode json = response.json();
        json.set("settings", AdminJson.tree(settings));
        output.document(json.put("outcomes", stored));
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
        return complete && (free || outcomes != null) ? ExitCodes.FINE : ExitCodes.PROBLEM;
    }

    private long storeOutcomes(Store store, Path list) {
        OutcomeUpload upload = new OutcomeUpload(this, store, list);
        upload.check();
        // A group takes outcomes only while it stores a hold, and does not know the settings of its nodes.
        List<String> setting =
                store.node().get("stores", StoreList.class, statusTimeout()).hold();
        if (setting != null && setting.contains(HeldWork.EFFECTS.word())) {
            try {
                HoldRequest.send(this, store.node(), store.name(), true, Set.of(HeldWork.EFFECTS));
            } catch (CommandException failure) {
                // Its remedy would replace the nodes' setting. The upload fails with a safe one.
                if (!failure.code().equals("hold_unsupported")) {
                    throw failure;
                }
            }
        }
        long count = upload.run();
        restartTimeout();
        if (count > 0) {
            String scope = (upload.isSharded() ? "--service " : "--group ") + store.name();
            output.line(
                    "%s has the outcomes of %,d effects, and does not deliver their repetitions.", store.name(), count);
            output.line("Timers continue from the backup, so those can come for as long a time as was undone.");
            output.line("A doubtful one waits for you. To find it, run: murmuration effects %s", scope);
            output.line("Then deliver it with \"effects retry\", or skip its handler with \"effects complete\".");
            output.line("When the list expires, the same command shows the effects that were not repeated.");
        }
        return count;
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
