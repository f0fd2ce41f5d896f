package io.murmuration.data.archive;

import io.murmuration.BackupInfo;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.request.Source;
import io.murmuration.core.model.request.SourcedCommand;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Where each log stops in a restore. With each entry, the cut has the entry of another shard that has caused it. A
 * command between shards is therefore applied, or still pending in its sender, whatever the clocks have shown.
 *
 * <p>The checkpoints around the time bound each log, and the timestamps decide only between those bounds. So a wrong
 * clock on a node moves the cut by less than the distance of those checkpoints.
 *
 * @param indices the last included index of each log
 */
public record Cut(Interval interval, Instant time, Interval.Base base, List<Long> indices) {
    /** What the search needs of an entry. */
    private record Step(long index, long timeMillis, Source.@Nullable Dependency cause) {}

    /** The cut with everything that was committed when the interval's last checkpoint began. */
    public static Cut latest(Interval interval) throws IOException {
        int last = interval.lastCheckpoint();
        return between(interval, interval.until(), last, last);
    }

    /** The cut with all entries whose causes are archived, also after the last checkpoint. Its time is that one's. */
    public static Cut end(Interval interval) throws IOException {
        List<Long> ends = interval.links.get(interval.links.size() - 1).file().describe().parts().stream()
                .map(part -> part.last().index())
                .toList();
        int last = interval.lastCheckpoint();
        return between(interval, interval.until(), last, ends, ends, indicesAt(interval, last));
    }

    /** The interval must cover the time. */
    public static Cut at(Interval interval, Instant time) throws IOException {
        int after = checkpointAfter(interval, time);
        int before = interval.last(after, link -> link.isCheckpoint() && link.endedMillis() <= time.toEpochMilli());
        return between(interval, time, Math.max(before, interval.firstBase()), after);
    }

    static int checkpointAfter(Interval interval, Instant time) {
        return interval.first(interval.firstBase(), link -> link.beganMillis() >= time.toEpochMilli());
    }

    private static Cut between(Interval interval, Instant time, int before, int after) throws IOException {
        List<Long> highest = indicesAt(interval, after);
        return between(interval, time, before, indicesAt(interval, before), highest, highest);
    }

    /** {@code checked} has the indices up to which a checkpoint has found all groups to be those of the timeline. */
    private static Cut between(
            Interval interval, Instant time, int before, List<Long> lowest, List<Long> highest, List<Long> checked)
            throws IOException {
        Interval.Base base =
                interval.baseAt(Instant.ofEpochMilli(interval.links.get(before).endedMillis()));
        // The base and any earlier checkpoint were committed before the lower checkpoint began. All their causes are
        // then within its indices, so the search need not visit them.
        int earlier = interval.last(before - 1, Link::isCheckpoint);
        List<Long> passed = earlier < 0 ? null : indicesAt(interval, earlier);
        Map<UUID, Log> logs = new HashMap<>();
        List<Log> ordered = new ArrayList<>();
        for (int at = 0; at < lowest.size(); at++) {
            BackupInfo backup = base.groups().get(at);
            long start = Math.max(backup.index(), passed == null ? 0 : passed.get(at));
            Log log = new Log(interval.read(at, start), start, lowest.get(at), highest.get(at), checked.get(at));
            logs.put(interval.timeline().logs().get(at).groupId(), log);
            ordered.add(log);
        }
        for (boolean moved = true; moved; ) {
            moved = false;
            for (Log log : ordered) {
                moved |= log.advance(time.toEpochMilli(), logs);
            }
        }
        return new Cut(
                interval, time, base, ordered.stream().map(log -> log.index).toList());
    }

    static List<Long> indicesAt(Interval interval, int position) throws IOException {
        return Objects.requireNonNull(
                        interval.links.get(position).file().describe().checkpoint())
                .indices();
    }

    /** The entry of another shard that was committed before this one was proposed, without an origin, or null. */
    public static Source.@Nullable Dependency causeOf(Entry entry) {
        Payload payload = entry.payload().unevaluated();
        if (payload instanceof Payload.Aborted aborted) {
            payload = aborted.original();
        } else if (payload instanceof Payload.Held held) {
            payload = held.original();
        }
        if (payload instanceof Payload.Proposed proposed) {
            return SourcedCommand.sourceOf(proposed.command()) instanceof Source.Dependency sender
                    ? new Source.Dependency(sender.group(), sender.index())
                    : null;
        }
        return payload instanceof Payload.EffectCompleted completed ? completed.receiver() : null;
    }

    private static final class Log {
        private final LogCursor cursor;
        private final long lowest;
        private final long highest;
        private final long checked;
        private final ArrayDeque<Step> ahead = new ArrayDeque<>();
        private long index;

        Log(LogCursor cursor, long start, long lowest, long highest, long checked) {
            this.cursor = cursor;
            this.index = start;
            this.lowest = lowest;
            this.highest = highest;
            this.checked = checked;
        }

        /** Takes entries until one is too late or lacks its cause. Returns whether there was any. */
        boolean advance(long untilMillis, Map<UUID, Log> logs) throws IOException {
            long before = index;
            while (index < highest) {
                Step next = peek();
                if ((next.index() > lowest && next.timeMillis() > untilMillis) || !hasCause(next, logs)) {
                    break;
                }
                index = ahead.remove().index();
            }
            return index > before;
        }

        /** A group that is not in the timeline was replaced before that began, or may have replaced one since. */
        private boolean hasCause(Step step, Map<UUID, Log> logs) {
            Source.Dependency cause = step.cause();
            Log log = cause == null ? null : logs.get(cause.group());
            return cause == null || (log == null ? step.index() <= checked : cause.index() <= log.index);
        }

        private Step peek() throws IOException {
            if (ahead.isEmpty()) {
                cursor.next().forEach(each -> ahead.add(new Step(each.index(), each.timeMillis(), causeOf(each))));
            }
            if (ahead.isEmpty()) {
                throw new NotRestorable("The archive lacks the entry " + (index + 1) + " that a checkpoint lists.");
            }
            return ahead.element();
        }
    }
}
