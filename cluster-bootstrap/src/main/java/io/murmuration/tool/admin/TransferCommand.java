package io.murmuration.tool.admin;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.bootstrap.admin.json.GroupDocuments.Transferred;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.cli.ExitCodes;
import io.murmuration.tool.cli.Output;
import io.murmuration.tool.client.RemoteCommand;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code murmuration transfer} command. */
@Command(name = "transfer", description = "Transfers a group's leadership. The default timeout is 30s.")
public final class TransferCommand extends RemoteCommand {
    @Option(names = "--to", paramLabel = "NODE", description = "The new leader. Default: any other healthy voter.")
    private @Nullable String to;

    @Parameters(arity = "0..1", paramLabel = "NODE", description = "The same as --to.")
    private @Nullable String node;

    @Override
    protected Duration defaultTimeout() {
        return Duration.ofSeconds(30);
    }

    @Override
    public Integer call() {
        if (to != null && node != null) {
            throw CommandException.unusable("Both " + to + " and " + node + " are named as the new leader; name one.");
        }
        ObjectNode body = Output.object();
        if (to != null || node != null) {
            body.put("to", to == null ? node : to);
        }
        Target target = locate(connection.open());
        Transferred result = change(target.node(), target.path("transfer"), body, Transferred.class);
        output.line("%s leads group %s.", result.leader(), target.group());
        return ExitCodes.FINE;
    }
}
