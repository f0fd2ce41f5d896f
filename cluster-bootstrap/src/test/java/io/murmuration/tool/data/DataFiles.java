package io.murmuration.tool.data;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.murmuration.machine.internal.Partitions;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;

/** Exports, imports and reshards in a test's directory. */
abstract class DataFiles {

    @TempDir
    Path folder;

    private int files;

    static Layout layout(int shards) {
        return new Layout("purses", shards, 3, Partitions.NONE);
    }

    Path next() {
        return folder.resolve("f" + files++);
    }

    Path export(Application application, Path backup) throws IOException {
        Path file = next();
        try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file))) {
            ExportWriter writer = new ExportWriter(application, out);
            new BackupReader(backup, application, line -> {}).readInto(writer);
            writer.end();
        }
        return file;
    }

    /** Its heap is so small that every sort merges many runs. */
    private BackupBuilder builder(Application application, Layout layout) throws IOException {
        return new BackupBuilder(
                application,
                new BackupBuilder.Plan(layout, "seed" + files, folder, 4_000, line -> "line " + line, line -> {}));
    }

    Path importAs(Application application, Path export, Layout layout) throws IOException {
        Path out = next();
        try (BackupBuilder builder = builder(application, layout);
                InputText in = new InputText(export, UTF_8)) {
            new ExportReader(application, in).readInto(builder);
            builder.writeTo(out);
        }
        return out;
    }

    Path move(Application application, Path backup, Layout layout, boolean asJson) throws IOException {
        if (asJson) {
            return importAs(application, export(application, backup), layout);
        }
        Path out = next();
        try (BackupBuilder builder = builder(application, layout)) {
            new BackupReader(backup, application, line -> {}).readInto(builder);
            builder.writeTo(out);
        }
        return out;
    }
}
