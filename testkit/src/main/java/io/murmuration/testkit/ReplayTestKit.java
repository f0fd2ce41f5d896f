package io.murmuration.testkit;

import io.murmuration.Group;
import io.murmuration.actor.group.DirectoryReplay;
import io.murmuration.machine.StateMachine;
import io.murmuration.persistence.StorageException;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.shard.ShardGroups;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Checks that this build reads a node's data directory and replays it with the results that the node has stored. It
 * works on a temporary copy, opens no port and calls no effect handler. Aliases, migrations and serializers come from
 * the {@code application.conf} on the class path.
 *
 * @since 0.4.0
 */
public final class ReplayTestKit {
    private ReplayTestKit() {}

    /**
     * What a check has covered.
     *
     * @param commands how many commands, timers and effect results were compared; at least one
     * @param typesChanged whether some values were not compared, because this build has changed their types
     */
    public record Result(long commands, boolean typesChanged) {}

    /**
     * Replays the entries after a group's newest snapshot.
     *
     * @param dataDirectory the data directory of a stopped node, or a copy of it; it is not modified
     * @param group the group as this build defines it
     * @return what was compared
     * @throws AssertionError if a result has changed, this build cannot read the data, or there is nothing to compare
     * @throws StorageException if it is not a data directory, or a node is using it
     */
    public static Result check(Path dataDirectory, Group<?> group) {
        return check(dataDirectory, group.name(), List.of(group));
    }

    /**
     * Does the same for all shards of a service that the directory holds.
     *
     * @param dataDirectory the data directory of a stopped node, or a copy of it; it is not modified
     * @param service the service as this build defines it
     * @return what was compared, in all shards together
     * @throws AssertionError if a result has changed, this build cannot read the data, or there is nothing to compare
     * @throws StorageException if it is not a data directory, or a node is using it
     */
    public static Result check(Path dataDirectory, ShardedGroup<?> service) {
        IntFunction<StateMachine<?>> machines = ShardGroups.machinesOf(service);
        List<Group<?>> shards = IntStream.range(0, service.shards())
                .<Group<?>>mapToObj(shard -> Group.of(service.groupName(shard), machines.apply(shard)))
                .toList();
        return check(dataDirectory, service.name(), shards);
    }

    private static Result check(Path directory, String name, List<Group<?>> groups) {
        String what = "\"" + name + "\" in " + directory;
        DirectoryReplay replay =
                DirectoryReplay.run(directory, groups, Thread.currentThread().getContextClassLoader());
        RuntimeException failure = replay.failure();
        if (failure != null) {
            throw new AssertionError("This build cannot replay " + what + ". " + failure.getMessage(), failure);
        }
        if (replay.commands() == 0) {
            throw new AssertionError(replay.whyEmpty(what));
        }
        return new Result(replay.commands(), replay.typesChanged());
    }
}
