package io.murmuration.testkit.sim.availability;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.actor.gateway.GatewayReplica;
import io.murmuration.actor.status.NodeReport;
import io.murmuration.actor.status.ReadyRule;
import io.murmuration.codec.cbor.Parsers;
import io.murmuration.testkit.sim.engine.SimEngine;
import io.murmuration.testkit.sim.node.SimNode;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Stands in for the management port of a running node. Its answers arrive while the engine runs. */
public record ManagementPort(SimEngine engine, Deployment deployment, int host) {
    private static final JsonMapper JSON = new JsonMapper(Parsers.json());

    /** Polls {@code /ready}. */
    public CompletableFuture<Boolean> ready() {
        List<ReadyRule.Service> services = deployment.services(host);
        List<CompletableFuture<ReadyRule.Judged>> all = replicas().stream()
                .map(replica -> api(replica)
                        .check()
                        .thenApply(check -> ReadyRule.judge(check, services))
                        .toCompletableFuture())
                .toList();
        return CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> ReadyRule.isReady(
                        all.stream().map(CompletableFuture::join).toList(), services));
    }

    List<SimNode> replicas() {
        List<ReadyRule.Service> services = deployment.services(host);
        return first().host().nodes().stream()
                .filter(node -> !node.closed()
                        && services.stream()
                                .allMatch(service ->
                                        service.groups().contains(node.group().name())))
                .toList();
    }

    SimNode first() {
        return deployment.groups().get(0).nodes().get(host);
    }

    private static GatewayReplica<?> api(SimNode replica) {
        return (GatewayReplica<?>) replica.api();
    }

    /** Collects the documents for {@code ok-to-stop}. Without {@code probe}, they are those of an older release. */
    public Supplier<NodeReport> report(boolean probe) {
        ObjectNode statuses = JSON.createObjectNode().put("node", first().name());
        ObjectNode explanations = JSON.createObjectNode();
        for (SimNode replica : first().host().nodes()) {
            if (replica.log() != null) {
                if (probe) {
                    api(replica)
                            .reachableVoters()
                            .thenAccept(voters -> explanations
                                    .withObjectProperty("reaches")
                                    .set(replica.group().name(), JSON.valueToTree(voters)));
                }
                boolean moving = deployment.isMoving(replica);
                var _ = replica.api()
                        .status()
                        .thenAcceptBoth(
                                replica.api().explain(),
                                (status, explanation) -> engine.checked(() -> {
                                    statuses.withArrayProperty("groups")
                                            .add(JSON.<ObjectNode>valueToTree(status)
                                                    .put("moving", moving));
                                    explanations
                                            .withArrayProperty("groups")
                                            .addObject()
                                            .put("group", status.group())
                                            .set("findings", JSON.valueToTree(explanation.findings()));
                                }));
            }
        }
        return () -> NodeReport.of(statuses, explanations);
    }
}
