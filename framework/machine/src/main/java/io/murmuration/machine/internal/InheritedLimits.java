package io.murmuration.machine.internal;

import io.murmuration.machine.MachineOptions;
import io.murmuration.machine.StateMachine;

/** Gives a machine that wraps another the same feed, and the same limits of effects and idempotency keys. */
public final class InheritedLimits {
    private InheritedLimits() {}

    /** Sets the limits of {@code options} on a builder. */
    public static void copy(MachineOptions options, StateMachine.Builder<?> builder) {
        builder.limitingEffects(options.backlog().effects(), options.backlog().bytes());
        if (options.limitsKeyBytes()) {
            builder.retainingKeys(
                    options.retention().time(), options.retention().bytes());
        } else {
            builder.retainingKeys(options.retention().time());
        }
        MachineOptions.Publishing feed = options.publishing();
        if (feed != null) {
            builder.publishing(feed.type(), feed.time(), feed.bytes());
        }
        if (options.refusesKeys()) {
            builder.refusingKeysWhenFull();
        }
    }
}
