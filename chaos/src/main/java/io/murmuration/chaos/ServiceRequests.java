package io.murmuration.chaos;

import io.murmuration.Explanation;
import io.murmuration.Murmuration;
import io.murmuration.NotAppliedException;
import io.murmuration.Replica;
import io.murmuration.ReplicaRole;
import io.murmuration.Status;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.spi.StateWrapper;
import io.murmuration.sharding.Placement;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.ShardedService;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Runs a sharded service on a {@link ChaosNode}, and answers the requests that differ from those for one group. */
final class ServiceRequests {
    private final Murmuration groups;
    private final ShardedService service;
    private final Values values;

    <S> ServiceRequests(MurmurationNode node, ShardedGroup<S> definition, StateMachine<S> observed, Values values) {
        this.groups = Murmuration.get(node.system());
        this.service = node.start(definition.withMachine(observed));
        this.values = values;
    }

    CompletionStage<String> answer(String verb, Duration timeout, String argument) {
        return switch (verb) {
            case "ask" -> ChaosNode.ask(service, values, argument, timeout);
            case "read" ->
                onShard(
                                argument,
                                replica -> replica.readIndexed(
                                                state ->
                                                        ChaosNode.describe(values, ((StateWrapper<?>) state).content()),
                                                timeout)
                                        .thenApply(read -> "ok " + read.index() + " " + read.value()))
                        .exceptionally(ChaosNode::failed);
            // The faults that need a leader take that of shard 0.
            case "status" -> onShard("0", replica -> replica.status().thenApply(NodeStatus::line));
            case "id" -> onShard(argument, replica -> replica.status().thenApply(Status::groupId));
            case "verify" ->
                onShard(argument, replica -> replica.admin().verify(timeout).thenApply(ChaosNode::verdict));
            case "explain" ->
                onAll(Replica::explain)
                        .thenApply(
                                all -> all.stream().map(Explanation::describe).collect(Collectors.joining(" ")));
            case "snapshot" ->
                onAll(replica -> replica.admin().snapshot(timeout))
                        .thenApply(all -> String.valueOf(all.stream().reduce(0L, Math::max)));
            case "backlog" ->
                onAll(Replica::status)
                        .thenApply(all -> String.valueOf(
                                all.stream().mapToInt(Status::effects).sum()));
            case "health" -> service.admin().placement(timeout).thenCompose(this::health);
            case "state" ->
                service.admin()
                        .placement(timeout)
                        .thenApply(placement -> placement.nodes().stream()
                                .filter(node -> node.name().equals(argument))
                                .map(node -> node.state().name())
                                .collect(Collectors.joining()));
            case "drain" -> service.admin().drain(argument, timeout).thenApply(done -> "ok");
            case "cancel" -> service.admin().cancelDrain(argument, timeout).thenApply(done -> "ok");
            default -> throw new IllegalArgumentException("Unknown request: " + verb);
        };
    }

    /** Answers with the number of moves so far, or else with what is wrong. */
    private CompletionStage<String> health(Placement placement) {
        String problem = placement.balanced() ? service.admin().local().problem() : placement.why();
        return onAll(Replica::status)
                .thenApply(all -> all.stream()
                        .filter(status -> status.problem() != null
                                || !List.of(ReplicaRole.LEADER, ReplicaRole.FOLLOWER)
                                        .contains(status.replicaRole()))
                        .map(status -> status.group() + " is " + status.role() + ". " + status.problem())
                        .findFirst()
                        .orElse(Objects.requireNonNullElse(problem, "ok " + placement.replicaMoves())));
    }

    private CompletionStage<String> onShard(String shard, Function<Replica<?>, CompletionStage<String>> request) {
        return groups.replica(service.definition().groupName(Integer.parseInt(shard)))
                .map(request)
                .orElseGet(() ->
                        CompletableFuture.failedFuture(new NotAppliedException.Closed("This node has no replica.")));
    }

    private <T> CompletionStage<List<T>> onAll(Function<Replica<?>, CompletionStage<T>> request) {
        List<CompletableFuture<T>> asked = groups.replicas().stream()
                .map(replica -> request.apply(replica).toCompletableFuture())
                .toList();
        return CompletableFuture.allOf(asked.toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> asked.stream().map(CompletableFuture::join).toList());
    }
}
