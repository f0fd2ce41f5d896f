package io.murmuration.tool.backup;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.data.archive.Archive;
import io.murmuration.data.archive.Cut;
import io.murmuration.data.archive.DamagedFile;
import io.murmuration.data.archive.Interval;
import io.murmuration.data.archive.Intervals;
import io.murmuration.data.archive.LogReplay;
import io.murmuration.data.archive.Segment;
import io.murmuration.data.archive.SegmentFile;
import io.murmuration.tool.cli.Output;
import io.murmuration.tool.cli.TimedProgress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Reads every file of an archive, and reports the times that the intact ones can restore. */
final class ArchiveCheck {
    private static final int PRINTED_PROBLEMS_MAX = 20;

    private ArchiveCheck() {}

    /** Returns whether the archive is intact and can restore some time. */
    static boolean run(Path directory, ObjectNode json, Output output) throws IOException {
        TimedProgress progress = new TimedProgress(output::progress);
        Archive archive = Archive.read(directory, progress);
        readSegments(archive, progress);
        readBases(archive, progress);
        List<Interval> intervals = archive.intervals();
        List<String> problems = new ArrayList<>(archive.problems());
        if (intervals.isEmpty()) {
            problems.add(0, "It has no complete base backup with the log after it.");
        }
        output.line(
                "%s is %s.",
                directory,
                problems.isEmpty()
                        ? "an intact archive"
                        : intervals.isEmpty() ? "not usable" : "a damaged or incomplete archive");
        ArrayNode spans = json.putArray("intervals");
        Interval previous = null;
        for (Interval interval : intervals) {
            if (previous != null && !previous.timeline().equals(interval.timeline())) {
                output.line("  %s", interval.timeline().cause());
            }
            output.line("  It can restore %s %s.", interval.timeline().name(), interval);
            spans.addObject()
                    .put("name", interval.timeline().name())
                    .put("timeline", interval.name())
                    .put("from", interval.from().toString())
                    .put("until", interval.until().toString())
                    .put("cause", interval.timeline().cause());
            addRemarks(archive, interval, (ObjectNode) spans.get(spans.size() - 1), output);
            previous = interval;
        }
        problems.stream().limit(PRINTED_PROBLEMS_MAX).forEach(problem -> output.line("  %s", problem));
        if (problems.size() > PRINTED_PROBLEMS_MAX) {
            output.line("  --json lists all %,d problems.", problems.size());
        }
        problems.forEach(json.put("intact", problems.isEmpty()).putArray("problems")::add);
        return problems.isEmpty();
    }

    /** What a restore of some of its times needs, brings back or leaves out. */
    private static void addRemarks(Archive archive, Interval interval, ObjectNode json, Output output)
            throws IOException {
        Intervals intervals = new Intervals(archive, null);
        List<String> remarks = new ArrayList<>();
        if (intervals.isAmbiguous(interval)) {
            remarks.add("Another history has some of these times too, so pass --timeline " + interval.name() + ".");
        }
        String revival = intervals.revival(Cut.at(interval, interval.until()));
        if (revival != null) {
            remarks.add("Its last time " + revival + ".");
        }
        String tail = intervals.tailOf(interval);
        if (!tail.isEmpty()) {
            remarks.add(tail.strip());
        }
        remarks.forEach(remark -> output.line("    %s", remark));
        remarks.forEach(json.putArray("remarks")::add);
    }

    private static void readSegments(Archive archive, TimedProgress progress) throws IOException {
        List<SegmentFile> files = archive.files();
        for (int at = 0; at < files.size(); at++) {
            progress.accept(String.format(Locale.ROOT, "Checking the log: %,d of %,d files.", at, files.size()));
            try {
                for (Segment.Part part : files.get(at).describe().parts()) {
                    for (Segment.Chunk chunk : part.chunks()) {
                        var _ = files.get(at).entries(chunk);
                    }
                }
            } catch (DamagedFile damaged) {
                archive.exclude(damaged);
            }
        }
    }

    private static void readBases(Archive archive, TimedProgress progress) throws IOException {
        for (Interval.Base base : archive.bases()) {
            try {
                for (int log = 0; log < base.groups().size(); log++) {
                    progress.accept("Checking " + base.file(log) + " ...");
                    LogReplay.check(base, log);
                }
            } catch (DamagedFile damaged) {
                archive.exclude(damaged);
            }
        }
    }
}
