package io.murmuration.core.client;

import io.murmuration.core.client.PendingCommand.Batch;
import io.murmuration.core.model.time.Deadline;
import java.util.ArrayList;
import java.util.List;

/**
 * Tracks the command messages in flight to the current target, and their timeouts. Bounded by {@link #BYTES_MAX}. Not
 * thread-safe.
 */
final class SendWindow {
    /** The maximum size of the commands in flight. A single command always fits. */
    static final int BYTES_MAX = 1 << 20;

    /** This many waiting commands amortize the cost of a round, so they are sent even in a {@link Crowd}. */
    static final int GATHERED_MAX = CommandTracker.WINDOW / 2;

    /** A message times out after 1.5 T or twice the recent latency. Each retry doubles that, up to 6 T. */
    private static final int DOUBLINGS_MAX = 2;

    /** 1.5 T. */
    private final long timeoutMin;
    /** The in-flight messages by timeout. */
    private final DeadlineQueue<Batch> retries = new DeadlineQueue<>();

    private final Crowd crowd;
    private boolean awaitsTurn;
    private boolean awaitsRound;
    private long lastBatch;

    /** Whether a message has timed out since the last reply. Its bytes may still wait on a slow link. */
    private boolean timedOut;

    private int count;
    private long bytes;
    /** The latest message that got a reply, or 0, and the time of that reply. */
    private long answered;

    private long answeredAt;
    /** The highest sequence number that the current target has answered, or 0. */
    private long answeredSequence;
    /** When the first message was sent to the current target, or {@link Deadline#NEVER}. */
    private long askedSince = Deadline.NEVER;
    /** The latencies of the last two replies, measured from the first copy. */
    private long took;

    private long tookBefore;

    SendWindow(long tNanos, Crowd crowd) {
        this.crowd = crowd;
        this.timeoutMin = 3 * tNanos / 2;
    }

    /** The number of commands in flight. */
    int size() {
        return count;
    }

    boolean isEmpty() {
        return retries.isEmpty();
    }

    /**
     * Whether unsent commands wait for those in flight, to be sent together (as in Nagle's algorithm, RFC 896). Those
     * are eventually answered or time out, so this needs no timer. With none in flight, they wait for the group's turn.
     */
    boolean holdsBack(CommandBacklog open) {
        awaitsRound = false;
        return !hasFullBatch(open) && (isEmpty() ? awaitsTurn(open) : crowd.isDense() && !isOldestWithheld(open));
    }

    private boolean hasFullBatch(CommandBacklog open) {
        return open.size() - count >= GATHERED_MAX || open.bytes() - bytes >= CommandTracker.BATCH_BYTES_MAX;
    }

    /** Whether commands that could be sent, from this one on, wait for the next of the node's {@link BatchRounds}. */
    boolean awaitsRound(PendingCommand first, CommandBacklog open, long now) {
        awaitsRound = first.session == 0 && !hasFullBatch(open) && crowd.awaitsRound(open.size() - count, now);
        return awaitsRound;
    }

    /** A leader that answers later commands may withhold this one for long, so waiting for it is futile. */
    private boolean isOldestWithheld(CommandBacklog open) {
        PendingCommand oldest = open.oldest();
        return oldest != null && oldest.timeouts > 0 && oldest.sequence < answeredSequence;
    }

    /** A retry neither waits nor counts, so that groups without a quorum do not keep taking the others' turns. */
    private boolean awaitsTurn(CommandBacklog open) {
        PendingCommand oldest = open.oldest();
        awaitsTurn = oldest != null && oldest.session == 0 && !crowd.admits(open.size());
        return awaitsTurn;
    }

    /** Whether unsent commands wait for those of other groups. */
    boolean isBehindOtherGroups() {
        return awaitsTurn || awaitsRound;
    }

    /** Whether commands of this size fit into the window. */
    boolean hasRoomFor(long size) {
        return isEmpty() || bytes + size <= (timedOut ? CommandTracker.BATCH_BYTES_MAX : BYTES_MAX);
    }

    /**
     * The reply timeout after the given number of timeouts. It backs off because each duplicate slows down a slow
     * leader further. It uses the lower of the last two latencies, because the higher may include a lost message.
     */
    long timeout(int timeouts) {
        long first = Math.max(timeoutMin, 2 * Math.min(took, tookBefore));
        return Math.min(first << Math.min(timeouts, DOUBLINGS_MAX), timeoutMin << DOUBLINGS_MAX);
    }

    void sent(Batch batch, List<PendingCommand> commands) {
        askedSince = Deadline.earlier(askedSince, batch.sentAt);
        for (PendingCommand command : commands) {
            command.batch = batch;
            bytes += command.command.size();
        }
        if (count == 0) {
            awaitsTurn = false;
            crowd.join();
        }
        count += commands.size();
        lastBatch = batch.number;
        crowd.sent(count, batch.sentAt);
        batch.commands = commands;
        batch.unanswered = commands.size();
        batch.retry = retries.set(batch.retryAt, batch.number, batch);
    }

    /** Records the latency of a command's outcome. Call before {@link #release(PendingCommand)}. */
    void answered(PendingCommand command, long now) {
        timedOut = false;
        answeredSequence = Math.max(answeredSequence, command.sequence);
        // Outcomes that arrive in one message count as one sample.
        if (now != answeredAt && Deadline.due(askedSince, command.firstSentAt)) {
            tookBefore = took;
            took = now - command.firstSentAt;
        }
        Batch batch = command.batch;
        if (batch != null && batch.number >= answered) {
            answered = batch.number;
            answeredAt = now;
        }
        if (batch != null && batch.unanswered == 1) {
            // Commands that the last batch has overtaken are lost or withheld, so no round should wait for them.
            crowd.answered(now - batch.sentAt, batch.number == lastBatch ? 0 : count - 1, now);
        }
    }

    /** Removes the command from the window, if it is in flight. */
    void release(PendingCommand command) {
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

    /** Empties the window when the target or the session changes, or the client closes. */
    void releaseAll() {
        askedSince = Deadline.NEVER;
        awaitsRound = false;
        took = 0;
        answeredSequence = 0;
        for (Batch first = retries.first(); first != null; first = retries.first()) {
            release(first);
        }
    }

    /**
     * Releases and returns the commands of all messages that timed out. Messages from the last answered one on get a
     * full timeout from that reply: they are probably still queued, and resending them would only add duplicates and
     * delay.
     */
    List<PendingCommand> overdue(long now) {
        List<PendingCommand> overdue = new ArrayList<>();
        for (Batch first = retries.first();
                first != null && Deadline.due(first.retryAt, now);
                first = retries.first()) {
            long turn = answeredAt + first.timeout;
            if (answered > 0 && first.number >= answered && !Deadline.due(turn, now)) {
                retries.cancel(first.retry);
                first.retryAt = turn;
                first.retry = retries.set(turn, first.number, first);
            } else {
                timedOut = true;
                overdue.addAll(release(first));
            }
        }
        return overdue;
    }

    private List<PendingCommand> release(Batch batch) {
        List<PendingCommand> unanswered = batch.commands.stream()
                .filter(command -> command.batch == batch)
                .toList();
        unanswered.forEach(this::release);
        return unanswered;
    }

    long retryAt() {
        return retries.at();
    }
}
