package io.murmuration;

import io.murmuration.machine.internal.InvalidKeys;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The command had no effect and never will, so it is safe to send it again. Either it never left this node, or every
 * copy was refused before it was appended to the log, or the fold rejected it. The subclass gives the cause.
 */
public abstract sealed class NotAppliedException extends MurmurationException {
    private static final long serialVersionUID = 1L;

    private NotAppliedException(String message) {
        super(message);
    }

    /**
     * Time, memory or another resource is short for now, or a node lacks the caller's release. The message names it.
     * Retry after {@link #retryAfter}.
     */
    public static final class Overloaded extends NotAppliedException {
        private static final long serialVersionUID = 1L;

        private final Duration retryAfter;

        /**
         * Creates the exception.
         *
         * @param message the limit that was reached, the values and the remedy
         * @param retryAfter how long to wait before retrying
         */
        public Overloaded(String message, Duration retryAfter) {
            super(message);
            this.retryAfter = retryAfter;
        }

        /**
         * Returns the suggested delay before a retry, which fits the shortage. It is at most an election timeout for a
         * full queue or log, a second for a full backlog of effects, and ten seconds if an operator usually has to act.
         * For idempotency keys, it lasts until the oldest one expires, but at most an hour. No capacity is reserved for
         * the retry, so add jitter if there are many callers.
         *
         * @return a positive duration
         */
        public Duration retryAfter() {
            return retryAfter;
        }
    }

    /**
     * This node's session ended before the command was applied, because it had been idle for an hour of log time or
     * 10,000 other sessions were used more recently. The group refused the command, and the timeout expired before the
     * automatic retry in a new session could be applied. If an earlier copy of the command may have been applied, it is
     * not retried and fails with {@link OutcomeUnknownException} instead.
     */
    public static final class SessionEnded extends NotAppliedException {
        private static final long serialVersionUID = 1L;

        /**
         * Creates the exception.
         *
         * @param message the session that ended, and the remedy
         */
        public SessionEnded(String message) {
            super(message);
        }
    }

    /**
     * No leader answered before the timeout. The message names the cause, which is one of these:
     *
     * <ul>
     *   <li>A quorum is unreachable, or an election is in progress.
     *   <li>The command never left this node, because the leader had not answered earlier commands.
     *   <li>The leader confirmed a read, but the read still timed out, for example behind a slow read function or fold.
     *   <li>The deployed release cannot use the stored data, which only the deployment of another release ends.
     * </ul>
     */
    public static final class NoLeader extends NotAppliedException {
        private static final long serialVersionUID = 1L;

        /**
         * Creates the exception.
         *
         * @param message how long the request waited, and why there is no leader
         */
        public NoLeader(String message) {
            super(message);
        }
    }

    /**
     * The fold rejected the command with {@code Applied.rejected}, and the state that it returned is kept. Or else the
     * framework has {@linkplain #refused refused} the command.
     */
    public static sealed class Rejected extends NotAppliedException {
        private static final long serialVersionUID = 1L;

        private final String reason;
        private final long index;
        private final transient @Nullable Object value;

        /**
         * Creates the exception.
         *
         * @param reason the reason that the fold gave
         * @param index the log index of the command
         */
        public Rejected(String reason, long index) {
            this(reason, index, null);
        }

        /**
         * Creates the exception for a typed rejection.
         *
         * @param reason the reason that the fold gave
         * @param index the log index of the command
         * @param value the value that the fold gave, or null
         */
        public Rejected(String reason, long index, @Nullable Object value) {
            super("The command was rejected at index " + index + ": " + reason);
            this.reason = reason;
            this.index = index;
            this.value = value;
        }

        /**
         * Returns the fold's reason for the rejection.
         *
         * @return the reason given to {@code Applied.rejected}
         */
        public String reason() {
            return reason;
        }

        /**
         * Returns whether the framework has refused the command, so that no result of its fold was kept. A retry whose
         * reason is no longer retained cannot tell an invalid key from the fold's own rejection.
         *
         * @return true for {@link FoldThrew}, {@link KeyReused}, and an invalid key of the entity or of one that the
         *     fold sends a command to; false if the fold has returned a rejection
         */
        public boolean refused() {
            return this instanceof FoldThrew || this instanceof KeyReused || InvalidKeys.isReason(reason);
        }

        /**
         * Returns the log index of the rejected command.
         *
         * @return the index of the entry
         */
        public long index() {
            return index;
        }

        /**
         * Returns the value that the fold passed to {@link io.murmuration.machine.Applied#rejectedWith}.
         *
         * @param type the expected type
         * @param <E> that type
         * @return the value; empty if the rejection has none of this type, or it could not be encoded or decoded
         */
        public <E> Optional<E> value(Class<E> type) {
            return Optional.ofNullable(value).filter(type::isInstance).map(type::cast);
        }
    }

    /**
     * The command's fold threw, and the state machine consists of entities or
     * {@linkplain io.murmuration.machine.StateMachine.Builder#rejectingOnException rejects such commands}. Nothing has
     * changed. The reason names the exception, and the leader logs its stack trace.
     */
    public static final class FoldThrew extends Rejected {
        private static final long serialVersionUID = 1L;

        /**
         * Creates the exception.
         *
         * @param reason the class and message of the fold's exception
         * @param index the log index of the rejection
         */
        public FoldThrew(String reason, long index) {
            super(reason, index);
        }
    }

    /**
     * The idempotency key was already used, for a command that does not match this one. After a release that has
     * changed the command's fields, that may have been the same request, so another key could apply it twice.
     */
    public static final class KeyReused extends Rejected {
        private static final long serialVersionUID = 1L;

        /**
         * Creates the exception.
         *
         * @param reason the index of the key's first use, and the remedy
         * @param index the log index of the refused command
         */
        public KeyReused(String reason, long index) {
            super(reason, index);
        }
    }

    /** The encoded command or query exceeds {@code murmuration.command-bytes-max}. */
    public static final class TooLarge extends NotAppliedException {
        private static final long serialVersionUID = 1L;

        /**
         * Creates the exception.
         *
         * @param message the encoded size and the limit
         */
        public TooLarge(String message) {
            super(message);
        }
    }

    /**
     * A replica received the query but could not answer it: the query's function threw, or the reply cannot be encoded
     * or does not fit in a message. The same query fails on every node as long as the state is unchanged.
     */
    public static final class QueryFailed extends NotAppliedException {
        private static final long serialVersionUID = 1L;

        /**
         * Creates the exception.
         *
         * @param message the problem and the remedy; if the function threw, the exception's class and message
         */
        public QueryFailed(String message) {
            super(message);
        }
    }

    /**
     * The command or query cannot be processed. Either the state machine has no function for its class, or it cannot be
     * encoded, or the feature level is too low. A request that only the release of another node cannot process fails
     * with {@link Overloaded}.
     */
    public static final class Unsupported extends NotAppliedException {
        private static final long serialVersionUID = 1L;

        /**
         * Creates the exception.
         *
         * @param message the class, the problem and the remedy
         */
        public Unsupported(String message) {
            super(message);
        }
    }

    /**
     * The group or the node is stopping or has stopped, the group was deleted, or this node's release cannot use the
     * stored data.
     */
    public static final class Closed extends NotAppliedException {
        private static final long serialVersionUID = 1L;

        /**
         * Creates the exception.
         *
         * @param message what is stopping
         */
        public Closed(String message) {
            super(message);
        }
    }
}
