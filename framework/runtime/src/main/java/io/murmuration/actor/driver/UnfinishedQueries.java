package io.murmuration.actor.driver;

import io.murmuration.actor.FoldTimer;
import io.murmuration.core.apply.QueryMonitor;
import io.murmuration.core.apply.leader.OccupiedMembers;
import io.murmuration.core.model.MachineRpc.StillFolding;
import io.murmuration.core.model.Members;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a type of query that occupies a quorum from taking the remaining members too, as retries and waits would.
 * Unlike a command, a single query is not withheld: callers repeat equal ones all the time, so one member's stuck disk
 * would deny them to all. Runs on the Machine's thread.
 */
final class UnfinishedQueries implements QueryMonitor {
    private final OccupiedMembers occupied = new OccupiedMembers();
    private final FoldTimer timer;
    private final Supplier<Members> members;
    private final LongSupplier clock;

    UnfinishedQueries(FoldTimer timer, Supplier<Members> members, LongSupplier clock) {
        this.timer = timer;
        this.members = members;
        this.clock = clock;
    }

    void reported(String node, StillFolding work) {
        occupied.reported(node, work, clock.getAsLong());
    }

    @Override
    public @Nullable String begins(Class<?> type) {
        if (!occupied.isEmpty()) {
            occupied.expire(clock.getAsLong());
            List<String> nodes = occupied.quorumOccupiedBy(type.getName(), members.get());
            if (!nodes.isEmpty()) {
                return "The query was not run, because queries of the type " + type.getName() + " have not returned on "
                        + String.join(", ", nodes) + ", and could occupy this member too. Retry later. If this lasts,"
                        + " stop sending that query, and restart those nodes one at a time.";
            }
        }
        timer.queries(type);
        return null;
    }

    @Override
    public void ends() {
        timer.queries(null);
    }
}
