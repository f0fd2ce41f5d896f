package io.murmuration.sharding.routing;

import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.MembersView;
import io.murmuration.Membership;
import io.murmuration.Murmuration;
import io.murmuration.NotAppliedException;
import io.murmuration.OutcomeUnknownException;
import io.murmuration.RemoteClient;
import io.murmuration.Replica;
import io.murmuration.spi.GroupHost;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * This node's access to one group, through its replica or else a client that is created on demand. A node can run only
 * one of the two, so a switch holds new calls, lets those in flight finish, and resubmits those that the old route
 * certainly did not execute. Switches run one at a time, in the order of their requests. Thread-safe.
 */
public final class GroupSlot {
    /** A switch stops waiting once no call has ended for this long: the group may need the switch to make progress. */
    private static final Duration STALL = Duration.ofSeconds(3);

    /** Caps a timeout, because monotonic times are compared by their difference. */
    private static final long TIMEOUT_MAX_NANOS = TimeUnit.DAYS.toNanos(365);

    /** How often a call is resubmitted, so that it fails if every new route is closed too. */
    private static final int RESUBMISSIONS_MAX = 8;

    /** How many batches of held calls are sent before new calls may overtake them. */
    private static final int BATCHES_MAX = 16;

    private final GroupHost node;
    private final Supplier<Group<?>> group;
    private final String name;
    private final Supplier<Collection<String>> contacts;
    private final Scheduler blocking;
    private final HeldCalls held;
    private final Object lock = new Object();

    /** Null while calls are held. Written under the lock. */
    private volatile @Nullable Route route;

    // Guarded by the lock.
    private CompletableFuture<?> lastSwitch = CompletableFuture.completedFuture(null);
    private int switches;
    private @Nullable String closed;

    /** The replica that was started with {@code join}. Only switches use it. */
    private volatile @Nullable Replica<?> joined;

    /** The client that this slot created last, until a switch stops it. */
    private volatile @Nullable RemoteClient client;

    /**
     * Creates a slot, which starts nothing yet.
     *
     * @param node this node
     * @param group supplies the group's definition when a replica or client starts
     * @param name the group's name
     * @param contacts supplies the nodes that are probably members; must not block
     * @param blocking runs the starts of replicas and clients
     */
    public GroupSlot(
            GroupHost node,
            Supplier<Group<?>> group,
            String name,
            Supplier<Collection<String>> contacts,
            Scheduler blocking) {
        this.node = node;
        this.group = group;
        this.name = name;
        this.contacts = contacts;
        this.blocking = blocking;
        this.held = new HeldCalls(name, this.blocking);
    }

    // ---- calls

    /**
     * Makes a request without blocking.
     *
     * @param timeout the time for the request, including any wait for a switch; must be positive
     * @param request makes one request with the remaining time. It is called again if that fails with {@code Closed}
     *     because its replica or client has stopped. If it throws, the stage fails
     * @param <R> the type of the reply
     * @return the request's result
     */
    public <R> CompletionStage<R> call(
            Duration timeout, BiFunction<GroupClient, Duration, CompletionStage<R>> request) {
        return submit(new SlotCall<>(timeout, request, false), timeout);
    }

    /** Makes exactly these nodes the voters, as {@link Membership#set} does. */
    public CompletionStage<MembersView> setMembers(Collection<String> voters, Duration timeout) {
        List<String> nodes = List.copyOf(voters);
        return admin(timeout, (target, left) -> members(target).set(nodes, left));
    }

    /** Replaces a voter's lost disk, as {@link Membership#replace} does. */
    public CompletionStage<MembersView> replace(String voter, Duration timeout) {
        return admin(timeout, (target, left) -> members(target).replace(voter, left));
    }

    /** Transfers leadership, as {@link Replica#transferLeadership} does. */
    public CompletionStage<MembersView> transferLeadership(String voter, Duration timeout) {
        return admin(
                timeout,
                (target, left) -> target instanceof Replica<?> replica
                        ? replica.transferLeadership(voter, left)
                        : ((RemoteClient) target).transferLeadership(voter, left));
    }

    private static Membership members(GroupClient target) {
        return target instanceof Replica<?> replica ? replica.members() : ((RemoteClient) target).members();
    }

    private <R> CompletionStage<R> admin(
            Duration timeout, BiFunction<GroupClient, Duration, CompletionStage<R>> request) {
        return submit(new SlotCall<>(timeout, request, true), timeout);
    }

    private <R> CompletionStage<R> submit(SlotCall<R> call, Duration timeout) {
        Route current = route;
        if (current != null && current.enter()) {
            call.send(current, timeout);
        } else {
            hold(call);
        }
        return call.result;
    }

    private void hold(SlotCall<?> call) {
        Route current;
        Throwable refusal = null;
        boolean opens = false;
        synchronized (lock) {
            current = route;
            if (closed != null) {
                refusal = new NotAppliedException.Closed(closed);
            } else if (current == null) {
                refusal = held.add(call) ? null : held.full();
                opens = switches == 0;
            }
        }
        if (refusal != null) {
            call.fail(refusal);
        } else if (current != null) {
            call.release(current);
        } else if (opens) {
            var unused = enqueue(GroupSlot::done);
        }
    }

    /** One request, across all its submissions. */
    private final class SlotCall<R> implements HeldCalls.Call, BiConsumer<R, @Nullable Throwable> {
        private final CompletableFuture<R> result = new CompletableFuture<>();
        private final long startedAt = blocking.nanos();
        private final long timeoutNanos;
        private final BiFunction<GroupClient, Duration, CompletionStage<R>> request;
        /** An admin request is idempotent and may take minutes, so a switch repeats it instead of waiting for it. */
        private final boolean admin;

        private @Nullable Route sentOn;
        private int resubmissions;
        /** The failure of an interrupted admin request, which a later refusal must not hide. */
        private @Nullable Throwable unknown;

        SlotCall(Duration timeout, BiFunction<GroupClient, Duration, CompletionStage<R>> request, boolean admin) {
            if (timeout.isNegative() || timeout.isZero()) {
                throw new IllegalArgumentException("A timeout must be positive, but is " + timeout + ".");
            }
            this.timeoutNanos = Math.min(TimeUnit.NANOSECONDS.convert(timeout), TIMEOUT_MAX_NANOS);
            this.request = request;
            this.admin = admin;
        }

        @Override
        public long startedAt() {
            return startedAt;
        }

        @Override
        public long remainingNanos() {
            return timeoutNanos - (blocking.nanos() - startedAt);
        }

        @Override
        public void release(Route next) {
            long left = remainingNanos();
            if (left <= 0) {
                fail(held.timedOut());
            } else if (next.enter()) {
                send(next, Duration.ofNanos(left));
            } else {
                hold(this);
            }
        }

        /** The route has counted this call. */
        void send(Route entered, Duration timeout) {
            sentOn = entered;
            CompletionStage<R> stage;
            try {
                stage = request.apply(entered.client(), timeout);
            } catch (RuntimeException | Error thrown) {
                stage = CompletableFuture.failedFuture(thrown);
            }
            if (admin) {
                entered.leave();
            }
            var unused = stage.whenComplete(this);
        }

        @Override
        public void accept(R reply, @Nullable Throwable failure) {
            Route used = Objects.requireNonNull(sentOn);
            Throwable cause = failure == null ? null : cause(failure);
            boolean again = cause != null && isInterrupted(used, cause);
            if (again) {
                // Before leaving, so that a switch finds this call among the held ones.
                abandon(used);
                hold(this);
            }
            if (!admin) {
                used.leave();
            }
            if (cause == null) {
                result.complete(reply);
            } else if (!again) {
                fail(cause);
            }
        }

        private boolean isInterrupted(Route used, Throwable cause) {
            if (admin && cause instanceof OutcomeUnknownException && used.isRetired()) {
                unknown = cause;
            } else if (!(cause instanceof NotAppliedException.Closed)
                    || (!used.isRetired() && replica() == used.client())) {
                return false;
            }
            return ++resubmissions <= RESUBMISSIONS_MAX;
        }

        @Override
        public void fail(Throwable failure) {
            result.completeExceptionally(unknown != null && failure instanceof NotAppliedException ? unknown : failure);
        }
    }

    // ---- the replica

    /** Starts the replica if this node stores one, and returns whether one is running. */
    public CompletionStage<Boolean> resume() {
        return whileOpen(() -> replica() != null
                ? CompletableFuture.completedFuture(true)
                : node.hasReplica(name)
                        .thenCompose(stored -> stored
                                ? switchTo(this::joinNow).thenApply(started -> true)
                                : CompletableFuture.completedFuture(false)));
    }

    /** Starts a replica that never bootstraps, unless one is running. */
    public CompletionStage<Void> join() {
        return whileOpen(() -> replica() != null ? done() : switchTo(this::joinNow));
    }

    /** Starts a replica that bootstraps the group with these members, unless one is running. */
    public CompletionStage<Void> create(List<String> members) {
        List<String> initial = List.copyOf(members);
        return bootstrap(() -> node.create(group.get(), initial, contacts));
    }

    /** Starts a replica as {@link Murmuration#start} does, unless one is running. */
    public CompletionStage<Void> start() {
        return bootstrap(() -> node.start(group.get(), contacts));
    }

    private void joinNow() {
        joined = node.join(group.get(), contacts);
    }

    /** A replica that has only tried to join, and has found no group, would wait forever. So it restarts. */
    private CompletionStage<Void> bootstrap(Runnable start) {
        return whileOpen(() -> {
            Replica<?> running = replica();
            if (running == null) {
                return switchTo(start);
            }
            return running != joined
                    ? done()
                    : running.status()
                            .thenCompose(status -> status.groupId().isEmpty()
                                    ? node.hasReplica(name)
                                    : CompletableFuture.completedFuture(true))
                            .thenCompose(exists -> exists ? done() : switchTo(start));
        });
    }

    private CompletionStage<Void> switchTo(Runnable start) {
        return stopRoute().thenRunAsync(start, blocking);
    }

    /**
     * Erases this node's replica, after which calls use a client.
     *
     * @param force false to refuse, as {@link Murmuration#removeReplica} does, while the replica may be a member
     * @return a stage that completes when the data is gone, also if there was none
     */
    public CompletionStage<Void> erase(boolean force) {
        Supplier<CompletionStage<Void>> erase = () -> node.removeReplica(name, force);
        return whileOpen(() -> {
            if (replica() == null) {
                return node.hasReplica(name)
                        .thenCompose(stored -> stored ? stopRoute().thenCompose(stopped -> erase.get()) : done());
            }
            return drain(detach())
                    .thenCompose(drained -> erase.get())
                    .whenCompleteAsync(
                            (erased, failure) -> {
                                if (failure != null && !force && replica() == null) {
                                    joinNow(); // It was added while it was stopping.
                                }
                            },
                            blocking);
        });
    }

    /** Returns this node's running replica, or null. */
    public @Nullable Replica<?> replica() {
        return node.replica(name);
    }

    /** Stops the replica or client once the calls in flight have ended. Held and later calls fail with the reason. */
    public CompletionStage<Void> close(String why) {
        synchronized (lock) {
            closed = closed == null ? why : closed;
        }
        Route last = detach();
        held.takeAll().forEach(call -> call.fail(new NotAppliedException.Closed(why)));
        return enqueue(() -> drain(last).thenCompose(drained -> stopRoute()));
    }

    // ---- switches

    private <T> CompletionStage<T> whileOpen(Supplier<CompletionStage<T>> step) {
        return enqueue(() -> {
            String why = closedBecause();
            return why == null ? step.get() : CompletableFuture.failedFuture(new NotAppliedException.Closed(why));
        });
    }

    private @Nullable String closedBecause() {
        synchronized (lock) {
            return closed;
        }
    }

    /** Runs a step after all earlier ones, and then gives the held calls a route. */
    private <T> CompletionStage<T> enqueue(Supplier<CompletionStage<T>> step) {
        CompletableFuture<T> result = new CompletableFuture<>();
        CompletableFuture<Void> ended = new CompletableFuture<>();
        CompletableFuture<?> previous;
        synchronized (lock) {
            switches++;
            previous = lastSwitch;
            lastSwitch = ended;
        }
        var unused = previous.thenComposeAsync(done -> step.get(), blocking)
                .whenCompleteAsync(
                        (value, failure) -> {
                            endSwitch();
                            ended.complete(null);
                            if (failure == null) {
                                result.complete(value);
                            } else {
                                result.completeExceptionally(cause(failure));
                            }
                        },
                        blocking);
        return result;
    }

    private void endSwitch() {
        try {
            reopen();
        } catch (IllegalStateException stopping) {
            held.takeAll()
                    .forEach(call -> call.fail(new NotAppliedException.Closed(
                            "Group " + name + " is not available on this node: " + stopping.getMessage())));
        } catch (RuntimeException | Error failure) {
            held.takeAll().forEach(call -> call.fail(failure));
        }
        boolean again;
        synchronized (lock) {
            again = --switches == 0 && !held.isEmpty();
        }
        if (again) {
            var unused = enqueue(GroupSlot::done);
        }
    }

    /** Publishes the replica. A client is created only if calls wait and no later switch may start a replica. */
    private void reopen() {
        GroupClient target = replica();
        synchronized (lock) {
            if (closed != null || route != null || (target == null && (held.isEmpty() || switches > 1))) {
                return;
            }
        }
        if (target == null) {
            client = node.client(group.get(), contacts);
            target = client;
        }
        Route next = new Route(target);
        boolean last = false;
        for (int batch = 1; !last; batch++) {
            List<HeldCalls.Call> calls;
            synchronized (lock) {
                calls = held.takeAll();
                last = calls.isEmpty() || batch == BATCHES_MAX;
                route = last && closed == null && !next.isRetired() ? next : null;
            }
            calls.forEach(call -> call.release(next));
        }
    }

    /** Holds new calls, and returns the route that they have used so far. */
    private @Nullable Route detach() {
        synchronized (lock) {
            Route former = route;
            if (former != null) {
                abandon(former);
            }
            return former;
        }
    }

    private void abandon(Route former) {
        synchronized (lock) {
            route = route == former ? null : route;
        }
        former.retire();
    }

    private CompletionStage<Void> drain(@Nullable Route former) {
        return former == null ? done() : former.drain(STALL, blocking);
    }

    /** Stops the replica or client. A client that has not found its group has sent nothing, so it need not drain. */
    private CompletionStage<Void> stopRoute() {
        Route former = detach();
        RemoteClient remote = client;
        client = null;
        boolean unsent =
                replica() == null && remote != null && remote.knownMembers().isEmpty();
        return (unsent ? done() : drain(former))
                .thenCompose(drained -> {
                    if (replica() != null) {
                        return node.stop(name);
                    }
                    // An operator may have stopped the client already.
                    return remote == null ? done() : node.stop(name).exceptionally(notRunning -> null);
                })
                .thenCompose(stopped -> drain(former));
    }

    private static CompletionStage<Void> done() {
        return CompletableFuture.completedFuture(null);
    }

    private static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }
}
