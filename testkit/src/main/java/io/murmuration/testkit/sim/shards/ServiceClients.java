package io.murmuration.testkit.sim.shards;

import io.murmuration.NotAppliedException;
import io.murmuration.OutcomeUnknownException;
import io.murmuration.core.model.Encoded;
import io.murmuration.machine.Command;
import io.murmuration.machine.MachineOptions;
import io.murmuration.machine.Query;
import io.murmuration.machine.internal.CombinedKeys;
import io.murmuration.testkit.sim.Call;
import io.murmuration.testkit.sim.availability.SteadyRun;
import io.murmuration.testkit.sim.engine.SimEngine;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.model.KitWarnings;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.profile.FaultProfile;
import io.murmuration.testkit.sim.profile.SimRandom;
import io.murmuration.testkit.sim.profile.SteadyLoad;
import io.murmuration.testkit.sim.shards.TracedService.Answer;
import io.murmuration.testkit.sim.shards.TracedService.Asked;
import io.murmuration.testkit.sim.shards.TracedService.Browse;
import io.murmuration.testkit.sim.shards.TracedService.Look;
import io.murmuration.testkit.sim.shards.TracedService.Traced;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Simulates callers that each make one call at a time, on the service of any node. Not thread-safe. */
final class ServiceClients {
    private static final int CALL_TIMEOUTS = 10;

    /** The shard of a request for a page. */
    private static final int ALL_SHARDS = -1;
    /** With this much retention for each call, no key is dropped for lack of room. */
    private static final int KEY_BYTES_MAX = 2_048;

    private final ServiceSimulation simulation;
    private final SimEngine engine;
    private final ServiceRun run;
    private final SimRandom random;
    private long thinking;
    private final double reads;
    private final List<Request> history = new ArrayList<>();
    private final Set<Request> open = new LinkedHashSet<>();
    private final List<Runnable> stopped = new ArrayList<>();
    private boolean closed;

    /** One call. It has a command, a query or neither. */
    static final class Request {
        private final int caller;
        private final SimProcess process;
        private final int shard;
        private final long calledAt;
        private final History floor;
        private @Nullable Asked asked;
        private @Nullable Query<?> query;

        BooleanSupplier mustNotFail = () -> false;
        private @Nullable String key;
        private long timeoutNanos;
        private long endedAt;
        Call.Outcome outcome = Call.Outcome.UNKNOWN;

        @Nullable
        Answer answer;

        @Nullable
        String reason = "The run ended first.";

        private Request(int caller, SimProcess process, int shard, long calledAt, History floor) {
            this.caller = caller;
            this.process = process;
            this.shard = shard;
            this.calledAt = calledAt;
            this.floor = floor;
        }

        @Override
        public String toString() {
            Object what = asked != null ? asked.command() : query != null ? query : "A read";
            return what + (shard == ALL_SHARDS ? "" : " for shard " + shard) + " on " + process.name();
        }
    }

    ServiceClients(ServiceSimulation simulation, ServiceRun run, SimRandom random) {
        this.simulation = simulation;
        this.engine = simulation.engine();
        this.run = run;
        this.random = random;
        SteadyLoad load = simulation.profile().steady;
        // The commands that shards send are the other half of a steady load.
        this.thinking = load != null
                ? 2 * load.pace() * run.callers()
                : random.between(10 * FaultProfile.MILLI, 600 * FaultProfile.MILLI);
        this.reads = 0.05 + 0.3 * random.nextDouble();
    }

    void begin() {
        for (int caller = 0; caller < run.callers(); caller++) {
            next(caller, null);
        }
    }

    /** Limits the load, by the least mean time between two calls of a caller. */
    void thinkAtLeast(long nanos) {
        thinking = Math.max(thinking, nanos);
    }

    void close() {
        closed = true;
    }

    /** Lets the callers continue after {@link #close}. */
    void reopen() {
        closed = false;
        stopped.forEach(Runnable::run);
        stopped.clear();
    }

    boolean isIdle() {
        return open.isEmpty();
    }

    private void next(int caller, @Nullable Request retry) {
        engine.later(random.around(thinking), "", () -> {
            SimProcess process = random.pick(simulation.nodes());
            if (closed) {
                stopped.add(() -> next(caller, retry));
            } else if (!process.isUp()) {
                next(caller, retry);
            } else if (retry != null) {
                ask(caller, process, Objects.requireNonNull(retry.asked), retry.key);
            } else if (random.chance(reads)) {
                look(caller, process, run.workload().query(random, caller));
            } else {
                Command<?> command = run.workload().next(random, caller);
                if (command == null) {
                    throw new IllegalArgumentException("The workload returned null; return a command.");
                }
                simulation.checker().encodes(command, codec -> codec.encodeForLog(command));
                Asked asked = new Asked(
                        history.size() + 1,
                        run.service().shardOf(command),
                        command,
                        run.workload().authenticate(caller, command));
                ask(
                        caller,
                        process,
                        asked,
                        run.keys() == null ? null : run.keys().apply(random, command));
            }
        });
    }

    private void ask(int caller, SimProcess process, Asked asked, @Nullable String key) {
        Request request = request(caller, process, asked.shard());
        request.key = key;
        // Equal commands under one key are the same command, whichever caller has made them.
        Asked sent = key == null
                ? asked
                : new Asked(
                        ~(long) Collections.min(CombinedKeys.spellingsOf(key)).hashCode(),
                        asked.shard(),
                        asked.command(),
                        asked.caller());
        if (sent.caller() == null) {
            sent = sent.sometimesAuthenticated();
        }
        request.asked = sent;
        await(
                request,
                key == null
                        ? process.service().ask(sent.fromCaller(), timeout(request))
                        : process.service().ask(key, sent.fromCaller(), timeout(request)));
    }

    private void look(int caller, SimProcess process, @Nullable Query<?> query) {
        Browse browse = query == null ? null : Browse.of(run.service().machine(), query);
        if (browse != null) {
            browse(caller, process, browse);
            return;
        }
        int shard = query == null
                ? random.nextInt(run.service().shards())
                : run.service().shardOf(query);
        Request request = request(caller, process, shard);
        request.query = query;
        await(request, process.service().query(new Look(shard, query), timeout(request)));
    }

    private void browse(int caller, SimProcess process, Browse browse) {
        Request request = request(caller, process, ALL_SHARDS);
        request.query = browse.query();
        List<History> floors = simulation.checker().seen();
        request.mustNotFail = () -> !simulation.checker().mayRefuse(browse, floors);
        if (browse.parts().counter() != null) {
            await(
                    request,
                    process.service()
                            .query(new TracedService.Tally(browse), timeout(request))
                            .thenApply(tallied -> {
                                engine.checked(() -> simulation.checker().counted(browse, tallied.count(), floors));
                                return new Answer(tallied.reply(), null, null, History.EMPTY);
                            }));
            return;
        }
        await(request, process.service().query(browse, timeout(request)).thenApply(browsed -> {
            engine.checked(() -> simulation.checker().paged(browse, browsed, floors));
            return new Answer(browsed.reply(), null, null, History.EMPTY);
        }));
    }

    /** Reads a shard's whole state, outside any caller's sequence. */
    Request read(SimProcess process, int shard) {
        Request request = request(-1, process, shard);
        Duration timeout = run.electionTimeout().multipliedBy(CALL_TIMEOUTS);
        await(request, process.service().query(new Look(shard, null), timeout));
        return request;
    }

    private Duration timeout(Request request) {
        long usual = CALL_TIMEOUTS * run.electionTimeout().toNanos();
        SteadyRun steady = simulation.steady();
        boolean exempt = steady != null && replicasFor(request).stream().anyMatch(steady.checker()::exempts);
        request.timeoutNanos = random.chance(exempt ? 1 : 0.1) ? random.around(usual / 50) + 1 : usual;
        return Duration.ofNanos(request.timeoutNanos);
    }

    private List<SimNode> replicasFor(Request request) {
        return IntStream.range(0, run.service().shards())
                .filter(shard -> shard == request.shard || request.shard == ALL_SHARDS)
                .mapToObj(request.process::node)
                .toList();
    }

    private Request request(int caller, SimProcess process, int shard) {
        Request request = new Request(
                caller,
                process,
                shard,
                engine.now(),
                shard == ALL_SHARDS ? History.EMPTY : simulation.checker().seen(shard));
        history.add(request);
        open.add(request);
        return request;
    }

    private void await(Request request, CompletionStage<Answer> stage) {
        var _ = stage.whenComplete((answer, failure) -> engine.checked(() -> ended(request, answer, failure)));
    }

    void died(SimProcess process) {
        for (Request request : List.copyOf(open)) {
            if (request.process == process) {
                ended(request, null, new OutcomeUnknownException("The process died."));
            }
        }
    }

    /** A traced shard does not know the sizes of the application's replies, so it refuses none. */
    private void warnIfLarge(Request request, Encoded reply) {
        if (request.asked != null) {
            KitWarnings.ofLargeReply(
                    request.asked.command(),
                    reply,
                    run.service().machine().options().entities());
        }
    }

    private void ended(Request request, @Nullable Answer answer, @Nullable Throwable failure) {
        if (!open.remove(request)) {
            return;
        }
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        request.endedAt = engine.now();
        request.answer = answer;
        SteadyRun steady = simulation.steady();
        if (steady != null) {
            steady.checker().ended(replicasFor(request), request, request.calledAt, request.timeoutNanos, cause);
        }
        if (answer != null) {
            request.reason = answer.reason();
            request.outcome = answer.reason() == null ? Call.Outcome.ANSWERED : Call.Outcome.REJECTED;
            // A retry gets the answer of the first call.
            History floor = request.key == null ? request.floor : History.EMPTY;
            if (request.shard != ALL_SHARDS) {
                simulation.checker().answered(request.shard, floor, answer.history(), request.toString());
                if (request.asked == null) {
                    simulation.checker().read(request.query, answer);
                }
            }
            Object reply = answer.reply();
            if (reply != null && (request.asked != null || request.query != null)) {
                simulation.checker().encodes(reply, codec -> warnIfLarge(request, codec.encode(reply)));
            }
        } else if (cause instanceof NotAppliedException.QueryFailed && request.mustNotFail.getAsBoolean()) {
            throw Invariant.TRUE_READ.violatedBy(request + " failed: " + cause.getMessage());
        } else if (cause instanceof NotAppliedException || cause instanceof OutcomeUnknownException) {
            request.reason = cause.getMessage();
            request.outcome = cause instanceof NotAppliedException.Rejected
                    ? Call.Outcome.REJECTED
                    : cause instanceof NotAppliedException ? Call.Outcome.NOT_APPLIED : Call.Outcome.UNKNOWN;
        } else {
            throw Invariant.HONEST_OUTCOME.violatedBy(request + " failed with " + cause + ", which is no outcome.");
        }
        if (request.caller >= 0) {
            run.workload().ended(callOf(request));
            next(request.caller, request.key != null && random.chance(answer == null ? 0.9 : 0.2) ? request : null);
        }
    }

    /** Compares what the callers were told with the shards' last histories. */
    void requireHonest(List<Traced> shards) {
        Map<Long, Integer> applied = new HashMap<>();
        shards.forEach(shard -> shard.history().steps().forEach(step -> {
            if (step.command instanceof Asked asked) {
                applied.merge(asked.id(), 1, Integer::sum);
            }
        }));
        for (Request request : history) {
            // A key may expire, or be lost with a recovery, and says nothing about earlier calls.
            Asked asked = request.key == null ? request.asked : null;
            if (asked != null && applied.getOrDefault(asked.id(), 0) > 1) {
                throw Invariant.EXACTLY_ONCE.violatedBy(request + " took effect twice.");
            }
            boolean refused = request.answer == null && request.outcome != Call.Outcome.UNKNOWN;
            if (asked != null && refused && simulation.checker().wasEverApplied(asked.id())) {
                throw Invariant.HONEST_OUTCOME.violatedBy(request + " took effect, but failed with: " + request.reason);
            }
        }
        for (int shard = 0; shard < shards.size(); shard++) {
            requireKeysRetained(shards.get(shard).history());
            History seen = simulation.checker().seen(shard);
            if (!simulation.checker().isRewritten(shard)
                    && !shards.get(shard).history().startsWith(seen)) {
                throw Invariant.ONE_HISTORY.violatedBy("Shard " + shard + " has lost some of " + seen + ".");
            }
        }
    }

    /** A shard's keys are part of its state, so this also holds for a history that an operator has rewritten. */
    private void requireKeysRetained(History last) {
        Map<Asked, Set<String>> keys = new HashMap<>();
        long bytes = 0;
        for (Request request : history) {
            if (request.key != null && request.asked != null) {
                keys.computeIfAbsent(request.asked, first -> new HashSet<>()).add(request.key);
                bytes += KEY_BYTES_MAX;
            }
        }
        MachineOptions.Retention retention = run.service().machine().options().retention();
        if (bytes > retention.bytes()) {
            return;
        }
        Map<Asked, History> applied = new HashMap<>();
        for (History step : last.steps()) {
            // Two keys with the same hash give one id.
            if (step.command instanceof Asked asked
                    && keys.getOrDefault(asked, Set.of()).size() == 1) {
                History earlier = applied.put(asked, step);
                if (earlier != null
                        && step.elapsed().minus(earlier.elapsed()).toMillis()
                                <= retention.time().toMillis()) {
                    throw Invariant.KEY_ONCE.violatedBy(asked.command() + " took effect at index " + earlier.index
                            + " and again at " + step.index + ", before its key " + keys.get(asked) + " had expired.");
                }
            }
        }
    }

    /** The callers' calls, in the order in which they were made. */
    List<Call> calls() {
        return history.stream()
                .filter(request -> request.caller >= 0)
                .map(this::callOf)
                .toList();
    }

    private Call callOf(Request request) {
        Answer answer = request.answer;
        long index = answer == null ? 0 : answer.history().index;
        return new Call(
                request.shard == ALL_SHARDS
                        ? run.service().name()
                        : run.service().groupName(request.shard),
                request.caller,
                request.process.name(),
                request.asked == null ? null : request.asked.command(),
                false,
                Duration.ofNanos(request.calledAt),
                Duration.ofNanos(request.endedAt),
                request.outcome,
                index,
                request.asked == null ? 0 : index,
                answer == null || answer.reason() != null ? null : answer.reply(),
                request.reason,
                request.key,
                answer == null ? null : answer.rejection(),
                request.query);
    }
}
