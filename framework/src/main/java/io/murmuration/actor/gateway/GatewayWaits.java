package io.murmuration.actor.gateway;

import io.murmuration.GroupSettings;
import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.MachineMessage;
import io.murmuration.actor.Wire;
import io.murmuration.actor.dispatch.CompletionDispatcher;
import io.murmuration.actor.transport.ChunkSize;
import io.murmuration.actor.transport.OutboundRoutes;
import io.murmuration.actor.wait.WaitDriver;
import io.murmuration.core.model.Codec;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/** Connects a {@link WaitDriver} to its Gateway. */
final class GatewayWaits implements WaitDriver.Host {
    private final ActorRef<GatewayMessage> gateway;
    private final CompletionDispatcher completions;
    private final OutboundRoutes routes;
    private final @Nullable UsageReporter usage;
    private final Consumer<MachineMessage.Read> machine;
    private @Nullable Future<?> timer;

    GatewayWaits(
            ActorRef<GatewayMessage> gateway,
            CompletionDispatcher completions,
            OutboundRoutes routes,
            @Nullable UsageReporter usage,
            Consumer<MachineMessage.Read> machine) {
        this.gateway = gateway;
        this.completions = completions;
        this.routes = routes;
        this.usage = usage;
        this.machine = machine;
    }

    /** {@code evaluator} is null on a node without a replica. */
    static WaitDriver.Context context(
            ActorSystem<?> system,
            String group,
            GroupSettings settings,
            Codec codec,
            @Nullable QueryEvaluator evaluator) {
        return new WaitDriver.Context(
                group,
                settings.node(),
                settings.electionTimeout(),
                codec,
                evaluator == null ? null : evaluator::answer,
                ChunkSize.ordinary(system.settings().config()),
                NodeWaitBudget.of(system));
    }

    @Override
    public long nanos() {
        return System.nanoTime();
    }

    @Override
    public void post(GatewayMessage.Task task) {
        gateway.tell(task);
    }

    /** Pekko's scheduler ticks every 10 ms, which is longer than most pauses between two sweeps. */
    @Override
    public void postLater(long delayNanos, GatewayMessage.Task task) {
        cancelTimer();
        timer = GatewayClient.TIMER.schedule(() -> post(task), delayNanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public void cancelTimer() {
        if (timer != null) {
            timer.cancel(false);
        }
    }

    @Override
    public void runUserCode(Runnable task) {
        completions.run(task);
    }

    @Override
    public void toMachine(MachineMessage.Read read) {
        machine.accept(read);
    }

    @Override
    public void toGateway(String node, Wire wire) {
        routes.gateway(node).tell(wire);
    }

    @Override
    public void requesting(long deadline) {
        if (usage != null) {
            usage.request(deadline);
        }
    }
}
