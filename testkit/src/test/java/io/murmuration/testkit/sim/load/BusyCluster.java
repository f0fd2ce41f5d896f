package io.murmuration.testkit.sim.load;

import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.actor.Wire;
import io.murmuration.actor.driver.EffectRunner;
import io.murmuration.actor.wait.WaitBudget;
import io.murmuration.core.apply.FoldMonitor;
import io.murmuration.core.election.ElectionSettings;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.testkit.sim.model.SimGroup;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.Environment;
import io.murmuration.testkit.sim.node.SimGroupHost;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.SimObserver;
import io.murmuration.testkit.sim.node.TableProfile;
import io.murmuration.testkit.sim.profile.SimRandom;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ToLongBiFunction;
import java.util.stream.IntStream;

/**
 * A simulated group of a known capacity, with its members and eight nodes that may become its clients. An actor's clock
 * advances while it folds, and its other messages wait in its mailbox meanwhile. Not thread-safe.
 */
final class BusyCluster implements Environment, SimObserver {
    static final long MILLI = 1_000_000;
    static final long SECOND = 1_000 * MILLI;
    private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(500);
    private static final long TIMER_TICK = 20 * MILLI;
    private static final long HOP = MILLI / 4;
    private static final long FSYNC = MILLI;

    long foldNanos;
    long queryNanos;

    /** A member whose steps take a hundred times as long, or null. */
    SimNode slow;

    /** What the fold of a timer takes in addition. */
    long timerNanos;

    /** How many other groups share the thread of each Machine, and are as busy. */
    int busyNeighbours;

    /** What each entry adds to an fsync. */
    long leaderEntryNanos;

    long followerEntryNanos;

    /** The probability that a message is lost, and likewise that it is late, and that it is doubled. */
    double unreliability;

    /** A node that neither sends nor receives, or null. */
    SimNode cutOff;

    /** What a message between two nodes takes in addition. */
    ToLongBiFunction<SimNode, SimNode> distance = (from, to) -> 0;

    int elections;

    final CostlyMachine application = new CostlyMachine(this);
    final SimRandom random;

    private record Step(long at, long order, Runnable action) {}

    private final PriorityQueue<Step> steps =
            new PriorityQueue<>(Comparator.comparingLong(Step::at).thenComparingLong(Step::order));
    private final int voters;
    private final boolean prefersFirst;
    private final SimGroup group;
    private final Group<?> definition;
    private final TableProfile tables;
    private final List<SimNode> nodes = new ArrayList<>();
    private final Map<SimNode, GroupClient> clients = new HashMap<>();
    private final Map<SimNode, Mailbox> machines = new HashMap<>();
    private final Map<SimNode, Integer> unsyncedEntries = new HashMap<>();
    private long now;
    private long order;
    private SimNode running;

    /** The time that the current step has taken so far. */
    private long spent;

    BusyCluster(CostlyMachine.Kind kind, long seed) {
        this(kind, seed, 3, false);
    }

    /** Starts the members, and lets them elect a leader. The first may have a higher priority. */
    BusyCluster(CostlyMachine.Kind kind, long seed, int voters, boolean prefersFirst) {
        this.voters = voters;
        this.prefersFirst = prefersFirst;
        List<String> names = IntStream.rangeClosed(1, voters + 8)
                .mapToObj(number -> "n" + number)
                .toList();
        this.random = new SimRandom(seed);
        this.group = SimGroup.of(names, application.build(kind), ELECTION_TIMEOUT, List.of())
                .foundedBy(voters);
        this.definition = Group.of(group.name(), group.machine());
        this.tables = new TableProfile(group.machine().initial(), seed, false);
        tables.calm();
        names.forEach(name -> nodes.add(SimNode.alone(nodes.size(), this, group, random.split())));
        members().forEach(this::start);
        run(4 * SECOND);
    }

    List<SimNode> members() {
        return nodes.subList(0, voters);
    }

    SimNode leader() {
        return members().stream().filter(SimNode::leads).findFirst().orElseThrow();
    }

    List<SimNode> followers() {
        return members().stream().filter(node -> !node.leads()).toList();
    }

    /** Starts so many nodes without a replica. */
    List<SimNode> startClients(int count) {
        List<SimNode> started = nodes.subList(voters, voters + count);
        started.forEach(this::start);
        run(SECOND);
        return started;
    }

    void start(SimNode node) {
        machines.put(node, new Mailbox());
        node.host().start();
        SimGroupHost host = new SimGroupHost(node.host());
        clients.put(
                node,
                node.number() < voters
                        ? host.start(definition, this::contacts)
                        : host.client(definition, this::contacts));
    }

    GroupClient client(SimNode node) {
        return clients.get(node);
    }

    void spend(long nanos) {
        spent += running != null && running == slow ? 100 * nanos : nanos;
    }

    void later(long nanos, Runnable action) {
        steps.add(new Step(now() + nanos, order++, action));
    }

    void run(long nanos) {
        long end = now + nanos;
        while (!steps.isEmpty() && steps.peek().at() <= end) {
            Step step = steps.remove();
            now = step.at();
            step.action().run();
            spent = 0;
        }
        now = end;
    }

    <T> T await(CompletionStage<T> stage) {
        CompletableFuture<T> future = stage.toCompletableFuture();
        while (!future.isDone()) {
            run(10 * MILLI);
        }
        return future.join();
    }

    /** A restart of the actor cancels the action. */
    private void inActor(SimNode node, ActorKind actor, long nanos, Runnable action) {
        long instance = node.instanceOf(actor);
        Runnable guarded = () -> {
            if (node.hears(actor) && node.instanceOf(actor) == instance) {
                running = node;
                action.run();
            }
        };
        later(nanos, actor == ActorKind.MACHINE ? () -> machines.get(node).add(guarded) : guarded);
    }

    /** Ends a slice or a dry run when a production node does. */
    private final class Turn implements FoldMonitor {
        @Override
        public boolean isTurnOver() {
            return spent >= 100 * MILLI;
        }
    }

    private final class Mailbox {
        private final Queue<Runnable> waiting = new ArrayDeque<>();
        private boolean busy;

        void add(Runnable message) {
            waiting.add(message);
            if (!busy) {
                next();
            }
        }

        private void next() {
            busy = !waiting.isEmpty();
            if (busy) {
                waiting.remove().run();
                later(busyNeighbours * spent, this::next);
            }
        }
    }

    @Override
    public long now() {
        return now + spent;
    }

    @Override
    public void post(SimNode node, ActorKind from, ActorKind to, Object message) {
        postLater(node, to, 0, message);
    }

    @Override
    public void postLater(SimNode node, ActorKind to, long nanos, Object message) {
        inActor(node, to, nanos, () -> node.receive(to, message));
    }

    @Override
    public void transmit(SimNode node, ActorKind from, String other, ActorKind to, Wire message) {
        SimNode target = nodes.get(group.names().indexOf(other));
        if (node == cutOff || target == cutOff || random.chance(unreliability)) {
            return;
        }
        postLater(
                target,
                to,
                random.chance(unreliability) ? lateness() : HOP + distance.applyAsLong(node, target),
                message);
        // Pekko delivers at most once, so only the Gateway repeats a proposal.
        if (random.chance(unreliability) && !(ClientRpc.Relayed.unwrap(message.body()) instanceof ClientRpc.Propose)) {
            postLater(target, to, lateness(), message);
        }
    }

    private long lateness() {
        return HOP + random.around(ELECTION_TIMEOUT.toNanos());
    }

    @Override
    public void wake(SimNode node, ActorKind actor, long local) {
        inActor(node, actor, (node.clock().when(local, now()) / TIMER_TICK + 1) * TIMER_TICK - now(), () -> {
            if (node.armed(actor, local)) {
                node.wake(actor);
            }
        });
    }

    @Override
    public void writes(SimNode node, StoreRecord record) {
        if (record instanceof StoreRecord.EntriesAppended appended) {
            unsyncedEntries.merge(node, appended.entries().size(), Integer::sum);
        }
    }

    @Override
    public void sync(SimNode node) {
        int entries = Objects.requireNonNullElse(unsyncedEntries.remove(node), 0);
        long each = node.leads() ? leaderEntryNanos : followerEntryNanos;
        inActor(node, ActorKind.CALLER, FSYNC + entries * each, node.host()::synced);
    }

    @Override
    public void won(SimNode node, long term) {
        elections++;
        members().stream()
                .filter(SimNode::up)
                .map(SimNode::machine)
                .filter(Objects::nonNull)
                .forEach(machine -> machine.appliedState().evaluator().reportTo(new Turn(), false));
    }

    @Override
    public void recover(SimNode node) {
        complete(node, node::recovered);
    }

    @Override
    public void restartLater(SimNode node) {
        throw new AssertionError(node.name() + " has failed.");
    }

    @Override
    public void beforeEffect(SimNode node) {}

    @Override
    public void aside(SimNode node, String what, Runnable end) {
        complete(node, end);
    }

    @Override
    public void complete(SimNode node, Runnable completion) {
        inActor(node, ActorKind.CALLER, 0, completion);
    }

    @Override
    public EffectRunner effects(SimNode node) {
        return new EffectRunner(definition, group.codec(), 128 << 10, job -> complete(node, job));
    }

    @Override
    public ElectionSettings election(SimNode node, Duration timeout) {
        return new ElectionSettings(timeout, prefersFirst && node.number() == 0 ? 1 : 0, OptionalInt.empty());
    }

    @Override
    public TableProfile tables() {
        return tables;
    }

    @Override
    public boolean checksFolds() {
        return false;
    }

    @Override
    public List<String> contacts() {
        return group.initialMembers();
    }

    @Override
    public boolean placesGroups() {
        return true;
    }

    @Override
    public WaitBudget waitBudget(SimNode node) {
        return new WaitBudget(0, 1 << 20, 1, new AtomicInteger());
    }

    @Override
    public SimObserver observer() {
        return this;
    }
}
