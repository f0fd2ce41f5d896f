package io.murmuration.core.apply.result;

import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.Change;
import io.murmuration.core.apply.FoldFailed;
import io.murmuration.core.apply.ManagedTables;
import io.murmuration.core.apply.PreparedEntry;
import io.murmuration.core.apply.entities.LengthDigest;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.apply.rows.RowFormat;
import io.murmuration.core.apply.rows.RowOutput;
import io.murmuration.core.apply.schema.ReplicaSchema;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.EncodedState;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.table.Row;
import io.murmuration.machine.Action;
import io.murmuration.machine.internal.CalledFold;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.LoggedWrapper;
import io.murmuration.machine.internal.Refusals;
import io.murmuration.machine.spi.StateWrapper;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the changes of one speculative state as {@link Operations}. Equal entities from older entries can have other
 * bytes on other members, so a delta refers only to a value that this writer has logged. It must therefore be dropped
 * when the log departs from its results. Not thread-safe; on the hot path.
 */
public final class ResultWriter {

    /** A smaller value is always logged whole. */
    private static final int DELTA_BYTES_MIN = 4 << 10;

    /** How many large cells it remembers. One that it has forgotten is logged whole once more. */
    private static final int CELLS_MAX = 1_024;

    /** A result of this size gets no further replaced values, so followers read them. */
    private static final int REPLACED_UNTIL_BYTES = 8 << 10;

    private static final int FEW_EDITS = 8;

    private final AppliedState<?> state;
    private final Codec codec;

    /** The checksum of each large value by that of its key, least recently written first. */
    private final Map<Long, Long> logged = new LinkedHashMap<>();

    /**
     * A result.
     *
     * @param change what a replica reads from the bytes
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Written(byte[] bytes, Change change) {}

    public ResultWriter(AppliedState<?> state) {
        this.state = state;
        this.codec = state.blueprint().codec();
    }

    /**
     * Encodes a change before it is applied. Its result must then be logged.
     *
     * @throws FoldFailed if the result is too large, or the state's wrappers cannot be encoded
     */
    public Written write(PreparedEntry next, Change change) {
        List<RowTable.Edit> edits = finalEdits(change.edits());
        long actionBytes = sizeOf(change.actions());
        if (actionBytes >= Payload.Evaluated.RESULT_BYTES_MAX) {
            throw tooLarge(next, change);
        }
        RowOutput out = new RowOutput();
        if (next.keyed() != null
                && state.managed().keys.areKnownAbsent(next.keyed().spellings())) {
            out.number(Operations.NEW_KEY);
        }
        RowFormat.write(out, change.reply());
        try {
            writeWrappers(out, change);
        } catch (Codec.CodecException refused) {
            throw refusal(next, change, "The state cannot be stored. " + refused.getMessage());
        }
        writeOrigin(out, next, change);
        writeCells(out, edits, change);
        if (next.keyed() != null || !change.actions().isEmpty()) {
            writeOwner(out, change.edits());
        }
        out.reserve((int) actionBytes);
        int step = 0;
        for (int at = 0; at < change.actions().size(); at++) {
            CalledFold called = change.actions().get(at).emitter();
            if (called != null && called.step() != step) {
                step = called.step();
                out.number(Operations.CALLED)
                        .bytes(called.entity())
                        .number(step)
                        .number(called.effects());
            }
            writeAction(out, change.actions().get(at));
        }
        if (out.size() >= Payload.Evaluated.RESULT_BYTES_MAX) {
            logged.clear();
            throw tooLarge(next, change);
        }
        byte[] bytes = out.number(Operations.END).finish();
        return new Written(bytes, new ResultReader(bytes, next, state, edits).read());
    }

    /** The approximate size of the operations, which saves growing a large buffer several times. */
    private static long sizeOf(List<ManagedTables.Prepared> actions) {
        long bytes = 0;
        for (int at = 0; at < actions.size(); at++) {
            ManagedTables.Prepared each = actions.get(at);
            bytes += each.action().key().length()
                    + (each.value() == null ? 0 : each.value().size());
        }
        return bytes;
    }

    private FoldFailed tooLarge(PreparedEntry next, Change change) {
        return FoldFailed.threw(
                state.blueprint().group(), next.index(), change.fold().command(), tooLarge());
    }

    /** The refusal of a result that no entry can hold. */
    public static RuntimeException tooLarge() {
        return Refusals.ofSize(String.format(
                Locale.ROOT,
                "Its entity, rows, timers, effects and events exceed %,d bytes."
                        + " Split the work into several steps.",
                Payload.Evaluated.RESULT_BYTES_MAX));
    }

    private FoldFailed refusal(PreparedEntry next, Change change, String why) {
        return FoldFailed.threw(
                state.blueprint().group(), next.index(), change.fold().command(), Refusals.of(why));
    }

    /** One edit for each cell that has changed. */
    private static List<RowTable.Edit> finalEdits(List<RowTable.Edit> all) {
        if (all.size() == 1) {
            return all.get(0).value() == null ? List.of() : all;
        }
        if (areFewAndDistinct(all)) {
            return all;
        }
        Map<ByteBuffer, RowTable.Edit> cells = new LinkedHashMap<>();
        for (RowTable.Edit edit : all) {
            if (edit.value() != null) {
                cells.merge(
                        ByteBuffer.wrap(edit.key()),
                        edit,
                        (first, last) -> new RowTable.Edit(first.key(), first.lengthBefore(), last.value()));
            }
        }
        return List.copyOf(cells.values());
    }

    /** Saves hashing the keys of an entity and its index entries. */
    private static boolean areFewAndDistinct(List<RowTable.Edit> edits) {
        boolean distinct = edits.size() <= FEW_EDITS;
        for (int at = 0; distinct && at < edits.size(); at++) {
            distinct = edits.get(at).value() != null;
            for (int earlier = 0; distinct && earlier < at; earlier++) {
                distinct =
                        !Arrays.equals(edits.get(earlier).key(), edits.get(at).key());
            }
        }
        return distinct;
    }

    private void writeOrigin(RowOutput out, PreparedEntry next, Change change) {
        int release = ResultOrigins.markOf(codec);
        if (release != ResultOrigins.UNKNOWN) {
            out.number(Operations.RELEASE).number(Integer.toUnsignedLong(release));
        }
        if (next.timer() != null) {
            out.number(Operations.TIMER).text(next.timer().key());
        }
        if (next.keyed() != null) {
            out.number(Operations.CONTENTS).number(codec.contents(next.keyed().command()));
        }
        if (change.refusal() != null) {
            out.number(Operations.REFUSAL).text(change.refusal());
        }
        if (!change.command().equals(next.command())) {
            out.number(Operations.COMMAND).encoded(change.command());
        }
    }

    private void writeCells(RowOutput out, List<RowTable.Edit> edits, Change change) {
        ReplicaSchema schema = Objects.requireNonNull(state.schema());
        boolean hasDigest = !edits.isEmpty() && schema.lengthDigest() != LengthDigest.NONE;
        if (hasDigest) {
            out.number(Operations.LENGTH_DIGEST).number(schema.lengthDigest());
        }
        for (int at = 0; at < edits.size(); at++) {
            RowTable.Edit edit = edits.get(at);
            byte[] value = Objects.requireNonNull(edit.value());
            if (writeDelta(out, edit)) {
                continue;
            }
            out.number(hasDigest ? Operations.REPLACE : Operations.PUT)
                    .bytes(edit.key())
                    .bytes(value);
            if (hasDigest) {
                out.number(edit.lengthBefore());
                if (out.size() < REPLACED_UNTIL_BYTES && isOnDisk() && schema.needsReplaced(edits, at)) {
                    writeReplaced(out, edit.key(), value, change);
                }
            }
        }
    }

    private boolean isOnDisk() {
        return Objects.requireNonNull(state.table()).backing() != null;
    }

    private static void writeReplaced(RowOutput out, byte[] key, byte[] value, Change change) {
        RowTable after = Objects.requireNonNull(change.fold().table());
        byte[] first = null;
        for (RowTable.Write write = after.writeAt(change.meta().index()); write != null; write = write.earlier()) {
            first = Arrays.equals(write.edit().key(), key) ? write.replaced() : first;
        }
        if (first != null) {
            out.number(Operations.REPLACED_VALUE).bytes(Delta.between(value, first));
        }
    }

    /** Returns false if the value must be logged whole. */
    private boolean writeDelta(RowOutput out, RowTable.Edit edit) {
        byte[] value = Objects.requireNonNull(edit.value());
        Long known = value.length < DELTA_BYTES_MIN ? null : remember(edit.key(), value);
        if (known != null) {
            byte[] base = Objects.requireNonNull(state.table()).valueOf(edit.key());
            byte[] delta = Delta.checksum(base) == known ? Delta.between(base, value) : value;
            if (delta.length < value.length / 2) {
                out.number(Operations.PATCH).bytes(edit.key()).number(known).bytes(delta);
                return true;
            }
        }
        return false;
    }

    /** Returns the checksum of the previous large value that was logged for the cell, or null. */
    private @Nullable Long remember(byte[] key, byte[] value) {
        long cell = Delta.checksum(key);
        Long known = logged.remove(cell);
        logged.put(cell, Delta.checksum(value));
        if (logged.size() > CELLS_MAX) {
            logged.remove(logged.keySet().iterator().next());
        }
        return known;
    }

    private static void writeOwner(RowOutput out, List<RowTable.Edit> edits) {
        for (int at = edits.size() - 1; at >= 0; at--) {
            if (Row.isEntity(edits.get(at).key())) {
                out.number(Operations.OWNER).bytes(edits.get(at).key());
                return;
            }
        }
    }

    private static void writeAction(RowOutput out, ManagedTables.Prepared prepared) {
        Action action = prepared.action();
        Encoded value = prepared.value();
        if (value == null) {
            out.number(Operations.CANCEL).text(action.key());
        } else if (action instanceof Action.Schedule timer && timer.at() != null) {
            out.number(Operations.SCHEDULE_AT)
                    .text(action.key())
                    .number(timer.at().toEpochMilli())
                    .encoded(value);
        } else if (action instanceof Action.Schedule timer) {
            out.number(Operations.SCHEDULE)
                    .text(action.key())
                    .number(timer.delay().plusNanos(999_999).toMillis())
                    .encoded(value);
        } else {
            out.number(action instanceof Action.Publish ? Operations.PUBLISH : Operations.EMIT)
                    .text(action.key())
                    .encoded(value);
        }
    }

    private void writeWrappers(RowOutput out, Change change) {
        Object whole = wholeWrappers(state.state(), change);
        if (whole != null) {
            writeWhole(out, whole);
        }
        if (change.state() instanceof LoggedWrapper own && state.state() instanceof LoggedWrapper earlier) {
            byte[] operations = own.changeFrom(earlier, change.fold().command());
            if (operations.length > 0) {
                out.number(Operations.WRAPPER_CHANGE).bytes(operations);
            }
        }
    }

    /** The wrappers around the initial entity, if the result of a change to a state holds them, or null. */
    public static @Nullable Object wholeWrappers(Object state, Change change) {
        if (!(change.state() instanceof StateWrapper<?> after && state instanceof StateWrapper<?> before)) {
            return null;
        }
        if (after instanceof LoggedWrapper && before instanceof LoggedWrapper) {
            Object content = Objects.requireNonNull(after.content());
            // Its own part changes in one way only, whatever it wraps.
            return haveEqualWrappers(Objects.requireNonNull(before.content()), content)
                    ? null
                    : EntityState.withoutTable(withContent(before, content));
        }
        return haveEqualWrappers(before, after) ? null : EntityState.withoutTable(after);
    }

    @SuppressWarnings("unchecked") // it is the content of the same wrapper after a fold
    private static <S> Object withContent(StateWrapper<S> wrapper, Object content) {
        return wrapper.withContent((S) content);
    }

    private void writeWhole(RowOutput out, Object wrappers) {
        EncodedState whole = codec.encodeState(wrappers, Payload.Evaluated.RESULT_BYTES_MAX);
        out.number(Operations.WRAPPERS)
                .encoded(new Encoded(
                        whole.serializer(), whole.manifest(), whole.bytes().joined()));
    }

    private static boolean haveEqualWrappers(Object one, Object other) {
        return !(one instanceof StateWrapper<?>)
                || EntityState.withoutTable(one).equals(EntityState.withoutTable(other));
    }
}
