package io.murmuration.actor.wait;

import io.murmuration.NotAppliedException;
import io.murmuration.actor.dispatch.ReleaseErrors;
import io.murmuration.core.apply.ReadContext;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.request.AnswerVersion;
import io.murmuration.core.model.table.TableFailed;
import io.murmuration.core.wait.Answer;
import io.murmuration.core.wait.QueryReader;
import io.murmuration.machine.Query;
import io.murmuration.machine.internal.ApplicationErrors;
import io.murmuration.machine.internal.RefusalCause;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Turns the replies of queries into {@link Answer}s. It runs application code, so never on the Gateway's thread. */
final class Answers {

    /** Limits the text of an exception, which must fit into a message. */
    private static final int DESCRIPTION_CHARS_MAX = 4_096;

    private final String group;
    private final Codec codec;

    Answers(String group, Codec codec) {
        this.group = group;
        this.codec = codec;
    }

    QueryReader reader(Encoded query, WaitDriver.Evaluator evaluator) {
        return new CachingReader(query, evaluator);
    }

    /**
     * Decodes another node's reply.
     *
     * @param version null if the member has sent none
     */
    Answer received(Encoded encoded, @Nullable String version) {
        try {
            Object reply = codec.decode(encoded);
            return value(reply, encoded, version != null ? version : AnswerVersion.of(reply, encoded, codec));
        } catch (Throwable any) {
            Throwable undecodable = ApplicationErrors.caught(any);
            return new Answer.Failed(String.valueOf(
                    ReleaseErrors.ofReply(group, describe(undecodable)).getMessage()));
        }
    }

    /** Returns a reply that its caller may keep and modify. */
    Object owned(Answer.Value answer) {
        Object shared = answer.shared();
        return shared != null ? shared : codec.decode(answer.encoded());
    }

    /** Like {@link #owned}, for a caller whose release may declare another type than that of the sender. */
    Object ownedBy(Class<?> query, Answer.Value answer) {
        Object shared = answer.shared();
        try {
            return shared != null && codec.isReplyOf(query, shared)
                    ? shared
                    : Objects.requireNonNull(codec.decodeReply(answer.encoded(), query, Query.class));
        } catch (Codec.CodecException mismatch) {
            throw ReleaseErrors.ofReply(group, describe(mismatch));
        }
    }

    /** A wait asks no other member, whose release may read what has failed here. */
    NotAppliedException failure(Answer.Failed failed) {
        return RefusalCause.of(failed.why()).isOfOneRelease() && codec.isOfDefinition()
                ? ReleaseErrors.temporary(failed.why())
                : ReleaseErrors.ofQuery(failed.why(), codec);
    }

    private Answer.Value value(Object reply, Encoded encoded, String version) {
        return new Answer.Value(version, encoded, codec.isShareable(reply) ? reply : null);
    }

    private static String describe(Throwable thrown) {
        String text = thrown.toString();
        return text.length() <= DESCRIPTION_CHARS_MAX ? text : text.substring(0, DESCRIPTION_CHARS_MAX) + "...";
    }

    /** Most evaluations repeat the last reply, and {@code equals} finds that out without encoding anything. */
    private final class CachingReader implements QueryReader {
        private final Encoded encodedQuery;
        private final WaitDriver.Evaluator evaluator;
        private @Nullable Query<?> query;
        private volatile Answer.@Nullable Value last;

        /** The value of {@link #last}, which no fold can modify. */
        private volatile @Nullable Object lastReply;

        private volatile boolean running;

        CachingReader(Encoded encodedQuery, WaitDriver.Evaluator evaluator) {
            this.encodedQuery = encodedQuery;
            this.evaluator = evaluator;
        }

        @Override
        public void forget() {
            last = null;
            lastReply = null;
        }

        @Override
        public boolean isRunning() {
            return running;
        }

        @Override
        public Answer read(Object context) {
            running = true;
            try {
                if (query == null) {
                    query = (Query<?>) codec.decode(encodedQuery);
                }
                Object reply = evaluator.answer((ReadContext) context, query);
                Answer.Value next = last;
                if (next == null || !reply.equals(lastReply)) {
                    Encoded encoded = codec.encodeReply(reply, query);
                    next = value(reply, encoded, AnswerVersion.of(reply, encoded, codec));
                    lastReply = owned(next);
                    last = next;
                }
                return next;
            } catch (TableFailed disk) {
                throw disk; // the replica stops, and other members answer
            } catch (NotAppliedException.QueryFailed | NotAppliedException.Overloaded failed) {
                return new Answer.Failed(String.valueOf(failed.getMessage()));
            } catch (Throwable any) {
                Throwable thrown = ApplicationErrors.caught(any);
                return new Answer.Failed(
                        query == null
                                ? "A member cannot answer the query: " + describe(thrown)
                                : "The reply to a waiting query of group " + group
                                        + " cannot be encoded. Fix its type: " + describe(thrown));
            } finally {
                running = false;
            }
        }
    }
}
