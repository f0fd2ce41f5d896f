package io.murmuration.actor.gateway;

import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.MachineMessage;
import io.murmuration.actor.Wire;
import io.murmuration.actor.dispatch.CompletionDispatcher;
import io.murmuration.actor.wait.WaitDriver;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Connects a {@link WaitDriver} to its Gateway. */
final class GatewayWaits implements WaitDriver.Host {
    private final GatewayPort gateway;
    private final CompletionDispatcher completions;
    private final BiConsumer<String, Wire> toOtherGateway;
    private final @Nullable UsageReporter usage;
    private final Consumer<MachineMessage.Read> machine;
    private final Supplier<String> incompatibility;
    private @Nullable Future<?> timer;

    GatewayWaits(
            GatewayPort gateway,
            CompletionDispatcher completions,
            BiConsumer<String, Wire> toOtherGateway,
            @Nullable UsageReporter usage,
            Consumer<MachineMessage.Read> machine,
            Supplier<String> incompatibility) {
        this.gateway = gateway;
        this.completions = completions;
        this.toOtherGateway = toOtherGateway;
        this.usage = usage;
        this.machine = machine;
        this.incompatibility = incompatibility;
    }

    @Override
    public String incompatibility() {
        return incompatibility.get();
    }

    @Override
    public long nanos() {
        return gateway.nanos();
    }

    @Override
    public void post(GatewayMessage.Task task) {
        gateway.tell(task);
    }

    /** Pekko's scheduler ticks every 10 ms, which is longer than most pauses between two sweeps. */
    @Override
    public void postLater(long delayNanos, GatewayMessage.Task task) {
        cancelTimer();
        timer = gateway.schedule(() -> post(task), delayNanos);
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
        toOtherGateway.accept(node, wire);
    }

    @Override
    public void requesting(long deadline) {
        if (usage != null) {
            usage.request(deadline);
        }
    }
}
