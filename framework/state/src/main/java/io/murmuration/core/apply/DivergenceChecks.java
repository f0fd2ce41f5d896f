package io.murmuration.core.apply;

import io.murmuration.core.model.MachineRpc.OutcomeHash;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.hash.QuickHash;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * All comparisons of a replica with the other members. It sends each hash under a shape that is equal only on members
 * whose hashes must be equal, so that a rollout stops no replica, and passes it to the {@link DivergenceDetector} of
 * its subject. Not thread-safe.
 */
public final class DivergenceChecks {
    private static final long NO_SHAPE = 0;

    private final AppliedState<?> applied;
    private final Blueprint<?> blueprint;
    private final DivergenceDetector outcomes;
    private final DivergenceDetector state;
    private final DivergenceDetector verified;
    private final List<DivergenceDetector> all;
    private long stateShape = NO_SHAPE;

    DivergenceChecks(AppliedState<?> applied) {
        this.applied = applied;
        this.blueprint = applied.blueprint();
        this.outcomes = new DivergenceDetector(blueprint, Dispute.Subject.OUTCOMES, this::forget);
        this.state = new DivergenceDetector(blueprint, Dispute.Subject.STATE, this::forget);
        this.verified = new DivergenceDetector(blueprint, Dispute.Subject.VERIFIED_STATE, this::forget);
        this.all = List.of(outcomes, state, verified);
    }

    private void forget(Peer member) {
        all.forEach(each -> each.forget(member));
    }

    /** The fingerprint of the state's types, or 0 if it has none. */
    public long stateShape() {
        ResultTracker results = applied.results();
        if (stateShape == NO_SHAPE && results != null) {
            stateShape = results.sharedShape();
        }
        return stateShape;
    }

    /**
     * A verification decodes stored values, so it also depends on the types of timers and effects. Entities keep the
     * form in which they were written, so any change of the application's code may read them differently.
     */
    private long verifiedShape() {
        boolean entities = applied.schema() != null;
        String release = entities ? blueprint.codec().decodingDigest() : "";
        if (stateShape() == NO_SHAPE || (entities && release.isEmpty())) {
            return NO_SHAPE;
        }
        return QuickHash.mix(QuickHash.mix(stateShape, blueprint.shapeWithActions()), release.hashCode());
    }

    void restored(long index) {
        outcomes.restored(index);
        state.restored(index);
        // An idle group is verified at the index of its snapshot.
        verified.restored(Math.max(0, index - 1));
    }

    /** The last index whose outcomes have been compared or skipped. */
    long outcomesReached() {
        return outcomes.reached();
    }

    /** Sends the outcome hash at an index, unless it is null. Returns why this replica must stop, or null. */
    @Nullable
    Diverged compareOutcomes(long index, @Nullable OutcomeHash hash, List<Effect> out) {
        if (hash == null || applied.isUnchecked()) {
            outcomes.passed(index);
            return null;
        }
        return compare(outcomes, hash, out);
    }

    /** Sends the hash of a plain state, which has the {@link #stateShape}. */
    public void compareState(OutcomeHash hash, List<Effect> out) {
        stopIf(compare(state, hash, out), out);
    }

    /** Sends a part of the hash that a verification has computed. */
    void compareVerified(long index, long hash, List<Effect> out) {
        long shape = verifiedShape();
        if (shape != NO_SHAPE) {
            stopIf(compare(verified, new OutcomeHash(index, shape, hash), out), out);
        }
    }

    private @Nullable Diverged compare(DivergenceDetector detector, OutcomeHash hash, List<Effect> out) {
        out.add(new Effect.Report(hash, applied.members()));
        return detector.own(hash, applied.members());
    }

    /** Takes another member's hash. Its outcomes count only after {@code replayedUntil}. */
    void reported(Peer from, OutcomeHash hash, long replayedUntil, List<Effect> out) {
        long shape = hash.shape();
        if (shape == blueprint.shape() || shape == blueprint.shapeWithActions()) {
            // Entries replayed at startup may belong to another branch of a fork, which Log detects.
            stopIf(hash.index() <= replayedUntil ? null : outcomes.reported(from, hash), out);
        } else if (shape != NO_SHAPE && shape == stateShape()) {
            stopIf(state.reported(from, hash), out);
        } else if (shape != NO_SHAPE && shape == verifiedShape()) {
            stopIf(verified.reported(from, hash), out);
        }
    }

    /** The dispute to decide next, or null. On the hot path. */
    public @Nullable Dispute dispute() {
        DivergenceDetector next = disputed();
        return next == null ? null : next.dispute();
    }

    private @Nullable DivergenceDetector disputed() {
        DivergenceDetector first = null;
        for (int at = 0; at < all.size(); at++) {
            Dispute dispute = all.get(at).dispute();
            if (dispute != null && dispute.complete()) {
                return all.get(at);
            }
            first = first == null && dispute != null ? all.get(at) : first;
        }
        return first;
    }

    /** Decides the {@link #dispute}; see {@link DivergenceDetector#breakTie}. Returns a stop, or nothing. */
    public List<Effect> breakTie(@Nullable String leader) {
        Diverged diverged = Objects.requireNonNull(disputed()).breakTie(leader);
        return diverged == null ? List.of() : List.of(new Effect.Stop(diverged));
    }

    static void stopIf(@Nullable Diverged diverged, List<Effect> out) {
        if (diverged != null) {
            out.add(new Effect.Stop(diverged));
        }
    }
}
