package io.murmuration.tool.cli;

/** The exit codes of all commands. Scripts rely on them, so their meanings never change. */
public final class ExitCodes {
    /** The command succeeded and found no problem. */
    public static final int FINE = 0;

    /** The command found a problem, or its request was declined or not carried out. */
    public static final int PROBLEM = 1;

    /** Usage error, or an input that cannot be used. */
    public static final int UNUSABLE = 2;

    /** No node could be reached, and nothing was changed. */
    public static final int UNREACHABLE = 3;

    /** The node refused the credentials, or accepts no admin requests. */
    public static final int UNAUTHORIZED = 4;

    /** The request was sent, and may or may not take effect. */
    public static final int UNKNOWN_OUTCOME = 5;

    /** A release can be deployed, but only with a step that the command has named. */
    public static final int STEP_NEEDED = 6;

    private ExitCodes() {}
}
