package io.murmuration.tool.backup;

import io.murmuration.BackupInfo;
import io.murmuration.bootstrap.admin.json.ServiceDocuments.ServicePlacement;
import io.murmuration.sharding.backup.BackupManifest;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.client.NodeClient;
import io.murmuration.tool.client.NodeClient.Response;
import io.murmuration.tool.client.RemoteCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Backs up a sharded service as a consistent cut: it pauses the commands between shards, downloads every shard,
 * resumes, and keeps the files only if no shard's pause was interrupted.
 */
final class ServiceBackup {
    private static final int DOWNLOADS_MAX = 8;
    private static final long POLL_MILLIS = 100;

    private final BackupTaker command;
    private final List<NodeClient> nodes;
    private final String service;
    private final Duration lease;
    private final List<String> warnings = new ArrayList<>();
    private volatile boolean canceled;

    ServiceBackup(BackupTaker command, List<NodeClient> nodes, String service, Duration lease) {
        this.command = command;
        this.nodes = nodes;
        this.service = service;
        this.lease = lease;
    }

    /** Makes {@link #writeTo} resume the deliveries and fail. May be called from any thread. */
    void cancel() {
        canceled = true;
    }

    BackupManifest writeTo(Path out) throws IOException {
        Response<ServicePlacement> described = RemoteCommand.firstAnswer(nodes, this::describe);
        int shards = described.value().shards().size();
        List<String> groups =
                BackupManifest.groupNames(service, shards, described.value().partitions());
        try (BackupDirectory directory = BackupDirectory.open(out, service)) {
            ReplicaDownloads downloads = new ReplicaDownloads(nodes, groups, this::remaining);
            requireCovered(downloads, described.value(), groups);
            // The map is not part of the cut, because a restore uses only its identity.
            BackupInfo map = downloads.download(groups.get(shards), directory);
            PauseLease pause = new PauseLease(described.node(), nodes, service, lease);
            List<BackupInfo> infos;
            try {
                command.progress("Pausing the commands between the shards of " + service + ".");
                pause.pause(this::requireRunning);
                infos = downloadAll(groups.subList(0, shards), downloads, directory, pause);
            } catch (CommandException failure) {
                throw failure.withMessage(failure.getMessage() + pause.abandon());
            } catch (IOException | RuntimeException failure) {
                var _ = pause.abandon();
                throw failure;
            }
            pause.resumeUnbroken();
            infos.add(map);
            BackupManifest manifest = new BackupManifest(
                    directory.id(), service, described.value().replicationFactor(), infos);
            directory.keepEarlier(manifest).map(EarlierBackup::warning).ifPresent(warnings::add);
            directory.complete(manifest);
            if (command.keeps()) {
                downloads.reportStored(infos, command.output);
            }
            return manifest;
        }
    }

    List<String> warnings() {
        return warnings;
    }

    private Response<ServicePlacement> describe(NodeClient node) {
        var response = node.read(node.get("services/" + service, RemoteCommand.STATUS_TIMEOUT), ServicePlacement.class);
        List<ServicePlacement.Shard> shards = response.value().shards();
        if (shards.isEmpty() || shards.stream().anyMatch(shard -> shard.voters().isEmpty())) {
            throw CommandException.problem(
                    "unavailable",
                    "Not all shards of " + service + " have started. See murmuration shards, and retry.");
        }
        return response;
    }

    /** Fails before anything is paused. */
    private static void requireCovered(ReplicaDownloads downloads, ServicePlacement placement, List<String> groups) {
        for (int i = 0; i < groups.size(); i++) {
            if (!downloads.covers(groups.get(i))) {
                List<String> voters = i == groups.size() - 1
                        ? placement.placementVoters()
                        : placement.shards().get(i).voters();
                throw CommandException.unknown(
                        "unknown_group",
                        "Group " + groups.get(i) + " has its replicas on " + RemoteCommand.names(voters)
                                + ", and none of them answers at a known URL." + downloads.failures()
                                + " List all nodes in --url, separated by commas, or add --discover.");
            }
        }
    }

    /** Other threads download, so that this one can renew the lease however long a shard takes. */
    private List<BackupInfo> downloadAll(
            List<String> groups, ReplicaDownloads downloads, BackupDirectory directory, PauseLease pause)
            throws IOException {
        ExecutorService pool = Executors.newFixedThreadPool(Math.min(nodes.size(), DOWNLOADS_MAX));
        try {
            CompletionService<BackupInfo> results = new ExecutorCompletionService<>(pool);
            for (String group : groups) {
                var _ = results.submit(() -> downloads.download(group, directory));
            }
            Map<String, BackupInfo> done = new HashMap<>();
            while (done.size() < groups.size()) {
                Future<BackupInfo> result = results.poll(POLL_MILLIS, TimeUnit.MILLISECONDS);
                if (result != null) {
                    done.put(result.get().group(), result.get());
                }
                requireRunning();
                pause.renewIfDue(this::requireRunning);
                command.progress(String.format(
                        Locale.ROOT,
                        "Received %,d of %,d shards, %,d bytes.",
                        done.size(),
                        groups.size(),
                        downloads.receivedBytes()));
            }
            return new ArrayList<>(groups.stream().map(done::get).toList());
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof CommandException failure) {
                throw failure;
            }
            throw failed.getCause() instanceof IOException local ? local : new IOException(failed.getCause());
        } catch (InterruptedException e) {
            throw interrupted();
        } finally {
            stop(pool);
        }
    }

    /** Waits, so that no download creates a file while the others are being discarded. */
    private void stop(ExecutorService pool) {
        pool.shutdownNow();
        try {
            var _ = pool.awaitTermination(RemoteCommand.STATUS_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            cancel();
        }
    }

    private void requireRunning() {
        if (canceled) {
            throw interrupted();
        } else if (remaining().isNegative()) {
            throw CommandException.problem(
                    "timeout",
                    "The backup has not finished within " + command.timeout().toSeconds() + " s. Check the shards with"
                            + " murmuration shards, or pass a longer --timeout.");
        }
    }

    private static CommandException interrupted() {
        return CommandException.problem("interrupted", "The command was interrupted.");
    }

    private Duration remaining() {
        return command.timeout().minus(command.elapsed());
    }
}
