package io.murmuration.machine.internal;

import java.util.UUID;

/**
 * A command whose sender awaits the answer.
 *
 * @param id identifies the request
 * @param kind the sender's kind
 * @param sender the sender's key
 * @param key the effect key of the request
 * @param command the requested command
 */
public record Request<C>(UUID id, String kind, String sender, String key, C command) implements RequestOrAnswer<C> {
    /** The command of a request, or any other value unchanged. */
    public static Object unwrap(Object value) {
        return value instanceof Request<?> request ? request.command() : value;
    }

    @Override
    public String toString() {
        return "the request " + command;
    }
}
