package io.murmuration.bootstrap.health;

import io.murmuration.Explanation;
import io.murmuration.Finding;
import io.murmuration.ReplicaRole;
import io.murmuration.Status;
import io.murmuration.actor.status.ReadyRule;
import io.murmuration.sharding.LocalShards;
import io.murmuration.sharding.ShardedService;
import io.murmuration.sharding.Sharding;
import io.murmuration.sharding.service.RoutedService;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Judges replicas, given what this node's sharded services were doing at one moment. Moves are routine, and shards
 * serve without their placement group, so neither may take a node out of its load balancer. Immutable.
 */
public final class HealthRules {

    private final Map<String, LocalShards> services;
    private final List<ReadyRule.Service> parts;
    private final Map<String, String> serviceByGroup = new HashMap<>();

    /** {@code services} has this node's part in each service, by name. */
    HealthRules(Map<String, LocalShards> services) {
        this(services, List.of());
    }

    private HealthRules(Map<String, LocalShards> services, List<ReadyRule.Service> parts) {
        this.parts = List.copyOf(parts);
        this.services = new TreeMap<>(services);
        services.forEach((name, local) -> local.groups().forEach(group -> serviceByGroup.put(group, name)));
        services.forEach((name, local) -> local.moving().forEach(group -> serviceByGroup.put(group, name)));
    }

    /** The rules of this moment. Contacts no other node. */
    public static HealthRules of(ActorSystem<?> system) {
        Map<String, LocalShards> services = new HashMap<>();
        List<ReadyRule.Service> parts = new ArrayList<>();
        for (ShardedService service : Sharding.get(system).services()) {
            String name = service.definition().name();
            boolean awaitsCreation = service instanceof RoutedService routed && routed.awaitsCreation();
            LocalShards local = service.admin().local();
            services.put(name, local);
            parts.add(new ReadyRule.Service(
                    name,
                    service.definition().shards(),
                    local.groups(),
                    local.moving(),
                    local.problem() != null,
                    awaitsCreation));
        }
        return new HealthRules(services, parts);
    }

    /** This node's part in each service. */
    public List<ReadyRule.Service> parts() {
        return parts;
    }

    /** A rolling restart moves on once a node is ready, so by then its replicas must count toward their quorums. */
    public static boolean participates(Status status) {
        return status.leader() != null && status.problem() == null;
    }

    /** The names of this node's sharded services, sorted. */
    public Collection<String> services() {
        return List.copyOf(services.keySet());
    }

    /** The sharded service that a replica on this node belongs to. */
    public Optional<String> serviceOf(String group) {
        return Optional.ofNullable(serviceByGroup.get(group));
    }

    /** Why one of the services cannot serve on this node. */
    public Optional<String> problem() {
        return services.values().stream()
                .flatMap(local -> Optional.ofNullable(local.problem()).stream())
                .findFirst();
    }

    /** Whether the group's replica is moving to or from this node. */
    public boolean isMoving(String group) {
        return serviceOf(group)
                .map(services::get)
                .filter(local -> local.moving().contains(group))
                .isPresent();
    }

    /** Whether the replica works or need not. A strict {@code /ready} requires it of all. */
    public boolean isHealthy(Status status) {
        return participates(status) || ReadyRule.isExcused(status, isMoving(status.group()), isPlacement(status));
    }

    /** Whether the replica has halted, and the placement no longer assigns it to this node. */
    public boolean isLeftOver(Status status) {
        return isMoving(status.group()) && status.replicaRole().isHalted();
    }

    /** Whether this is the replica of a placement group, and only lacks a leader. */
    public boolean isPlacementWithoutQuorum(Status status) {
        return isPlacement(status) && ReadyRule.lacksOnlyALeader(status);
    }

    private boolean isPlacement(Status status) {
        return serviceOf(status.group())
                .filter(service -> status.group().equals(service + "-placement"))
                .isPresent();
    }

    /** Leaves out the findings that a move causes on the nodes involved, and on the group's leader. */
    public Explanation withoutMoves(Explanation explanation, Status status) {
        if (serviceOf(status.group()).isEmpty()) {
            return explanation;
        }
        List<Finding> rest = explanation.findings().stream()
                .filter(finding -> !isCausedByMove(finding, status))
                .toList();
        return new Explanation(explanation.group(), explanation.node(), explanation.summary(), rest);
    }

    private boolean isCausedByMove(Finding finding, Status status) {
        boolean moving = isMoving(status.group()) && status.replicaRole() != ReplicaRole.STALLED && !isLeftOver(status);
        String about = finding.node();
        return switch (finding.kind()) {
            case MEMBERS_CHANGING, HANDING_OVER -> true;
            case REPLICA_DOWN, NOT_A_MEMBER, NO_LEADER, NOT_APPLIED -> moving;
            // A voter that lags matters, whether or not the group is moving.
            case MEMBER_BEHIND ->
                status.node().equals(about)
                        ? moving
                        : about != null
                                && !status.members().contains(about)
                                && !status.outgoing().contains(about);
            default -> false;
        };
    }
}
