package io.murmuration.core.client;

import io.murmuration.core.model.flow.Patience;
import java.util.Comparator;

/**
 * A caller's request and its deadline.
 *
 * @param number the number that the Gateway assigned, in ascending order
 * @param askedAt when the request was submitted, in nanoseconds of the monotonic clock
 * @param deadline when the caller stops waiting, on the same clock
 * @param essential whether it is never refused for lack of time, because it comes from an operator or another shard
 */
public record Request(long number, long askedAt, long deadline, boolean essential) {
    /** Orders by deadline, then by number. */
    static final Comparator<Request> BY_DEADLINE = (one, other) -> one.deadline == other.deadline
            ? Long.compare(one.number, other.number)
            : Long.signum(one.deadline - other.deadline);

    /** Creates the request of an ordinary caller. */
    public Request(long number, long askedAt, long deadline) {
        this(number, askedAt, deadline, false);
    }

    long timeout() {
        return deadline - askedAt;
    }

    int patience() {
        return Patience.of(timeout());
    }
}
