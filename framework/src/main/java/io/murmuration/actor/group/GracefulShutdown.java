package io.murmuration.actor.group;

import io.murmuration.actor.ElectionMessage;
import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.LogMessage;
import io.murmuration.actor.ReplicaRefs;
import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.actor.StoreMessage;
import java.time.Duration;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;

/**
 * Shuts a replica down gracefully. A leader first transfers leadership, so that the group does not have to detect its
 * absence (thesis 3.10). The wait is at most 2 T and at most three seconds, because the phases of Pekko's
 * CoordinatedShutdown are short.
 */
final class GracefulShutdown {
    private static final Duration LIMIT = Duration.ofSeconds(3);

    private GracefulShutdown() {}

    /**
     * Runs the last step: the Gateway fails all pending requests with the reason and stops, and then its parent stops.
     *
     * @param gateway the Gateway, which the parent must be watching
     * @param why the reason, as a sentence
     */
    static Behavior<GroupMessage> end(ActorRef<GatewayMessage> gateway, String why) {
        gateway.tell(new GatewayMessage.Close(why, true));
        return Behaviors.receive(GroupMessage.class)
                .onAnyMessage(late -> Behaviors.same())
                .onSignal(
                        Terminated.class,
                        ended -> ended.getRef().path().equals(gateway.path()) ? Behaviors.stopped() : Behaviors.same())
                .build();
    }

    /**
     * Waits until the replica has given up leadership, if it can, and has passed its commit index to the Store.
     *
     * @param replica the replica's actors, or null if they have not started
     * @param electionTimeout T
     * @param timers the group actor's timers
     * @param then supplies the next behavior, also after a timeout or a storage failure
     * @param ended handles an actor of the replica that terminates meanwhile
     */
    static Behavior<GroupMessage> of(
            @Nullable ReplicaRefs replica,
            Duration electionTimeout,
            TimerScheduler<GroupMessage> timers,
            Supplier<Behavior<GroupMessage>> then,
            Function<Terminated, Behavior<GroupMessage>> ended) {
        if (replica == null) {
            return then.get();
        }
        replica.election().tell(new ElectionMessage.Retire());
        Duration timeout = electionTimeout.multipliedBy(2);
        timers.startSingleTimer(new GroupMessage.ShutdownTimeout(), timeout.compareTo(LIMIT) < 0 ? timeout : LIMIT);
        return Behaviors.receive(GroupMessage.class)
                .onMessage(GroupMessage.Relieved.class, relieved -> {
                    replica.log().tell(new LogMessage.NoteCommit());
                    return Behaviors.same();
                })
                .onMessage(GroupMessage.CommitNoted.class, noted -> {
                    timers.cancel(new GroupMessage.ShutdownTimeout());
                    return then.get();
                })
                .onMessage(GroupMessage.ShutdownTimeout.class, late -> then.get())
                .onMessage(StoreMessage.Failed.class, failed -> then.get())
                .onMessage(SnapshotsMessage.Failed.class, failed -> then.get())
                .onSignal(Terminated.class, ended::apply)
                .build();
    }
}
