package io.murmuration.testkit.sim.shards;

import io.murmuration.EffectHandler;
import io.murmuration.Group;
import io.murmuration.actor.driver.EffectRunner;
import io.murmuration.actor.wait.WaitBudget;
import io.murmuration.core.election.ElectionSettings;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.Members;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Meta;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.FromEntry;
import io.murmuration.machine.spi.Relayed;
import io.murmuration.testkit.sim.check.QuiescenceChecker;
import io.murmuration.testkit.sim.check.RaftChecker;
import io.murmuration.testkit.sim.engine.EngineGroup;
import io.murmuration.testkit.sim.model.SimGroup;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.TableProfile;
import io.murmuration.testkit.sim.profile.FaultProfile;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;

/** A shard or the placement group of a simulated service, with the settings of its replicas. Not thread-safe. */
final class ServiceGroup extends EngineGroup {
    private static final int RESULT_BYTES_MAX = 131_072;

    private final ServiceSimulation simulation;
    private final RaftChecker checker;
    private long logDiskBytesMax = Long.MAX_VALUE;

    ServiceGroup(ServiceSimulation simulation, int place, SimGroup group) {
        // A process runs many groups, and a run is long.
        super(simulation.engine(), place, group, simulation.profile().crashBetweenEffects / 10);
        this.simulation = simulation;
        this.checker = new Checker();
    }

    @Override
    public RaftChecker checker() {
        return checker;
    }

    @Override
    public SimNode node(String name) {
        return nodes().get(simulation.addressed(name).first().number());
    }

    @Override
    public List<String> contacts() {
        return simulation.contacts();
    }

    @Override
    public TableProfile tables() {
        return simulation.tables();
    }

    void limitLogDisk(long bytes) {
        logDiskBytesMax = bytes;
    }

    @Override
    public long logDiskBytesMax() {
        return Math.min(logDiskBytesMax, super.logDiskBytesMax());
    }

    @Override
    public boolean placesGroups() {
        return true;
    }

    @Override
    public WaitBudget waitBudget(SimNode node) {
        return simulation.processOf(node).waitBudget;
    }

    @Override
    public int featureLevel(SimNode node) {
        return simulation.processOf(node).upgraded ? FeatureLevel.LATEST : FeatureLevel.FLOOR;
    }

    @Override
    public StateMachine<?> machine(SimNode node) {
        Group<?> definition = node.definition();
        return definition == null ? node.group().machine() : definition.machine();
    }

    @Override
    public EffectRunner effects(SimNode node) {
        Group<?> definition = Objects.requireNonNull(node.definition());
        Map<Class<?>, EffectHandler<?>> handlers = new LinkedHashMap<>(definition.handlers());
        handlers.replaceAll(
                (type, handler) -> Command.class.isAssignableFrom(type) || handler instanceof FromEntry.Handler
                        ? handler
                        : observed(node, handler));
        return new EffectRunner(
                new Group<>(definition.name(), definition.machine(), handlers, definition.delivery()),
                node.group().codec(),
                RESULT_BYTES_MAX,
                job -> engine.later(
                        node,
                        ActorKind.MACHINE,
                        engine.random("handlers").around(50 * FaultProfile.MICRO),
                        "",
                        () -> simulation.receipts().run(node.groupId(), job)));
    }

    private <E> EffectHandler<E> observed(SimNode node, EffectHandler<E> handler) {
        EffectHandler<E> observing = (effect, delivery) -> {
            engine.checked(() -> observer().delivers(node, effect, delivery));
            return handler.handle(effect, delivery);
        };
        return handler.attemptLimit().map(limit -> limit.on(observing)).orElse(observing);
    }

    @Override
    public Object unwrapped(Command<?> command) {
        Object sent = command instanceof Relayed<?> envelope ? Objects.requireNonNull(envelope.command()) : command;
        if (sent instanceof TracedService.Parcel parcel) {
            return parcel.command();
        }
        return sent instanceof TracedService.Asked asked ? asked.command() : sent;
    }

    @Override
    public boolean mayFailToFold(SimNode node) {
        // Without dry runs, or with those of another history.
        return node.place() > 0 && node.group().rejectsOnException();
    }

    @Override
    public ElectionSettings election(SimNode node, Duration timeout) {
        return new ElectionSettings(timeout, 0, OptionalInt.empty(), true);
    }

    /** Checks Raft's rules, and passes on what the service's checker needs. */
    private final class Checker extends RaftChecker {
        Checker() {
            super(
                    group(),
                    new QuiescenceChecker(simulation.profile(), group().names().size()));
        }

        @Override
        public void inForce(SimNode node, Members members) {
            super.inForce(node, members);
            simulation.checker().inForce(node, members);
        }

        @Override
        public void stepped(SimNode node) {
            super.stepped(node);
            simulation.checker().stepped(node);
        }

        @Override
        public void leads(SimNode node, EntryId last) {
            super.leads(node, last);
            simulation.checker().leads(node, last);
        }

        @Override
        public void committed(SimNode node, List<Entry> entries) {
            super.committed(node, entries);
            simulation.checker().committed(node, entries);
        }

        @Override
        public void won(SimNode node, long term) {
            super.won(node, term);
            simulation.checker().won(node, term);
        }

        @Override
        public void folded(SimNode node, Command<?> command, Meta meta, Object before, Applied<?, ?> result) {
            simulation.checker().folded(node, command, meta, before, result);
            holds().folded(node, command, meta);
        }
    }
}
