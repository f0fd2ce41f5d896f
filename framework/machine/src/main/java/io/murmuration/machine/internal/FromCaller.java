package io.murmuration.machine.internal;

import io.murmuration.machine.Command;

/**
 * Stands in for a command whose entry names its caller. Only a client with {@link ClientDetails} takes it.
 *
 * @param caller the authenticated name
 * @param command what the caller has asked for
 */
public record FromCaller<R>(String caller, Command<R> command) implements Command<R> {
    /** Removes any caller. */
    public static <R> Command<R> unwrap(Command<R> command) {
        return command instanceof FromCaller<R> called ? called.command() : command;
    }
}
