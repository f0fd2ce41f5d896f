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
        String doubt;
        try {
            hold = read(file);
            doubt = hold.doubt();
        } catch (IOException unreadable) {
            warnings.accept("Whether the old service has stayed held since the undo cannot be checked here ("
                    + unreadable + "). Before you release the restored one, run murmuration check-backup on the"
                    + " backup that the undo has written, where the archive is.");
            return;
        }
        if (doubt != null && CutBackup.isOf(backup, hold.groupIds, hold.taken)) {
            throw new IOException(backup + " is outdated: " + doubt + ". A service that starts from it would deliver"
                    + " the later effects again. Repeat the undo, which also works when the nodes are stopped, and"
                    + " restore its new backup. To use this one regardless, as for a copy that reaches no receiver,"
                    + " delete " + file + ".");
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

    /** Returns null if the archive shows that effects were held up to its end. */
    private @Nullable String doubt() throws IOException {
        List<Interval> intervals = Archive.read(archive, line -> {}).intervals();
        if (intervals.isEmpty()) {
            throw new IOException(archive + " has no restorable time");
        }
        Interval previous = null;
        for (Interval interval : intervals) {
            if (previous != null || hasRecordedEnd(interval)) {
                if (previous != null && !beginsHeld(interval, previous.timeline())) {
                    return "the service may have run unheld between " + ArchiveTimes.format(previous.until()) + " and "
                            + ArchiveTimes.format(interval.from()) + ", which the archive does not cover";
                }
                Entry release = firstRelease(interval, previous == null ? indices : baseIndices(interval));
                if (release != null) {
                    return "the service was released at " + ArchiveTimes.format(release.timeMillis())
                            + ", after the undo had written it";
                }
                previous = interval;
            }
        }
        return previous == null ? "the archive " + archive + " no longer has the log that has followed the undo" : null;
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
