package io.murmuration.sharding.node;

import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/** Unwraps the failures of stages. */
final class Failures {
    private static final int MESSAGE_MAX = 400;

    private Failures() {}

    static Throwable cause(Throwable failure) {
        boolean wrapped = failure instanceof CompletionException || failure instanceof ExecutionException;
        return wrapped && failure.getCause() != null ? failure.getCause() : failure;
    }

    /** The message, shortened so that it can be stored in the map. */
    static String message(Throwable failure) {
        Throwable cause = cause(failure);
        String message = Objects.requireNonNullElseGet(cause.getMessage(), cause::toString);
        return message.length() <= MESSAGE_MAX ? message : message.substring(0, MESSAGE_MAX) + "...";
    }
}
