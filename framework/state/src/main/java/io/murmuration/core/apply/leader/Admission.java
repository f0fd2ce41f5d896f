package io.murmuration.core.apply.leader;

import io.murmuration.core.apply.ActionMeter;
import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.Blueprint;
import io.murmuration.core.apply.Change;
import io.murmuration.core.apply.FoldFailed;
import io.murmuration.core.apply.PreparedEntry;
import io.murmuration.core.apply.tables.IdempotencyKeys;
import io.murmuration.core.apply.tables.ReplyLimits;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.request.KeyedCommand;
import io.murmuration.core.model.text.Printable;
import io.murmuration.machine.internal.HandledRejections;
import io.murmuration.machine.internal.IndexNotReady;
import io.murmuration.machine.internal.InvalidKeys;
import io.murmuration.machine.internal.RefusalCause;
import io.murmuration.machine.internal.Refusals;
import io.murmuration.machine.internal.SchemaChange;
import io.murmuration.machine.spi.EntityRefused;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the leader logs a command, by two ordered lists of checks: one before its fold, and one after it. The
 * first refusal counts. The limits depend on this node's memory and release, so a committed entry never meets them.
 *
 * <p>A new limit is a check, an entry in one of the lists, and a row in {@link FailureCause}. Not thread-safe; on the
 * hot path.
 */
final class Admission {
    private static final int REASON_CHARS_MAX = 800;

    private final AppliedState<?> state;
    private final Blueprint<?> blueprint;
    private final SentCommands sent;
    private final GrowthCheck growth;
    private final PartitionShares shares;
    private final DiskCheck disk;
    private final List<BeforeFold> beforeFold;
    private final List<AfterFold> afterFold;

    /**
     * What the checks need besides the state, and changes between dry runs.
     *
     * @param keyBytesMax the size at which new idempotency keys are refused, or 0
     */
    record Conditions(long keyBytesMax, ReleaseGuard releases) {}

    /** Returns null to admit the command. */
    @FunctionalInterface
    private interface BeforeFold {
        @Nullable
        Refusal check(PreparedEntry next, Conditions conditions);
    }

    /** Returns null to admit the change. */
    @FunctionalInterface
    private interface AfterFold {
        @Nullable
        Refusal check(PreparedEntry next, Change change, Conditions conditions);
    }

    /** The state is the speculative one, before each change. */
    Admission(
            AppliedState<?> state,
            SentCommands sent,
            Supplier<Set<String>> unavailable,
            GrowthCheck growth,
            DiskCheck disk,
            Upgrades upgrades,
            UnfinishedFolds unfinished) {
        this.state = state;
        this.blueprint = state.blueprint();
        this.sent = sent;
        this.growth = growth;
        this.disk = disk;
        ResultPartitions partitions = new ResultPartitions(blueprint.machine(), sent, blueprint.codec());
        ReplyCheck replies = new ReplyCheck(state, sent);
        this.shares = new PartitionShares(state, growth::room);
        BacklogCheck backlog = new BacklogCheck(state, sent, unavailable, shares);
        TimerOwners owners = new TimerOwners(blueprint.machine());
        this.beforeFold = List.of(
                (next, conditions) -> checkKey(next, conditions.keyBytesMax()),
                (next, conditions) -> upgrades.refusal(Objects.requireNonNull(next.command())),
                (next, conditions) -> unfinished.refusal(next, state),
                (next, conditions) -> partitions.check(next, state));
        this.afterFold = List.of(
                // First, because a retry after a temporary refusal would only meet this one.
                (next, change, conditions) -> replies.check(next, change),
                (next, change, conditions) -> isProposed(next) ? null : checkResult(next, change),
                (next, change, conditions) -> next.timer() == null || !state.logsResults()
                        ? null
                        : owners.check(
                                next.timer(),
                                change.fold().command(),
                                next.entry().id().term()),
                (next, change, conditions) ->
                        isProposed(next) ? growth.checkCommand(state, next.keyed(), change) : null,
                (next, change, conditions) -> checkSent(change),
                (next, change, conditions) -> backlog.check(next, change),
                (next, change, conditions) -> isProposed(next) ? null : growth.checkWork(state, next, change),
                (next, change, conditions) -> disk.check(next, change),
                (next, change, conditions) -> checkEvents(next, change),
                (next, change, conditions) -> conditions.releases().check(next, change));
    }

    /** Returns why an entry's command must not be folded, or null. */
    @Nullable
    Refusal checkCommand(PreparedEntry next, Conditions conditions) {
        Refusal refusal = null;
        for (int at = 0; refusal == null && at < beforeFold.size(); at++) {
            refusal = beforeFold.get(at).check(next, conditions);
        }
        return refusal;
    }

    /** Returns why the result of its fold must not be logged, or null. */
    @Nullable
    Refusal checkChange(PreparedEntry next, Change change, Conditions conditions) {
        Refusal refusal = null;
        for (int at = 0; refusal == null && at < afterFold.size(); at++) {
            refusal = afterFold.get(at).check(next, change, conditions);
        }
        return refusal;
    }

    /** Whether a caller or another shard has sent the command, unlike that of a timer or an effect's result. */
    private static boolean isProposed(PreparedEntry next) {
        return next.payload() instanceof Payload.Proposed;
    }

    /** Refuses an idempotency key that would make the group drop another early. */
    private @Nullable Refusal checkKey(PreparedEntry next, long bytesMax) {
        KeyedCommand keyed = next.keyed();
        if (keyed == null || bytesMax <= 0) {
            return null;
        }
        IdempotencyKeys keys = state.managed().keys;
        long bytes =
                keyed.retained().stream().mapToLong(IdempotencyKeys::sizeOf).sum();
        if (keys.hasRoom(bytes, bytesMax) || keys.hasRoom(bytes - keys.expiredBytes(), bytesMax)) {
            return null;
        }
        if (keyed.account() != null) {
            return KeyAccounts.checkReserve(
                    keys, keyed.account(), bytes, bytesMax, next.time().elapsedMillis());
        }
        String why = String.format(
                Locale.ROOT,
                "The command was not applied, because the group retains %,d idempotency keys and has no"
                        + " room for another. Retry when older keys have expired, or change retainingKeys.",
                keys.count());
        ManagedState.Key oldest = keys.oldest();
        if (oldest != null) {
            long age = next.time().elapsedMillis() - oldest.elapsedMillis();
            why = RefusalCause.withDelay(why, keys.retention().millis() - age);
        }
        return new Refusal(FailureCause.KEYS_FULL, why);
    }

    /** Returns why the next rows of an index cannot be built, or null. */
    @Nullable
    String checkBuild(SchemaChange step, long index) {
        if (disk.isShort()) {
            return "It continues when the group has disk space for it. " + disk.remedy();
        }
        try {
            String why = growth.checkBuild(
                    state, Objects.requireNonNull(state.schema()).evaluate(step, index));
            return why == null ? null : "It continues when the leader has memory for it. " + why;
        } catch (EntityRefused refused) {
            return "Correct the row, or replace the index with one of another name. "
                    + Printable.of(String.valueOf(refused.getMessage()), REASON_CHARS_MAX)
                            .replaceFirst("\\.?$", ".");
        }
    }

    /** Refuses a timer or an effect's result with an invalid key, because no caller would see its rejection. */
    private @Nullable Refusal checkResult(PreparedEntry next, Change change) {
        if (!InvalidKeys.isRefusal(change.fold().result())) {
            return null;
        }
        String why = Objects.requireNonNull(change.fold().result().reason());
        if (next.timer() != null && next.timer().key().startsWith(ManagedState.Timer.VERSION)) {
            why += " Discard this timer, and repeat the command with a valid key in the next machine version.";
        }
        return new Refusal(FailureCause.INVALID_KEY, why, change.command().manifest(), Refusals.of(why), "");
    }

    private @Nullable Refusal checkSent(Change change) {
        String why = sent.whyTooLarge(change.actions(), blueprint.codec());
        return why == null ? null : new Refusal(FailureCause.SENT_TOO_LARGE, why, "", new SentTooLarge(why), "");
    }

    private @Nullable Refusal checkEvents(PreparedEntry next, Change change) {
        String why = EventLimits.whyRefused(change.actions());
        return why == null
                ? null
                : refusalOf(
                        next,
                        FoldFailed.threw(
                                blueprint.group(), next.index(), change.fold().command(), Refusals.ofSize(why)));
    }

    /** Finds the cause of a failed evaluation. */
    Refusal refusalOf(PreparedEntry next, FoldFailed failure) {
        Throwable thrown = failure.getCause();
        if (thrown instanceof ActionMeter.NoRoom noRoom) {
            return new Refusal(FailureCause.NO_MEMORY, GrowthCheck.REFUSAL + thrown.getMessage())
                    .awaiting(noRoom.awaited());
        }
        if (thrown != null && HandledRejections.isCauseOf(thrown)) {
            return new Refusal(
                    FailureCause.REJECTION_HANDLED,
                    Printable.of(String.valueOf(thrown.getMessage()), REASON_CHARS_MAX),
                    failure);
        }
        // No program throws these routinely, so they use up no idempotency key.
        boolean unexpected =
                thrown instanceof OutOfMemoryError || (thrown instanceof LinkageError && state.logsResults());
        boolean handled =
                (blueprint.machine().options().rejectsOnException() && !unexpected) || thrown instanceof EntityRefused;
        String unreadable = (handled || state.logsResults()) && next.timer() != null
                ? UnreadableValues.whyNot(next.timer(), blueprint.machine(), blueprint.codec())
                : null;
        if (unreadable != null) {
            return new Refusal(FailureCause.UNREADABLE, unreadable, failure);
        }
        if (thrown == null || !handled || !failure.foldThrew()) {
            return state.logsResults()
                    ? new Refusal(FailureCause.FOLD_FAILED, ReplyLimits.truncated(failure.problem()), failure)
                    : new Refusal(FailureCause.UNHANDLED, failure.problem(), failure);
        }
        String why = ReplyLimits.truncated(
                "The fold for " + failure.command() + " threw " + FoldFailed.describe(thrown) + ".");
        if (thrown.getCause() instanceof IndexNotReady building) {
            return new Refusal(FailureCause.INDEX_NOT_READY, why, failure).awaiting(building.awaited());
        }
        if (state.logsResults() && failure.unreadableEntity() != null) {
            // The queue changes with the leader. All timers are then tried, so that one entity holds up no other.
            String remedy = " The leader needs the release that wrote it, or another that reads it.";
            return new Refusal(FailureCause.UNREADABLE_ENTITY, ReplyLimits.truncated(thrown.getMessage() + remedy))
                    .awaiting("a release that reads their entities (leader of term "
                            + next.entry().id().term() + ")");
        }
        if (Refusals.isOfSize(thrown)) {
            return new Refusal(FailureCause.TOO_LARGE, why, failure);
        }
        if (Refusals.isOfInput(thrown)) {
            return new Refusal(FailureCause.INVALID_ROWS, why, failure);
        }
        return new Refusal(
                thrown instanceof EntityRefused ? FailureCause.BAD_VALUE : FailureCause.FOLD_THREW, why, failure);
    }

    /** Whether the entry is a request whose sender should get this refusal as its answer. */
    boolean answersWith(PreparedEntry next, Refusal refusal) {
        return refusal.cause().isOfSize() && Origin.of(next, sent, blueprint.codec()) == Origin.REQUEST;
    }

    /** What becomes of a refused command, with the reason that is logged for it. */
    record Ruling(Refusal refusal, RefusalOutcome outcome) {}

    Ruling ruleOn(PreparedEntry next, Refusal refusal) {
        RefusalOutcome outcome = refusal.cause().outcomeFor(Origin.of(next, sent, blueprint.codec()));
        if (outcome == RefusalOutcome.REFUSED && refusal.cause().isOfSize()) {
            // No results are logged, or even the refusal is too large to send.
            return new Ruling(refusal, RefusalOutcome.RETRIED);
        }
        if (outcome == RefusalOutcome.EXEMPT && refusal.cause() == FailureCause.REJECTION_HANDLED) {
            // Only work without a caller has this cause, but the test kit delivers a sent command without its envelope.
            return new Ruling(refusal, RefusalOutcome.RETRIED);
        }
        if (outcome != RefusalOutcome.SET_ASIDE || !refusal.cause().isBounded() || shares.setsAside(next, growth)) {
            return new Ruling(refusal, outcome);
        }
        // Without room, work stays as it is stored: a timer gets no reason, and a result's effect stays pending.
        return next.timer() != null
                ? new Ruling(refusal.because("See the leader's log."), outcome)
                : new Ruling(
                        refusal.because(
                                "Too much work is set aside to add this, so retry or discard that. " + refusal.why()),
                        RefusalOutcome.RETRIED);
    }
}
