package io.murmuration.core.apply;

import io.murmuration.core.model.Codec;

/**
 * Signals that this node cannot apply a committed command, because it cannot be decoded or its fold threw. The replica
 * stops. It never skips the entry, because it would then diverge from the replicas that applied it.
 */
public final class FoldFailed extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String group;
    private final long index;
    private final String command;
    private boolean foldThrew;

    /**
     * Creates the exception.
     *
     * @param group the group's name
     * @param index the entry's index
     * @param command the class of the command, or the manifest under which it was encoded
     * @param what the failure, as a predicate such as "could not be decoded"
     * @param cause the exception that was thrown
     */
    FoldFailed(String group, long index, String command, String what, Throwable cause) {
        super(
                "Group " + group + ": the command " + command + " at index " + index + " " + what + ": "
                        + describe(cause)
                        + ". A committed entry is never skipped, so this replica stops;"
                        + " deploy a version that can apply it.",
                cause);
        this.group = group;
        this.index = index;
        this.command = command;
    }

    /** Creates the exception for a fold that threw, or returned an action that cannot be encoded. */
    static FoldFailed threw(String group, long index, String command, Throwable cause) {
        FoldFailed failure = new FoldFailed(group, index, command, "could not be folded", cause);
        failure.foldThrew = true;
        return failure;
    }

    /** {@return whether the command was decoded, and its fold failed} */
    public boolean foldThrew() {
        return foldThrew;
    }

    static String describe(Throwable cause) {
        String text = cause instanceof Codec.CodecException ? String.valueOf(cause.getMessage()) : cause.toString();
        return text.endsWith(".") ? text.substring(0, text.length() - 1) : text;
    }

    /**
     * The affected group.
     *
     * @return the group's name
     */
    public String group() {
        return group;
    }

    /**
     * The entry that failed.
     *
     * @return its index
     */
    public long index() {
        return index;
    }

    /**
     * The command that failed.
     *
     * @return its class, or the manifest under which it was encoded
     */
    public String command() {
        return command;
    }
}
