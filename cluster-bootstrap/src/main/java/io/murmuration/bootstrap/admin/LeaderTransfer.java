package io.murmuration.bootstrap.admin;

import io.murmuration.DeclinedException;
import io.murmuration.Replica;
import io.murmuration.Status;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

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
        return tryEach(
                successors,
                next -> replica.admin().transferLeadership(next, deadline.remaining()),
                new LinkedHashSet<>());
    }

    /** Collects the distinct reasons, because one that concerns the leader is the same for all successors. */
    static CompletionStage<String> tryEach(
            List<String> successors, Function<String, CompletionStage<?>> transfer, Set<String> reasons) {
        if (successors.isEmpty()) {
            return CompletableFuture.failedStage(ApiException.declined(String.join(" ", reasons)));
        }
        String next = successors.get(0);
        return transfer.apply(next).thenApply(members -> next).exceptionallyCompose(failure -> {
            if (!(ApiException.unwrap(failure) instanceof DeclinedException declined)) {
                return CompletableFuture.failedStage(failure);
            }
            reasons.add(String.valueOf(declined.getMessage()));
            return tryEach(successors.subList(1, successors.size()), transfer, reasons);
        });
    }
}
