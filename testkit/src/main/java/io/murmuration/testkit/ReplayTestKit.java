package io.murmuration.testkit;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.Group;
import io.murmuration.Murmuration;
import io.murmuration.actor.group.OfflineReplay;
import io.murmuration.core.apply.ResultTracker;
import io.murmuration.core.model.Codec;
import io.murmuration.machine.StateMachine;
import io.murmuration.persistence.JournalInspection;
import io.murmuration.persistence.StorageException;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.shard.ShardGroups;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Checks that this build reads a node's data directory and replays it with the results that the node has stored. It
 * works on a temporary copy, opens no port and calls no effect handler. Aliases, migrations and serializers come from
 * the {@code application.conf} on the class path.
 *
 * @since 0.4.0
 */
public final class ReplayTestKit {
    private static final String OVERRIDES = """
            murmuration.journal-plugin = murmuration.journal
            murmuration.snapshot-plugin = murmuration.snapshot-store
            murmuration.accept-changed-replay = []
            pekko.loglevel = WARNING
            """;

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
        try (JournalInspection original = JournalInspection.of(directory);
                DirectoryCopy copy = DirectoryCopy.of(original.folder())) {
            ActorSystem<Void> system =
                    ActorSystem.create(Behaviors.empty(), "murmuration-replay", settings(original.node(), copy));
            try {
                return replay(system, groups, "\"" + name + "\" in " + directory);
            } finally {
                system.terminate();
                system.getWhenTerminated().toCompletableFuture().join();
            }
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot copy " + directory + " to a temporary directory.", e);
        }
    }

    private static Config settings(String node, DirectoryCopy copy) throws IOException {
        return ConfigFactory.parseMap(Map.of(
                        "murmuration.node",
                        node,
                        "murmuration.members",
                        List.of(node),
                        "murmuration.data-dir",
                        copy.path().toString(),
                        "murmuration.entities.storage",
                        copy.hasNameEnding(".checkpoint") ? "disk" : "heap"))
                .withFallback(ConfigFactory.parseString(OVERRIDES))
                .withFallback(ProductionCodec.localSettings());
    }

    private static Result replay(ActorSystem<?> system, List<Group<?>> groups, String what) {
        Codec codec = Murmuration.codec(system, groups.get(0));
        boolean found = false;
        long commands = 0;
        boolean typesChanged = false;
        for (Group<?> group : groups) {
            ResultTracker results;
            try {
                results = OfflineReplay.run(system, group, codec);
            } catch (RuntimeException failure) {
                throw new AssertionError("This build cannot replay " + what + ". " + failure.getMessage(), failure);
            }
            if (results != null) {
                found = true;
                commands += results.compared();
                typesChanged |= results.typesChanged();
            }
        }
        if (!found) {
            throw new AssertionError("There is no replica of " + what + ". Check the name and the directory.");
        }
        if (commands == 0) {
            throw new AssertionError("There is nothing to compare for " + what + ". Copy the directory of a node that"
                    + " has applied commands at feature level 6 or higher since its last snapshot.");
        }
        return new Result(commands, typesChanged);
    }
}
