package io.murmuration.tool;

/** The exit codes of all commands. Scripts rely on them, so their meanings never change. */
final class ExitCodes {
    /** The command succeeded and found no problem. */
    static final int FINE = 0;

    /** The command found a problem, or its request was declined or not carried out. */
    static final int PROBLEM = 1;

    /** Usage error, or an input that cannot be used. */
    static final int UNUSABLE = 2;

    /** No node could be reached, and nothing was changed. */
    static final int UNREACHABLE = 3;

    /** The node refused the credentials, or accepts no admin requests. */
    static final int UNAUTHORIZED = 4;

    /** The request was sent, and may or may not take effect. */
    static final int UNKNOWN_OUTCOME = 5;

    private ExitCodes() {}
}
