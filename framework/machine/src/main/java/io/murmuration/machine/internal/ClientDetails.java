package io.murmuration.machine.internal;

import io.murmuration.machine.MachineOptions;
import io.murmuration.machine.StateMachine;
import org.jspecify.annotations.Nullable;

/** What the framework's own clients know about their group without a request. */
public interface ClientDetails {
    /** Why each request of this class would fail although the group may have a function for it, or null. */
    default @Nullable String whyUnreachable(Class<?> request) {
        return null;
    }

    /** The group's options, if this client has its state machine. */
    default @Nullable MachineOptions options() {
        return null;
    }

    /** The application's state machine, if this client has it. */
    default @Nullable StateMachine<?> machine() {
        return null;
    }
}
