package io.murmuration.actor.status;

import io.murmuration.actor.ElectionMessage;
import io.murmuration.actor.LogMessage;
import io.murmuration.actor.MachineMessage;
import io.murmuration.actor.ReplicaRefs;
import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.actor.StatusPart;
import io.murmuration.actor.StatusReplies;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;

/**
 * Collects the status of the Election, Log, Machine and Snapshots actors for one {@link io.murmuration.Status} or
 * {@link io.murmuration.Explanation}, then stops. After {@link StatusReplies#TIMEOUT} it returns the replies that it
 * has, because status is needed most when an actor is stuck.
 */
public final class StatusActor extends AbstractBehavior<Object> {
    private static final Object TOO_LATE = "too late";
    private static final Object LATE = "late";

    /** After this time, Log and Machine are asked ahead of their mailboxes. */
    private static final Duration LATE_AFTER = Duration.ofMillis(250);

    private final CompletableFuture<StatusReplies> answer;
    private final ReplicaRefs replica;
    private StatusReplies replies;

    private StatusActor(
            ActorContext<Object> context,
            StatusReplies replies,
            ReplicaRefs replica,
            CompletableFuture<StatusReplies> answer) {
        super(context);
        this.replica = replica;
        this.replies = replies;
        this.answer = answer;
    }

    /** Queries the four actors. Runs on the parent's dispatcher, because other thread pools may be blocked. */
    public static void spawn(
            ActorContext<?> parent,
            StatusReplies replies,
            ReplicaRefs replica,
            CompletableFuture<StatusReplies> answer) {
        parent.spawnAnonymous(create(replies, replica, answer), DispatcherSelector.sameAsParent());
    }

    private static Behavior<Object> create(
            StatusReplies replies, ReplicaRefs replica, CompletableFuture<StatusReplies> answer) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> {
            timers.startSingleTimer(TOO_LATE, StatusReplies.TIMEOUT);
            timers.startSingleTimer(LATE, LATE_AFTER);
            replica.election()
                    .tell(new ElectionMessage.AskStatus(context.getSelf().narrow()));
            replica.log().tell(new LogMessage.AskStatus(context.getSelf().narrow()));
            replica.machine()
                    .tell(new MachineMessage.AskStatus(context.getSelf().narrow()));
            replica.snapshots()
                    .tell(new SnapshotsMessage.AskStatus(context.getSelf().narrow()));
            return new StatusActor(context, replies, replica, answer);
        }));
    }

    @Override
    public Receive<Object> createReceive() {
        return newReceiveBuilder()
                .onMessage(StatusPart.class, part -> {
                    replies = replies.with(part);
                    return replies.complete() ? answered() : this;
                })
                .onMessageEquals(LATE, this::askAhead)
                .onMessageEquals(TOO_LATE, this::answered)
                .build();
    }

    private Behavior<Object> askAhead() {
        if (replies.log() == null) {
            replica.logProgress().askStatus(getContext().getSelf()::tell);
        }
        if (replies.machine() == null) {
            replica.folds().progress().askStatus(getContext().getSelf()::tell);
        }
        return this;
    }

    private Behavior<Object> answered() {
        answer.complete(
                replies.machine() == null ? replies.withFold(replica.folds().sentence()) : replies);
        return Behaviors.stopped();
    }
}
