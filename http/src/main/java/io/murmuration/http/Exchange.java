package io.murmuration.http;

import io.micrometer.observation.Observation;
import io.murmuration.GroupClient;
import io.murmuration.NotAppliedException;
import io.murmuration.Versioned;
import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import io.murmuration.machine.internal.ClientDetails;
import io.murmuration.machine.internal.FromCaller;
import io.murmuration.machine.internal.Partitions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.jspecify.annotations.Nullable;

/**
 * One request's calls of the group, each of which it confines to the caller's partitions. After a wait, it checks the
 * caller's access again. It knows how far its command has come, and can end its wait. Thread-safe.
 */
final class Exchange {
    /**
     * What a request asks for besides its command or query.
     *
     * @param key the group's idempotency key
     * @param timeout of each wait; zero for none
     */
    record Options(@Nullable String key, Duration timeout, boolean wantsVersion, KnownVersions known) {}

    /** A caller that has closed only its own half of the connection still gets an answer that comes this soon. */
    private static final long QUERY_GRACE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Ends a wait or query whose caller has closed the connection. One that has half-closed it gets a response. */
    static final class CallerClosed extends CancellationException {
        private static final long serialVersionUID = 1L;
    }

    /** Learns whom each call counts toward before it is made, and may throw a {@link Refusal}. */
    interface Slot {
        /** {@code partition} is null if the machine has none, or the request does not wait. */
        void assign(int shard, @Nullable String partition);
    }

    private final CallTimeout callTimeout;

    private final GroupClient client;
    private final Caller caller;
    private final Options options;
    private final @Nullable Observation observation;
    private final CompletableFuture<HttpResponse> response = new CompletableFuture<>();
    private final CompletableFuture<Void> finished = new CompletableFuture<>();
    private Problem.Outcome outcome = Problem.Outcome.NOT_APPLIED;
    private @Nullable CompletableFuture<?> wait;
    private boolean interrupted;
    private final List<Object> authorized = new CopyOnWriteArrayList<>();

    /** Whether a wait has begun since access was last checked. */
    private volatile boolean waited;

    private final CompletableFuture<Void> callerClosed = new CompletableFuture<>();
    private volatile Slot slot = (shard, partition) -> {};
    private final CompletableFuture<Refusal> evicted = new CompletableFuture<>();
    private final AtomicLong bodyBytes = new AtomicLong();
    private boolean aborted;
    private boolean answered;

    Exchange(
            GroupClient client,
            Caller caller,
            Options options,
            CallTimeout callTimeout,
            @Nullable Observation observation) {
        this.observation = observation;
        this.client = client;
        this.caller = caller;
        this.options = options;
        this.callTimeout = callTimeout;
    }

    Caller caller() {
        return caller;
    }

    /** Throws a {@link Refusal} unless the caller may make this request, which {@link #verifyAccess} asks again. */
    void authorize(Object request) {
        caller.access().authorize(caller.name(), request);
        authorized.add(request);
    }

    /** Repeats all checks after a wait, during which a token can expire, or a role be withdrawn. */
    void verifyAccess() {
        caller.verify(authorized);
        waited = false;
    }

    Duration timeout() {
        return options.timeout();
    }

    /** The timeout of each call that does not wait. */
    Duration callTimeout() {
        return callTimeout.value();
    }

    /** What the request's body has taken of the {@link BodyBudget}, until that is assigned to a shard. */
    AtomicLong bodyBytes() {
        return bodyBytes;
    }

    void occupy(Slot taken) {
        slot = taken;
    }

    void assignTo(int shard, @Nullable String partition) {
        slot.assign(shard, partition);
    }

    /** Completes when this request has lost its slot. Its wait then fails with that refusal, as do later calls. */
    CompletableFuture<Refusal> evicted() {
        return evicted;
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
                && options.timeout().compareTo(callTimeout.value()) < 0;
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
        return call(() -> callTimeout.ask(client, key, asked)).thenApply(reply -> {
            synchronized (this) {
                outcome = Problem.Outcome.APPLIED;
            }
            return reply;
        });
    }

    <A> CompletionStage<A> query(Query<A> query) {
        return confined(query, () -> cancellable(call(() -> callTimeout.query(client, query))));
    }

    <A> CompletionStage<A> await(Query<A> query, Predicate<? super A> condition) {
        return confinedWait(query, () -> client.await(query, condition, options.timeout()));
    }

    /** Without a version, this is a read that does not wait. */
    <A> CompletionStage<Versioned<A>> awaitChange(Query<A> query, @Nullable String version) {
        return version == null
                ? confined(query, () -> cancellable(call(() -> client.awaitChange(query, null, callTimeout.value()))))
                : confinedWait(query, () -> client.awaitChange(query, version, options.timeout()));
    }

    /** Cancels a query once the caller has closed the connection and the query's grace period is over. */
    private <T> CompletionStage<T> cancellable(CompletionStage<T> query) {
        long graceEnd = System.nanoTime() + QUERY_GRACE_NANOS;
        // The answer may be large, so neither the timer nor a stream that outlives the query may keep it.
        AtomicReference<@Nullable CompletableFuture<T>> open = new AtomicReference<>(query.toCompletableFuture());
        Runnable cancel = () -> {
            CompletableFuture<T> unanswered = open.get();
            if (unanswered != null) {
                unanswered.cancel(false);
            }
        };
        var _ = callerClosed.thenRun(() -> CompletableFuture.delayedExecutor(
                        graceEnd - System.nanoTime(), TimeUnit.NANOSECONDS, Thread::startVirtualThread)
                .execute(cancel));
        return blamingCaller(query.whenComplete((answer, failure) -> open.set(null)));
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
        boolean streams = response.isDone();
        CompletionStage<T> ended = confined(query, () -> interruptible(start));
        // A timeout or a failure tells something about the answer too. A stream checks on its own thread.
        return streams
                ? ended
                : ended.handle((answer, failure) -> {
                            verifyAccess();
                            caller.confine(query);
                            return ended;
                        })
                        .thenCompose(verified -> verified);
    }

    private void confine(Object request) {
        if (waited) {
            verifyAccess();
        }
        caller.confine(request);
        assignFor(request);
    }

    /** Counts this request toward the shard of a command or query, or throws a {@link Refusal}. */
    void assignFor(Object request) {
        if (client instanceof ClientDetails details) {
            assignTo(details.shardFor(request), waits() ? Partitions.payerOf(details.machine(), request) : null);
        } else {
            assignTo(0, null);
        }
    }

    /** Starts a wait that {@link #interrupt} cancels. */
    <T> CompletionStage<T> interruptible(Supplier<CompletableFuture<T>> start) {
        waited = true;
        return blamingCaller(startWait(start));
    }

    private <T> CompletionStage<T> blamingCaller(CompletionStage<T> call) {
        return call.exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                Failures.cause(failure) instanceof CancellationException ? whyCancelled(failure) : failure));
    }

    private Throwable whyCancelled(Throwable cancellation) {
        if (evicted.isDone()) {
            return evicted.join();
        }
        return callerClosed.isDone() ? new CallerClosed() : cancellation;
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

    /** Like {@link #interrupt}, with a {@link CallerClosed}. It also cancels slow queries, but never a command. */
    void callerClosed() {
        callerClosed.complete(null);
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
