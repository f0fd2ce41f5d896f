package io.murmuration.machine.internal;

import io.murmuration.machine.Command;

/** Stands in for a command whose entry names its caller. Only a client with {@link ClientDetails} takes it. */
public record FromCaller<R>(String caller, Command<R> command) implements Command<R> {
    public static <R> Command<R> unwrap(Command<R> command) {
        return command instanceof FromCaller<R> called ? called.command() : command;
    }
}
