package io.murmuration.sharding.plan;

import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A shard during one call of the planner. Its voters and leader are those that it will have after its step. */
final class Shard {
    final ShardInfo info;
    final List<Node> voters;

    @Nullable
    Node leader;

    /** What is wrong with the reported voters. */
    @Nullable
    Problem problem;

    /** Whether it has a step already, or is backing off. */
    boolean busy;

    Shard(ShardInfo info, List<Node> voters) {
        this.info = info;
        this.voters = voters;
        this.busy = info.backingOff() || info.inProgress() != null;
    }

    boolean lostDisk(Node voter) {
        return voter.runs() && !info.lostDisks().isEmpty() && info.lostDisks().contains(voter.name);
    }

    boolean isLive(Node voter) {
        return voter.runs() && !lostDisk(voter);
    }

    boolean bars(Node node) {
        return !info.barred().isEmpty() && info.barred().contains(node.name);
    }

    int liveVoters() {
        int live = 0;
        for (Node voter : voters) {
            live += isLive(voter) ? 1 : 0;
        }
        return live;
    }

    @Nullable
    Node voter(Predicate<Node> condition) {
        for (Node voter : voters) {
            if (condition.test(voter)) {
                return voter;
            }
        }
        return null;
    }

    /** Counts the voters in a zone that are not due to be replaced. */
    int staying(Zone zone) {
        int count = 0;
        for (Node voter : voters) {
            count += voter.zone == zone && (voter.isUp() || voter.isUnreachable()) ? 1 : 0;
        }
        return count;
    }
}
