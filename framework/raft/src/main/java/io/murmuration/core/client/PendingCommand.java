package io.murmuration.core.client;

import io.murmuration.core.client.DeadlineQueue.Alarm;
import io.murmuration.core.model.ClientRpc.Refusal;
import io.murmuration.core.model.Encoded;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A command that has no outcome yet. Not thread-safe. */
final class PendingCommand {
    final Request request;
    final Encoded command;
    final SentCopies copies = new SentCopies();

    /** Its sequence number in the session. */
    final long sequence;
    /** The session in which it was sent, or 0 if it is unsent. */
    long session;
    /** When the first copy was sent; undefined before that. */
    long firstSentAt;
    /** The node that the last copy was sent to, or null. */
    @Nullable
    String sentTo;
    /** The in-flight message that contains it, or null if it is waiting to be sent to the current target. */
    @Nullable
    Batch batch;
    /** Its deadline; null until it is added to the {@link CommandBacklog}. */
    @Nullable
    Alarm<PendingCommand> expiry;
    /** How many of its messages timed out. */
    int timeouts;
    /** Why it was last refused, or null. */
    @Nullable
    Refusal refusal;
    /** The error at its deadline if the group has refused it because its session had ended, or null. */
    @Nullable
    String sessionEnded;

    PendingCommand(Request request, Encoded command, long sequence) {
        this.request = request;
        this.command = command;
        this.sequence = sequence;
    }

    /** The same request with a sequence number of the next session. Only valid if no copy can take effect. */
    PendingCommand inNextSession(long nextSequence) {
        PendingCommand next = new PendingCommand(request, command, nextSequence);
        next.sessionEnded = sessionEnded;
        return next;
    }

    /** An in-flight message to the current target, with its commands. */
    static final class Batch {
        final long number;
        final long sentAt;
        /** How long to wait for the reply. */
        final long timeout;

        long retryAt;
        /** All its commands. Those whose {@link PendingCommand#batch} is this batch are still unanswered. */
        List<PendingCommand> commands = List.of();

        int unanswered;
        /** Null until it is sent. */
        @Nullable
        Alarm<Batch> retry;

        Batch(long number, long now, long timeout) {
            this.number = number;
            this.sentAt = now;
            this.timeout = timeout;
            this.retryAt = now + timeout;
        }
    }
}
