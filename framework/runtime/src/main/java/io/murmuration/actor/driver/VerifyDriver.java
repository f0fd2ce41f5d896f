package io.murmuration.actor.driver;

import io.murmuration.actor.Wire;
import io.murmuration.core.client.HashCollector;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.MachineRpc.HashReport;
import io.murmuration.core.model.MachineRpc.HashWanted;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Rpc;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A gateway's part in state comparisons. It runs those that were started on this node, and passes the requests of all
 * comparisons to the state machine. The gateway outlives the replica, so a stopped replica can still say why it has no
 * hash. Not thread-safe.
 */
public final class VerifyDriver {
    /** The most comparisons that one node runs for a group at a time. */
    public static final int RUNNING_MAX = 16;

    /** A comparison without a caller ends after this many election timeouts in which no member hashes. */
    static final long IDLE_TIMEOUTS = 120;

    /** It also ends after this time, because a serializer may hang. */
    private static final Duration DURATION_MAX = Duration.ofDays(1);

    /** The gateway. */
    public interface Host {
        /** The monotonic clock. */
        long nanos();

        /** Calls {@link #tick} once, after this delay. */
        void tickAfter(long nanos);

        /** Sends to the gateway of a node, which may be this one. The message may be lost, duplicated or delayed. */
        void toGateway(String node, Wire wire);

        /** Sends to the state machine; called only while the replica runs. */
        void toMachine(Wire wire);

        /** The group's id, or null until it is known. */
        @Nullable
        UUID groupId();

        /** Why this node's replica is not running, or null if it is. */
        @Nullable
        String whyDown();
    }

    private record Running(
            HashCollector core,
            BooleanSupplier overdue,
            Consumer<String> progress,
            Consumer<HashCollector.Result> done) {}

    private final String node;
    private final long tickNanos;
    private final Host host;
    private final Map<UUID, Running> running = new LinkedHashMap<>();
    private boolean ticks;

    public VerifyDriver(String node, Duration electionTimeout, Host host) {
        this.node = node;
        this.tickNanos = electionTimeout.toNanos() / HashCollector.TICKS_PER_TIMEOUT;
        this.host = host;
    }

    public boolean isFull() {
        return running.size() >= RUNNING_MAX;
    }

    /**
     * Starts a comparison with a random id. {@code done} is called once, at most one tick after the deadline, and
     * {@code progress} receives {@link HashCollector#progress} at each tick.
     */
    public void start(
            UUID id,
            Collection<String> contacts,
            long deadline,
            Consumer<String> progress,
            Consumer<HashCollector.Result> done) {
        run(id, new Running(collector(id, contacts), () -> host.nanos() - deadline >= 0, progress, done));
    }

    /** Starts a comparison that takes as long as the members hash. It ends without a result unless it is awaited. */
    public void startWhile(
            UUID id, Collection<String> contacts, BooleanSupplier awaited, Consumer<HashCollector.Result> done) {
        HashCollector core = collector(id, contacts);
        core.adviseNoTimeout();
        long deadline = host.nanos() + DURATION_MAX.toNanos();
        BooleanSupplier overdue = () -> !awaited.getAsBoolean()
                || core.idleTicks() >= IDLE_TIMEOUTS * HashCollector.TICKS_PER_TIMEOUT
                || host.nanos() - deadline >= 0;
        run(id, new Running(core, overdue, progress -> {}, result -> {
            if (awaited.getAsBoolean()) {
                done.accept(result);
            }
        }));
    }

    private HashCollector collector(UUID id, Collection<String> contacts) {
        UUID group = host.groupId();
        Peer self = new Peer(node, id);
        return new HashCollector(
                id, contacts, tickNanos, (to, body) -> host.toGateway(to, new Wire(group, self, body)));
    }

    private void run(UUID id, Running comparison) {
        running.put(id, comparison);
        comparison.core().start();
        tickLater();
    }

    public void tick() {
        ticks = false;
        for (Map.Entry<UUID, Running> each : List.copyOf(running.entrySet())) {
            Running comparison = each.getValue();
            boolean overdue = comparison.overdue().getAsBoolean();
            if (!overdue) {
                comparison.core().tick();
                comparison.progress().accept(comparison.core().progress());
            }
            if (overdue || comparison.core().isComplete()) {
                finish(each.getKey(), comparison);
            }
        }
        tickLater();
    }

    /** Handles a message if it belongs to a comparison, and returns whether it did. */
    public boolean receive(Wire wire) {
        HashWanted wanted = HashWanted.in(wire.body());
        if (wanted != null) {
            forward(wire, wanted);
            return true;
        }
        if (wire.body() instanceof HashReport report) {
            collect(report.comparison(), wire);
            return true;
        }
        return !running.isEmpty() && wire.body() instanceof ClientRpc answer && collect(answer.gatewayId(), wire);
    }

    private void forward(Wire wire, HashWanted wanted) {
        UUID id = wanted.comparison();
        String why = host.whyDown();
        if (why == null && !Objects.equals(wire.group(), host.groupId())) {
            why = "Its replica belongs to another group of the same name.";
        }
        Rpc answer;
        if (why == null) {
            host.toMachine(new Wire(wire.group(), wire.from(), wanted));
            answer = new HashReport(id, wanted.attempt(), HashReport.Stage.FORWARDED, "", 0, List.of());
        } else {
            answer = new ClientRpc.QueryRefused(id, 0, ClientRpc.Refusal.CLOSED, why);
        }
        host.toGateway(wire.from().node(), new Wire(wire.group(), new Peer(node, id), answer));
    }

    private boolean collect(UUID id, Wire wire) {
        Running comparison = running.get(id);
        if (comparison == null) {
            return false;
        }
        comparison.core().received(wire.from().node(), wire.body());
        if (comparison.core().isComplete()) {
            finish(id, comparison);
        }
        return true;
    }

    private void finish(UUID id, Running comparison) {
        running.remove(id);
        comparison.done().accept(comparison.core().finish());
    }

    private void tickLater() {
        if (!ticks && !running.isEmpty()) {
            ticks = true;
            host.tickAfter(tickNanos);
        }
    }
}
