package io.murmuration.core.client;

import io.murmuration.core.client.DeadlineQueue.Alarm;
import io.murmuration.core.model.ClientRpc.Refusal;
import io.murmuration.core.model.Encoded;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One command without an outcome. Mutable. */
final class PendingCommand {
    final Request request;
    final Encoded command;
    final SentCopies copies = new SentCopies();

    /** Its number in the session. */
    final long serial;
    /** The session in which it left, or 0. */
    long session;
    /** When the first copy left; meaningless before. */
    long firstSentAt;
    /** Where the last copy went, or null if none left. */
    @Nullable
    String sentTo;
    /**
     * The message to the node that is being asked which holds a copy, or null if the command waits to be sent to it.
     */
    @Nullable
    Batch batch;
    /** When its caller stops waiting; null before it is in the {@link CommandBacklog}. */
    @Nullable
    Alarm<PendingCommand> expiry;
    /** How many of its messages were not answered in time. */
    int silences;
    /** Why it was refused last, or null. */
    @Nullable
    Refusal refusal;
    /** The error at its deadline if the group has refused it because its session had ended, or null. */
    @Nullable
    String sessionEnded;

    PendingCommand(Request request, Encoded command, long serial) {
        this.request = request;
        this.command = command;
        this.serial = serial;
    }

    /** The same request under a serial of the next session. Only for a command of which no copy may take effect. */
    PendingCommand inNextSession(long nextSerial) {
        PendingCommand next = new PendingCommand(request, command, nextSerial);
        next.sessionEnded = sessionEnded;
        return next;
    }

    /** One message on its way to the node that is being asked, with its commands. Mutable. */
    static final class Batch {
        final long number;
        /** How long it is waited for. */
        final long patience;

        long retryAt;
        /** All that it holds. Those that wait for an answer are the ones whose {@link PendingCommand#batch} this is. */
        List<PendingCommand> commands = List.of();

        int unanswered;
        /** Null before it has left. */
        @Nullable
        Alarm<Batch> retry;

        Batch(long number, long now, long patience) {
            this.number = number;
            this.patience = patience;
            this.retryAt = now + patience;
        }
    }
}
