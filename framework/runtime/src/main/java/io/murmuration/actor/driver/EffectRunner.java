package io.murmuration.actor.driver;

import io.murmuration.AttemptLimit;
import io.murmuration.Delivery;
import io.murmuration.DeliverySettings;
import io.murmuration.EffectHandler;
import io.murmuration.Group;
import io.murmuration.actor.HandlerResults;
import io.murmuration.actor.MachineMessage;
import io.murmuration.core.apply.leader.DeliveryLimits;
import io.murmuration.core.apply.leader.LeaderPort.Attempt;
import io.murmuration.core.apply.leader.LeaderPort.InvalidResult;
import io.murmuration.core.apply.leader.LeaderPort.ResultRefused;
import io.murmuration.core.apply.leader.SentCommands;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.request.Source;
import io.murmuration.core.model.text.Printable;
import io.murmuration.machine.Command;
import io.murmuration.machine.internal.ApplicationErrors;
import io.murmuration.machine.internal.FromEntry;
import io.murmuration.machine.internal.HeldWork;
import io.murmuration.machine.internal.RequestOrAnswer;
import io.murmuration.machine.spi.Relayed;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs a group's effect handlers on an executor, so that neither they nor the codec can stall the Machine. Thread-safe.
 */
public final class EffectRunner {
    /** Keeps the command of an attempt limit small. */
    private static final int ERROR_CHARS_MAX = 1_000;

    private final Group<?> group;
    private final Codec codec;
    private final SentCommands sent;
    private final Executor executor;
    private final HandlerSlots.Share slots;
    private final Set<HeldWork> held;

    /** The type for which the next attempt holds a slot. Relayed effects need none. Only the Machine accesses it. */
    private @Nullable String reserved;
    /** The attempts that are queued or in progress, which the Machine bounds. */
    private final Map<Long, Call> wanted = new ConcurrentHashMap<>();
    /**
     * The keys whose handler has not returned. One that blocks therefore holds one thread, however often it times out.
     */
    private final Set<String> calling = ConcurrentHashMap.newKeySet();

    /** One attempt's call of the handler. */
    private static final class Call {
        final CompletableFuture<Future<?>> returned = new CompletableFuture<>();

        /** Set once the effect is decoded, if its handler gives it up should this attempt fail. */
        volatile @Nullable Function<String, @Nullable Command<?>> giveUp;

        private @Nullable Thread thread;

        synchronized void enter() {
            thread = Thread.currentThread();
        }

        /** Clears an interrupt, so that it cannot reach the thread's next task. */
        synchronized void leave() {
            thread = null;
            var _ = Thread.interrupted();
        }

        synchronized void interrupt() {
            if (thread != null) {
                thread.interrupt();
            }
        }
    }

    public EffectRunner(Group<?> group, Codec codec, int commandBytesMax, Executor executor) {
        this(group, codec, commandBytesMax, executor, new HandlerSlots(HandlerSlots.DEFAULT_MAX), Set.of());
    }

    /** A runner that shares its slots with the node's other groups, and follows the node's hold. */
    public EffectRunner(
            Group<?> group,
            Codec codec,
            int commandBytesMax,
            Executor executor,
            HandlerSlots slots,
            Set<HeldWork> held) {
        this(
                group,
                codec,
                SentCommands.of(
                        group.machine(),
                        effect -> group.handlers().keySet().stream().anyMatch(type -> type.isInstance(effect)),
                        commandBytesMax),
                executor,
                slots,
                held);
    }

    /** For a simulator, whose own handlers deliver the sent commands. */
    public EffectRunner(Group<?> group, Codec codec, SentCommands sent, Executor executor) {
        this(group, codec, sent, executor, new HandlerSlots(HandlerSlots.DEFAULT_MAX), Set.of());
    }

    private EffectRunner(
            Group<?> group, Codec codec, SentCommands sent, Executor executor, HandlerSlots slots, Set<HeldWork> held) {
        this.held = group.machine().initial() instanceof HeldWork.Exempt ? Set.of() : held;
        this.slots = slots.join();
        this.group = group;
        this.codec = codec;
        this.sent = sent;
        this.executor = executor;
    }

    DeliveryLimits limits() {
        return limitsOf(group.delivery()).withSent(sent).holding(held);
    }

    static DeliveryLimits limitsOf(DeliverySettings settings) {
        return new DeliveryLimits(
                settings.timeout().toNanos(),
                settings.backoffMin().toNanos(),
                settings.backoffMax().toNanos(),
                settings.concurrency());
    }

    /** Takes a slot for the next attempt, or has {@code wake} run when there is one. */
    boolean reserve(String type, Runnable wake) {
        reserved = slots.acquire(type, wake) ? type : null;
        return reserved != null;
    }

    void releaseUnclaimed() {
        slots.releaseUnclaimed();
    }

    void close() {
        slots.close();
    }

    /** Starts an attempt. Unless it is abandoned first, {@code done} gets its result on another thread. */
    void start(Attempt attempt, Consumer<MachineMessage> done) {
        Call call = new Call();
        wanted.put(attempt.id(), call);
        String slot = reserved;
        reserved = null;
        executor.execute(() -> {
            CompletionStage<?> stage = run(attempt, call);
            if (slot != null) {
                slots.release(slot);
            }
            CompletableFuture<?> result = NestedStages.flatten(stage, executor);
            call.returned.complete(result);
            var _ = result.whenComplete((value, failure) -> {
                if (wanted.remove(attempt.id()) != null) {
                    done.accept(outcome(attempt.id(), call, value, failure));
                }
            });
        });
    }

    /** Catches every error, because an attempt without a result would hold its place until the timeout. */
    private CompletionStage<?> run(Attempt attempt, Call call) {
        try {
            if (!wanted.containsKey(attempt.id())) {
                return new CompletableFuture<>();
            }
            Object decoded = codec.decode(attempt.effect().value());
            String undeliverable =
                    sent.whyUndeliverable(decoded, attempt.effect().value(), codec);
            if (undeliverable != null) {
                return CompletableFuture.failedFuture(new NotAttempted(undeliverable));
            }
            Object value = attempt.fill() > 0 && decoded instanceof Relayed<?> relayed
                    ? relayed.withSenderFill(attempt.fill())
                    : decoded;
            EffectHandler<Object> handler = handlerOf(value);
            AttemptLimit<Object> limit = handler.attemptLimit().orElse(null);
            if (limit != null && !attempt.performed() && attempt.number() >= limit.attempts()) {
                call.giveUp = error -> limit.giveUp().apply(value, error);
                if (attempt.number() > limit.attempts()) {
                    // The last attempt has timed out, or giving up has failed.
                    return CompletableFuture.failedFuture(new NotAttempted(attempt.lastError()));
                }
            }
            return handle(handler, value, attempt, call);
        } catch (Throwable thrown) {
            return CompletableFuture.failedFuture(thrown);
        }
    }

    /** Fails an attempt without calling its handler. The message is the whole error. */
    private static final class NotAttempted extends RuntimeException {
        private static final long serialVersionUID = 1L;

        NotAttempted(String error) {
            super(error, null, false, false);
        }
    }

    /** Keeps a queued attempt from starting, interrupts a handler that has not returned, and cancels its stage. */
    void abandon(Attempt attempt) {
        Call call = wanted.remove(attempt.id());
        if (call != null) {
            call.interrupt();
            var _ = call.returned.thenAcceptAsync(result -> result.cancel(true), executor);
        }
    }

    @SuppressWarnings("unchecked") // a handler is registered under the class of its effects
    private EffectHandler<Object> handlerOf(Object effect) {
        for (Map.Entry<Class<?>, EffectHandler<?>> each : group.handlers().entrySet()) {
            // A handler of a supertype such as Record must not take requests and answers.
            if (each.getKey().isInstance(effect)
                    && (!(effect instanceof RequestOrAnswer<?>) || each.getKey() == effect.getClass())) {
                return (EffectHandler<Object>) each.getValue();
            }
        }
        if (effect instanceof Command<?> && group.machine().options().entities()) {
            // A result is applied exactly once, and those of one key in order.
            return (command, delivery) -> CompletableFuture.completedFuture(command);
        }
        throw new IllegalStateException(
                "No handler is registered for " + effect.getClass().getName() + ".");
    }

    private CompletionStage<?> handle(EffectHandler<Object> handler, Object value, Attempt attempt, Call call)
            throws Exception {
        ManagedState.Effect effect = attempt.effect();
        Delivery delivery = new Delivery(
                effect.id(), effect.key(), effect.index(), Instant.ofEpochMilli(effect.timeMillis()), attempt.number());
        if (!calling.add(effect.key())) {
            throw new IllegalStateException(
                    "The handler has not returned from an earlier attempt with this key, and ignores interrupts.");
        }
        call.enter();
        try {
            return wanted.containsKey(attempt.id())
                    ? Objects.requireNonNull(
                            handler instanceof FromEntry.Handler sender
                                    ? sender.send(
                                            value,
                                            attempt.group(),
                                            effect.index(),
                                            attempt.origin().code())
                                    : handler.handle(value, delivery),
                            "The handler returned null instead of a stage.")
                    : new CompletableFuture<>();
        } finally {
            call.leave();
            calling.remove(effect.key());
        }
    }

    private MachineMessage outcome(long attempt, Call call, @Nullable Object value, @Nullable Throwable failure) {
        try {
            if (failure == null) {
                return completion(attempt, value);
            }
            Throwable cause = ApplicationErrors.describable(
                    failure instanceof CompletionException && failure.getCause() != null
                            ? failure.getCause()
                            : failure);
            String error = cause instanceof NotAttempted ? String.valueOf(cause.getMessage()) : cause.toString();
            Function<String, @Nullable Command<?>> giveUp = call.giveUp;
            return giveUp == null
                    ? new MachineMessage.NotDelivered(attempt, error, cause)
                    : result(
                            attempt,
                            Objects.requireNonNull(
                                    giveUp.apply(Printable.of(error, ERROR_CHARS_MAX)),
                                    "The attempt limit returned null instead of a command."),
                            true);
        } catch (Throwable any) {
            Throwable thrown = ApplicationErrors.describable(any);
            return new MachineMessage.NotDelivered(attempt, "its result cannot be logged: " + thrown, thrown);
        }
    }

    private MachineMessage completion(long attempt, @Nullable Object value) {
        if (value instanceof FromEntry.Logged<?> logged) {
            return new MachineMessage.Delivered(
                    attempt, null, new Source.Dependency(logged.group(), logged.index()), false);
        }
        String invalid = HandlerResults.whyInvalid(value);
        if (invalid != null) {
            String error = "its handler " + invalid;
            return new MachineMessage.NotDelivered(attempt, error, new InvalidResult(error));
        }
        if (!(value instanceof Command<?> command)) {
            return new MachineMessage.Delivered(attempt, null);
        }
        MachineMessage result = result(attempt, command, false);
        return result instanceof MachineMessage.NotDelivered refused
                ? new MachineMessage.NotDelivered(
                        attempt, refused.error(), new ResultRefused(refused.error(), refused.cause()))
                : result;
    }

    private MachineMessage result(long attempt, Command<?> command, boolean givenUp) {
        String problem = "its handler returned a " + command.getClass().getName();
        if (group.machine().commands().stream().noneMatch(type -> type.isInstance(command))) {
            return new MachineMessage.NotDelivered(attempt, problem + ", which has no fold", null);
        }
        try {
            Encoded result = codec.encodeForLog(command);
            return result.size() <= sent.bytesMax()
                    ? new MachineMessage.Delivered(attempt, result, null, givenUp)
                    : new MachineMessage.NotDelivered(
                            attempt,
                            problem + " of " + result.size() + " bytes, which exceeds murmuration.command-bytes-max",
                            null);
        } catch (RuntimeException unencodable) {
            return new MachineMessage.NotDelivered(
                    attempt, problem + " that cannot be logged: " + unencodable.getMessage(), unencodable);
        }
    }
}
