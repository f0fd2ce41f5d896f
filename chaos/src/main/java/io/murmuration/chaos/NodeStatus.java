package io.murmuration.chaos;

import io.murmuration.ReplicaRole;
import io.murmuration.Status;
import java.util.Objects;

/**
 * The part of a replica's status that the runner needs.
 *
 * @param voters how many voters it knows, or 0 while the configuration has learners or outgoing voters
 */
record NodeStatus(ReplicaRole role, long term, String leader, long commit, int voters, String why) {
    static String line(Status status) {
        boolean settled = status.outgoing().isEmpty() && status.learners().isEmpty();
        return status.role() + " " + status.term() + " " + Objects.requireNonNullElse(status.leader(), "nobody") + " "
                + status.commit() + " " + (settled ? status.members().size() : 0) + " "
                + Objects.requireNonNullElse(status.problem(), "");
    }

    static NodeStatus parse(String line) {
        String[] words = line.split(" ", 6);
        return new NodeStatus(
                ReplicaRole.of(words[0]),
                Long.parseLong(words[1]),
                words[2],
                Long.parseLong(words[3]),
                Integer.parseInt(words[4]),
                words[5]);
    }

    boolean leads() {
        return role == ReplicaRole.LEADER;
    }
}
