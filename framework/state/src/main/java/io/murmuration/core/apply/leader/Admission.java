package io.murmuration.core.apply.leader;

import io.murmuration.core.apply.ActionMeter;
import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.Blueprint;
import io.murmuration.core.apply.Change;
import io.murmuration.core.apply.FoldFailed;
import io.murmuration.core.apply.PreparedEntry;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.apply.tables.IdempotencyKeys;
import io.murmuration.core.apply.tables.ReplyLimits;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.request.KeyedCommand;
import io.murmuration.core.model.text.Printable;
import io.murmuration.machine.internal.CellKeys;
import io.murmuration.machine.internal.IndexNotReady;
import io.murmuration.machine.internal.InvalidKeys;
import io.murmuration.machine.internal.Refusals;
import io.murmuration.machine.internal.SchemaChange;
import io.murmuration.machine.spi.EntityRefused;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Checks a change against every limit, before the leader logs its entry. The limits depend on this node's memory and
 * release, so a committed entry never meets them. Not thread-safe; on the hot path.
 */
@SuppressWarnings("deprecation") // the entity types of machine.spi are deprecated for users only
final class Admission {
    private static final int REASON_CHARS_MAX = 800;

    private final AppliedState<?> state;
    private final Blueprint<?> blueprint;
    private final SentCommands sent;
    private final GrowthCheck growth;
    private final DiskCheck disk;
    private final BacklogCheck backlog;

    /** The state is the speculative one, before each change. */
    Admission(AppliedState<?> state, SentCommands sent, GrowthCheck growth, DiskCheck disk) {
        this.state = state;
        this.blueprint = state.blueprint();
        this.sent = sent;
        this.growth = growth;
        this.disk = disk;
        this.backlog = new BacklogCheck(state, sent);
    }

    /** Refuses an idempotency key that would make the group drop another early. This needs no fold. */
    @Nullable
    Refusal checkKey(KeyedCommand keyed, long bytesMax) {
        IdempotencyKeys keys = state.managed().keys;
        long bytes =
                keyed.retained().stream().mapToLong(IdempotencyKeys::sizeOf).sum();
        if (keys.hasRoom(bytes, bytesMax) || keys.hasRoom(bytes - keys.expiredBytes(), bytesMax)) {
            return null;
        }
        return new Refusal(
                FailureCause.KEYS_FULL,
                String.format(
                        Locale.ROOT,
                        "The command was not applied, because the group retains %,d idempotency keys and has no"
                                + " room for another. Retry when older keys have expired, or change retainingKeys.",
                        keys.count()));
    }

    /** Returns the first limit that a change exceeds, or null. */
    @Nullable
    Refusal check(PreparedEntry next, Change change) {
        boolean proposed = next.payload() instanceof Payload.Proposed;
        // First, because a retry after a temporary refusal would only meet this one.
        Refusal refusal = proposed ? checkReply(next, change) : checkResult(next, change);
        if (refusal == null && proposed) {
            refusal = growth.checkCommand(state, next.keyed(), change);
        }
        // A timer that cannot be set aside would be lost.
        if (refusal == null && (next.timer() == null || state.rules().holdsTimers())) {
            refusal = checkSent(change);
        }
        if (refusal == null) {
            refusal = backlog.check(next, change);
        }
        if (refusal == null && !proposed) {
            refusal = growth.checkWork(state, next, change);
        }
        if (refusal == null) {
            refusal = disk.check(next, change);
        }
        return refusal == null ? checkFormats(next, change) : refusal;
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

    /** The command would take effect, and its caller would lose what the reply holds, such as claimed jobs. */
    private @Nullable Refusal checkReply(PreparedEntry next, Change change) {
        String oversized = change.oversizedReply();
        if (oversized == null
                || !state.rules().boundsReplies()
                || !state.logsResults()
                || repliesWithEntity(change)
                || Origin.of(next, sent, blueprint.codec()) != Origin.CALLER) {
            return null;
        }
        String why = "The command was not applied, because its caller would not get the reply. " + oversized;
        String command = change.fold().command().getClass().getName();
        return new Refusal(FailureCause.REPLY_TOO_LARGE, why, command, Refusals.ofSize(why), "");
    }

    /** Such a reply loses nothing, and a refusal would block every command of an entity that has grown. */
    private static boolean repliesWithEntity(Change change) {
        RowTable table = Objects.requireNonNull(change.fold().table());
        // A fold stores its own entity last.
        RowTable.Write last = table.writeAt(change.meta().index());
        Object entity = last == null ? null : last.entity();
        return entity != null
                && table.isUnchanged(
                        entity, Objects.requireNonNull(change.fold().result().reply()));
    }

    /** No caller would learn that the framework has rejected the command. */
    private @Nullable Refusal checkResult(PreparedEntry next, Change change) {
        if (!state.rules().keepsWork() || !InvalidKeys.isRefusal(change.fold().result())) {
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

    private @Nullable Refusal checkFormats(PreparedEntry next, Change change) {
        String why = EventLimits.whyRefused(change.actions(), state.rules().allowsEvents());
        boolean ofSize = why != null && state.rules().allowsEvents();
        // A member that is rolled back would take any other cell for an entity.
        if (why == null
                && !state.rules().storesRows()
                && !change.edits().isEmpty()
                && change.edits().stream().anyMatch(edit -> !CellKeys.isOfFirstKind(edit.key()))) {
            why = "Kinds, tables, indices and requests need feature level 6. Upgrade all members,"
                    + " and let them activate it.";
        }
        return why == null
                ? null
                : refusalOf(
                        next,
                        FoldFailed.threw(
                                blueprint.group(),
                                next.index(),
                                change.fold().command(),
                                ofSize ? Refusals.ofSize(why) : Refusals.of(why)));
    }

    /** Finds the cause of a failed evaluation. */
    Refusal refusalOf(PreparedEntry next, FoldFailed failure) {
        Throwable thrown = failure.getCause();
        if (thrown instanceof ActionMeter.NoRoom noRoom) {
            return new Refusal(FailureCause.NO_MEMORY, GrowthCheck.REFUSAL + thrown.getMessage())
                    .awaiting(noRoom.awaited());
        }
        boolean handled = (blueprint.machine().options().rejectsOnException() && !(thrown instanceof OutOfMemoryError))
                || thrown instanceof EntityRefused;
        String unreadable = (handled || state.logsResults())
                        && next.timer() != null
                        && state.rules().holdsTimers()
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
        if (thrown.getCause() instanceof IndexNotReady building && state.rules().keepsWork()) {
            return new Refusal(FailureCause.INDEX_NOT_READY, why, failure).awaiting(building.awaited());
        }
        if (state.logsResults() && failure.unreadableEntity() != null) {
            return WithheldEntities.refusalOf(thrown, next.entry().id().term());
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

    RefusalOutcome outcomeOf(PreparedEntry next, Refusal refusal) {
        RefusalOutcome outcome = refusal.cause().outcomeFor(Origin.of(next, sent, blueprint.codec()), state.rules());
        if (outcome == RefusalOutcome.REFUSED && refusal.cause().isOfSize()) {
            return RefusalOutcome.RETRIED; // No results are logged, or even the refusal is too large to send.
        }
        boolean bounded = outcome == RefusalOutcome.SET_ASIDE && refusal.cause().isBounded() && !mustKeep(next.timer());
        return bounded && !growth.maySetAside(state) ? RefusalOutcome.DROPPED : outcome;
    }

    /** Whether a timer may have been set aside before, or is a migration or maintenance. */
    private boolean mustKeep(ManagedState.@Nullable Timer timer) {
        String ofFramework = blueprint.machine().options().entities() ? "//" : ManagedState.Timer.RESULT;
        return timer != null
                && (timer.dueMillis() <= state.managed().retriedUntilMillis
                        || timer.key().startsWith(ofFramework));
    }
}
