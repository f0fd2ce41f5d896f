package io.murmuration.tool.recovery;

import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Decides which groups of a sharded service one survivor recovers. Survivors that compare the same summaries choose the
 * same node for each group, and none recovers a group of which it knows a surviving member that it has not compared.
 */
final class RecoveryPlanner {
    /** The most up-to-date log (§5.4.1). The rest only breaks ties, in the same way on every node. */
    private static final Comparator<ReplicaSummary> BEST = Comparator.comparingLong(ReplicaSummary::lastTerm)
            .thenComparingLong(ReplicaSummary::lastIndex)
            .thenComparing(replica -> replica.members().votes(replica.self()))
            .thenComparing(ReplicaSummary::node, Comparator.reverseOrder());

    /** What becomes of a group. The lower-case names are part of the JSON output. */
    enum Action {
        RECOVER,
        ALREADY_RECOVERED,
        HAS_MAJORITY,
        OTHER_SURVIVOR,
        NOT_HERE,
        UNDECIDED,
        MISSING;

        boolean needsOperator() {
            return this == UNDECIDED || this == MISSING;
        }

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    record Decision(String group, Action action, String reason) {}

    private final String node;
    private final Set<String> lost;
    private final Set<String> compared;
    private final Map<String, List<ReplicaSummary>> byGroup;
    private final Set<String> members = new TreeSet<>();

    /** {@code survivors} has the replicas of this node and of those that it is compared with, by node. */
    RecoveryPlanner(String node, Set<String> lost, Map<String, List<ReplicaSummary>> survivors) {
        this.node = node;
        this.lost = lost;
        this.compared = survivors.keySet();
        List<ReplicaSummary> all =
                survivors.values().stream().flatMap(List::stream).toList();
        this.byGroup = all.stream().collect(Collectors.groupingBy(ReplicaSummary::group));
        all.stream().flatMap(ReplicaSummary::memberNodes).forEach(members::add);
    }

    /** The members of any group that are neither lost nor compared. */
    List<String> unseen() {
        return members.stream().filter(this::isUnseen).toList();
    }

    /** The lost nodes that no known replica has as a member. */
    List<String> unknown() {
        return lost.stream().filter(name -> !members.contains(name)).sorted().toList();
    }

    private boolean isUnseen(String name) {
        return !lost.contains(name) && !compared.contains(name);
    }

    Decision decide(String group) {
        List<ReplicaSummary> all = byGroup.getOrDefault(group, List.of());
        Set<UUID> replaced =
                all.stream().flatMap(each -> each.predecessors().stream()).collect(Collectors.toSet());
        List<ReplicaSummary> current =
                all.stream().filter(each -> !replaced.contains(each.id())).toList();
        List<ReplicaSummary> usable =
                current.stream().filter(each -> each.obstacle().isEmpty()).toList();
        if (usable.isEmpty()) {
            return withoutState(group, current);
        }
        if (usable.stream().map(ReplicaSummary::id).distinct().count() > 1) {
            return new Decision(
                    group,
                    Action.UNDECIDED,
                    "The survivors hold different groups of this name. Choose one, and recover it with --group.");
        }
        ReplicaSummary best = usable.stream().max(BEST).orElseThrow();
        if (best.recoveredAlone()) {
            return new Decision(group, Action.ALREADY_RECOVERED, "Its only member is " + best.node() + ".");
        }
        Members config = best.members();
        List<Peer> left = config.everyone()
                .filter(config::votes)
                .filter(voter -> survives(voter, config, current))
                .toList();
        if (isMajority(left, config.voters()) && (!config.joint() || isMajority(left, config.outgoing()))) {
            String names = left.stream().map(Peer::node).collect(Collectors.joining(", "));
            return new Decision(group, Action.HAS_MAJORITY, "The voters " + names + " survive.");
        }
        return withoutMajority(best);
    }

    private Decision withoutMajority(ReplicaSummary best) {
        String group = best.group();
        List<String> rivals = best.memberNodes().filter(this::isUnseen).toList();
        if (!rivals.isEmpty()) {
            return new Decision(
                    group,
                    Action.UNDECIDED,
                    "It has no majority, but " + String.join(", ", rivals) + " may hold more of it. Pass the survivors'"
                            + " plans in --compare, or add the nodes to --lost if their data is gone.");
        }
        if (!best.node().equals(node)) {
            return new Decision(
                    group, Action.OTHER_SURVIVOR, "Run this command on " + best.node() + ", which has the best copy.");
        }
        String gone = best.memberNodes().filter(name -> !name.equals(node)).collect(Collectors.joining(", "));
        return new Decision(
                group,
                Action.RECOVER,
                String.format(
                        Locale.ROOT,
                        "Kept: up to index %,d in term %,d. May be lost: later commands%s.",
                        best.lastIndex(),
                        best.lastTerm(),
                        best.members().contains(best.self()) ? " that only " + gone + " stored" : ""));
    }

    private Decision withoutState(String group, List<ReplicaSummary> unusable) {
        String why = unusable.stream()
                .map(each -> "The replica on " + each.node() + " is not used. " + each.obstacle() + " ")
                .collect(Collectors.joining());
        return unseen().isEmpty()
                ? new Decision(group, Action.MISSING, why + "No known survivor has a usable replica.")
                : new Decision(group, Action.NOT_HERE, why + "Other nodes may hold it.");
    }

    /** While a lost disk is replaced, two incarnations share a name, and only the newer one can be running. */
    private boolean survives(Peer voter, Members config, List<ReplicaSummary> replicas) {
        return compared.contains(voter.node())
                ? replicas.stream().anyMatch(each -> each.self().equals(voter))
                : !lost.contains(voter.node()) && config.reachable().contains(voter);
    }

    private static boolean isMajority(List<Peer> left, List<Peer> voters) {
        return 2 * voters.stream().filter(left::contains).count() > voters.size();
    }
}
