package io.murmuration.actor.gateway;

import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.dispatch.CompletionDispatcher;
import io.murmuration.core.apply.ReadContext;
import io.murmuration.core.apply.entities.TableMemory;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The reads that a Gateway hands to the Machine together. Runs on the Machine's thread. */
final class ReadBatch implements Consumer<ReadContext> {
    /** Answers may be large, so they are handed to their callers after this many bytes. */
    private static final long PART_BYTES = 256 << 10;

    /** Smaller parts are not counted, which saves a lone read a second task. */
    private static final long COUNTED_BYTES_MIN = 8 << 10;

    record Numbered(long number, PendingRead read) {}

    private final Queue<Numbered> reads;
    private final ReadQueue queue;
    private final CompletionDispatcher readers;
    private final GatewayPort gateway;
    private final GatewayMessage done;
    private final AnswerWindow window;

    /** Set by the queue. */
    long queuedAt;

    ReadBatch(
            Queue<Numbered> reads,
            ReadQueue queue,
            CompletionDispatcher readers,
            GatewayPort gateway,
            GatewayMessage done,
            AnswerWindow window) {
        this.reads = reads;
        this.queue = queue;
        this.readers = readers;
        this.gateway = gateway;
        this.done = done;
        this.window = window;
    }

    @Override
    public void accept(ReadContext context) {
        queue.add(this, context);
    }

    /** The others have similar timeouts. */
    PendingRead first() {
        return reads.element().read();
    }

    int size() {
        return reads.size();
    }

    /** Refuses the reads that fail a test, and returns whether any remain. If none does, the batch is done. */
    boolean retain(Predicate<PendingRead> test) {
        List<Long> refused = new ArrayList<>(0);
        for (int left = reads.size(); left > 0; left--) {
            Numbered next = reads.remove();
            if (test.test(next.read())) {
                reads.add(next);
            } else {
                refuse(next.read());
                refused.add(next.number());
            }
        }
        if (!refused.isEmpty()) {
            readers.tell();
            gateway.tell(new GatewayDriver.ReadsAnswered(refused));
        }
        if (reads.isEmpty()) {
            gateway.tell(done);
        }
        return !reads.isEmpty();
    }

    private void refuse(PendingRead read) {
        Supplier<RuntimeException> refusal = queue.refusal(read);
        readers.decided(read.outcome(), caller -> caller.fail(refusal.get()));
    }

    /** Returns false if the rest must wait. The queue is then resumed later. */
    boolean run(ReadContext context) {
        try {
            if (!carryOut(context)) {
                return false;
            }
        } finally {
            readers.tell();
        }
        gateway.tell(done);
        return true;
    }

    private boolean carryOut(ReadContext context) {
        TableMemory memory = TableMemory.of(context.state());
        while (!reads.isEmpty()) {
            if (queue.isTurnOver()) {
                queue.resume();
                return false;
            }
            if (!window.admits(queue::resume)) {
                return false;
            }
            List<Long> part = new ArrayList<>();
            long usedBefore = memory.usedBytes();
            long allocatedBefore = gateway.allocatedBytes();
            long bytes = 0;
            while (!reads.isEmpty() && bytes < PART_BYTES && !queue.isTurnOver()) {
                Numbered next = reads.remove();
                if (!next.read().outcome().isSettled()) {
                    next.read().carryOut(context, readers, gateway);
                    queue.served(next.read(), queuedAt);
                }
                part.add(next.number());
                // An answer has no size until it is encoded, but it cannot hold more than its query has allocated.
                bytes = Math.max(memory.usedBytes() - usedBefore, gateway.allocatedBytes() - allocatedBefore);
            }
            if (bytes >= COUNTED_BYTES_MIN) {
                readers.run(window.hold(bytes));
            }
            if (!reads.isEmpty()) {
                readers.tell();
                gateway.tell(new GatewayDriver.ReadsAnswered(part));
                memory.awaitTurn();
            }
        }
        return true;
    }

    @Override
    public String toString() {
        return reads.size() + " reads";
    }
}
