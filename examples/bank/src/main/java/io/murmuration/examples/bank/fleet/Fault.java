package io.murmuration.examples.bank.fleet;

/** What the command line and the page can do to a node. */
public enum Fault {
    /** SIGKILL. */
    KILL,
    /** SIGSTOP. */
    PAUSE,
    /** SIGCONT. */
    RESUME,
    /** Blocks all traffic between the node and the other nodes. */
    CUT,
    /** Ends a cut. */
    HEAL,
    /** Starts the node, after killing it if it is running. */
    RESTART
}
