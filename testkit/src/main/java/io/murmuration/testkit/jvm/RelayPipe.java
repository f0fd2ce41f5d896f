package io.murmuration.testkit.jvm;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * One direction of a relayed connection. Data, the end of the stream and a reset all obey the route's faults and keep
 * their order. A full pipe stops reading, which blocks the sender. Not thread-safe.
 */
final class RelayPipe {
    /** The most bytes that wait for a blocked or slow receiver, apart from the kernel's buffers. */
    private static final int HELD_MAX = 256 << 10;

    /** The most bytes in flight under a delay. Like a TCP window, it allows 160 MiB/s at 100 ms. */
    private static final int DELAYED_MAX = 16 << 20;

    /** Counted for each chunk, so that the limits also hold for tiny ones. */
    private static final int CHUNK_OVERHEAD = 96;

    /** What one read returned. No bytes stand for the end of the stream. */
    private record Chunk(long readAt, ByteBuffer bytes) {}

    private final SocketChannel source;
    private final SocketChannel sink;
    private final RelayRoute route;
    private final Queue<Chunk> chunks = new ArrayDeque<>();
    private int queued;
    private int limit = HELD_MAX;

    private boolean sourceEnded;
    private boolean sourceFailed;
    private long failedAt;
    private boolean resetDue;

    private boolean sinkFull;
    private boolean broken;
    private boolean finished;

    /** On a slow link, how many bytes may be written, and from when. */
    private int credit;

    private long creditAt;

    RelayPipe(SocketChannel source, SocketChannel sink, RelayRoute route) {
        this.source = source;
        this.sink = sink;
        this.route = route;
    }

    /** Reads once, and returns whether there was data. */
    boolean read(ByteBuffer scratch) {
        try {
            int count = source.read(scratch.clear());
            if (count != 0) {
                sourceEnded = count < 0;
                ByteBuffer bytes = ByteBuffer.allocate(scratch.position()).put(scratch.flip());
                chunks.add(new Chunk(System.nanoTime(), bytes.flip()));
                queued += bytes.capacity() + CHUNK_OVERHEAD;
            }
            return count > 0;
        } catch (IOException reset) {
            fail();
            return false;
        }
    }

    /** The source has refused a write. Takes its last words, and queues a reset after them. */
    void sourceFailed(ByteBuffer scratch) {
        boolean more = true;
        while (more && sourceInterest() != 0) {
            more = read(scratch);
        }
        fail();
    }

    private void fail() {
        if (!sourceFailed) {
            sourceEnded = true;
            sourceFailed = true;
            failedAt = System.nanoTime();
        }
    }

    /** Writes what is due, and returns the nanoseconds until more is. */
    long deliver(NetworkRules rules, long now) {
        if (chunks.isEmpty() && !sourceFailed) {
            return Long.MAX_VALUE;
        }
        sinkFull = false;
        boolean blocked = route.isBlocked(rules);
        long delay = route.delayNanos(rules);
        limit = blocked || delay == 0 ? HELD_MAX : DELAYED_MAX;
        if (blocked) {
            return Long.MAX_VALUE;
        }
        long sentBefore = now - delay;
        Bandwidth bandwidth = route.bandwidth(rules);
        while (!sinkFull && !chunks.isEmpty()) {
            long early = chunks.element().readAt() - sentBefore;
            if (early > 0) {
                return early;
            }
            ByteBuffer bytes = chunks.element().bytes();
            if (bandwidth != null && credit == 0) {
                credit = bandwidth.turn(queued - chunks.size() * CHUNK_OVERHEAD - bytes.position());
                creditAt = bandwidth.transmit(credit, now);
            }
            if (bandwidth != null && credit > 0 && creditAt - now > 0) {
                return creditAt - now;
            }
            write(bytes.limit(
                    bandwidth == null ? bytes.capacity() : Math.min(bytes.capacity(), bytes.position() + credit)));
        }
        // As in TCP, a reset does not wait for a receiver that has stopped reading.
        resetDue = sourceFailed && failedAt - sentBefore <= 0;
        return Long.MAX_VALUE;
    }

    private void write(ByteBuffer bytes) {
        try {
            if (bytes.capacity() == 0) {
                sink.shutdownOutput();
                finished = true;
            } else {
                credit = Math.max(0, credit - sink.write(bytes));
            }
            sinkFull = bytes.hasRemaining();
            if (bytes.position() == bytes.capacity()) {
                chunks.remove();
                queued -= bytes.capacity() + CHUNK_OVERHEAD;
            }
        } catch (IOException gone) {
            broken = true;
            sourceEnded = true;
            chunks.clear();
        }
    }

    int sourceInterest() {
        return sourceEnded || queued >= limit ? 0 : SelectionKey.OP_READ;
    }

    int sinkInterest() {
        return sinkFull ? SelectionKey.OP_WRITE : 0;
    }

    /** Whether the sink has refused a write. */
    boolean isBroken() {
        return broken;
    }

    /** Whether the end of the stream has been delivered. */
    boolean isFinished() {
        return finished;
    }

    /** Whether the source's reset has arrived at the sink. */
    boolean isResetDue() {
        return resetDue;
    }
}
