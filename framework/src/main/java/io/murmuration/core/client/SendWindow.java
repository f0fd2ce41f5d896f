package io.murmuration.core.client;

import io.murmuration.core.client.PendingCommand.Batch;
import io.murmuration.core.model.Deadline;
import java.util.ArrayList;
import java.util.List;

/**
 * The messages on their way to the node that is being asked, and how much they hold. Mutable. Bounded by
 * {@link #BYTES_MAX}.
 */
final class SendWindow {
    /** The commands that are on their way to the leader. One command always fits. */
    static final int BYTES_MAX = 1 << 20;

    /** Beside so many commands the cost of their round hardly counts: they leave also in a {@link Crowd}. */
    static final int GATHERED_MAX = CommandTracker.WINDOW / 2;

    /**
     * An unanswered message is retried after 1.5 T, or twice the time that answers take, then twice that, up to 6 T.
     */
    private static final int DOUBLINGS_MAX = 2;

    /** 1.5 T. */
    private final long patienceMin;
    /** When each message is no longer waited for. */
    private final DeadlineQueue<Batch> retries = new DeadlineQueue<>();

    private final Crowd crowd;
    private int count;
    private long bytes;
    /** The latest message of which something was answered, or 0, and when. */
    private long answered;

    private long answeredAt;
    /** When the first one left to the node that is being asked; meaningless while {@link #asked} is false. */
    private long askedSince;

    private boolean asked;
    /** How long the last two answers took, from the first copy on. */
    private long took;

    private long tookBefore;

    SendWindow(long tNanos, Crowd crowd) {
        this.crowd = crowd;
        this.patienceMin = 3 * tNanos / 2;
    }

    boolean isEmpty() {
        return retries.isEmpty();
    }

    /**
     * Whether the rest of these commands waits for what is on its way, to leave together (as in Nagle's algorithm, RFC
     * 896). That is answered or overdue at some time, so no timer is needed.
     */
    boolean holdsBack(CommandBacklog open) {
        return !isEmpty()
                && open.size() - count < GATHERED_MAX
                && open.bytes() - bytes < CommandTracker.BATCH_BYTES_MAX
                && crowd.isDense();
    }

    /** Whether commands of this size may leave. */
    boolean hasRoomFor(long size) {
        return isEmpty() || bytes + size <= BYTES_MAX;
    }

    /**
     * How long an answer is waited for after so many silences. A leader that is slow for all gets slower by each copy
     * that it has to write. Of two answers the one that took less counts: the other may have been lost on its way.
     */
    long patience(int silences) {
        long first = Math.max(patienceMin, 2 * Math.min(took, tookBefore));
        return Math.min(first << Math.min(silences, DOUBLINGS_MAX), patienceMin << DOUBLINGS_MAX);
    }

    void depart(Batch batch, List<PendingCommand> commands) {
        if (!asked) {
            asked = true;
            askedSince = batch.retryAt - batch.patience;
        }
        for (PendingCommand command : commands) {
            command.batch = batch;
            bytes += command.command.size();
        }
        if (count == 0) {
            crowd.join();
        }
        count += commands.size();
        batch.commands = commands;
        batch.unanswered = commands.size();
        batch.retry = retries.set(batch.retryAt, batch.number, batch);
    }

    /** The command has its outcome; to be said before it lands. */
    void answered(PendingCommand command, long now) {
        // What came in one message is one answer.
        if (asked && now != answeredAt && command.firstSentAt - askedSince >= 0) {
            tookBefore = took;
            took = now - command.firstSentAt;
        }
        if (command.batch != null && command.batch.number >= answered) {
            answered = command.batch.number;
            answeredAt = now;
        }
    }

    /** The copy of this command, if one is on its way, is no longer waited for. */
    void land(PendingCommand command) {
        Batch batch = command.batch;
        if (batch == null) {
            return;
        }
        command.batch = null;
        bytes -= command.command.size();
        if (--count == 0) {
            crowd.leave();
        }
        batch.unanswered--;
        if (batch.unanswered == 0) {
            retries.cancel(batch.retry);
        }
    }

    /** Another node is asked from now on, or nobody. */
    void landAll() {
        asked = false;
        took = 0;
        for (Batch first = retries.first(); first != null; first = retries.first()) {
            land(first);
        }
    }

    /**
     * The commands of all messages that were not answered in time; they land. What is behind the one that was answered
     * last is in its turn: sent again, it would be in the log twice, and all the later.
     */
    List<PendingCommand> overdue(long now) {
        List<PendingCommand> overdue = new ArrayList<>();
        for (Batch first = retries.first();
                first != null && Deadline.due(first.retryAt, now);
                first = retries.first()) {
            long turn = answeredAt + first.patience;
            if (answered > 0 && first.number >= answered && !Deadline.due(turn, now)) {
                retries.cancel(first.retry);
                first.retryAt = turn;
                first.retry = retries.set(turn, first.number, first);
            } else {
                overdue.addAll(land(first));
            }
        }
        return overdue;
    }

    private List<PendingCommand> land(Batch batch) {
        List<PendingCommand> unanswered = batch.commands.stream()
                .filter(command -> command.batch == batch)
                .toList();
        unanswered.forEach(this::land);
        return unanswered;
    }

    long retryAt() {
        return retries.at();
    }
}
