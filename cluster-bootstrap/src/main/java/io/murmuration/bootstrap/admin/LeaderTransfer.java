package io.murmuration.bootstrap.admin;

import io.murmuration.DeclinedException;
import io.murmuration.Replica;
import io.murmuration.Status;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Transfers leadership to whichever other voter accepts it. */
final class LeaderTransfer {
    private LeaderTransfer() {}

    /**
     * The voters that could succeed the leader, those with the longest known log first. Ties are broken differently for
     * each group, so that draining a node spreads its leaderships.
     */
    static List<String> successors(Status status) {
        List<String> voters = new ArrayList<>(status.members());
        voters.remove(status.leader());
        Collections.rotate(voters, status.group().hashCode());
        voters.sort(Comparator.comparingLong(voter -> -status.matched().getOrDefault(voter, 0L)));
        return voters;
    }

    /** Tries the successors in turn while the leader declines, and returns the new leader's name. */
    static CompletionStage<String> away(Replica<?> replica, Status status, Deadline deadline) {
        List<String> successors = successors(status);
        if (successors.isEmpty()) {
            return CompletableFuture.failedStage(ApiException.declined(status.leader() + " is the only voter of group "
                    + status.group() + ", which is unavailable while that node is down. Add a member to avoid that."));
        }
        return tryEach(replica, successors, deadline, "");
    }

    private static CompletionStage<String> tryEach(
            Replica<?> replica, List<String> successors, Deadline deadline, String reasons) {
        if (successors.isEmpty()) {
            return CompletableFuture.failedStage(ApiException.declined(reasons.strip()));
        }
        String next = successors.get(0);
        return replica.admin()
                .transferLeadership(next, deadline.remaining())
                .thenApply(members -> next)
                .exceptionallyCompose(failure -> ApiException.unwrap(failure) instanceof DeclinedException declined
                        ? tryEach(
                                replica,
                                successors.subList(1, successors.size()),
                                deadline,
                                reasons + " " + declined.getMessage())
                        : CompletableFuture.failedStage(failure));
    }
}
