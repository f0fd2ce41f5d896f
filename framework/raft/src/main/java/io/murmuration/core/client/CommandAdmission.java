package io.murmuration.core.client;

import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.flow.LoadShedder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the commands that would be answered too late because they wait behind a full send window. The leader judges
 * those that have reached it. It lasts for one leader, so commands that have waited for a failover are sent. Not
 * thread-safe.
 */
final class CommandAdmission {
    private final long unit;
    private final LoadShedder shedder;
    private boolean holdsBack;

    /** How many of the unsent commands were last found to get their turn too late, and when. */
    private int late;

    private long countedAt;

    CommandAdmission(long electionTimeoutNanos) {
        this.unit = electionTimeoutNanos;
        this.shedder = new LoadShedder(electionTimeoutNanos);
    }

    /** Judges a new command, which would follow the pending ones. */
    boolean refuses(Request request, CommandBacklog backlog, int inFlight, long now) {
        if (request.essential()) {
            return false;
        }
        if (holdsBack && Math.abs(now - countedAt) >= unit / 10) {
            countedAt = now;
            int ahead = inFlight;
            for (PendingCommand each = backlog.firstUnsent(); each != null; each = backlog.unsentAfter(each)) {
                ahead += shedder.fits(ahead, waitMax(each.request, now), now) ? 1 : 0;
            }
            late = backlog.size() - ahead;
        }
        return shedder.refuses(holdsBack ? backlog.size() - late : 0, waitMax(request, now), request.timeout(), now);
    }

    private long waitMax(Request request, long now) {
        return request.deadline() - now - shedder.needed(0, request.timeout());
    }

    /** Judges a command that is about to be sent behind this many others. */
    boolean isLate(PendingCommand command, int ahead, long now) {
        Request request = command.request;
        boolean refused = isBusy(now)
                && mayRefuse(command, 0)
                && now - request.askedAt() > request.timeout() / 2
                && request.deadline() - now < shedder.needed(ahead * shedder.interval(now), request.timeout());
        if (refused) {
            shedder.refused(request.timeout(), now);
        }
        return refused;
    }

    /** Only its outcome can help the caller of a command that may be in a log. */
    private static boolean mayRefuse(PendingCommand command, int queuedCopies) {
        return !command.request.essential() && command.copies.atMost(queuedCopies);
    }

    /** Answers the leader's question about the commands in its queue. */
    ClientRpc.Deadlines deadlines(ClientRpc.Refused question, CommandBacklog backlog, long now) {
        List<ClientRpc.TimeLeft> times = new ArrayList<>();
        for (long sequence : question.sequences()) {
            PendingCommand command = backlog.bySequence(sequence);
            if (command == null) {
                times.add(new ClientRpc.TimeLeft(sequence, 0, 0));
            } else if (mayRefuse(command, 1)) {
                Request request = command.request;
                long left = Math.max(0, request.deadline() - now);
                times.add(new ClientRpc.TimeLeft(sequence, left / 1_000_000, request.timeout() / 1_000_000));
            }
        }
        return new ClientRpc.Deadlines(question.gatewayId(), 0, times);
    }

    /** All that fits has been sent. {@code any} says whether commands remain. */
    void heldBack(boolean any) {
        holdsBack = any;
        if (!any) {
            shedder.emptied();
        }
    }

    /** The leader has applied a command. */
    void answered(Request request, long now) {
        shedder.served(1, now - request.askedAt(), now);
    }

    Duration retryAfter(Request request, long now) {
        return shedder.retryAfter(request.timeout(), now);
    }

    /** Whether commands wait for a leader that is answering earlier ones. */
    boolean isBusy(long now) {
        return holdsBack && shedder.interval(now) > 0;
    }
}
