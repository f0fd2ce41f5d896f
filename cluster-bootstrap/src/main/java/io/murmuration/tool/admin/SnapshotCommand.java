package io.murmuration.tool.admin;

import io.murmuration.bootstrap.admin.json.GroupDocuments.SnapshotTaken;
import io.murmuration.tool.cli.ExitCodes;
import io.murmuration.tool.cli.Output;
import io.murmuration.tool.client.RemoteCommand;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;

/** The {@code murmuration snapshot} command. */
@Command(
        name = "snapshot",
        description = "Takes a snapshot on one node, and waits until it is durable. The default timeout is 10m.")
public final class SnapshotCommand extends RemoteCommand {
    @Override
    protected Duration defaultTimeout() {
        return Duration.ofMinutes(10);
    }

    @Override
    public Integer call() {
        Target target = locate(List.of(onlyNode()));
        SnapshotTaken result = change(target.node(), target.path("snapshot"), Output.object(), SnapshotTaken.class);
        output.line(
                "%s has a durable snapshot of group %s at index %d.", result.node(), target.group(), result.index());
        return ExitCodes.FINE;
    }
}
