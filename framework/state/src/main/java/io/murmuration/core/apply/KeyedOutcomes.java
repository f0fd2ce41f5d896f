package io.murmuration.core.apply;

import io.murmuration.core.apply.tables.IdempotencyKeys;
import io.murmuration.core.apply.tables.ReplyLimits;
import io.murmuration.core.model.ClientRpc.Outcome;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.request.KeyedCommand;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Retains the outcomes of commands with idempotency keys, and answers their retries. Not thread-safe. */
final class KeyedOutcomes {
    private final AppliedState<?> state;
    private final ToLongFunction<Encoded> contents;

    KeyedOutcomes(AppliedState<?> state, ToLongFunction<Encoded> contents) {
        this.state = state;
        this.contents = contents;
    }

    void retain(PreparedEntry next, KeyedCommand keyed, Reply reply, @Nullable Change logged) {
        state.managed().keys.charge(keyed.account());
        // Overload is temporary, so the key stays free for the retry.
        if (reply instanceof Reply.Aborted aborted && aborted.cause() == Reply.Aborted.Cause.BACKLOG_FULL) {
            return;
        }
        for (String key : keyed.retained()) {
            ManagedState.Key used = new ManagedState.Key(
                    key,
                    keyed.fingerprint(),
                    next.index(),
                    next.time().elapsedMillis(),
                    reply,
                    logged == null ? contents(keyed) : logged.contents());
            boolean bulk = state.rules().omitsBulkReplies() && key.startsWith(IdempotencyKeys.BULK_PREFIX);
            state.managed().keys.add(bulk ? IdempotencyKeys.withoutReply(used) : used);
        }
    }

    /** Answers a command whose key has been used. */
    Outcome answer(PreparedEntry next, long sequence, KeyedCommand keyed, ManagedState.Key used) {
        ManagedState.Key retried = retriedUse(keyed, used);
        // Replicas can disagree about the contents, and neither answer changes the state.
        boolean remembered = retried != null || state.rules().matchesRetriesByContents();
        state.outcomes().add(next, remembered ? OutcomeChain.Kind.REMEMBERED : OutcomeChain.Kind.ABORTED, 0);
        return retried != null
                ? new Outcome(sequence, retried.index(), retried.reply())
                : new Outcome(sequence, next.index(), keyReused(used.index()));
    }

    private Reply.Aborted keyReused(long index) {
        return state.rules().evictsRepliesLocally() ? ReplyLimits.keyReused(index) : LegacyEntries.keyReused(index);
    }

    /** The latest use expires last, so the earlier ones decide only what a retry is told. */
    private ManagedState.@Nullable Key retriedUse(KeyedCommand keyed, ManagedState.Key latest) {
        ManagedState.Key use = latest;
        for (int number = 1; use != null && !isRetry(keyed, use); number++) {
            use = state.managed().keys.get(IdempotencyKeys.earlierUse(latest.key(), number));
        }
        return use;
    }

    private boolean isRetry(KeyedCommand keyed, ManagedState.Key used) {
        return used.fingerprint() == keyed.fingerprint()
                || (used.contents() != 0 && used.contents() == contents(keyed));
    }

    private long contents(KeyedCommand keyed) {
        return state.rules().matchesRetriesByContents() ? contents.applyAsLong(keyed.command()) : 0;
    }
}
