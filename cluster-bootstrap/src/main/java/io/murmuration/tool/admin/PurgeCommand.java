package io.murmuration.tool.admin;

import io.murmuration.bootstrap.admin.json.ServiceDocuments.Purged;
import io.murmuration.tool.cli.ExitCodes;
import io.murmuration.tool.cli.Output;
import java.time.Duration;
import picocli.CommandLine.Command;

/** The {@code murmuration purge} command. */
@Command(
        name = "purge",
        description = "Removes deleted and overwritten data from the disks of all members, and names what can"
                + " still hold it. Exits with 1 unless every member is done. The default timeout is 30m.")
public final class PurgeCommand extends StoreCommand {
    @Override
    protected Duration defaultTimeout() {
        return Duration.ofMinutes(30);
    }

    @Override
    public Integer call() {
        Store store = store();
        Purged result = change(store.node(), store.path("purge"), Output.object(), Purged.class);
        output.line("Purged %s on %s. These can still hold deleted data:", store.name(), names(result.nodes()));
        result.holders().forEach((holder, sentence) -> output.line("  %s: %s", holder, sentence));
        return ExitCodes.FINE;
    }
}
