package io.murmuration.core.bootstrap;

import io.murmuration.core.model.Notice;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Tracks the nodes that belong to another group of this name. Silence ends only the report of a halted replica: a
 * running one may be serving behind a partition. Not thread-safe.
 */
final class OtherGroups {

    /** Names come from other nodes, so their number needs a bound. */
    private static final int NODES_MAX = 64;

    /** In election timeouts: the minimum interval between two messages to one node. */
    private static final int REPLY_TIMEOUTS = 2;

    /** In election timeouts: how long the report of a halted replica outlives its last message. */
    private static final int HALTED_TIMEOUTS = 40;

    private final long timeout;
    private final Map<String, Long> repliedAt = new TreeMap<>();
    private final Map<String, Report> reports = new TreeMap<>();

    /** What a node has last said. */
    record Report(UUID group, String sentence, boolean halted, long heardAt) {}

    /** By node: the group that an operator no longer wants to be told about. Only nodes with a report are listed. */
    private final Map<String, UUID> dismissed = new TreeMap<>();

    OtherGroups(long timeout) {
        this.timeout = timeout;
    }

    /**
     * Whether to describe this group to that node now. The pause keeps two nodes from replying to each other forever.
     */
    boolean mayReply(String node, long now) {
        repliedAt.values().removeIf(at -> now - at >= REPLY_TIMEOUTS * timeout);
        return repliedAt.size() < NODES_MAX && repliedAt.putIfAbsent(node, now) == null;
    }

    void heard(String node, Report report) {
        if (reports.size() < NODES_MAX || reports.containsKey(node)) {
            reports.put(node, report);
        }
    }

    /** The node no longer belongs to another group. */
    void forget(String node) {
        reports.remove(node);
        dismissed.remove(node);
    }

    /** Hides the node's report, until it belongs to yet another group. */
    void dismiss(String node) {
        Report report = reports.get(node);
        if (report != null) {
            dismissed.put(node, report.group());
        }
    }

    void expire(long now) {
        reports.values().removeIf(report -> report.halted() && now - report.heardAt() >= HALTED_TIMEOUTS * timeout);
        dismissed.keySet().retainAll(reports.keySet());
    }

    List<Notice> notices() {
        return reports.entrySet().stream()
                .filter(each -> !each.getValue().group().equals(dismissed.get(each.getKey())))
                .map(each -> new Notice(each.getKey(), each.getValue().sentence()))
                .toList();
    }
}
