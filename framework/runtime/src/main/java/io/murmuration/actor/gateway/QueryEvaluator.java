package io.murmuration.actor.gateway;

import io.murmuration.NotAppliedException;
import io.murmuration.codec.cbor.SealedTypes;
import io.murmuration.core.apply.ReadContext;
import io.murmuration.core.apply.feed.FeedQuery;
import io.murmuration.core.apply.leader.SentCommands;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.table.TableFailed;
import io.murmuration.core.model.text.Remedy;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.ApplicationErrors;
import io.murmuration.machine.internal.RefusalCause;
import io.murmuration.machine.spi.EntityRefused;
import java.time.Duration;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Evaluates the queries of one group. An exception from the user's function fails only that query. Thread-safe if the
 * functions are pure.
 */
public final class QueryEvaluator {
    private static final Logger LOG = LoggerFactory.getLogger(QueryEvaluator.class);
    /** Limits the text of an exception, which must fit into a message. */
    private static final int DESCRIPTION_CHARS_MAX = 4_096;

    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    private final String group;
    private final StateMachine<Object> machine;

    @SuppressWarnings("unchecked")
    public // the group's Machine actor holds states of this state machine
    QueryEvaluator(String group, StateMachine<?> machine) {
        this.group = group;
        this.machine = (StateMachine<Object>) machine;
    }

    StateMachine<?> machine() {
        return machine;
    }

    /** Whether the state machine has a handler for this query. */
    boolean takes(Query<?> query) {
        return query instanceof FeedQuery<?>
                ? machine.options().publishing() != null
                : machine.queries().contains(SealedTypes.classOf(query));
    }

    /** Returns the error message for a query without a handler. */
    String unknown(Query<?> query) {
        Class<?> type = SealedTypes.classOf(query);
        return "No query handler for " + RequestSubmitter.name(type) + " in group " + group + "; add .answering("
                + type.getSimpleName() + ".class, ...) to its state machine on all nodes.";
    }

    /** Whether no later fold can modify this reply. The feed's replies hold arrays, but those never change. */
    static boolean isShareable(Object reply, Query<?> query, Codec codec) {
        return query instanceof FeedQuery<?> || codec.isShareable(reply);
    }

    /** The feed sizes its own pages, whatever the limit of the application's replies is. */
    static int replyBytesMax(Query<?> query, int ofApplication) {
        return query instanceof FeedQuery<?> ? SentCommands.BYTES_MAX : ofApplication;
    }

    /** Runs on the Machine's thread. */
    Object answer(ReadContext context, Query<?> query) {
        String refusal = context.queries().begins(SealedTypes.classOf(query));
        if (refusal != null) {
            throw new NotAppliedException.Overloaded(refusal, RETRY_AFTER);
        }
        try {
            return query instanceof FeedQuery<?> asked
                    ? Objects.requireNonNull(context.feed()).answer(asked)
                    : machine.answer(context.state(), query);
        } catch (TableFailed disk) {
            if (disk.kind() != TableFailed.Kind.UNREADABLE) {
                throw disk;
            }
            NotAppliedException.QueryFailed failed = new NotAppliedException.QueryFailed("A query of group " + group
                    + " failed. " + disk.getMessage() + " Another member may be able to answer it.");
            failed.addSuppressed(disk);
            throw failed;
        } catch (Throwable any) {
            Throwable thrown = ApplicationErrors.caught(any);
            long index = context.index();
            String name = RequestSubmitter.name(SealedTypes.classOf(query));
            LOG.debug("[{} machine] a query failed query={} index={}", group, name, index, thrown);
            NotAppliedException.QueryFailed failed = new NotAppliedException.QueryFailed("The query " + name
                    + " failed at index " + index + " of group " + group + ": " + Remedy.named(describe(thrown), group)
                    + (thrown instanceof EntityRefused
                                    || RefusalCause.of(thrown.toString()).isOfRange()
                            ? ""
                            : " Fix the query handler: it must return a result in every state."));
            failed.addSuppressed(thrown);
            throw failed;
        } finally {
            context.queries().ends();
        }
    }

    /** Returns the exception's class and message as a sentence of bounded length. */
    static String describe(Throwable thrown) {
        String text = thrown.toString();
        String cut = text.length() <= DESCRIPTION_CHARS_MAX ? text : text.substring(0, DESCRIPTION_CHARS_MAX) + "...";
        return cut.endsWith(".") ? cut : cut + ".";
    }
}
