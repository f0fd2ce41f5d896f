package io.murmuration.bootstrap.admin;

import io.murmuration.Replica;
import io.murmuration.ReplicaRole;
import io.murmuration.Status;
import io.murmuration.bootstrap.admin.json.GroupDocuments.Transferred;
import io.murmuration.bootstrap.admin.json.NodeDocuments.Drained;
import io.murmuration.bootstrap.health.ReplicaSurvey;
import io.murmuration.sharding.ShardedService;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;

/**
 * Moves leaderships off this node, in rounds that are one election timeout apart. Only a round that moves nothing ends
 * the drain, and never the first: a transfer to this node may have begun before its priority was suspended.
 */
final class Drain {
    private static final int TRANSFERS_MAX = 16;
    /** A decline can be transient, for example right after an election. */
    private static final int FRUITLESS_ROUNDS_MAX = 3;
    /** In election timeouts. A successor that is far behind must not keep the other groups waiting. */
    private static final int TRANSFER_TIMEOUTS = 20;

    private final ActorSystem system;
    private final LocalNode node;
    private final Supplier<List<Replica<?>>> replicas;
    private final Deadline deadline;
    private final Deadline earliestEnd;
    /** The new leader, by group. */
    private final Map<String, String> moved = new ConcurrentSkipListMap<>();
    /** Why the last attempt failed, by group. */
    private final Map<String, String> failures = new ConcurrentHashMap<>();

    private Drain(
            ActorSystem system,
            LocalNode node,
            Supplier<List<Replica<?>>> replicas,
            Deadline deadline,
            Duration atLeast) {
        this.system = system;
        this.node = node;
        this.replicas = replicas;
        this.deadline = deadline;
        this.earliestEnd = new Deadline(system, atLeast);
    }

    /** Drains the group that the body names, or all groups. */
    static Operations.Work start(ActorSystem system, LocalNode node, RequestBody body) {
        Deadline deadline =
                new Deadline(system, body.allowing("group", "replicas").timeout());
        Replica<?> only = body.optionalName("group").map(node::replica).orElse(null);
        if (only != null) {
            node.suspension().suspend(only.group());
            Operations.Work work = new Drain(system, node, () -> List.of(only), deadline, Duration.ZERO).work();
            return node.services()
                    .ownerOf(only.group())
                    .flatMap(service -> PlacementGuard.check(service.definition(), only.group(), "transfer"))
                    .map(work::withNote)
                    .orElse(work);
        }
        node.suspension().suspendAll();
        Collection<ShardedService> services = node.services().all();
        services.forEach(service -> service.admin().avoidLeadership(true));
        // A placement hands leaderships back until this node's next report has reached it.
        Duration atLeast = services.isEmpty()
                ? Duration.ZERO
                : system.settings()
                        .config()
                        .getDuration("murmuration.sharding.refresh-interval")
                        .multipliedBy(3);
        return new Drain(system, node, node::replicas, deadline, atLeast).work();
    }

    /** Drains the groups that belong to no sharded service. */
    static CompletionStage<Drained> ofUnshardedGroups(ActorSystem system, LocalNode node, Deadline deadline) {
        node.suspension().suspendAll();
        Supplier<List<Replica<?>>> unsharded = () -> node.replicas().stream()
                .filter(replica -> node.services().ownerOf(replica.group()).isEmpty())
                .toList();
        return new Drain(system, node, unsharded, deadline, Duration.ZERO).round(true, 0);
    }

    /** Lets priorities and placements move leaderships to this node again. */
    static void cancel(LocalNode node) {
        node.suspension().resumeAll();
        node.services().all().forEach(service -> service.admin().avoidLeadership(false));
    }

    private Operations.Work work() {
        return Operations.Work.of(round(true, 0), () -> "Leaderships moved so far: " + moved.size() + ".");
    }

    private record Held(String group, Replica<?> replica, Status status) {
        /** A candidate is about to lead, and a stalled replica may be leading. */
        boolean mayLead() {
            return Set.of(ReplicaRole.LEADER, ReplicaRole.CANDIDATE, ReplicaRole.STALLED)
                    .contains(status.replicaRole());
        }

        boolean isOnlyVoter() {
            return status.members().equals(List.of(status.node()));
        }
    }

    private CompletionStage<Drained> round(boolean first, int fruitless) {
        return held().thenCompose(held -> {
            boolean stuck = fruitless >= FRUITLESS_ROUNDS_MAX
                    || held.stream().allMatch(each -> each.isOnlyVoter() && failures.containsKey(each.group()));
            if (!first && ((stuck && earliestEnd.isOver()) || deadline.isOver())) {
                return CompletableFuture.completedStage(result(held));
            }
            return Source.from(held)
                    .mapAsyncUnordered(TRANSFERS_MAX, this::move)
                    .runWith(Sink.fold(false, (any, one) -> any || one), system)
                    .thenComposeAsync(
                            any -> Patterns.after(
                                    node.electionTimeout(),
                                    system,
                                    () -> round(false, any || !earliestEnd.isOver() ? 0 : fruitless + 1)),
                            system.dispatcher());
        });
    }

    private CompletionStage<List<Held>> held() {
        return ReplicaSurvey.all(replicas.get().stream()
                        .map(replica ->
                                replica.status().thenApply(status -> new Held(replica.group(), replica, status)))
                        .toList())
                .thenApply(all -> all.stream().filter(Held::mayLead).toList());
    }

    private CompletionStage<Boolean> move(Held held) {
        if (held.status().replicaRole() != ReplicaRole.LEADER || deadline.isOver()) {
            return CompletableFuture.completedStage(false);
        }
        Deadline own = deadline.atMost(node.electionTimeout().multipliedBy(TRANSFER_TIMEOUTS));
        return LeaderTransfer.away(held.replica(), held.status(), own).handle((leader, failure) -> {
            if (failure != null) {
                failures.put(held.group(), ApiException.messageOf(failure));
                return false;
            }
            failures.remove(held.group());
            moved.put(held.group(), leader);
            return true;
        });
    }

    private Drained result(List<Held> held) {
        held.forEach(each -> moved.remove(each.group()));
        var transfers = Documents.map(moved.entrySet(), each -> new Transferred(each.getKey(), each.getValue()));
        return new Drained(node.name(), held.isEmpty(), transfers, Documents.map(held, this::remaining), null);
    }

    private Drained.Remaining remaining(Held held) {
        String why = Objects.requireNonNullElse(
                held.status().problem(), "Its leadership was not moved in time. Drain the node again.");
        return new Drained.Remaining(held.group(), failures.getOrDefault(held.group(), why));
    }
}
