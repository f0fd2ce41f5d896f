package io.murmuration.core.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Messages between a leader's Election and Log during a leadership transfer (thesis 3.10). Only Election knows which
 * voters are reachable and healthy, and only Log knows how much of the log each one holds.
 */
public sealed interface HandOverStep {
    /**
     * From Log: asks Election to choose the target. Election replies with {@link Chosen}, {@link NotYet} or
     * {@link Nobody}.
     *
     * @param among the names of the voters to choose from, or none for all
     */
    record Wanted(List<String> among) implements HandOverStep {
        public Wanted(@Nullable String to) {
            this(to == null ? List.of() : List.of(to));
        }

        /** {@return the only voter to choose from, or else null} */
        public @Nullable String to() {
            return among.size() == 1 ? among.get(0) : null;
        }
    }

    /**
     * From Election: asks Log to hold back proposals and let the target catch up. Log replies with {@link Level} or
     * {@link GivenUp}.
     */
    record Chosen(Peer to) implements HandOverStep {}

    /**
     * From Election: there is no suitable target.
     *
     * @param why the problem and its remedy, in full sentences
     */
    record Nobody(String why) implements HandOverStep {}

    /**
     * From Election: the named target cannot lead yet.
     *
     * @param why the problem, in full sentences
     * @param silent whether it does not answer heartbeats; otherwise it is still applying its log
     */
    record NotYet(String why, boolean silent) implements HandOverStep {}

    /**
     * From Log: the target holds the whole log, so no voter can refuse it as out of date. Election then tells it to
     * campaign.
     */
    record Level(Peer to) implements HandOverStep {}

    /** From Election: the learners that have yet to apply the log, and so could not take over from this node. */
    record Replaying(List<Peer> learners) implements HandOverStep {}

    /** From Election: whether the quorum has the log, but has long been behind in applying it. */
    record Lagging(boolean any) implements HandOverStep {}

    /** From Election: the voters that answer heartbeats, but are stalled, shutting down, or have long been behind. */
    record Stalled(List<Peer> voters) implements HandOverStep {}

    /** From Log: the voters, this one included, that would give the leadership away for their disk or release. */
    record Yielding(List<Peer> voters) implements HandOverStep {}

    /** From Log, and repeated while it holds: it has long refused all commands, because no snapshot has made room. */
    record LogStaysFull() implements HandOverStep {}

    /**
     * From Log, and repeated while it holds: every command has taken a good part of the election timeout.
     *
     * @param slowNanos for how long it has been so much that another leader should try; or 0
     * @param failingNanos for how long callers have been refused, or each entry has taken an election timeout; or 0
     * @param intervalNanos the recent time between two applied entries
     * @param entries over how many entries that was measured
     */
    record AnswersSlowly(long slowNanos, long failingNanos, long intervalNanos, long entries) implements HandOverStep {}

    /** From Log: the transfer is abandoned. This node remains leader and accepts proposals again. */
    record GivenUp() implements HandOverStep {}
}
