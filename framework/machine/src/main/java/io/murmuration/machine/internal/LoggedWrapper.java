package io.murmuration.machine.internal;

/** A wrapper of entities that is too large to be logged whole with each result. Its changes are a stored format. */
public interface LoggedWrapper {

    /**
     * Encodes how a command has made this wrapper of an earlier one, apart from the content. Empty if they are equal.
     */
    byte[] changeFrom(LoggedWrapper before, Object command);

    /** Whether a command with this manifest concerns only the wrapper, so that it may precede an upgrade. */
    boolean handlesAlone(String manifest);

    /** Returns the wrapper after such a change, with the same content. */
    LoggedWrapper changedBy(byte[] change);
}
