package io.murmuration.tool.backup;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.BackupInfo;
import io.murmuration.sharding.backup.BackupManifest;
import io.murmuration.tool.cli.ExitCodes;
import io.murmuration.tool.cli.Output;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code murmuration backup} command. */
@Command(
        name = "backup",
        description = "Writes a consistent backup of a running group to a file, or of a sharded service to a"
                + " directory. The default timeout is 30m.")
public final class BackupCommand extends BackupTaker {
    @Option(
            names = "--out",
            required = true,
            paramLabel = "PATH",
            description = "The file to write, or the directory for a sharded service or --follow. An existing"
                    + " backup is replaced only by a complete, verified one.")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private Path out;

    @Mixin
    private final FollowOptions follow = new FollowOptions();

    @Override
    public Integer call() {
        if (follow.follows()) {
            new ContinuousBackup(this, follow, out).run();
        } else {
            takeInto(out);
        }
        return ExitCodes.FINE;
    }

    @Override
    boolean keeps() {
        return true;
    }

    @Override
    void taken(BackupManifest manifest, List<String> warnings) {
        output.line("Wrote %s: %s as a consistent cut, %,d bytes.", out, manifest.describe(), manifest.bytes());
        report(manifest.json().put("directory", out.toString()).put("bytes", manifest.bytes()), warnings);
    }

    @Override
    void taken(BackupInfo info, List<String> warnings) {
        output.line("Wrote %s: group %s at index %d, %,d bytes.", out, info.group(), info.index(), info.bytes());
        ObjectNode result = Output.object().put("file", out.toString());
        BackupManifest.put(result, info);
        report(result, warnings);
    }

    private void report(ObjectNode result, List<String> warnings) {
        warnings.forEach(result.putArray("warnings")::add);
        warnings.forEach(warning -> output.progress("Warning: " + warning));
        output.document(result);
    }
}
