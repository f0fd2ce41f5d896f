package io.murmuration.tool.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.Finding;
import io.murmuration.bootstrap.admin.json.GroupDocuments.Completed;
import io.murmuration.bootstrap.admin.json.GroupDocuments.GroupExplanation;
import io.murmuration.tool.cli.ExitCodes;
import io.murmuration.tool.cli.Output;
import io.murmuration.tool.client.NodeClient;
import io.murmuration.tool.client.RemoteCommand;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code murmuration dismiss} command. */
@Command(
        name = "dismiss",
        description = "Ends the findings that NODE belongs to another group, on the given nodes. Exits with 1 if there"
                + " is none. The default timeout is 30s.")
public final class DismissCommand extends RemoteCommand {
    @Parameters(paramLabel = "NODE", description = "The node that the findings are about.")
    private String other = "";

    @Override
    protected Duration defaultTimeout() {
        return Duration.ofSeconds(30);
    }

    @Override
    public Integer call() {
        ObjectNode json = Output.object();
        ArrayNode dismissed = json.putArray("dismissed");
        for (NodeClient node : connection.open()) {
            for (GroupExplanation group : report(node, GroupExplanation.class, statusTimeout())
                    .value()
                    .groups()) {
                if (reportsOther(group)) {
                    String path = "groups/" + group.group() + "/dismiss";
                    dismissed.add(changeQuietly(node, path, Output.object().put("node", other), Completed.class)
                            .json());
                    output.line("%s: dismissed the finding about %s.", HealthCommand.label(group), other);
                }
            }
        }
        if (dismissed.isEmpty()) {
            output.line("None of the nodes reports that %s belongs to another group.", other);
        }
        output.document(json);
        return dismissed.isEmpty() ? ExitCodes.PROBLEM : ExitCodes.FINE;
    }

    /** A halted replica reports the same kind about itself, which only its remedy ends. */
    private boolean reportsOther(GroupExplanation group) {
        return !group.node().equals(other)
                && group.findings().stream()
                        .anyMatch(finding -> finding.kind().equals(Finding.Kind.OTHER_GROUP.name())
                                && other.equals(finding.about()));
    }
}
