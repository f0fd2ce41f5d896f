package io.murmuration.actor.metrics;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.murmuration.spi.CallObserver;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes one observation of each call. It passes no request, reply or exception to the handlers, because all of them may
 * hold the application's data. A handler that throws never changes the result of a call. Thread-safe.
 */
final class MicrometerCallObserver implements CallObserver {
    private static final String NAME = "murmuration.call";
    private static final Logger LOG = LoggerFactory.getLogger(MicrometerCallObserver.class);

    /** The state machine's answer, and the ordinary ends of a wait. */
    private static final Set<String> NO_ERRORS = Set.of("rejected", "timeout", "cancelled");

    private final ObservationRegistry registry;
    private final AtomicBoolean warned = new AtomicBoolean();

    MicrometerCallObserver(ObservationRegistry registry) {
        this.registry = registry;
    }

    ObservationRegistry registry() {
        return registry;
    }

    @Override
    public <R> CompletionStage<R> observe(
            String operation, String group, @Nullable Object request, Supplier<CompletionStage<R>> call) {
        Observation observation = start(operation, group, request);
        if (observation.isNoop()) {
            return call.get();
        }
        CompletionStage<R> stage;
        try {
            stage = call.get();
        } catch (RuntimeException | Error invalid) {
            stop(observation, invalid);
            throw invalid;
        }
        Observation parent = registry.getCurrentObservation();
        // Not the stage that whenComplete returns, which would wrap each failure in a CompletionException.
        CompletableFuture<R> result = new CompletableFuture<>() {
            @Override
            public boolean cancel(boolean interrupt) {
                boolean cancelled = super.cancel(interrupt);
                stage.toCompletableFuture().cancel(interrupt);
                return cancelled;
            }
        };
        stage.whenComplete((reply, failure) -> {
            try {
                stop(observation, failure);
            } finally {
                runWithin(parent, () -> {
                    if (failure == null) {
                        result.complete(reply);
                    } else {
                        result.completeExceptionally(failure);
                    }
                });
            }
        });
        return result;
    }

    private Observation start(String operation, String group, @Nullable Object request) {
        try {
            Observation observation = Observation.createNotStarted(NAME, registry);
            if (observation.isNoop()) {
                return Observation.NOOP;
            }
            Class<?> type = request instanceof Enum<?> constant
                    ? constant.getDeclaringClass()
                    : request == null ? null : request.getClass();
            String name = operation + " " + group + (type == null ? "" : " " + type.getSimpleName());
            // Micrometer Tracing 1.5 would put a hyphen before each capital.
            return observation
                    .contextualName(name.toLowerCase(Locale.ROOT))
                    .lowCardinalityKeyValue("operation", operation)
                    .lowCardinalityKeyValue("group", group)
                    .lowCardinalityKeyValue("type", type == null ? "none" : type.getSimpleName())
                    .start();
        } catch (RuntimeException handlerFailure) {
            warn(handlerFailure);
            return Observation.NOOP;
        }
    }

    private void stop(Observation observation, @Nullable Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        String outcome = cause instanceof TimeoutException ? "timeout" : Metric.label(RequestOutcome.of(cause));
        try {
            observation.lowCardinalityKeyValue("outcome", outcome);
            if (cause != null && !NO_ERRORS.contains(outcome)) {
                observation.error(new CallFailedException(cause));
            }
            observation.stop();
        } catch (RuntimeException handlerFailure) {
            warn(handlerFailure);
        }
    }

    /** Runs the caller's callbacks in the caller's observation, so that the calls that they make join its trace. */
    private void runWithin(@Nullable Observation parent, Runnable completion) {
        Observation.Scope before = registry.getCurrentObservationScope();
        try {
            if (parent != null) {
                Observation.Scope scope = parent.openScope();
                completion.run();
                scope.close();
            }
        } catch (RuntimeException handlerFailure) {
            registry.setCurrentObservationScope(before); // Micrometer would leave the parent current on this thread.
            warn(handlerFailure);
        } finally {
            completion.run(); // Only the first completion has an effect.
        }
    }

    private void warn(RuntimeException failure) {
        if (!warned.getAndSet(true)) {
            LOG.warn("An ObservationHandler failed, so traces may be incomplete. Calls are not affected.", failure);
        }
    }

    /** Stands in for a failure, of which it names only the class. */
    private static final class CallFailedException extends Exception {
        private static final long serialVersionUID = 1L;

        CallFailedException(Throwable failure) {
            super(failure.getClass().getName(), null, false, false);
        }
    }
}
