package io.murmuration.core.apply;

import static io.murmuration.core.model.hash.QuickHash.mix;

import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.model.StoreRecord.ResultsNoted;
import io.murmuration.core.model.hash.ValueDigests;
import io.murmuration.machine.Action;
import io.murmuration.machine.Applied;
import io.murmuration.machine.internal.CellKeys;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Sums up digests of what folds return. Each term includes its entry's index, so order matters, and the sums of
 * adjacent ranges add up to that of their union. The sums are stored, so they must never change. Not thread-safe; on
 * the hot path.
 */
final class ResultSums {
    private static final long ACCEPTED = 1;
    private static final long REJECTED = 2;

    private final ValueDigests digests;
    private final UnaryOperator<ValueDigests.Form> asNoted;
    private long decisions;

    /** Bounded by the group's types. A range uses few of them, so a linear search is fastest. */
    private long[] shapes = new long[4];

    private long[] sums = new long[4];
    private int count;

    /** {@code asNoted} replaces a form with the one that a replay is compared in. */
    ResultSums(ValueDigests digests, UnaryOperator<ValueDigests.Form> asNoted) {
        this.asNoted = asNoted;
        this.digests = digests;
    }

    /** A rejection's reason and value are left out, because a release may reword them. */
    void folded(long index, Object command, Applied<?, ?> result) {
        long position = mix(0, index);
        boolean accepted = result.reason() == null;
        decisions += mix(position, accepted ? ACCEPTED : REJECTED);
        if (accepted) {
            add(digests.ofReply(command), position, result.reply());
        }
        RowTable table = RowTable.of(result.state());
        for (RowTable.Write write = table == null ? null : table.writeAt(index);
                write != null;
                write = write.earlier()) {
            long cell = mix(position, write.key().hashCode());
            if (CellKeys.holdsValue(write.edit().key())) {
                add(digests.ofState(), cell, write.entity());
            } else {
                decisions += mix(cell, Objects.hashCode(write.entity()));
            }
        }
        actions(index, result.actions());
    }

    void actions(long index, List<Action> actions) {
        for (int at = 0; at < actions.size(); at++) {
            Action action = actions.get(at);
            long position = mix(mix(0, index), -1L - at);
            long key = mix(position, action.key().hashCode());
            if (action instanceof Action.Schedule timer) {
                decisions += mix(
                        key,
                        timer.at() == null
                                ? timer.delay().toMillis()
                                : timer.at().toEpochMilli());
                add(digests.ofAction(timer.command()), position, timer.command());
            } else if (action instanceof Action.Publish published) {
                decisions += mix(key, OutcomeChain.PUBLISHED);
                add(digests.ofAction(published.event()), position, published.event());
            } else if (action instanceof Action.Emit emit) {
                decisions += mix(key, OutcomeChain.EMITTED);
                add(digests.ofAction(emit.effect()), position, emit.effect());
            } else {
                decisions += mix(key, OutcomeChain.CANCELLED);
            }
        }
    }

    private void add(ValueDigests.@Nullable Form form, long position, @Nullable Object value) {
        if (form != null) {
            ValueDigests.Form used = asNoted.apply(form);
            add(used.shape(), mix(position, digests.hash(used, value)));
        }
    }

    void addAll(ResultSums other) {
        decisions += other.decisions;
        for (int at = 0; at < other.count; at++) {
            add(other.shapes[at], other.sums[at]);
        }
    }

    private void add(long shape, long term) {
        int at = 0;
        while (at < count && shapes[at] != shape) {
            at++;
        }
        if (at == count) {
            if (count == shapes.length) {
                shapes = Arrays.copyOf(shapes, 2 * count);
                sums = Arrays.copyOf(sums, 2 * count);
            }
            shapes[at] = shape;
            sums[at] = 0;
            count++;
        }
        sums[at] += term;
    }

    /** Returns the sums as those of a range, and starts again. */
    ResultsNoted take(long first, long last) {
        Map<Long, Long> values = new HashMap<>();
        for (int at = 0; at < count; at++) {
            values.put(shapes[at], sums[at]);
        }
        ResultsNoted range = new ResultsNoted(first, last, decisions, values);
        clear();
        return range;
    }

    void clear() {
        decisions = 0;
        count = 0;
    }
}
