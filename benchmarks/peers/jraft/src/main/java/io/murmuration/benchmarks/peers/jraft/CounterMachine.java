package io.murmuration.benchmarks.peers.jraft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import io.murmuration.benchmarks.peers.CounterStore;
import io.murmuration.benchmarks.peers.jraft.RawSerializer.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The counters as a JRaft state machine, and the handler of their requests. Thread-safe. */
final class CounterMachine extends StateMachineAdapter implements RpcProcessor<Bytes> {
    private static final String SNAPSHOT_FILE = "data";
    private static final Bytes FAILED = new Bytes(new byte[0]);

    private final CounterStore store = new CounterStore();
    private volatile @Nullable Node node;

    /** Requests fail until this is called. */
    void serveOn(Node started) {
        node = started;
    }

    @Override
    public String interest() {
        return Bytes.class.getName();
    }

    @Override
    public void handleRequest(RpcContext context, Bytes request) {
        Node started = node;
        if (started != null && request.data().length == Long.BYTES) {
            long key = CounterStore.decode(request.data());
            started.readIndex(new byte[0], new ReadIndexClosure() {
                @Override
                public void run(Status status, long index, byte[] requestContext) {
                    context.sendResponse(status.isOk() ? new Bytes(CounterStore.encode(store.get(key))) : FAILED);
                }
            });
        } else if (started != null && started.isLeader()) {
            started.apply(new Task(ByteBuffer.wrap(request.data()), new PendingCommand(context)));
        } else {
            context.sendResponse(FAILED);
        }
    }

    @Override
    public void onApply(Iterator entries) {
        for (; entries.hasNext(); entries.next()) {
            long value = store.apply(entries.getData());
            if (entries.done() instanceof PendingCommand command) {
                command.context().sendResponse(new Bytes(CounterStore.encode(value)));
            }
        }
    }

    @Override
    public void onSnapshotSave(SnapshotWriter writer, Closure done) {
        try {
            store.save(Path.of(writer.getPath(), SNAPSHOT_FILE));
            writer.addFile(SNAPSHOT_FILE);
            done.run(Status.OK());
        } catch (IOException e) {
            done.run(new Status(-1, e.toString()));
        }
    }

    @Override
    public boolean onSnapshotLoad(SnapshotReader reader) {
        try {
            store.load(Path.of(reader.getPath(), SNAPSHOT_FILE));
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** JRaft runs this only if the command fails. Otherwise {@link #onApply} replies. */
    private record PendingCommand(RpcContext context) implements Closure {
        @Override
        public void run(Status status) {
            context.sendResponse(FAILED);
        }
    }
}
