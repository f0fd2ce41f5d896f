package io.murmuration.benchmarks.peers.ratis;

import io.murmuration.benchmarks.peers.CounterStore;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.MD5FileUtil;
import org.jspecify.annotations.Nullable;

/** The counters as a Ratis state machine. Thread-safe. */
final class CounterMachine extends BaseStateMachine {
    private final SimpleStateMachineStorage storage = new SimpleStateMachineStorage();
    private final CounterStore store = new CounterStore();
    /** Cached, because the storage would list its directory on every append until there is a snapshot. */
    private volatile @Nullable SingleFileSnapshotInfo latest;

    @Override
    public void initialize(RaftServer server, RaftGroupId group, RaftStorage raftStorage) throws IOException {
        super.initialize(server, group, raftStorage);
        storage.init(raftStorage);
        reinitialize();
    }

    @Override
    public void reinitialize() throws IOException {
        SingleFileSnapshotInfo snapshot = storage.loadLatestSnapshot();
        latest = snapshot;
        if (snapshot != null) {
            Path file = snapshot.getFile().getPath();
            store.load(file);
            updateLastAppliedTermIndex(SimpleStateMachineStorage.getTermIndexFromSnapshotFile(file.toFile()));
        }
    }

    @Override
    public SimpleStateMachineStorage getStateMachineStorage() {
        return storage;
    }

    @Override
    public @Nullable SnapshotInfo getLatestSnapshot() {
        return latest;
    }

    @Override
    public long takeSnapshot() throws IOException {
        TermIndex applied;
        File file;
        synchronized (store) {
            applied = getLastAppliedTermIndex();
            file = storage.getSnapshotFile(applied.getTerm(), applied.getIndex());
            store.save(file.toPath());
        }
        FileInfo info = new FileInfo(file.toPath(), MD5FileUtil.computeAndSaveMd5ForFile(file));
        latest = storage.updateLatestSnapshot(new SingleFileSnapshotInfo(info, applied));
        return applied.getIndex();
    }

    @Override
    public CompletableFuture<Message> query(Message request) {
        return reply(store.get(request.getContent().asReadOnlyByteBuffer().getLong()));
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        LogEntryProto entry = transaction.getLogEntry();
        long value;
        synchronized (store) {
            value = store.apply(entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer());
            updateLastAppliedTermIndex(TermIndex.valueOf(entry));
        }
        return reply(value);
    }

    private static CompletableFuture<Message> reply(long value) {
        return CompletableFuture.completedFuture(RatisAdapter.message(CounterStore.encode(value)));
    }
}
