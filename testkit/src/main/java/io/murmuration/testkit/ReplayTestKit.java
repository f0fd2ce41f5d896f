package io.murmuration.testkit;

import io.murmuration.Group;
import io.murmuration.actor.group.DirectoryReplay;
import io.murmuration.data.release.ReleaseCheck;
import io.murmuration.data.release.ReleaseReport;
import io.murmuration.data.release.Verdict;
import io.murmuration.machine.StateMachine;
import io.murmuration.persistence.StorageException;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.backup.BackupManifest;
import io.murmuration.sharding.shard.ShardGroups;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * Checks that this build reads a node's data directory and replays it with the results that the node has stored. It
 * works on a temporary copy, opens no port and calls no effect handler. Aliases, migrations and serializers come from
 * the {@code application.conf} on the class path. It can also compare this build with a backup.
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
     * Replays the entries after a group's newest snapshot. If the log has a command's result, the command is folded on
     * the logged state, and only the final values, the reply and the net actions are compared.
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

    /**
     * Compares this build with a backup, as {@code murmuration check-release} does, and logs each difference.
     *
     * @param backup the backup file of a group that runs an earlier release
     * @param group the group as this build defines it
     * @return the steps that the deployment needs, each with its cause; empty if all differences are safe
     * @throws AssertionError if a difference is breaking; the message lists all of them
     * @throws UncheckedIOException if the backup is missing or corrupt
     */
    public static List<String> checkRelease(Path backup, Group<?> group) {
        ReleaseCheck check = checkOf(group.machine());
        try {
            check.compare(backup, group.name());
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
        return stepsOf(check.report(), backup);
    }

    /**
     * Compares this build with all shards in the backup of a service, and logs each difference.
     *
     * @param backup the backup directory of a service that runs an earlier release
     * @param service the service as this build defines it
     * @return the steps that the deployment needs, each with its cause; empty if all differences are safe
     * @throws AssertionError if a difference is breaking; the message lists all of them
     * @throws UncheckedIOException if the backup is missing or corrupt
     */
    public static List<String> checkRelease(Path backup, ShardedGroup<?> service) {
        ReleaseCheck check = checkOf(ShardGroups.machinesOf(service).apply(0));
        try {
            BackupManifest manifest = BackupManifest.read(backup);
            Optional.ofNullable(manifest.mismatch(service))
                    .ifPresent(why -> check.report().add(Verdict.BREAKING, why));
            for (Path file : manifest.shardFiles(backup)) {
                check.compare(file, null);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
        return stepsOf(check.report(), backup);
    }

    private static ReleaseCheck checkOf(StateMachine<?> machine) {
        return new ReleaseCheck(machine, ProductionCodec.of(machine), new ReleaseReport());
    }

    private static List<String> stepsOf(ReleaseReport report, Path backup) {
        String text = Stream.of(report.lines(), report.unchecked(), List.of(report.rollback()))
                .flatMap(List::stream)
                .map(line -> "\n" + line)
                .collect(Collectors.joining());
        if (report.worst() == Verdict.BREAKING) {
            throw new AssertionError("This build must not be deployed on the data of " + backup + "." + text);
        }
        LoggerFactory.getLogger(ReplayTestKit.class).info("This build can serve the data of {}.{}", backup, text);
        return report.lines().stream()
                .filter(line -> line.verdict() == Verdict.STEP)
                .map(ReleaseReport.Line::message)
                .toList();
    }

    private static Result check(Path directory, String name, List<Group<?>> groups) {
        String what = "\"" + name + "\" in " + directory;
        DirectoryReplay replay = DirectoryReplay.run(
                directory, groups, Thread.currentThread().getContextClassLoader(), ProductionCodec.localSettings());
        RuntimeException failure = replay.failure();
        if (failure != null) {
            throw new AssertionError("This build cannot replay " + what + ". " + failure.getMessage(), failure);
        }
        if (!replay.differences().isEmpty()) {
            throw new AssertionError("This build changes the behavior of " + what + ". " + replay.whatDiffers());
        }
        if (replay.commands() == 0) {
            throw new AssertionError(replay.whyEmpty(what));
        }
        return new Result(replay.commands(), replay.typesChanged());
    }
}
