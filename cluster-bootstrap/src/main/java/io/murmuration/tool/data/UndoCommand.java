package io.murmuration.tool.data;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.data.archive.Archive;
import io.murmuration.data.archive.Interval;
import io.murmuration.data.archive.Timeline;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.cli.ExitCodes;
import io.murmuration.tool.cli.ShellWords;
import io.murmuration.tool.client.MemberDiscovery;
import io.murmuration.tool.client.NodeClient;
import io.murmuration.tool.client.RemoteCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code murmuration undo} command. Its only change to the old service is the hold, so it can be repeated. */
@Command(
        name = "undo",
        description = "Prepares the return to a time in an archive. It holds the running service, waits until the"
                + " archive has that hold, writes a backup that starts held, and prints the remaining commands. The"
                + " default timeout is 1m, for the hold and for the archive each.",
        footerHeading = "%nExample:%n",
        footer = {
            "  murmuration undo /backups/bank --until 2027-01-03T14:30:00Z \\",
            "      --out bank-before --data-dir /var/lib/bank-2 --url http://10.0.0.1:7626"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class UndoCommand extends RemoteCommand {
    private static final Duration POLL = Duration.ofMillis(500);
    private static final String INCOMPLETE =
            " the list lacks the effects that it has delivered since the archive ended";

    @Parameters(paramLabel = "ARCHIVE", description = "The directory that backup --follow writes.")
    private Path archive;

    @Mixin
    private final TimeRestore restore = new TimeRestore(true);

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            description = "The nodes' new data directory, for the printed commands. " + RestoreSteps.NODE
                    + " stands for a node's name. Default: beside the backup.")
    private @Nullable String dataDirectory;

    @Option(
            names = "--offline",
            description = "Neither hold the old service nor wait for the archive. The list of effects may then be"
                    + " incomplete.")
    private boolean offline;

    @Option(
            names = "--without-outcomes",
            description = "Leave the outcomes of the later effects out of the backup. A service that starts from it"
                    + " delivers those effects again.")
    private boolean withoutOutcomes;

    private final List<String> warnings = new ArrayList<>();

    /** The command that releases the old service, once that may be held. */
    private @Nullable List<String> release;

    @Override
    protected Duration defaultTimeout() {
        return Duration.ofMinutes(1);
    }

    @Override
    public Integer call() {
        TimeRestore.Checked checked = restore.check(archive, output);
        Timeline timeline = checked.timeline();
        if (!group().orElse(timeline.name()).equals(timeline.name())) {
            throw CommandException.unusable("The archive has " + timeline.name() + ". Leave out --group.");
        }
        OldService old = find(checked);
        try {
            if (old != null) {
                holdAndAwait(old);
            }
            Hosts running = old == null ? null : old.hosts();
            TimeRestore.Written written = restore.writeBackup(archive, running, old != null, !withoutOutcomes, output);
            report(written, old != null);
            return ExitCodes.FINE;
        } catch (CommandException failure) {
            throw release == null
                    ? failure
                    : failure.withMessage(failure.getMessage() + " The old service may be held. To release it"
                            + " instead of repeating the command, run: " + ShellWords.join(release));
        }
    }

    /** Returns null, with a warning, if the old service is left as it is. */
    private @Nullable OldService find(TimeRestore.Checked checked) {
        if (offline || !connection.isGiven()) {
            warnings.add("The old service was not contacted. Unless it was held or stopped while backup --follow"
                    + " could still copy its log," + INCOMPLETE + "."
                    + (offline ? "" : " If it still runs, repeat this command with --url."));
            return null;
        }
        OldService old;
        try {
            List<NodeClient> listed = connection.listed();
            List<NodeClient> nodes = connection.discovers() ? new MemberDiscovery(listed).known() : listed;
            old = OldService.find(this, nodes, checked.timelines());
        } catch (CommandException failure) {
            if (failure.exitCode() != ExitCodes.UNREACHABLE) {
                throw failure;
            }
            warnings.add("The old service is not held, and" + INCOMPLETE + ". If it still runs, correct --url, and"
                    + " repeat this command. " + failure.getMessage());
            return null;
        }
        if (checked.repeats() && !old.timeline.logs().equals(checked.timeline().logs())) {
            throw CommandException.unusable("The backup exists, and the running service has been restored or recovered"
                    + " since its time, so this undo may be complete. Nothing was changed. To undo again, name"
                    + " another --out.");
        }
        return old;
    }

    private void holdAndAwait(OldService old) {
        String name = old.timeline.name();
        Layout layout = ArchiveReader.layoutOf(old.timeline);
        release = RestoreSteps.command("release", layout, List.of("--confirm", name), connection.arguments());
        output.progress("Holding the timers, effects and projections of " + name + ". If you interrupt this command,"
                + " repeat it, or release them with: " + ShellWords.join(release));
        try {
            continueWith(name);
            List<Long> indices = old.hold();
            continueWith(name);
            awaitArchived(old.timeline, indices);
        } catch (CommandException failure) {
            throw isFinal(failure)
                    ? failure
                    : failure.withMessage(failure.getMessage() + " No backup was written. To go on regardless, add"
                            + " --offline; the list of effects may then be incomplete.");
        }
    }

    private void awaitArchived(Timeline timeline, List<Long> indices) {
        for (String lag = lag(timeline, indices); lag != null; lag = lag(timeline, indices)) {
            if (!awaitRetry(POLL, lag)) {
                throw CommandException.problem(
                        "archive_behind",
                        lag + " Check that murmuration backup --follow is running and writes to " + archive
                                + ", or bring this copy up to date. Then repeat the command, with a --timeout above"
                                + " its --interval.");
            }
        }
    }

    /** Describes a log whose index the archive lacks, or returns null. After a gap, a later timeline has them. */
    private @Nullable String lag(Timeline timeline, List<Long> indices) {
        try {
            List<Interval> intervals = Archive.read(archive, line -> {}).intervals().stream()
                    .filter(each -> each.timeline().logs().equals(timeline.logs()))
                    .toList();
            List<Long> reached =
                    new ArrayList<>(indices.stream().map(index -> 0L).toList());
            for (Interval interval : intervals) {
                List<Long> last = interval.lastIndices();
                for (int log = 0; log < last.size(); log++) {
                    reached.set(log, Math.max(reached.get(log), last.get(log)));
                }
            }
            for (int log = 0; log < indices.size(); log++) {
                if (reached.get(log) < indices.get(log)) {
                    return String.format(
                            Locale.ROOT,
                            "The archive has %s up to index %,d, but the list of effects needs index %,d.",
                            timeline.logs().get(log).group(),
                            reached.get(log),
                            indices.get(log));
                }
            }
            return null;
        } catch (IOException unreadable) {
            return "The archive cannot be read (" + unreadable + ").";
        }
    }

    private void report(TimeRestore.Written written, boolean reached) {
        ObjectNode json = written.json();
        for (String warning : warnings) {
            output.progress("Warning: " + warning);
            json.withArray("warnings").add(warning);
        }
        List<String> options = new ArrayList<>(connection.isGiven() ? connection.arguments() : RestoreSteps.ANY_URL);
        if (written.layout().isSharded()
                && !connection.discovers()
                && connection.urlCount() < written.hosts().names().size()) {
            options.add("--discover");
        }
        new RestoreSteps(written, dataDirectory, options).report(output, json);
        ObjectNode old = json.putObject("oldService").put("reached", reached).put("held", release != null);
        if (release != null) {
            old.put("release", ShellWords.join(release));
            output.line("");
            output.line("The old service is held. To keep it instead, skip these steps, and run:");
            output.line("     %s", ShellWords.join(release));
            output.line("Then delete the backup, which lacks the outcomes of later effects.");
        }
        output.document(json);
    }
}
