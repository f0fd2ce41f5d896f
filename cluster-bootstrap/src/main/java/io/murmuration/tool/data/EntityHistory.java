package io.murmuration.tool.data;

import io.murmuration.core.apply.Change;
import io.murmuration.core.apply.PreparedEntry;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.request.Source;
import io.murmuration.core.model.table.Row;
import io.murmuration.data.archive.Cut;
import io.murmuration.data.archive.Discarded;
import io.murmuration.data.archive.Interval;
import io.murmuration.data.archive.LogCursor;
import io.murmuration.data.archive.LogReplay;
import io.murmuration.data.archive.Timeline;
import io.murmuration.machine.internal.CellKeys;
import io.murmuration.machine.internal.StoredSchema;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Collects the latest changes of one entity and its rows from an archive. It looks at what each command has written, so
 * it also finds the commands of other entities that have called this one. Not thread-safe.
 */
final class EntityHistory {
    private static final long BYTES_MAX = 32 << 20;

    /**
     * What to look for.
     *
     * @param kind null for every kind with this key
     */
    record Search(String key, @Nullable String kind, Instant from, Instant until, int limit) {}

    /**
     * One command's change.
     *
     * @param restoreUntil the latest time whose restore leaves it out
     * @param trigger how the command has reached the log
     * @param cause the entry that has sent it, or emitted the effect whose result it is
     */
    record Item(
            Interval interval,
            String group,
            long index,
            Discarded.Fate fate,
            long timeMillis,
            Instant restoreUntil,
            String trigger,
            Source.@Nullable Dependency cause,
            @Nullable String caller,
            Encoded command,
            List<Value> values) {
        long bytes() {
            return command.size()
                    + values.stream()
                            .mapToLong(each -> sizeOf(each.value()) + sizeOf(each.before()))
                            .sum();
        }

        private static long sizeOf(@Nullable Encoded value) {
            return value == null ? 0 : value.size();
        }
    }

    /** The new and the replaced value of the entity, which has no table and row, or of a row. Null means absent. */
    record Value(
            String kind,
            String table,
            String row,
            @Nullable Encoded value,
            @Nullable Encoded before) {}

    final ArrayDeque<Item> items = new ArrayDeque<>();

    /** How many earlier changes did not fit. */
    long omitted;

    private final ArchiveReader reader;
    private final Search search;
    private long bytes;

    EntityHistory(ArchiveReader reader, Search search) {
        this.reader = reader;
        this.search = search;
    }

    void add(Interval interval) throws IOException {
        Interval.Base base = interval.baseBefore(search.from());
        Discarded discarded = reader.archive.discardedOf(interval);
        for (int log = 0; log < interval.timeline().logs().size(); log++) {
            long last = lastMention(interval, base, log);
            if (last > 0) {
                replay(interval, base, log, last, discarded);
            }
        }
    }

    /**
     * The last index in the time range whose result contains the key's bytes, or 0. That spares most shards a replay,
     * however the service routes its keys.
     */
    private long lastMention(Interval interval, Interval.Base base, int log) throws IOException {
        // The key of a row escapes the bytes 0 and 1.
        String part = search.key().split("[\\x00\\x01]", -1)[0];
        byte[] wanted = part.getBytes(StandardCharsets.UTF_8);
        LogCursor cursor = interval.read(log, base.groups().get(log).index());
        long last = 0;
        for (List<Entry> entries = cursor.next(); !entries.isEmpty(); entries = cursor.next()) {
            reader.reached("Searching", base.groups().get(log).group(), entries.get(0));
            for (Entry entry : entries) {
                if (entry.payload() instanceof Payload.Evaluated logged
                        && contains(logged.result(), wanted)
                        && isInRange(entry, cursor.millisOf(entry))) {
                    last = entry.index();
                }
            }
        }
        return last;
    }

    /** It makes no copy, because a result can take much of the heap. */
    private static boolean contains(byte[] bytes, byte[] part) {
        for (int at = 0; at <= bytes.length - part.length; at++) {
            if (part.length == 0
                    || (bytes[at] == part[0] && Arrays.equals(bytes, at, at + part.length, part, 0, part.length))) {
                return true;
            }
        }
        return false;
    }

    /** By its leader's clock or by the archiver's, because either may be the wrong one. */
    private boolean isInRange(Entry entry, long archivedMillis) {
        return isInRange(entry.timeMillis()) || isInRange(archivedMillis);
    }

    private boolean isInRange(long millis) {
        return millis >= search.from().toEpochMilli()
                && millis <= search.until().toEpochMilli();
    }

    private void replay(Interval interval, Interval.Base base, int log, long last, Discarded discarded)
            throws IOException {
        String group = base.groups().get(log).group();
        try (LogReplay replay = reader.replay(interval, base, log)) {
            Entry[] current = new Entry[1];
            Source.@Nullable Dependency[] cause = new Source.Dependency[1];
            RowTable[] before = new RowTable[1];
            replay.state().onResult(change -> {
                Entry entry = current[0];
                List<Value> values = valuesIn(change, before[0], replay);
                if (!values.isEmpty() && isInRange(entry, replay.millisOf(entry))) {
                    keep(new Item(
                            interval,
                            group,
                            entry.index(),
                            discarded.of(log, entry.index()),
                            entry.timeMillis(),
                            replay.timeBefore(entry),
                            triggerOf(entry),
                            cause[0],
                            change.meta().caller().orElse(null),
                            change.command(),
                            values));
                }
            });
            replay.applyUntil(last, entry -> {
                current[0] = entry;
                before[0] = Objects.requireNonNull(replay.state().table());
                cause[0] = causeOf(entry, replay);
                reader.reached("Replaying", group, entry);
            });
        }
    }

    private List<Value> valuesIn(Change change, RowTable before, LogReplay replay) {
        Map<List<String>, Value> values = new LinkedHashMap<>();
        for (RowTable.Edit edit : change.valueEdits().toList()) {
            List<String> names = CellKeys.namesOf(edit.key());
            if (!names.get(1).equals(search.key())) {
                continue;
            }
            String table = names.get(2);
            String kind = table.isEmpty() ? names.get(0) : kindOf(table, replay);
            byte[] value = Objects.requireNonNull(edit.value());
            if (search.kind() == null || search.kind().equals(kind)) {
                values.put(
                        names,
                        new Value(kind, table, names.get(3), decoded(value), decoded(before.valueOf(edit.key()))));
            }
        }
        return List.copyOf(values.values());
    }

    private static @Nullable Encoded decoded(byte[] stored) {
        return stored.length == 0 ? null : Row.entityOf(stored);
    }

    private static String kindOf(String table, LogReplay replay) {
        StoredSchema schema =
                StoredSchema.read(Objects.requireNonNull(replay.state().table()));
        StoredSchema.Part part = schema == null ? null : schema.relations().get(table);
        return part == null ? "" : part.owner().replaceFirst("^/", "");
    }

    private static Source.@Nullable Dependency causeOf(Entry entry, LogReplay replay) {
        if (!(entry.payload().unevaluated() instanceof Payload.EffectCompleted)) {
            return Cut.causeOf(entry);
        }
        ManagedState.Effect effect = PreparedEntry.of(entry, replay.state()).effect();
        return effect == null
                ? null
                : new Source.Dependency(replay.state().blueprint().id(), effect.index());
    }

    /**
     * The latest time whose restore also leaves out the caller's command that has led to a change. Null if a timer or
     * an effect has, or the archive does not reach back to it.
     */
    static @Nullable Instant timeBeforeCause(Item item) throws IOException {
        Interval interval = item.interval();
        List<UUID> groups =
                interval.timeline().logs().stream().map(Timeline.Log::groupId).toList();
        for (Source.Dependency cause = item.cause(); cause != null; ) {
            int log = groups.indexOf(cause.group());
            if (log < 0
                    || cause.index()
                            <= interval.baseAt(interval.from())
                                    .groups()
                                    .get(log)
                                    .index()) {
                return null;
            }
            LogCursor cursor = interval.read(log, cause.index() - 1);
            Entry entry = cursor.next().stream().findFirst().orElse(null);
            if (entry == null || !(entry.payload().unevaluated() instanceof Payload.Proposed)) {
                return null;
            }
            cause = Cut.causeOf(entry);
            if (cause == null) {
                return cursor.timeBefore(entry);
            }
        }
        return null;
    }

    private static String triggerOf(Entry entry) {
        Payload payload = entry.payload().unevaluated();
        if (payload instanceof Payload.Proposed) {
            return Cut.causeOf(entry) == null ? "command" : "sent";
        } else if (payload instanceof Payload.EffectCompleted) {
            return "effect";
        }
        return payload instanceof Payload.SchemaChanged ? "upgrade" : "timer";
    }

    private void keep(Item item) {
        items.add(item);
        bytes += item.bytes();
        while (items.size() > search.limit() || (bytes > BYTES_MAX && items.size() > 1)) {
            bytes -= items.remove().bytes();
            omitted++;
        }
    }
}
