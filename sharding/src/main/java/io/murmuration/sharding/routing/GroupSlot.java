package io.murmuration.sharding.routing;

import io.murmuration.DeclinedException;
import io.murmuration.Group;
import io.murmuration.GroupAdmin;
import io.murmuration.GroupClient;
import io.murmuration.MembersView;
import io.murmuration.Membership;
import io.murmuration.Murmuration;
import io.murmuration.RemoteClient;
import io.murmuration.Replica;
import io.murmuration.machine.Query;
import io.murmuration.spi.GroupHost;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * This node's access to one group, through its replica or else a client that is created on demand. A node can run only
 * one of the two, so this class starts, stops and erases them in switches, while its {@link RouteSwitch} holds the
 * calls. Thread-safe.
 */
public final class GroupSlot {
    private static final List<String> NOBODY = List.of("(no member)");

    /** A switch stops waiting once no call has ended for this long: the group may need the switch to make progress. */
    private static final Duration STALL = Duration.ofSeconds(3);

    private final GroupHost node;
    private final Supplier<Group<?>> group;
    private final String name;
    private final Supplier<Collection<String>> contacts;
    private final Scheduler blocking;
    private final RouteSwitch routes;

    /** The replica that was started with {@code join}. Only switches use it. */
    private volatile @Nullable Replica<?> joined;

    /** The client that this slot created last, until a switch stops it. */
    private volatile @Nullable RemoteClient client;

    /** Starts nothing yet. {@code contacts} supplies the probable members, and must not block. */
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
        node.excludeFromObservation(name); // The service observes each call once, whatever it takes to serve it.
        this.routes = new RouteSwitch(name, blocking, () -> node.replica(name), () -> {
            RemoteClient started = node.client(group.get(), contacts);
            client = started;
            return started;
        });
    }

    /**
     * Makes a request without blocking, within a positive timeout that includes any wait for a switch. The function
     * receives the remaining time, and is called again if it fails with {@code Closed} because its target has stopped.
     */
    public <R> CompletionStage<R> call(
            Duration timeout, BiFunction<GroupClient, Duration, CompletionStage<R>> request) {
        return routes.submit(timeout, false, request);
    }

    /** Makes a query like a {@link #call}. Cancelling the result keeps it from running. */
    public <R> CompletableFuture<R> query(Query<R> query, Duration timeout) {
        return routes.query(query, timeout);
    }

    /** Starts a wait like a {@link #call}. A switch repeats it on the new route, and cancelling the result ends it. */
    public <R> CompletableFuture<R> await(
            Duration timeout, BiFunction<GroupClient, Duration, CompletionStage<R>> request) {
        return RoutedWait.start(routes, blocking, timeout, request);
    }

    /** Makes exactly these nodes the voters, as {@link Membership#set} does. */
    public CompletionStage<MembersView> setMembers(Collection<String> voters, Duration timeout) {
        List<String> nodes = List.copyOf(voters);
        return routes.submit(
                timeout, true, (target, left) -> admin(target).members().set(nodes, left));
    }

    /**
     * Removes a member and all learners, and is declined unless that leaves exactly these voters. Learners that seemed
     * left over may have become voters since, and {@link #setMembers} would undo that change.
     */
    public CompletionStage<MembersView> retainMembers(Collection<String> voters, String removed, Duration timeout) {
        // Removing nobody returns the committed members, and never completes in the middle of another change.
        return routes.submit(
                        timeout, true, (target, left) -> admin(target).members().remove(NOBODY, left))
                .thenCompose(members -> members.voters().containsAll(voters)
                                && members.voters().stream()
                                        .allMatch(voter -> voters.contains(voter) || voter.equals(removed))
                        ? setMembers(voters, timeout)
                        : CompletableFuture.failedFuture(new DeclinedException(
                                "The voters have changed to " + String.join(", ", members.voters()) + ".")));
    }

    /** Replaces a voter's lost disk, as {@link Membership#replace} does. */
    public CompletionStage<MembersView> replace(String voter, Duration timeout) {
        return routes.submit(
                timeout, true, (target, left) -> admin(target).members().replace(voter, left));
    }

    /** Transfers leadership, as {@link GroupAdmin#transferLeadership} does. */
    public CompletionStage<MembersView> transferLeadership(String voter, Duration timeout) {
        return routes.submit(timeout, true, (target, left) -> admin(target).transferLeadership(voter, left));
    }

    private static GroupAdmin admin(GroupClient target) {
        return target instanceof Replica<?> replica ? replica.admin() : ((RemoteClient) target).admin();
    }

    /** Starts the replica if this node stores one, and returns whether one is running. */
    public CompletionStage<Boolean> resume() {
        return routes.run(() -> replica() != null
                ? CompletableFuture.completedFuture(true)
                : node.hasReplica(name)
                        .thenCompose(stored -> (stored ? switchTo(this::joinNow) : done()).thenApply(any -> stored)));
    }

    /** Starts a replica that never bootstraps, unless one is running. */
    public CompletionStage<Void> join() {
        return routes.run(() -> replica() != null ? done() : switchTo(this::joinNow));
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

    /** Starts a replica as {@link GroupHost#startGrowing} does, unless one is running. */
    public CompletionStage<Void> startGrowing() {
        return bootstrap(() -> node.startGrowing(group.get(), contacts));
    }

    private void joinNow() {
        joined = node.join(group.get(), contacts);
    }

    /** A replica that has only tried to join, and has found no group, would wait forever. So it restarts. */
    @SuppressWarnings("ReferenceEquality") // another object is another replica
    private CompletionStage<Void> bootstrap(Runnable start) {
        return routes.run(() -> {
            Replica<?> running = replica();
            if (running == null) {
                return switchTo(start);
            }
            return running != joined ? done() : hasGroup(running).thenCompose(has -> has ? done() : switchTo(start));
        });
    }

    private CompletionStage<Boolean> hasGroup(Replica<?> running) {
        return running.status()
                .thenCompose(status ->
                        status.groupId().isEmpty() ? node.hasReplica(name) : CompletableFuture.completedFuture(true));
    }

    /** Stops a replica that has found no group, so that none can add it. Returns whether it has done so. */
    public CompletionStage<Boolean> stopIfEmpty() {
        return routes.run(() -> {
            Replica<?> running = replica();
            return (running == null ? CompletableFuture.completedStage(true) : hasGroup(running))
                    .thenCompose(keep -> (keep ? done() : stopRoute()).thenApply(any -> !keep));
        });
    }

    private CompletionStage<Void> switchTo(Runnable start) {
        return stopRoute().thenRunAsync(start, blocking);
    }

    /** Erases any replica, after which calls use a client. Without {@code force}, refuses while it may be a member. */
    public CompletionStage<Void> erase(boolean force) {
        Supplier<CompletionStage<Void>> erase = () -> node.removeReplica(name, force);
        return routes.run(() -> {
            if (replica() == null) {
                return node.hasReplica(name)
                        .thenCompose(stored -> stored ? stopRoute().thenCompose(stopped -> erase.get()) : done());
            }
            return drain(routes.detach())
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
        return routes.close(why, last -> drain(last).thenCompose(drained -> stopRoute()));
    }

    private CompletionStage<Void> drain(@Nullable Route former) {
        return former == null ? done() : former.drain(STALL, blocking);
    }

    /** Stops the replica or client. A client that has not found its group has sent nothing, so it need not drain. */
    private CompletionStage<Void> stopRoute() {
        Route former = routes.detach();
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
}
