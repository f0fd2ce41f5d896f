package io.murmuration.actor.transport;

import io.murmuration.actor.Wire;

/** Sends messages to a group's actor on another node. They may be lost, duplicated or delayed. Thread-safe. */
@FunctionalInterface
public interface RemoteSender {
    /** Sends a message without blocking. */
    void tell(Wire wire);
}
