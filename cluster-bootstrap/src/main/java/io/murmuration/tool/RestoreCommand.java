package io.murmuration.tool;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.BackupInfo;
import io.murmuration.core.model.RestorePoint;
import io.murmuration.core.model.SuccessorRecords;
import io.murmuration.persistence.OfflineStorage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code murmuration restore} command. */
@Command(
        name = "restore",
        description =
                "Creates one node's data directory for a new cluster from backups. Run it for every member, with the"
                        + " same files and options.",
        mixinStandardHelpOptions = true)
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class RestoreCommand implements Callable<Integer> {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-]{1,64}");

    @Parameters(paramLabel = "FILE", arity = "1..*", description = "The backups, one for each group.")
    private List<Path> files;

    @Option(names = "--data-dir", required = true, paramLabel = "DIR", description = "A missing or empty directory.")
    private Path folder;

    @Option(
            names = "--node",
            required = true,
            paramLabel = "NAME",
            description = "The node that will use the directory.")
    private String node;

    @Option(
            names = "--members",
            required = true,
            paramLabel = "LIST",
            description = "The names of the new cluster's voters, separated by commas.")
    private String memberList;

    @Mixin
    private AdvanceOption advance;

    @Mixin
    private Output output;

    @Override
    public Integer call() {
        List<String> members = members();
        Map<String, BackupSource> backups = new TreeMap<>();
        Map<String, RestorePoint> points = new TreeMap<>();
        try {
            OfflineStorage.requireEmpty(folder);
            for (Path file : files) {
                BackupSource backup = BackupSource.check(file, output);
                BackupSource other = backups.put(backup.info().group(), backup);
                if (other != null) {
                    throw CommandException.unusable(other.file() + " and " + file + " are both backups of group "
                            + backup.info().group() + ". Pass only one of them.");
                }
                points.put(backup.info().group(), backup.restorePoint(members, advance));
            }
        } catch (IOException e) {
            throw CommandException.unusable(e.getMessage() + " Nothing was changed.");
        }
        try (OfflineStorage storage = OfflineStorage.create(folder, node)) {
            for (BackupSource backup : backups.values()) {
                write(
                        storage,
                        backup,
                        Objects.requireNonNull(points.get(backup.info().group())));
            }
            storage.complete();
        } catch (IOException e) {
            throw CommandException.unusable("The restore into " + folder + " has failed (" + e
                    + "). Check the directory's permissions and free space, and run the command again.");
        }
        report(backups, points, members);
        return ExitCodes.FINE;
    }

    private List<String> members() {
        List<String> members = List.of(memberList.strip().split("\\s*,\\s*", -1));
        for (String name : members) {
            if (!NAME.matcher(name).matches()) {
                throw CommandException.unusable(
                        "--members has the invalid name \"" + name + "\". List node names without"
                                + " addresses, such as n1,n2,n3, each of 1 to 64 letters, digits, hyphens and"
                                + " underscores.");
            }
            if (members.indexOf(name) != members.lastIndexOf(name)) {
                throw CommandException.unusable("--members lists " + name + " twice.");
            }
        }
        if (!members.contains(node)) {
            throw CommandException.unusable("--members " + memberList + " does not list --node " + node
                    + ". A node that is added later needs no restore: it starts with an empty directory.");
        }
        return members;
    }

    private void write(OfflineStorage storage, BackupSource backup, RestorePoint point) throws IOException {
        output.progress(String.format(
                Locale.ROOT,
                "Restoring group %s (%,d bytes) ...",
                backup.info().group(),
                backup.info().bytes()));
        SuccessorWriter writer = new SuccessorWriter(storage, backup.info().group(), node);
        writer.saveSnapshot(point, List.of(), backup.snapshotBytes(), backup::copySnapshot);
        writer.append(SuccessorRecords.restored(point, writer.self()));
    }

    private void report(Map<String, BackupSource> backups, Map<String, RestorePoint> points, List<String> members) {
        ObjectNode result = Output.object()
                .put("dataDir", folder.toAbsolutePath().normalize().toString())
                .put("node", node);
        members.forEach(result.putArray("members")::add);
        ArrayNode groups = result.putArray("groups");
        backups.forEach((group, backup) -> {
            BackupInfo info = backup.info();
            long start = Objects.requireNonNull(points.get(group)).last().index();
            output.line(
                    "Restored group %s as of index %,d, taken %s from %s. Its log continues after index %,d.",
                    group, info.index(), info.taken(), info.groupId(), start);
            groups.addObject()
                    .put("group", group)
                    .put("predecessor", info.groupId())
                    .put("index", info.index())
                    .put("taken", info.taken().toString())
                    .put("startIndex", start);
        });
        output.line(
                "Start %s on %s. The group gets a new id and serves once %s restored and started.",
                node, folder, members.size() == 1 ? "it is" : String.join(", ", members) + " are all");
        output.document(result);
    }
}
