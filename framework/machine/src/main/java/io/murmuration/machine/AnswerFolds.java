package io.murmuration.machine;

import io.murmuration.machine.internal.Cells;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.FoldRules;
import io.murmuration.machine.internal.Incarnations;
import io.murmuration.machine.internal.InvalidKeys;
import io.murmuration.machine.internal.Kind;
import io.murmuration.machine.internal.Kinds;
import io.murmuration.machine.internal.Refusals;
import io.murmuration.machine.internal.Request;
import io.murmuration.machine.internal.RequestOrAnswer;
import io.murmuration.machine.internal.Response;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The folds of requests and their answers. Replay depends on all of this. */
final class AnswerFolds {
    private AnswerFolds() {}

    /** Adds them to a machine with the given folds. */
    @SuppressWarnings({"unchecked", "rawtypes"}) // a class literal has no type arguments
    static <E> void addTo(
            StateMachine.Builder<Entities<E>> machine, Map<Class<?>, Fold<Entities<E>, Object, Object>> folds) {
        Fold<Entities<E>, Request<?>, Void> requests = (state, request, meta) -> receive(folds, state, request, meta);
        Fold<Entities<E>, Response<?, ?>, Void> responses = AnswerFolds::answer;
        machine.on((Class) Request.class, (Fold) requests)
                .on((Class) Response.class, (Fold) responses)
                .emitting(RequestOrAnswer.class);
    }

    /** Applies a requested command, and sends its answer in the same step. */
    private static <E> Applied<Entities<E>, Void> receive(
            Map<Class<?>, Fold<Entities<E>, Object, Object>> folds, Entities<E> state, Request<?> request, Meta meta) {
        Applied<Entities<E>, Object> result;
        boolean refused;
        String refusal = FoldRules.of(((EntityState<E>) state).table()).refusal();
        try {
            result = refusal != null
                    ? FoldWarnings.refused((EntityState<E>) state, request.command(), refusal)
                    : Objects.requireNonNull(folds.get(request.commandType())).apply(state, request.command(), meta);
            refused = refusal != null || InvalidKeys.isRefusal(result);
        } catch (RuntimeException thrown) {
            if (!Refusals.isOfInput(thrown)) {
                throw thrown;
            }
            // A retry would not help, and would hold up the later requests of its key.
            result = FoldWarnings.refused(
                    (EntityState<E>) state, request.command(), String.valueOf(thrown.getMessage()));
            refused = true;
        }
        StateMachine.requireDeclaredRejection(request.commandType(), result.rejection());
        Response<?, ?> response = result.reason() == null
                ? request.answered(Response.Status.ACCEPTED, result.reply())
                : request.answered(Response.Status.REJECTED, result.rejection());
        if (refused && FoldRules.of(((EntityState<E>) state).table()).keepsWork()) {
            response = response.markedAsRefused();
        }
        EntityState<E> before = (EntityState<E>) state;
        Kinds kinds = Kinds.of(before.schema());
        String receiver = kinds.scopesEffectKeys() ? before.schema().keyOf(request) : null;
        return new Applied<Entities<E>, Void>(result.state(), null, result.reason(), null, result.actions())
                .withActions(List.of(kinds.scoped(receiver, response.emit(), before.table())));
    }

    /** Applies the first answer to a request. A request that was discarded during its delivery gets two. */
    @SuppressWarnings("unchecked") // the builder has checked the types
    private static <E> Applied<Entities<E>, Void> answer(Entities<E> entities, Response<?, ?> response, Meta meta) {
        EntityState<E> state = (EntityState<E>) entities;
        Cells cells = (Cells) state.table();
        if (response.status() == Response.Status.ABANDONED) {
            // Replay depends on it: an entry without a logged result keeps the request.
            boolean forgets = response.endsWait() && cells.rules().keepsWork();
            return Applied.of(forgets ? state.with(Incarnations.forget(cells, response, meta)) : entities);
        }
        if (response.status() == Response.Status.DISCARDED) {
            Response<?, ?> next = response.endsWait()
                    ? response.endingWait(Response.Status.ABANDONED)
                    : response.answered(Response.Status.UNKNOWN, null);
            return Applied.of(entities).withActions(List.of(next.emit()));
        }
        Cells.Cell pending = cells.cell(response.pendingKey());
        if (!pending.exists()) {
            return Applied.of(entities);
        }
        Kind kind = Kinds.of(state.schema()).named(response.kind());
        var fold = (Answer.Fold<E, Object, Object>) kind.answerFold(response.commandType());
        EntityFold<E, Object, Void> ofSender = new EntityFold<>((entity, rows, any, at) -> fold.apply(
                entity, rows, response.command(), response.answer(cells.rules().keepsWork()), at));
        EntityState<E> answered = state.with(cells.with(pending, null, meta.index()));
        String former = Incarnations.ifDeleted(cells, response, pending);
        Applied<Entities<E>, Void> result = former == null
                ? ofSender.applyCommand(answered, kind, response.sender(), response, meta)
                : ofSender.answerDeletedSender(answered, kind, response.sender(), former, response, meta);
        // The value of a rejection has no receiver.
        return new Applied<>(result.state(), null, result.reason(), null, result.actions());
    }
}
