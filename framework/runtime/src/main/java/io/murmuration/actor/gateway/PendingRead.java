package io.murmuration.actor.gateway;

import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.MachineActivity;
import io.murmuration.actor.MachineActivity.Kind;
import io.murmuration.actor.MachineActivity.Sample;
import io.murmuration.actor.dispatch.CompletionDispatcher;
import io.murmuration.actor.dispatch.PendingResult;
import io.murmuration.core.apply.ReadContext;
import io.murmuration.core.model.table.TableFailed;
import java.util.Comparator;
import java.util.Locale;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Tracks a read that a Gateway has not answered yet, to explain a delay. Not thread-safe; owned by that Gateway. */
final class PendingRead {
    private final GatewayMessage.Read read;
    private final boolean remote;

    /** Set on the Machine's thread. */
    private volatile boolean running;

    /** The Machine's activity when it received the read; null until the leader has confirmed the read. */
    private @Nullable Sample handedOver;

    private long index;

    /** Sends the reason for a delay to the client node; null for a local caller, and once it has been sent. */
    private @Nullable Consumer<String> remoteCaller;

    /** Tells the client node that the function is running; null for a local caller. */
    private final @Nullable Runnable runningReport;

    PendingRead(GatewayMessage.Read read, @Nullable Consumer<String> remoteCaller) {
        this(read, remoteCaller, null);
    }

    PendingRead(GatewayMessage.Read read, @Nullable Consumer<String> remoteCaller, @Nullable Runnable runningReport) {
        this.runningReport = runningReport;
        this.read = read;
        this.remote = remoteCaller != null;
        this.remoteCaller = remoteCaller;
    }

    PendingResult outcome() {
        return read.outcome();
    }

    GatewayMessage.Read request() {
        return read;
    }

    boolean isRemote() {
        return remote;
    }

    long timeout() {
        return read.deadline() - read.askedAt();
    }

    boolean isOverdue(long now) {
        return now - read.deadline() >= 0;
    }

    /** Records that the Machine will run the read once it has applied this index. */
    void handOver(long requiredIndex, Sample activity) {
        index = requiredIndex;
        handedOver = activity;
    }

    /** Runs the read on the Machine's thread, unless it is cancelled. If the function throws, only its caller fails. */
    void carryOut(ReadContext context, CompletionDispatcher completions, GatewayPort port) {
        if (outcome().isAbandoned()) {
            completions.decided(outcome(), caller -> caller.fail(new CancellationException()));
            return;
        }
        running = true;
        try {
            Object value = read.query().answer(context);
            completions.decided(outcome(), caller -> caller.complete(value));
        } catch (Throwable failure) {
            port.readThrew(failure);
            if (failure instanceof TableFailed disk) {
                throw disk; // the replica stops, and the read is repeated like any other that it has not answered
            }
            completions.decided(outcome(), caller -> caller.fail(failure));
        }
    }

    /** Tells a remote caller if the function is running. */
    void reportRunning() {
        if (runningReport != null && running && !outcome().isSettled()) {
            runningReport.run();
        }
    }

    /**
     * Sends a remote caller the reason for the delay once half of its timeout has passed. A message sent at the
     * deadline would arrive after the caller has given up.
     *
     * @param queueMoves whether other reads are being served. The caller would send a query that only waits for those
     *     to another node, and both would run it
     * @return whether a report may still be due later
     */
    boolean reportDelay(String group, MachineActivity activity, boolean leads, boolean queueMoves, long now) {
        Consumer<String> caller = remoteCaller;
        if (caller == null) {
            return false;
        }
        if (handedOver == null
                || now - read.askedAt() < read.deadline() - now
                || (queueMoves && activity.sample().applied >= index)) {
            return true;
        }
        remoteCaller = null;
        caller.accept(whyLate(group, activity, leads, ""));
        return false;
    }

    /**
     * Returns a message that names the main cause of the delay.
     *
     * @param activity the activity of the current Machine actor
     * @param unconfirmed the message for a read that no leader has confirmed
     */
    String whyLate(String group, MachineActivity activity, boolean leads, String unconfirmed) {
        Sample now = activity.sample();
        long waited = now.takenAt - read.askedAt();
        Sample then = handedOver;
        if (then == null) {
            return unconfirmed + stall(activity, waited);
        }
        Kind longest = Stream.of(Kind.values())
                .max(Comparator.comparingLong(kind -> now.nanosSince(then, kind)))
                .orElseThrow();
        long spent = now.nanosSince(then, longest);
        long confirming = read.local() ? 0 : then.takenAt - read.askedAt();
        String cause = confirming > spent
                ? format(
                        "the leader took %,d ms to confirm it. Retry; if this recurs, check the network and the"
                                + " replica's status for elections.",
                        millis(confirming))
                : cause(longest, millis(spent), now, leads);
        return format("A read of group %s was not answered within %,d ms: %s", group, millis(waited), cause);
    }

    private String cause(Kind kind, long millis, Sample now, boolean leads) {
        return switch (kind) {
            case READING ->
                running
                        ? format(
                                "its own function is still running, and read functions and queries have occupied the"
                                        + " state machine for %,d ms. Make them faster, or allow more time.",
                                millis)
                        : format(
                                "it waited %,d ms behind other read functions or queries on this node, which run"
                                        + " one at a time. Move slow work out of them, or read on another node.",
                                millis);
            case FOLDING ->
                format(
                        "it waited %,d ms while this node folded earlier commands. Make slow folds faster, send fewer"
                                + " commands, or allow more time.",
                        millis);
            case WATCHING ->
                format(
                        "it waited %,d ms while this node decoded commands for watchers. Make their deserialization"
                                + " faster, or read on another node.",
                        millis);
            case WITHOUT_STATE ->
                "this node has no state yet and waits for a snapshot from another member. Read on"
                        + " another node, or retry later.";
            case PAUSED ->
                now.applied >= index
                        ? noThread(millis)
                        : format(
                                "folding was paused for %,d ms to snapshot, hash or copy the state, and the read"
                                        + " needs index %,d. Retry. An immutable state avoids most pauses.",
                                millis, index);
            case IDLE ->
                leads || now.received >= index
                        ? noThread(millis)
                        : format(
                                "this node has applied index %,d and the read needs index %,d; it lags behind the"
                                        + " leader. Retry, or read on another node.",
                                now.applied, index);
        };
    }

    private static String noThread(long millis) {
        return format(
                "it waited %,d ms for a thread on this node. Check the node for CPU load, GC pauses and application"
                        + " code that blocks.",
                millis);
    }

    /** A leader whose Machine is stuck gives up leadership, which may be why there is none. */
    private static String stall(MachineActivity activity, long waitedNanos) {
        long reading = activity.ongoingNanos(Kind.READING);
        long stuck = Math.max(reading, activity.ongoingNanos(Kind.FOLDING));
        return stuck <= waitedNanos / 2
                ? ""
                : format(
                        " This node's state machine has been running %s for %,d ms.",
                        reading > 0 ? "read functions or queries" : "folds", millis(stuck));
    }

    @SuppressWarnings("AnnotateFormatMethod") // the annotation would be a dependency
    private static String format(String pattern, Object... values) {
        return String.format(Locale.ROOT, pattern, values);
    }

    private static long millis(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos);
    }
}
