package io.murmuration.testkit.sim.random;

import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.admin.AdminRequest;
import io.murmuration.testkit.sim.Fault;
import io.murmuration.testkit.sim.check.ConfigurationTracker;
import io.murmuration.testkit.sim.model.SimCall;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.Message;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.profile.FaultProfile;
import io.murmuration.testkit.sim.profile.SimRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Simulates operators who request membership changes and leadership transfers, one at a time and on any node. They
 * never request a configuration in which no majority has its disks, because that rightly stops the group. Not
 * thread-safe.
 */
final class SimOperators {
    /** The usual timeout of a request, in election timeouts. Some requests have a shorter one. */
    private static final int REQUEST_TIMEOUTS = 16;

    private final RunningGroup group;
    private final FaultProfile profile;
    private final SimRandom random;
    private final long timeout;
    private final TreeMap<Long, Set<String>> targets = new TreeMap<>();
    private long numbers;
    private int open;
    private boolean calm;
    private @Nullable SimCall last;

    SimOperators(RunningGroup group, FaultProfile profile, SimRandom random) {
        this.group = group;
        this.profile = profile;
        this.random = random;
        this.timeout = group.group().electionTimeout().toNanos();
    }

    void begin() {
        if (profile.has(Fault.CHANGE_MEMBERS) || profile.has(Fault.HAND_OVER)) {
            next();
        }
    }

    void calm() {
        calm = true;
    }

    int open() {
        return open;
    }

    /** Returns the request that ended last, or null. */
    @Nullable
    SimCall last() {
        return last;
    }

    private void next() {
        group.later(random.around(4 * profile.interval), "", () -> {
            if (!calm) {
                if (!group.idle()) {
                    order();
                }
                next();
            }
        });
    }

    /** Submits a request immediately, if the run has admin requests. */
    void disturb() {
        if (!calm && (profile.has(Fault.CHANGE_MEMBERS) || profile.has(Fault.HAND_OVER))) {
            order();
        }
    }

    private void order() {
        List<SimNode> up = group.nodes().stream().filter(SimNode::up).toList();
        if (open == 0 && group.checker().founded() && !up.isEmpty()) {
            AdminRequest adminRequest = draw();
            if (adminRequest != null) {
                int timeouts = random.chance(0.2) ? 4 : REQUEST_TIMEOUTS;
                give(random.pick(up), adminRequest, timeouts);
            }
        }
    }

    /** Submits a request to a node's Gateway. */
    void give(SimNode node, AdminRequest adminRequest, int timeouts) {
        SimCall call = new SimCall(++numbers, node.name(), adminRequest, group.now(), timeouts * timeout);
        Set<String> target = target(adminRequest, voters());
        if (!target.isEmpty()) {
            targets.put(call.number, target);
        }
        open++;
        group.trace(node.name() + " receives " + call);
        group.post(node, ActorKind.CALLER, ActorKind.GATEWAY, new Message.Asked(call, node.nanos()));
    }

    void ended(SimCall call) {
        open--;
        last = call;
        if (call.status != SimCall.Status.UNKNOWN) {
            // A request with an unknown outcome may still take effect, so its target is kept.
            targets.remove(call.number);
        }
        group.trace(call + " ended " + call.status + " (" + call.answer + ")");
    }

    private @Nullable AdminRequest draw() {
        Set<String> voters = voters();
        if (voters.isEmpty()) {
            return null;
        }
        if (profile.has(Fault.HAND_OVER) && (!profile.has(Fault.CHANGE_MEMBERS) || random.nextBoolean())) {
            return new AdminRequest.TransferLeadership(random.chance(0.3) ? null : random.pick(List.copyOf(voters)));
        }
        AdminRequest adminRequest = change(voters);
        return adminRequest != null && viable(target(adminRequest, voters)) ? adminRequest : null;
    }

    private @Nullable AdminRequest change(Set<String> voters) {
        List<String> others = group.group().names().stream()
                .filter(name -> !voters.contains(name))
                .toList();
        List<String> lost = voters.stream().filter(name -> !healthy(name)).toList();
        int kind = random.nextInt(4);
        if (!lost.isEmpty() && random.nextBoolean()) {
            return new AdminRequest.ReplaceMember(random.pick(lost));
        } else if (kind == 0 && !others.isEmpty()) {
            return new AdminRequest.AddMembers(List.of(random.pick(others)));
        } else if (kind == 1 && voters.size() > 1) {
            return new AdminRequest.RemoveMembers(List.of(random.pick(List.copyOf(voters))));
        }
        List<String> chosen = new ArrayList<>();
        for (String name : group.group().names()) {
            if (random.nextBoolean()) {
                chosen.add(name);
            }
        }
        return chosen.isEmpty() ? null : new AdminRequest.SetMembers(chosen);
    }

    private static Set<String> target(AdminRequest adminRequest, Set<String> voters) {
        Set<String> target = new TreeSet<>(voters);
        if (adminRequest instanceof AdminRequest.AddMembers add) {
            target.addAll(add.nodes());
        } else if (adminRequest instanceof AdminRequest.RemoveMembers remove) {
            remove.nodes().forEach(target::remove);
        } else if (adminRequest instanceof AdminRequest.SetMembers set) {
            target = new TreeSet<>(set.nodes());
        } else if (adminRequest instanceof AdminRequest.TransferLeadership) {
            target.clear();
        }
        return target;
    }

    /** Returns the voters according to a node that considers itself leader, or none. */
    private Set<String> voters() {
        Set<String> names = new TreeSet<>();
        group.nodes().stream()
                .filter(SimNode::leads)
                .map(node -> group.checker().configurations().of(node))
                .reduce((one, later) -> later)
                .map(Members::voters)
                .orElse(List.of())
                .forEach(peer -> names.add(peer.node()));
        return names;
    }

    // ---- quorum checks

    /** Whether more than half of these nodes have their disks. */
    private boolean viable(Set<String> names) {
        return 2 * names.stream().filter(this::healthy).count() > names.size();
    }

    private boolean healthy(String name) {
        SimNode node = group.node(name);
        return !node.lost() && !node.disk().damaged() && !node.disk().withoutState();
    }

    private boolean healthy(Peer peer) {
        return healthy(peer.node()) && peer.equals(group.node(peer.node()).self());
    }

    /** Whether every current or pending configuration keeps a quorum without this node. */
    boolean survives(SimNode without) {
        String name = without.name();
        return group.checker().configurations().known().stream()
                        .allMatch(members -> ConfigurationTracker.survives(
                                members, peer -> healthy(peer) && !peer.node().equals(name)))
                && targets.values().stream()
                        .allMatch(target -> 2
                                        * target.stream()
                                                .filter(each -> healthy(each) && !each.equals(name))
                                                .count()
                                > target.size());
    }
}
