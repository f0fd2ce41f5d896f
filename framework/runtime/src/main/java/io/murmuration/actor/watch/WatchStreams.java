package io.murmuration.actor.watch;

import io.murmuration.GroupChange;
import io.murmuration.Indexed;
import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.Subscriber;
import io.murmuration.actor.WatchMessage;
import io.murmuration.machine.Changed;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;

/**
 * Creates a {@code Gateway}'s streams. It tracks all running streams, so that each is closed even if the Gateway stops
 * with unprocessed messages in its mailbox. Thread-safe.
 */
public final class WatchStreams<S> {
    private final String group;
    private final Consumer<GatewayMessage> gateway;
    private final long bytesMax;
    private final Set<Subscriber> running = ConcurrentHashMap.newKeySet();
    private volatile @Nullable String stopped;

    public WatchStreams(String group, Consumer<GatewayMessage> gateway, long bytesMax) {
        this.group = group;
        this.gateway = gateway;
        this.bytesMax = bytesMax;
    }

    public Source<Changed, NotUsed> changes(long from) {
        if (from < 1) {
            throw new IllegalArgumentException(
                    "A group cannot be watched from index " + from + "; the first index is 1.");
        }
        return changesFrom(from);
    }

    public Source<Changed, NotUsed> changes() {
        return changesFrom(ChangesCursor.NEXT);
    }

    private Source<Changed, NotUsed> changesFrom(long from) {
        if (bytesMax == 0) {
            throw new IllegalStateException("The commands of group " + group + " cannot be watched on this node,"
                    + " because murmuration.watch-bytes-max is 0. Raise it.");
        }
        return Source.fromGraph(
                new WatchStage<Changed>(this, stream -> new ChangesCursor(group, bytesMax, from, stream, gateway)));
    }

    public Source<Indexed<S>, NotUsed> states() {
        return Source.fromGraph(new WatchStage<Indexed<S>>(this, stream -> new StatesCursor<>(group, stream, gateway)));
    }

    public Source<GroupChange, NotUsed> group() {
        return Source.fromGraph(new WatchStage<GroupChange>(this, stream -> new GroupCursor(group, stream, gateway)));
    }

    /** Registers a stream. It is closed if the Gateway has stopped, or stops before handling the registration. */
    void join(Subscriber subscriber) {
        running.add(subscriber);
        gateway.accept(new WatchMessage.Join(subscriber));
        String why = stopped;
        if (why != null) {
            subscriber.closed(why);
        }
    }

    void leave(Subscriber subscriber) {
        running.remove(subscriber);
        gateway.accept(new WatchMessage.Leave(subscriber));
    }

    /** Closes all streams. Called on the Gateway's thread when it has stopped. */
    public void stop(String why) {
        stopped = why;
        running.forEach(subscriber -> subscriber.closed(why));
    }
}
