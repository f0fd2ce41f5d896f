package io.murmuration.tool.admin;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.tool.cli.ExitCodes;
import io.murmuration.tool.cli.Output;
import io.murmuration.tool.client.NodeClient.Response;
import io.murmuration.tool.data.HistoryCommand;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code murmuration entity} commands. */
@Command(
        name = "entity",
        description = "Shows the entities of a running group or service as JSON, or their history.",
        mixinStandardHelpOptions = true,
        subcommands = {EntityCommand.Get.class, EntityCommand.Listing.class, HistoryCommand.class})
public final class EntityCommand {
    /** Called by picocli. */
    EntityCommand() {}

    abstract static class Reading extends StoreCommand {
        @Option(
                names = "--kind",
                paramLabel = "NAME",
                description = "The kind of entity. Default: the first, which has no name.")
        String kind = "";

        @Option(
                names = "--after",
                paramLabel = "NEXT",
                description = "Continue after the \"next\" of an earlier result.")
        private String after = "";

        @Option(
                names = "--limit",
                paramLabel = "N",
                description = "How many entities or rows to show at most, up to 1000. Default: 100.")
        private int limit = 100;

        @Override
        protected Duration defaultTimeout() {
            return STATUS_TIMEOUT;
        }

        final <T> T show(String action, ObjectNode body, Class<T> type) {
            Store store = store();
            body.put("kind", kind).put("after", after).put("limit", limit);
            Response<T> result = run(store.node(), store.path(action), body, type);
            result.json().toPrettyString().lines().forEach(line -> output.line("%s", line));
            output.document(result.json());
            return result.value();
        }
    }

    /** The rest of the response is only printed. */
    record Lookup(boolean exists) {}

    @Command(
            name = "get",
            description = "Shows one entity with its shard, rows, timers and pending commands. Exits with 1 if"
                    + " it does not exist.")
    static final class Get extends Reading {
        @Parameters(paramLabel = "KEY", description = "The entity's key.")
        private String key = "";

        @Option(names = "--shard", paramLabel = "N", description = "The shard to read, if several have the key.")
        private @Nullable Integer shard;

        @Override
        public Integer call() {
            ObjectNode body = Output.object().put("key", key);
            Lookup entity = show("get", shard == null ? body : body.put("shard", shard), Lookup.class);
            if (!entity.exists() && kind.isEmpty()) {
                output.hint("If the machine has several kinds of entity, select one with --kind.");
            }
            return entity.exists() ? ExitCodes.FINE : ExitCodes.PROBLEM;
        }
    }

    @Command(name = "list", description = "Lists entities in the order of their keys. For totals, use export.")
    static final class Listing extends Reading {
        @Override
        public Integer call() {
            show("list", Output.object(), ObjectNode.class);
            return ExitCodes.FINE;
        }
    }
}
