package io.murmuration.tool.admin;

import io.murmuration.bootstrap.admin.json.ServiceDocuments.HoldChanged;
import io.murmuration.machine.internal.HeldWork;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments that {@code hold} and {@code release} share. */
abstract class HeldWorkCommand extends StoreCommand {
    @Parameters(
            arity = "0..*",
            split = ",",
            paramLabel = "KIND",
            description = "timers, effects or projections. Default: all three.")
    private List<HeldWork> kinds = List.of();

    @Option(names = "--confirm", paramLabel = "NAME", description = "The name of the group or service. Required.")
    private @Nullable String confirm;

    @Override
    protected Duration defaultTimeout() {
        return Duration.ofMinutes(1);
    }

    final Set<HeldWork> work() {
        return kinds.isEmpty() ? HeldWork.ALL : Set.copyOf(kinds);
    }

    /** Finds the group, service or shard, and requires its name as a confirmation. */
    final Store confirmed(String verb, String consequence) {
        Store store = storeOrShard(confirm);
        requireConfirmed(
                store.name(),
                confirm,
                "This " + verb + " the " + HeldWork.words(work()) + " of " + store.name() + ". " + consequence);
        return store;
    }

    /** Prints the shards that have not confirmed the change, and returns whether all have. */
    final boolean isComplete(HoldChanged result) {
        HoldRequest.problems(result).forEach(problem -> output.line("%s", problem));
        if (!result.complete()) {
            output.line("The change stays in force where it is stored. Repeat the command until it succeeds.");
        }
        return result.complete();
    }
}
