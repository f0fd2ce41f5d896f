package io.murmuration.tool.backup;

import io.murmuration.BackupInfo;
import io.murmuration.actor.format.BackupFormat;
import io.murmuration.bootstrap.admin.json.GroupDocuments.BackupTaken;
import io.murmuration.tool.cli.ByteProgress;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.cli.Output;
import io.murmuration.tool.client.NodeClient;
import io.murmuration.tool.client.RemoteCommand;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.function.LongConsumer;

/** Downloads backup files, and makes them durable. */
public final class BackupFiles {
    private BackupFiles() {}

    /**
     * Downloads a backup into an empty file, verifies it and fsyncs it.
     *
     * @param taken the node's response to the request for the backup
     * @param progress receives the size of the file every second
     * @param checked reports on the verification
     * @throws IOException if the local disk is at fault
     */
    static BackupInfo download(
            RemoteCommand.Target source,
            BackupTaken taken,
            Path file,
            Duration timeout,
            LongConsumer progress,
            ByteProgress checked)
            throws IOException {
        long bytes = taken.bytes();
        try {
            source.node()
                    .download("backups/" + RemoteCommand.id(source.node(), taken.backup()), file, timeout, progress);
        } catch (CommandException failure) {
            if (Files.getFileStore(file).getUsableSpace() < bytes - Files.size(file)) {
                throw new IOException("it has " + bytes + " bytes, and the disk is too full", failure);
            }
            throw failure;
        }
        BackupInfo info;
        try {
            info = BackupFormat.read(
                    file, checked.counting("Checking group " + source.group(), bytes, OutputStream.nullOutputStream()));
            if (!info.group().equals(source.group()) || info.index() != taken.index()) {
                throw new IOException("It is not the backup that was requested.");
            }
        } catch (IOException corrupt) {
            throw CommandException.problem("corrupt", "The download is not a valid backup. " + corrupt.getMessage());
        }
        force(file);
        return info;
    }

    /** Tells a node that these backups of it are durable, for its metric. A failure leaves them valid. */
    static void reportStored(NodeClient node, List<BackupInfo> backups, Output output) {
        for (BackupInfo info : backups) {
            try {
                node.post(
                        "groups/" + info.group() + "/backup/stored",
                        Output.object().put("taken", info.taken().toString()),
                        RemoteCommand.STATUS_TIMEOUT);
            } catch (CommandException failure) {
                // A replica that has moved away has no such metric.
                if (!failure.code().equals("unknown_group")) {
                    output.progress("Warning: the backup is complete, but its age is missing from the metrics. "
                            + failure.getMessage());
                    return;
                }
            }
        }
    }

    public static void force(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.force(true);
        }
    }

    /** Windows cannot open a directory. */
    public static void forceDirectory(Path directory) throws IOException {
        if (isPosix(directory)) {
            try (FileChannel channel = FileChannel.open(directory)) {
                channel.force(true);
            }
        }
    }

    public static boolean isPosix(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix");
    }
}
