package io.murmuration.actor.driver;

import io.murmuration.core.apply.Diverged;
import io.murmuration.core.apply.FoldFailed;
import io.murmuration.core.election.OlderPeerCheck.OlderPeer;
import io.murmuration.core.model.ForkDetected;
import io.murmuration.core.model.InvariantViolation;
import io.murmuration.core.model.table.TableFailed;
import java.io.ObjectStreamException;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a failed replica may restart in this process (F5). Only the type of the failure counts: reading
 * corrupt data again does not repair it, and after a violated invariant the replica could return wrong results.
 */
final class RestartPolicy {
    /** Bounds the walk through the causes, so that a cycle cannot block the replica from stopping. */
    private static final int CAUSES_MAX = 50;

    private static final String DOWN = " This replica stays down until the process restarts. Its group continues"
            + " without it while a majority of the voters is running.";

    private RestartPolicy() {}

    /**
     * Describes a replica's failure.
     *
     * @return a sentence, which does not name the actor if the cause is outside it
     */
    static String words(String actor, Throwable cause) {
        return cause instanceof FoldFailed
                        || cause instanceof TableFailed
                        || cause instanceof Diverged
                        || cause instanceof OlderPeer
                ? String.valueOf(cause.getMessage())
                : actor + " failed: " + cause;
    }

    /**
     * Decides whether a replica stays down until the process restarts.
     *
     * @param failure the replica's failure, or null if it is unknown
     * @return the reason why it stays down, or null if it may restart
     */
    static @Nullable String staysDown(@Nullable Throwable failure) {
        Throwable cause = failure;
        for (int depth = 0; cause != null && depth < CAUSES_MAX; depth++) {
            if (cause instanceof FoldFailed fold) {
                // The application's exception is not examined, whatever its type.
                return fold.schemaMismatch() ? DOWN.strip() : null;
            }
            if (cause instanceof ForkDetected) {
                // It restarts as a halted replica, which reports the fork.
                return null;
            }
            if (cause instanceof Diverged diverged) {
                // The exception names the remedy. A restart is not safe, because the snapshot may have diverged too.
                return diverged.isLasting()
                        ? "Until then this replica keeps its data and stays down, also after a restart."
                        : DOWN.strip();
            }
            if (cause instanceof InvariantViolation) {
                return "This replica's data contradicts itself, because of undetected corruption or a bug."
                        + DOWN
                        + " Keep the node's data directory and log output for a bug report.";
            }
            // Serializers throw this for unknown bytes, and journals use it as the cause of a corruption error.
            if (cause instanceof ObjectStreamException) {
                return "The stored data cannot be decoded, and reading it again will not help." + DOWN;
            }
            cause = cause.getCause();
        }
        return null;
    }
}
