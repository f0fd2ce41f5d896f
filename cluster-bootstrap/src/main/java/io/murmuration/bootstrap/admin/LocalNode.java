package io.murmuration.bootstrap.admin;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.actor.gateway.GatewayReplica;
import io.murmuration.actor.metrics.GroupRecorder;
import io.murmuration.actor.node.QuarantineStatus;
import io.murmuration.actor.replica.PrioritySuspension;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.jspecify.annotations.Nullable;

/** Finds this node's replicas, and reports on them. Changes nothing. Thread-safe. */
final class LocalNode {
    private static final int NAMES_SHOWN_MAX = 10;

    private final ActorSystem system;

    LocalNode(ActorSystem system) {
        this.system = system;
    }

    String name() {
        return system.settings().config().getString("murmuration.node");
    }

    Duration electionTimeout() {
        return system.settings().config().getDuration("murmuration.election-timeout");
    }

    Murmuration murmuration() {
        return Murmuration.get(Adapter.toTyped(system));
    }

    PrioritySuspension suspension() {
        return PrioritySuspension.of(Adapter.toTyped(system));
    }

    /** Sorted by group. */
    List<Replica<?>> replicas() {
        return murmuration().replicas().stream()
                .sorted(Comparator.comparing(Replica::group))
                .toList();
    }

    Replica<?> replica(String group) {
        return find(group).orElseThrow(() -> unknown(group, "; it has " + groupNames()));
    }

    /** Its error names no other group, because {@link ConsoleRoutes} shows it to the viewers of one group. */
    private GatewayReplica<?> viewed(String group) {
        return (GatewayReplica<?>) find(group).orElseThrow(() -> unknown(group, ""));
    }

    private Optional<Replica<?>> find(String group) {
        return murmuration().replicas().stream()
                .filter(replica -> replica.group().equals(group))
                .findFirst();
    }

    private String groupNames() {
        List<String> names = replicas().stream().map(Replica::group).toList();
        if (names.isEmpty()) {
            return "none";
        }
        return names.size() > NAMES_SHOWN_MAX ? names.size() + " other groups" : names.toString();
    }

    private ApiException unknown(String group, String hint) {
        return new ApiException(
                404,
                "unknown_group",
                "Node " + name() + " runs no replica of a group named \"" + group + "\"" + hint
                        + ". Check the name, or ask a member of that group.");
    }

    CompletionStage<ObjectNode> status(Replica<?> replica) {
        return replica.status()
                .thenApply(status ->
                        Documents.status(status).put("drained", suspension().covers(replica.group())));
    }

    CompletionStage<ObjectNode> explain(Replica<?> replica) {
        return replica.explain().thenApply(Documents::explanation);
    }

    CompletionStage<ObjectNode> view(String group) {
        GatewayReplica<?> replica = viewed(group);
        GroupRecorder recorder = replica.recorder();
        return replica.view()
                .thenApply(view -> Documents.view(view, recorder.history().events(), recorder.commands())
                        .put("drained", suspension().covers(group)));
    }

    /** The members that the replica knew last. Unlike a status, this does not wait for a stalled replica. */
    List<String> members(String group) {
        return viewed(group).recorder().history().nodes();
    }

    /** Asks all replicas at once, so that the report takes two seconds at most, however many of them are stalled. */
    CompletionStage<ObjectNode> report(Function<Replica<?>, CompletionStage<ObjectNode>> ask) {
        String why = problem();
        return all(replicas().stream().map(ask).toList()).thenApply(groups -> {
            boolean healthy = why == null
                    && groups.stream().allMatch(group -> group.path("healthy").asBoolean());
            ObjectNode json = Documents.object()
                    .put("node", name())
                    .put("healthy", healthy)
                    .put("why", why);
            json.putArray("groups").addAll(groups);
            return json;
        });
    }

    static <T> CompletionStage<List<T>> all(List<CompletionStage<T>> stages) {
        List<CompletableFuture<T>> futures =
                stages.stream().map(CompletionStage::toCompletableFuture).toList();
        return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> futures.stream().map(CompletableFuture::join).toList());
    }

    /** Why {@code /ready} fails although no replica reports a problem, or null. */
    private @Nullable String problem() {
        Murmuration murmuration = murmuration();
        if (!murmuration.failed().isEmpty()) {
            return "The groups " + murmuration.failed() + " have ended on this node. Restart the process.";
        }
        if (!murmuration.hasGroups() && system.settings().config().getBoolean("murmuration.bootstrap.storage")) {
            return "This node has not started any group.";
        }
        return QuarantineStatus.get(system).restartReason().orElse(null);
    }
}
