package io.murmuration.core.founding;

import io.murmuration.core.model.Notice;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Tracks the nodes that recently reported another group of this name. Not thread-safe. */
final class OtherGroups {

    /** Names come from other nodes, so their number needs a bound. */
    private static final int NODES_MAX = 64;

    /** In election timeouts: the minimum interval between two messages to one node. */
    private static final int REPLY_TIMEOUTS = 2;

    /** In election timeouts: how long a report outlives the last message of its node. */
    private static final int REPORT_TIMEOUTS = 20;

    private final long timeout;
    private final Map<String, Long> repliedAt = new TreeMap<>();
    private final Map<String, Report> reports = new TreeMap<>();

    private record Report(Notice notice, long heardAt) {}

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

    /** Returns whether the notices have changed. */
    boolean heard(Notice notice, long now) {
        if (reports.size() >= NODES_MAX && !reports.containsKey(notice.node())) {
            return false;
        }
        Report before = reports.put(notice.node(), new Report(notice, now));
        return before == null || !before.notice().equals(notice);
    }

    /** The node no longer belongs to another group. Returns whether the notices have changed. */
    boolean forget(String node) {
        return reports.remove(node) != null;
    }

    /** Returns whether the notices have changed. */
    boolean expire(long now) {
        return reports.values().removeIf(report -> now - report.heardAt() >= REPORT_TIMEOUTS * timeout);
    }

    List<Notice> notices() {
        return reports.values().stream().map(Report::notice).toList();
    }

    boolean isEmpty() {
        return reports.isEmpty();
    }
}
