package io.murmuration.actor.gateway;

import io.murmuration.NotAppliedException;
import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.LogMessage;
import io.murmuration.actor.metrics.ArchiveReports;
import io.murmuration.actor.metrics.GroupRecorder;
import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.ReadContext;
import io.murmuration.core.log.ArchiveReads;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.data.archive.ArchiveSource.Batch;
import io.murmuration.data.archive.ArchiveSource.Pins;
import io.murmuration.data.archive.ArchiveSource.Position;
import io.murmuration.data.archive.ArchiveSource.Readiness;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;

/** What one replica offers to an archiver. The admin API and the simulator both call it. Thread-safe. */
public final class GatewayArchive {
    private record Applied(EntryId last, Readiness readiness) {}

    private final String group;
    private final RequestSubmitter submitter;
    private final GroupRecorder recorder;

    GatewayArchive(String group, RequestSubmitter submitter, GroupRecorder recorder) {
        this.group = group;
        this.submitter = submitter;
        this.recorder = recorder;
    }

    /** Finds an entry that is not before any that was committed at the call. This wakes a quiescent group. */
    public CompletionStage<Position> position(Duration timeout) {
        CompletionStage<Applied> read = submitter.call(
                timeout,
                call -> new GatewayMessage.Read(
                        GatewayArchive::applied, false, call.askedAt(), call.deadline(), call.outcome()));
        return read.thenCompose(applied -> askLog(applied.last().index(), 0, false, timeout)
                .thenApply(log ->
                        Position.of(log.groupId(), applied.last(), log.slice().lineage(), applied.readiness())));
    }

    private static Applied applied(ReadContext context) {
        AppliedState<?> state = context.replica();
        Readiness readiness;
        if (state.logsResults()) {
            readiness = Readiness.READY;
        } else if (state.schema() == null) {
            readiness = Readiness.PLAIN_STATE;
        } else {
            readiness = state.members().featureLevel() < FeatureLevel.FLOOR ? Readiness.LOW_LEVEL : Readiness.NO_SCHEMA;
        }
        return new Applied(state.applied(), readiness);
    }

    /** Reads committed entries after an index. This needs no leader. */
    public CompletionStage<Batch> read(long after, boolean large, Duration timeout) {
        return askLog(after, ArchiveReads.SLICE_BYTES, large, timeout).thenApply(log -> {
            if (log.slice().failure() != null) {
                throw new NotAppliedException.Closed("This node cannot read the log of group " + group + " after index "
                        + after + " (" + log.slice().failure() + "). If that lasts, check its disk.");
            }
            return Batch.of(log.groupId(), log.slice());
        });
    }

    /** Renews this group's pin if it is among these, and records the restorable time for the metric. */
    public void pin(Pins pins) {
        Long index = pins.indices().get(group);
        if (index != null) {
            recorder.archiveReaches(new ArchiveReports.Report(pins.archiver(), pins.restorableMillis(), pins.age()));
            submitter
                    .port()
                    .tell(new LogMessage.PinForArchive(
                            pins.archiver(), index, pins.interval().toNanos()));
        }
    }

    /** Completes on the callers' executor, so that the Log does not encode the entries. */
    private CompletionStage<LogMessage.ArchiveSlice> askLog(long after, int bytesMax, boolean large, Duration timeout) {
        CompletableFuture<LogMessage.ArchiveSlice> answer = new CompletableFuture<>();
        submitter.port().tell(new LogMessage.ReadForArchive(after, bytesMax, large, answer));
        Future<?> timer = submitter
                .port()
                .schedule(
                        () -> answer.completeExceptionally(new NotAppliedException.Closed("The replica of group "
                                + group + " has not read its log within " + timeout.toMillis()
                                + " ms. Run murmuration explain on this node.")),
                        timeout.toNanos());
        return answer.whenCompleteAsync((slice, failure) -> timer.cancel(false), submitter.callers());
    }
}
