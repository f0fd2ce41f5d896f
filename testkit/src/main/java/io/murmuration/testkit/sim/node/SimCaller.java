package io.murmuration.testkit.sim.node;

import io.murmuration.GroupSettings;
import io.murmuration.Indexed;
import io.murmuration.MurmurationException;
import io.murmuration.NotAppliedException;
import io.murmuration.OutcomeUnknownException;
import io.murmuration.StateComparison;
import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.gateway.GatewayHandle;
import io.murmuration.actor.gateway.RequestSubmitter;
import io.murmuration.codec.cbor.SealedTypes;
import io.murmuration.core.client.Effect;
import io.murmuration.core.client.HashCollector;
import io.murmuration.core.model.Encoded;
import io.murmuration.data.Purge;
import io.murmuration.machine.Command;
import io.murmuration.machine.internal.FromCaller;
import io.murmuration.testkit.sim.model.OperatorCall;
import io.murmuration.testkit.sim.model.SimCall;
import io.murmuration.testkit.sim.model.SimCodec;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Submits the {@link SimCall}s of one node to the production {@link RequestSubmitter}, and records how their stages
 * complete. As an executor it stands in for the callers' threads, which run after each message of the Gateway. Not
 * thread-safe.
 */
final class SimCaller implements Executor {
    private final SimNode node;
    private final SimCodec codec;
    private final RequestSubmitter submitter;
    /** Those of all releases, because a workload does not know which one a node runs. */
    private final Set<Class<?>> commands = new LinkedHashSet<>();

    private final Set<SimCall> open = new LinkedHashSet<>();
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    /** The answer from which a stage is being completed. */
    private Effect.@Nullable Answer answering;

    SimCaller(SimNode node, GatewayHandle handle, GroupSettings settings) {
        this.node = node;
        this.codec = node.group().codec();
        node.group().releases().forEach(release -> commands.addAll(release.commands()));
        this.submitter = new RequestSubmitter(node.group().name(), handle, commands, codec, settings, this);
    }

    void submit(Message.Asked asked) {
        SimCall call = asked.call();
        open.add(call);
        Duration left = Duration.ofNanos(Math.max(1, asked.nanos() + call.timeoutNanos - node.nanos()));
        var _ = stageOf(call, left).whenComplete((value, failure) -> {
            Effect.Answer answer = answering;
            answering = null;
            // The stage would swallow a violation.
            execute(() -> end(call, answer, value, failure));
        });
    }

    private CompletionStage<?> stageOf(SimCall call, Duration timeout) {
        Command<?> command = call.command;
        if (call.adminRequest != null) {
            return submitter.order(call.adminRequest, timeout);
        } else if (command instanceof OperatorCall operator) {
            Encoded order = codec.asked(call, node.disk().tables().inspect(() -> operator.on(node.machine(), codec)));
            return submitter.call(
                    timeout, at -> new GatewayMessage.Ask(order, at.askedAt(), at.deadline(), at.outcome()));
        } else if (command != null) {
            if (!commands.contains(SealedTypes.classOf(command))) {
                // A run in which production refuses these commands would pass without testing them.
                throw new IllegalArgumentException(
                        "No fold for the workload's command " + command + "; add one to the state machine.");
            }
            Command<?> sent = call.name == null ? command : new FromCaller<>(call.name, command);
            return codec.asking(call, node.release(), () -> submitter.ask(call.key, sent, timeout));
        }
        return submitter.call(
                timeout,
                at -> new GatewayMessage.Read(
                        context -> read(call, context.state(), context.index()),
                        call.local,
                        at.askedAt(),
                        at.deadline(),
                        at.outcome()));
    }

    private Indexed<?> read(SimCall call, Object live, long applied) {
        node.environment().works(node);
        Object state = node.detached(live);
        node.environment().observer().read(node, call, state, applied);
        EntityReads.check(node, call.query, live, state);
        return new Indexed<>(applied, state);
    }

    void verify(Message.Verify verify) {
        CompletionStage<StateComparison> compared = submitter.call(
                Duration.ofNanos(verify.timeoutNanos()),
                at -> new GatewayMessage.Verify(at.askedAt(), at.deadline(), at.outcome(), progress -> {}));
        var _ = compared.thenApply(found -> new HashCollector.Result(found.index(), found.hashes(), found.unanswered()))
                .thenAccept(result -> execute(() -> verify.done().accept(result)));
    }

    void purge(Message.StartPurge purge) {
        submitter
                .<Purge.Phase>call(
                        Duration.ofNanos(purge.timeoutNanos()),
                        at -> new GatewayMessage.Purge(null, at.askedAt(), at.deadline(), at.outcome(), progress -> {}))
                .whenComplete((phase, failure) ->
                        execute(() -> purge.done().accept(failure == null ? phase.members() : List.of(), failure)));
    }

    void beforeAnswer(Effect.Answer answer) {
        answering = answer;
    }

    /** The answer to the report of a projection belongs to no call. */
    void afterAnswer() {
        answering = null;
    }

    private void end(
            SimCall call, Effect.@Nullable Answer answer, @Nullable Object value, @Nullable Throwable failure) {
        open.remove(call);
        call.failure = failure;
        if (failure != null && !(failure instanceof MurmurationException)) {
            throw new IllegalStateException(call + " failed with " + failure + ".", failure);
        } else if (answer != null) {
            call.rejection = failure instanceof NotAppliedException.Rejected rejected
                    ? rejected.value(Object.class).orElse(null)
                    : null;
            node.end(call, SimCall.Status.OK, answer.index(), failure == null ? value : answer.reply());
        } else if (failure != null) {
            boolean unknown = failure instanceof OutcomeUnknownException;
            node.end(call, unknown ? SimCall.Status.UNKNOWN : SimCall.Status.FAILED, 0, failure.getMessage());
        } else if (value instanceof Indexed<?> read) {
            node.end(call, SimCall.Status.OK, read.index(), read.value());
        } else {
            node.end(call, SimCall.Status.OK, 0, value);
        }
    }

    void died() {
        List.copyOf(open).forEach(call -> node.end(call, SimCall.Status.UNKNOWN, 0, "the process died"));
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
    }

    /** Runs the waiting tasks, and those that they add. */
    void resume() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }
}
