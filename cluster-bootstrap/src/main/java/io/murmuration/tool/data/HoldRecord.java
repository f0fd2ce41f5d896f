package io.murmuration.tool.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.codec.cbor.Parsers;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.request.SourcedCommand;
import io.murmuration.core.model.request.SystemCommand;
import io.murmuration.data.archive.Archive;
import io.murmuration.data.archive.Cut;
import io.murmuration.data.archive.DamagedFile;
import io.murmuration.data.archive.Interval;
import io.murmuration.data.archive.LogCursor;
import io.murmuration.data.archive.Timeline;
import io.murmuration.machine.internal.HeldWork;
import io.murmuration.tool.backup.BackupSource;
import io.murmuration.tool.cli.ByteProgress;
import io.murmuration.tool.cli.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The file beside the backup of an undo that says where the archive ended during the hold. That backup lacks the
 * outcomes of all later effects, so it may be restored only while the archive shows that the hold has lasted.
 */
public final class HoldRecord {
    private static final int VERSION = 1;

    private final Path archive;
    private final String timeline;
    private final List<Long> indices;
    private final List<String> groupIds;
    private final Instant taken;

    private HoldRecord(JsonNode json) {
        archive = Path.of(json.required("archive").asText());
        timeline = json.required("timeline").asText();
        indices = json.required("indices").valueStream().map(JsonNode::asLong).toList();
        groupIds = json.required("groupIds").valueStream().map(JsonNode::asText).toList();
        taken = Instant.parse(json.required("taken").asText());
    }

    static Path beside(Path backup) {
        Path whole = backup.toAbsolutePath().normalize();
        return whole.resolveSibling(whole.getFileName() + ".hold.json");
    }

    /** {@code listed} is the interval with which the list of effects ends. */
    static void write(Path file, Path archive, Cut cut, Interval listed) throws IOException {
        ObjectNode json = Output.object()
                .put("version", VERSION)
                .put("archive", archive.toAbsolutePath().normalize().toString())
                .put("timeline", listed.timeline().id())
                .put("taken", cut.time().toString());
        listed.lastIndices().forEach(json.putArray("indices")::add);
        CutBackup.groupIdsOf(cut).forEach(json.putArray("groupIds")::add);
        Files.writeString(file, json.toPrettyString() + "\n");
    }

    /**
     * Refuses the backup of an undo whose hold may have ended. A member can be restored on a machine without the
     * archive, so that is only a warning.
     */
    public static void requireLasted(Path backup, Consumer<String> warnings) throws IOException {
        Path file = beside(Files.exists(backup) ? backup.toRealPath() : backup);
        if (!Files.exists(file)) {
            return;
        }
        HoldRecord hold;
        String problem;
        try {
            hold = read(file);
            problem = hold.problem(file, warnings);
        } catch (IOException unreadable) {
            warnings.accept("Whether the old service has stayed held since the undo cannot be checked here ("
                    + unreadable + "). Before you release the restored one, run murmuration check-backup on the"
                    + " backup that the undo has written, where the archive is.");
            return;
        }
        if (problem != null && CutBackup.isOf(backup, hold.groupIds, hold.taken)) {
            throw new IOException(backup + " may be outdated, and deliver effects a second time. " + problem);
        }
    }

    private static HoldRecord read(Path file) throws IOException {
        JsonNode json = new ObjectMapper(Parsers.json()).readTree(file.toFile());
        try {
            if (json.required("version").asInt() != VERSION) {
                throw new IOException(file + " is from a later release");
            }
            return new HoldRecord(json);
        } catch (IllegalArgumentException | DateTimeParseException malformed) {
            throw new IOException(file + " is damaged", malformed);
        }
    }

    /** Returns the problem and its remedy, or null if the archive shows that effects were held up to its end. */
    private @Nullable String problem(Path file, Consumer<String> warnings) throws IOException {
        Archive found = Archive.read(archive, line -> {});
        if (found.timelines().isEmpty()) {
            throw new IOException(archive + " has no log");
        }
        List<Interval> intervals = new ArrayList<>();
        for (Interval interval : found.intervals()) {
            if (!intervals.isEmpty() || hasRecordedEnd(interval)) {
                intervals.add(interval);
            }
        }
        String regardless = " delete " + file + ", and release only the timers until you have reviewed the effects.";
        if (intervals.isEmpty()) {
            return "The archive " + archive + " no longer has the log from the time of the undo. Repeat the undo if it"
                    + " still restores that time. Otherwise" + regardless;
        }
        String doubt;
        try {
            doubt = doubt(found, intervals, warnings);
        } catch (DamagedFile damaged) {
            doubt = "The log that has followed the undo cannot be read: " + damaged.getMessage();
        }
        return doubt == null
                ? null
                : doubt + " Repeat the undo, which also works when the nodes are stopped, and restore its new backup."
                        + " To use this one regardless," + regardless
                        + " A node that joins a restored service needs no backup, but an empty directory.";
    }

    private @Nullable String doubt(Archive found, List<Interval> intervals, Consumer<String> warnings)
            throws IOException {
        Interval last = null;
        for (Interval interval : intervals) {
            if (last != null && (found.continuesAfter(last) || !beginsHeld(interval, last.timeline()))) {
                return gapAfter(last);
            }
            Entry release = firstRelease(interval, last == null ? indices : baseIndices(interval));
            if (release != null) {
                return "The service was released at " + ArchiveTimes.format(release.timeMillis()) + ", after the undo.";
            }
            last = interval;
        }
        // A log without a base backup is in no interval.
        Timeline end = intervals.getLast().timeline();
        List<Timeline> later = found.timelines().stream()
                .filter(each -> each.id().compareTo(end.id()) > 0)
                .toList();
        if (found.continuesAfter(intervals.getLast())
                || later.stream().anyMatch(each -> each.logs().equals(end.logs()))) {
            return gapAfter(intervals.getLast());
        } else if (!later.isEmpty()) {
            warnings.accept("A service has been restored since the undo, and the archive cannot tell yet whether it is"
                    + " held. If it has been released, repeat the undo, or its effects are delivered again.");
        }
        return null;
    }

    private static String gapAfter(Interval interval) {
        return "The service may have run unheld after " + ArchiveTimes.format(interval.until())
                + ", where the archive has a gap.";
    }

    private boolean hasRecordedEnd(Interval interval) throws IOException {
        List<Long> first = baseIndices(interval);
        List<Long> last = interval.lastIndices();
        boolean reaches = interval.timeline().id().equals(timeline) && last.size() == indices.size();
        for (int log = 0; reaches && log < indices.size(); log++) {
            reaches = first.get(log) <= indices.get(log) && indices.get(log) <= last.get(log);
        }
        return reaches;
    }

    private static List<Long> baseIndices(Interval interval) {
        return interval.baseAt(Instant.EPOCH).groups().stream()
                .map(group -> group.index())
                .toList();
    }

    /** As for the list of effects, only a restored service is taken to have been held since its start. */
    private static boolean beginsHeld(Interval interval, Timeline previous) throws IOException {
        List<Timeline.Log> logs = interval.timeline().logs();
        boolean held = !logs.equals(previous.logs());
        for (int log = 0; held && log < logs.size(); log++) {
            Path base = interval.baseAt(Instant.EPOCH).file(log);
            held = BackupSource.check(base, new ByteProgress(line -> {})).held().contains(HeldWork.EFFECTS);
        }
        return held;
    }

    private static @Nullable Entry firstRelease(Interval interval, List<Long> after) throws IOException {
        for (int log = 0; log < interval.timeline().logs().size(); log++) {
            LogCursor cursor = interval.read(log, after.get(log));
            for (List<Entry> entries = cursor.next(); !entries.isEmpty(); entries = cursor.next()) {
                for (Entry entry : entries) {
                    if (releasesEffects(entry)) {
                        return entry;
                    }
                }
            }
        }
        return null;
    }

    private static boolean releasesEffects(Entry entry) {
        SystemCommand command = entry.payload().unevaluated() instanceof Payload.Proposed proposed
                ? SystemCommand.of(SourcedCommand.unwrap(proposed.command()))
                : null;
        return command != null
                && command.kind() == SystemCommand.Kind.RELEASE
                && command.target().contains(HeldWork.EFFECTS.word());
    }
}
