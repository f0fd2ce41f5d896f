package io.murmuration.actor.gateway;

import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.MachineActivity;
import io.murmuration.actor.dispatch.CompletionDispatcher;
import io.murmuration.core.apply.KeyLookup;
import io.murmuration.core.apply.Reader;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The reads that a Gateway hands to the Machine together. Runs on the Machine's thread. */
final class ReadBatch implements Reader {
    private final List<PendingRead> reads;
    private final MachineActivity machine;
    private final CompletionDispatcher readers;
    private final GatewayPort gateway;
    private final GatewayMessage done;
    private @Nullable KeyLookup keys;

    ReadBatch(
            List<PendingRead> reads,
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
            reads.forEach(read -> read.carryOut(state, keys, applied, readers, gateway));
        } finally {
            machine.begin(interrupted);
            readers.tell();
        }
        gateway.tell(done);
    }

    @Override
    public String toString() {
        return reads.size() + " reads";
    }
}
