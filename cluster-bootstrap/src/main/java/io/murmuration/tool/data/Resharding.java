package io.murmuration.tool.data;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.murmuration.tool.cli.CommandException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The options and the work of {@code restore --shards}. Every node builds the same temporary backup, and restores its
 * share.
 */
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class Resharding implements AutoCloseable {
    @Option(
            names = "--shards",
            paramLabel = "N",
            description = "Restore the first backup, which must have entities, as a service with this many"
                    + " shards. Needs --definition.")
    private @Nullable Integer shards;

    @Option(
            names = "--temp-dir",
            paramLabel = "DIR",
            description = "With --shards, a directory with room for twice the backup. Default: java.io.tmpdir.")
    private Path scratch = Path.of(System.getProperty("java.io.tmpdir"));

    @Mixin
    private DefinitionOptions definition;

    private @Nullable Staging staging;
    private List<String> warnings = List.of();

    /** Returns the backup to restore into a data directory in place of this one. It exists until {@link #close}. */
    public Path apply(Path backup, Path folder, Consumer<String> progress) {
        if (shards == null) {
            if (definition.isGiven()) {
                throw CommandException.unusable("--definition applies only with --shards. Add that, or remove it."
                        + " To change only the partition rule, pass the current number of shards.");
            }
            return backup;
        }
        int count = Layout.requireShards(shards);
        return Failures.explained(() -> {
            try (Application application = definition.load()) {
                BackupReader reader = new BackupReader(backup, application, progress);
                Layout declared = application.layout();
                Layout base = declared != null && declared.isSharded() ? declared : reader.layout();
                Layout layout = new Layout(base.name(), count, base.replicationFactor(), application.partitions());
                staging = Staging.beside(scratch.resolve("murmuration-"
                        + UUID.nameUUIDFromBytes(
                                folder.toAbsolutePath().toString().getBytes(UTF_8))));
                Path directory = staging.directory();
                try (BackupBuilder builder = new BackupBuilder(
                        application,
                        new BackupBuilder.Plan(
                                layout,
                                reader.identity(),
                                directory,
                                BackupBuilder.HEAP_BYTES,
                                origin -> backup.toString(),
                                progress))) {
                    reader.readInto(new Tally(builder, progress));
                    builder.continues(reader.forks());
                    warnings = builder.writeTo(directory.resolve("backup"));
                }
                return directory.resolve("backup");
            }
        });
    }

    public List<String> warnings() {
        return warnings;
    }

    @Override
    public void close() {
        if (staging != null) {
            staging.close();
        }
    }
}
