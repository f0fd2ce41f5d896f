package io.murmuration.core.apply.rows;

import io.murmuration.core.apply.rows.ListedOutcome.Certainty;
import io.murmuration.core.apply.tables.EffectBacklog;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.ManagedState.Effect;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.text.Remedy;
import io.murmuration.machine.internal.KeyPrefixes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The outcomes of the effects that a restore has undone, as rows. Timers continue from the backup, so they repeat those
 * effects over as long a time as was undone, and the leader must recognize each one when it comes.
 *
 * <p>The entry that removes an effect also uses up its outcome, and no outcome is stored twice. So none stands for two
 * effects. Replicated state, and replay depends on its constants. Not thread-safe.
 */
public final class ListedOutcomes {
    /** How late a repetition may be, besides a tenth of its distance from the restored time. */
    private static final long LATE_MILLIS = 600_000;

    /** How long the list outlives twice the undone time. */
    private static final long LINGER_MILLIS = 3_600_000;

    private static final long RESTART_EVERY_MILLIS = 1_000;
    private static final int SWEEP_EVERY_ENTRIES = 8;
    private static final int SWEEP_ROWS = 256;

    private static final byte[] PREFIX = {KeyPrefixes.NO_ENTITY, KeyPrefixes.QUEUED, KeyPrefixes.OUTCOMES};

    // After the prefix

    /** The {@link Summary}, which is never deleted. */
    private static final int SUMMARY = 0;
    /** Identity, index and id, to an outcome that is not used up. */
    private static final int BY_IDENTITY = 1;
    /** Similarity, index and id, to the key of that row. */
    private static final int BY_SIMILARITY = 2;
    /** The id of each outcome that was stored. */
    private static final int STORED = 3;
    /** The id of a pending effect, to an operator's decision. */
    private static final int DECIDED = 4;
    /** The index of a caller's command, whose effects repeat nothing. */
    private static final int NEW = 5;
    /** The index of a timer that may also have fired after the archive's end. */
    private static final int DOUBTED = 6;

    /** A verdict is stored as its position in this list. */
    private static final List<Verdict> VERDICTS = List.of(Verdict.ASK, Verdict.DELIVER, Verdict.COMPLETE);

    private final ManagedRows rows;
    private final BooleanSupplier areRows;
    private @Nullable Summary summary;

    /** No row is left before this key, so a sweep does not step over those that it has deleted. */
    private byte[] swept = key(SUMMARY);

    /** What the leader does about an effect. */
    public enum Verdict {
        /** It waits for an operator. */
        ASK,
        /** It calls the handler. */
        DELIVER,
        /** It logs the listed result, without calling the handler. */
        COMPLETE
    }

    /**
     * What the list says about an effect.
     *
     * @param outcome null if none is listed, but the effect's timer may have fired after the archive's end
     * @param equal whether the outcome is of the same value, and not only of the same key and type
     */
    public record Match(Verdict verdict, @Nullable ListedOutcome outcome, boolean equal) {
        public @Nullable Encoded result() {
            return outcome == null ? null : outcome.result();
        }

        /** Says why the effect waits, as a clause. */
        public String question(UUID effect) {
            String why;
            if (outcome == null) {
                why = "its timer may have fired after the end of the archive";
            } else if (outcome.certainty() == Certainty.UNKNOWN) {
                why = "the outcome of the undone effect " + outcome.id() + " is unknown";
            } else if (equal) {
                why = "it equals the undone effect " + outcome.id() + ", but may be a new one";
            } else {
                why = "its value differs from that of the undone effect " + outcome.id();
            }
            return "it waits for a decision, because " + why
                    + ". Deliver it with " + Remedy.command("effects retry " + effect) + ", or skip its handler with "
                    + Remedy.completeEffect(effect);
        }
    }

    /** All times are elapsed log time. */
    private static final class Summary {
        boolean active;

        /** The end of the last hold, from which the repetitions are expected. */
        long startMillis;

        /** Later effects are not compared with the list. */
        long endMillis;

        long spanMillis;
        long highestIndex;

        /** The outcomes up to this index have expired, so the rows no longer tell that they were stored. */
        long expiredIndex;

        /** The operator's decision for all doubtful effects. */
        Verdict standing = Verdict.ASK;

        void extendFrom(long nowMillis) {
            endMillis = Math.max(endMillis, nowMillis + 2 * spanMillis + LINGER_MILLIS);
        }
    }

    public ListedOutcomes(ManagedRows rows, BooleanSupplier areRows) {
        this.areRows = areRows;
        this.rows = rows;
    }

    /** Whether a row holds an outcome that is not used up. */
    public static boolean isUnused(Row row) {
        byte[] prefix = key(BY_IDENTITY);
        return row.key().length > prefix.length && Arrays.equals(row.key(), 0, prefix.length, prefix, 0, prefix.length);
    }

    /** Whether a list is stored. Reads a row only once. */
    public boolean isActive() {
        return summary().active;
    }

    private Summary summary() {
        if (summary == null) {
            Row row = areRows.getAsBoolean() ? rows.get(key(SUMMARY)) : null;
            Summary read = new Summary();
            if (row != null && !row.isDeleted()) {
                RowInput in = new RowInput(row.value());
                read.active = in.number() != 0;
                read.startMillis = in.number();
                read.endMillis = in.number();
                read.spanMillis = in.number();
                read.highestIndex = in.number();
                read.expiredIndex = in.number();
                read.standing = VERDICTS.get((int) in.number());
            }
            summary = read;
        }
        return summary;
    }

    private void saveSummary() {
        Summary now = summary();
        put(
                key(SUMMARY),
                new RowOutput()
                        .number(now.active ? 1 : 0)
                        .number(now.startMillis)
                        .number(now.endMillis)
                        .number(now.spanMillis)
                        .number(now.highestIndex)
                        .number(now.expiredIndex)
                        .number(VERDICTS.indexOf(now.standing))
                        .finish());
    }

    /** Whether an outcome has never been stored. */
    public boolean isNew(ListedOutcome outcome) {
        return outcome.index() > summary().expiredIndex && !has(key(STORED, outcome.id()));
    }

    /** Stores the outcomes that are new. */
    public void store(List<ListedOutcome> outcomes, long nowMillis) {
        Summary now = summary();
        boolean added = false;
        for (ListedOutcome each : outcomes) {
            if (isNew(each)) {
                added = true;
                byte[] own = keyOf(BY_IDENTITY, each.identity(), each);
                put(key(STORED, each.id()), ManagedRows.PRESENT);
                put(own, each.bytes());
                if (!each.similarity().equals(each.identity())) {
                    put(keyOf(BY_SIMILARITY, each.similarity(), each), own);
                }
                now.spanMillis = Math.max(now.spanMillis, each.afterMillis());
                now.highestIndex = Math.max(now.highestIndex, each.index());
            }
        }
        if (added) {
            now.active = true;
            now.standing = Verdict.ASK;
            now.startMillis = nowMillis;
            now.extendFrom(nowMillis);
            saveSummary();
        }
    }

    /** Returns null for an effect that repeats nothing. Effects of one key must be asked for in their order. */
    public @Nullable Match match(Effect effect) {
        Summary now = summary();
        if (!now.active || effect.elapsedMillis() > now.endMillis || has(key(NEW, effect.index()))) {
            return null;
        }
        ListedOutcome equal = first(BY_IDENTITY, ListedOutcome.ofPending(effect), effect.index());
        if (equal == null) {
            equal = first(BY_IDENTITY, ListedOutcome.identityOf(effect.key(), effect.value()), effect.index());
        }
        ListedOutcome outcome = equal != null
                ? equal
                : first(BY_SIMILARITY, ListedOutcome.similarityOf(effect.key(), effect.value()), effect.index());
        if (outcome == null && !has(key(DOUBTED, effect.index()))) {
            return null;
        }
        return new Match(verdictOn(effect, outcome, equal != null), outcome, equal != null);
    }

    private Verdict verdictOn(Effect effect, @Nullable ListedOutcome outcome, boolean equal) {
        Summary now = summary();
        Row decided = rows.get(key(DECIDED, effect.id()));
        if (!decided.isDeleted()) {
            return VERDICTS.get(decided.value()[0]);
        }
        boolean expected = outcome != null
                && outcome.certainty() != Certainty.UNKNOWN
                && effect.elapsedMillis() - now.startMillis
                        <= outcome.afterMillis() + outcome.afterMillis() / 10 + LATE_MILLIS;
        if (outcome != null && expected && equal && outcome.certainty() == Certainty.REPEATS) {
            return Verdict.COMPLETE;
        }
        return expected || now.standing == Verdict.DELIVER ? now.standing : Verdict.ASK;
    }

    private @Nullable ListedOutcome first(int kind, UUID hash, long emittedAt) {
        byte[] prefix = key(kind, hash);
        Row row = rows.scan(prefix, prefix, any -> false);
        if (row != null && kind == BY_SIMILARITY) {
            row = rows.get(row.value());
        }
        ListedOutcome outcome = row == null || row.isDeleted() ? null : ListedOutcome.of(row.value());
        return outcome == null || outcome.index() > emittedAt ? null : outcome;
    }

    /** Notes that a caller's command has emitted an effect. */
    public void emittedByCaller(long index, String key, Encoded value) {
        if (first(BY_IDENTITY, ListedOutcome.identityOf(key, value), index) != null
                || first(BY_SIMILARITY, ListedOutcome.similarityOf(key, value), index) != null) {
            put(key(NEW, index), ManagedRows.PRESENT);
        }
    }

    /** Notes that a timer has emitted an effect. */
    public void emittedByTimer(long index, String timerKey, long dueMillis) {
        ListedOutcome unknown = first(BY_IDENTITY, ListedOutcome.ofTimer(timerKey), index);
        if (unknown != null && dueMillis - summary().startMillis <= unknown.afterMillis()) {
            put(key(DOUBTED, index), ManagedRows.PRESENT);
        }
    }

    /** Uses up the outcome of an effect that leaves the backlog. */
    public void removed(Effect effect) {
        Match match = match(effect);
        ListedOutcome outcome = match == null ? null : match.outcome();
        if (match == null || outcome == null) {
            return;
        }
        delete(keyOf(BY_SIMILARITY, outcome.similarity(), outcome));
        // If a different value was delivered, the repetition may yet come.
        if (match.equal() || match.verdict() != Verdict.DELIVER) {
            delete(keyOf(BY_IDENTITY, outcome.identity(), outcome));
        }
    }

    /** Records an operator's decision about one effect, or with null about all doubtful ones, now and later. */
    public void decide(@Nullable Effect effect, Verdict verdict, long nowMillis) {
        if (effect == null) {
            summary().standing = verdict;
        } else {
            put(key(DECIDED, effect.id()), new byte[] {(byte) VERDICTS.indexOf(verdict)});
        }
        // What follows from the effect has waited too.
        summary().extendFrom(nowMillis);
        saveSummary();
    }

    /**
     * Ends an entry. A hold postpones the repetitions. Once none can come and none waits, the rows are deleted.
     *
     * @param held whether timers or effects are held
     */
    public void advance(long index, long nowMillis, boolean held, EffectBacklog effects) {
        Summary now = summary();
        if (!now.active) {
            return;
        }
        if (nowMillis <= now.endMillis) {
            if (held && nowMillis - now.startMillis >= RESTART_EVERY_MILLIS) {
                now.startMillis = nowMillis;
                now.extendFrom(nowMillis);
                saveSummary();
            }
        } else if (index % SWEEP_EVERY_ENTRIES == 0) {
            Effect oldest = effects.oldest();
            if (oldest == null || oldest.elapsedMillis() > now.endMillis) {
                sweep(now);
            }
        }
    }

    private void sweep(Summary now) {
        List<Row> expired = new ArrayList<>();
        Row last = rows.scan(PREFIX, swept, row -> expired.add(row) && expired.size() < SWEEP_ROWS);
        expired.forEach(rows::delete);
        now.expiredIndex = now.highestIndex;
        if (last == null) {
            now.active = false;
            now.spanMillis = 0;
        }
        saveSummary();
        swept = last == null ? key(SUMMARY) : last.key();
    }

    private boolean has(byte[] key) {
        return !rows.get(key).isDeleted();
    }

    private void put(byte[] key, byte[] value) {
        swept = key(SUMMARY);
        rows.replace(rows.get(key), value);
    }

    private void delete(byte[] key) {
        Row row = rows.get(key);
        if (!row.isDeleted()) {
            rows.delete(row);
        }
    }

    private static byte[] keyOf(int kind, UUID hash, ListedOutcome outcome) {
        return key(
                kind,
                hash.getMostSignificantBits(),
                hash.getLeastSignificantBits(),
                outcome.index(),
                outcome.id().getMostSignificantBits(),
                outcome.id().getLeastSignificantBits());
    }

    private static byte[] key(int kind, UUID id) {
        return key(kind, id.getMostSignificantBits(), id.getLeastSignificantBits());
    }

    private static byte[] key(int kind, long... numbers) {
        ByteBuffer key = ByteBuffer.allocate(PREFIX.length + 1 + Long.BYTES * numbers.length);
        key.put(PREFIX).put((byte) kind);
        for (long number : numbers) {
            key.putLong(number);
        }
        return key.array();
    }
}
