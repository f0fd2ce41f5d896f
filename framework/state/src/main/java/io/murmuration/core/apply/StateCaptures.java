package io.murmuration.core.apply;

import io.murmuration.core.apply.entities.EntityHash;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.MachineRpc.HashReport;
import io.murmuration.core.model.MachineRpc.HashReport.Stage;
import io.murmuration.core.model.MachineRpc.HashWanted;
import io.murmuration.core.model.Peer;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A member's side of state comparisons: it captures the state at exactly the requested indices and has it hashed in the
 * background. Nothing is stored, so a replay hashes nothing. Not thread-safe.
 *
 * <p>Bounds: {@link #CAPTURES_MAX} comparisons, and one {@link HashJob} at a time. A request that is not repeated
 * within its lease is dropped, so folding never stays paused for a node that has died.
 */
final class StateCaptures {
    static final int CAPTURES_MAX = 64;

    private final AppliedState<?> appliedState;
    private final Codec codec;
    private final DivergenceChecks divergence;
    private final Map<UUID, Capture> captures = new LinkedHashMap<>();

    private boolean jobRuns;

    /** The entities that the running job hashes. */
    private @Nullable EntityHash jobEntities;

    private static final class Capture {
        final String requester;
        final HashWanted wanted;
        long leaseLeftNanos;
        long checkedAt;
        Stage stage = Stage.BEHIND;
        String detail = "";
        /** The index of the captured state if another hash there shows that a member has diverged, or else 0. */
        long conclusiveAt;
        /** The captured state, until a job starts on it. */
        @Nullable
        Image<?> image;

        /** The entities of that state, which keep their files on the disk until they are closed. */
        @Nullable
        EntityHash entities;

        Capture(String requester, HashWanted wanted) {
            this.requester = requester;
            this.wanted = wanted;
        }

        long leaseNanos() {
            return wanted.leaseMillis() * 1_000_000;
        }

        void releaseEntities() {
            if (entities != null) {
                entities.close();
                entities = null;
            }
        }

        boolean isInJob() {
            return stage == Stage.HASHING && image == null;
        }
    }

    StateCaptures(AppliedState<?> appliedState, Codec codec, DivergenceChecks divergence) {
        this.appliedState = appliedState;
        this.codec = codec;
        this.divergence = divergence;
    }

    boolean isEmpty() {
        return captures.isEmpty();
    }

    /** Whether folding must wait, because a mutable state is captured and not hashed yet. */
    boolean pause() {
        return !captures.isEmpty()
                && captures.values().stream().anyMatch(each -> each.stage == Stage.HASHING && each.wanted.pause());
    }

    /** Handles a request, which may be late or repeated, and answers it. */
    void wanted(String requester, HashWanted wanted, boolean hasState, long now, List<Effect> out) {
        Capture capture = captures.get(wanted.comparison());
        if (capture == null || wanted.attempt() > capture.wanted.attempt()) {
            Capture replaced = captures.remove(wanted.comparison());
            if (replaced != null) {
                replaced.releaseEntities();
            }
            capture = new Capture(requester, wanted);
            if (wanted.leaseMillis() > 0 && captures.size() >= CAPTURES_MAX) {
                capture.stage = Stage.FAILED;
                capture.detail = "It takes part in " + CAPTURES_MAX + " other comparisons. Retry when they have ended.";
            } else if (wanted.leaseMillis() > 0) {
                captures.put(wanted.comparison(), capture);
                if (hasState) {
                    advance(capture);
                }
            }
            schedule(out);
        }
        capture.leaseLeftNanos = capture.leaseNanos();
        capture.checkedAt = now;
        report(capture, hasState ? capture.stage : Stage.NO_STATE, out);
    }

    /** Called whenever the applied index has changed, before the next entry is applied. */
    void applied(List<Effect> out) {
        if (captures.isEmpty()) {
            return;
        }
        boolean any = false;
        for (Capture capture : captures.values()) {
            if (advance(capture)) {
                any = true;
                report(capture, capture.stage, out);
            }
        }
        if (any) {
            schedule(out);
        }
    }

    /** The job has ended. If it was cancelled, no capture is waiting for it. */
    void hashed(HashJob.Result result, List<Effect> out) {
        jobRuns = false;
        jobEntities = null;
        Capture conclusive = null;
        for (Capture capture : captures.values()) {
            if (capture.isInJob()) {
                capture.stage = result.stage();
                capture.detail = result.detail();
                report(capture, capture.stage, out);
                conclusive = capture.conclusiveAt > 0 && capture.stage == Stage.HASHED ? capture : conclusive;
            }
        }
        schedule(out);
        // Last, because it may stop the replica.
        if (conclusive != null) {
            long hash = HexFormat.fromHexDigitsToLong(conclusive.detail, 0, 2 * Long.BYTES);
            divergence.compareVerified(conclusive.conclusiveAt, hash, out);
        }
    }

    /** Drops the requests whose lease has ended. */
    void expire(long now, List<Effect> out) {
        for (Capture capture : captures.values()) {
            // After a slow fold or a GC pause, the repeated request may still be in the mailbox.
            capture.leaseLeftNanos -= Math.min(now - capture.checkedAt, capture.leaseNanos() / 4);
            capture.checkedAt = now;
            if (capture.leaseLeftNanos <= 0) {
                capture.releaseEntities();
            }
        }
        if (captures.values().removeIf(capture -> capture.leaseLeftNanos <= 0)) {
            schedule(out);
        }
    }

    /** Returns whether the stage has changed. */
    private boolean advance(Capture capture) {
        long applied = appliedState.applied().index();
        if (capture.stage != Stage.BEHIND || applied < capture.wanted.index()) {
            return false;
        }
        if (applied == capture.wanted.index()) {
            capture.stage = Stage.HASHING;
            capture.image = appliedState.image();
            capture.conclusiveAt = appliedState.mayHaveOldForm() ? 0 : applied;
            capture.entities =
                    EntityHash.capture(appliedState.state(), appliedState.table(), appliedState.storedFeed());
        } else {
            capture.stage = Stage.PASSED;
        }
        return true;
    }

    /** Cancels a job that is no longer needed, or starts the next. Waiting captures of one state share a job. */
    private void schedule(List<Effect> out) {
        if (jobRuns) {
            if (captures.values().stream().noneMatch(Capture::isInJob)) {
                out.add(new Effect.CancelHash());
            }
            return;
        }
        HashJob job = null;
        for (Capture capture : captures.values()) {
            Image<?> image = capture.image;
            if (image != null && job == null) {
                job = new HashJob(image, capture.wanted.pause(), codec, capture.entities);
                jobEntities = capture.entities;
                capture.entities = null;
                jobRuns = true;
                out.add(new Effect.Hash(job));
            }
            if (image != null
                    && job != null
                    && job.image().last().equals(image.last())
                    && job.paused() == capture.wanted.pause()) {
                capture.image = null;
                capture.releaseEntities();
            }
        }
    }

    private void report(Capture capture, Stage stage, List<Effect> out) {
        List<String> members =
                appliedState.members().reachable().stream().map(Peer::node).toList();
        HashWanted wanted = capture.wanted;
        String detail = stage == Stage.HASHING ? progress(capture) : capture.detail;
        long applied = appliedState.applied().index();
        out.add(new Effect.ReportHash(
                capture.requester,
                new HashReport(wanted.comparison(), wanted.attempt(), stage, detail, applied, members)));
    }

    /** A capture that waits for its job has hashed none of its entities. */
    private String progress(Capture capture) {
        EntityHash entities = capture.isInJob() ? jobEntities : capture.entities;
        return entities == null
                ? ""
                : String.format(Locale.ROOT, "%,d of %,d entities", entities.hashed(), entities.size());
    }
}
