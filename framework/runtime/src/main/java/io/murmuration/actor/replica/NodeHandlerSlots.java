package io.murmuration.actor.replica;

import io.murmuration.actor.driver.HandlerSlots;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/** Holds the {@link HandlerSlots} that all groups of an ActorSystem share. */
public final class NodeHandlerSlots implements Extension {
    private static final String KEY = "murmuration.effect-handlers-max";
    private static final int SLOTS_MIN = 8;

    private final HandlerSlots slots;

    private NodeHandlerSlots(int max) {
        if (max < SLOTS_MIN) {
            throw new IllegalArgumentException(KEY + " is " + max + "; it must be at least " + SLOTS_MIN
                    + ". To limit one group, use DeliverySettings.withConcurrency.");
        }
        slots = new HandlerSlots(max);
    }

    public static HandlerSlots of(ActorSystem<?> system) {
        return system.registerExtension(Id.INSTANCE).slots;
    }

    private static final class Id extends ExtensionId<NodeHandlerSlots> {
        private static final Id INSTANCE = new Id();

        @Override
        public NodeHandlerSlots createExtension(ActorSystem<?> system) {
            return new NodeHandlerSlots(system.settings().config().getInt(KEY));
        }
    }
}
