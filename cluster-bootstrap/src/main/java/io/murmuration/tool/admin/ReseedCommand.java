package io.murmuration.tool.admin;

import io.murmuration.bootstrap.admin.json.GroupDocuments.Reseeded;
import io.murmuration.tool.cli.ExitCodes;
import io.murmuration.tool.cli.Output;
import io.murmuration.tool.client.RemoteCommand;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;

/** The {@code murmuration reseed} command. */
@Command(
        name = "reseed",
        description = "Replaces one node's state with another member's, and waits until the replica is healthy. The"
                + " default timeout is 10m.")
public final class ReseedCommand extends RemoteCommand {
    @Override
    protected Duration defaultTimeout() {
        return Duration.ofMinutes(10);
    }

    @Override
    public Integer call() {
        Target target = locate(List.of(onlyNode()));
        Reseeded result = change(target.node(), target.path("reseed"), Output.object(), Reseeded.class);
        output.line(
                "%s has another member's state of group %s. Check it with \"murmuration verify --group %2$s\".",
                result.node(), target.group());
        return ExitCodes.FINE;
    }
}
