package io.murmuration.core.election;

import io.murmuration.core.model.InvariantViolation;
import io.murmuration.core.model.time.Deadline;
import io.murmuration.core.model.time.LocalTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Tracks the fence requests that Log has not answered yet. Not thread-safe.
 *
 * <p>Each vote, pre-vote and campaign is a separate attempt, and is decided on the log position in its own
 * {@code Fenced}, even within one term. An attempt goes to Log once its term is durable (F1). Attempts of lower terms
 * are discarded, so the terms that Log sees only rise.
 */
final class PendingFences {
    /** The most pending attempts. Further requests are dropped, as any message may be. */
    private static final int ATTEMPTS_MAX = 1_024;

    /** Below every term: Log has not answered yet. */
    private static final long NOWHERE = -1;

    private static final class Attempt {
        final long term;
        final FencePurpose purpose;
        long askedAt;
        boolean asked;

        Attempt(long term, FencePurpose purpose) {
            this.term = term;
            this.purpose = purpose;
        }
    }

    private final TreeMap<Long, Attempt> attempts = new TreeMap<>();
    private long numbers;
    private long fenceTerm = NOWHERE;

    /** Registers an attempt for the current term and returns its number. {@link #ask} sends it. */
    long open(long term, FencePurpose purpose) {
        attempts.values().removeIf(older -> purpose.replaces(older.purpose));
        numbers++;
        if (attempts.size() < ATTEMPTS_MAX) {
            attempts.put(numbers, new Attempt(term, purpose));
        }
        return numbers;
    }

    /** Requests the fences that waited for this term to be durable, or one for the term itself if there is none. */
    List<Effect> ask(long term, long now) {
        if (attempts.isEmpty() && fenceTerm < term) {
            open(term, new FencePurpose.Term());
        }
        List<Effect> fences = new ArrayList<>();
        attempts.forEach((number, attempt) -> {
            if (!attempt.asked) {
                attempt.asked = true;
                attempt.askedAt = now;
                fences.add(new Effect.Fence(term, number));
            }
        });
        return fences;
    }

    /** Discards all attempts after a higher term was adopted, and returns their purposes for reevaluation. */
    List<FencePurpose> overtaken() {
        List<FencePurpose> purposes =
                attempts.values().stream().map(attempt -> attempt.purpose).toList();
        attempts.clear();
        return purposes;
    }

    /** Records Log's answer. Returns empty if the attempt was discarded or replaced. */
    Optional<FencePurpose> answered(long term, long number) {
        Attempt attempt = attempts.remove(number);
        if (term < fenceTerm || (attempt != null && attempt.term != term)) {
            throw new InvariantViolation("Log answered fence " + number + " with term " + term + "; its fence was at "
                    + fenceTerm + ", and " + (attempt == null ? "no term" : "term " + attempt.term)
                    + " was requested.");
        }
        fenceTerm = term;
        return Optional.ofNullable(attempt).map(answered -> answered.purpose);
    }

    /** Whether Log acknowledges nothing below this term. */
    boolean standsAt(long term) {
        return fenceTerm == term;
    }

    boolean contains(FencePurpose purpose) {
        return attempts.values().stream().anyMatch(attempt -> attempt.purpose.equals(purpose));
    }

    /** Whether this node's own campaign is waiting for a fence. A timeout alone does not replace it. */
    boolean candidacyWaits() {
        return attempts.values().stream()
                .anyMatch(attempt ->
                        attempt.purpose instanceof FencePurpose.Stand || attempt.purpose instanceof FencePurpose.Run);
    }

    /** When {@link #checkTimeout} is due. */
    long timeoutAt() {
        long earliest = Deadline.NEVER;
        for (Attempt attempt : attempts.values()) {
            if (attempt.asked) {
                earliest = Deadline.earlier(earliest, attempt.askedAt + TermAndVote.LOCAL_TIMEOUT_NANOS);
            }
        }
        return earliest;
    }

    /** Throws if Log no longer answers. After a pause of the whole process, the timeout restarts instead. */
    void checkTimeout(long slack, long now) {
        if (Deadline.missed(timeoutAt(), now, slack)) {
            attempts.values().forEach(attempt -> attempt.askedAt = now);
        } else if (Deadline.due(timeoutAt(), now)) {
            throw new LocalTimeoutException("Log has not answered a fence for 60 s; the replica stops. Pending fences: "
                    + attempts.keySet() + ".");
        }
    }
}
