package io.murmuration.http;

import io.micrometer.observation.Observation;
import io.murmuration.GroupClient;
import io.murmuration.NotAppliedException;
import io.murmuration.Versioned;
import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import io.murmuration.machine.internal.ClientDetails;
import io.murmuration.machine.internal.FromCaller;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.jspecify.annotations.Nullable;

/**
 * One request's calls of the group, each of which it confines to the caller's partitions. It knows how far its command
 * has come, and can end its wait. Thread-safe.
 */
final class Exchange {
    /**
     * What a request asks for besides its command or query.
     *
     * @param key the group's idempotency key
     * @param timeout of each wait; zero for none
     */
    record Options(@Nullable String key, Duration timeout, boolean wantsVersion, KnownVersions known) {}

    /** Ends a wait whose caller has closed the connection. If it has closed only its own half, it gets a response. */
    static final class CallerClosed extends CancellationException {
        private static final long serialVersionUID = 1L;
    }

    /** A version is a linearizable read, which needs time even if the caller does not wait. */
    private final Duration readTimeout;

    private final GroupClient client;
    private final Caller caller;
    private final Options options;
    private final @Nullable Observation observation;
    private final CompletableFuture<HttpResponse> response = new CompletableFuture<>();
    private final CompletableFuture<Void> finished = new CompletableFuture<>();
    private Problem.Outcome outcome = Problem.Outcome.NOT_APPLIED;
    private @Nullable CompletableFuture<?> wait;
    private boolean interrupted;
    private volatile boolean waited;
    private volatile boolean callerClosed;
    private boolean aborted;
    private boolean answered;

    Exchange(
            GroupClient client,
            Caller caller,
            Options options,
            Duration readTimeout,
            @Nullable Observation observation) {
        this.observation = observation;
        this.client = client;
        this.caller = caller;
        this.options = options;
        this.readTimeout = readTimeout;
    }

    Caller caller() {
        return caller;
    }

    Duration timeout() {
        return options.timeout();
    }

    boolean waits() {
        return !options.timeout().isZero();
    }

    /**
     * Whether a wait has ended before its first answer, in less time than a call without a wait may take. The request
     * then makes that call, so that a short wait does not fail in an election that other requests outlast.
     */
    boolean waitWasTooShort(Throwable cause) {
        return cause instanceof NotAppliedException.NoLeader
                && options.timeout().compareTo(readTimeout) < 0;
    }

    boolean wantsVersion() {
        return options.wantsVersion();
    }

    KnownVersions known() {
        return options.known();
    }

    CompletableFuture<HttpResponse> response() {
        return response;
    }

    /** Completes when the request holds nothing any longer: with its response, or at the end of its event stream. */
    CompletableFuture<Void> finished() {
        return finished;
    }

    /** The outcome to report for a failure that does not tell it. */
    synchronized Problem.Outcome outcome() {
        return outcome;
    }

    <R> CompletionStage<R> ask(Command<R> command) {
        return confined(command, () -> submit(command));
    }

    private <R> CompletionStage<R> submit(Command<R> command) {
        synchronized (this) {
            if (aborted) {
                return CompletableFuture.failedFuture(new CancellationException());
            }
            outcome = Problem.Outcome.UNKNOWN;
        }
        String key = options.key();
        Command<R> asked = caller.access().recordsCallers() && client instanceof ClientDetails
                ? new FromCaller<>(caller.name(), command)
                : command;
        return call(() -> key == null ? client.ask(asked) : client.ask(key, asked))
                .thenApply(reply -> {
                    synchronized (this) {
                        outcome = Problem.Outcome.APPLIED;
                    }
                    return reply;
                });
    }

    <A> CompletionStage<A> query(Query<A> query) {
        return confined(query, () -> call(() -> client.query(query)));
    }

    <A> CompletionStage<A> await(Query<A> query, Predicate<? super A> condition) {
        return confinedWait(query, () -> client.await(query, condition, options.timeout()));
    }

    /** Without a version, this is a read that does not wait. */
    <A> CompletionStage<Versioned<A>> awaitChange(Query<A> query, @Nullable String version) {
        return version == null
                ? confined(query, () -> call(() -> client.awaitChange(query, null, readTimeout)))
                : confinedWait(query, () -> client.awaitChange(query, version, options.timeout()));
    }

    private <T> CompletionStage<T> confined(Object request, Supplier<CompletionStage<T>> call) {
        try {
            confine(request);
        } catch (RuntimeException refused) {
            return CompletableFuture.failedFuture(refused);
        }
        return call.get();
    }

    private <T> CompletionStage<T> confinedWait(Query<?> query, Supplier<CompletableFuture<T>> start) {
        CompletionStage<T> ended = confined(query, () -> interruptible(start));
        return caller.isScoped()
                ? ended.thenApply(answer -> {
                    confine(query);
                    return answer;
                })
                : ended;
    }

    private void confine(Object request) {
        // Credentials can expire during a wait. A stream, which has responded, checks them before each event.
        if (waited && caller.isScoped() && !response.isDone()) {
            caller.reauthenticate();
        }
        caller.confine(request);
    }

    /** Starts a wait that {@link #interrupt} cancels. */
    <T> CompletionStage<T> interruptible(Supplier<CompletableFuture<T>> start) {
        waited = true;
        return startWait(start)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        callerClosed && Failures.cause(failure) instanceof CancellationException
                                ? new CallerClosed()
                                : failure));
    }

    private <T> CompletionStage<T> startWait(Supplier<CompletableFuture<T>> start) {
        synchronized (this) {
            if (interrupted) {
                return CompletableFuture.failedFuture(new CancellationException());
            }
        }
        CompletableFuture<T> started = call(start);
        synchronized (this) {
            wait = started;
            if (!interrupted) {
                return started.whenComplete((answer, failure) -> forgetWait());
            }
        }
        started.cancel(false);
        return started;
    }

    /** The future holds its answer, which a stream that is not read would keep. */
    private synchronized void forgetWait() {
        wait = null;
    }

    /** Every call of the group passes through here. The later waits of an event stream stay out of its trace. */
    private <T> T call(Supplier<T> call) {
        return observation == null || response.isDone() ? call.get() : RequestObservations.within(observation, call);
    }

    /** Ends the current wait, and any later one, with a CancellationException. Other calls continue. */
    void interrupt() {
        CompletableFuture<?> current;
        synchronized (this) {
            interrupted = true;
            current = wait;
        }
        if (current != null) {
            current.cancel(false);
        }
    }

    /** Like {@link #interrupt}, with a {@link CallerClosed}. */
    void callerClosed() {
        callerClosed = true;
        interrupt();
    }

    /** Sends the response, unless there is one already. The caller's next request finds this one's place free. */
    void finish(HttpResponse answer) {
        synchronized (this) {
            if (answered) {
                return;
            }
            answered = true;
        }
        finished.complete(null);
        response.complete(answer);
    }

    /** Answers now with what is known, and submits no command from now on. */
    void abort() {
        synchronized (this) {
            aborted = true;
        }
        Problem.Outcome reached = outcome();
        // A 503 invites a retry, which only a key makes safe.
        boolean lost = reached == Problem.Outcome.APPLIED && options.key() == null;
        finish((lost ? Failures.replyLost() : Failures.stopping(reached)).toResponse());
    }
}
