package io.murmuration.tool.recovery;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.BackupInfo;
import io.murmuration.core.model.RestorePoint;
import io.murmuration.core.model.storage.SuccessorRecords;
import io.murmuration.machine.internal.HeldWork;
import io.murmuration.machine.internal.Partitions;
import io.murmuration.persistence.OfflineStorage;
import io.murmuration.sharding.backup.BackupManifest;
import io.murmuration.tool.backup.AdvanceOption;
import io.murmuration.tool.backup.BackupSource;
import io.murmuration.tool.cli.ByteProgress;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.cli.ExitCodes;
import io.murmuration.tool.cli.Output;
import io.murmuration.tool.client.RemoteCommand;
import io.murmuration.tool.data.HoldRecord;
import io.murmuration.tool.data.Resharding;
import io.murmuration.tool.data.TimeRestore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code murmuration restore} command. */
@Command(
        name = "restore",
        description =
                "Creates one node's data directory for a new cluster from backups. Run it for every member, with the"
                        + " same files and options. With --until, it first turns an archive into such a backup.",
        mixinStandardHelpOptions = true)
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class RestoreCommand implements Callable<Integer> {
    static final Pattern SHARDED = Pattern.compile(".+-([0-9]+-of-[0-9]+" + Partitions.SUFFIX + "|placement)");

    @Parameters(
            paramLabel = "BACKUP",
            arity = "1..*",
            description = "The backups: a file for each group, and a directory for each sharded service. With"
                    + " --until, the directory of backup --follow.")
    private List<Path> files;

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            description = "A missing or empty directory. Required without --until.")
    private Path folder;

    @Option(
            names = "--node",
            paramLabel = "NAME",
            description = "The node that will use the directory. Required without --until.")
    private String node;

    @Option(
            names = "--members",
            paramLabel = "LIST",
            description = "The names of the new cluster's voters, separated by commas. Shards are spread over them."
                    + " Required without --until.")
    private String memberList;

    @Option(
            names = "--zones",
            split = ",",
            paramLabel = "NODE=ZONE",
            description = "The members' zones, over which the replicas of each shard are spread.")
    private Map<String, String> zones = new TreeMap<>();

    @Option(
            names = "--fewer-nodes",
            description = "Accepts fewer members than a service's replication factor, such as one. The service adds the"
                    + " other replicas when more nodes join.")
    private boolean fewerNodes;

    @Mixin
    private AdvanceOption advance;

    @Mixin
    private Resharding resharding;

    @Mixin
    private TimeRestore timeRestore;

    @Mixin
    private Output output;

    @Spec
    private CommandSpec spec;

    /** All groups in the backups by name, including those that are restored on other nodes only. */
    private final Map<String, Restored> groups = new TreeMap<>();

    private final List<ServiceRestore> services = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    private record Restored(BackupSource backup, RestorePoint point, boolean alone) {}

    @Override
    public Integer call() {
        if (timeRestore.isRequested()) {
            requireOnlyTimeOptions();
            timeRestore.run(files.get(0), output);
            return ExitCodes.FINE;
        }
        requireMemberOptions();
        try {
            return restore();
        } finally {
            resharding.close();
        }
    }

    private void requireOnlyTimeOptions() {
        for (OptionSpec given : spec.commandLine().getParseResult().matchedOptions()) {
            if (!List.of("--until", "--out", "--timeline", "--json").contains(given.longestName())) {
                throw CommandException.unusable(given.longestName() + " does not go with --until, --out or --timeline."
                        + " First run murmuration restore ARCHIVE --until TIME --out BACKUP once. Then restore that"
                        + " backup for each member, with the other options.");
            }
        }
        if (files.size() > 1) {
            throw CommandException.unusable("--until takes one archive, but there are " + files.size() + " arguments."
                    + " If the time has a space, put it in quotes.");
        }
    }

    private void requireMemberOptions() {
        List<ArgSpec> missing = Stream.of("--data-dir", "--node", "--members")
                .filter(name -> !spec.commandLine().getParseResult().hasMatchedOption(name))
                .<ArgSpec>map(spec::findOption)
                .toList();
        if (!missing.isEmpty()) {
            throw new MissingParameterException(
                    spec.commandLine(),
                    missing,
                    "Missing required option" + (missing.size() > 1 ? "s: " : ": ")
                            + missing.stream()
                                    .map(each ->
                                            "'" + ((OptionSpec) each).longestName() + "=" + each.paramLabel() + "'")
                                    .collect(Collectors.joining(", ")));
        }
    }

    private int restore() {
        List<String> members = members();
        try {
            OfflineStorage.requireEmpty(folder);
            for (Path file : files) {
                HoldRecord.requireLasted(file, warnings::add);
            }
            check(resharding.apply(files.get(0), folder, output::progress), members);
            for (Path file : files.subList(1, files.size())) {
                check(file, members);
            }
        } catch (IOException e) {
            throw CommandException.unusable(e.getMessage() + " Nothing was changed.");
        }
        if (services.isEmpty() && !zones.isEmpty()) {
            throw CommandException.unusable("--zones applies only to the backup of a sharded service. Remove it.");
        }
        try (OfflineStorage storage = OfflineStorage.create(folder, node)) {
            for (Restored group : local()) {
                write(storage, group.backup(), group.point());
            }
            storage.complete();
        } catch (IOException e) {
            throw CommandException.unusable("The restore into " + folder + " has failed (" + e
                    + "). Check the directory's permissions and free space, and run the command again.");
        }
        report(members);
        return ExitCodes.FINE;
    }

    private void check(Path file, List<String> members) throws IOException {
        if (Files.isDirectory(file)) {
            ServiceRestore service = ServiceRestore.check(file, members, zones, fewerNodes, output);
            String layout = service.layout();
            for (int i = 0; i < service.backups().size(); i++) {
                add(service.backups().get(i), service.voters().get(i), layout);
            }
            services.add(service);
        } else if (file.endsWith(BackupManifest.FILE)) {
            throw new IOException(file + " is only a part of a backup. Name its directory.");
        } else {
            output.progress("Checking " + file + " ...");
            add(BackupSource.check(file, new ByteProgress(output::progress)), members, "");
        }
    }

    private void add(BackupSource backup, List<String> voters, String layout) {
        Restored restored = new Restored(backup, backup.restorePoint(voters, advance, layout), layout.isEmpty());
        Restored other = groups.put(backup.info().group(), restored);
        if (other != null) {
            throw CommandException.unusable(other.backup().file() + " and " + backup.file()
                    + " are both backups of group " + backup.info().group() + ". Pass only one of them.");
        }
    }

    private List<Restored> local() {
        return groups.values().stream()
                .filter(group -> group.point().nodes().contains(node))
                .toList();
    }

    private List<String> members() {
        List<String> members = List.of(memberList.strip().split("\\s*,\\s*", -1));
        for (String name : members) {
            if (!RemoteCommand.isGroupName(name)) {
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
        for (String name : zones.keySet()) {
            if (!members.contains(name)) {
                throw CommandException.unusable("--zones names " + name + ", which --members does not list.");
            }
        }
        return members;
    }

    private void write(OfflineStorage storage, BackupSource backup, RestorePoint point) throws IOException {
        BackupInfo info = backup.info();
        String task = "Restoring group " + info.group();
        output.progress(String.format(Locale.ROOT, "%s (%,d bytes) ...", task, info.bytes()));
        ByteProgress progress = new ByteProgress(output::progress);
        long bytes = backup.snapshotBytes();
        OfflineStorage.Content content = out -> backup.copySnapshot(progress.counting(task, bytes, out));
        SuccessorWriter writer = new SuccessorWriter(storage, info.group(), node);
        writer.saveSnapshot(
                point, List.of(), new PreviousSnapshot(info.groupId(), info.index(), bytes, backup.table(), content));
        writer.append(SuccessorRecords.restored(point, writer.self()));
    }

    private void report(List<String> members) {
        ObjectNode result = Output.object()
                .put("dataDir", folder.toAbsolutePath().normalize().toString())
                .put("node", node);
        members.forEach(result.putArray("members")::add);
        ArrayNode written = result.putArray("groups");
        local().forEach(group -> report(group, written.addObject()));
        ArrayNode spread = result.putArray("services");
        services.forEach(service -> report(service, spread.addObject()));
        reportHold(result);
        output.line(
                "Start %s on %s. %s gets a new id and serves once %s restored and started.",
                node,
                folder,
                services.isEmpty() ? "The group" : "Each group",
                !services.isEmpty()
                        ? "its members are all"
                        : members.size() == 1 ? "it is" : String.join(", ", members) + " are all");
        warnings.addAll(resharding.warnings());
        groups.forEach((name, group) -> {
            if (group.alone() && SHARDED.matcher(name).matches()) {
                warnings.add("Group " + name + " is named like a part of a sharded service. Restoring such a group"
                        + " from its own file can lose or repeat commands between shards. Restore the directory that"
                        + " murmuration backup --service writes instead.");
            }
        });
        warnings.forEach(result.putArray("warnings")::add);
        warnings.forEach(warning -> output.progress("Warning: " + warning));
        output.document(result);
    }

    /** Judges all groups, so that every member prints the same advice. */
    private void reportHold(ObjectNode result) {
        List<String> placementGroups = services.stream()
                .map(service -> service.backups()
                        .get(service.manifest().shards())
                        .info()
                        .group())
                .toList();
        List<Set<HeldWork>> holds = groups.values().stream()
                .map(Restored::backup)
                .filter(backup -> !placementGroups.contains(backup.info().group()))
                .map(BackupSource::held)
                .toList();
        boolean held = holds.stream().allMatch(work -> work.containsAll(HeldWork.ALL));
        result.put("held", held);
        if (!held) {
            output.line("If the old cluster ran on after this backup, its timers fire again, and receivers cannot"
                    + " recognize their effects. To review them first, start EVERY node with --hold"
                    + " timers,effects,projections (the setting murmuration.hold).");
        }
        if (holds.stream().anyMatch(work -> !work.isEmpty())) {
            output.line("The backup has a stored hold, so that work waits for murmuration release.");
            output.line("If it is a copy of the backup of murmuration undo, run murmuration check-backup on the"
                    + " original, which says whether you must repeat the undo.");
        }
    }

    private void report(Restored group, ObjectNode json) {
        BackupInfo info = group.backup().info();
        long start = group.point().last().index();
        if (group.alone()) {
            output.line(
                    "Restored group %s as of index %,d, taken %s from %s. Its log continues after index %,d.",
                    info.group(), info.index(), info.taken(), info.groupId(), start);
        }
        json.put("group", info.group())
                .put("predecessor", info.groupId())
                .put("index", info.index())
                .put("taken", info.taken().toString())
                .put("startIndex", start);
        group.point().nodes().forEach(json.putArray("members")::add);
    }

    private void report(ServiceRestore service, ObjectNode json) {
        BackupManifest manifest = service.manifest();
        long replicas = service.voters().subList(0, manifest.shards()).stream()
                .filter(voters -> voters.contains(node))
                .count();
        List<String> placementVoters =
                service.voters().get(manifest.shards()).stream().sorted().toList();
        output.line(
                "Restored %,d of the %,d shards of service %s, taken %s. Its placement group is on %s.",
                replicas, manifest.shards(), manifest.service(), manifest.taken(), String.join(", ", placementVoters));
        if (manifest.partitions().isDeclared()) {
            output.line("It needs a release with %s.", manifest.partitions());
        }
        output.line("The layout is %s. Start the nodes only if it is the same on all of them.", service.layout());
        json.put("service", manifest.service())
                .put("shards", manifest.shards())
                .put("replicas", replicas)
                .put("layout", service.layout());
        BackupManifest.put(json, manifest.partitions());
        placementVoters.forEach(json.putArray("placementVoters")::add);
    }
}
