package io.murmuration.tool;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.Backup;
import io.murmuration.BackupInfo;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code murmuration backup} command. */
@Command(
        name = "backup",
        description = "Writes a consistent backup of a running group to a file. The default timeout is 30m.")
final class BackupCommand extends RemoteCommand {
    @Option(
            names = "--out",
            required = true,
            paramLabel = "FILE",
            description = "The file to write. An existing one is replaced only by a complete, verified backup.")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private Path out;

    @Override
    Duration defaultTimeout() {
        return Duration.ofMinutes(30);
    }

    @Override
    public Integer call() {
        List<NodeClient> nodes = connection.open();
        try {
            Path file = destination();
            // Only its owner can read a temporary file. The exit hook also runs on SIGINT and SIGTERM.
            Path partial = Files.createTempFile(file.getParent(), ".murmuration-backup-", ".partial");
            partial.toFile().deleteOnExit();
            try {
                BackupInfo info = fetch(locate(nodes), partial);
                force(partial);
                Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
                forceDirectory(Objects.requireNonNull(file.getParent()));
                print(info);
                return ExitCodes.FINE;
            } finally {
                Files.deleteIfExists(partial);
            }
        } catch (IOException e) {
            throw CommandException.unusable(
                    "The backup cannot be written to " + out + " (" + e + "). Check the directory and its disk.");
        }
    }

    /** Resolves a symbolic link, and refuses a device or pipe, because the rename would replace them. */
    private Path destination() throws IOException {
        Path file = Files.exists(out) ? out.toRealPath() : out.toAbsolutePath();
        if (out.toString().equals("-") || (Files.exists(file) && !Files.isRegularFile(file))) {
            throw CommandException.unusable("--out is \"" + out + "\", which is not a regular file. Name a file.");
        }
        if (!Files.isDirectory(Objects.requireNonNull(file.getParent()))) {
            throw CommandException.unusable("The directory " + file.getParent() + " does not exist. Create it first.");
        }
        return file;
    }

    private BackupInfo fetch(Target target, Path partial) throws IOException {
        ObjectNode taken = run(target.node(), target.path("backup"), Output.object());
        long bytes = taken.path("bytes").asLong();
        try {
            target.node()
                    .download(
                            "backups/" + id(target.node(), taken, "backup"),
                            partial,
                            timeout().minus(elapsed()),
                            size -> progress(String.format(Locale.ROOT, "Received %,d of %,d bytes.", size, bytes)));
        } catch (CommandException failure) {
            long free = Files.getFileStore(partial).getUsableSpace();
            if (free < bytes - Files.size(partial)) {
                throw new IOException("it has " + bytes + " bytes, and the disk is too full", failure);
            }
            throw new CommandException(
                    failure.exitCode(), failure.code(), failure.getMessage() + " No backup was written.");
        }
        try {
            BackupInfo info = Backup.check(partial);
            if (!info.group().equals(target.group())
                    || info.index() != taken.path("index").asLong()) {
                throw new IOException("It is not the backup that was requested.");
            }
            return info;
        } catch (IOException corrupt) {
            throw new CommandException(
                    ExitCodes.PROBLEM,
                    "corrupt",
                    "The download is not a valid backup, so " + out + " was not written. " + corrupt.getMessage());
        }
    }

    private static void force(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.WRITE)) {
            channel.force(true);
        }
    }

    /** Windows cannot open a directory. */
    private static void forceDirectory(Path directory) throws IOException {
        if (directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            try (FileChannel channel = FileChannel.open(directory)) {
                channel.force(true);
            }
        }
    }

    private void print(BackupInfo info) {
        output.line("Wrote %s: group %s at index %d, %,d bytes.", out, info.group(), info.index(), info.bytes());
        output.document(Output.object()
                .put("file", out.toString())
                .put("group", info.group())
                .put("groupId", info.groupId())
                .put("index", info.index())
                .put("taken", info.taken().toString())
                .put("bytes", info.bytes()));
    }
}
