package io.murmuration.bootstrap.admin;

import io.murmuration.DeclinedException;
import io.murmuration.Replica;
import io.murmuration.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Transfers leadership to whichever other voter accepts it. */
final class LeaderTransfer {
    private final BiFunction<String, Duration, CompletionStage<?>> transfer;
    private final Supplier<Duration> remaining;

    /** Distinct, because a reason that concerns the leader is the same for all successors. */
    private final Set<String> reasons = new LinkedHashSet<>();

    /** The first successor that has neither declined nor taken over in its share of the time. */
    private @Nullable String slow;

    LeaderTransfer(BiFunction<String, Duration, CompletionStage<?>> transfer, Supplier<Duration> remaining) {
        this.transfer = transfer;
        this.remaining = remaining;
    }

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

    /** Returns the new leader's name. */
    static CompletionStage<String> away(Replica<?> replica, Status status, Deadline deadline) {
        List<String> successors = successors(status);
        if (successors.isEmpty()) {
            return CompletableFuture.failedStage(ApiException.declined(status.leader() + " is the only voter of group "
                    + status.group() + ", which is unavailable while that node is down. Add a member to avoid that."));
        }
        return new LeaderTransfer(replica.admin()::transferLeadership, deadline::remaining).tryEach(successors);
    }

    /** A transfer waits for a successor that is catching up, so each leaves time for the others. */
    CompletionStage<String> tryEach(List<String> successors) {
        if (successors.isEmpty()) {
            return slow != null
                    ? attempt(slow, remaining.get())
                    : CompletableFuture.failedStage(ApiException.declined(String.join(" ", reasons)));
        }
        String next = successors.get(0);
        boolean last = successors.size() == 1 && slow == null;
        return attempt(next, remaining.get().dividedBy(last ? 1 : successors.size() + 1))
                .exceptionallyCompose(failure -> {
                    if (ApiException.unwrap(failure) instanceof DeclinedException declined) {
                        reasons.add(String.valueOf(declined.getMessage()));
                    } else if (last) {
                        return CompletableFuture.failedStage(failure);
                    } else if (slow == null) {
                        slow = next;
                    }
                    return tryEach(successors.subList(1, successors.size()));
                });
    }

    private CompletionStage<String> attempt(String successor, Duration timeout) {
        return transfer.apply(successor, timeout).thenApply(members -> successor);
    }
}
