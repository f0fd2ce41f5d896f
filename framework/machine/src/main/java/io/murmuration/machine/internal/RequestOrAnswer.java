package io.murmuration.machine.internal;

import io.murmuration.machine.Command;
import io.murmuration.machine.spi.Relayed;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A request or its answer. Both travel like any sent command. The names of the records and of their components are
 * stored.
 *
 * @param <C> the type of the requested command
 */
public sealed interface RequestOrAnswer<C> extends Command<Void> permits Request, Response {
    /** The simulator's wrapper around a relayed command, which must fail as that command would. */
    interface Traced {
        /** The wrapped command. */
        Command<?> command();
    }

    /** Identifies the request. */
    UUID id();

    /** The kind of the entity that has sent the request. */
    String kind();

    /** The key of that entity. */
    String sender();

    /** The effect key of the request. */
    String key();

    /** The requested command. */
    C command();

    /** The class under which that command is registered. */
    default Class<?> commandType() {
        Object command = command();
        return command instanceof Enum<?> constant ? constant.getDeclaringClass() : command.getClass();
    }

    /** The key of the cell that exists until the sender has had an answer. */
    default byte[] pendingKey() {
        return CellKeys.Space.PENDING.key(kind(), sender(), id().toString());
    }

    /** An answer to the request, with its reply or typed rejection if it has one. */
    default Response<C, Object> answered(Response.Status status, @Nullable Object value) {
        return new Response<>(
                id(), kind(), sender(), key(), command(), status, value == null ? List.of() : List.of(value));
    }

    /** The carrier that a value is or relays, or null. */
    static @Nullable RequestOrAnswer<?> in(@Nullable Object value) {
        Object own = value instanceof Relayed<?> relayed ? relayed.command() : value;
        return own instanceof RequestOrAnswer<?> carrier ? carrier : null;
    }

    /** The ids of the requests whose senders await an answer. */
    static List<UUID> awaitedIn(Cells cells) {
        return Incarnations.awaitedIn(cells).stream()
                .map(Incarnations.Awaited::request)
                .toList();
    }

    /** Whether a manifest is that of a carrier, alone or relayed. */
    static boolean isNamedIn(String manifest) {
        return manifest.contains(Request.class.getName()) || manifest.contains(Response.class.getName());
    }
}
