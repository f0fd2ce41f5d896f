package io.murmuration.tool.backup;

import io.murmuration.BackupInfo;
import io.murmuration.bootstrap.admin.json.GroupDocuments.BackupTaken;
import io.murmuration.bootstrap.admin.json.ServiceDocuments.LocalService;
import io.murmuration.bootstrap.admin.json.ServiceDocuments.ServiceList;
import io.murmuration.data.archive.StandIn;
import io.murmuration.machine.internal.Partitions;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.backup.BackupManifest;
import io.murmuration.tool.cli.ByteProgress;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.cli.ExitCodes;
import io.murmuration.tool.cli.Output;
import io.murmuration.tool.client.NodeClient;
import io.murmuration.tool.client.RemoteCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** A command that takes a backup of a running group or sharded service. */
public abstract class BackupTaker extends RemoteCommand {
    private static final Duration LEASE_MIN = Duration.ofSeconds(1);
    private static final long EXIT_WAIT_SECONDS = 30;

    @Option(
            names = "--service",
            paramLabel = "NAME",
            description = "The sharded service; list all its nodes in --url, or add --discover. Optional if the node"
                    + " runs nothing else.")
    private @Nullable String service;

    @Option(
            names = "--lease",
            paramLabel = "TIME",
            converter = TimeoutConverter.class,
            description = "How long commands between shards stay paused if this command dies. Default: 1m.")
    private Duration lease = Duration.ofMinutes(1);

    @Override
    protected Duration defaultTimeout() {
        return Duration.ofMinutes(30);
    }

    /** Whether the backup is kept, so that it counts for the nodes' metric. */
    boolean keeps() {
        return false;
    }

    void taken(BackupManifest manifest, List<String> warnings) {}

    void taken(BackupInfo info, List<String> warnings) {}

    /** Writes the backup of a group to a file, or that of a service to a directory. */
    protected final void takeInto(Path out) {
        checkService(service);
        if (lease.compareTo(LEASE_MIN) < 0) {
            throw CommandException.unusable("--lease is " + lease.toMillis() + "ms; it must be at least 1s.");
        }
        List<NodeClient> nodes = connection.open();
        try {
            String chosen = chosenService(nodes);
            if (chosen != null) {
                backUpService(nodes, chosen, out);
            } else {
                backUpGroup(nodes, out);
            }

        } catch (IOException e) {
            throw CommandException.unusable(
                    "The backup cannot be written to " + out + " (" + e + "). Check the directory and its disk.");
        }
    }

    /** Like {@link #takeInto}, but of a service only the shard with a partition, which pauses nothing. */
    protected final void takePartitionInto(String partition, Path out) {
        List<NodeClient> nodes = connection.open();
        String chosen = chosenService(nodes);
        if (chosen != null) {
            LocalService found = nodes.stream()
                    .flatMap(node -> services(node).stream())
                    .flatMap(list -> list.services().stream())
                    .filter(each -> each.service().equals(chosen))
                    .findFirst()
                    .orElseThrow(() -> CommandException.unusable("No node in --url runs the service " + chosen + "."));
            if (found.partitionedAt() == null) {
                throw CommandException.unusable("The service " + chosen + " has no partitions. Leave out --partition.");
            }
            int shard = ShardedGroup.of(chosen, StandIn.machine(), ShardSettings.ofShards(found.shards()))
                    .shardOf(partition);
            service = null;
            continueWith(groupsOf(found).get(shard));
        }
        takeInto(out);
    }

    /** The sharded service that the options name or imply, or null for a group. */
    final @Nullable String chosenService(List<NodeClient> nodes) {
        checkService(service);
        return service != null || group().isPresent() ? service : onlyService(nodes);
    }

    /** Returns null if the first node that answers runs no sharded service. */
    private @Nullable String onlyService(List<NodeClient> nodes) {
        for (NodeClient node : nodes) {
            ServiceList list = services(node).orElse(null);
            if (list != null && list.services().isEmpty()) {
                return null;
            } else if (list != null) {
                LocalService first = list.services().get(0);
                Set<String> own = Set.copyOf(groupsOf(first));
                if (list.services().size() == 1
                        && isGroupName(first.service())
                        && statuses(node).value().groups().stream().allMatch(each -> own.contains(each.group()))) {
                    return first.service();
                }
                throw CommandException.unusable(node.url() + " runs more than one service or group. Choose a sharded"
                        + " service (" + String.join(", ", list.names())
                        + ") with --service, or another group with --group.");
            }
        }
        return null;
    }

    /** Empty after a failure, which includes a build without sharding. Later requests report it. */
    private Optional<ServiceList> services(NodeClient node) {
        try {
            return Optional.of(node.get("services", ServiceList.class, statusTimeout()));
        } catch (CommandException failure) {
            return Optional.empty();
        }
    }

    static List<String> groupsOf(LocalService service) {
        int shards = Math.min(service.shards(), ShardedGroup.SHARDS_MAX);
        Character separator = service.partitionedAt();
        return BackupManifest.groupNames(
                service.service(), shards, separator == null ? Partitions.NONE : new Partitions(separator));
    }

    private void backUpService(List<NodeClient> nodes, String name, Path out) throws IOException {
        ServiceBackup backup = new ServiceBackup(this, nodes, name, lease);
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        // On SIGINT and SIGTERM, the JVM waits until the deliveries are resumed and the new files are discarded.
        Thread onExit = new Thread(() -> {
            backup.cancel();
            ended.completeOnTimeout(false, EXIT_WAIT_SECONDS, TimeUnit.SECONDS).join();
        });
        Runtime.getRuntime().addShutdownHook(onExit);
        BackupManifest manifest;
        try {
            manifest = backup.writeTo(out);
        } catch (CommandException failure) {
            throw notWritten(failure);
        } finally {
            ended.complete(true);
            try {
                Runtime.getRuntime().removeShutdownHook(onExit);
            } catch (IllegalStateException _) {
                // The JVM is exiting, and the hook has run.
            }
        }
        taken(manifest, backup.warnings());
    }

    private void backUpGroup(List<NodeClient> nodes, Path out) throws IOException {
        Path file = destination(out);
        // Only its owner can read a temporary file. The exit hook also runs on SIGINT and SIGTERM.
        Path partial = Files.createTempFile(file.getParent(), ".murmuration-backup-", ".partial");
        partial.toFile().deleteOnExit();
        try {
            Target target = locate(nodes);
            BackupInfo info = fetch(target, partial);
            List<String> warnings = new ArrayList<>(warnings(target));
            Path kept = EarlierBackup.keepFile(file, info, partial);
            if (kept != null) {
                warnings.add(EarlierBackup.warning(kept));
            }
            Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
            BackupFiles.forceDirectory(Objects.requireNonNull(file.getParent()));
            if (keeps()) {
                BackupFiles.reportStored(target.node(), List.of(info), output);
            }
            taken(info, warnings);
        } finally {
            Files.deleteIfExists(partial);
        }
    }

    private List<String> warnings(Target target) {
        return services(target.node()).stream()
                .flatMap(list -> list.services().stream())
                .filter(each -> groupsOf(each).contains(target.group()))
                .map(LocalService::service)
                .map(name -> "Group " + target.group() + " is part of the sharded service " + name + ". Backups of"
                        + " single groups are not a consistent cut, so restoring them can lose or repeat commands"
                        + " between shards. Use --service " + name + ".")
                .toList();
    }

    /** Resolves a symbolic link, and refuses a device or pipe, because the rename would replace them. */
    private static Path destination(Path out) throws IOException {
        Path file = Files.exists(out) ? out.toRealPath() : out.toAbsolutePath();
        if (out.toString().equals("-") || (Files.exists(file) && !Files.isRegularFile(file))) {
            throw CommandException.unusable("--out is \"" + out + "\", which is not a regular file. Name a file.");
        }
        if (!Files.isDirectory(Objects.requireNonNull(file.getParent()))) {
            throw CommandException.unusable("The directory " + file.getParent() + " does not exist. Create it first.");
        }
        return file;
    }

    private BackupInfo fetch(Target target, Path partial) throws IOException {
        BackupTaken taken = run(target.node(), target.path("backup"), Output.object(), BackupTaken.class)
                .value();
        long bytes = taken.bytes();
        try {
            return BackupFiles.download(
                    target,
                    taken,
                    partial,
                    timeout().minus(elapsed()),
                    size -> progress(String.format(Locale.ROOT, "Received %,d of %,d bytes.", size, bytes)),
                    new ByteProgress(this::progress));
        } catch (CommandException failure) {
            throw notWritten(failure);
        }
    }

    /** A backup changes nothing, so its outcome is never unknown. */
    private static CommandException notWritten(CommandException failure) {
        return new CommandException(
                failure.exitCode() == ExitCodes.UNKNOWN_OUTCOME ? ExitCodes.PROBLEM : failure.exitCode(),
                failure.code(),
                failure.getMessage() + " No backup was written.");
    }
}
