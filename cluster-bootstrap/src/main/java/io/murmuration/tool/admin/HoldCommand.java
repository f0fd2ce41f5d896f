package io.murmuration.tool.admin;

import io.murmuration.bootstrap.admin.json.ServiceDocuments.HoldChanged;
import io.murmuration.machine.internal.HeldWork;
import io.murmuration.tool.cli.ExitCodes;
import io.murmuration.tool.client.NodeClient.Response;
import picocli.CommandLine.Command;

/** The {@code murmuration hold} command. */
@Command(
        name = "hold",
        description = "Stops a group or service from starting timers, effects or projections until they are released,"
                + " and waits for those that are running. Exits with 1 unless every shard is done. The"
                + " default timeout is 1m.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  murmuration hold --confirm shop --url http://10.0.0.1:7626",
            "  murmuration hold effects --service shop --confirm shop --url URL"
        })
public final class HoldCommand extends HeldWorkCommand {
    @Override
    public Integer call() {
        Store store = confirmed("holds", "They wait until you release them, even after a restart.");
        Response<HoldChanged> result = HoldRequest.send(this, store.node(), store.name(), true, work());
        output.document(result.json());
        if (!isComplete(result.value())) {
            return ExitCodes.PROBLEM;
        }
        output.line("%s holds its %s, and none is running.", store.name(), HeldWork.words(work()));
        output.line("To end the hold, run \"murmuration release --confirm %s\".", store.name());
        return ExitCodes.FINE;
    }
}
