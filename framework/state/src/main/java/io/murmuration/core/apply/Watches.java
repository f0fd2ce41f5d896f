package io.murmuration.core.apply;

import io.murmuration.core.model.Codec;
import io.murmuration.machine.Changed;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Serves the watchers of a {@link Machine}. Each watcher requests what comes next, and gets a response at once or after
 * more entries are applied. A slow watcher simply has no pending request, so it causes no work, needs no buffer and
 * delays nothing. Not thread-safe.
 *
 * <p>Bounds: one request per watcher; {@link #BATCH_MAX} commands and about {@link #BATCH_BYTES} per response.
 */
public final class Watches {
    /** The maximum number of commands in one response. */
    static final int BATCH_MAX = 64;

    /** A response that has reached this size gets no further command. */
    static final long BATCH_BYTES = 256 << 10;

    private final AppliedState<?> appliedState;
    private final Map<Watcher, Question> waiting = new LinkedHashMap<>();
    private boolean hasState = true;
    private @Nullable Object source;

    Watches(AppliedState<?> appliedState) {
        this.appliedState = appliedState;
    }

    /** {@return the size of the history in bytes} */
    public long bytes() {
        return appliedState.history().bytes();
    }

    /** Limits the size of the history. The configured limit still applies. */
    public void keep(long bytes) {
        appliedState.history().keep(bytes);
    }

    /** Holds requests back until the Machine has a state. */
    void awaitState() {
        hasState = false;
    }

    /** Records that a snapshot was restored. If the Machine had no state, the new one gets a new source token. */
    void stateArrived() {
        if (!hasState) {
            source = new Object();
        }
        hasState = true;
    }

    /**
     * Answers a watcher's request, or holds it until there is a response.
     *
     * @param question the request, which replaces any earlier one of the same watcher
     */
    public List<Effect> ask(Question question) {
        appliedState.history().markWatched();
        waiting.remove(question.watcher());
        Told told = hasState ? answer(question) : null;
        if (told != null) {
            return List.of(new Effect.Watched(question.watcher(), question.number(), told));
        }
        waiting.put(question.watcher(), question);
        return List.of();
    }

    /** Cancels a watcher's pending request. */
    public void leave(Watcher watcher) {
        waiting.remove(watcher);
    }

    /** Whether waiting watchers must be notified now, before further entries evict what they wait for. */
    boolean mustNotify() {
        return !waiting.isEmpty() && appliedState.history().isNotificationDue();
    }

    /** Answers the pending requests for which there is now a response. */
    void tell(List<Effect> effects) {
        appliedState.history().markNotified();
        for (Iterator<Question> each = waiting.values().iterator(); each.hasNext(); ) {
            Question question = each.next();
            Told told = answer(question);
            if (told != null) {
                each.remove();
                effects.add(new Effect.Watched(question.watcher(), question.number(), told));
            }
        }
    }

    private @Nullable Told answer(Question question) {
        if (appliedState.isUnchecked()) {
            return null;
        }
        if (question instanceof Question.Changes changes) {
            return changes(changes.from());
        }
        long applied = appliedState.applied().index();
        if (question instanceof Question.Newest newest) {
            boolean another =
                    appliedState.history().newest() > newest.seen() || (replaces(newest) && applied >= newest.seen());
            return another ? new Told.State(appliedState.state(), applied, source) : null;
        }
        return new Told.Changes(new ArrayList<>(0), applied + 1);
    }

    /** Whether the state was replaced since the watcher saw it. It may then differ even at the same index. */
    @SuppressWarnings("ReferenceEquality") // another object stands for a change
    private boolean replaces(Question.Newest known) {
        return source != null && source != known.source();
    }

    private @Nullable Told changes(long from) {
        WatchHistory history = appliedState.history();
        if (from < history.oldest()) {
            return new Told.Forgotten(from, history.oldest(), history.folded(from));
        }
        List<Changed> batch;
        try {
            batch = history.from(from, BATCH_MAX, BATCH_BYTES);
        } catch (Codec.CodecException ofAnotherRelease) {
            return new Told.Undecodable(history.firstFrom(from), FoldFailed.describe(ofAnotherRelease));
        }
        return batch.isEmpty()
                ? null
                : new Told.Changes(batch, batch.get(batch.size() - 1).index() + 1);
    }
}
