package io.murmuration.tool.data;

import io.murmuration.BackupInfo;
import io.murmuration.core.apply.MachineSettings;
import io.murmuration.core.model.Entry;
import io.murmuration.data.archive.Archive;
import io.murmuration.data.archive.Cut;
import io.murmuration.data.archive.DamagedFile;
import io.murmuration.data.archive.Interval;
import io.murmuration.data.archive.LogCursor;
import io.murmuration.data.archive.LogReplay;
import io.murmuration.data.archive.StandIn;
import io.murmuration.data.archive.Timeline;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.Partitions;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.cli.TimedProgress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Opens an archive for a command, and replays its logs without the application's classes. Not thread-safe. */
final class ArchiveReader implements AutoCloseable {
    final Archive archive;

    private final Path scratch;
    private final Consumer<String> lines;
    private final TimedProgress progress;

    /** Encodes the mailboxes of shards. */
    private @Nullable Application standIn;

    ArchiveReader(Path directory, Path scratch, Consumer<String> lines) throws IOException {
        if (!Files.isReadable(directory)) {
            throw CommandException.unusable(directory + " does not exist, or this user may not read it.");
        } else if (!Archive.isArchive(directory)) {
            throw CommandException.unusable(directory + " is not an archive, so it has no log. Name the directory that"
                    + " was given to murmuration backup --follow, and wait until that reports a restorable time.");
        }
        this.scratch = scratch;
        this.lines = lines;
        this.progress = new TimedProgress(lines);
        this.archive = Archive.read(directory, progress);
    }

    /**
     * Repeats work without each damaged file that it meets, because another base or an earlier time may not need it.
     */
    <T> T avoidingDamage(Failures.Work<T> work) throws IOException {
        while (true) {
            try {
                return work.run();
            } catch (DamagedFile damaged) {
                if (!archive.exclude(damaged)) {
                    throw damaged;
                }
                lines.accept(damaged.getMessage() + " Starting again without it.");
            }
        }
    }

    /** Reads every byte that a cut needs, and throws {@link DamagedFile} as its replay would. */
    Cut verified(Cut cut) throws IOException {
        for (int log = 0; log < cut.base().groups().size(); log++) {
            progress.accept("Checking " + cut.base().file(log) + " ...");
            LogReplay.check(cut.base(), log);
        }
        for (int log = 0; log < cut.indices().size(); log++) {
            BackupInfo base = cut.base().groups().get(log);
            LogCursor cursor = cut.interval().read(log, base.index());
            for (long index = base.index(); index < cut.indices().get(log); ) {
                List<Entry> entries = cursor.next();
                if (entries.isEmpty()) {
                    throw new IOException("The archive lacks the entry " + (index + 1) + " of " + base.group() + ".");
                }
                reached("Checking", base.group(), entries.get(0));
                index += entries.size();
            }
        }
        return cut;
    }

    /** Returns the name of the group that has an entity, given its key. */
    UnaryOperator<String> groupOf(Timeline timeline) {
        if (!timeline.isSharded()) {
            return key -> timeline.logs().get(0).group();
        }
        ShardedGroup<?> service = standIn().service(layoutOf(timeline));
        return key -> timeline.logs().get(service.shardOf(key)).group();
    }

    static Layout layoutOf(Timeline timeline) {
        return timeline.isSharded()
                ? new Layout(
                        timeline.name(),
                        timeline.logs().size(),
                        timeline.replicationFactor(),
                        Partitions.ofGroup(timeline.logs().get(0).group()))
                : Layout.ofGroup(timeline.name());
    }

    Application standIn() {
        if (standIn == null) {
            standIn = Application.start(StandIn.machine(), ArchiveReader.class.getClassLoader());
        }
        return standIn;
    }

    LogReplay replay(Interval interval, Interval.Base base, int log) throws IOException {
        progress.accept("Loading " + base.file(log) + " ...");
        return new LogReplay(interval, base, log, setup(interval.timeline(), log));
    }

    LogReplay.Setup setup(Timeline timeline, int log) {
        Layout layout = layoutOf(timeline);
        StateMachine<?> machine =
                layout.isSharded() ? standIn().groups(layout).get(log).machine() : StandIn.machine();
        StandIn codec = new StandIn(machine, layout.isSharded() ? standIn().codecOf(layout) : null);
        return new LogReplay.Setup(machine, codec, MachineSettings.DEFAULT, scratch, LogReplay.CHANGES_BYTES);
    }

    /** Shows how far the reading of a log has come. */
    void reached(String task, String group, Entry entry) {
        if (progress.isDue()) {
            progress.accept(String.format(
                    Locale.ROOT,
                    "%s %s: at index %,d, %s.",
                    task,
                    group,
                    entry.index(),
                    ArchiveTimes.format(entry.timeMillis())));
        }
    }

    @Override
    public void close() {
        if (standIn != null) {
            standIn.close();
        }
    }
}
