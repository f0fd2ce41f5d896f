package io.murmuration.actor.gateway;

import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.MachineActivity;
import io.murmuration.actor.dispatch.CompletionDispatcher;
import io.murmuration.core.apply.ReadContext;
import io.murmuration.core.apply.entities.TableMemory;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;

/** The reads that a Gateway hands to the Machine together. Runs on the Machine's thread. */
final class ReadBatch implements Consumer<ReadContext> {
    /** Answers may be large, so they are handed to their callers after this many bytes. */
    private static final long PART_BYTES = 256 << 10;

    /** Smaller parts are not counted, which saves a lone read a second task. */
    private static final long COUNTED_BYTES_MIN = 8 << 10;

    record Numbered(long number, PendingRead read) {}

    private final Queue<Numbered> reads;
    private final MachineActivity machine;
    private final CompletionDispatcher readers;
    private final GatewayPort gateway;
    private final GatewayMessage done;
    private final AnswerWindow window;

    /** Hands the rest of the batch to the Machine again. */
    private final Consumer<ReadBatch> resume;

    ReadBatch(
            Queue<Numbered> reads,
            MachineActivity machine,
            CompletionDispatcher readers,
            GatewayPort gateway,
            GatewayMessage done,
            AnswerWindow window,
            Consumer<ReadBatch> resume) {
        this.reads = reads;
        this.machine = machine;
        this.readers = readers;
        this.gateway = gateway;
        this.done = done;
        this.window = window;
        this.resume = resume;
    }

    @Override
    public void accept(ReadContext context) {
        MachineActivity.Kind interrupted = machine.begin(MachineActivity.Kind.READING);
        try {
            if (!carryOut(context)) {
                return;
            }
        } finally {
            machine.begin(interrupted);
            readers.tell();
        }
        gateway.tell(done);
    }

    /** Returns false if the rest must wait. */
    private boolean carryOut(ReadContext context) {
        TableMemory memory = TableMemory.of(context.state());
        while (!reads.isEmpty()) {
            if (!window.admits(() -> resume.accept(this))) {
                return false;
            }
            List<Long> part = new ArrayList<>();
            long usedBefore = memory.usedBytes();
            long allocatedBefore = gateway.allocatedBytes();
            long bytes = 0;
            while (!reads.isEmpty() && bytes < PART_BYTES) {
                Numbered next = reads.remove();
                next.read().carryOut(context, readers, gateway);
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
