package io.murmuration.sharding.plan;

import static java.util.Objects.requireNonNull;

import io.murmuration.sharding.Placement.MoveKind;
import io.murmuration.sharding.plan.NodeInfo.Availability;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Carries out the planner's steps in rounds, slowly and unreliably if asked to, and checks that each one is safe. */
final class SimulatedCluster {
    final Map<String, NodeInfo> nodes = new TreeMap<>();
    final List<Group> groups = new ArrayList<>();
    final int factor;
    Limits limits = new Limits(4, 2, 4);

    /** The chances that a step in progress ends in a round, and that it then fails. */
    double ends = 1;

    double fails;

    int replicaMoves;
    int leaderMoves;
    int rounds;

    private final Random random;

    static final class Group {
        final List<String> voters = new ArrayList<>();
        final Set<String> lostDisks = new HashSet<>();
        final Set<String> barred = new HashSet<>();

        @Nullable
        String leader;

        @Nullable
        Step step;

        boolean backingOff;
    }

    /** Creates nodes n0, n1 and so on in the given zones, and places the shards on them. */
    SimulatedCluster(Random random, int shards, int factor, List<String> zones) {
        this.random = random;
        this.factor = factor;
        zones.forEach(this::join);
        for (List<String> voters : Planner.initial(shards, factor, List.copyOf(nodes.values()))) {
            Group group = new Group();
            group.voters.addAll(voters);
            group.leader = voters.get(0);
            groups.add(group);
        }
    }

    String join(String zone) {
        String name = "n" + nodes.size();
        nodes.put(name, new NodeInfo(name, zone, Availability.UP, false));
        return name;
    }

    NodeInfo node(String name) {
        return requireNonNull(nodes.get(name));
    }

    void set(String name, Availability availability) {
        nodes.put(name, new NodeInfo(name, node(name).zone(), availability, false));
    }

    List<String> up() {
        return nodes.keySet().stream()
                .filter(name -> node(name).availability() == Availability.UP)
                .toList();
    }

    long replicas(String node) {
        return groups.stream().filter(group -> group.voters.contains(node)).count();
    }

    long leaders(String node) {
        return groups.stream().filter(group -> node.equals(group.leader)).count();
    }

    Plan plan() {
        List<ShardInfo> shards = new ArrayList<>();
        for (Group group : groups) {
            shards.add(new ShardInfo(
                    shards.size(),
                    group.voters,
                    group.leader,
                    group.lostDisks,
                    group.barred,
                    group.step,
                    group.backingOff));
        }
        return Planner.plan(factor, List.copyOf(nodes.values()), shards, limits);
    }

    /** Runs until nothing is left that could change the plan, and returns why it is not balanced. */
    @Nullable
    String settle(int roundsMax) {
        for (int i = 0; i < roundsMax; i++) {
            Plan plan = round();
            if (groups.stream().allMatch(g -> g.step == null && !g.backingOff && g.barred.isEmpty())) {
                return plan.whyNotBalanced();
            }
            check(plan.whyNotBalanced() != null || groups.stream().allMatch(g -> g.step == null), "no reason", plan);
        }
        throw new AssertionError("Still moving after " + roundsMax + " rounds: " + plan());
    }

    Plan round() {
        rounds++;
        groups.forEach(this::advance);
        Plan plan = plan();
        plan.steps().forEach(this::start);
        checkLimits();
        return plan;
    }

    private void advance(Group group) {
        group.backingOff &= random.nextBoolean();
        group.barred.removeIf(node -> random.nextDouble() < ends);
        Step step = group.step;
        if (step != null && random.nextDouble() < ends) {
            group.step = null;
            if (random.nextDouble() < fails || !hasQuorum(group, group.voters) || !isPossible(group, step)) {
                group.backingOff = true;
            } else {
                complete(group, step);
            }
        }
        if (!hasQuorum(group, group.voters)) {
            group.leader = null;
        } else if (group.leader == null || !group.voters.contains(group.leader) || !isLive(group, group.leader)) {
            List<String> live = live(group, group.voters);
            group.leader = live.get(random.nextInt(live.size()));
        }
    }

    private boolean isPossible(Group group, Step step) {
        String to = step.to();
        return to == null || (step.kind() == MoveKind.LEADER ? isLive(group, to) : runs(to));
    }

    private void complete(Group group, Step step) {
        if (step.kind() == MoveKind.LEADER) {
            group.leader = step.to();
            leaderMoves++;
            return;
        }
        replicaMoves++;
        List<String> voters = votersAfter(group, step);
        group.voters.clear();
        group.voters.addAll(voters);
        group.lostDisks.remove(step.to());
        if (step.from() != null) {
            group.lostDisks.remove(step.from());
            group.barred.add(step.from());
        }
    }

    private static List<String> votersAfter(Group group, Step step) {
        List<String> voters = new ArrayList<>(group.voters);
        if (step.kind() == MoveKind.REPLICA) {
            voters.remove(step.from());
            if (step.to() != null) {
                voters.add(step.to());
            }
        }
        return voters;
    }

    private void start(Step step) {
        Group group = groups.get(step.shard());
        String to = step.to();
        check(group.step == null && !group.backingOff, "the shard is busy", step);
        check(hasQuorum(group, group.voters), "no quorum", step);
        if (step.kind() == MoveKind.LEADER) {
            check(requireNonNull(group.leader).equals(step.from()), "not from the leader", step);
            check(to != null && group.voters.contains(to) && isLive(group, to), "not to a live voter", step);
            NodeInfo target = node(requireNonNull(to));
            check(target.availability() == Availability.UP && !target.avoidsLeadership(), "must not lead", step);
        } else if (step.kind() == MoveKind.REPAIR) {
            check(to != null && group.lostDisks.contains(to) && runs(to), "nothing to repair", step);
        } else {
            List<String> after = votersAfter(group, step);
            int live = live(group, after).size();
            check(step.from() == null || group.voters.contains(step.from()), "not from a voter", step);
            check(to == null || (!group.voters.contains(to) && !group.barred.contains(to)), "bad target", step);
            check(to == null || node(to).availability() == Availability.UP, "the target is not up", step);
            check(hasQuorum(group, after), "no quorum afterwards", step);
            check(live >= Math.min(factor, live(group, group.voters).size()), "fewer live voters", step);
            check(after.size() >= Math.min(factor, group.voters.size()), "too few voters", step);
        }
        group.step = step;
    }

    private void checkLimits() {
        int replicas = 0;
        int leaders = 0;
        Map<String, Integer> perNode = new HashMap<>();
        for (Group group : groups) {
            Step step = group.step;
            if (step != null && step.kind() == MoveKind.LEADER) {
                leaders++;
            } else if (step != null) {
                replicas++;
                if (step.to() != null) {
                    perNode.merge(step.to(), 1, Integer::sum);
                }
            }
        }
        check(replicas <= limits.replicaMoves() && leaders <= limits.leaderMoves(), "too many steps", limits);
        check(perNode.values().stream().allMatch(n -> n <= limits.replicaMovesPerNode()), "busy node", perNode);
    }

    boolean hasQuorum(Group group, List<String> voters) {
        int live = 0;
        for (String voter : voters) {
            live += isLive(group, voter) ? 1 : 0;
        }
        return live > voters.size() / 2;
    }

    private List<String> live(Group group, List<String> voters) {
        return voters.stream().filter(voter -> isLive(group, voter)).toList();
    }

    private boolean isLive(Group group, String node) {
        return runs(node) && !group.lostDisks.contains(node);
    }

    private boolean runs(String node) {
        Availability availability = node(node).availability();
        return availability == Availability.UP || availability == Availability.DRAINING;
    }

    private static void check(boolean holds, String problem, Object subject) {
        if (!holds) {
            throw new AssertionError(problem + ": " + subject);
        }
    }
}
