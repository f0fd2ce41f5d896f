package io.murmuration.bootstrap.admin;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.GroupClient;
import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.actor.gateway.GatewayReplica;
import io.murmuration.actor.node.QuarantineStatus;
import io.murmuration.actor.replica.NodeTables;
import io.murmuration.actor.replica.PrioritySuspension;
import io.murmuration.bootstrap.admin.json.AdminJson;
import io.murmuration.bootstrap.admin.json.GroupDocuments.GroupExplanation;
import io.murmuration.bootstrap.admin.json.GroupDocuments.GroupStatus;
import io.murmuration.bootstrap.admin.json.GroupDocuments.Problem;
import io.murmuration.bootstrap.admin.json.GroupDocuments.ReplicaHealth;
import io.murmuration.bootstrap.admin.json.NodeDocuments.NodeHealth;
import io.murmuration.bootstrap.health.HealthRules;
import io.murmuration.bootstrap.health.ReplicaSurvey;
import io.murmuration.bootstrap.tls.NodeTls;
import io.murmuration.bootstrap.tls.TlsSettings;
import io.murmuration.machine.internal.HeldWork;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.jspecify.annotations.Nullable;

/** Finds this node's replicas, and reports on them. Changes nothing. Thread-safe. */
final class LocalNode {
    private static final int NAMES_SHOWN_MAX = 10;

    private final ActorSystem system;
    private final Services services;

    LocalNode(ActorSystem system) {
        this.system = system;
        this.services = new Services(system);
    }

    Services services() {
        return services;
    }

    HealthRules rules() {
        return HealthRules.of(Adapter.toTyped(system));
    }

    String name() {
        return system.settings().config().getString("murmuration.node");
    }

    Duration electionTimeout() {
        return system.settings().config().getDuration("murmuration.election-timeout");
    }

    /** What this node's setting holds. */
    Set<HeldWork> held() {
        return HeldWork.parse(system.settings().config().getAnyRef(HeldWork.KEY));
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

    /** The sharded services, and the groups that belong to none. */
    List<GroupClient> stores() {
        return Stream.<GroupClient>concat(
                        services.all().stream(),
                        replicas().stream()
                                .filter(replica ->
                                        services.ownerOf(replica.group()).isEmpty()))
                .toList();
    }

    Replica<?> replica(String group) {
        return find(group).orElseThrow(() -> unknown(group, "; it has " + groupNames()));
    }

    /** Its error names no other group, because {@link ConsoleRoutes} shows it to the viewers of one group. */
    private GatewayReplica<?> viewed(String group) {
        return (GatewayReplica<?>) find(group).orElseThrow(() -> unknown(group, ""));
    }

    Optional<Replica<?>> find(String group) {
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

    CompletionStage<GroupStatus> status(HealthRules rules, Replica<?> replica) {
        return ((GatewayReplica<?>) replica)
                .fromStatus(replies -> Documents.status(replies.status(), replies.table(), rules, isDrained(replica)));
    }

    private boolean isDrained(Replica<?> replica) {
        return suspension().covers(replica.group());
    }

    CompletionStage<GroupExplanation> explain(HealthRules rules, Replica<?> replica) {
        // A view has the status and the findings of the same moment.
        return ((GatewayReplica<?>) replica).view().thenApply(view -> Documents.explanation(view, rules));
    }

    CompletionStage<ObjectNode> view(String group) {
        GatewayReplica<?> replica = viewed(group);
        return replica.view().thenApply(view -> Documents.view(view, rules(), replica.recorder(), isDrained(replica)));
    }

    /** The members that the replica knew last. Unlike a status, this does not wait for a stalled replica. */
    List<String> members(String group) {
        return viewed(group).recorder().history().nodes();
    }

    /** Asks all replicas at once, so that the report takes two seconds at most, however many of them are stalled. */
    <G extends ReplicaHealth> CompletionStage<NodeHealth<G>> report(
            BiFunction<HealthRules, Replica<?>, CompletionStage<G>> ask) {
        HealthRules rules = rules();
        String why = problem(rules);
        return new ReplicaSurvey<>(Adapter.toTyped(system), ask, ReplicaHealth::healthy)
                .run()
                .thenApply(groups -> {
                    boolean healthy = why == null && groups.stream().allMatch(ReplicaHealth::healthy);
                    return new NodeHealth<>(
                            name(), healthy, why, List.copyOf(rules.services()), groups, null, null, null, null);
                });
    }

    /** The explanations of all replicas, and the findings about the node itself. */
    CompletionStage<NodeHealth<GroupExplanation>> explanations() {
        // A scan that ends in between may find something that the explanations lack.
        Set<String> scanning = new TreeSet<>(NodeTables.scanning(Adapter.toTyped(system)));
        return report(this::explain).thenApply(all -> {
            scanning.addAll(NodeTables.scanning(Adapter.toTyped(system)));
            NodeTls tls = TlsSettings.from(system.settings().config()).isEmpty() ? null : NodeTls.get(system);
            List<Problem> own = tls == null ? List.of() : Documents.map(tls.warnings(), LocalNode::finding);
            // Rolling restarts wait for healthy, and a node with an expired chain would not come back.
            boolean expired = tls != null && tls.hasExpiredChain();
            boolean healthy = all.healthy() && !expired;
            var unreadable = NodeTables.unreadable(Adapter.toTyped(system));
            return new NodeHealth<>(
                    name(),
                    healthy,
                    all.why(),
                    all.services(),
                    all.groups(),
                    scanning,
                    unreadable.isEmpty() ? null : unreadable,
                    own,
                    expired ? true : null);
        });
    }

    /** Adds the voters that each replica reaches. The probes come first, so that the findings are fresh. */
    CompletionStage<ObjectNode> probedExplanations() {
        return ReplicaSurvey.all(Documents.map(replicas(), LocalNode::reached))
                .thenCompose(all -> explanations().thenApply(report -> {
                    ObjectNode json = AdminJson.tree(report);
                    ObjectNode reaches = json.putObject("reaches");
                    all.forEach(group -> group.getValue().forEach(reaches.putArray(group.getKey())::add));
                    return json;
                }));
    }

    private static CompletionStage<Map.Entry<String, Set<String>>> reached(Replica<?> replica) {
        return ((GatewayReplica<?>) replica).reachableVoters().thenApply(voters -> Map.entry(replica.group(), voters));
    }

    private static Problem finding(NodeTls.Warning warning) {
        return new Problem(
                warning.expired() ? "CERTIFICATE_EXPIRED" : "CERTIFICATE_EXPIRING", null, warning.sentence());
    }

    /** Why the node is unhealthy although no replica reports a problem, or null. */
    private @Nullable String problem(HealthRules rules) {
        Murmuration murmuration = murmuration();
        if (!murmuration.failed().isEmpty()) {
            return "The groups " + murmuration.failed() + " have ended on this node. Restart the process.";
        }
        if (!murmuration.hasGroups()
                && rules.services().isEmpty()
                && system.settings().config().getBoolean("murmuration.bootstrap.storage")) {
            return "This node has not started any group.";
        }
        return QuarantineStatus.get(system).restartReason().or(rules::problem).orElse(null);
    }
}
