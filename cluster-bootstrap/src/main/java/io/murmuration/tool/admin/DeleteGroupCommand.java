package io.murmuration.tool.admin;

import io.murmuration.bootstrap.admin.json.GroupDocuments.Completed;
import io.murmuration.tool.cli.ExitCodes;
import io.murmuration.tool.cli.Output;
import io.murmuration.tool.client.RemoteCommand;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code murmuration delete-group} command. */
@Command(name = "delete-group", description = "Deletes a group and its data on all members.")
public final class DeleteGroupCommand extends RemoteCommand {
    @Option(names = "--confirm", paramLabel = "NAME", description = "The group's name. Required.")
    private @Nullable String confirm;

    @Override
    protected Duration defaultTimeout() {
        return Duration.ofMinutes(1);
    }

    @Override
    public Integer call() {
        Target target = locate(connection.open());
        requireConfirmed(
                target.group(), confirm, "This deletes group " + target.group() + " and its data on all members.");
        change(target.node(), target.path("delete"), Output.object(), Completed.class);
        output.line("Deleted group %s.", target.group());
        return ExitCodes.FINE;
    }
}
