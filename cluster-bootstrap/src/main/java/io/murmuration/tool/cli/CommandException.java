package io.murmuration.tool.cli;

/** Ends a command with an error message and an exit code, without a stack trace. */
public final class CommandException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int exitCode;
    private final String code;

    /**
     * @param exitCode one of {@link ExitCodes}
     * @param code the kind of error for scripts, such as {@code unreachable}
     * @param message the problem, the values and the remedy
     */
    public CommandException(int exitCode, String code, String message) {
        super(message);
        this.exitCode = exitCode;
        this.code = code;
    }

    /** An argument, file or directory cannot be used, and nothing was changed. */
    public static CommandException unusable(String message) {
        return new CommandException(ExitCodes.UNUSABLE, "unusable", message);
    }

    /** Like {@link #unusable(String)}, but another node, or a later attempt, may accept the same arguments. */
    public static CommandException unknown(String code, String message) {
        return new CommandException(ExitCodes.UNUSABLE, code, message);
    }

    public static CommandException problem(String code, String message) {
        return new CommandException(ExitCodes.PROBLEM, code, message);
    }

    public CommandException withMessage(String message) {
        return new CommandException(exitCode, code, message);
    }

    public int exitCode() {
        return exitCode;
    }

    public String code() {
        return code;
    }
}
