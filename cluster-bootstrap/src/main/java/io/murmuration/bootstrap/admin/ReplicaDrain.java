package io.murmuration.bootstrap.admin;

import io.murmuration.DeclinedException;
import io.murmuration.bootstrap.admin.json.NodeDocuments.Drained;
import io.murmuration.bootstrap.admin.json.NodeDocuments.NodeName;
import io.murmuration.bootstrap.health.ReplicaSurvey;
import io.murmuration.sharding.Placement;
import io.murmuration.sharding.Placement.NodeState;
import io.murmuration.sharding.ShardedService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.apache.pekko.actor.ActorSystem;

/**
 * Empties a node of the replicas of all sharded services. The placement groups record the request and make the moves,
 * so the drain continues if this operation times out or this node stops.
 */
final class ReplicaDrain {
    private static final Duration POLL = Duration.ofMillis(500);
    /** How long a placement group may take to record a request. */
    private static final Duration RECORD_TIMEOUT = Duration.ofSeconds(10);

    private final ActorSystem system;
    private final LocalNode local;
    private final String node;
    private final Deadline deadline;
    private volatile String progress = "Recording the request.";

    /**
     * The node's part in one service, as last read.
     *
     * @param empty whether no group depends on it any more. Only a node that is down may still have data then
     */
    private record Share(
            ShardedService service, boolean listed, NodeState state, int replicas, boolean empty, String why) {
        /** A node is up again only if the drain was cancelled. */
        boolean hasEnded() {
            return empty || state == NodeState.UP;
        }

        Drained.Service result() {
            return new Drained.Service(service.group(), state.name(), replicas, empty ? null : why);
        }
    }

    /** For the node that the body names, or else this one. */
    ReplicaDrain(ActorSystem system, LocalNode local, RequestBody body) {
        this.system = system;
        this.local = local;
        this.node = body.allowing("replicas", "node").optionalName("node").orElse(local.name());
        this.deadline = new Deadline(system, body.timeout());
    }

    /** Whether a request concerns replicas, and not only leaderships. */
    static boolean isRequested(RequestBody body) {
        boolean replicas = body.flag("replicas");
        if (!replicas && body.optionalName("node").isPresent()) {
            throw ApiException.badRequest("\"node\" needs \"replicas\": true. To move only the leaderships of a node,"
                    + " send the request to that node.");
        }
        return replicas;
    }

    Operations.Work start() {
        CompletionStage<Drained> result = shares().thenCompose(shares -> record(shares, 0)
                .thenCompose(recorded -> moveLeaderships())
                .thenCompose(leaderships -> awaitEnd(shares).thenApply(last -> result(leaderships, last))));
        return Operations.Work.of(result, () -> progress);
    }

    Operations.Work cancel() {
        if (isLocal()) {
            Drain.cancel(local);
        }
        return Operations.Work.of(
                shares().thenCompose(this::cancelAll).thenApply(done -> new NodeName(node)), () -> progress);
    }

    private boolean isLocal() {
        return node.equals(local.name());
    }

    /** The services that the node hosts. */
    private CompletionStage<List<Share>> shares() {
        return ReplicaSurvey.all(local.services().all().stream()
                        .filter(service -> !isLocal() || service.admin().local().host())
                        .map(this::read)
                        .toList())
                .thenApply(all -> {
                    List<Share> hosted = all.stream()
                            .filter(share -> isLocal() || share.listed())
                            .toList();
                    if (hosted.isEmpty() && !isLocal()) {
                        throw ApiException.declined("No sharded service of " + local.name() + " has a node named \""
                                + node + "\". \"murmuration shards\" lists the nodes.");
                    }
                    return hosted;
                });
    }

    private CompletionStage<Share> read(ShardedService service) {
        return local.services().placement(service).thenApply(placement -> share(service, placement));
    }

    private Share share(ShardedService service, Placement placement) {
        for (Placement.Node entry : placement.nodes()) {
            if (entry.name().equals(node)) {
                String why = entry.state() == NodeState.UP
                        ? "The drain was cancelled."
                        : Objects.requireNonNullElse(placement.why(), "They are being moved.");
                return new Share(service, true, entry.state(), entry.replicas(), isEmpty(entry, placement), why);
            }
        }
        return new Share(service, false, NodeState.DRAINED, 0, true, "");
    }

    /** A node that is down cannot erase its data, so the drain does not wait for that. */
    private boolean isEmpty(Placement.Node entry, Placement placement) {
        return switch (entry.state()) {
            case DRAINED -> true;
            case UP, DRAINING -> false;
            case UNREACHABLE, DEAD ->
                entry.replicas() == 0
                        && !placement.placementVoters().contains(node)
                        && placement.moves().stream()
                                .noneMatch(move -> node.equals(move.from()) || node.equals(move.to()));
        };
    }

    /** If one service declines, the drains that this request has begun in the others are cancelled. */
    private CompletionStage<Void> record(List<Share> shares, int next) {
        if (next == shares.size()) {
            return CompletableFuture.completedStage(null);
        }
        return shares.get(next)
                .service()
                .admin()
                .drain(node, deadline.atMost(RECORD_TIMEOUT).remaining())
                .exceptionallyCompose(failure -> {
                    if (!(ApiException.unwrap(failure) instanceof DeclinedException declined)) {
                        return CompletableFuture.failedStage(failure);
                    }
                    List<Share> begun = new ArrayList<>(shares.subList(0, next));
                    begun.removeIf(share -> share.state() != NodeState.UP);
                    return cancelAll(begun).thenRun(() -> {
                        throw ApiException.declined(declined.getMessage()
                                + " To prepare a restart instead, run \"murmuration drain --leaders-only\".");
                    });
                })
                .thenCompose(recorded -> record(shares, next + 1));
    }

    private CompletionStage<List<Void>> cancelAll(List<Share> shares) {
        return ReplicaSurvey.all(shares.stream()
                .filter(Share::listed)
                .map(share -> share.service().admin().cancelDrain(node, RECORD_TIMEOUT))
                .toList());
    }

    private CompletionStage<Drained> moveLeaderships() {
        if (!isLocal()) {
            return CompletableFuture.completedStage(new Drained(node, true, List.of(), List.of(), null));
        }
        progress = "Moving the leaderships of unsharded groups.";
        return Drain.ofUnshardedGroups(system, local, deadline);
    }

    private CompletionStage<List<Share>> awaitEnd(List<Share> shares) {
        return deadline.poll(
                () -> ReplicaSurvey.all(shares.stream().map(this::readAgain).toList()),
                read -> {
                    progress = read.stream().map(this::describe).collect(Collectors.joining(" "));
                    return read.stream().allMatch(Share::hasEnded);
                },
                POLL);
    }

    /** The placement group is itself moved off the node, so a read may fail for a moment. */
    private CompletionStage<Share> readAgain(Share first) {
        return read(first.service())
                .exceptionally(failure -> new Share(
                        first.service(),
                        true,
                        NodeState.DRAINING,
                        first.replicas(),
                        false,
                        ApiException.messageOf(failure)));
    }

    private String describe(Share share) {
        return share.service().group() + ": "
                + (share.empty()
                        ? "drained."
                        : "replicas left on " + node + ": " + share.replicas() + ". " + share.why());
    }

    private Drained result(Drained leaderships, List<Share> shares) {
        boolean complete = leaderships.complete() && shares.stream().allMatch(Share::empty);
        return new Drained(
                node, complete, leaderships.moved(), leaderships.remaining(), Documents.map(shares, Share::result));
    }
}
