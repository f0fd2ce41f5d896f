package io.murmuration.actor.node;

import io.murmuration.pekko.PekkoInternals;
import io.murmuration.persistence.pekko.PekkoAssumption;
import java.time.Duration;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;

/**
 * Asks other members to admit this node while it is still joining the Pekko cluster. If the member that welcomed it
 * dies before it has told anyone, the others ignore this node's gossip for ever. A repeated join is harmless.
 */
final class JoinRepeater {
    /** Longer than Pekko takes by default to admit a node that it knows of. */
    private static final Duration INTERVAL = Duration.ofSeconds(10);

    private static final PekkoAssumption REPEATS = new PekkoAssumption(
            "repeat a request to join the cluster", "Restart a node if its seed node dies while it joins.");

    private JoinRepeater() {}

    /** Stops once the node is admitted. */
    static Behavior<Done> create() {
        return Behaviors.withTimers(timers -> {
            timers.startTimerWithFixedDelay(Done.done(), INTERVAL);
            return Behaviors.receive((context, tick) ->
                    repeat(Cluster.get(context.getSystem())) ? Behaviors.same() : Behaviors.stopped());
        });
    }

    /** Returns whether the node has yet to be admitted. */
    static boolean repeat(Cluster cluster) {
        MemberStatus status = cluster.selfMember().status();
        if (!status.equals(MemberStatus.joining())) {
            return status.equals(MemberStatus.removed()); // also the status before the first welcome
        }
        ClusterEvent.CurrentClusterState state = cluster.state();
        for (Member member : state.getMembers()) {
            if (member.status().equals(MemberStatus.up())
                    && !state.getUnreachable().contains(member)) {
                return REPEATS.check(() -> {
                    PekkoInternals.repeatJoin(cluster, member.address());
                    return true;
                });
            }
        }
        return true;
    }
}
