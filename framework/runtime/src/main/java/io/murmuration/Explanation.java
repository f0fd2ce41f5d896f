package io.murmuration;

import com.fasterxml.jackson.annotation.JsonIgnore;
import java.util.List;
import java.util.stream.Collectors;

/**
 * One node's diagnosis of a group at one moment, returned by {@link Replica#explain}.
 *
 * @param group the group's name
 * @param node the node that made the diagnosis
 * @param summary a sentence that gives the leader, the term and this node's progress
 * @param findings the problems, most severe first; empty if the group is healthy
 */
public record Explanation(String group, String node, String summary, List<Finding> findings) {
    /** Copies the list. */
    public Explanation {
        findings = List.copyOf(findings);
    }

    /**
     * Returns whether this node found the group healthy.
     *
     * @return true if there are no findings
     */
    @JsonIgnore
    public boolean isHealthy() {
        return findings.isEmpty();
    }

    /**
     * Returns whether this node found the replicas healthy, although an effect may be failing, for example. Use this
     * instead of {@link #isHealthy} to decide whether a rolling restart may continue.
     *
     * @return true if no finding {@linkplain Finding.Kind#affectsReplication affects replication}
     */
    public boolean replicatesWell() {
        return findings.stream().noneMatch(finding -> finding.kind().affectsReplication());
    }

    /**
     * Formats the findings for an operator.
     *
     * @return one line per finding, or a line with the summary if there are none
     */
    public String describe() {
        return isHealthy()
                ? "Node " + node + " found no problems: " + summary
                : findings.stream().map(Finding::message).collect(Collectors.joining("\n"));
    }
}
