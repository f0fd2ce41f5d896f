package io.murmuration.actor.status;

import io.murmuration.Status;
import io.murmuration.core.model.MemberProbe;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What {@link ReadyRule} needs to know about one replica.
 *
 * @param intact whether it has caught up since its start and has a working state, with or without a leader
 * @param serves whether it is intact and in contact with a leader, in a group that accepts work; only otherwise were
 *     the other voters asked
 * @param voters the voters that it knew last; empty if it has never known them
 * @param answers those of the other voters, by name
 * @param readsLocally whether the application has used a read function or a stream, which cannot be relayed
 */
public record ReplicaCheck(
        Status status,
        boolean intact,
        boolean serves,
        List<String> voters,
        Map<String, MemberProbe> answers,
        boolean readsLocally) {
    /** The check of a replica whose Gateway has stopped or does not respond. */
    public static ReplicaCheck unanswered(Status status) {
        return new ReplicaCheck(status, false, false, List.of(), Map.of(), false);
    }

    boolean anotherServes() {
        return answers.values().stream().anyMatch(MemberProbe::serves);
    }

    /** Such a leader may run an older release, which answers no probe. */
    boolean hasSilentLeader() {
        return Stream.concat(
                        Stream.ofNullable(status.leader()),
                        answers.values().stream().map(MemberProbe::leader))
                .anyMatch(leader -> !leader.isEmpty() && isSilent(leader));
    }

    boolean hasSilentMajority() {
        return voters.stream().filter(this::isSilent).count() > voters.size() / 2;
    }

    /** Whether a majority needs only an election to serve without this replica. */
    boolean hasWorkingMajority(boolean countsSilent) {
        long silent = countsSilent ? voters.stream().filter(this::isSilent).count() : 0;
        return silent + answers.values().stream().filter(MemberProbe::works).count() > voters.size() / 2;
    }

    private boolean isSilent(String node) {
        return !node.equals(status.node()) && !answers.containsKey(node);
    }
}
