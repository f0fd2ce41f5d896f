package io.murmuration.actor.status;

import io.murmuration.ReplicaRole;
import io.murmuration.actor.status.NodeReport.ReplicaReport;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a node can stop: each of its groups must keep a caught-up, connected majority without it, or get
 * nothing from it now. What the reports do not show counts against the stop. A pure function of one {@link Survey}.
 */
public final class StopRule {
    private static final String BEHIND = "is stalled or not caught up";

    /**
     * One round of requests.
     *
     * @param reports those of the nodes that answered
     * @param closed the number of URLs at which nothing listens
     * @param unclear the number of URLs that failed otherwise, as by a timeout, and so may have a running node
     * @param mustHaveApplied by group id, the index that a voter must have applied to count
     */
    public record Survey(List<NodeReport> reports, int closed, int unclear, Map<String, Long> mustHaveApplied) {
        /** The nodes that answered, and the members of their groups. */
        public Set<String> names() {
            Set<String> names = new TreeSet<>();
            for (NodeReport report : reports) {
                names.add(report.node());
                report.replicas().forEach(replica -> names.addAll(replica.voters()));
                report.replicas().forEach(replica -> names.addAll(replica.learners()));
            }
            return names;
        }
    }

    /** The names are part of the JSON output. */
    public enum Reason {
        NO_MAJORITY,
        /** Enough voters remain, but too few of them reach each other. */
        NOT_CONNECTED,
        /** Without the node, no majority has disk space, so the group would refuse to grow. */
        DISK_FULL,
        MEMBERS_CHANGING,
        /** The node's replica knows no leader. That ends with an election, or shows that the replica is not needed. */
        ELECTING,
        NO_ANSWER,
        UNREADABLE_ENTITIES,
        UNREADABLE_VALUES,
        SCANNING_ENTITIES,
        INCOMPATIBLE_RELEASE,
        CERTIFICATE_EXPIRED
    }

    /** One reason against the stop. Without a group, it concerns the node. */
    public record Blocker(@Nullable String group, Reason reason, String sentence) {}

    private final String node;
    private final Survey survey;
    private final Set<String> leaderless;
    private final Map<String, NodeReport> reports = new TreeMap<>();

    private StopRule(String node, Survey survey, Set<String> leaderless) {
        this.node = node;
        this.survey = survey;
        this.leaderless = leaderless;
        survey.reports().forEach(report -> reports.putIfAbsent(report.node(), report));
    }

    /**
     * Returns the reasons against stopping a node; none if it is safe.
     *
     * @param leaderless the groups that have been {@link Reason#ELECTING} for longer than an election takes
     */
    public static List<Blocker> blockers(String node, Survey survey, Set<String> leaderless) {
        return new StopRule(node, survey, leaderless).blockers();
    }

    /** The highest commit index of each group, which its voters must have applied an election timeout later. */
    public static Map<String, Long> committed(Stream<ReplicaReport> replicas) {
        return replicas.collect(Collectors.toMap(ReplicaReport::id, ReplicaReport::commit, Math::max));
    }

    private List<Blocker> blockers() {
        NodeReport own = reports.get(node);
        if (own == null && survey.closed() + survey.unclear() == 0) {
            return List.of(new Blocker(
                    null,
                    Reason.NO_ANSWER,
                    node + " was not asked, so its groups are unknown. List every node in --url, or add --discover."));
        }
        List<Blocker> blockers = new ArrayList<>();
        if (own != null && own.chainExpired()) {
            blockers.add(new Blocker(
                    null,
                    Reason.CERTIFICATE_EXPIRED,
                    "The TLS certificate chain of " + node + " has expired, so it would not start again. Renew its"
                            + " files first; \"murmuration explain\" names the certificate."));
        }
        if (own != null && !EntityCheck.needsAnotherRelease(own, reports.values())) {
            reports.values().stream()
                    .filter(other -> !other.entities().incompatible().isEmpty() && !waitsFor(other, own))
                    .forEach(other -> blockers.add(incompatibleRelease(other)));
        }
        blockers.addAll(quorumBlockers());
        if (own != null) {
            blockers.addAll(EntityCheck.blockers(own, reports.values()));
        }
        return Collections.unmodifiableList(blockers);
    }

    /** Holds every other node, whichever groups it has, because the next step of the rollout would fail alike. */
    private static Blocker incompatibleRelease(NodeReport other) {
        return new Blocker(
                other.entities().incompatible().get(0),
                Reason.INCOMPATIBLE_RELEASE,
                "The release on " + other.node() + " cannot use the stored data; \"murmuration explain\" says why."
                        + " First follow its remedy on " + other.node() + ".");
    }

    /** Whether the other node cannot stop before one of this node's replicas is back, which may need a restart. */
    private boolean waitsFor(NodeReport other, NodeReport own) {
        return new StopRule(other.node(), survey, leaderless)
                .quorumBlockers().stream()
                        .filter(blocker -> blocker.reason() == Reason.NO_MAJORITY)
                        .anyMatch(blocker -> own.replicas().stream()
                                .anyMatch(replica ->
                                        replica.group().equals(blocker.group()) && !EntityCheck.serves(own, replica)));
    }

    private List<Blocker> quorumBlockers() {
        List<Blocker> blockers = new ArrayList<>();
        Map<String, List<ReplicaReport>> groups = reports.values().stream()
                .flatMap(report -> report.replicas().stream())
                .filter(replica -> !isIdle(replica.role()))
                .collect(Collectors.groupingBy(ReplicaReport::group, TreeMap::new, Collectors.toList()));
        groups.forEach((name, replicas) -> histories(replicas)
                .map(history -> new GroupState(name, history).blocker())
                .filter(Objects::nonNull)
                .findFirst()
                .ifPresent(blockers::add));
        return blockers;
    }

    /** Separates groups that share a name. A stalled replica may not know its id, and then belongs to each. */
    private static Stream<List<ReplicaReport>> histories(List<ReplicaReport> replicas) {
        List<String> ids = replicas.stream()
                .map(ReplicaReport::id)
                .filter(id -> !id.isEmpty())
                .distinct()
                .toList();
        return ids.isEmpty()
                ? Stream.of(replicas)
                : ids.stream()
                        .map(id -> replicas.stream()
                                .filter(replica ->
                                        replica.id().isEmpty() || replica.id().equals(id))
                                .toList());
    }

    private static String list(Collection<String> names) {
        return String.join(", ", names);
    }

    /** The running replicas of one group, on the nodes that answered. */
    private final class GroupState {
        private final String group;
        private final Map<String, ReplicaReport> replicas = new TreeMap<>();

        /** Null also if a replica knows a leader of a later term, because this one's view is then stale. */
        private final @Nullable ReplicaReport leader;

        GroupState(String group, List<ReplicaReport> running) {
            this.group = group;
            running.forEach(replica -> replicas.put(replica.node(), replica));
            this.leader = running.stream()
                    .filter(replica -> replica.leader() != null)
                    .max(Comparator.comparingLong(ReplicaReport::term))
                    .map(newest -> replicas.get(newest.leader()))
                    .filter(replica -> replica.role() == ReplicaRole.LEADER)
                    .filter(replica -> running.stream()
                            .noneMatch(other -> other.leader() != null && other.term() > replica.term()))
                    .orElse(null);
        }

        @Nullable
        Blocker blocker() {
            return reports.containsKey(node) ? ifRunning() : ifSilent();
        }

        private @Nullable Blocker ifRunning() {
            ReplicaReport own = replicas.get(node);
            if (own == null
                    || (leader != null && !leader.names(node) && !leader.node().equals(node))) {
                return null;
            }
            if (isIncompatible(node) && own.voters().stream().allMatch(this::isIncompatible)) {
                return null; // The replicas may vote, but the group serves nothing.
            }
            Blocker blocker = leader == null ? withoutLeader() : withLeader(leader);
            if (blocker == null || own.leader() != null || isInContact()) {
                return blocker;
            }
            return leaderless.contains(group)
                    ? null
                    : blocked(Reason.ELECTING, node + " knows no leader, and an election may need its vote.");
        }

        /** The other nodes must confirm that the node is down, because only this command may be cut off from it. */
        private @Nullable Blocker ifSilent() {
            Set<String> voters = new TreeSet<>();
            (leader == null ? replicas.values() : List.of(leader)).forEach(each -> voters.addAll(each.voters()));
            if (isInContact()) {
                return blocked(
                        Reason.NO_ANSWER,
                        node + " does not answer, but the group was just in contact with it. If it is running, check"
                                + " its URL and its certificate.");
            }
            List<String> silent =
                    voters.stream().filter(voter -> !reports.containsKey(voter)).toList();
            if (!voters.contains(node) || (survey.unclear() == 0 && survey.closed() >= silent.size())) {
                return null;
            } else if (leader != null) {
                return majority(leader);
            } else if (knownLeaders().isEmpty() && silent.size() <= voters.size() / 2) {
                return null;
            }
            return blocked(
                    Reason.NO_ANSWER,
                    "No answer from " + list(silent) + ", which may be running and form the majority. List every node"
                            + " in --url, and check the connections.");
        }

        private boolean isIncompatible(String member) {
            NodeReport report = reports.get(member);
            return report != null && report.entities().incompatible().contains(group);
        }

        private boolean isInContact() {
            return leader == null
                    ? knownLeaders().contains(node)
                    : leader.voters().contains(node) && !leader.behind().contains(node);
        }

        private Set<String> knownLeaders() {
            return replicas.values().stream()
                    .flatMap(replica -> Stream.ofNullable(replica.leader()))
                    .collect(Collectors.toCollection(TreeSet::new));
        }

        private Blocker withoutLeader() {
            return blocked(
                    Reason.NO_ANSWER,
                    "No node answers as the leader, which alone knows who is caught up; the replicas follow "
                            + list(knownLeaders()) + ". List every node in --url, or add --discover.");
        }

        /**
         * A status does not tell which voters a change will leave, and a learner may be a voter a moment later. So no
         * member may stop during a change, which also keeps both majorities of a joint configuration (§6).
         */
        private @Nullable Blocker withLeader(ReplicaReport leading) {
            if (leading.changing() || !leading.outgoing().isEmpty()) {
                return blocked(Reason.MEMBERS_CHANGING, "Its members are changing. Wait until the change has ended.");
            }
            return leading.learners().contains(node) && !leading.voters().contains(node) ? null : majority(leading);
        }

        private @Nullable Blocker majority(ReplicaReport leading) {
            Blocker blocker = majority(leading, leading.voters());
            return blocker != null || leading.outgoing().isEmpty() ? blocker : majority(leading, leading.outgoing());
        }

        private @Nullable Blocker majority(ReplicaReport leading, List<String> voters) {
            List<String> others =
                    voters.stream().filter(voter -> !voter.equals(node)).toList();
            List<String> faults = others.stream()
                    .flatMap(voter -> Stream.ofNullable(fault(leading, voter)).map(fault -> voter + " " + fault))
                    .toList();
            int needed = voters.size() / 2 + 1;
            if (others.size() - faults.size() >= needed) {
                List<String> healthy = others.stream()
                        .filter(voter -> fault(leading, voter) == null)
                        .toList();
                return keepsALeader(leading.node(), healthy, needed)
                        ? diskFull(leading, healthy, needed)
                        : notConnected(healthy);
            }
            return blocked(
                    Reason.NO_MAJORITY,
                    "It needs " + needed + " of the voters " + list(voters) + ", and would keep "
                            + (others.size() - faults.size())
                            + (others.size() < needed
                                    ? ". Grow it to three voters, or accept an outage."
                                    : ": " + list(faults) + "." + wayOut(leading, others, needed)));
        }

        /**
         * Advises stalled voters that hold each other. The stop stays refused, because the reports do not show whether
         * a stalled voter will go on storing the log.
         */
        private String wayOut(ReplicaReport leading, List<String> others, int needed) {
            long following = others.stream()
                    .map(voter -> fault(leading, voter))
                    .filter(fault -> fault == null || fault.equals(BEHIND))
                    .count();
            return following >= needed && BEHIND.equals(fault(leading, node))
                    ? " " + node + " is behind too. Wait if they are catching up. If \"murmuration explain\" reports"
                            + " a stuck fold on each, and this is the only reason, follow its remedy and restart "
                            + node + " despite this refusal. Let it catch up before the next node. No committed"
                            + " command is lost, but the group may pause until then."
                    : "";
        }

        /**
         * One voter that reaches a majority is not enough for an election, because its log may be the shortest
         * (§5.4.1). But if each of some voters reaches a majority among them, the one with the longest log wins.
         */
        private boolean keepsALeader(String current, List<String> healthy, int needed) {
            if (!current.equals(node) && reached(current, healthy) >= needed) {
                return true;
            }
            List<String> candidates = healthy.stream()
                    .filter(voter -> reached(voter, healthy) >= needed)
                    .toList();
            return !candidates.isEmpty() && (candidates.equals(healthy) || keepsALeader(current, candidates, needed));
        }

        private @Nullable Blocker diskFull(ReplicaReport leading, List<String> healthy, int needed) {
            List<String> full = healthy.stream().filter(this::isFull).toList();
            return healthy.size() - full.size() == needed - 1 && fault(leading, node) == null && !isFull(node)
                    ? blocked(
                            Reason.DISK_FULL,
                            "It would refuse commands that add data. First free disk space on " + list(full) + ".")
                    : null;
        }

        private boolean isFull(String voter) {
            return Objects.requireNonNull(reports.get(voter)).diskFull().contains(group);
        }

        private long reached(String from, List<String> voters) {
            return voters.stream().filter(voter -> isLinked(from, voter)).count();
        }

        /** One answer proves both directions. The links of a replica that was not probed count as working. */
        private boolean isLinked(String one, String other) {
            List<String> ofOne =
                    Objects.requireNonNull(reports.get(one)).reaches().get(group);
            List<String> ofOther =
                    Objects.requireNonNull(reports.get(other)).reaches().get(group);
            return one.equals(other)
                    || ofOne == null
                    || ofOther == null
                    || ofOne.contains(other)
                    || ofOther.contains(one);
        }

        private Blocker notConnected(List<String> healthy) {
            List<String> cuts = healthy.stream()
                    .flatMap(one -> healthy.stream()
                            .filter(other -> one.compareTo(other) < 0 && !isLinked(one, other))
                            .map(other -> one + " and " + other))
                    .toList();
            return blocked(
                    Reason.NOT_CONNECTED,
                    "The remaining voters may be unable to elect a leader, because these do not reach each other: "
                            + list(cuts) + ". Check the network between them in both directions.");
        }

        /** Why a voter does not count, or null. Both the voter and the leader must find it caught up. */
        private @Nullable String fault(ReplicaReport leading, String voter) {
            NodeReport report = reports.get(voter);
            ReplicaReport replica = replicas.get(voter);
            if (report == null) {
                return "does not answer or was not asked";
            } else if (report.chainExpired()) {
                return "has an expired certificate chain";
            } else if (replica == null) {
                return "has no running replica of this group";
            } else if (replica.term() != leading.term() || !leading.node().equals(replica.leader())) {
                return "does not follow the leader " + leading.node();
            } else if (replica.moving()) {
                return "has a replica that is moving";
            } else if (isIncompatible(node) && isIncompatible(voter)) {
                return null; // It still votes, and one of the two must be rolled back first.
            }
            boolean behind = replica.troubled()
                    || replica.applied() < survey.mustHaveApplied().getOrDefault(replica.id(), 0L)
                    || replica.behind().contains(voter)
                    || leading.behind().contains(voter);
            return behind ? BEHIND : null;
        }

        private Blocker blocked(Reason reason, String sentence) {
            return new Blocker(group, reason, sentence);
        }
    }

    /** Whether a replica in this role neither votes nor stores entries. */
    private static boolean isIdle(ReplicaRole role) {
        return role.isStarting() || role.isHalted() || role == ReplicaRole.STOPPED;
    }
}
