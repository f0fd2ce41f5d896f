package io.murmuration.tool.admin;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.bootstrap.admin.json.GroupDocuments.Completed;
import io.murmuration.tool.cli.Output;
import io.murmuration.tool.client.NodeClient;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code murmuration rebuild-index} command. */
@Command(
        name = "rebuild-index",
        description = "Starts to build an index again from its rows. Writes continue, and reads of the index fail until"
                + " it is complete.",
        footerHeading = "%nExample:%n",
        footer = "  murmuration rebuild-index orders.status --url http://10.0.0.1:7626")
public final class RebuildIndexCommand extends ServiceCommand {
    @Parameters(paramLabel = "INDEX", description = "The index as explain names it, such as orders.status.")
    private String index = "";

    @Override
    protected Duration defaultTimeout() {
        return Duration.ofSeconds(30);
    }

    @Override
    public Integer call() {
        checkService(service);
        return inGroupOrShards(this::rebuild, why -> false);
    }

    private boolean rebuild(List<NodeClient> nodes, Consumer<ObjectNode> result) {
        Target target = locate(nodes);
        ObjectNode body = Output.object().put("index", index);
        result.accept(changeQuietly(target.node(), target.path("indices/rebuild"), body, Completed.class)
                .json());
        output.line(
                "Rebuilding the index %s in group %s. \"murmuration explain\" shows the progress.",
                index, target.group());
        return true;
    }
}
