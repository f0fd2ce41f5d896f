package io.murmuration.tool.data;

import io.murmuration.BackupInfo;
import io.murmuration.sharding.backup.BackupManifest;
import io.murmuration.tool.backup.BackupSource;
import io.murmuration.tool.cli.ByteProgress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The checked files of a backup, without that of a service's placement. */
record CheckedBackup(Layout layout, Instant taken, List<BackupSource> shards) {
    /** Reads the whole file or directory. */
    static CheckedBackup of(Path backup, Consumer<String> lines) throws IOException {
        ByteProgress progress = new ByteProgress(lines);
        if (!Files.isDirectory(backup)) {
            BackupSource only = BackupSource.check(backup, progress);
            return new CheckedBackup(
                    Layout.ofGroup(only.info().group()), only.info().taken(), List.of(only));
        }
        BackupManifest manifest = BackupManifest.read(backup);
        List<BackupSource> shards = new ArrayList<>();
        for (BackupInfo listed : manifest.groups().subList(0, manifest.shards())) {
            shards.add(BackupSource.checkListed(backup, manifest, listed, progress));
        }
        return new CheckedBackup(Layout.of(manifest), manifest.taken(), shards);
    }
}
