package io.murmuration.core.apply.rows;

import static io.murmuration.core.apply.rows.OutcomeRows.BY_EMITTER;
import static io.murmuration.core.apply.rows.OutcomeRows.BY_IDENTITY;
import static io.murmuration.core.apply.rows.OutcomeRows.BY_SIMILARITY;
import static io.murmuration.core.apply.rows.OutcomeRows.DECIDED;
import static io.murmuration.core.apply.rows.OutcomeRows.STORED;
import static io.murmuration.core.apply.rows.OutcomeRows.SUMMARY;
import static io.murmuration.core.apply.rows.OutcomeRows.UNREPEATED;
import static io.murmuration.core.apply.rows.OutcomeRows.key;
import static io.murmuration.core.apply.rows.OutcomeSummary.VERDICTS;

import io.murmuration.core.apply.LogTime;
import io.murmuration.core.apply.rows.ListedOutcome.Certainty;
import io.murmuration.core.apply.rows.WorkRoots.Kind;
import io.murmuration.core.apply.rows.WorkRoots.Root;
import io.murmuration.core.apply.tables.EffectBacklog;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.ManagedState.Effect;
import io.murmuration.core.model.request.Source;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.text.Remedy;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The outcomes of the effects that a restore has undone, as rows of its backup. Timers continue from the backup, so
 * they repeat those effects over as long a time as was undone, and the leader must recognize each one when it comes.
 *
 * <p>The entry that removes an effect also uses up its outcome, and no outcome is stored twice. So none stands for two
 * effects.
 *
 * <p>The list expires once the group's own work has had time to repeat. Another shard may be later by any time, so the
 * unused outcomes and the time that the archive lacks stay for a week, and apply to what that shard causes. Replicated
 * state, and replay depends on its constants. Not thread-safe.
 */
public final class ListedOutcomes {
    /** How late a repetition may be, besides a tenth of its distance from the restored time. */
    private static final long LATE_MILLIS = 600_000;

    /** How long an outcome that has expired unused is shown. */
    private static final long SHOWN_MILLIS = 7 * 24 * 3_600_000;

    /** Work that has waited for less is taken to be on time, so that it needs no row. */
    private static final long WAIT_MILLIS_MIN = 10_000;

    private static final long RESTART_EVERY_MILLIS = 1_000;
    private static final int SWEEP_EVERY_ENTRIES = 8;

    public final WorkRoots roots;

    private final OutcomeRows rows;
    private final UnrepeatedEffects unrepeated;
    private final BooleanSupplier areRows;
    private final Function<Effect, byte[]> owners;
    private @Nullable OutcomeSummary summary;

    /** What the leader does about an effect. */
    public enum Verdict {
        /** It waits for an operator. */
        ASK,
        /** It calls the handler. */
        DELIVER,
        /** It logs the listed result, without calling the handler. */
        COMPLETE
    }

    /** Why an effect may be a repetition. */
    public enum Likeness {
        /** An outcome has its id, or its key and value. */
        EQUAL,
        /** An outcome has its entity, key and type. */
        OTHER_VALUE,
        /** An outcome has its entity and type. */
        OTHER_KEY,
        /** An outcome has its entity. */
        OTHER_TYPE,
        /** An outcome has its key and type. That outcome's result and id belong to the other entity. */
        OTHER_ENTITY,
        /** The list cannot have its outcome. */
        UNCOVERED
    }

    /**
     * What the list says about an effect.
     *
     * @param outcome the one that the effect would use up, or null
     */
    public record Match(Verdict verdict, @Nullable ListedOutcome outcome, Likeness likeness) {
        public @Nullable Encoded result() {
            return outcome == null ? null : outcome.result();
        }

        /** If a different effect is delivered, the repetition may yet come. */
        public boolean usesUp() {
            return likeness == Likeness.EQUAL || verdict != Verdict.DELIVER;
        }

        /** Says why the effect waits, as a clause. */
        public String question(UUID effect) {
            String undone = outcome == null ? "" : "the undone effect " + outcome.id();
            String why = switch (likeness) {
                case EQUAL ->
                    Objects.requireNonNull(outcome).certainty() == Certainty.UNKNOWN
                            ? "the outcome of " + undone + " is unknown"
                            : "it equals " + undone + ", but may be a new one";
                case OTHER_VALUE -> "its value differs from that of " + undone;
                case OTHER_KEY -> "its entity has emitted " + undone + " with another key";
                case OTHER_TYPE -> "its entity has not repeated an undone effect of another type";
                case OTHER_ENTITY -> "another entity has not repeated an undone effect with the same key and type";
                case UNCOVERED -> "the old service may have delivered it at a time that the archive lacks";
            };
            return "it waits for a decision, because " + why
                    + ". Deliver it with " + Remedy.command("effects retry " + effect) + ", or skip its handler with "
                    + Remedy.completeEffect(effect);
        }
    }

    public ListedOutcomes(ManagedRows rows, BooleanSupplier areRows, Function<Effect, byte[]> owners) {
        this.owners = owners;
        this.areRows = areRows;
        this.rows = new OutcomeRows(rows);
        this.unrepeated = new UnrepeatedEffects(rows);
        this.roots = new WorkRoots(this.rows);
    }

    /** Whether a row holds an outcome that is not used up. */
    public static boolean isUnused(Row row) {
        return OutcomeRows.hasKind(row.key(), BY_IDENTITY);
    }

    /** Whether a list is stored. Reads a row only once. */
    public boolean isActive() {
        return summary().active;
    }

    private OutcomeSummary summary() {
        if (summary == null) {
            byte[] row = areRows.getAsBoolean() ? rows.get(key(SUMMARY)) : null;
            summary = row == null ? new OutcomeSummary() : OutcomeSummary.of(row);
        }
        return summary;
    }

    private void saveSummary() {
        rows.put(key(SUMMARY), summary().bytes());
    }

    /**
     * Lets a list apply to the state of a backup. Every shard needs that, to tell the others the origin of its work.
     */
    public void begin(UndoneTime undone, long nowMillis) {
        summary().begin(undone, nowMillis);
        saveSummary();
    }

    /** Adds an outcome to that list, unless the state has had it. */
    public void store(ListedOutcome outcome) {
        if (rows.get(key(STORED, outcome.id())) != null) {
            return;
        }
        if (!outcome.replaces().equals(outcome.id())) {
            ListedOutcome replaced = at(rows.get(key(STORED, outcome.replaces())));
            if (replaced != null) {
                delete(replaced);
            }
            rows.put(key(STORED, outcome.replaces()), ManagedRows.PRESENT);
        }
        rowsOf(outcome, rows::put);
        OutcomeSummary now = summary();
        now.unused += unrepeated.add(outcome) ? 1 : 0;
        now.highestIndex = Math.max(now.highestIndex, outcome.index());
        saveSummary();
    }

    static void rowsOf(ListedOutcome outcome, BiConsumer<byte[], byte[]> rows) {
        byte[] own = keyOf(BY_IDENTITY, outcome.identity(), outcome);
        rows.accept(own, outcome.bytes());
        rows.accept(key(STORED, outcome.id()), own);
        if (!outcome.similarity().equals(outcome.identity())) {
            rows.accept(keyOf(BY_SIMILARITY, outcome.similarity(), outcome), own);
            rows.accept(keyOf(BY_EMITTER, outcome.emitter(), outcome), own);
        }
    }

    /** Whether an effect that is emitted at this time may be compared with the list, so that its root is needed. */
    public boolean appliesAt(long millis) {
        OutcomeSummary now = summary();
        return now.active && (!now.hasExpired() || (now.expectsAny() && millis <= now.shownUntilMillis));
    }

    /** If an operator has had the effect delivered, the old service had no result, so its wait does not matter. */
    public Root rootOfResult(Effect effect, long nowMillis) {
        Root root = roots.of(effect);
        return decisionOn(effect) == Verdict.DELIVER ? root : afterWait(root, effect.elapsedMillis(), nowMillis);
    }

    /** Passes an effect's root on to the timer that continues its work without a fold. Call it before the removal. */
    public void becomesTimer(Effect effect, String timer, LogTime now) {
        if (appliesAt(now.elapsedMillis())) {
            roots.setOfTimer(timer, rootOfResult(effect, now.elapsedMillis()));
        }
    }

    /** The root of work that goes on now, and could have done so at an earlier elapsed time. */
    public Root afterWait(Root root, long sinceMillis, long nowMillis) {
        long waited = nowMillis - Math.max(sinceMillis, summary().startMillis);
        return waited < WAIT_MILLIS_MIN
                ? root
                : new Root(root.kind(), root.index(), root.clockIndex(), startOf(root) + waited);
    }

    private long startOf(Root root) {
        return Math.max(root.startMillis(), summary().startMillis);
    }

    /**
     * What another shard is told with a command. That shard takes work of the backup to be within the undone time, and
     * counts that time again. The expiry ends this for work that goes back and forth.
     */
    public Source.Origin originOf(Effect sent) {
        if (!isActive()) {
            return Source.Origin.UNKNOWN;
        }
        Root root = roots.of(sent);
        Kind kind = root.after(summary().cut);
        if (kind == Kind.CALLER) {
            return Source.Origin.CALLER;
        } else if (kind == Kind.OTHER_SHARD || summary().hasExpired() || !mayRepeat(sent, summary().spanMillis)) {
            return Source.Origin.UNKNOWN;
        }
        return root.clockIndex() > summary().cut ? Source.Origin.POSTPONED : Source.Origin.BACKUP;
    }

    /** Returns null for an effect that repeats nothing. Effects of one key must be asked for in their order. */
    public @Nullable Match match(Effect effect) {
        return isCompared(effect) ? match(effect, owners.apply(effect)) : null;
    }

    /** The same for a caller that knows the cell of the effect's entity. */
    public @Nullable Match match(Effect effect, byte[] owner) {
        if (!isCompared(effect)) {
            return null;
        }
        UUID emitter = ListedOutcome.emitterOf(owner, effect.value());
        UUID similarity = ListedOutcome.similarityOf(owner, effect.key(), effect.value());
        List<Map.Entry<byte[], Likeness>> lookups = List.of(
                Map.entry(key(BY_IDENTITY, ListedOutcome.ofPending(effect)), Likeness.EQUAL),
                Map.entry(key(BY_IDENTITY, ListedOutcome.identityOf(effect.key(), effect.value())), Likeness.EQUAL),
                Map.entry(key(BY_SIMILARITY, similarity), Likeness.OTHER_VALUE),
                Map.entry(key(BY_EMITTER, emitter), Likeness.OTHER_KEY));
        for (Map.Entry<byte[], Likeness> lookup : lookups) {
            ListedOutcome outcome = first(lookup.getKey(), effect);
            if (outcome != null) {
                return matchOf(effect, outcome, lookup.getValue());
            }
        }
        // No decision uses up one of these outcomes, so the first does not tell how long the others are expected.
        if (!mayRepeat(effect, summary().spanMillis)) {
            return null;
        } else if (first(key(BY_EMITTER, emitter.getMostSignificantBits()), effect) != null) {
            return matchOf(effect, null, Likeness.OTHER_TYPE);
        } else if (first(key(BY_SIMILARITY, similarity.getMostSignificantBits()), effect) != null) {
            return matchOf(effect, null, Likeness.OTHER_ENTITY);
        }
        return effect.index() >= summary().uncoveredIndex && mayRepeat(effect, summary().uncoveredMillis)
                ? matchOf(effect, null, Likeness.UNCOVERED)
                : null;
    }

    private boolean isCompared(Effect effect) {
        if (!isActive()) {
            return false;
        }
        Kind root = roots.of(effect).after(summary().cut);
        return root == Kind.BACKUP ? effect.elapsedMillis() <= summary().endMillis : root != Kind.CALLER;
    }

    /** Whether an effect is on time for a repetition of one that came this long after the restored time. */
    private boolean isWithin(Effect effect, long afterMillis) {
        return effect.elapsedMillis() - summary().startMillis <= latest(afterMillis);
    }

    /** Whether it would have been, if the work that leads to it had not waited. */
    private boolean mayRepeat(Effect effect, long afterMillis) {
        return effect.elapsedMillis() - startOf(roots.of(effect)) <= latest(afterMillis);
    }

    private static long latest(long afterMillis) {
        return afterMillis + afterMillis / 10 + LATE_MILLIS;
    }

    private Match matchOf(Effect effect, @Nullable ListedOutcome outcome, Likeness likeness) {
        return new Match(verdictOn(effect, outcome, likeness == Likeness.EQUAL), outcome, likeness);
    }

    private Verdict verdictOn(Effect effect, @Nullable ListedOutcome outcome, boolean equal) {
        OutcomeSummary now = summary();
        Verdict decided = decisionOn(effect);
        if (decided != null) {
            return decided;
        }
        Root root = roots.of(effect);
        // Only an operator who has seen the effect may complete one that a caller may have caused.
        if (outcome == null
                || outcome.certainty() == Certainty.UNKNOWN
                || outcome.index() <= now.expiredIndex
                || !isWithin(effect, outcome.afterMillis())
                || !root.after(outcome.cut()).isRestored()) {
            return now.standing == Verdict.DELIVER ? Verdict.DELIVER : Verdict.ASK;
        }
        // A run at a time that the old service has not reached may be new, because a job can skip those that it missed.
        boolean certain = outcome.certainty() == Certainty.REPEATS && root.clockIndex() <= outcome.cut();
        return certain && equal ? Verdict.COMPLETE : now.standing;
    }

    private @Nullable Verdict decisionOn(Effect effect) {
        byte[] decided = rows.get(key(DECIDED, effect.id()));
        return decided == null ? null : VERDICTS.get(decided[0]);
    }

    /** Skips the outcomes of an earlier list, if the effect follows from a caller's command since that restore. */
    private @Nullable ListedOutcome first(byte[] prefix, Effect effect) {
        Root root = roots.of(effect);
        byte[] value = rows.first(prefix, each -> {
            ListedOutcome found = root.kind() == Kind.CALLER ? outcomeIn(prefix, each) : null;
            return found != null && root.after(found.cut()) == Kind.CALLER;
        });
        ListedOutcome outcome = value == null ? null : outcomeIn(prefix, value);
        return outcome == null || outcome.index() > effect.index() ? null : outcome;
    }

    private @Nullable ListedOutcome outcomeIn(byte[] prefix, byte[] value) {
        return OutcomeRows.hasKind(prefix, BY_IDENTITY) ? ListedOutcome.of(value) : at(value);
    }

    private @Nullable ListedOutcome at(byte @Nullable [] key) {
        byte[] value = key != null && OutcomeRows.hasKind(key, BY_IDENTITY) ? rows.get(key) : null;
        return value == null ? null : ListedOutcome.of(value);
    }

    /**
     * Uses up the outcome of an effect that leaves the backlog. If it was held up, so is what follows from it. Only an
     * effect that came in time or uses up an outcome extends the list, or each period of a timer would do so again.
     */
    public void removed(Effect effect, long nowMillis) {
        if (!isActive()) {
            return;
        }
        Match match = match(effect);
        ListedOutcome used = match != null && match.usesUp() ? match.outcome() : null;
        if (used != null) {
            delete(used);
        }
        if (isCompared(effect) && !summary().hasExpired()) {
            boolean waited = nowMillis - effect.elapsedMillis() > LATE_MILLIS;
            long span = summary().spanMillis;
            boolean inTime = roots.of(effect).kind() == Kind.RELAYED ? isWithin(effect, span) : mayRepeat(effect, span);
            if (inTime ? waited : used != null) {
                resumed(nowMillis);
            }
        }
        roots.removed(effect);
    }

    /** Work that was held up goes on, so what follows from it gets as much time as at the beginning. */
    public void resumed(long nowMillis) {
        if (appliesAt(nowMillis)) {
            summary().extendFrom(nowMillis);
            saveSummary();
        }
    }

    private void delete(ListedOutcome outcome) {
        rows.delete(keyOf(BY_IDENTITY, outcome.identity(), outcome));
        rows.delete(keyOf(BY_SIMILARITY, outcome.similarity(), outcome));
        rows.delete(keyOf(BY_EMITTER, outcome.emitter(), outcome));
        summary().unused -= unrepeated.remove(outcome.id()) ? 1 : 0;
        saveSummary();
    }

    /** Records an operator's decision about one effect. */
    public void decide(Effect effect, Verdict verdict) {
        rows.put(key(DECIDED, effect.id()), new byte[] {(byte) VERDICTS.indexOf(verdict)});
    }

    /** The same about all doubtful effects, now and later. */
    public void decideAll(Verdict verdict) {
        summary().standing = verdict;
        saveSummary();
    }

    /** The decision about all doubtful effects. */
    public Verdict standing() {
        return summary().standing;
    }

    /** The number of outcomes that are not used up, and so still hold their results. */
    public long unusedCount() {
        return summary().unused;
    }

    /** The number of undone effects that the group has not repeated until their list has expired. */
    public long unrepeatedCount() {
        return summary().hasExpired() ? summary().unused : 0;
    }

    /** Appends those to a page of the backlog that has room for more. */
    public RowPage<Effect> withUnrepeated(RowPage<Effect> page, long afterSequence, int limit) {
        return unrepeatedCount() == 0 ? page : unrepeated.append(page, afterSequence, limit, unrepeatedCount());
    }

    /** Forgets one of those, and returns whether there was one with this id. */
    public boolean dismiss(String id) {
        UUID parsed;
        try {
            parsed = UUID.fromString(id);
        } catch (IllegalArgumentException malformed) {
            return false;
        }
        if (unrepeatedCount() == 0 || !unrepeated.remove(parsed)) {
            return false;
        }
        summary().unused--;
        saveSummary();
        ListedOutcome outcome = at(rows.get(key(STORED, parsed)));
        if (outcome != null) {
            delete(outcome);
        }
        return true;
    }

    /**
     * Ends an entry while a list is stored. A hold postpones the repetitions. Once none can come and none waits, the
     * rows are deleted.
     *
     * @param held whether timers or effects are held
     */
    public void advance(long index, LogTime time, boolean held, EffectBacklog effects) {
        OutcomeSummary now = summary();
        long nowMillis = time.elapsedMillis();
        if (now.started(time.clockMillis())) {
            saveSummary();
        }
        if (nowMillis <= now.endMillis) {
            if (held && nowMillis - now.startMillis >= RESTART_EVERY_MILLIS) {
                now.startMillis = nowMillis;
                now.extendFrom(nowMillis);
                saveSummary();
            }
        } else if (index % SWEEP_EVERY_ENTRIES == 0) {
            expire(now, nowMillis, effects);
        }
    }

    private void expire(OutcomeSummary now, long nowMillis, EffectBacklog effects) {
        if (!now.hasExpired() && hasNoneUntil(now.endMillis, effects)) {
            now.expiredIndex = now.highestIndex;
            now.shownUntilMillis = nowMillis + SHOWN_MILLIS;
            saveSummary();
        } else if (!appliesAt(nowMillis) && (!now.expectsAny() || hasNoneUntil(now.shownUntilMillis, effects))) {
            sweep(now);
        }
    }

    private static boolean hasNoneUntil(long millis, EffectBacklog effects) {
        Effect oldest = effects.oldest();
        return oldest == null || oldest.elapsedMillis() > millis;
    }

    private void sweep(OutcomeSummary now) {
        now.active = !rows.sweep(row -> now.unused -= OutcomeRows.hasKind(row.key(), UNREPEATED) ? 1 : 0);
        now.spanMillis = 0;
        now.cover();
        saveSummary();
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
}
