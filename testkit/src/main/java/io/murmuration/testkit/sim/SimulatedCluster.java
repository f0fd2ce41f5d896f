package io.murmuration.testkit.sim;

import io.murmuration.DeliverySettings;
import io.murmuration.EffectHandler;
import io.murmuration.Group;
import io.murmuration.core.model.Codec;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.testkit.ProductionCodec;
import io.murmuration.testkit.sim.UnevaluatedChecks.Kind;
import io.murmuration.testkit.sim.model.SimGroup;
import io.murmuration.testkit.sim.model.StateInvariant;
import io.murmuration.testkit.sim.model.Workloads;
import io.murmuration.testkit.sim.node.Trace;
import io.murmuration.testkit.sim.random.GroupProfile;
import io.murmuration.testkit.sim.random.RunningGroup;
import io.murmuration.testkit.sim.random.SimApplication;
import io.murmuration.testkit.sim.random.Simulation;
import io.murmuration.testkit.sim.shards.ArchiveCounts;
import io.murmuration.testkit.sim.shards.ServiceArchive;
import io.murmuration.testkit.sim.shards.ServiceRun;
import io.murmuration.testkit.sim.shards.ServiceSimulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a group in one thread with virtual time. The protocol code is the production code; the network, disks, clocks
 * and processes are simulated, and fail as the seed determines. After every step the simulator checks the invariants of
 * Raft and Murmuration, and the outcomes reported to callers. When the faults end, the group must recover.
 *
 * <pre>{@code
 * SimulatedCluster.of(machine).nodes(5).seed(42).run((random, caller) -> new Add(random.nextInt(10)));
 * }</pre>
 *
 * <p>Immutable: each configuration method returns a copy, and {@link #run} may be called from several threads at once.
 * A seed produces the same run in every process.
 *
 * <p>The state machine must be deterministic, and the simulator detects a fold that reads a clock. Replies need an
 * {@code equals} and a {@code hashCode} that compare contents, as records have. Every command, reply and snapshot must
 * survive encoding and decoding with the {@link ProductionCodec}.
 *
 * <p>With {@link io.murmuration.machine.Entities}, each process keeps its table in the heap or on a simulated disk, as
 * the seed determines, and invariants can read all entities. Every snapshot is checked entity by entity, so a workload
 * with few keys runs faster.
 *
 * @param <S> the type of the state; it needs an {@code equals} that compares contents
 */
public final class SimulatedCluster<S> {
    private static final Logger LOG = LoggerFactory.getLogger(SimulatedCluster.class);
    private static final Duration LASTING_LEAST = Duration.ofSeconds(10);
    private static final int LASTING_TIMEOUTS = 20;
    private static final int SHARDS_MAX = 32;

    private final StateMachine<S> machine;
    // Written only by changed(), before the copy is published.
    private long seed = 1;
    private int nodes = 5;
    private int callers = 4;
    private int waiters;
    /** Zero lets the seed choose. */
    private int groups;

    private Set<Fault> faults = EnumSet.complementOf(EnumSet.of(Fault.PURGE, Fault.HOLD));
    /** Null for the default, which scales with the election timeout because faults do. */
    private @Nullable Duration lasting;

    private Duration electionTimeout = Duration.ofMillis(500);
    private Duration syncDelay = Duration.ZERO;
    private List<StateInvariant> invariants = List.of();
    private List<StateMachine<?>> releases;
    private Map<Class<?>, EffectHandler<?>> handlers = Map.of();
    private @Nullable BiFunction<RandomGenerator, Command<?>, @Nullable String> keys;
    private @Nullable Consumer<String> trace;
    private @Nullable Consumer<Call> calls;
    /** Creates the codec that checks values; null for none. */
    private @Nullable Function<StateMachine<?>, Codec> codec;

    /** Null unless a whole sharded service runs. */
    private @Nullable ShardedGroup<S> service;

    private List<StateInvariant> atEnd = List.of();

    /** Null unless the service has a continuous backup. */
    private @Nullable ArchiveCounts archive;

    private SimulatedCluster(StateMachine<S> machine) {
        this.machine = machine;
        this.releases = List.of(machine);
    }

    private SimulatedCluster<S> changed(Consumer<SimulatedCluster<S>> change) {
        SimulatedCluster<S> copy = new SimulatedCluster<>(machine);
        copy.seed = seed;
        copy.nodes = nodes;
        copy.callers = callers;
        copy.waiters = waiters;
        copy.groups = groups;
        copy.faults = faults;
        copy.lasting = lasting;
        copy.electionTimeout = electionTimeout;
        copy.syncDelay = syncDelay;
        copy.invariants = invariants;
        copy.releases = releases;
        copy.handlers = handlers;
        copy.keys = keys;
        copy.trace = trace;
        copy.calls = calls;
        copy.codec = codec;
        copy.service = service;
        copy.atEnd = atEnd;
        copy.archive = archive;
        change.accept(copy);
        return copy;
    }

    /**
     * Creates a cluster with the defaults: five nodes, four callers, all faults for ten simulated seconds, seed 1 and
     * an election timeout of 500 ms.
     *
     * @param machine the state machine to replicate
     * @param <S> the type of the state
     * @return a cluster that has not run yet
     */
    public static <S> SimulatedCluster<S> of(StateMachine<S> machine) {
        SimulatedCluster<S> cluster = new SimulatedCluster<>(machine);
        cluster.codec = release -> ProductionCodec.of(release);
        return cluster;
    }

    /**
     * Creates a cluster that runs a whole sharded service: its shards, placement, routing and sent commands. The
     * defaults are those of one group, except that the faults last for 30 simulated seconds. They include moves,
     * drains, lost disks, and restores, recoveries and rollbacks of a shard or the placement map, which may overlap.
     *
     * @param service the service. Its effect handlers must return completed stages
     * @param <S> the type of one shard's state
     * @return a cluster that has not run yet
     * @throws IllegalArgumentException if the service has more than 32 shards
     */
    public static <S> SimulatedCluster<S> of(ShardedGroup<S> service) {
        require(
                service.shards() <= SHARDS_MAX,
                "A simulated service has at most " + SHARDS_MAX + " shards, not " + service.shards()
                        + ". A few shards find the same faults faster.");
        return of(service.machine()).changed(copy -> {
            copy.service = service;
            copy.handlers = service.handlers();
        });
    }

    /**
     * Adds an invariant over all shards of a service, such as that money is conserved. It is checked at the end, when
     * no sent command is pending. A run skips it, and lists it in {@link Report#unevaluatedChecks}, if the recovery,
     * restore or rollback of a single shard has left the shards in disagreement about a sent command.
     *
     * @param what a description, which appears in the violation
     * @param holds receives the state of each shard, by its number
     * @return a copy with the additional invariant
     * @throws IllegalArgumentException if this cluster runs no sharded service
     */
    public SimulatedCluster<S> atEnd(String what, Predicate<? super List<S>> holds) {
        require(service != null, "atEnd needs a sharded service. For one group, use always.");
        List<StateInvariant> more = new ArrayList<>(atEnd);
        more.add(new StateInvariant(what, SimulatedCluster.<List<S>>untyped(holds)));
        return changed(copy -> copy.atEnd = List.copyOf(more));
    }

    /**
     * Replaces the {@link ProductionCodec} that checks values.
     *
     * @param through the codec, for example from {@link io.murmuration.Murmuration#codec}
     * @return a copy with that codec
     */
    public SimulatedCluster<S> encoding(Codec through) {
        return changed(copy -> copy.codec = release -> through);
    }

    /**
     * Turns off the encoding checks. Runs are faster, but do not detect a value that encoding would change.
     *
     * @return a copy without a codec
     */
    public SimulatedCluster<S> withoutEncoding() {
        return changed(copy -> copy.codec = null);
    }

    /**
     * Sets the seed, which determines every random choice.
     *
     * @param chosen any number
     * @return a copy with that seed
     */
    public SimulatedCluster<S> seed(long chosen) {
        return changed(copy -> copy.seed = chosen);
    }

    /**
     * Sets the number of nodes. A sharded service needs as many as its replication factor, or exactly one if it
     * {@linkplain ShardedGroup#startingOnOneNode starts on one node}.
     *
     * @param count from 1 to 9
     * @return a copy with that number of nodes
     * @throws IllegalArgumentException if the count is out of range
     */
    public SimulatedCluster<S> nodes(int count) {
        require(count >= 1 && count <= 9, "A simulated group has 1 to 9 nodes, not " + count + ".");
        return changed(copy -> copy.nodes = count);
    }

    /**
     * Sets the number of concurrent callers. One run in eight has up to 64 times as many, with larger commands, so that
     * the size limits are also reached.
     *
     * @param count at least 1
     * @return a copy with that number of callers
     * @throws IllegalArgumentException if the count is less than 1
     */
    public SimulatedCluster<S> callers(int count) {
        require(count >= 1, "A simulation needs at least 1 caller, not " + count + ".");
        return changed(copy -> copy.callers = count);
    }

    /**
     * Adds callers that wait for changes of a sharded service, and checks what they see. They use queries of the
     * simulator, so this tests Murmuration more than the application. The default is none.
     *
     * @param count 0 or more
     * @return a copy with that many waiting callers
     * @throws IllegalArgumentException if the count is negative, or this is not a sharded service
     */
    public SimulatedCluster<S> waiters(int count) {
        require(count >= 0, "The number of waiters must not be negative, but is " + count + ".");
        require(count == 0 || service != null, "Only a sharded service is simulated with waiters.");
        return changed(copy -> copy.waiters = count);
    }

    /**
     * Sets the number of groups that run this state machine on the same nodes. By default there is one, or two to four
     * in a quarter of the runs. Groups share only processes, clocks, disks and links. The {@link #always} invariants
     * must hold in each group.
     *
     * @param count from 1 to 8
     * @return a copy with that number of groups in every run
     * @throws IllegalArgumentException if the count is out of range
     */
    public SimulatedCluster<S> groups(int count) {
        require(service == null, "A sharded service has one group per shard; set their number in its definition.");
        require(
                count >= 1 && count <= GroupProfile.GROUPS_MAX,
                "A simulation has 1 to " + GroupProfile.GROUPS_MAX + " groups, not " + count + ".");
        return changed(copy -> copy.groups = count);
    }

    /**
     * Sets the faults that are allowed. The seed determines which of them occur, and how often.
     *
     * @param allowed the faults; none for a run without faults
     * @return a copy with these faults
     */
    public SimulatedCluster<S> faults(Fault... allowed) {
        Set<Fault> chosen = EnumSet.noneOf(Fault.class);
        chosen.addAll(List.of(allowed));
        return changed(copy -> copy.faults = chosen);
    }

    /**
     * Sets how long faults are injected. The default is ten seconds or 20 election timeouts, whichever is longer.
     *
     * @param simulated the simulated time, which does not include the recovery afterwards
     * @return a copy with that duration
     * @throws IllegalArgumentException if the time is not positive, or exceeds one hour
     */
    public SimulatedCluster<S> lasting(Duration simulated) {
        require(
                !simulated.isNegative() && !simulated.isZero() && simulated.compareTo(Duration.ofHours(1)) <= 0,
                "The time with faults must be positive and at most one hour, not " + simulated + ".");
        return changed(copy -> copy.lasting = simulated);
    }

    /**
     * Sets the election timeout T, the minimum time that a follower waits for its leader before it starts an election.
     *
     * @param timeout from 100 ms to one minute
     * @return a copy with that timeout
     * @throws IllegalArgumentException if the timeout is out of range
     */
    public SimulatedCluster<S> electionTimeout(Duration timeout) {
        require(
                timeout.toMillis() >= 100 && timeout.compareTo(Duration.ofMinutes(1)) <= 0,
                "The election timeout must be from 100 ms to one minute, not " + timeout + ".");
        return changed(copy -> copy.electionTimeout = timeout);
    }

    /** Archives a sharded service of entities, and restores from that. No such run checks availability. */
    SimulatedCluster<S> archiving(ArchiveCounts counts) {
        require(waiters == 0, "A service with an archive is simulated without waiters.");
        return changed(copy -> {
            copy.archive = counts;
            copy.faults = EnumSet.noneOf(Fault.class);
            copy.faults.addAll(faults);
            copy.faults.removeAll(Set.of(Fault.LASTING_FAULTS, Fault.PLANNED_WORK));
        });
    }

    /** Adds this time to every fsync of every journal, also after the faults have ended. */
    SimulatedCluster<S> syncDelay(Duration delay) {
        require(!delay.isNegative(), "An fsync delay cannot be negative, but is " + delay + ".");
        return changed(copy -> copy.syncDelay = delay);
    }

    /**
     * Adds an invariant that every state must satisfy.
     *
     * @param what a description, which appears in the violation
     * @param holds evaluated after each command that took effect; it may throw an {@link AssertionError} instead of
     *     returning false
     * @return a copy with the additional invariant
     */
    public SimulatedCluster<S> always(String what, Predicate<? super S> holds) {
        List<StateInvariant> more = new ArrayList<>(invariants);
        more.add(new StateInvariant(what, untyped(holds)));
        return changed(copy -> copy.invariants = List.copyOf(more));
    }

    @SuppressWarnings("unchecked") // the state machine only produces states of type S
    private static <S> Predicate<Object> untyped(Predicate<? super S> holds) {
        return (Predicate<Object>) holds;
    }

    /**
     * Registers the handler of a type of effect, like {@link Group#handling}. An effect without one succeeds with no
     * result. The simulator delays the handler, and with {@link Fault#UNRELIABLE_RECEIVER} loses requests and
     * acknowledgements. Attempts time out after 2 T, and back off from T/10 to 2 T.
     *
     * @param type an effect's class, or a sealed interface of several
     * @param handler called on the thread that calls {@link #run}, for all nodes and groups. It must return a completed
     *     stage. An {@link AssertionError} or an invalid result ends the run, and any other failure is retried
     * @param <E> the type of the effects
     * @return a copy with the handler
     * @throws IllegalArgumentException if the last release declares no such effect, or it has a handler already
     */
    public <E> SimulatedCluster<S> handling(Class<E> type, EffectHandler<? super E> handler) {
        Group<?> group =
                new Group<>("simulated", lastRelease(), handlers, DeliverySettings.DEFAULT).handling(type, handler);
        return changed(copy -> copy.handlers = group.handlers());
    }

    /**
     * Gives commands idempotency keys. A caller repeats such a command on any node: usually if it got no answer, and
     * sometimes although it did.
     *
     * @param key returns a command's key, or null for none. It may use only the given source of randomness
     * @return a copy with these keys
     */
    public SimulatedCluster<S> keyed(BiFunction<RandomGenerator, Command<?>, @Nullable String> key) {
        return changed(copy -> copy.keys = key);
    }

    /**
     * Adds a later release of the state machine. In runs with {@link Fault#UPGRADE}, each process starts with any of
     * the releases, and with the last one once the faults end. Other runs use only the first.
     *
     * @param release folds like the earlier releases at their machine versions, except where those throw. The folds of
     *     entities may differ, because their results are logged
     * @return a copy with the additional release
     */
    public SimulatedCluster<S> upgradingTo(StateMachine<S> release) {
        require(service == null, "Releases are mixed only in one group. Simulate the machine without its service.");
        List<StateMachine<?>> more = new ArrayList<>(releases);
        more.add(release);
        return changed(copy -> copy.releases = List.copyOf(more));
    }

    private StateMachine<?> lastRelease() {
        return releases.get(releases.size() - 1);
    }

    /**
     * Sets a listener that receives each event as one formatted line. Tracing is slow.
     *
     * @param listener called on the thread that calls {@link #run}
     * @return a copy with the listener
     */
    public SimulatedCluster<S> trace(Consumer<String> listener) {
        return changed(copy -> copy.trace = listener);
    }

    /**
     * Sets a listener that receives all calls when a run ends, with or without a violation. They arrive group by group,
     * in the order in which they were made.
     *
     * @param listener called on the thread that calls {@link #run}
     * @return a copy with the listener
     */
    public SimulatedCluster<S> calls(Consumer<Call> listener) {
        return changed(copy -> copy.calls = listener);
    }

    /**
     * Runs the simulation to its end, and logs a warning for each of {@link Report#unevaluatedChecks}.
     *
     * @param workload generates the callers' commands
     * @return the run's statistics
     * @throws Violation if an invariant is violated, or the group does not recover
     * @throws IllegalArgumentException if a node would refuse the state machine's types
     */
    public Report run(Workload workload) {
        Report report = runQuietly(workload);
        report.unevaluatedChecks().forEach(line -> LOG.warn("[seed {}] {}", seed, line));
        return report;
    }

    /**
     * Runs a range of seeds, one after another, and requires that each check is evaluated in at least one.
     *
     * @param from the first seed
     * @param to the last seed, inclusive
     * @param workloads creates the workload of a seed
     * @return the totals of all runs, with seed 0
     * @throws Violation if a run fails, or with the invariant {@code UNEVALUATED} if a check is among the
     *     {@link Report#unevaluatedChecks} of every run
     * @throws IllegalArgumentException if the range is empty
     */
    public Report runSeeds(long from, long to, LongFunction<? extends Workload> workloads) {
        require(from <= to, "A range of seeds has the lower number first, not " + from + " to " + to + ".");
        Report total = LongStream.rangeClosed(from, to)
                .mapToObj(each -> seed(each).runQuietly(workloads.apply(each)))
                .reduce(Report.NOTHING, Report::plus);
        if (!total.unevaluatedChecks().isEmpty()) {
            throw UnevaluatedChecks.violation(from, to, total);
        }
        return total;
    }

    Report runQuietly(Workload workload) {
        return service == null ? runGroups(workload) : run(service, workload);
    }

    private Report run(ShardedGroup<S> sharded, Workload workload) {
        require(
                nodes >= sharded.replicationFactor() || (nodes == 1 && sharded.startsOnOneNode()),
                "The replication factor is " + sharded.replicationFactor() + ", so " + nodes + " nodes are too few."
                        + (sharded.startsOnOneNode() ? " Use one node, or enough for the service to grow." : ""));
        Trace lines = new Trace(trace);
        Codec values = codec == null ? null : codec.apply(machine);
        UnevaluatedChecks checks = new UnevaluatedChecks();
        ServiceSimulation simulation = new ServiceSimulation(
                new ServiceRun(
                        sharded,
                        checks.tracking(handlers, sharded.handlers().keySet()),
                        values,
                        checks.tracking(Kind.ALWAYS, invariants),
                        checks.tracking(Kind.AT_END, atEnd),
                        workload,
                        keys,
                        seed,
                        nodes,
                        callers,
                        waiters,
                        faults,
                        electionTimeout,
                        lasting()),
                lines);
        try {
            if (archive == null) {
                simulation.run();
            } else {
                ServiceArchive.run(simulation, archive);
            }
            return Report.of(seed, sharded.shards() + 1, simulation, lines.digest())
                    .with(Coverage.NONE, checks);
        } catch (Violation violation) {
            throw simulation.engine().report(violation, this + simulation.operatorActions());
        } finally {
            if (calls != null) {
                simulation.calls().forEach(calls);
            }
        }
    }

    private Report runGroups(Workload workload) {
        UnevaluatedChecks checks = new UnevaluatedChecks();
        SimApplication application = new SimApplication(workload, keys, checks.tracking(handlers, Set.of()));
        List<String> names =
                IntStream.rangeClosed(1, nodes).mapToObj(number -> "n" + number).toList();
        SimGroup group = SimGroup.of(
                names,
                releases,
                codec == null ? null : codec.apply(lastRelease()),
                electionTimeout,
                checks.tracking(Kind.ALWAYS, invariants));
        Trace lines = new Trace(trace);
        Set<Fault> allowed = EnumSet.noneOf(Fault.class);
        allowed.addAll(faults);
        if (Workloads.seesReplies(workload)) {
            // Such a workload expects one call at a time from each caller.
            allowed.remove(Fault.OVERLOAD);
        }
        if (!syncDelay.isZero()) {
            // No majority has healthy disks.
            allowed.removeAll(Set.of(Fault.LASTING_FAULTS, Fault.PLANNED_WORK));
        }
        Simulation simulation = new Simulation(
                group,
                groups == 0 && Workloads.seesReplies(application.workload()) ? 1 : groups,
                allowed,
                callers,
                application,
                seed,
                lines);
        simulation.engine().disks().delaySyncs(syncDelay.toNanos());
        checked(simulation, () -> simulation.run(lasting().toNanos()), () -> reportCalls(simulation));
        reportCalls(simulation);
        Report report = Report.of(seed, simulation, lines.digest());
        checked(simulation, simulation::runIncident, () -> {});
        return report.with(Coverage.of(simulation.tally()), checks);
    }

    private void checked(Simulation simulation, Runnable part, Runnable onViolation) {
        try {
            part.run();
        } catch (Violation violation) {
            Violation reported = simulation.engine().report(violation, toString());
            try {
                onViolation.run();
            } catch (RuntimeException thrown) {
                reported.addSuppressed(thrown);
            }
            throw reported;
        } catch (IllegalArgumentException refused) {
            throw refused;
        } catch (RuntimeException | AssertionError | StackOverflowError broken) {
            throw new IllegalStateException(
                    "The simulator itself failed, so the run says nothing about the group: " + this + ","
                            + " step " + simulation.engine().steps()
                            + ": " + broken,
                    broken);
        }
    }

    private Duration lasting() {
        if (lasting != null) {
            return lasting;
        }
        Duration many = electionTimeout.multipliedBy(LASTING_TIMEOUTS);
        Duration one = many.compareTo(LASTING_LEAST) > 0 ? many : LASTING_LEAST;
        return service == null ? one : one.multipliedBy(3);
    }

    private void reportCalls(Simulation simulation) {
        Consumer<Call> listener = calls;
        if (listener != null) {
            for (RunningGroup group : simulation.groups()) {
                group.clients().calls().forEach(listener);
            }
        }
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }

    @Override
    public String toString() {
        return "seed " + seed + ", " + nodes + " nodes, " + callers + " callers, "
                + (waiters == 0 ? "" : waiters + " waiters, ")
                + (groups == 0 ? "" : groups + " groups, ") + "faults for " + lasting() + " of "
                + faults + ", election timeout " + electionTimeout
                + (syncDelay.isZero() ? "" : ", fsync delay " + syncDelay);
    }
}
