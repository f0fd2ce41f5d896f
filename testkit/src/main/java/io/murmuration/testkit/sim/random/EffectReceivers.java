package io.murmuration.testkit.sim.random;

import io.murmuration.AttemptLimit;
import io.murmuration.Delivery;
import io.murmuration.DeliverySettings;
import io.murmuration.EffectHandler;
import io.murmuration.Group;
import io.murmuration.actor.driver.EffectRunner;
import io.murmuration.actor.driver.NestedStages;
import io.murmuration.core.apply.leader.SentCommands;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;
import io.murmuration.testkit.sim.Fault;
import io.murmuration.testkit.sim.engine.SimEngine;
import io.murmuration.testkit.sim.engine.ViolationReports.InvalidHandler;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.profile.FaultProfile;
import io.murmuration.testkit.sim.profile.SimRandom;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Runs the effect handlers of all groups, and simulates the receivers behind them. With
 * {@link Fault#UNRELIABLE_RECEIVER}, a request or its acknowledgement may be late, fail or never arrive. Not
 * thread-safe.
 */
final class EffectReceivers {
    private static final int RESULT_BYTES_MAX = 131_072;
    private static final List<Integer> CONCURRENCIES = List.of(2, 8, 256);

    private final Simulation simulation;
    private final SimEngine engine;
    private final Map<Class<?>, EffectHandler<?>> handlers;
    private final SimRandom random;
    private final long timeout;
    private final DeliverySettings settings;
    private final double failure;

    /** The effects for which the application's own handler failed last time. */
    private final Set<UUID> refused = new HashSet<>();

    private final Map<Object, @Nullable Object> results = new HashMap<>();
    private boolean calm;
    private boolean incident;

    /** What a check or a handler has thrown. The runner would take it for a failed attempt. */
    private @Nullable Runnable rethrow;

    EffectReceivers(Simulation simulation, Map<Class<?>, EffectHandler<?>> handlers, SimRandom random) {
        this.simulation = simulation;
        this.engine = simulation.engine();
        this.handlers = handlers;
        this.random = random;
        this.timeout = simulation.profile().timeout;
        this.settings = new DeliverySettings(
                Duration.ofNanos(2 * timeout),
                Duration.ofNanos(timeout / 10),
                Duration.ofNanos(2 * timeout),
                random.pick(CONCURRENCIES));
        double drawn = 0.01 + 0.3 * random.nextDouble();
        this.failure = simulation.profile().has(Fault.UNRELIABLE_RECEIVER) ? drawn : 0;
    }

    void calm() {
        calm = true;
    }

    /** An incident rewrites history, which the application's handlers should not see. Their results are reused. */
    void beginIncident() {
        incident = true;
        refused.clear();
    }

    boolean isRefused(UUID effect) {
        return refused.contains(effect);
    }

    /** Creates the runner for the current instance of a replica. */
    EffectRunner runner(SimNode node, StateMachine<?> machine) {
        EffectHandler<Object> handler = (effect, delivery) -> attempt(node, effect, delivery);
        Map<Class<?>, EffectHandler<?>> simulated = new HashMap<>();
        for (Class<?> type : machine.options().effects()) {
            Optional<AttemptLimit<Object>> limit = handlerOf(type).flatMap(EffectHandler::attemptLimit);
            limit.ifPresent(present -> simulation.tally().limited(type));
            simulated.put(type, limit.map(present -> present.on(handler)).orElse(handler));
        }
        Group<?> group = new Group<>(node.group().name(), machine, simulated, settings);
        SentCommands sent = SentCommands.of(machine, effect -> !isSent(effect), RESULT_BYTES_MAX);
        return new EffectRunner(group, node.group().codec(), sent, job -> execute(node, job));
    }

    private void execute(SimNode node, Runnable job) {
        long wait = random.around(!calm && random.chance(failure) ? timeout : 50 * FaultProfile.MICRO);
        engine.later(node, ActorKind.MACHINE, wait, " runs a handler", () -> {
            job.run();
            if (rethrow != null) {
                rethrow.run();
            }
        });
    }

    private CompletionStage<?> attempt(SimNode node, Object effect, Delivery delivery) {
        CompletableFuture<@Nullable Object> stage = new CompletableFuture<>();
        try {
            engine.trace(node.label() + " delivers " + effect + " of index " + delivery.index());
            node.environment().observer().delivers(node, effect, delivery);
            if (fails()) {
                lose(node, stage);
                return stage;
            }
            Object result = isSent(effect) ? effect : incident ? results.get(effect) : handle(effect, delivery);
            refused.remove(delivery.id());
            simulation.tally().handled(delivery.id());
            if (fails()) {
                lose(node, stage);
            } else {
                answer(node, " receives an acknowledgement", () -> stage.complete(result));
            }
        } catch (CompletionException failed) {
            refused.add(delivery.id());
            answer(node, " is told that a handler failed", () -> stage.completeExceptionally(failed));
        } catch (RuntimeException | AssertionError thrown) {
            rethrow = () -> {
                throw thrown;
            };
        }
        return stage;
    }

    /** A command that an entity emits needs no handler, and is its own result. */
    private boolean isSent(Object effect) {
        return simulation.group().hasEntities()
                && effect instanceof Command<?>
                && handlerOf(effect.getClass()).isEmpty();
    }

    private boolean fails() {
        return !calm && random.chance(failure);
    }

    /** The attempt fails, or hangs until it times out. */
    private void lose(SimNode node, CompletableFuture<@Nullable Object> stage) {
        IOException lost = new IOException("connection lost");
        int how = random.nextInt(10);
        if (how == 0) {
            throw new ServiceConfigurationError("no provider");
        } else if (how == 1) {
            answer(node, " fails in a nested stage", () -> stage.complete(CompletableFuture.failedFuture(lost)));
        } else if (how < 7) {
            answer(node, " loses a connection", () -> stage.completeExceptionally(lost));
        }
    }

    private void answer(SimNode node, String what, Runnable complete) {
        long wait = random.around(fails() ? timeout : 2 * simulation.profile().hop);
        engine.later(node, ActorKind.MACHINE, wait, what, complete);
    }

    /** @throws CompletionException if the application's handler fails */
    private @Nullable Object handle(Object effect, Delivery delivery) {
        CompletableFuture<?> stage;
        try {
            stage = NestedStages.flatten(call(effect, delivery), Runnable::run);
        } catch (AssertionError thrown) {
            throw Invariant.LAW.violatedBy("The handler of " + effect + " threw " + thrown + ".");
        } catch (Exception thrown) {
            throw new CompletionException(thrown);
        }
        if (!stage.isDone()) {
            stage.cancel(false);
            throw new InvalidHandler("The handler of " + effect + " returned a stage that is not complete. The"
                    + " simulator has one thread and adds the delays itself, so return a completed stage.");
        }
        if (stage.isCancelled()) {
            throw new CompletionException(new CancellationException());
        }
        Object result = stage.join();
        InvalidHandler.checkResult(effect, result);
        if (result instanceof Command<?>) {
            // The runner would retry a result that cannot be encoded for ever.
            simulation.group().codec().encode(result);
        }
        results.put(effect, result);
        return result;
    }

    private CompletionStage<?> call(Object effect, Delivery delivery) throws Exception {
        Optional<EffectHandler<Object>> handler = handlerOf(effect.getClass());
        return handler.isPresent() ? handler.get().handle(effect, delivery) : CompletableFuture.completedFuture(null);
    }

    @SuppressWarnings("unchecked") // a handler is registered under the class of its effects
    private Optional<EffectHandler<Object>> handlerOf(Class<?> effects) {
        return handlers.entrySet().stream()
                .filter(each -> each.getKey().isAssignableFrom(effects))
                .map(each -> (EffectHandler<Object>) each.getValue())
                .findFirst();
    }
}
