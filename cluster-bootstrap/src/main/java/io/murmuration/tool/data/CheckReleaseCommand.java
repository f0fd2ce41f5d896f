package io.murmuration.tool.data;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.Group;
import io.murmuration.actor.format.BackupFormat;
import io.murmuration.actor.group.DirectoryReplay;
import io.murmuration.data.release.ReleaseCheck;
import io.murmuration.data.release.ReleaseReport;
import io.murmuration.data.release.Rollback;
import io.murmuration.data.release.Verdict;
import io.murmuration.sharding.backup.BackupManifest;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.cli.ExitCodes;
import io.murmuration.tool.cli.Output;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code murmuration check-release} command. */
@Command(
        name = "check-release",
        mixinStandardHelpOptions = true,
        description = "Compares a build of the application with a backup. Prints each difference as safe, needing a"
                + " step, or breaking.",
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:all differences are safe",
            "1:a difference is breaking",
            "2:usage error, or unusable input",
            "6:none is breaking, but the deployment needs a step"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class CheckReleaseCommand implements Callable<Integer> {

    @Parameters(paramLabel = "BACKUP", description = "The file of a group, or the directory of a sharded service.")
    private Path backup;

    @Option(
            names = "--replay",
            paramLabel = "DIR",
            description = "Also replay the log in this data directory of a stopped node, to find changed folds.")
    private @Nullable Path replay;

    @Mixin
    private DefinitionOptions definition;

    @Mixin
    private Output output;

    @Override
    public Integer call() {
        return Failures.explained(() -> {
            ReleaseReport report;
            try (Application application = definition.load()) {
                report = check(application, backup, replay, output::progress);
            }
            return print(report);
        });
    }

    static ReleaseReport check(Application application, Path backup, @Nullable Path replay, Consumer<String> progress)
            throws IOException {
        BackupManifest manifest = Files.isDirectory(backup) ? BackupManifest.read(backup) : null;
        Layout stored = manifest != null
                ? Layout.of(manifest)
                : Layout.ofGroup(BackupFormat.read(backup, OutputStream.nullOutputStream())
                        .group());
        Layout declared = Objects.requireNonNullElse(application.layout(), stored);
        ReleaseReport report = new ReleaseReport();
        if (declared.isSharded() != stored.isSharded()) {
            report.add(
                    Verdict.BREAKING,
                    "The backup is of the " + stored.describe() + ", but this release defines the "
                            + declared.describe()
                            + ". Undo that, or move the data with murmuration export and import.");
            if (application.needsOneGroup()) {
                report.skipped("A machine with calls but no partitions cannot read shards, so no data was compared.");
                return report;
            }
        } else if (manifest != null) {
            Optional.ofNullable(manifest.mismatch(application.service(declared)))
                    .ifPresent(why -> report.add(Verdict.BREAKING, why));
        }
        List<Group<?>> groups = application.groups(stored);
        ReleaseCheck check = new ReleaseCheck(groups.get(0).machine(), application.codecOf(stored), report);
        for (Path file : manifest == null ? List.of(backup) : manifest.shardFiles(backup)) {
            progress.accept("Checking " + file + " ...");
            check.compare(file, manifest == null ? declared.name() : null);
        }
        if (replay == null) {
            report.skipped("A backup has no log, so changed folds were not looked for. Pass --replay for that.");
        } else {
            DirectoryReplay replayed = DirectoryReplay.run(replay, groups, application.loader, application.settings());
            add(replayed, stored.describe() + " in " + replay, report);
            if (replayed.failure() == null) {
                report.skipped("Commands before the newest snapshot. The replay has compared " + replayed.commands()
                        + " after it.");
            }
        }
        return report;
    }

    private static void add(DirectoryReplay replayed, String what, ReleaseReport report) {
        RuntimeException failure = replayed.failure();
        if (failure != null) {
            report.add(Verdict.BREAKING, "This release cannot replay the " + what + ". " + failure.getMessage());
        } else if (replayed.commands() == 0) {
            throw CommandException.unusable(replayed.whyEmpty("the " + what));
        } else if (replayed.typesChanged()) {
            report.skipped("The replay did not compare the values whose types have changed.");
        }
        if (!replayed.differences().isEmpty()) {
            report.addReversible(Verdict.STEP, replayed.whatDiffers());
        }
    }

    private int print(ReleaseReport report) {
        ObjectNode result = Output.object().put("verdict", nameOf(report.worst()));
        ArrayNode differences = result.putArray("differences");
        for (ReleaseReport.Line line : report.lines()) {
            output.line("%s", line);
            differences.addObject().put("verdict", nameOf(line.verdict())).put("message", line.message());
        }
        report.unchecked().forEach(sentence -> output.line("not checked: %s", sentence));
        report.unchecked().forEach(result.putArray("unchecked")::add);
        Rollback rollback = report.rollback();
        output.line("%s", rollback);
        ObjectNode outlook = result.putObject("rollback")
                .put("verdict", rollback.outlook().name().toLowerCase(Locale.ROOT));
        rollback.reasons().forEach(outlook.putArray("reasons")::add);
        output.line(
                "Differences: %,d. Verdict: %s.",
                differences.size(), report.worst().label());
        output.document(result);
        return switch (report.worst()) {
            case BREAKING -> ExitCodes.PROBLEM;
            case STEP -> ExitCodes.STEP_NEEDED;
            case SAFE -> ExitCodes.FINE;
        };
    }

    private static String nameOf(Verdict verdict) {
        return verdict.name().toLowerCase(Locale.ROOT);
    }
}
