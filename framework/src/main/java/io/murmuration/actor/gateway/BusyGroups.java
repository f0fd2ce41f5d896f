package io.murmuration.actor.gateway;

import io.murmuration.core.client.Crowd;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/** Counts the Gateways of a node that have commands in flight. Thread-safe. */
public final class BusyGroups implements Crowd, Extension {
    public static final String KEY = "murmuration.gather-from-groups";

    private final int denseFrom;
    private final AtomicInteger busy = new AtomicInteger();

    BusyGroups(int denseFrom) {
        if (denseFrom < 0) {
            throw new IllegalArgumentException(
                    KEY + " is " + denseFrom + "; it must be a positive number of groups, or 0 to disable gathering.");
        }
        this.denseFrom = denseFrom;
    }

    /** Returns the node's instance. */
    public static BusyGroups of(ActorSystem<?> system) {
        return system.registerExtension(Id.INSTANCE);
    }

    @Override
    public boolean isDense() {
        return denseFrom > 0 && busy.get() >= denseFrom;
    }

    @Override
    public void join() {
        busy.incrementAndGet();
    }

    @Override
    public void leave() {
        busy.decrementAndGet();
    }

    private static final class Id extends ExtensionId<BusyGroups> {
        private static final Id INSTANCE = new Id();

        @Override
        public BusyGroups createExtension(ActorSystem<?> system) {
            return new BusyGroups(system.settings().config().getInt(KEY));
        }
    }
}
