package io.murmuration.core.apply.leader;

import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.Blueprint;
import io.murmuration.core.apply.HeapData;
import io.murmuration.core.apply.HeapQuota;
import io.murmuration.core.apply.Image;
import io.murmuration.core.apply.Machine;
import io.murmuration.core.apply.PreparedEntry;
import io.murmuration.core.apply.StateSize;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.apply.entities.TableMemory;
import io.murmuration.core.model.DryRun;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.table.TableFailed;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Passes the leader's next entries through a {@link SpeculativeState} before they are appended, and keeps that state in
 * step with the log. Not thread-safe.
 *
 * <p>Deciding after the commit would be unsafe. A new leader whose fold throws cannot know whether its predecessor, on
 * another release, has acknowledged the command; and a follower whose fold does not throw would serve reads of a
 * command that is then rejected.
 */
final class DryRuns {
    private static final long COPY_BYTES_MIN = 16 << 10;
    private static final long COPY_BYTES_MAX = 1 << 20;

    /** A dry run ends once its entries fill a message. */
    private static final long RESULT_BYTES_MAX = 128 << 10;

    final UnfinishedFolds unfinished = new UnfinishedFolds();

    private final Blueprint<?> blueprint;
    private final AppliedState<?> committed;
    private final SentCommands sent;
    private final Supplier<Set<String>> unavailable;
    private final RowTable.Guard guard;
    private final BiPredicate<String, String> declares;
    private final LeaderPort port;
    private final BiConsumer<Payload.EffectCompleted, Refusal> resultRefused;
    private HeapQuota room = HeapQuota.UNLIMITED;
    private @Nullable DryRun request;
    private @Nullable SpeculativeState copy;
    private boolean copying;

    /** The timestamp of the last entry that the copy has looked up and left in the queue, or null. */
    private @Nullable Long postponedMillis;

    /** Whether the last attempt to copy the state has failed, so that entries are logged unchecked. */
    private boolean uncopyable;

    /** Whether only a shortage of disk space justifies copying a large mutable state. */
    private boolean copiesForDisk;

    /** A copy whose application state an aborted fold may have modified. The rest of it is intact. */
    private @Nullable AppliedState<?> tainted;

    /** {@code resultRefused} learns of a completion that is not logged, so that its effect stays pending. */
    DryRuns(
            Blueprint<?> blueprint,
            AppliedState<?> committed,
            SentCommands sent,
            Supplier<Set<String>> unavailable,
            RowTable.Guard guard,
            BiPredicate<String, String> declares,
            LeaderPort port,
            BiConsumer<Payload.EffectCompleted, Refusal> resultRefused) {
        this.resultRefused = resultRefused;
        this.blueprint = blueprint;
        this.committed = committed;
        this.sent = sent;
        this.unavailable = unavailable;
        this.guard = guard;
        this.declares = declares;
        this.port = port;
    }

    /** Replaces any earlier request, which Log no longer waits for. */
    void requested(DryRun next) {
        request = next;
        if (!next.continues()) {
            dropCopy();
            tainted = null;
        }
    }

    void end() {
        request = null;
        tainted = null;
        dropCopy();
    }

    /** The log may depart from the dry runs, so entries that are not applied yet are read or folded again. */
    private void dropCopy() {
        copy = null;
        postponedMillis = null;
        uncopyable = false;
        committed.kept().clear();
    }

    void limitData(HeapQuota limit) {
        room = limit;
    }

    boolean isRequested() {
        return request != null;
    }

    boolean isCopying() {
        return copying;
    }

    void copied(DryRunCopy result) {
        copying = false;
        if (result.failure != null && committed.schema() != null) {
            // No command can be logged without its result, so another member must lead.
            throw result.failure instanceof TableFailed disk
                    ? disk
                    : new IllegalStateException(
                            "The leader of group " + blueprint.group()
                                    + " cannot copy its state. Check its entity store.",
                            result.failure);
        }
        AppliedState<?> state = result.state;
        uncopyable = request != null && state == null;
        if (request != null && state != null) {
            RowTable table = state.table();
            if (table != null) {
                state.replaceTable(table.guardedBy(guard.withRollbacks(this::rolledBack)));
            }
            state.evaluator().reportTo(committed.evaluator().monitor(), true);
            copy = new SpeculativeState(state, result.mutable, committed, sent, unavailable, room, unfinished, port);
        }
        if (result.failure != null) {
            port.report(
                    "commands are logged without a dry run (the state cannot be copied; make it immutable)",
                    result.failure);
        }
    }

    private void rolledBack(String warning) {
        if (copy != null) {
            copy.rolledBack(warning);
        }
    }

    /** The state after the last dry run, or else the applied one. */
    AppliedState<?> latest() {
        return copy == null ? committed : copy.state;
    }

    /**
     * Answers the request if possible. A new copy needs the whole log to be applied.
     *
     * @param keyBytesMax the size at which new idempotency keys are refused, or 0
     */
    void step(long keyBytesMax) {
        if (latest().managed().areRows() != committed.managed().areRows()) {
            dropCopy();
        }
        if (copy != null) {
            copy.state.trimTable();
            committed.distrustAs(copy.state);
            copy.state.distrustAs(committed);
        }
        answer(keyBytesMax);
        TableMemory.of(committed.state())
                .exceeds(TableMemory.Use.DRY_RUNS, committed.kept().excessBytes());
    }

    /** Applying the entries of earlier dry runs makes room, and that never waits for a dry run. */
    private boolean hasRoom() {
        return committed.kept().excessBytes() <= 0
                && TableMemory.of(committed.state()).admits(TableMemory.Use.DRY_RUNS);
    }

    private void answer(long keyBytesMax) {
        DryRun next = request;
        if (next == null || copying) {
            return;
        }
        if (copy != null && copy.state.applied().index() != next.previous()) {
            dropCopy();
        }
        if (committed.applied().index() > next.previous()) {
            // Log has given up on a request that waited. The disk may now be ahead of the copy's table.
            dropCopy();
        }
        if (copy != null && copy.needsFreshCopy()) {
            dropCopy();
        }
        if (postponedMillis != null && next.entries().get(0).timeMillis() < postponedMillis) {
            // The copy has expired keys and sessions that the replicas still have at this entry.
            dropCopy();
        }
        followDisk(next);
        if (copy != null || uncopyable) {
            if (!hasRoom()) {
                return;
            }
            request = null;
            port.dryRunEnded(
                    copy == null ? next.result(next.entries().size(), Map.of()) : run(next, copy, keyBytesMax));
        } else if (committed.applied().index() == next.previous()) {
            copying = true;
            port.copy(job());
        }
    }

    /** The limit of a copy changes when a shortage begins or ends. */
    private void followDisk(DryRun next) {
        boolean needed =
                next.disk().limitsGrowth() && !blueprint.machine().options().needsDryRun();
        if (needed != copiesForDisk && (needed ? uncopyable : copy != null && copy.mutable)) {
            dropCopy();
        }
        copiesForDisk = needed;
    }

    private Supplier<DryRunCopy> job() {
        ToLongFunction<Object> bytesMax = copyBytesMax();
        AppliedState<?> rest = tainted;
        tainted = null;
        if (rest != null
                && rest.applied().equals(committed.applied())
                && !committed.managed().areRows()) {
            Object original = committed.state();
            return () -> DryRunCopy.completing(original, blueprint.codec(), bytesMax, () -> rest);
        }
        Image<?> image = committed.image();
        return () -> DryRunCopy.of(blueprint, image, bytesMax);
    }

    /** Dry runs that only protect the heap must not fill it. A decoded state takes many times its encoded size. */
    private ToLongFunction<Object> copyBytesMax() {
        long usual = blueprint.machine().options().needsDryRun()
                ? Long.MAX_VALUE
                : Math.max(COPY_BYTES_MIN, Math.min(COPY_BYTES_MAX, room.share() / 128));
        HeapQuota heap = room;
        return copiesForDisk
                ? state -> heap.fits(StateSize.of(state).copyBytes()) ? Long.MAX_VALUE : usual
                : state -> usual;
    }

    private DryRun.Result run(DryRun next, SpeculativeState speculative, long keyBytesMax) {
        Payload first =
                next.mayPrepend() ? speculative.requiredBefore(next.entries().get(0)) : null;
        if (first != null) {
            return next.after(first);
        }
        Map<Long, Payload> replaced = new LinkedHashMap<>();
        speculative.disk.limit(next.disk());
        TableMemory memory = TableMemory.of(committed.state());
        long usedMax = memory.usedBytes() + Machine.SLICE_ROW_BYTES;
        long heapMax = HeapData.of(speculative.state) + Machine.SLICE_HEAP_BYTES;
        int count = 0;
        long resultBytes = 0;
        ReleaseGuard releases = new ReleaseGuard(speculative.state, next, declares);
        while (count < next.entries().size()
                && copy != null
                && resultBytes < RESULT_BYTES_MAX
                && memory.usedBytes() < usedMax
                && HeapData.of(speculative.state) < heapMax
                && (count == 0 || !committed.evaluator().monitor().isTurnOver())
                && (count == 0 || !speculative.needsFreshCopy())
                && (count == 0 || hasRoom())) {
            Entry queued = next.entries().get(count++);
            Entry entry = TimerHold.exempting(queued, speculative.state);
            SpeculativeState.Decision decision;
            try {
                releases.keepIndices();
                if (entry.payload() instanceof Payload.SchemaChanged asked) {
                    Payload logged = speculative.advanceSchema(entry, asked, releases);
                    replaced.put(entry.index(), logged);
                    resultBytes += logged.size();
                    if (count < next.entries().size()
                            && speculative.requiredBefore(next.entries().get(count)) != null) {
                        break;
                    }
                    continue;
                }
                decision = speculative.advance(entry, keyBytesMax, releases);
            } catch (ReleaseGuard.Postponed postponed) {
                postponedMillis = entry.timeMillis();
                dropIfModified(speculative);
                return count == 1 ? postponed.result : next.result(count - 1, replaced);
            }
            if (TimerHold.isParking(queued.payload())) {
                replaced.put(entry.index(), entry.payload());
            }
            Payload evaluated = speculative.takeEvaluated();
            if (evaluated != null) {
                replaced.put(entry.index(), evaluated);
                resultBytes += evaluated.size();
            } else if (decision != null && decision.outcome() == RefusalOutcome.STOPS) {
                dropCopy();
            } else if (decision != null) {
                replaced.put(entry.index(), decision.payload());
                report(decision);
                if (decision.refusal().cause() != FailureCause.KEYS_FULL) {
                    dropIfModified(speculative);
                }
            }
        }
        return next.result(count, replaced);
    }

    /** A discarded fold may have modified the copy. An empty state can also have become mutable since. */
    private void dropIfModified(SpeculativeState speculative) {
        if (speculative.mutable || !blueprint.codec().looksImmutable(speculative.state.state())) {
            dropCopy();
            tainted = speculative.state;
        }
    }

    private void report(SpeculativeState.Decision decision) {
        Refusal refusal = decision.refusal();
        PreparedEntry entry = decision.entry();
        RefusalLog.report(decision, port);
        if (decision.outcome() == RefusalOutcome.RETRIED
                && entry.payload() instanceof Payload.EffectCompleted completed) {
            resultRefused.accept(completed, refusal);
        }
    }
}
