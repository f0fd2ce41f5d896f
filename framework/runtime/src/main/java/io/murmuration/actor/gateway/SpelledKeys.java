package io.murmuration.actor.gateway;

import io.murmuration.NotAppliedException;
import io.murmuration.actor.dispatch.PendingResult;
import io.murmuration.core.apply.IndexedReply;
import io.murmuration.core.apply.KeyLookup;
import io.murmuration.core.client.Effect;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.request.KeyedCommand;
import io.murmuration.core.model.request.Source;
import io.murmuration.machine.internal.ApplicationErrors;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Submits commands whose key has several spellings. From feature level 6, they are logged with all of them. Below it, a
 * linearizable read looks for the other spellings, and the command is logged with the first, as 0.3.0 does it.
 * Thread-safe.
 */
final class SpelledKeys {
    private final RequestSubmitter submitter;
    private final ResultTranslator replies;

    /** By key: the end of its latest call below level 6. Holds only the keys of calls in flight. */
    private final Map<String, CompletableFuture<Boolean>> latest = new ConcurrentHashMap<>();

    /** A node without a replica learns the level only from refusals and lookups. */
    private volatile boolean refused;

    SpelledKeys(RequestSubmitter submitter, ResultTranslator replies) {
        this.submitter = submitter;
        this.replies = replies;
    }

    /** {@code level} is the feature level of this node's replica, or 0 without one. */
    <R> CompletionStage<R> ask(
            @Nullable Source source, Class<?> type, KeyedCommand keyed, int level, long askedAt, long deadline) {
        PendingResult result = new PendingResult().answering(type);
        Attempt attempt = new Attempt(source, keyed, askedAt, deadline, new PendingResult.Claim(result));
        if (level == FeatureLevel.BASE ? refused : level < FeatureLevel.CHECKED_REPLAY) {
            attempt.lookUpInTurn();
        } else {
            attempt.proposeOrLookUp();
        }
        return result.stage();
    }

    private final class Attempt {
        private final @Nullable Source source;
        private final KeyedCommand keyed;
        private final long askedAt;
        private final long deadline;
        private final PendingResult.Claim caller;
        private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

        Attempt(@Nullable Source source, KeyedCommand keyed, long askedAt, long deadline, PendingResult.Claim caller) {
            this.source = source;
            this.keyed = keyed;
            this.askedAt = askedAt;
            this.deadline = deadline;
            this.caller = caller;
        }

        void proposeOrLookUp() {
            submitter
                    .proposeKeyed(source, caller.result().request(), keyed, askedAt, deadline)
                    .whenComplete((reply, failure) -> {
                        if (failure instanceof NotAppliedException.Unsupported) {
                            refused = true;
                            lookUpInTurn();
                        } else {
                            end(reply, failure);
                        }
                    });
        }

        /** Waits for this node's previous call with the key, which the read would miss. */
        void lookUpInTurn() {
            List<String> spellings = keyed.spellings();
            String key = Collections.min(spellings.subList(spellings.size() - 2, spellings.size()));
            CompletableFuture<Boolean> previous = latest.put(key, ended);
            var unused = ended.thenRun(() -> latest.remove(key, ended));
            if (previous == null) {
                lookUp();
            } else {
                GatewayPort port = submitter.port();
                CompletableFuture<Boolean> turn = previous.copy();
                Future<?> timeout = port.schedule(() -> turn.complete(false), deadline - port.nanos());
                unused = turn.thenRun(() -> timeout.cancel(false)).thenRunAsync(this::lookUp, submitter.callers());
            }
        }

        private void lookUp() {
            submitter.lookUp(keyed, askedAt, deadline).whenComplete((found, failure) -> {
                if (failure != null) {
                    end(null, failure);
                } else if (found.index() > 0) {
                    repeat(found);
                } else {
                    boolean all = found.equals(KeyLookup.SUBMIT_ALL_SPELLINGS);
                    refused = !all;
                    KeyedCommand logged =
                            all ? keyed : new KeyedCommand(keyed.key(), keyed.fingerprint(), keyed.command());
                    submitter
                            .proposeKeyed(source, caller.result().request(), logged, askedAt, deadline)
                            .whenComplete(this::end);
                }
            });
        }

        private void repeat(IndexedReply found) {
            ended.complete(true);
            try {
                replies.command(new Effect.Answer(0, found.index(), found.reply()), null, caller);
            } catch (Throwable any) {
                Throwable undecodable = ApplicationErrors.caught(any);
                caller.fail(undecodable);
            }
        }

        private void end(@Nullable Object reply, @Nullable Throwable failure) {
            ended.complete(true);
            if (failure == null) {
                caller.complete(reply);
            } else {
                caller.fail(failure);
            }
        }
    }
}
