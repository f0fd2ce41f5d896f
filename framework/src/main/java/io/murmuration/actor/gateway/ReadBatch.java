package io.murmuration.actor.gateway;

import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.MachineActivity;
import io.murmuration.actor.dispatch.CompletionDispatcher;
import io.murmuration.core.apply.KeyLookup;
import io.murmuration.core.apply.Reader;
import io.murmuration.core.apply.entities.TableMemory;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** The reads that a Gateway hands to the Machine together. Runs on the Machine's thread. */
final class ReadBatch implements Reader {
    /** Results may contain the entities, so they are released after this many bytes of a table on disk. */
    private static final long PART_BYTES = 256 << 10;

    record Numbered(long number, PendingRead read) {}

    private final Queue<Numbered> reads;
    private final MachineActivity machine;
    private final CompletionDispatcher readers;
    private final GatewayPort gateway;
    private final GatewayMessage done;
    private @Nullable KeyLookup keys;

    ReadBatch(
            Queue<Numbered> reads,
            MachineActivity machine,
            CompletionDispatcher readers,
            GatewayPort gateway,
            GatewayMessage done) {
        this.reads = reads;
        this.machine = machine;
        this.readers = readers;
        this.gateway = gateway;
        this.done = done;
    }

    @Override
    public void offer(KeyLookup lookup) {
        keys = lookup;
    }

    @Override
    public void read(Object state, long applied) {
        MachineActivity.Kind interrupted = machine.begin(MachineActivity.Kind.READING);
        try {
            carryOut(state, applied);
        } finally {
            machine.begin(interrupted);
            readers.tell();
        }
        gateway.tell(done);
    }

    private void carryOut(Object state, long applied) {
        TableMemory memory = TableMemory.of(state);
        while (!reads.isEmpty()) {
            List<Long> part = new ArrayList<>();
            long usedMax = memory.usedBytes() + PART_BYTES;
            while (!reads.isEmpty() && memory.usedBytes() < usedMax) {
                Numbered next = reads.remove();
                next.read().carryOut(state, keys, applied, readers, gateway);
                part.add(next.number());
            }
            if (!reads.isEmpty()) {
                readers.tell();
                gateway.tell(new GatewayDriver.ReadsAnswered(part));
                memory.awaitTurn();
            }
        }
    }

    @Override
    public String toString() {
        return reads.size() + " reads";
    }
}
