package io.murmuration.tool.recovery;

import io.murmuration.BackupInfo;
import io.murmuration.sharding.backup.BackupManifest;
import io.murmuration.sharding.plan.NodeInfo;
import io.murmuration.sharding.plan.Planner;
import io.murmuration.tool.backup.BackupSource;
import io.murmuration.tool.cli.ByteProgress;
import io.murmuration.tool.cli.Output;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;

/**
 * A sharded service's backup whose files match its manifest, and the members on which each of its groups is restored.
 *
 * @param backups the files, in the order of the manifest
 * @param voters the initial members of each of them
 */
record ServiceRestore(BackupManifest manifest, List<BackupSource> backups, List<List<String>> voters) {
    private static final int PLACEMENT_VOTERS = 3;

    /** Reads all files, including those of other nodes, so that a bad backup is refused on every node alike. */
    static ServiceRestore check(
            Path directory, List<String> members, Map<String, String> zones, boolean fewerNodes, Output output)
            throws IOException {
        BackupManifest manifest = BackupManifest.read(directory);
        int factor = manifest.replicationFactor();
        if (members.size() < factor && !fewerNodes) {
            throw new IOException("The service " + manifest.service() + " has the replication factor " + factor
                    + ", but --members lists " + members.size() + ". List at least " + factor
                    + " nodes, or pass --fewer-nodes to start with less redundancy.");
        }
        output.progress(String.format(
                Locale.ROOT, "Checking %,d files in %s ...", manifest.groups().size(), directory));
        ByteProgress progress = new ByteProgress(output::progress);
        List<BackupSource> backups = new ArrayList<>();
        for (BackupInfo listed : manifest.groups()) {
            backups.add(BackupSource.checkListed(directory, manifest, listed, progress));
        }
        List<NodeInfo> nodes = members.stream()
                .map(name -> new NodeInfo(name, zones.getOrDefault(name, ""), NodeInfo.Availability.UP, false))
                .toList();
        List<List<String>> voters = new ArrayList<>(Planner.initial(manifest.shards(), factor, nodes));
        voters.addAll(Planner.initial(1, Math.max(PLACEMENT_VOTERS, factor), nodes));
        return new ServiceRestore(manifest, backups, voters);
    }

    /**
     * A digest of the backup and of all groups' members. Nodes on which it differs do not bootstrap a group together.
     */
    String layout() {
        byte[] facts = (manifest.id() + " " + voters).getBytes(StandardCharsets.UTF_8);
        return UUID.nameUUIDFromBytes(facts).toString().substring(0, 8);
    }
}
