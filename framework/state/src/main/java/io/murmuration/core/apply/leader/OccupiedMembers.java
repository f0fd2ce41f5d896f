package io.murmuration.core.apply.leader;

import io.murmuration.core.model.MachineRpc.StillFolding;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Quorum;
import io.murmuration.core.model.time.Deadline;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The other members whose Machines are in a long dry run or query, neither of which can be interrupted. It holds one
 * report for each node. Not thread-safe.
 */
public final class OccupiedMembers {
    record Report(String node, StillFolding work, long expiresAt) {}

    private final Map<String, Report> reports = new TreeMap<>();

    public void reported(String node, StillFolding work, long now) {
        reports.put(node, new Report(node, work, Deadline.after(now, work.validNanos())));
    }

    public void expire(long now) {
        if (!reports.isEmpty()) {
            reports.values().removeIf(report -> Deadline.due(report.expiresAt(), now));
        }
    }

    public boolean isEmpty() {
        return reports.isEmpty();
    }

    /**
     * Names the members that are occupied by a type of command or query if they form a quorum, and otherwise none.
     * Fewer may have faults of their own, which must not keep a healthy majority from serving that type.
     */
    public List<String> quorumOccupiedBy(String type, Members members) {
        List<String> nodes = matching(work -> work.type().equals(type)).stream()
                .map(Report::node)
                .toList();
        return Quorum.reached(members, voter -> nodes.contains(voter.node())) ? nodes : List.of();
    }

    List<Report> matching(Predicate<StillFolding> test) {
        return reports.values().stream()
                .filter(report -> test.test(report.work()))
                .toList();
    }
}
