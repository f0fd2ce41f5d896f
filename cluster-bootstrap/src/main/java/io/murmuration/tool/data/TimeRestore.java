package io.murmuration.tool.data;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.data.archive.Cut;
import io.murmuration.data.archive.Interval;
import io.murmuration.data.archive.Intervals;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.cli.Output;
import io.murmuration.tool.data.DeliveredEffects.Origin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options and the work of {@code restore --until}, which turns an archive into the backup of one time. */
public final class TimeRestore {
    private static final String EFFECTS_SUFFIX = ".effects.jsonl";

    @Option(
            names = "--until",
            paramLabel = "TIME",
            description = "Instead of a data directory, write the state at this time of an archive as a backup. The"
                    + " time needs a UTC offset, as in 2027-01-03T14:30:00Z, or is \"latest\".")
    private @Nullable String until;

    @Option(
            names = "--out",
            paramLabel = "PATH",
            description = "With --until, the backup to write. It must not exist. The effects that were delivered"
                    + " after the time are listed in PATH" + EFFECTS_SUFFIX + ".")
    private @Nullable Path out;

    @Option(
            names = "--timeline",
            paramLabel = "ID",
            description = "With --until, the history to use if the archive has several of that time.")
    private @Nullable String timeline;

    private record Result(
            Cut cut, CutBackup backup, DeliveredEffects effects, Instant listedUntil, List<String> warnings) {}

    /** Whether any of the options is given. */
    public boolean isRequested() {
        return until != null || out != null || timeline != null;
    }

    public void run(Path archive, Output output) {
        if (until == null || out == null) {
            throw CommandException.unusable("A restore to a time needs both --until and --out, as in: murmuration"
                    + " restore ARCHIVE --until 2027-01-03T14:30:00Z --out BACKUP");
        }
        Path target = out;
        Instant time = until.strip().equalsIgnoreCase("latest") ? null : ArchiveTimes.parse("--until", until);
        Path effects = target.resolveSibling(target.getFileName() + EFFECTS_SUFFIX);
        Result result = Failures.explained(() -> {
            requireNew(target, archive);
            try (Staging staging = Staging.beside(target);
                    ArchiveReader reader = new ArchiveReader(archive, staging.directory(), output::progress)) {
                Path backup = staging.directory().resolve("backup");
                Path list = staging.directory().resolve("effects");
                Result written = reader.avoidingDamage(() -> {
                    staging.clear();
                    return write(reader, time, backup, Staging.newFile(list));
                });
                // The backup comes last, because a repeated command is refused once that exists.
                staging.publish(list, effects);
                staging.publish(backup, target);
                return written;
            }
        });
        print(result, target, effects, output);
        output.document(json(result, target, effects));
    }

    private static void requireNew(Path target, Path archive) throws IOException {
        Path parent = target.toAbsolutePath().getParent();
        if (target.toString().equals("-") || Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
            throw CommandException.unusable("--out is \"" + target + "\". Name a path that does not exist yet.");
        } else if (parent != null
                && Files.exists(parent)
                && Files.exists(archive)
                && parent.toRealPath().startsWith(archive.toRealPath())) {
            throw CommandException.unusable("--out is inside the archive. Name a path outside it.");
        }
    }

    private Result write(ArchiveReader reader, @Nullable Instant time, Path file, Path list) throws IOException {
        Intervals intervals = new Intervals(reader.archive, timeline);
        Cut cut = time == null ? Cut.latest(intervals.latestWithoutLoss()) : Cut.at(intervals.covering(time), time);
        try (DeliveredEffects effects = new DeliveredEffects(list)) {
            CutBackup backup = new CutBackup(reader, cut, effects);
            backup.writeTo(file);
            List<String> warnings = new ArrayList<>(backup.warnings);
            Interval listed = effects.addLaterIntervals(reader, cut.interval(), warnings);
            reader.archive.problems().forEach(each -> warnings.add("The archive is damaged or incomplete: " + each));
            if (effects.count(Origin.DISCARDED) > 0) {
                warnings.add("Timers and effects that an operator has discarded after the time can be pending again: "
                        + effects.count(Origin.DISCARDED) + ". The list of effects has them. Start the nodes with"
                        + " --hold timers,effects, and discard them again.");
            }
            reader.archive.timelines().stream()
                    .filter(later -> later.id().compareTo(listed.timeline().id()) > 0)
                    .findFirst()
                    .ifPresent(later -> warnings.add("The archive continues in timeline " + later.id() + ". Its"
                            + " commands are not in the backup, and its effects are not in the list."));
            backup.stops.stream()
                    .filter(stop -> time != null && stop.timeMillis() > time.toEpochMilli())
                    .forEach(stop -> warnings.add(stop.group() + " ends with a later timestamp, because its leader's"
                            + " clock was ahead of the archiver's. That entry was committed before the time."));
            return new Result(cut, backup, effects, listed.until(), warnings);
        }
    }

    private static void print(Result result, Path target, Path list, Output output) {
        Cut cut = result.cut();
        output.line(
                "Wrote %s: %s as of %s, from timeline %s.",
                target,
                ArchiveReader.layoutOf(cut.interval().timeline()).describe(),
                ArchiveTimes.format(cut.time()),
                cut.interval().name());
        output.table(
                "GROUP INDEX TIME APPLIED",
                result.backup().stops.stream()
                        .map(stop -> Output.row(
                                stop.group(), stop.index(), ArchiveTimes.format(stop.timeMillis()), stop.applied())));
        DeliveredEffects effects = result.effects();
        output.line(
                "Effects delivered after that time, until the archive ends at %s: %,d.%s",
                ArchiveTimes.format(result.listedUntil()),
                effects.delivered(),
                effects.delivered() == 0 ? "" : " They are listed in " + list + ".");
        line(output, effects.count(Origin.PENDING), "were pending, and are delivered again with the same ids.");
        line(output, effects.count(Origin.TIMER), "came from timers, which can emit them again with NEW ids.");
        line(
                output,
                effects.count(Origin.INDIRECT),
                "came from sent commands or results of effects, which can do so too.");
        line(output, effects.count(Origin.COMMAND), "came from commands that are now undone.");
        line(output, effects.count(Origin.UNKNOWN), "were emitted in a gap of the archive, or before a resharding.");
        result.warnings().forEach(warning -> output.progress("Warning: " + warning));
        output.line(
                "Next, run this for each member: murmuration restore %s --data-dir DIR --node NAME --members LIST",
                target);
    }

    private static void line(Output output, long count, String predicate) {
        if (count > 0) {
            output.line("  %,d %s", count, predicate);
        }
    }

    private static ObjectNode json(Result result, Path target, Path list) {
        Cut cut = result.cut();
        ObjectNode json = Output.object()
                .put("backup", target.toString())
                .put("time", ArchiveTimes.format(cut.time()))
                .put("timeline", cut.interval().name());
        ArrayNode groups = json.putArray("groups");
        for (CutBackup.Stop stop : result.backup().stops) {
            groups.addObject()
                    .put("group", stop.group())
                    .put("index", stop.index())
                    .put("time", ArchiveTimes.format(stop.timeMillis()))
                    .put("applied", stop.applied());
        }
        ObjectNode effects = json.putObject("effects")
                .put("file", list.toString())
                .put("until", ArchiveTimes.format(result.listedUntil()));
        for (Origin origin : Origin.values()) {
            effects.put(origin.label(), result.effects().count(origin));
        }
        result.warnings().forEach(json.putArray("warnings")::add);
        return json;
    }
}
