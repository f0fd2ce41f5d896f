package io.murmuration.tool.backup;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.BackupInfo;
import io.murmuration.core.model.table.TablePrefix;
import io.murmuration.data.archive.Archive;
import io.murmuration.sharding.backup.BackupManifest;
import io.murmuration.tool.cli.ByteProgress;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.cli.ExitCodes;
import io.murmuration.tool.cli.Output;
import io.murmuration.tool.data.HoldRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The {@code murmuration check-backup} command. */
@Command(
        name = "check-backup",
        description = "Reads backups completely and checks them as restore does, without writing anything. For an"
                + " archive, prints the times that it can restore. Exits with 1 unless all are intact.",
        mixinStandardHelpOptions = true)
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class CheckBackupCommand implements Callable<Integer> {
    @Parameters(
            paramLabel = "BACKUP",
            arity = "1..*",
            description = "The file of a group, the directory of a sharded service, or that of backup --follow.")
    private List<Path> paths;

    @Mixin
    private Output output;

    private final ByteProgress progress = new ByteProgress(line -> output.progress(line));

    @Override
    public Integer call() {
        for (Path path : paths) {
            if (!Files.isReadable(path)) {
                throw CommandException.unusable(path + " does not exist, or this user may not read it.");
            } else if (path.endsWith(BackupManifest.FILE)) {
                throw CommandException.unusable(path + " is only a part of a backup. Name its directory.");
            }
        }
        ObjectNode result = Output.object();
        ArrayNode backups = result.putArray("backups");
        boolean intact = true;
        for (Path path : paths) {
            intact &= check(path, backups.addObject().put("path", path.toString()));
        }
        output.document(result.put("intact", intact));
        return intact ? ExitCodes.FINE : ExitCodes.PROBLEM;
    }

    private boolean check(Path path, ObjectNode json) {
        List<String> problems = new ArrayList<>();
        try {
            if (Archive.isArchive(path)) {
                return ArchiveCheck.run(path, json, output);
            }
            String content = Files.isDirectory(path) ? checkService(path, json, problems) : checkGroup(path, json);
            HoldRecord.requireLasted(path, warning -> {
                output.progress("Warning: " + warning);
                json.withArray("warnings").add(warning);
            });
            output.line("%s is %s: %s.", path, problems.isEmpty() ? "intact" : "not usable", content);
        } catch (IOException unusable) {
            problems.add(String.valueOf(unusable.getMessage()));
            output.line("%s is not usable.", path);
        }
        problems.forEach(problem -> output.line("  %s", problem));
        problems.forEach(json.put("intact", problems.isEmpty()).putArray("problems")::add);
        return problems.isEmpty();
    }

    private String checkGroup(Path file, ObjectNode json) throws IOException {
        BackupSource backup = BackupSource.check(file, progress);
        BackupInfo info = backup.info();
        BackupManifest.put(json, info);
        TablePrefix table = backup.table();
        if (table == null) {
            return BackupSource.describe(info);
        }
        json.put("entities", table.rows());
        return String.format(Locale.ROOT, "%s, %,d entities", BackupSource.describe(info), table.rows());
    }

    /** Goes on after a bad file, so that one run names all that must be copied again. */
    private String checkService(Path directory, ObjectNode json, List<String> problems) throws IOException {
        BackupManifest manifest = BackupManifest.read(directory);
        for (BackupInfo listed : manifest.groups()) {
            try {
                var _ = BackupSource.checkListed(directory, manifest, listed, progress);
            } catch (IOException unusable) {
                problems.add(String.valueOf(unusable.getMessage()));
            }
        }
        json.put("service", manifest.service())
                .put("shards", manifest.shards())
                .put("taken", manifest.taken().toString())
                .put("bytes", manifest.bytes());
        BackupManifest.put(json, manifest.partitions());
        return String.format(
                Locale.ROOT, "%s, taken %s, %,d bytes", manifest.describe(), manifest.taken(), manifest.bytes());
    }
}
