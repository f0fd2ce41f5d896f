package io.murmuration.tool.data;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.data.archive.Cut;
import io.murmuration.data.archive.Interval;
import io.murmuration.data.archive.Timeline;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.cli.Output;
import io.murmuration.tool.data.DeliveredEffects.Origin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Turns an archive into the backup of one time, for {@code restore --until} and {@code undo}. */
public final class TimeRestore {
    private static final String EFFECTS_SUFFIX = ".effects.jsonl";

    @Option(
            names = "--until",
            paramLabel = "TIME",
            description = "Write the state at this time of an archive as a backup. The"
                    + " time needs a UTC offset, as in 2027-01-03T14:30:00Z, or is \"latest\". \"end\" also keeps"
                    + " what other shards have logged since then, while one was unavailable.")
    private @Nullable String until;

    @Option(
            names = "--out",
            paramLabel = "PATH",
            description = "With --until, the backup to write. It must be new. The effects that may have been"
                    + " delivered after the time are listed in PATH" + EFFECTS_SUFFIX + ".")
    private @Nullable Path out;

    @Option(
            names = "--timeline",
            paramLabel = "ID",
            description = "With --until, the history to use if the archive has several of that time.")
    private @Nullable String timeline;

    private final boolean isUndo;

    /** For {@code restore --until}. */
    public TimeRestore() {
        this(false);
    }

    /** An undo writes a backup that starts held, and may replace its own. */
    TimeRestore(boolean isUndo) {
        this.isUndo = isUndo;
    }

    private record Result(
            Cut cut,
            CutBackup backup,
            DeliveredEffects effects,
            boolean hasOutcomes,
            Interval listed,
            List<String> warnings) {}

    /**
     * What an undo will restore.
     *
     * @param timelines all of that group or service, oldest first
     * @param repeats whether an earlier run has written the backup
     */
    record Checked(Timeline timeline, List<Timeline> timelines, boolean repeats) {}

    /**
     * A backup and its list of effects.
     *
     * @param hasOutcomes whether a service that starts from it recognizes the listed effects
     * @param held whether it starts with all work held
     * @param holdsAny whether it starts with some work held
     */
    record Written(
            Path backup,
            Path list,
            Layout layout,
            Hosts hosts,
            boolean hasOutcomes,
            boolean held,
            boolean holdsAny,
            ObjectNode json) {}

    /** Whether any of the options is given. */
    public boolean isRequested() {
        return until != null || out != null || timeline != null;
    }

    /** Runs {@code restore --until}. */
    public void run(Path archive, Output output) {
        Written written = writeBackup(archive, null, true, false, output);
        new RestoreSteps(written, null, RestoreSteps.ANY_URL).report(output, written.json());
        output.document(written.json());
    }

    /**
     * Finds what would keep {@link #writeBackup} from restoring the time, and writes nothing. It reads the base and the
     * log up to the cut, but applies neither.
     */
    Checked check(Path archive, Output output) {
        Path target = target();
        RestoreTarget time = time();
        return Failures.explained(() -> {
            try (Staging staging = stage(target, archive);
                    ArchiveReader reader = new ArchiveReader(archive, staging.directory(), output::progress)) {
                Cut cut = reader.avoidingDamage(() -> reader.verified(time.cutIn(reader.archive, timeline)));
                Timeline chosen = cut.interval().timeline();
                List<Timeline> timelines = reader.archive.timelines().stream()
                        .filter(each -> each.name().equals(chosen.name()))
                        .toList();
                return new Checked(chosen, timelines, isRepeated(target, cut));
            }
        });
    }

    /**
     * Writes the backup and its list, and prints what they hold. Without hosts, it finds those in the archive.
     *
     * @param holdLasts whether a hold with which the archive ends is taken to be still in force
     * @param withOutcomes whether the backup gets the outcomes of the listed effects, if the archive has them
     */
    Written writeBackup(Path archive, @Nullable Hosts known, boolean holdLasts, boolean withOutcomes, Output output) {
        Path target = target();
        RestoreTarget time = time();
        Path effects = target.resolveSibling(target.getFileName() + EFFECTS_SUFFIX);
        return Failures.explained(() -> {
            try (Staging staging = stage(target, archive);
                    ArchiveReader reader = new ArchiveReader(archive, staging.directory(), output::progress)) {
                Path backup = staging.directory().resolve("backup");
                Path list = staging.directory().resolve("effects");
                Result result = reader.avoidingDamage(() -> {
                    staging.clear();
                    return write(reader, time, backup, Staging.newFile(list), holdLasts, withOutcomes);
                });
                Interval interval = result.cut().interval();
                Hosts hosts = known != null ? known : reader.avoidingDamage(() -> Hosts.in(reader, interval));
                if (isRepeated(target, result.cut())) {
                    Files.move(target, staging.directory().resolve("replaced"));
                    result.warnings()
                            .add("This replaces the backup of an earlier run. If you have restored any member"
                                    + " from that, empty its new data directory, and restore it again. Replace all"
                                    + " copies of it.");
                }
                // The backup comes last, so it never exists without its list and the record of its hold.
                if (isUndo && holdLasts && result.effects().endsHeld()) {
                    Path hold = Staging.newFile(staging.directory().resolve("hold"));
                    HoldRecord.write(hold, archive, result.cut(), result.listed());
                    staging.publish(hold, HoldRecord.beside(target));
                } else {
                    Files.deleteIfExists(HoldRecord.beside(target));
                }
                staging.publish(list, effects);
                staging.publish(backup, target);
                print(result, target, effects, output);
                if (!isUndo) {
                    advise(result, output);
                }
                Layout layout = ArchiveReader.layoutOf(interval.timeline());
                ObjectNode json = json(result, target, effects);
                return new Written(
                        target,
                        effects,
                        layout,
                        hosts,
                        result.hasOutcomes(),
                        result.backup().held,
                        result.backup().holdsAny,
                        json);
            }
        });
    }

    private Path target() {
        if (until == null || out == null) {
            throw CommandException.unusable("A restore to a time needs both --until and --out, as in: murmuration "
                    + (isUndo ? "undo" : "restore") + " ARCHIVE --until 2027-01-03T14:30:00Z --out BACKUP");
        }
        return out;
    }

    private RestoreTarget time() {
        return RestoreTarget.parse(Objects.requireNonNull(until));
    }

    private Staging stage(Path target, Path archive) throws IOException {
        Path parent = target.toAbsolutePath().getParent();
        if (target.toString().equals("-") || (!isUndo && Files.exists(target, LinkOption.NOFOLLOW_LINKS))) {
            throw taken(target);
        } else if (parent != null
                && Files.exists(parent)
                && Files.exists(archive)
                && parent.toRealPath().startsWith(archive.toRealPath())) {
            throw CommandException.unusable("--out is inside the archive. Name a path outside it.");
        }
        return Staging.beside(target);
    }

    /** Whether the target is the backup of the same groups and time, which an undo replaces. Refuses any other. */
    private boolean isRepeated(Path target, Cut cut) {
        if (!Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
            return false;
        } else if (isUndo && CutBackup.isOf(target, CutBackup.groupIdsOf(cut), cut.time())) {
            return true;
        }
        throw taken(target);
    }

    private static CommandException taken(Path target) {
        return CommandException.unusable("--out is \"" + target + "\". Name a path that does not exist yet.");
    }

    private Result write(
            ArchiveReader reader, RestoreTarget time, Path file, Path list, boolean holdLasts, boolean withOutcomes)
            throws IOException {
        Cut cut = time.cutIn(reader.archive, timeline);
        List<String> warnings = time.warnings(reader.archive, cut);
        try (DeliveredEffects effects =
                new DeliveredEffects(list, reader.groupOf(cut.interval().timeline()))) {
            CutBackup backup = new CutBackup(reader, cut, effects, isUndo);
            backup.writeTo(file);
            warnings.addAll(backup.warnings);
            // Only an undo has seen that the archive reaches the present. Damage may hide what followed a hold.
            boolean endsWithLog = isUndo || reader.archive.problems().isEmpty();
            Interval listed = effects.addLaterIntervals(reader, cut, holdLasts && endsWithLog, warnings);
            boolean hasOutcomes = backup.knowsOutcomes && withOutcomes;
            if (hasOutcomes && effects.mayRepeat()) {
                backup.addOutcomes(file, effects);
            }
            reader.archive.problems().forEach(each -> warnings.add("The archive is damaged or incomplete: " + each));
            if (effects.count(Origin.DISCARDED) > 0) {
                warnings.add("Timers and effects that an operator has discarded after the time can be pending again: "
                        + effects.count(Origin.DISCARDED) + ". The list of effects has them. Before you release the"
                        + " held work, discard them again.");
            }
            reader.archive.timelines().stream()
                    .filter(later -> later.id().compareTo(listed.timeline().id()) > 0)
                    .findFirst()
                    .ifPresent(later -> warnings.add("The archive continues in timeline " + later.id() + ". Its"
                            + " commands are not in the backup, and its effects are not in the list."));
            backup.stops.stream()
                    .filter(stop -> time.time() != null
                            && stop.timeMillis() > cut.time().toEpochMilli())
                    .forEach(stop -> warnings.add(stop.group() + " ends with a later timestamp, because its leader's"
                            + " clock was ahead of the archiver's. That entry was committed before the time."));
            return new Result(cut, backup, effects, hasOutcomes, listed, warnings);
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
        result.effects().print(output, result.listed().until(), list, result.hasOutcomes());
        result.warnings().forEach(warning -> output.progress("Warning: " + warning));
    }

    private static void advise(Result result, Output output) {
        if (result.effects().endsHeld()) {
            output.line("The archive ends during a hold. If that was released later, the list lacks effects.");
        }
        if (result.backup().knowsOutcomes && result.effects().mayRepeat()) {
            output.line("A service that starts from this backup can deliver effects a second time. To replace the old"
                    + " service, use \"murmuration undo\" with another --out instead, whose backup prevents that.");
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
                .put("inBackup", result.hasOutcomes())
                .put("until", ArchiveTimes.format(result.listed().until()));
        result.effects().json(json, effects);
        result.warnings().forEach(json.putArray("warnings")::add);
        return json;
    }
}
