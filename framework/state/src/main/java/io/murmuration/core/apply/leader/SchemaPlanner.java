package io.murmuration.core.apply.leader;

import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.HeapQuota;
import io.murmuration.core.apply.SchemaEntries;
import io.murmuration.core.apply.schema.ReplicaSchema;
import io.murmuration.core.model.MachineRpc.SchemaReport;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.text.Remedy;
import io.murmuration.core.model.time.Deadline;
import io.murmuration.machine.internal.IndexSpec;
import io.murmuration.machine.internal.IndexStates;
import io.murmuration.machine.internal.IndexStates.Stale;
import io.murmuration.machine.internal.SchemaChange;
import io.murmuration.machine.internal.SchemaChange.Step;
import io.murmuration.machine.internal.StoredRelations;
import io.murmuration.machine.spi.EntityRefused;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the leader's next {@link SchemaChange}, one at a time, so that commands run in between. All builds and
 * deletions take turns. It lasts for one term. Not thread-safe.
 */
final class SchemaPlanner {
    /** How long a build waits for a silent member, which needs another build if it returns without the index. */
    private static final long SILENCE_NANOS = 5 * SchemaReports.REPEAT_NANOS;

    /** The pause of a blocked build in an idle group, where only memory can have changed. */
    private static final long IDLE_RETRY_NANOS = 10 * SchemaReports.REPEAT_NANOS;

    /** The longest pause between two requests for the members' releases. A rollout may remain unfinished for days. */
    private static final long SAMPLING_PAUSE_NANOS_MAX = 60 * SchemaReports.REPEAT_NANOS;

    private final AppliedState<?> state;
    private final ReplicaSchema schema;
    private final SchemaReports reports;
    private final IndexRebuilds rebuilds;
    private final HeapQuota room;
    private final LeaderPort port;

    /** Since when each index has waited for nothing but reports. */
    private final Map<String, Long> waitingSince = new HashMap<>();

    private final Map<String, Attempt> attempts = new HashMap<>();
    private final Set<String> erased = new HashSet<>();
    private @Nullable IndexStates planned;
    private long awaitedChanges;
    private int upgradedTo;
    private long turn;
    private long askAt = Deadline.NEVER;
    private long wakeAt = Deadline.NEVER;
    private long samplingSince = Deadline.NEVER;
    private long samplingAskAt;

    /** The last step of a build, and how many other entries preceded it. */
    private record Attempt(long nanos, long otherEntries) {}

    SchemaPlanner(AppliedState<?> state, ReplicaSchema schema, SchemaReports reports, HeapQuota room, LeaderPort port) {
        this.state = state;
        this.schema = schema;
        this.reports = reports;
        this.rebuilds = new IndexRebuilds(state, schema, reports);
        this.room = room;
        this.port = port;
    }

    /** A report has arrived. */
    void reconsider() {
        planned = null;
    }

    long wakeAt() {
        return wakeAt;
    }

    /** Returns the entry to append, or null. {@code latest} includes the entries that are not applied yet. */
    @SuppressWarnings("ReferenceEquality") // another object stands for a change
    @Nullable
    Payload step(long now, AppliedState<?> latest) {
        if (schema.changes() < awaitedChanges) {
            return null;
        }
        if (schema.isCurrent() && schema.indices() == planned && !Deadline.due(wakeAt, now)) {
            return null;
        }
        wakeAt = Deadline.NEVER;
        SchemaChange next = null;
        if (schema.isCurrent()) {
            planned = schema.indices();
            // After an entry without a dry run, the disk may be ahead of the table of the dry runs.
            next = choose(planned, latest.applied().index() < state.applied().index() ? state : latest, now);
        } else if (latest.applied().index() <= state.applied().index()
                || !Objects.requireNonNull(latest.schema()).isCurrent()) {
            next = schema.description();
        }
        if (next == null) {
            return null;
        }
        wakeAt = Deadline.NEVER;
        awaitedChanges = schema.changes() + 1;
        return new Payload.SchemaChanged(next.text());
    }

    private @Nullable SchemaChange choose(IndexStates indices, AppliedState<?> latest, long now) {
        if (schema.upgrade() != null && upgradedTo < state.managed().version) {
            upgradedTo = state.managed().version;
            return new SchemaChange(Step.UPGRADE, "");
        }
        SchemaChange repair = repair(indices, now);
        if (repair != null) {
            return repair;
        }
        if (schema.sampling() == null) {
            samplingSince = Deadline.NEVER;
        } else if (reports.allHaveOwnCode(now)) {
            return schema.sampling();
        } else {
            askForSampling(now);
        }
        List<SchemaChange> steps = new ArrayList<>();
        Set<String> outdated = reports.stale(SchemaReport::outdated, now).keySet();
        for (String id : outdated) {
            if (!indices.maintained().containsKey(id)) {
                steps.add(new SchemaChange(Step.CLEAR, id));
            } else if (!reports.anyLacks(id, now)
                    || schema.stale(Stale.OUTDATED).contains(id)) {
                port.warn("the index " + id + " is discarded (a member has not maintained it; it is"
                        + " built again once all members declare it)");
                return new SchemaChange(Step.DISCARD, id);
            }
        }
        List<String> unbuilt =
                schema.unbuilt().stream().filter(id -> !outdated.contains(id)).toList();
        waitingSince.keySet().retainAll(unbuilt);
        for (String id : unbuilt) {
            if (mayBegin(id, now)) {
                return new SchemaChange(Step.BEGIN, id);
            }
            ask(now);
        }
        for (String name : schema.dropping()) {
            if (reports.agreeToDrop(name, now)) {
                return new SchemaChange(Step.DROP, name);
            }
            ask(now);
        }
        schema.dropped().stream().filter(this::remains).forEach(name -> steps.add(new SchemaChange(Step.ERASE, name)));
        indices.building().stream()
                .filter(id -> !indices.problems().containsKey(id) || mayRetry(id, latest, now))
                .forEach(id -> steps.add(new SchemaChange(Step.BUILD, id)));
        if (steps.isEmpty()) {
            return null;
        }
        SchemaChange next = steps.get((int) (turn++ % steps.size()));
        if (next.step() == Step.BUILD) {
            attempts.put(next.target(), new Attempt(now, otherEntries()));
        }
        return next;
    }

    /** Only the leader's own mismatch invalidates an index, and it leads only if no running voter does better. */
    private @Nullable SchemaChange repair(IndexStates indices, long now) {
        List<String> awaited = rebuilds.awaited(now);
        SchemaChange next = rebuilds.next(awaited, now);
        if (next != null) {
            if (next.step() == Step.REBUILD) {
                port.warn("the index " + next.target() + " is rebuilt (it has not matched its rows, and all members"
                        + " now have the same release)");
            }
            return next;
        }
        if (!awaited.isEmpty()) {
            ask(now);
        }
        return schema.stale(Stale.MISMATCHED).stream()
                .filter(indices.maintained()::containsKey)
                .findFirst()
                .map(this::invalidation)
                .orElse(null);
    }

    private SchemaChange invalidation(String id) {
        String why = "The index " + id + " is not built, because it did not match its rows on "
                + state.blueprint().self().node() + ". Its function may have changed. "
                + IndexSpec.rebuildAdvice(
                        Remedy.command("rebuild-index " + id, state.blueprint().group()));
        port.warn("the index " + id + " is invalid (" + why + ")");
        return new SchemaChange(Step.DISCARD, id, why);
    }

    private boolean mayBegin(String id, long now) {
        if (reports.anyLacks(id, now)) {
            waitingSince.remove(id);
            return false;
        }
        return reports.allConfirm(report -> report.applied() >= schema.resetAt(id), now)
                || now - waitingSince.computeIfAbsent(id, any -> now) >= SILENCE_NANOS;
    }

    private void ask(long now) {
        if (askAt == Deadline.NEVER || Deadline.due(askAt, now)) {
            askAt = Deadline.after(now, SchemaReports.REPEAT_NANOS);
            reports.ask();
        }
        wakeAt = Deadline.earlier(wakeAt, askAt);
    }

    /** The pause grows to an eighth of the time that it has waited. */
    private void askForSampling(long now) {
        if (samplingSince == Deadline.NEVER) {
            samplingSince = Deadline.after(now, 0);
            samplingAskAt = samplingSince;
        }
        if (Deadline.due(samplingAskAt, now)) {
            samplingAskAt = Deadline.after(
                    now, Math.clamp((now - samplingSince) / 8, SchemaReports.REPEAT_NANOS, SAMPLING_PAUSE_NANOS_MAX));
            reports.ask();
        }
        wakeAt = Deadline.earlier(wakeAt, samplingAskAt);
    }

    /** Each attempt is an entry, so an idle group makes only one that is likely to succeed. */
    private boolean mayRetry(String id, AppliedState<?> latest, long now) {
        wakeAt = Deadline.earlier(wakeAt, Deadline.after(now, SchemaReports.REPEAT_NANOS));
        Attempt last = attempts.get(id);
        if (last == null || last.otherEntries() != otherEntries()) {
            return last == null || now - last.nanos() >= SchemaReports.REPEAT_NANOS;
        }
        if (now - last.nanos() < IDLE_RETRY_NANOS) {
            return false;
        }
        attempts.put(id, new Attempt(now, last.otherEntries()));
        return !room.isNearlyFull() && acceptsNextRows(id, latest);
    }

    /** Only the state of the dry runs refuses a row. */
    private static boolean acceptsNextRows(String id, AppliedState<?> latest) {
        try {
            var _ = Objects.requireNonNull(latest.schema())
                    .evaluate(new SchemaChange(Step.BUILD, id), latest.applied().index() + 1);
            return true;
        } catch (EntityRefused blocked) {
            return false;
        }
    }

    private long otherEntries() {
        return state.applied().index() - schema.changes();
    }

    private boolean remains(String name) {
        if (!erased.contains(name)
                && !StoredRelations.hasCells(Objects.requireNonNull(state.table()), name)
                && SchemaEntries.timersOf(name, state).isEmpty()) {
            erased.add(name);
        }
        return !erased.contains(name);
    }
}
