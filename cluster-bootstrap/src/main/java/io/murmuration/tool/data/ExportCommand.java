package io.murmuration.tool.data;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.machine.internal.Partitions;
import io.murmuration.tool.backup.BackupTaker;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.cli.ExitCodes;
import io.murmuration.tool.cli.Output;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code murmuration export} command. */
@Command(
        name = "export",
        description = "Writes a running group or sharded service, or a backup, as JSON Lines from one"
                + " consistent cut. The default timeout for taking the cut is 30m.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class ExportCommand extends BackupTaker {
    @Parameters(
            paramLabel = "BACKUP",
            arity = "0..1",
            description = "The backup to export. Without it, one is taken from --url.")
    private @Nullable Path backup;

    @Option(
            names = "--out",
            required = true,
            paramLabel = "FILE",
            description = "The file to write. An existing one is replaced only by a complete export.")
    private Path out;

    @Option(
            names = "--partition",
            paramLabel = "NAME",
            description =
                    "Writes only the data of this partition, such as one tenant's. Such a file cannot be imported.")
    private @Nullable String partition;

    @Mixin
    private DefinitionOptions definition;

    @Override
    public Integer call() {
        return Failures.explained(() -> {
            Path target = Files.isRegularFile(out) ? out.toRealPath() : out;
            if (out.toString().equals("-") || (Files.exists(out) && !Files.isRegularFile(out))) {
                throw CommandException.unusable("--out is \"" + out + "\", which is not a regular file. Name a file.");
            } else if (backup != null && Files.exists(backup) && target.startsWith(backup.toRealPath())) {
                throw CommandException.unusable("--out would overwrite the backup. Name another file.");
            }
            try (Application application = definition.load();
                    Staging staging = Staging.beside(target)) {
                export(application, staging, target);
            }
            return ExitCodes.FINE;
        });
    }

    private void export(Application application, Staging staging, Path target) throws IOException {
        Partitions rule = application.partitions();
        if (partition != null && !rule.isDeclared()) {
            throw CommandException.unusable(
                    "--partition needs a machine with partitions, and that of --definition has none."
                            + " Export all data instead.");
        } else if (partition != null && !rule.ofKey(partition).equals(partition)) {
            throw CommandException.unusable(
                    "--partition contains '" + rule.separator() + "'. Pass only the text before that separator.");
        }
        Path source = backup != null ? backup : staging.directory().resolve("backup");
        if (backup == null) {
            progress("Taking a backup.");
            takeInto(source);
        }
        BackupReader reader = new BackupReader(source, application, output::progress);
        Path written = Staging.newFile(staging.directory().resolve("export"));
        Tally tally;
        PartitionFilter filter;
        try (OutputStream file = new BufferedOutputStream(Files.newOutputStream(written), 64 << 10)) {
            ExportWriter writer = new ExportWriter(application, file, partition);
            tally = new Tally(writer, output::progress);
            filter = partition == null
                    ? null
                    : new PartitionFilter(tally, rule, partition, application::decodeOrNull, application.kinds());
            reader.readInto(filter == null ? tally : filter);
            writer.end();
        }
        application.requireNoRefusal();
        staging.publish(written, target);
        String records = tally.text();
        ObjectNode counts = tally.json();
        if (filter != null && filter.leftOut() > 0) {
            progress("Warning: " + filter.warning());
            records = "left out (" + filter.leftOut() + ")" + (counts.isEmpty() ? "" : ", " + records);
            counts.put("leftOut", filter.leftOut());
        }
        output.line("Wrote %s: %s. Records: %s.", out, reader.layout().describe(), records);
        output.document(Output.object()
                .put("file", out.toString())
                .put("name", reader.layout().name())
                .put("shards", reader.layout().shards())
                .set("records", counts));
    }
}
