package io.murmuration.actor.transport;

import io.murmuration.actor.Wire;

/** Leads to an actor of a group on another node. What is sent may be lost, be doubled, and come late. Thread-safe. */
@FunctionalInterface
public interface RemoteSender {
    /**
     * Sends without waiting.
     *
     * @param wire the message
     */
    void tell(Wire wire);
}
