package io.murmuration.actor.watch;

import io.murmuration.GroupChange;
import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.GroupSubscriber;
import io.murmuration.actor.WatchMessage;
import java.util.List;
import java.util.function.Consumer;

/** Fetches the group's leader and members whenever they differ from the last value delivered. */
final class GroupCursor implements WatchStage.Cursor, GroupSubscriber {
    private final String group;
    private final WatchStage.Receiver<GroupChange> stream;
    private final Consumer<GatewayMessage> gateway;
    private long seen;

    GroupCursor(String group, WatchStage.Receiver<GroupChange> stream, Consumer<GatewayMessage> gateway) {
        this.group = group;
        this.stream = stream;
        this.gateway = gateway;
    }

    /** False, because a prefetched value would be stale by the time it is pulled. */
    @Override
    public boolean asksAtOnce() {
        return false;
    }

    @Override
    public void ask() {
        gateway.accept(new WatchMessage.AskGroup(this, seen));
    }

    @Override
    public void onChange(long version, GroupChange change) {
        stream.run(() -> {
            seen = version;
            stream.deliver(List.of(change));
        });
    }

    @Override
    public void closed(String why) {
        stream.run(() -> stream.fail(ChangesCursor.closed(group, why)));
    }
}
