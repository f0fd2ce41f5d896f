package io.murmuration.tool.admin;

import io.murmuration.bootstrap.admin.json.GroupDocuments.Completed;
import io.murmuration.tool.cli.ExitCodes;
import io.murmuration.tool.cli.Output;
import io.murmuration.tool.client.RemoteCommand;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code murmuration erase} command. */
@Command(name = "erase", description = "Erases one node's replica after it was removed from its group or has halted.")
public final class EraseCommand extends RemoteCommand {
    @Option(names = "--confirm", paramLabel = "NAME", description = "The group's name. Required.")
    private @Nullable String confirm;

    @Option(names = "--force", description = "Erase it even if it is a member. To the group, that is a lost disk.")
    private boolean force;

    @Override
    protected Duration defaultTimeout() {
        return Duration.ofMinutes(1);
    }

    @Override
    public Integer call() {
        Target target = locate(List.of(onlyNode()));
        String replica = "group " + target.group() + " on " + target.status().node();
        requireConfirmed(target.group(), confirm, "This erases the data of " + replica + ".");
        change(target.node(), target.path("erase"), Output.object().put("force", force), Completed.class);
        output.line("Erased the data of %s.", replica);
        return ExitCodes.FINE;
    }
}
