package io.murmuration.http;

import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;

/** Turns an awaited answer into a problem, unless it shows that the command's workflow has succeeded. */
record Workflow<A>(Calls.Call awaited, Predicate<? super A> ended, Function<? super A, Optional<String>> failure)
        implements Calls.Call {
    @Override
    public CompletionStage<Calls.Answer> run(Exchange exchange, Object request) {
        return awaited.run(exchange, request).thenApply(this::requireSuccess);
    }

    @SuppressWarnings({"unchecked", "NullAway"}) // the awaited query is a Query<A>, and may answer null
    private Calls.Answer requireSuccess(Calls.Answer answer) {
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
}
