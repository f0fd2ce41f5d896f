package io.murmuration.testkit.sim.node;

import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.driver.Erasure;
import io.murmuration.actor.driver.GroupDriver;
import io.murmuration.actor.driver.ReplayMismatches;
import io.murmuration.actor.driver.ReplicaLifecycle;
import io.murmuration.actor.driver.StartMode;
import io.murmuration.machine.MachineOptions;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs the production {@link ReplicaLifecycle} from the start of a group on a node to its end. Not thread-safe. */
final class SimLifecycle implements ReplicaLifecycle.Host {
    final ReplicaLifecycle core;
    private final SimNode node;
    private final ReplayMismatches mismatches;
    private final @Nullable GroupStart groupStart;

    /** {@code groupStart} is null if the group starts with the process. */
    SimLifecycle(SimNode node, @Nullable GroupStart groupStart) {
        this.node = node;
        this.mismatches = node.environment().mismatches(node);
        this.groupStart = groupStart;
        Supplier<Collection<String>> contacts = groupStart == null ? null : groupStart.contacts();
        if (contacts == null && node.environment().suggested() != null) {
            contacts = () -> Objects.requireNonNull(node.environment().suggested());
        }
        boolean placed = contacts != null && (groupStart == null || !groupStart.isConfigured());
        boolean create = groupStart != null && groupStart.kind() == GroupStart.Kind.CREATE;
        boolean grows = groupStart != null && groupStart.kind() == GroupStart.Kind.START_GROWING;
        this.core = new ReplicaLifecycle(new StartMode(create, false, placed, grows, contacts), this);
    }

    @Override
    public ReplicaLifecycle.Settings settings() {
        SimNode.Startup startup = node.startup();
        List<String> initialMembers = groupStart == null ? startup.initialMembers() : groupStart.initialMembers();
        boolean joins = node.environment().suggested() != null && !initialMembers.contains(node.name());
        boolean configured = !joins && (groupStart == null || groupStart.isConfigured());
        return new ReplicaLifecycle.Settings(
                node.name(),
                joins ? List.of(node.name()) : initialMembers,
                configured && startup.mayBootstrap(),
                false,
                new GroupDriver.Settings(
                        node.group().name(), node.group().electionTimeout().toNanos(), List.of(startup.keptHistory())));
    }

    @Override
    public MachineOptions options() {
        return node.environment().machine(node).options();
    }

    @Override
    public ReplayMismatches mismatches() {
        return mismatches;
    }

    @Override
    public ReplicaLifecycle.Actors recover() {
        return node.recover(core);
    }

    /** The environment shortens the backoff, so that a run recovers soon after its faults end. */
    @Override
    public void schedule(GroupMessage message, Duration delay) {
        if (message instanceof GroupMessage.BackoffEnded) {
            node.environment().restartLater(node);
        } else {
            node.environment().postLater(node, ActorKind.GROUP, delay.toNanos(), message);
        }
    }

    @Override
    public void erase(long deletedAt) {
        node.store().erase(new Erasure.Reason(deletedAt, true), failure -> {
            core.receive(new GroupMessage.Erased(failure));
        });
    }

    @Override
    public void deletionEnded(@Nullable Throwable failure) {
        node.answerFromTombstone();
    }

    @Override
    public void ended() {
        node.ended();
    }
}
