package io.murmuration.core.apply.leader;

import io.murmuration.core.apply.ActionMeter;
import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.Change;
import io.murmuration.core.apply.EntryApplier;
import io.murmuration.core.apply.FoldFailed;
import io.murmuration.core.apply.HeapQuota;
import io.murmuration.core.apply.PreparedEntry;
import io.murmuration.core.apply.result.ResultWriter;
import io.murmuration.core.apply.rows.RowEffects;
import io.murmuration.core.apply.schema.ReplicaSchema;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.Payload;
import io.murmuration.machine.internal.Request;
import io.murmuration.machine.internal.RequestOrAnswer;
import io.murmuration.machine.internal.SchemaChange;
import io.murmuration.machine.internal.SchemaChange.Step;
import io.murmuration.machine.spi.Relayed;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The leader's state after the entries that it has decided on, committed or not. Each command is evaluated on it,
 * admitted, and applied to it. Not thread-safe; on the hot path.
 */
final class SpeculativeState {
    private static final long REPLY_BYTES_MAX = 32 << 10;

    final AppliedState<?> state;
    final DiskCheck disk;

    /** Whether the application's state is mutable, so that a fold that is refused may have changed it. */
    final boolean mutable;

    private final AppliedState<?> committed;
    private final EntryApplier applier;
    private final GrowthCheck growth;
    private final Admission admission;
    private final ActionMeter meter;
    private final ResultWriter results;
    private final Upgrades upgrades;
    private final UnfinishedFolds unfinished;
    private final LeaderPort port;
    private final KeyAccounts accounts;
    private @Nullable Payload result;

    /**
     * The warning that the current fold's rejection has discarded rows. It is logged only if no sender gets an answer.
     */
    private @Nullable String rollback;

    private long repliesEvictedAt = -REPLY_BYTES_MAX;

    /** What becomes of an entry that is not admitted. The payload is logged in its place. */
    record Decision(PreparedEntry entry, Refusal refusal, RefusalOutcome outcome, Payload payload) {}

    SpeculativeState(
            AppliedState<?> copy,
            boolean mutable,
            AppliedState<?> committed,
            SentCommands sent,
            Supplier<Set<String>> unavailable,
            HeapQuota room,
            UnfinishedFolds unfinished,
            LeaderPort port) {
        this.state = copy;
        this.mutable = mutable;
        this.committed = committed;
        copy.managed().setAsideInReserve = committed.managed().setAsideInReserve;
        if (copy.managed().effects instanceof RowEffects own
                && committed.managed().effects instanceof RowEffects original
                && copy.applied().equals(committed.applied())) {
            own.inheritUse(original);
        }
        // It answers no caller, so it need not recognize a retry by its contents.
        this.applier = new EntryApplier(copy, command -> 0);
        this.growth = new GrowthCheck(room, copy.blueprint().machine().options());
        this.disk = new DiskCheck(copy);
        this.meter = new ActionMeter(copy, room);
        copy.evaluator().meterWith(meter);
        this.results = new ResultWriter(copy);
        this.upgrades = new Upgrades(copy, results);
        this.admission = new Admission(copy, sent, unavailable, growth, disk, upgrades, unfinished);
        this.unfinished = unfinished;
        this.port = port;
        this.accounts = new KeyAccounts(copy);
    }

    /**
     * Applies the next entry or what replaces it. Returns null if the entry is admitted.
     *
     * @param keyBytesMax the size at which new idempotency keys are refused, or 0
     */
    @Nullable
    Decision advance(Entry entry, long keyBytesMax, ReleaseGuard releases) {
        evictReplies();
        PreparedEntry next = accounts.charged(PreparedEntry.of(entry, state));
        Admission.Conditions conditions = new Admission.Conditions(keyBytesMax, releases);
        Refusal refusal;
        try {
            refusal = applyIfAdmitted(next, conditions);
        } catch (FoldFailed failure) {
            refusal = admission.refusalOf(next, failure);
            if (refusal.cause().isOfReading()) {
                port.failedToRead(failure.unreadableEntity());
            } else if (refusal.thrown() instanceof LinkageError
                    && state.logsResults()
                    && !releases.request().voters().majority().isEmpty()) {
                port.lacksClass(refusal.why());
            }
            refusal = releases.afterFailure(refusal);
        }
        if (refusal != null && decidesResults() && admission.answersWith(next, refusal)) {
            refusal = refuseRequest(next, refusal.why(), conditions);
        }
        if (refusal == null) {
            return null;
        }
        meter.refused(next.index());
        Admission.Ruling ruling = admission.ruleOn(next, refusal);
        refusal = ruling.refusal();
        RefusalOutcome outcome = ruling.outcome();
        // A Gateway resends a command that gets no answer.
        boolean unanswered = outcome == RefusalOutcome.OVERLOADED && unfinished.mayEndSoon(next, state);
        Payload payload = unanswered
                ? new Payload.NoOp()
                : refusal.payloadFor(next.entry().payload(), outcome);
        if (outcome != RefusalOutcome.STOPS) {
            apply(PreparedEntry.of(new Entry(entry.id(), entry.timeMillis(), payload), state), null);
        }
        return new Decision(next, refusal, outcome, payload);
    }

    /** Returns what to log for the payload that was just admitted, or null to log it as it is. */
    @Nullable
    Payload takeEvaluated() {
        Payload evaluated = result;
        result = null;
        return evaluated;
    }

    /** Returns this release's description or an upgrade, if that must be logged before an entry. */
    @Nullable
    Payload requiredBefore(Entry next) {
        ReplicaSchema schema = state.schema();
        if (schema == null) {
            return null;
        }
        Step step = next.payload() instanceof Payload.SchemaChanged asked
                ? SchemaChange.parse(asked.change()).step()
                : null;
        if (!schema.isCurrent()) {
            return step == Step.DESCRIBE
                    ? null
                    : new Payload.SchemaChanged(schema.description().text());
        }
        return step != Step.UPGRADE && step != Step.ADOPT && upgrades.isDue(next) ? Upgrades.UPGRADE : null;
    }

    /** Applies a change of the schema or what replaces it, and returns what to log. */
    Payload advanceSchema(Entry entry, Payload.SchemaChanged asked, ReleaseGuard releases) {
        ResultWriter.Written written = null;
        SchemaChange change = SchemaChange.parse(asked.change());
        String blocked = change.step() == Step.BUILD ? admission.checkBuild(change, entry.index()) : null;
        if (blocked != null) {
            port.warn("the build of the index " + change.target() + " is blocked (" + blocked + ")");
            change = new SchemaChange(
                    Step.BLOCK,
                    change.target(),
                    "The index " + change.target() + " is being built, but is blocked. " + blocked);
        } else if (change.step() == Step.DESCRIBE) {
            // A machine version may have been activated while it was queued.
            change = Objects.requireNonNull(state.schema()).description();
        } else if (change.step() == Step.UPGRADE) {
            rollback = null;
            Upgrades.Attempt attempt = upgrades.attempt(PreparedEntry.of(entry, state), releases, port);
            if (rollback != null) {
                port.warn(rollback);
            }
            change = attempt.change();
            written = attempt.result();
        }
        Payload payload = new Payload.SchemaChanged(change.text());
        apply(
                PreparedEntry.of(new Entry(entry.id(), entry.timeMillis(), payload), state),
                written == null ? null : written.change());
        return written == null ? payload : new Payload.Evaluated(payload, written.bytes());
    }

    private @Nullable Refusal applyIfAdmitted(PreparedEntry next, Admission.Conditions conditions) {
        if (next.command() == null) {
            apply(next, null);
            return null;
        }
        Refusal refusal = admission.checkCommand(next, conditions);
        if (refusal != null) {
            return refusal;
        }
        disk.beforeFold();
        rollback = null;
        return admit(next, state.evaluator().evaluate(next), conditions);
    }

    /** Whether no replica evaluates a command again. The test kit's only replica applies the kept change. */
    private boolean decidesResults() {
        return state.logsResults() || (!committed.blueprint().stored() && !mutable);
    }

    /** Applies a result that only sends the refusal. Returns why even that is not admitted, or null. */
    private @Nullable Refusal refuseRequest(PreparedEntry next, String why, Admission.Conditions conditions) {
        meter.refused(next.index());
        disk.beforeFold();
        try {
            return admit(
                    next,
                    state.evaluator().evaluateRefusing(next, Objects.requireNonNull(next.command()), why),
                    conditions);
        } catch (FoldFailed failure) {
            return admission.refusalOf(next, failure);
        }
    }

    private @Nullable Refusal admit(PreparedEntry next, Change change, Admission.Conditions conditions) {
        Refusal refusal = admission.checkChange(next, change, conditions);
        if (refusal == null) {
            if (rollback != null && !isAnswered(next, change.fold().command())) {
                port.warn(rollback);
            }
            apply(next, state.logsResults() ? logged(next, change) : change);
        }
        return refusal;
    }

    void rolledBack(String warning) {
        rollback = warning;
    }

    private static boolean isAnswered(PreparedEntry next, Object command) {
        return RequestOrAnswer.in(command) instanceof Request<?>
                || (next.payload() instanceof Payload.Proposed && !(command instanceof Relayed<?>));
    }

    /** This state advances by what the replicas will read, so that it cannot differ from theirs. */
    private Change logged(PreparedEntry next, Change change) {
        ResultWriter.Written written = results.write(next, change);
        if (change.replyLoss() != null && next.payload() instanceof Payload.Proposed) {
            port.report(
                    "a reply is lost (it cannot be encoded unchanged) command="
                            + change.fold().command().getClass().getName() + " index=" + next.index(),
                    change.replyLoss());
        }
        result = new Payload.Evaluated(next.entry().payload(), written.bytes());
        return written.change();
    }

    private void apply(PreparedEntry next, @Nullable Change change) {
        if (change != null && state.table() != null) {
            committed.kept().add(change, !mutable);
        }
        applier.apply(next, change, null);
        if (state.managed().areRows()) {
            state.rows().advanceIndex();
            committed.kept().addRows(next.index(), state.rows().writtenBytes());
        }
    }

    /** It answers no caller, so it needs no replies. */
    private void evictReplies() {
        if (state.sessions().rememberedBytes() - repliesEvictedAt >= REPLY_BYTES_MAX
                && state.sessions().replyBytes() > REPLY_BYTES_MAX) {
            repliesEvictedAt = state.sessions().rememberedBytes();
            state.evictReplies(0);
        }
    }

    /** Whether it should start from the committed state again, to share its objects. */
    boolean needsFreshCopy() {
        return !mutable && growth.needsFreshCopy(committed);
    }
}
