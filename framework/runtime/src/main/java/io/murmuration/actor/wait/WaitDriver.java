package io.murmuration.actor.wait;

import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.MachineMessage;
import io.murmuration.actor.Wire;
import io.murmuration.actor.driver.ClientDriver;
import io.murmuration.actor.memory.MemoryPool;
import io.murmuration.core.apply.ReadContext;
import io.murmuration.core.client.Client;
import io.murmuration.core.client.Effect;
import io.murmuration.core.client.Failure;
import io.murmuration.core.client.Request;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.request.WaitQuery;
import io.murmuration.core.model.request.WaitReply;
import io.murmuration.core.model.time.Deadline;
import io.murmuration.core.wait.Answer;
import io.murmuration.core.wait.Port;
import io.murmuration.core.wait.QueryReader;
import io.murmuration.core.wait.Sweep;
import io.murmuration.core.wait.WaitSettings;
import io.murmuration.core.wait.Waiter;
import io.murmuration.core.wait.Waiters;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.ApplicationErrors;
import io.murmuration.machine.internal.PartitionUsage;
import io.murmuration.machine.internal.Partitions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the {@link Waiters} of a Gateway, whose {@link Client} makes their reads and remote queries. Without waiters it
 * sends nothing and has no timer. Used on the Gateway's thread, except where a method says otherwise.
 */
public final class WaitDriver implements Port, ClientDriver.Observer {
    /** The estimated cost of a poll's messages, on each of the two nodes. */
    static final long POLL_COST_NANOS = 50_000;

    /** The estimated cost of a waiter's start and end. */
    private static final long START_COST_NANOS = 10_000;

    /** A sweep ends after this long, so that commands wait no longer for the Machine. */
    private static final long SWEEP_NANOS = 1_000_000;

    /** The most that one condition is charged, because it may have blocked instead of computing. */
    private static final long CONDITION_COST_MAX_NANOS = 1_000_000;

    /** Added to the core's numbers, to keep them apart from those of callers' requests. */
    private static final long FIRST_NUMBER = 1L << 48;

    /** The Gateway. */
    public interface Host {
        /** The monotonic clock. Called on any thread. */
        long nanos();

        /** Sends to the Gateway itself. Called on any thread. */
        void post(GatewayMessage.Task task);

        /** Sends to the Gateway itself after a delay. The previous such task may be dropped. */
        void postLater(long delayNanos, GatewayMessage.Task task);

        /** Allows the task of the last {@link #postLater} to be dropped. */
        void cancelTimer();

        /** Runs application code on the callers' threads. */
        void runUserCode(Runnable task);

        /** Sends to the Machine; called only while the replica runs. */
        void toMachine(MachineMessage.Read read);

        /** Sends to another node's Gateway. */
        void toGateway(String node, Wire wire);

        /** A request with this deadline is about to be sent to another node. */
        void requesting(long deadline);

        /** Why the deployed release cannot serve, or empty. */
        String incompatibility();
    }

    /** Runs a query's function. */
    @FunctionalInterface
    public interface Evaluator {
        /** Returns the reply, or throws {@code QueryFailed}. */
        Object answer(ReadContext context, Query<?> query);
    }

    /**
     * What a driver needs to know of its group.
     *
     * @param evaluator null on a node without a replica
     * @param machine null on a node without a replica
     * @param replyBytesMax the largest reply that fits into a message
     */
    public record Context(
            String group,
            String node,
            Duration electionTimeout,
            Codec codec,
            @Nullable Evaluator evaluator,
            @Nullable StateMachine<?> machine,
            int replyBytesMax,
            WaitBudget budget,
            MemoryPool memory) {}

    private record PollId(UUID gatewayId, long id) {}

    /** Lets any group's thread end a waiter or query of this one. */
    private record Eviction(WaitDriver driver, Runnable evict) implements Runnable {
        @Override
        public void run() {
            driver.post("evicted", now -> evict.run());
        }
    }

    private final Context context;
    private final Partitions partitions;
    private final PartitionUsage<Runnable> groupBytes = new PartitionUsage<>();
    private final WaitSettings settings;
    private final Client client;
    private final ClientDriver requests;
    private final Host host;
    private final Answers answers;
    private final Waiters core;
    private final MemoryPool.Account memory;
    private final AtomicLong costNanos = new AtomicLong();

    /** The unanswered polls of other nodes that are not held. Each is a waiter, which bounds them. */
    private final Map<PollId, PollWaiter> firstReads = new HashMap<>();

    private int admitted;
    private boolean replicaUp;
    private boolean forwards;
    private boolean closed;
    private long timerAt = Deadline.NEVER;

    /** The number of the latest {@link #confirm} that has no index yet, or 0. */
    private long confirming;

    private @Nullable String announcedTo;
    private long announcedAt;

    /** Creates the driver, as the observer of {@code requests}. */
    public WaitDriver(Context context, Client client, ClientDriver requests, Host host) {
        WaitBudget budget = context.budget();
        this.context = context;
        this.partitions = context.machine() == null ? Partitions.NONE : Partitions.of(context.machine());
        this.settings = new WaitSettings(
                context.group(), context.electionTimeout().toNanos(), budget.waitersMax(), budget.bytesMax());
        this.client = client;
        this.requests = requests;
        this.host = host;
        this.answers = new Answers(context.group(), context.codec());
        this.memory = context.memory().open();
        this.core = new Waiters(settings, this);
        requests.observeWith(this);
    }

    // ---- from the Gateway

    /** Starts a caller's wait. */
    public void start(GatewayMessage.Await call) {
        CallerWaiter waiter = new CallerWaiter(this, call);
        if (call.version() != null) {
            spent(context.evaluator() == null ? POLL_COST_NANOS : START_COST_NANOS);
        }
        core.start(waiter, nanos());
        waiter.followCaller();
        step();
    }

    /** Holds another node's query if it is a long poll, and otherwise returns false. */
    public boolean serve(Wire wire, ClientRpc.Query query) {
        WaitQuery poll = WaitQuery.of(query.query());
        if (poll == null) {
            return false;
        } else if (!partitions.isDeclared() || closed) {
            hold(wire, query, poll, null);
            step();
        } else {
            runUserCode(() -> {
                String partition = payerOf(poll.query());
                post("poll", now -> hold(wire, query, poll, partition));
            });
        }
        return true;
    }

    /** Runs application code. */
    private @Nullable String payerOf(Encoded query) {
        try {
            return Partitions.payerOf(context.machine(), context.codec().decode(query));
        } catch (Throwable any) {
            ApplicationErrors.rethrowIfFatal(any);
            return partitions.unconfined(); // Its reader reports the failure.
        }
    }

    private void hold(Wire wire, ClientRpc.Query query, WaitQuery poll, @Nullable String partition) {
        long now = nanos();
        long hold = Math.min(poll.holdMillis() * 1_000_000L, settings.checkNanos());
        Peer self = new Peer(context.node(), query.gatewayId());
        PollId id = new PollId(query.gatewayId(), query.id());
        PollWaiter waiter = new PollWaiter(
                this, query, poll, partition, now + (hold > 0 ? hold : settings.overdueNanos()), reply -> {
                    firstReads.remove(id);
                    host.toGateway(wire.from().node(), new Wire(wire.group(), self, reply));
                });
        if (hold == 0) {
            firstReads.put(id, waiter);
        }
        core.start(waiter, now);
    }

    /** Drops another node's first read for a wait, which that node has cancelled. */
    public void cancelled(ClientRpc.Query cancellation) {
        PollWaiter waiter = firstReads.remove(new PollId(cancellation.gatewayId(), cancellation.id()));
        if (waiter != null) {
            core.leave(waiter);
            step();
        }
    }

    /** Fails all waiters, and later ones. */
    public void close(String why) {
        closed = true;
        host.cancelTimer();
        core.close("Group " + context.group() + " no longer serves waiters on this node: " + why);
        memory.set(0);
        memory.close();
    }

    // ---- from the client's driver

    @Override
    public void replicaUp() {
        replicaIs(true);
    }

    private void replicaIs(boolean up) {
        replicaUp = up;
        confirming = 0;
        core.replicaIs(up);
        step();
    }

    @Override
    public void received(GatewayMessage message) {
        if (forwards != client.forwardsQueries()) {
            forwards = !forwards;
            core.voterIs(!forwards);
            step();
        }
        if (message instanceof GatewayMessage.ReplicaDown) {
            replicaIs(false);
        } else if (message instanceof GatewayMessage.LeaderIs) {
            announcedTo = null;
            core.leaderChanged(nanos());
            step();
        } else if (message instanceof GatewayMessage.Close close) {
            close(close.why());
        }
    }

    /** The core may be in the middle of a step, so results reach it as tasks. */
    @Override
    public void performed(Effect effect) {
        if (effect instanceof Effect.QueryAnswer answer && answer.number() > FIRST_NUMBER) {
            polled(answer.number() - FIRST_NUMBER, answer.index(), answer.reply());
        } else if (effect instanceof Effect.Fail fail && fail.number() > FIRST_NUMBER) {
            failed(fail.number() - FIRST_NUMBER, fail);
        } else if (confirming == 0 || !replicaUp) {
            return;
        } else if (effect instanceof Effect.Query read && read.numbers().contains(FIRST_NUMBER + confirming)) {
            awaitIndex(confirming, read.index());
            confirming = 0;
        } else if (effect instanceof Effect.Send send && send.rpc() instanceof ClientRpc.ReadIndex read) {
            announce(send.node(), read);
        }
    }

    /** Asks the leader to send this follower each commit index at once, which it otherwise delays. */
    private void announce(String leader, ClientRpc.ReadIndex read) {
        long now = nanos();
        boolean due = !leader.equals(announcedTo) || now - announcedAt >= settings.tNanos();
        if (due && !leader.equals(context.node())) {
            announcedTo = leader;
            announcedAt = now;
            requests.send(
                    new Effect.Send(leader, new ClientRpc.ReadIndex(read.gatewayId(), ClientRpc.ReadIndex.WAITERS)));
        }
    }

    /** A read that has its index is not repeated, so a replica that never applies that collects no further ones. */
    private void failed(long number, Effect.Fail fail) {
        if (number == confirming) {
            confirming = 0;
            post("unconfirmed", now -> core.unconfirmed(number, now));
        } else if (fail.failure() == Failure.OVERLOADED) {
            post("overloaded", now -> core.overloaded(number, fail.sentence(), now));
        } else {
            post("retry", now -> core.retry(number, now));
        }
    }

    private void polled(long number, long index, Reply reply) {
        WaitReply held = reply instanceof Reply.Replied replied ? WaitReply.of(replied.value()) : null;
        if (held instanceof WaitReply.Unchanged) {
            answered(number, null, index);
        } else if (held instanceof WaitReply.Failed failed) {
            answered(number, new Answer.Failed(failed.why()), index);
        } else if (held instanceof WaitReply.Changed changed) {
            runUserCode(() -> answered(number, answers.received(changed.value(), changed.version()), index));
        } else if (reply instanceof Reply.Replied replied) {
            runUserCode(() -> answered(number, answers.received(replied.value(), null), index));
        } else if (reply instanceof Reply.Declined declined) {
            post("declined", now -> core.declined(number, declined.reason(), now));
        } else if (reply instanceof Reply.Unencodable lost) {
            answered(number, new Answer.Failed(lost.why()), index);
        } else {
            post("retry", now -> core.retry(number, now));
        }
    }

    private void answered(long number, @Nullable Answer changed, long index) {
        post("answered", now -> core.answered(number, changed, index, now));
    }

    // ---- steps

    /** Passes an event to the core, on the Gateway's thread. Called on any thread. */
    private void post(String name, LongConsumer event) {
        host.post(task(name, event));
    }

    private GatewayMessage.Task task(String name, LongConsumer event) {
        return new GatewayMessage.Task("waiters: " + name, () -> {
            if (!closed) {
                event.accept(nanos());
                step();
            }
        });
    }

    private void step() {
        if (closed) {
            return;
        }
        long now = nanos();
        long at = core.step(now);
        if (Deadline.earlier(at, timerAt) != timerAt) {
            timerAt = at;
            host.postLater(at - now, task("timer", fired -> timerAt = timerAt == at ? Deadline.NEVER : timerAt));
        }
    }

    // ---- for the core

    @Override
    public QueryReader reader(Encoded query) {
        Evaluator evaluator = context.evaluator();
        return evaluator == null
                ? read -> new Answer.Failed("This node has no replica.")
                : answers.reader(query, evaluator);
    }

    @Override
    public boolean admit() {
        boolean admits =
                context.budget().admit(admitted, Math.max(1, memory.pool().accounts()));
        admitted += admits ? 1 : 0;
        return admits;
    }

    @Override
    public void release() {
        admitted--;
        context.budget().release();
    }

    @Override
    public void uses(Limit limit, Runnable evict, String partition, long amount) {
        usageOf(limit).set(new Eviction(this, evict), group(), partition, amount);
    }

    @Override
    public boolean evictFor(Limit limit, String partition, long amount) {
        List<Runnable> evicted = usageOf(limit).evictFor(group(), partition, amount);
        if (limit == Limit.PLACES && !evicted.isEmpty()) {
            admitted++;
            context.budget().replace();
        }
        evicted.forEach(Runnable::run);
        return !evicted.isEmpty();
    }

    private PartitionUsage<Runnable> usageOf(Limit limit) {
        return switch (limit) {
            case PLACES -> context.budget().places;
            case NODE_BYTES -> context.budget().bytes;
            case GROUP_BYTES -> groupBytes;
        };
    }

    @Override
    public void holds(long bytes) {
        memory.set(closed ? 0 : bytes);
    }

    @Override
    public @Nullable String whyNoRoom(long bytes, boolean established) {
        return memory.admits(bytes)
                        || (established
                                && memory.pool().held() + bytes <= memory.pool().limit())
                ? null
                : "A wait for a query of group " + group() + " was refused. "
                        + memory.pool().refuse();
    }

    @Override
    public void confirm(long number, long deadline) {
        long now = nanos();
        confirming = number;
        requests.perform(client.read(new Request(FIRST_NUMBER + number, now, deadline), now));
        requests.updateTimer();
    }

    @Override
    public void awaitIndex(long number, long index) {
        host.toMachine(new MachineMessage.Read(index, read -> {
            long applied = read.index();
            post("reached", now -> core.reached(number, applied, now));
        }));
    }

    @Override
    public void sweep(Sweep sweep) {
        host.toMachine(new MachineMessage.Read(0, read -> {
            long applied = read.index();
            List<Answer> results = new ArrayList<>(sweep.size());
            long began = nanos();
            do {
                results.add(sweep.reader(results.size()).read(read));
            } while (results.size() < sweep.size() && nanos() - began < SWEEP_NANOS);
            long cost = nanos() - began;
            post("swept", now -> core.swept(sweep, results, applied, cost, now));
        }));
    }

    @Override
    public void send(long number, Encoded query, long deadline) {
        long now = nanos();
        host.requesting(deadline);
        requests.perform(client.query(new Request(FIRST_NUMBER + number, now, deadline), query, now));
        requests.updateTimer();
    }

    @Override
    public void cancel(long number) {
        post("cancel", now -> {
            requests.perform(client.withdrawQuery(FIRST_NUMBER + number));
            core.retry(number, now);
        });
    }

    @Override
    public boolean expectsOwnAnswers() {
        return context.evaluator() != null && !client.forwardsQueries();
    }

    @Override
    public long takeCostNanos() {
        return costNanos.getAndSet(0);
    }

    @Override
    public long charge(long cost, long now) {
        return context.budget().charge(cost, settings.pauseMaxNanos(), now);
    }

    // ---- for the waiters; all but the first two on any thread

    String incompatibility() {
        return host.incompatibility();
    }

    void runUserCode(Runnable task) {
        host.runUserCode(task);
    }

    void leave(Waiter waiter) {
        post("leave", now -> core.leave(waiter));
    }

    void spent(long nanos) {
        costNanos.addAndGet(Math.min(nanos, CONDITION_COST_MAX_NANOS));
    }

    long nanos() {
        return host.nanos();
    }

    Answers answers() {
        return answers;
    }

    String group() {
        return context.group();
    }

    String node() {
        return context.node();
    }

    int replyBytesMax() {
        return context.replyBytesMax();
    }

    Duration retryAfter() {
        return context.electionTimeout();
    }
}
