package io.murmuration.core.apply.result;

import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.Change;
import io.murmuration.core.apply.Diverged;
import io.murmuration.core.apply.FoldFailed;
import io.murmuration.core.apply.ManagedTables;
import io.murmuration.core.apply.PreparedEntry;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.apply.rows.RowFormat;
import io.murmuration.core.apply.rows.RowInput;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.EncodedState;
import io.murmuration.machine.Action;
import io.murmuration.machine.Command;
import io.murmuration.machine.internal.CalledFold;
import io.murmuration.machine.internal.Cells;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.LoggedWrapper;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Turns the {@link Operations} of one result into a change of a state. It changes nothing, and ignores the release's
 * folds and declarations. Not thread-safe; on the hot path.
 */
public final class ResultReader {

    /** It keeps replaced values until they exceed this size. */
    private static final int REPLACED_BYTES_MAX = 64 << 10;

    private final RowInput in;
    private final PreparedEntry next;
    private final AppliedState<?> state;
    private final RowTable table;

    /** On the leader, the same cells as its fold has read them. */
    private final @Nullable List<RowTable.Edit> evaluated;

    private final List<RowTable.Edit> edits = new ArrayList<>(4);
    private final List<ManagedTables.Prepared> actions = new ArrayList<>(0);

    /** What the edits replace, by their positions, as far as it has been read or logged. */
    private final Map<Integer, byte[]> replaced = new HashMap<>();

    private int replacedBytes;
    private boolean hasLeadersLengths;
    private Object wrappers;
    private @Nullable Encoded command;
    private @Nullable String timer;
    private long contents;
    private @Nullable String refusal;
    private @Nullable CalledFold called;
    private int calledEffects;
    private int release = ResultOrigins.UNKNOWN;

    /** Stands for the value of an action, which is stored as it was logged. */
    private enum Undecoded implements Command<Void> {
        VALUE
    }

    /** A reader for the result of the next entry. */
    public ResultReader(byte[] result, PreparedEntry next, AppliedState<?> state) {
        this(result, next, state, null);
    }

    ResultReader(byte[] result, PreparedEntry next, AppliedState<?> state, @Nullable List<RowTable.Edit> evaluated) {
        this.in = new RowInput(result);
        if (hasNewKey(result)) {
            var _ = in.number();
        }
        this.next = next;
        this.state = state;
        this.table = Objects.requireNonNull(state.table());
        this.evaluated = evaluated;
        this.wrappers = EntityState.withoutTable(state.state());
        this.command = next.command();
    }

    /**
     * Reads the result, once.
     *
     * @throws FoldFailed if it has an unknown operation, or a delta from another value than this replica's
     * @throws Diverged if this replica takes the entry for a duplicate, or would fire another timer
     */
    public Change read() {
        Reply reply = RowFormat.reply(in);
        for (int code = (int) in.number(); code != Operations.END; code = (int) in.number()) {
            readOperation(code);
        }
        if (command == null
                || !Objects.equals(
                        timer, next.timer() == null ? null : next.timer().key())) {
            throw Diverged.aboutCommand(group(), next.index());
        }
        return Change.logged(
                state.evaluator().metaOf(next), command, wrappers, edits, reply, actions, contents, refusal);
    }

    /** Whether the leader has found no row for the entry's idempotency key. */
    public static boolean hasNewKey(byte[] result) {
        return result.length > 0 && result[0] == Operations.NEW_KEY;
    }

    private void readOperation(int code) {
        switch (code) {
            case Operations.PUT -> put(in.bytes(), in.bytes());
            case Operations.LENGTH_DIGEST -> hasLeadersLengths = in.number() == lengthDigest();
            case Operations.REPLACE -> replace(in.bytes(), in.bytes(), (int) in.number());
            case Operations.REPLACED_VALUE -> keepLogged(in.bytes());
            case Operations.PATCH -> patch(in.bytes(), in.number(), in.bytes());
            case Operations.OWNER -> edits.add(new RowTable.Edit(in.bytes(), 0, null));
            case Operations.CALLED -> {
                called = new CalledFold(in.bytes(), (int) in.number(), (int) in.number());
                calledEffects = called.effects();
            }
            case Operations.SCHEDULE ->
                act(new Action.Schedule(in.text(), Duration.ofMillis(in.number()), Undecoded.VALUE), in.encoded());
            case Operations.SCHEDULE_AT -> act(timerAt(in.text(), in.number()), in.encoded());
            case Operations.CANCEL -> act(new Action.Cancel(in.text()), null);
            case Operations.EMIT -> act(new Action.Emit(in.text(), Undecoded.VALUE), in.encoded());
            case Operations.PUBLISH -> act(new Action.Publish(in.text(), Undecoded.VALUE), in.encoded());
            case Operations.CONTENTS -> contents = in.number();
            case Operations.RELEASE -> release = (int) in.number();
            case Operations.TIMER -> timer = in.text();
            case Operations.REFUSAL -> refusal = in.text();
            case Operations.COMMAND -> command = in.encoded();
            case Operations.WRAPPERS -> wrappers = decode(in.encoded());
            case Operations.WRAPPER_CHANGE -> wrappers = ((LoggedWrapper) wrappers).changedBy(in.bytes());
            default ->
                throw FoldFailed.unreadableResult(
                        group(), next.index(), new Codec.CodecException("its operation " + code + " is unknown", null));
        }
    }

    /** The mark of the release that has written the result, once that is read. */
    public int release() {
        return release;
    }

    /** The cell before the edit at a position. It remains valid until the next entry is applied. */
    public Cells.Cell replaced(int position) {
        byte[] key = edits.get(position).key();
        byte[] known = replaced.get(position);
        return known == null ? table.cell(key) : table.cell(key, known);
    }

    private long lengthDigest() {
        return Objects.requireNonNull(state.schema()).lengthDigest();
    }

    private void put(byte[] key, byte[] value) {
        add(key, evaluated != null ? evaluated.get(edits.size()).lengthBefore() : lookUp(key).length, value);
    }

    private void replace(byte[] key, byte[] value, int leadersLength) {
        add(key, hasLeadersLengths ? leadersLength : lookUp(key).length, value);
    }

    private void add(byte[] key, int lengthBefore, byte[] value) {
        table.awaitDecodeMemory(value.length);
        edits.add(new RowTable.Edit(key, lengthBefore, value));
    }

    /** Reads what the next edit replaces. */
    private byte[] lookUp(byte[] key) {
        byte[] value = table.valueOf(key);
        keep(edits.size(), value);
        return value;
    }

    private void keepLogged(byte[] delta) {
        if (hasLeadersLengths && evaluated == null) {
            int last = edits.size() - 1;
            keep(last, Delta.apply(Objects.requireNonNull(edits.get(last).value()), delta));
        }
    }

    private void keep(int position, byte[] value) {
        if (replacedBytes < REPLACED_BYTES_MAX) {
            replacedBytes += value.length;
            replaced.put(position, value);
        }
    }

    private void patch(byte[] key, long checksum, byte[] delta) {
        byte[] base = lookUp(key);
        if (Delta.checksum(base) != checksum) {
            throw FoldFailed.otherBase(group(), next.index());
        }
        edits.add(new RowTable.Edit(key, base.length, Delta.apply(base, delta)));
    }

    private Action timerAt(String key, long millis) {
        Duration delay = Duration.ofMillis(millis - next.time().clockMillis());
        return new Action.Schedule(key, delay, Undecoded.VALUE, Instant.ofEpochMilli(millis));
    }

    private void act(Action action, @Nullable Encoded value) {
        boolean ofCall = action instanceof Action.Emit && calledEffects-- > 0;
        actions.add(new ManagedTables.Prepared(action, value, 0, ofCall ? called : null));
    }

    private Object decode(Encoded whole) {
        try {
            return state.blueprint()
                    .codec()
                    .decodeHead(new EncodedState(whole.serializer(), whole.manifest(), Blocks.of(whole.bytes())));
        } catch (Codec.CodecException unreadable) {
            throw FoldFailed.unreadableResult(group(), next.index(), unreadable);
        }
    }

    private String group() {
        return state.blueprint().group();
    }
}
