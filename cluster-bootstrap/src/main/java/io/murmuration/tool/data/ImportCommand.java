package io.murmuration.tool.data;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.machine.MachineOptions;
import io.murmuration.machine.internal.Partitions;
import io.murmuration.machine.internal.StoredSchema;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.cli.ExitCodes;
import io.murmuration.tool.cli.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code murmuration import} command. */
@Command(
        name = "import",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Builds the backup of a new group or service from an export, or from CSV or JSON"
                + " files with entities and rows. Start from it with restore.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class ImportCommand implements Callable<Integer> {
    @Parameters(
            paramLabel = "[NAME=]FILE",
            arity = "1..*",
            description = "One export, or any number of plain files. NAME is that of a kind or table."
                    + " Without it, a file has entities of the first kind.")
    private List<String> inputs;

    @Option(
            names = "--out",
            required = true,
            paramLabel = "PATH",
            description = "The backup to create, which must not exist.")
    private Path out;

    @Mixin
    private DefinitionOptions definition;

    @Mixin
    private ColumnOptions columns;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "That of the group or service. Default: the definition's, or else the export's.")
    private @Nullable String name;

    @Option(names = "--shards", paramLabel = "N", description = "The number of shards, with the same default.")
    private @Nullable Integer shards;

    @Option(
            names = "--reset-time",
            description =
                    "Sets Meta#time of an export back to when it was taken, after a clock was ahead. Times that folds"
                            + " have stored stay as they are.")
    private boolean resetsTime;

    @Mixin
    private Output output;

    private PlainFiles files;

    @Override
    public Integer call() {
        return Failures.explained(() -> {
            if (Files.exists(out, LinkOption.NOFOLLOW_LINKS) || out.toString().equals("-")) {
                throw CommandException.unusable("--out must name a path that does not exist, but is " + out
                        + ". Delete that, or name another.");
            }
            files = new PlainFiles(inputs, columns);
            try (Application application = definition.load();
                    InputText first = files.open(0);
                    Staging staging = Staging.beside(out)) {
                build(application, first, staging);
            }
            return ExitCodes.FINE;
        });
    }

    private void build(Application application, InputText first, Staging staging) throws IOException {
        ExportReader export =
                files.mayBeExport() && ExportReader.recognizes(first) ? new ExportReader(application, first) : null;
        if (resetsTime && export != null) {
            export.resetTime();
        }
        Layout layout = layoutOf(
                application.layout() != null || export == null ? application.layout() : export.layout(),
                application.partitions());
        Path built = staging.directory().resolve("backup");
        try (BackupBuilder builder = new BackupBuilder(
                application,
                new BackupBuilder.Plan(
                        layout,
                        UUID.randomUUID().toString(),
                        staging.directory(),
                        BackupBuilder.HEAP_BYTES,
                        files::describe,
                        output::progress))) {
            Tally tally = new Tally(builder, output::progress);
            if (export != null) {
                export.readInto(tally);
            } else {
                readPlain(application, layout, first, tally);
            }
            List<String> warnings = new ArrayList<>(files.warnings());
            int before = (export == null ? layout : export.layout()).groups();
            if (before != layout.groups()) {
                warnings.add("The number of shards changes from " + before + " to " + layout.groups()
                        + ". To keep it, pass --shards " + before + ".");
            }
            if (!builder.keepsFeed()) {
                tally.omitFeed();
            }
            warnings.addAll(builder.writeTo(built));
            application.requireNoRefusal();
            staging.publish(built, out);
            report(layout, tally, warnings);
        }
    }

    private Layout layoutOf(@Nullable Layout known, Partitions partitions) {
        if (known == null && name == null) {
            throw CommandException.unusable(
                    "A StateMachine has no name. Name a ShardedGroup or Group in --definition, or pass"
                            + " --name, and for a service --shards.");
        }
        Layout base = known != null ? known : Layout.ofGroup(Objects.requireNonNull(name));
        return new Layout(
                name != null ? name : base.name(),
                shards != null ? Layout.requireShards(shards) : base.shards(),
                base.replicationFactor(),
                partitions);
    }

    private void readPlain(Application application, Layout layout, InputText first, Item.Sink sink) throws IOException {
        MachineOptions options = application.machine.options();
        Item.Shard start = Item.Shard.empty(options.version());
        // Unlike an export's values, these have no version, so a node must have the same migrations as this tool.
        StoredSchema schema = application.schema(options.version()).asImported();
        sink.begin(new Item.Cut(layout, Instant.now(), Collections.nCopies(layout.groups(), start), schema));
        files.readInto(application, first, sink);
    }

    private void report(Layout layout, Tally tally, List<String> warnings) {
        output.line("Wrote %s: %s. Records: %s.", out, layout.describe(), tally.text());
        output.line("On each member, run: murmuration restore %s --data-dir DIR --node NAME --members LIST", out);
        ObjectNode result = Output.object()
                .put("backup", out.toString())
                .put("name", layout.name())
                .put("shards", layout.shards())
                .set("records", tally.json());
        warnings.forEach(result.putArray("warnings")::add);
        warnings.forEach(warning -> output.progress("Warning: " + warning));
        output.document(result);
    }
}
