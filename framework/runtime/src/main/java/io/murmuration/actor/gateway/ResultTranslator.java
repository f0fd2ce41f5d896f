package io.murmuration.actor.gateway;

import io.murmuration.DeclinedException;
import io.murmuration.NotAppliedException;
import io.murmuration.OutcomeUnknownException;
import io.murmuration.actor.dispatch.PendingResult;
import io.murmuration.actor.dispatch.ReleaseErrors;
import io.murmuration.core.client.Effect;
import io.murmuration.core.client.Failure;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.text.Remedy;
import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import io.murmuration.machine.Rejects;
import io.murmuration.machine.internal.FromEntry;
import io.murmuration.machine.internal.RefusalCause;
import java.time.Duration;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Translates results for callers: decodes replies, and maps failures to the public exceptions. */
final class ResultTranslator {
    private static final Duration BACKLOG_RETRY = Duration.ofSeconds(1);

    private final String group;
    private final Codec codec;
    private final GatewayPort port;

    ResultTranslator(String group, Codec codec, GatewayPort port) {
        this.group = group;
        this.codec = codec;
        this.port = port;
    }

    /** Completes a command with its reply or rejection. {@code id} is that of the group that has answered, if known. */
    void command(Effect.Answer answer, @Nullable UUID id, PendingResult.Claim caller) {
        port.beforeAnswer(answer);
        complete(answer, id, caller);
        port.afterAnswer();
    }

    private void complete(Effect.Answer answer, @Nullable UUID id, PendingResult.Claim caller) {
        long index = answer.index();
        if (answer.reply() instanceof Reply.Replied replied) {
            decode(replied, id, index, caller);
        } else if (answer.reply() instanceof Reply.Declined declined) {
            caller.fail(new NotAppliedException.Rejected(declined.reason(), index, valueOf(declined, caller)));
        } else if (answer.reply() instanceof Reply.Aborted aborted) {
            caller.fail(
                    switch (aborted.cause()) {
                        case FOLD_THREW -> new NotAppliedException.FoldThrew(aborted.why(), index);
                        case KEY_REUSED ->
                            new NotAppliedException.KeyReused(
                                    aborted.why().replace(Reply.Aborted.FORMER_KEY_ADVICE, Reply.Aborted.KEY_ADVICE),
                                    index);
                        case BACKLOG_FULL -> overloaded(Remedy.named(aborted.why(), group), BACKLOG_RETRY);
                    });
        } else if (answer.reply().equals(Reply.Unencodable.EVICTED)) {
            caller.fail(new OutcomeUnknownException.ReplyLost(
                    "The command took effect at index " + index + " of group " + group + ", but its reply is no"
                            + " longer retained. Read the state for the result. For a command with a key, raise the"
                            + " limit in retainingKeys, and otherwise the heap.",
                    index));
        } else if (answer.reply() instanceof Reply.Unencodable lost) {
            caller.fail(replyLost(index, "could not be encoded on the leader: " + lost.why()));
        } else {
            throw new IllegalStateException(
                    "The client core returned " + answer.reply() + ", which is not a command outcome.");
        }
    }

    private static NotAppliedException overloaded(String reason, Duration otherwise) {
        return new NotAppliedException.Overloaded(reason, RefusalCause.retryAfter(reason, otherwise));
    }

    /** A rejection stays one if this node cannot decode its value. */
    private @Nullable Object valueOf(Reply.Declined declined, PendingResult.Claim caller) {
        try {
            return declined.value() == null
                    ? null
                    : codec.decodeReply(declined.value(), caller.result().request(), Rejects.class);
        } catch (RuntimeException undecodable) {
            return null;
        }
    }

    private void decode(Reply.Replied replied, @Nullable UUID id, long index, PendingResult.Claim caller) {
        Object value;
        try {
            value = codec.decodeReply(
                    replied.isVoid() ? null : replied.value(), caller.result().request(), Command.class);
        } catch (RuntimeException undecodable) {
            caller.fail(replyLost(index, "cannot be decoded on this node: " + undecodable.getMessage()));
            return;
        }
        caller.complete(
                value != null && caller.result().asksForEntry()
                        ? new FromEntry.Logged<>(Objects.requireNonNull(id), index, value)
                        : value);
    }

    private OutcomeUnknownException.ReplyLost replyLost(long index, String what) {
        return new OutcomeUnknownException.ReplyLost(
                "The command took effect at index " + index + " of group " + group + ", but its reply " + what
                        + " Do not retry. Read the state for the result, and fix the reply type.",
                index);
    }

    /** Fails a command that the Gateway was processing when it failed. */
    void interrupted(PendingResult.Claim caller) {
        String sentence = "The Gateway of group " + group + " failed while processing this command, which may have"
                + " taken effect. Retry with its idempotency key if it has one, or read the state to find out.";
        caller.fail(new OutcomeUnknownException(sentence));
    }

    /** Completes a query with another node's answer. */
    void query(Effect.QueryAnswer answer, PendingResult.Claim caller) {
        if (answer.reply() instanceof Reply.Replied replied) {
            Object value;
            try {
                value = codec.decodeReply(replied.value(), caller.result().request(), Query.class);
            } catch (RuntimeException undecodable) {
                caller.fail(ReleaseErrors.ofReply(group, QueryEvaluator.describe(undecodable)));
                return;
            }
            caller.complete(value);
        } else if (answer.reply() instanceof Reply.Declined declined) {
            caller.fail(ReleaseErrors.ofQuery(declined.reason(), codec));
        } else if (answer.reply() instanceof Reply.Unencodable lost) {
            caller.fail(new NotAppliedException.QueryFailed(lost.why()));
        } else {
            caller.fail(new NotAppliedException.QueryFailed("A member of group " + group + " answered a query with "
                    + answer.reply() + ", which is not a valid query result."));
        }
    }

    /**
     * Maps a failure to its public exception.
     *
     * @param fail the failure from the client core
     * @param trouble why this node's replica last stopped, if no command has completed since; otherwise empty
     */
    RuntimeException exception(Effect.Fail fail, String trouble) {
        String problem = Remedy.named(fail.sentence(), group);
        boolean waited = fail.failure() == Failure.UNKNOWN || fail.failure() == Failure.NO_LEADER;
        String sentence = waited && !trouble.isEmpty()
                ? problem + " No command has completed since this node's replica stopped: " + trouble
                : problem;
        return switch (fail.failure()) {
            case OVERLOADED -> new NotAppliedException.Overloaded(sentence, fail.retryAfter());
            case LOG_FULL ->
                new NotAppliedException.Overloaded(RefusalCause.LOG_FULL.reason(sentence), fail.retryAfter());
            case QUEUE_HELD ->
                new NotAppliedException.Overloaded(RefusalCause.QUEUE_HELD.reason(sentence), fail.retryAfter());
            case DISK_FULL -> overloaded(sentence, fail.retryAfter());
            case SESSION_ENDED -> new NotAppliedException.SessionEnded(sentence);
            case NO_LEADER -> new NotAppliedException.NoLeader(sentence);
            case DECLINED -> new DeclinedException(sentence);
            case UNSUPPORTED -> new NotAppliedException.Unsupported(sentence);
            case TYPE_UNKNOWN -> ReleaseErrors.ofCommand(sentence, codec);
            case RELEASES_MIXED -> ReleaseErrors.temporary(sentence);
            case CLOSED -> new NotAppliedException.Closed(sentence);
            case UNKNOWN -> new OutcomeUnknownException(sentence);
        };
    }
}
