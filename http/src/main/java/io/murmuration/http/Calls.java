package io.murmuration.http;

import io.murmuration.http.json.InvalidInput;
import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What each kind of operation asks of the group. None submits a command more than once. */
final class Calls {
    /** Runs a decoded and authorized request. */
    interface Call {
        CompletionStage<Answer> run(Exchange exchange, Object request);
    }

    /**
     * @param version the ETag, if the caller needs one
     * @param changed false if the caller already has this version
     */
    record Answer(@Nullable Object value, @Nullable String version, boolean changed) {
        static Answer of(@Nullable Object value) {
            return new Answer(value, null, true);
        }
    }

    private Calls() {}

    static Call command() {
        return (exchange, request) -> exchange.ask((Command<?>) request).thenApply(Answer::of);
    }

    /** Also submits when the wait ends, because the request may be a retry whose reply the group has recorded. */
    static <C extends Command<?>, A> Call commandWhen(
            Class<C> type,
            Function<? super C, ? extends Query<A>> query,
            Predicate<? super A> condition,
            WorkerQueues workers) {
        Objects.requireNonNull(query, "query");
        Objects.requireNonNull(condition, "condition");
        return (exchange, request) -> {
            C command = type.cast(request);
            Query<A> awaited;
            try {
                awaited = query.apply(command);
            } catch (IllegalArgumentException refused) {
                throw InvalidInput.refusedBy(refused);
            }
            // Before the caller joins a queue, where another's wait could wake it. The caller never gets this
            // query's answer, so the rules of authorizing are not asked.
            exchange.caller().confine(awaited);
            if (exchange.waits()) {
                exchange.assignFor(awaited);
            }
            Supplier<CompletionStage<Answer>> submit = () -> command().run(exchange, command);
            return exchange.waits() ? workers.run(exchange, awaited, condition, submit) : submit.get();
        };
    }

    /** Succeeds only with an answer that shows that the command's workflow has ended without a failure. */
    static <R, C extends Command<R>, A> Call commandThenAwait(
            Class<C> type,
            BiFunction<? super C, ? super R, ? extends Query<A>> query,
            Predicate<? super A> ended,
            Function<? super A, Optional<String>> failure) {
        Objects.requireNonNull(query, "query");
        Objects.requireNonNull(ended, "condition");
        Objects.requireNonNull(failure, "failure");
        return (exchange, request) -> {
            C command = type.cast(request);
            return exchange.ask(command).thenCompose(reply -> {
                Query<A> awaited = query.apply(command, reply);
                exchange.authorize(awaited);
                return until(exchange, awaited, ended).thenApply(answer -> requireSuccess(answer, ended, failure));
            });
        };
    }

    @SuppressWarnings({"unchecked", "NullAway"}) // the awaited query is a Query<A>, and may answer null
    private static <A> Answer requireSuccess(
            Answer answer, Predicate<? super A> ended, Function<? super A, Optional<String>> failure) {
        A value = (A) answer.value();
        if (!ended.test(value)) {
            throw new Refusal(Problem.of(
                    Problem.Code.OUTCOME_UNKNOWN,
                    Problem.Outcome.UNKNOWN,
                    "The operation has begun, and has not ended yet. Retry with the same Idempotency-Key."));
        }
        Optional<String> reason = failure.apply(value);
        if (reason.isPresent()) {
            throw new Refusal(Problem.of(Problem.Code.REJECTED, Problem.Outcome.REJECTED, reason.get()));
        }
        return answer;
    }

    static <A> Call queryUntil(Class<? extends Query<A>> type, Predicate<? super A> condition) {
        Objects.requireNonNull(condition, "condition");
        return (exchange, request) -> until(exchange, type.cast(request), condition);
    }

    static Call query() {
        return (exchange, request) -> {
            Query<?> query = (Query<?>) request;
            if (!exchange.wantsVersion()) {
                return exchange.query(query).thenApply(Answer::of);
            }
            String only = exchange.known().only();
            if (only != null && exchange.waits()) {
                return changed(exchange, query, only);
            }
            return changed(exchange, query, null)
                    .thenCompose(current -> current.changed()
                                    || !exchange.waits()
                                    || exchange.known().all()
                            ? CompletableFuture.completedFuture(current)
                            : changed(exchange, query, current.version()));
        };
    }

    /** Waits for another version than this one. Without one, it reads the current answer. */
    private static CompletionStage<Answer> changed(Exchange exchange, Query<?> query, @Nullable String version) {
        CompletionStage<Answer> next = exchange.awaitChange(query, version)
                .thenApply(found -> new Answer(
                        found.value(), found.version(), !exchange.known().contains(found.version())));
        return version == null
                ? next
                : orElse(
                        exchange,
                        next,
                        () -> CompletableFuture.completedFuture(new Answer(null, version, false)),
                        () -> changed(exchange, query, null));
    }

    private static <A> CompletionStage<Answer> until(
            Exchange exchange, Query<A> query, Predicate<? super A> condition) {
        Supplier<CompletionStage<Answer>> current = () -> exchange.query(query).thenApply(Answer::of);
        return exchange.waits()
                ? orElse(exchange, exchange.await(query, condition).thenApply(Answer::of), current, current)
                : current.get();
    }

    private static CompletionStage<Answer> orElse(
            Exchange exchange,
            CompletionStage<Answer> wait,
            Supplier<CompletionStage<Answer>> atTimeout,
            Supplier<CompletionStage<Answer>> current) {
        return wait.exceptionallyCompose(failure -> {
            Throwable cause = Failures.cause(failure);
            if (cause instanceof TimeoutException) {
                return atTimeout.get();
            }
            return cause instanceof Exchange.CallerClosed || exchange.waitWasTooShort(cause)
                    ? current.get()
                    : CompletableFuture.failedFuture(failure);
        });
    }
}
