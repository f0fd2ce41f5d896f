package io.murmuration.actor.status;

import io.murmuration.ReplicaRole;
import io.murmuration.Status;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.machine.internal.RefusalCause;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides whether a node should receive traffic. A node that serves something is ready, unless a fault of its own keeps
 * a replica out of a group that serves elsewhere. Disruption budgets rely on that exception. Load and refused growth
 * play no part. Pure functions.
 */
public final class ReadyRule {
    /**
     * A node's part in a sharded service.
     *
     * @param groups those with a replica on the node, including the placement group
     * @param moving those that are moving to or from the node
     * @param blocked whether the service cannot serve on the node
     * @param awaitsCreation whether the reason is that its shards do not exist yet
     */
    public record Service(
            String name, int shards, Set<String> groups, Set<String> moving, boolean blocked, boolean awaitsCreation) {
        private boolean isPlacement(String group) {
            return group.equals(name + "-placement");
        }

        private boolean hasShardsElsewhere() {
            return groups.size() - (groups.contains(name + "-placement") ? 1 : 0) < shards;
        }
    }

    /** What one replica means for its node. */
    public enum Verdict {
        /** Callers are served, if necessary through another member. */
        SERVES,
        /** Callers do not need the replica. */
        UNNEEDED,
        /** No member serves. */
        SHARED_FAULT,
        /** The other voters are down, or this node is cut off from them. */
        NO_CONTACT,
        /** The group serves without this replica, or may do so. */
        OWN_FAULT
    }

    /**
     * A replica with its verdict.
     *
     * @param useful whether it shows that the node serves something, which may be the shards of other nodes
     */
    public record Judged(ReplicaCheck check, Verdict verdict, boolean useful) {}

    private ReadyRule() {}

    /** {@return whether a node with these replicas and services is ready} */
    public static boolean isReady(List<Judged> replicas, List<Service> services) {
        Set<Verdict> verdicts = replicas.stream().map(Judged::verdict).collect(Collectors.toSet());
        List<Service> blocked = services.stream().filter(Service::blocked).toList();
        if (verdicts.contains(Verdict.OWN_FAULT)
                || !blocked.stream().allMatch(service -> awaitsOtherNodes(service, replicas))) {
            return false;
        } else if (verdicts.contains(Verdict.NO_CONTACT) && replicas.stream().noneMatch(ReadyRule::reachesAQuorum)) {
            return false;
        }
        boolean faultless =
                blocked.isEmpty() && Set.of(Verdict.SERVES, Verdict.UNNEEDED).containsAll(verdicts);
        return faultless || replicas.stream().anyMatch(Judged::useful);
    }

    private static boolean reachesAQuorum(Judged replica) {
        return replica.verdict() == Verdict.SERVES && replica.check().voters().size() > 1;
    }

    /**
     * A rolling deployment that adds a service must reach all initial members before the service can start. One that
     * replaces a group with it must stop while that group still has a quorum.
     */
    private static boolean awaitsOtherNodes(Service service, List<Judged> replicas) {
        List<Status> placement = replicas.stream()
                .map(replica -> replica.check().status())
                .filter(status -> service.isPlacement(status.group()))
                .toList();
        return placement.stream().noneMatch(status -> RefusalCause.STORED_NAMESAKE.isQuotedIn(status.problem()))
                && (service.awaitsCreation()
                        || placement.stream().anyMatch(status -> status.replicaRole() == ReplicaRole.BOOTSTRAPPING));
    }

    /** {@return the verdict on a replica, given the node's services at the time of its check} */
    public static Judged judge(ReplicaCheck check, List<Service> services) {
        String group = check.status().group();
        Service service = services.stream()
                .filter(each -> each.groups().contains(group))
                .findFirst()
                .orElse(null);
        boolean placement = service != null && service.isPlacement(group);
        boolean routes = service != null && !service.blocked() && service.hasShardsElsewhere();
        boolean relays = check.intact()
                && !awaitsFloor(check.status())
                && check.anotherServes()
                && (service != null || !check.readsLocally());
        if (check.serves() || relays) {
            return new Judged(check, Verdict.SERVES, !placement || routes);
        }
        Verdict fault = faultOf(check);
        if (isExcused(check.status(), service != null && service.moving().contains(group), placement)
                || (placement && fault != Verdict.OWN_FAULT)) {
            return new Judged(check, Verdict.UNNEEDED, false);
        }
        return new Judged(
                check,
                fault,
                routes && fault == Verdict.SHARED_FAULT && check.voters().size() > 1);
    }

    private static Verdict faultOf(ReplicaCheck check) {
        Status status = check.status();
        ReplicaRole role = status.replicaRole();
        boolean replaced = role == ReplicaRole.SUPERSEDED || role == ReplicaRole.DUPLICATE;
        // A replica that is down would not hear a leader.
        boolean listens = role == ReplicaRole.BOOTSTRAPPING || (role.votes() && !isIncompatible(status));
        if (check.intact() && status.leader() != null && awaitsFloor(status)) {
            return Verdict.SHARED_FAULT;
        } else if (replaced || check.voters().isEmpty() || check.anotherServes() || check.hasSilentLeader()) {
            return Verdict.OWN_FAULT;
        } else if (check.hasSilentMajority()) {
            return listens ? Verdict.NO_CONTACT : Verdict.OWN_FAULT;
        } else if (!check.intact() && check.hasWorkingMajority(!listens)) {
            return Verdict.OWN_FAULT;
        }
        return check.answers().isEmpty() && check.voters().size() > 1 ? Verdict.NO_CONTACT : Verdict.SHARED_FAULT;
    }

    /** Whether a replica need not work. Moves are routine, and shards serve without their placement group. */
    public static boolean isExcused(Status status, boolean moving, boolean placement) {
        return !isIncompatible(status)
                && ((moving && status.replicaRole() != ReplicaRole.STALLED) || (placement && lacksOnlyALeader(status)));
    }

    /** Whether a replica works, but finds no quorum. A member that waits to be added has lost its disk. */
    public static boolean lacksOnlyALeader(Status status) {
        ReplicaRole role = status.replicaRole();
        return status.leader() == null
                && (role.participates()
                        || role == ReplicaRole.BOOTSTRAPPING
                        || (role == ReplicaRole.WAITING && !status.members().contains(status.node())));
    }

    /** No member accepts commands then, although the others answer probes as if they served. */
    private static boolean awaitsFloor(Status status) {
        return status.featureLevel() < FeatureLevel.FLOOR;
    }

    private static boolean isIncompatible(Status status) {
        return RefusalCause.of(status.problem()) == RefusalCause.INCOMPATIBLE_RELEASE;
    }
}
