package io.murmuration.core.client;

import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.Members;
import java.time.Duration;
import java.util.List;

/** An action that a {@link Client} asks its actor to perform. Effects must be performed in order. */
public sealed interface Effect {
    /**
     * Calls the port's method for this effect.
     *
     * @param port performs the effect
     */
    void to(Port port);

    /** Performs effects, with one method for each kind. */
    interface Port {
        void send(Send send);

        void answer(Answer answer);

        void settled(Settled settled);

        void fail(Fail fail);

        void query(Query query);

        void sendQuery(SendQuery send);

        void queryAnswer(QueryAnswer answer);

        /**
         * Calls {@link Client#flush} after the messages that are now in the mailbox.
         *
         * @param flush the effect
         */
        void flushSoon(FlushSoon flush);

        void report(Report report);
    }

    /**
     * Sends a message to a node's Log.
     *
     * @param node the node's name
     * @param rpc the message, which carries the instance id to send it under
     */
    record Send(String node, ClientRpc rpc) implements Effect {
        @Override
        public void to(Port port) {
            port.send(this);
        }
    }

    /**
     * Completes a command. {@code reply} is a {@code Replied}, a {@code Declined} or an {@code Unencodable}.
     *
     * @param number the request
     * @param index the log index at which the command took effect
     * @param reply the fold's result
     */
    record Answer(long number, long index, ClientRpc.Reply reply) implements Effect {
        @Override
        public void to(Port port) {
            port.answer(this);
        }
    }

    /**
     * Completes an admin request successfully.
     *
     * @param number the request
     * @param members the current configuration
     */
    record Settled(long number, Members members) implements Effect {
        @Override
        public void to(Port port) {
            port.settled(this);
        }
    }

    /**
     * Fails a command, a read, an admin request or a query.
     *
     * @param number the request
     * @param failure the kind of failure
     * @param sentence what happened and what to do
     * @param retryAfter how long to wait before a retry; zero unless something is short
     */
    record Fail(long number, Failure failure, String sentence, Duration retryAfter) implements Effect {
        Fail(long number, Failure failure, String sentence) {
            this(number, failure, sentence, Duration.ZERO);
        }

        @Override
        public void to(Port port) {
            port.fail(this);
        }
    }

    /**
     * Has this node's Machine execute reads as soon as it has applied an index.
     *
     * @param handedOver this effect's number, to be passed to {@link Client#readsDone}
     * @param index the index to wait for; 0 for local reads
     * @param numbers the reads, ascending
     */
    record Query(long handedOver, long index, List<Long> numbers) implements Effect {
        /** Copies the list. */
        public Query {
            numbers = List.copyOf(numbers);
        }

        @Override
        public void to(Port port) {
            port.query(this);
        }
    }

    /**
     * Sends a query to the Gateway of a node that has a replica.
     *
     * @param node the node's name
     * @param rpc the query, which carries the instance id to send it under
     */
    record SendQuery(String node, ClientRpc.Query rpc) implements Effect {
        @Override
        public void to(Port port) {
            port.sendQuery(this);
        }
    }

    /**
     * Completes a typed query. {@code reply} is a {@code Replied}, or a {@code Declined} or {@code Unencodable} if the
     * query failed.
     *
     * @param number the request
     * @param index the reply reflects the log up to this index
     * @param reply the node's reply
     */
    record QueryAnswer(long number, long index, ClientRpc.Reply reply) implements Effect {
        @Override
        public void to(Port port) {
            port.queryAnswer(this);
        }
    }

    /** Requests a flush once the mailbox has been drained, so that waiting requests are sent together. */
    record FlushSoon() implements Effect {
        @Override
        public void to(Port port) {
            port.flushSoon(this);
        }
    }

    /**
     * Logs that a session was opened or lost.
     *
     * @param sentence what happened
     */
    record Report(String sentence, Severity severity) implements Effect {
        /** How much the event matters to an operator. */
        public enum Severity {
            ROUTINE,
            NOTABLE,
            WARNING
        }

        public Report(String sentence) {
            this(sentence, Severity.NOTABLE);
        }

        public Report(String sentence, boolean warning) {
            this(sentence, warning ? Severity.WARNING : Severity.NOTABLE);
        }

        public boolean warning() {
            return severity == Severity.WARNING;
        }

        @Override
        public void to(Port port) {
            port.report(this);
        }
    }
}
