package io.murmuration.testkit.sim.node;

import io.murmuration.Backup;
import io.murmuration.Explanation;
import io.murmuration.GroupChange;
import io.murmuration.Indexed;
import io.murmuration.MembersView;
import io.murmuration.PendingWork;
import io.murmuration.Replica;
import io.murmuration.ReplicaAdmin;
import io.murmuration.StateComparison;
import io.murmuration.Status;
import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.actor.StatusReplies;
import io.murmuration.actor.status.Explainer;
import io.murmuration.machine.Changed;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;

/** A simulated node's {@link Replica}, without streams and most admin requests. Not thread-safe. */
@SuppressWarnings("deprecation") // Replica still declares the methods of ReplicaAdmin
final class SimGroupReplica extends SimGroupClient implements Replica<Object>, ReplicaAdmin {
    SimGroupReplica(SimNode node, SimApiGateway gateway) {
        super(node, gateway, List::of);
    }

    @Override
    public <T> CompletionStage<T> read(Function<? super Object, ? extends T> query) {
        return this.<T>readIndexed(query, TIMEOUT).thenApply(Indexed::value);
    }

    @Override
    public <T> CompletionStage<Indexed<T>> readIndexed(Function<? super Object, ? extends T> query, Duration timeout) {
        return read(query, false, timeout);
    }

    @Override
    public <T> CompletionStage<Indexed<T>> readLocal(Function<? super Object, ? extends T> query) {
        return read(query, true, TIMEOUT);
    }

    private <T> CompletionStage<Indexed<T>> read(
            Function<? super Object, ? extends T> query, boolean local, Duration timeout) {
        return gateway.submit(
                new SimApiGateway.Read(read -> new Indexed<>(read.index(), query.apply(read.value())), local, null),
                timeout);
    }

    @Override
    public void requestSnapshot() {
        node.post(ActorKind.GATEWAY, ActorKind.SNAPSHOTS, new SnapshotsMessage.Requested());
    }

    @Override
    public CompletionStage<MembersView> transferLeadership(String target) {
        return transferLeadership(target, TIMEOUT);
    }

    @Override
    public boolean isLeader() {
        return gateway.leads();
    }

    @Override
    public CompletionStage<Status> status() {
        return replies().thenApply(StatusReplies::status);
    }

    @Override
    public CompletionStage<Explanation> explain() {
        return replies().thenApply(Explainer::explain);
    }

    /** The replies are a moment old when they arrive. */
    private CompletionStage<StatusReplies> replies() {
        return CompletableFuture.supplyAsync(gateway::status, node::complete)
                .thenApplyAsync(replies -> replies, node::complete);
    }

    @Override
    public Source<Changed, NotUsed> watch() {
        throw notSimulated();
    }

    @Override
    public Source<Changed, NotUsed> watch(long fromIndex) {
        throw notSimulated();
    }

    @Override
    public Source<Indexed<Object>, NotUsed> watchStates() {
        throw notSimulated();
    }

    @Override
    public Source<GroupChange, NotUsed> watchGroup() {
        throw notSimulated();
    }

    @Override
    public void reseed() {
        gateway.toGroup(new GroupMessage.Reseed());
    }

    @Override
    public ReplicaAdmin admin() {
        return this;
    }

    @Override
    public CompletionStage<Long> snapshot(Duration timeout) {
        throw notSimulated();
    }

    @Override
    public CompletionStage<Backup> backup(Duration timeout) {
        throw notSimulated();
    }

    @Override
    public void backupStored(Instant taken) {
        throw notSimulated();
    }

    @Override
    public CompletionStage<StateComparison> verify(Duration timeout) {
        throw notSimulated();
    }

    @Override
    public PendingWork pendingWork() {
        throw notSimulated();
    }

    @Override
    public CompletionStage<Void> deleteGroup(Duration timeout) {
        throw notSimulated();
    }

    private static UnsupportedOperationException notSimulated() {
        return new UnsupportedOperationException("A simulated replica does not support this call.");
    }
}
