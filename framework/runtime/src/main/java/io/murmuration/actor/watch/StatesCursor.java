package io.murmuration.actor.watch;

import io.murmuration.Indexed;
import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.WatchMessage;
import io.murmuration.core.apply.Question;
import io.murmuration.core.apply.Told;
import io.murmuration.core.apply.Watcher;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Fetches the latest state whenever it differs from the last one delivered. */
final class StatesCursor<S> implements WatchStage.Cursor, Watcher {
    private static final long NONE = -1;

    private final String group;
    private final WatchStage.Receiver<Indexed<S>> stream;
    private final Consumer<GatewayMessage> gateway;
    private long seen = NONE;
    private @Nullable Object source;
    private long number;

    StatesCursor(String group, WatchStage.Receiver<Indexed<S>> stream, Consumer<GatewayMessage> gateway) {
        this.group = group;
        this.stream = stream;
        this.gateway = gateway;
    }

    /** False, because a prefetched state would be stale by the time it is pulled. */
    @Override
    public boolean asksAtOnce() {
        return false;
    }

    @Override
    public void ask() {
        number++;
        gateway.accept(new WatchMessage.Ask(this, new Question.Newest(this, number, seen, source)));
    }

    @Override
    public void told(long answered, Told told) {
        stream.run(() -> onResponse(answered, told));
    }

    private void onResponse(long answered, Told told) {
        if (answered == number && told instanceof Told.State newest) {
            number++;
            seen = newest.index();
            source = newest.source();
            stream.deliver(List.of(new Indexed<>(newest.index(), stateOf(newest))));
        }
    }

    @SuppressWarnings("unchecked") // the group's state machine holds only states of type S
    private S stateOf(Told.State newest) {
        return (S) newest.state();
    }

    @Override
    public void closed(String why) {
        stream.run(() -> stream.fail(ChangesCursor.closed(group, why)));
    }
}
