package io.murmuration.core.apply;

import io.murmuration.core.apply.OutcomeChain.Kind;
import io.murmuration.core.apply.tables.Timers;
import io.murmuration.core.model.ClientRpc.Outcome;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.ClientRpc.Reply.Aborted.Cause;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.InvariantViolation;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.request.KeyedCommand;
import io.murmuration.core.model.request.SourcedCommand;
import io.murmuration.core.model.request.SystemCommand;
import io.murmuration.machine.internal.SchemaChange;
import java.util.Objects;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Applies an entry, with the {@link Change} of its command, to a state (§5.3, §8). It checks no limit, and only carries
 * out the decisions that the leader has logged. Not thread-safe; on the hot path.
 */
public final class EntryApplier {
    private final AppliedState<?> state;
    private final OutcomeChain chain;
    private final EntryCounts counts;
    private final KeyedOutcomes keys;

    /** {@code contents} returns the {@link Codec#contents} of a command, or 0 to recognize only identical retries. */
    public EntryApplier(AppliedState<?> state, ToLongFunction<Encoded> contents) {
        this.state = state;
        this.chain = state.outcomes();
        this.counts = state.counts();
        this.keys = new KeyedOutcomes(state, contents);
    }

    /**
     * Applies the next entry.
     *
     * @param change null unless the entry has a {@linkplain PreparedEntry#command command} or a logged result
     * @param answers collects the replies, or null if another node sends them
     */
    public void apply(PreparedEntry next, @Nullable Change change, @Nullable ReplyBatcher answers) {
        counts.add(next, change != null, state.rules());
        if (change != null) {
            applyChange(next, change);
            for (int at = 0; at < state.samples().size(); at++) {
                state.samples().get(at).addCalled(change);
            }
        }
        Payload payload = next.payload();
        if (payload instanceof Payload.Proposed proposed) {
            answer(next, proposed, change, answers);
        } else if (payload instanceof Payload.Tick || payload instanceof Payload.Resume) {
            if (change == null) {
                skipTimer(next);
            }
        } else if (payload instanceof Payload.EffectCompleted completed) {
            if (change == null) {
                completeWithoutFold(next, completed);
            }
        } else if (payload instanceof Payload.OpenSession asked) {
            open(next, asked, answers);
        } else if (payload instanceof Payload.MembersSet set) {
            Activation.apply(state, next, set.members());
        } else if (payload instanceof Payload.RetentionSet set) {
            state.managed().keys.retain(set.retention());
            chain.add(next, Kind.NO_OP, 0);
        } else if (payload instanceof Payload.SchemaChanged changed) {
            SchemaEntries.apply(SchemaChange.parse(changed.change()), state, next);
            chain.add(next, Kind.NO_OP, 0);
        } else if (payload instanceof Payload.HoldReport report) {
            state.managed().hold.reported(report);
            chain.add(next, Kind.NO_OP, 0);
        } else if (payload instanceof Payload.NoOp) {
            chain.add(next, Kind.NO_OP, 0);
        } else {
            throw new InvariantViolation("Group " + state.blueprint().group() + " cannot apply the entry "
                    + next.entry().id() + " of the kind " + payload.getClass().getSimpleName()
                    + ". A committed entry is never skipped.");
        }
        state.end(next);
    }

    /** The fold's own timer or effect is removed before its actions, which may schedule that timer again. */
    private void applyChange(PreparedEntry next, Change change) {
        ResultTracker results = state.results();
        if (results != null) {
            results.folded(change);
        }
        state.install(next, change);
        if (state.rules().storesHold()) {
            OutcomeEntries.folded(state.managed(), next, change);
        }
        if (next.timer() != null) {
            state.managed().timers.cancel(next.timer().key());
        } else if (next.effect() != null && next.payload() instanceof Payload.EffectCompleted completed) {
            state.managed().remove(completed.key(), next.effect(), next.time());
        }
        chain.add(next, change.result().kind(), change.result().digest());
        state.perform(change);
    }

    private void open(PreparedEntry next, Payload.OpenSession asked, @Nullable ReplyBatcher answers) {
        Sessions.Gateway gateway = new Sessions.Gateway(asked.gatewayId(), asked.node());
        long number = state.rules().hashesSessions() ? gateway.sessionAt(next.index()) : next.index();
        long session = state.sessions().open(number, gateway);
        chain.add(next, Kind.OPENED, session);
        if (answers != null) {
            answers.opened(gateway, session);
        }
    }

    private void answer(
            PreparedEntry next, Payload.Proposed proposed, @Nullable Change change, @Nullable ReplyBatcher answers) {
        Outcome outcome = next.answered();
        if (outcome == null) {
            outcome = outcomeOf(next, proposed, change);
            state.sessions().remember(proposed.session(), outcome);
        } else {
            chain.add(next, Kind.answered(outcome.reply()), 0);
        }
        Sessions.Gateway gateway = state.sessions().gateway(proposed.session());
        if (answers == null) {
            return;
        }
        ReplyEncoder.Loss loss = change == null ? null : change.result().loss();
        if (loss != null) {
            answers.lost(next.index(), loss.command(), loss.cause());
        }
        if (gateway != null) {
            answers.outcome(gateway, proposed.session(), outcome);
        } else {
            answers.unaddressed(proposed.session(), outcome);
        }
    }

    private Outcome outcomeOf(PreparedEntry next, Payload.Proposed proposed, @Nullable Change change) {
        KeyedCommand keyed = next.keyed();
        if (keyed != null && next.usedKey() != null) {
            return keys.answer(next, proposed.sequence(), keyed, next.usedKey());
        }
        SystemCommand intervention =
                change != null ? null : SystemCommand.of(SourcedCommand.unwrap(proposed.command()));
        Reply reply;
        if (change != null) {
            reply = change.result().reply();
        } else if (intervention != null) {
            reply = SystemCommands.apply(intervention, state, next);
            chain.add(next, Kind.carriedOut(reply), 0);
        } else {
            reply = Objects.requireNonNull(next.aborted());
            chain.add(next, Kind.ABORTED, 0);
        }
        if (keyed != null) {
            keys.retain(next, keyed, reply, state.logsResults() ? change : null);
        }
        return new Outcome(proposed.sequence(), next.index(), reply);
    }

    /** No timer is due, or the leader has held, postponed or dropped it. */
    private void skipTimer(PreparedEntry next) {
        ManagedTables managed = state.managed();
        ManagedState.Timer timer = next.timer();
        ManagedState.Hold hold = next.hold();
        Reply.Aborted aborted = next.aborted();
        if (timer != null && hold != null) {
            managed.hold(timer, hold, next.time());
        } else if (timer != null) {
            managed.timers.cancel(timer.key());
            if (aborted != null && aborted.cause() == Cause.BACKLOG_FULL) {
                LegacyEntries.postpone(timer, managed, next.time());
            }
        }
        chain.add(next, timer == null && hold == null ? Kind.NO_OP : Kind.ABORTED, 0);
    }

    /**
     * The effect is gone or has no result, or the leader has refused that. A result that is set aside becomes a timer,
     * so its retry needs no handler.
     */
    private void completeWithoutFold(PreparedEntry next, Payload.EffectCompleted completed) {
        ManagedState.Effect effect = next.effect();
        if (effect != null) {
            String key = next.hold() == null ? null : timerOfResult(completed);
            if (key != null) {
                state.managed().outcomes.becomesTimer(effect, key, next.time());
            }
            state.managed().remove(completed.key(), effect, next.time());
            if (key != null) {
                Timers timers = state.managed().timers;
                timers.schedule(key, next.time().elapsedMillis(), Objects.requireNonNull(completed.result()));
                timers.hold(Objects.requireNonNull(timers.get(key)), next.hold());
            }
        }
        chain.add(next, effect == null ? Kind.NO_OP : Kind.EFFECT_COMPLETED, 0);
    }

    /** The key of the timer that keeps a result which is set aside. */
    public static String timerOfResult(Payload.EffectCompleted completed) {
        return ManagedState.Timer.RESULT + completed.key() + "/" + completed.id();
    }
}
