package io.murmuration.core.model.time;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/** A connection in virtual time that delivers in order, with limited bandwidth towards the node that catches up. */
public final class SlowLink {
    public static final long MILLI = 1_000_000;
    private static final int HEADER_BYTES = 100;

    private record Step(long at, long order, Runnable action) {}

    /** When the node that catches up handles a message that has reached it. */
    public enum Receiver {
        PROMPT,
        /** After 450 ms. */
        SLOW,
        /** After 300 to 600 ms. */
        ERRATIC,
        /** It runs for a moment every 450 ms. */
        PAUSING
    }

    private final SplittableRandom random = new SplittableRandom(1);
    private final PriorityQueue<Step> steps =
            new PriorityQueue<>(Comparator.comparingLong(Step::at).thenComparingLong(Step::order));
    private final long roundTrip;
    private long order;
    private long freeAt;
    private long payloads;
    private long handledAt;

    public Receiver receiver = Receiver.PROMPT;
    public long bytesPerSecond;
    public long now;
    /** All bytes, with headers. */
    public long carried;
    /** The longest time that a heartbeat would have waited. */
    public long longestQueue;
    /** Every such message with a payload is lost. */
    public int losesEvery = Integer.MAX_VALUE;

    public SlowLink(long bytesPerSecond, long roundTripMillis) {
        this.bytesPerSecond = bytesPerSecond;
        this.roundTrip = roundTripMillis * MILLI;
    }

    public long nanosFor(long bytes) {
        return bytes * 1_000 * MILLI / bytesPerSecond;
    }

    public void send(long payloadBytes, Runnable delivery) {
        carried += HEADER_BYTES + payloadBytes;
        freeAt = Math.max(now, freeAt) + nanosFor(HEADER_BYTES + payloadBytes);
        longestQueue = Math.max(longestQueue, freeAt - now);
        if (payloadBytes == 0 || ++payloads % losesEvery != 0) {
            long arrival = freeAt + roundTrip / 2;
            handledAt = Math.max(handledAt, arrival + delayAt(arrival));
            after(handledAt - now, delivery);
        }
    }

    private long delayAt(long arrival) {
        return switch (receiver) {
            case PROMPT -> 0;
            case SLOW -> 450 * MILLI;
            case ERRATIC -> random.nextLong(300 * MILLI, 600 * MILLI);
            case PAUSING -> Math.floorMod(-arrival, 450 * MILLI);
        };
    }

    public void sendBack(Runnable delivery) {
        after(roundTrip / 2, delivery);
    }

    public void after(long nanos, Runnable action) {
        steps.add(new Step(now + nanos, order++, action));
    }

    /** Runs an action at each tick of a node's timers. */
    public void onTick(Runnable action) {
        after(20 * MILLI, () -> {
            action.run();
            onTick(action);
        });
    }

    public void runUntil(BooleanSupplier done) {
        while (!done.getAsBoolean()) {
            Step step = steps.remove();
            now = step.at();
            if (now > 600_000 * MILLI) {
                throw new AssertionError("Not done after ten minutes and " + carried + " bytes.");
            }
            step.action().run();
        }
    }
}
