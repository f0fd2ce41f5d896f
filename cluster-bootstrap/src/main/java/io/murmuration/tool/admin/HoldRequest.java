package io.murmuration.tool.admin;

import io.murmuration.bootstrap.admin.json.ServiceDocuments.HeldShard;
import io.murmuration.bootstrap.admin.json.ServiceDocuments.HoldChanged;
import io.murmuration.machine.internal.HeldWork;
import io.murmuration.tool.cli.Output;
import io.murmuration.tool.client.NodeClient;
import io.murmuration.tool.client.NodeClient.Response;
import io.murmuration.tool.client.RemoteCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Asks a node to hold or release the work of a group or service, for any command. */
public final class HoldRequest {
    private HoldRequest() {}

    /** Returns when every shard has confirmed the change, or the command's timeout has passed. */
    public static Response<HoldChanged> send(
            RemoteCommand command, NodeClient node, String name, boolean hold, Set<HeldWork> work) {
        return command.changeQuietly(
                node,
                "stores/" + name + (hold ? "/hold" : "/release"),
                Output.object().put("work", HeldWork.words(work)),
                HoldChanged.class);
    }

    /** Returns a sentence for each shard that has not confirmed the change. */
    public static List<String> problems(HoldChanged result) {
        List<String> problems = new ArrayList<>();
        for (HeldShard shard : result.shards()) {
            String subject =
                    result.shards().size() == 1 ? result.name() : "Shard " + shard.shard() + " of " + result.name();
            if (shard.error() != null) {
                problems.add(subject + " has not confirmed the change: " + shard.error());
            } else if (!shard.running().isEmpty()) {
                problems.add(subject + " has stored the change, but still waits for "
                        + String.join(", ", shard.running()) + ".");
            }
        }
        return problems;
    }
}
