package io.murmuration.actor.group;

import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.Change;
import io.murmuration.core.apply.FoldFailed;
import io.murmuration.core.apply.ManagedTables.Prepared;
import io.murmuration.core.apply.PreparedEntry;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.apply.result.ResultReader;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.Payload;
import io.murmuration.machine.Action;
import io.murmuration.machine.internal.CellKeys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Folds each logged command on the logged state, and compares what it leaves behind with the logged result. The calls
 * with which a fold gets there do not count, and neither do index entries, which follow from the rows. Not thread-safe.
 */
final class ResultComparison {
    private final AppliedState<?> state;
    private final LoggedValues values;

    /** The first one for each manifest of a command. */
    private final Map<String, String> differences = new LinkedHashMap<>();

    private long compared;

    ResultComparison(AppliedState<?> state) {
        this.state = state;
        this.values = new LoggedValues(state);
    }

    /**
     * Compares the next entry, before it is applied.
     *
     * @throws RuntimeException if this build cannot read an entity or row
     */
    void compare(Entry entry) {
        if (!(entry.payload() instanceof Payload.Evaluated evaluated)) {
            return;
        }
        PreparedEntry next = PreparedEntry.of(entry, state);
        Change logged = new ResultReader(evaluated.result(), next, state).read();
        compared++;
        String difference;
        try {
            difference = difference(
                    next, logged, state.evaluator().evaluateRefusing(next, logged.command(), logged.refusal()));
        } catch (FoldFailed failure) {
            if (failure.unreadableEntity() != null) {
                throw new IllegalStateException(failure.problem(), failure);
            }
            difference = failure.problem();
        }
        if (difference != null) {
            differences.putIfAbsent(logged.command().manifest(), difference);
        }
    }

    private @Nullable String difference(PreparedEntry next, Change logged, Change folded) {
        Object command = folded.fold().command();
        List<String> parts = new ArrayList<>();
        String cell = differingCell(logged, folded);
        if (cell != null) {
            parts.add("the entities, at " + cell);
        }
        if (!values.sameReply(command, logged.reply(), folded.reply())) {
            parts.add("the replies to " + LoggedValues.nameOf(command));
        }
        String action = differingAction(netActions(next, logged), netActions(next, folded));
        if (action != null) {
            parts.add(action);
        }
        return parts.isEmpty()
                ? null
                : "Group " + state.blueprint().group() + ": folding " + LoggedValues.nameOf(command) + " at index "
                        + next.index() + " gives other results than the log has. The difference is in "
                        + String.join(", and in ", parts) + ".";
    }

    private @Nullable String differingCell(Change logged, Change folded) {
        RowTable before = Objects.requireNonNull(state.table());
        Map<byte[], byte[]> expected = finalValues(logged);
        Map<byte[], byte[]> actual = finalValues(folded);
        actual.keySet().forEach(key -> expected.computeIfAbsent(key, before::valueOf));
        for (Map.Entry<byte[], byte[]> cell : expected.entrySet()) {
            String name = CellKeys.describe(cell.getKey());
            try {
                if (!values.sameCell(cell.getValue(), actual.computeIfAbsent(cell.getKey(), before::valueOf))) {
                    return name;
                }
            } catch (Codec.CodecException unreadable) {
                throw new IllegalStateException(
                        "Group " + state.blueprint().group() + ": the entity " + name + " at index "
                                + logged.meta().index() + " cannot be decoded. " + unreadable.getMessage(),
                        unreadable);
            }
        }
        return null;
    }

    private static Map<byte[], byte[]> finalValues(Change change) {
        Map<byte[], byte[]> cells = new TreeMap<>(Arrays::compareUnsigned);
        for (RowTable.Edit edit : change.edits()) {
            if (edit.value() != null && CellKeys.holdsValue(edit.key())) {
                cells.put(edit.key(), edit.value());
            }
        }
        return cells;
    }

    /** Only the last action on a timer takes effect. Events keep their order, and so do the effects of one key. */
    private Map<String, List<Prepared>> netActions(PreparedEntry next, Change change) {
        Map<String, List<Prepared>> net = new TreeMap<>();
        for (Prepared each : change.actions()) {
            String key = each.action().key();
            if (each.action() instanceof Action.Publish) {
                net.computeIfAbsent("the events", any -> new ArrayList<>()).add(each);
            } else if (each.action() instanceof Action.Emit) {
                net.computeIfAbsent("the effects or sent commands with the key " + key, any -> new ArrayList<>())
                        .add(each);
            } else {
                boolean fires = next.timer() != null && next.timer().key().equals(key);
                boolean needless =
                        each.value() == null && (fires || state.managed().timers.get(key) == null);
                net.put("the timer " + key, needless ? List.of() : List.of(each));
            }
        }
        return net;
    }

    private @Nullable String differingAction(Map<String, List<Prepared>> logged, Map<String, List<Prepared>> folded) {
        folded.keySet().forEach(name -> logged.putIfAbsent(name, List.of()));
        for (Map.Entry<String, List<Prepared>> each : logged.entrySet()) {
            List<Prepared> expected = each.getValue();
            List<Prepared> actual = folded.getOrDefault(each.getKey(), List.of());
            try {
                if (expected.size() != actual.size()
                        || !IntStream.range(0, actual.size()).allMatch(at -> same(expected.get(at), actual.get(at)))) {
                    return each.getKey();
                }
            } catch (Codec.CodecException unreadable) {
                return each.getKey() + ", which this build cannot decode: " + FoldFailed.describe(unreadable);
            }
        }
        return null;
    }

    private boolean same(Prepared logged, Prepared folded) {
        return timeOf(logged).equals(timeOf(folded)) && values.sameAction(logged.value(), folded.value());
    }

    /** The instant or the delay of a timer. */
    private static Object timeOf(Prepared prepared) {
        return prepared.action() instanceof Action.Schedule timer
                ? Objects.requireNonNullElse(
                        timer.at(), timer.delay().plusNanos(999_999).toMillis())
                : 0L;
    }

    long compared() {
        return compared;
    }

    boolean typesChanged() {
        return values.typesChanged();
    }

    Map<String, String> differences() {
        return differences;
    }
}
