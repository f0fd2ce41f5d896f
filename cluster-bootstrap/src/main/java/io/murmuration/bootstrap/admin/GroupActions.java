package io.murmuration.bootstrap.admin;

import io.murmuration.DeclinedException;
import io.murmuration.Explanation;
import io.murmuration.Finding;
import io.murmuration.MembersView;
import io.murmuration.Membership;
import io.murmuration.NotAppliedException;
import io.murmuration.PendingWork;
import io.murmuration.Replica;
import io.murmuration.Status;
import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.StopReason;
import io.murmuration.actor.gateway.GatewayReplica;
import io.murmuration.bootstrap.admin.json.GroupDocuments.Completed;
import io.murmuration.bootstrap.admin.json.GroupDocuments.GroupMembers;
import io.murmuration.bootstrap.admin.json.GroupDocuments.Reseeded;
import io.murmuration.bootstrap.admin.json.GroupDocuments.SnapshotTaken;
import io.murmuration.bootstrap.admin.json.GroupDocuments.Transferred;
import io.murmuration.bootstrap.health.HealthRules;
import io.murmuration.core.model.request.SystemCommand;
import io.murmuration.core.model.request.SystemCommand.Kind;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Carries out one admin request on one replica. */
record GroupActions(LocalNode node, Backups backups, Replica<?> replica, Deadline deadline) {
    /** The actions, as their paths below the group. */
    static final List<String> ALL = List.of(
            "members/add",
            "members/remove",
            "members/replace",
            "members/set",
            "transfer",
            "snapshot",
            "verify",
            "backup",
            "backup/stored",
            "reseed",
            "dismiss",
            "erase",
            "delete",
            "timers/retry",
            "timers/discard",
            "effects/retry",
            "effects/discard",
            "effects/complete",
            "indices/rebuild");

    /** In election timeouts: a group without a leader for this long needs an operator, not a longer wait. */
    private static final int LEADERLESS_TIMEOUTS = 20;

    private static final Duration LEADERLESS_MIN = Duration.ofSeconds(10);
    /** How long a replica may take to react to a reseed, which has no acknowledgement. */
    private static final Duration RESEED_START = Duration.ofSeconds(2);

    /** Validates the body and starts one of {@link #ALL}. */
    Operations.Work start(String action, RequestBody body) {
        Optional<String> note = node.services()
                .ownerOf(replica.group())
                .flatMap(service -> PlacementGuard.check(service.definition(), replica.group(), action));
        Operations.Work work = startUnguarded(action, body);
        return note.map(work::withNote).orElse(work);
    }

    private Operations.Work startUnguarded(String action, RequestBody body) {
        Membership members = replica.admin().members();
        PendingWork pending = replica.admin().pendingWork();
        return switch (action) {
            case "members/add" -> change(body.allowing("nodes").names("nodes"), members::add);
            case "members/remove" -> change(body.allowing("nodes").names("nodes"), members::remove);
            case "members/set" -> change(body.allowing("nodes").names("nodes"), members::set);
            case "members/replace" -> change(body.allowing("node").name("node"), members::replace);
            case "transfer" -> work(transfer(body.allowing("to").optionalName("to")), "Transferring leadership.");
            case "dismiss" -> work(dismiss(body.allowing("node").name("node")), "Dismissing the finding.");
            case "erase" -> work(erase(body.allowing("force").flag("force")), "Erasing the replica.");
            case "backup/stored" -> {
                Backups.stored(replica, body.allowing("taken").name("taken"));
                yield work(CompletableFuture.completedStage(result()), "Recording the backup.");
            }
            case "timers/retry" -> retryTimers(body.allowing("id", "all"));
            case "timers/discard" -> intervene(timerId(body.allowing("id")), pending::discardTimer);
            case "effects/retry" ->
                isAll(body) ? decide(Kind.DELIVER_EFFECTS, "") : intervene(effectId(body), pending::retryEffect);
            case "effects/complete" ->
                decide(Kind.COMPLETE_EFFECT, isAll(body) ? "" : effectId(body).toString());
            case "effects/discard" -> intervene(effectId(body.allowing("id")), pending::discardEffect);
            case "indices/rebuild" -> intervene(body.allowing("index").name("index"), pending::rebuildIndex);
            default -> {
                body.allowing();
                yield startWithoutFields(action);
            }
        };
    }

    private Operations.Work startWithoutFields(String action) {
        return switch (action) {
            case "snapshot" -> work(snapshot(), "Writing the snapshot.");
            case "reseed" -> work(reseed(), "Fetching another member's state.");
            case "verify" -> verify();
            case "backup" ->
                work(
                        backups.take(() -> withLeader(status -> replica.admin().backup(deadline.remaining()))),
                        "Encoding the state.");
            case "delete" ->
                work(
                        withLeader(status -> replica.admin().deleteGroup(deadline.remaining()))
                                .thenApply(done -> result()),
                        "Deleting the group.");
            default -> throw new IllegalArgumentException("There is no action " + action + ".");
        };
    }

    private Operations.Work verify() {
        AtomicReference<String> latest = new AtomicReference<>("");
        return work(
                ((GatewayReplica<?>) replica)
                        .verify(deadline.remaining(), latest::set)
                        .thenApply(Documents::comparison),
                () -> {
                    String hashed = String.valueOf(latest.get());
                    return "Waiting for the members to hash their states"
                            + (hashed.isEmpty() ? "." : ": " + hashed + ".");
                });
    }

    private Operations.Work work(CompletionStage<?> result, String activity) {
        return work(result, () -> activity);
    }

    /** The progress is the replica's problem, if it has one. */
    private Operations.Work work(CompletionStage<?> result, Supplier<String> activity) {
        return new Operations.Work(
                result,
                () -> replica.status().thenApply(status -> Objects.requireNonNullElseGet(status.problem(), activity)));
    }

    private Completed result() {
        return new Completed(replica.group(), node.name());
    }

    /** Sends no request while this voter knows no leader, so that the outcome is definite and comes early. */
    private <T> CompletionStage<T> withLeader(Function<Status, CompletionStage<T>> request) {
        Duration limit =
                Collections.max(List.of(LEADERLESS_MIN, node.electionTimeout().multipliedBy(LEADERLESS_TIMEOUTS)));
        return deadline.atMost(limit)
                .poll(replica::status, status -> !isLeaderless(status))
                .thenCompose(status -> {
                    if (isLeaderless(status)) {
                        throw noLeader(status);
                    }
                    return request.apply(status);
                });
    }

    /** A replica in any other role never knows a leader, but may still forward requests. */
    private static boolean isLeaderless(Status status) {
        return status.leader() == null && status.replicaRole().votes();
    }

    private static ApiException noLeader(Status status) {
        return ApiException.noLeader("Nothing was done, because " + status.node() + " knows no leader of group "
                + status.group() + ". " + Objects.requireNonNullElse(status.problem(), "")
                + " Run \"murmuration explain\" with the URLs of all members.");
    }

    private <T> Operations.Work change(T nodes, BiFunction<T, Duration, CompletionStage<MembersView>> request) {
        return new Operations.Work(
                withLeader(status -> request.apply(nodes, deadline.remaining()))
                        .thenApply(
                                now -> new GroupMembers(replica.group(), now.voters(), now.outgoing(), now.learners())),
                () -> replica.status().thenApply(GroupActions::changeProgress));
    }

    private static String changeProgress(Status status) {
        if (status.change() != null) {
            return status.change();
        }
        return Objects.requireNonNullElse(
                status.problem(),
                "Waiting for the leader, " + status.leader() + "; voters " + status.members() + ", learners "
                        + status.learners() + ".");
    }

    private Operations.Work retryTimers(RequestBody body) {
        boolean all = body.flag("all");
        if (all == body.has("id")) {
            throw ApiException.badRequest("Set either \"id\", or \"all\" to true.");
        }
        return all
                ? intervene(replica.admin().pendingWork(), PendingWork::retryTimers)
                : intervene(timerId(body), replica.admin().pendingWork()::retryTimer);
    }

    private static boolean isAll(RequestBody body) {
        boolean all = body.allowing("id", "all").flag("all");
        if (all && body.has("id")) {
            throw ApiException.badRequest("Set either \"id\", or \"all\" to true.");
        }
        return all;
    }

    private Operations.Work decide(Kind kind, String target) {
        return intervene(
                new SystemCommand(kind, target),
                (command, timeout) -> aboutOutcomes(((GatewayReplica<?>) replica).submit(command, timeout)));
    }

    /** Explains the failure of a command about the outcomes that a restore has listed. */
    private static CompletionStage<Void> aboutOutcomes(CompletionStage<Void> logged) {
        return logged.exceptionally(failure -> {
            Throwable cause = ApiException.unwrap(failure);
            throw cause instanceof NotAppliedException.Rejected rejected
                    ? ApiException.declined(rejected.reason())
                    : ApiException.of(failure);
        });
    }

    private static String timerId(RequestBody body) {
        return TimerIds.decode(body.id());
    }

    /** UUID.fromString alone would accept an id with missing digits. */
    private static UUID effectId(RequestBody body) {
        String id = body.id();
        if (!id.matches("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}")) {
            throw ApiException.badRequest(
                    "\"" + id + "\" is not the id of an effect. Copy the UUID from the list of effects.");
        }
        return UUID.fromString(id);
    }

    private <T> Operations.Work intervene(T target, BiFunction<T, Duration, CompletionStage<Void>> request) {
        return work(
                withLeader(status -> request.apply(target, deadline.remaining()))
                        .thenApply(done -> result()),
                "Waiting for the change to be committed.");
    }

    private CompletionStage<Transferred> transfer(Optional<String> to) {
        return withLeader(status -> {
                    if (to.isPresent()) {
                        return replica.admin()
                                .transferLeadership(to.get(), deadline.remaining())
                                .thenApply(members -> to.get());
                    }
                    if (status.leader() == null) {
                        throw noLeader(status);
                    }
                    return LeaderTransfer.away(replica, status, deadline);
                })
                .thenApply(leader -> new Transferred(replica.group(), leader));
    }

    /** A snapshot that cannot be written is a failure of the node, not a refusal of the request. */
    private CompletionStage<SnapshotTaken> snapshot() {
        return replica.admin().snapshot(deadline.remaining()).handle((index, failure) -> {
            if (failure == null) {
                return new SnapshotTaken(replica.group(), node.name(), index);
            }
            throw ApiException.unwrap(failure) instanceof DeclinedException failed
                    ? ApiException.failed(String.valueOf(failed.getMessage()))
                    : ApiException.of(failure);
        });
    }

    private CompletionStage<Reseeded> reseed() {
        return ((GatewayReplica<?>) replica)
                .fromStatus(Function.identity())
                .thenCompose(before -> {
                    requireReseedable(
                            before.status(),
                            before.down() == null ? null : before.down().stop());
                    replica.admin().reseed();
                    return deadline.atMost(RESEED_START)
                            .poll(replica::status, status -> !HealthRules.participates(status));
                })
                .thenCompose(begun -> deadline.poll(replica::status, HealthRules::participates))
                .thenApply(status -> {
                    if (!HealthRules.participates(status)) {
                        throw ApiException.outcomeUnknown("The replica is not healthy yet. " + status.problem());
                    }
                    return new Reseeded(replica.group(), node.name(), status.applied());
                });
    }

    static void requireReseedable(Status status, @Nullable StopReason stop) {
        boolean votes = status.replicaRole().votes();
        if (votes && status.learners().isEmpty() && status.members().equals(List.of(status.node()))) {
            throw ApiException.declined(status.node() + " is the only member of group " + status.group()
                    + ", so there is no other state to fetch. Nothing was changed.");
        }
        // Any other replica that is down would ignore the request, or may have no member to fetch a state from.
        if (!status.replicaRole().participates() && stop != StopReason.DIVERGENCE) {
            throw ApiException.declined(
                    "A replica in the role " + status.role() + " cannot be reseeded. " + status.problem());
        }
    }

    private CompletionStage<Completed> dismiss(String other) {
        Predicate<Explanation> reports = explanation -> explanation.findings().stream()
                .anyMatch(finding -> finding.kind() == Finding.Kind.OTHER_GROUP && other.equals(finding.node()));
        return replica.explain()
                .thenCompose(before -> {
                    if (other.equals(node.name()) || !reports.test(before)) {
                        throw ApiException.declined(node.name() + " has no finding that another node named " + other
                                + " belongs to another group " + replica.group() + ". Nothing was changed.");
                    }
                    ((GatewayReplica<?>) replica).tellGroup(new GroupMessage.Dismiss(other));
                    return deadline.poll(replica::explain, reports.negate());
                })
                .thenApply(after -> {
                    if (reports.test(after)) {
                        throw ApiException.outcomeUnknown("The finding is still reported.");
                    }
                    return result();
                });
    }

    private CompletionStage<Completed> erase(boolean force) {
        return node.murmuration().host().removeReplica(replica.group(), force).handle((done, failure) -> {
            if (failure == null) {
                return result();
            }
            throw ApiException.unwrap(failure) instanceof IllegalStateException refused
                    ? ApiException.declined(String.valueOf(refused.getMessage()))
                    : ApiException.of(failure);
        });
    }
}
