package io.murmuration.testkit.sim.model;

import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import io.murmuration.testkit.sim.Workload;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The workload of a built-in machine whose runs may start from the data of an older release.
 *
 * @param lowestLevel the lowest feature level that has all that the stored commands use
 */
public record OlderWorkload(Workload current, int lowestLevel, Commands stored) implements Workload {
    /** Chooses the commands of a stored log. They have had no dry run, so none may throw or fill the backlog. */
    public interface Commands {
        /** Returns the command with this number, which counts from 0. */
        Command<?> next(RandomGenerator random, int number);
    }

    @Override
    public Command<?> next(RandomGenerator random, int caller) {
        return current.next(random, caller);
    }

    @Override
    public @Nullable Query<?> query(RandomGenerator random, int caller) {
        return current.query(random, caller);
    }
}
