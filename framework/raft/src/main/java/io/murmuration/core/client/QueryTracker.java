package io.murmuration.core.client;

import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.ClientRpc.Refusal;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.request.WaitQuery;
import io.murmuration.core.model.time.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Sends typed queries to other nodes. It prefers the member that is likely to answer first, and temporarily skips one
 * that times out or refuses. A query has no effect, so it is retried elsewhere until its deadline, and the first reply
 * wins. Each node reads linearizably after it has received the query, so any reply reflects all commands that were
 * acknowledged before the query was submitted (thesis 6.4).
 *
 * <p>A query stays with a member that reports its function as running. That cannot be interrupted, so each copy of a
 * long or endless one would stall another member. Not thread-safe.
 */
final class QueryTracker {
    /** The maximum number of pending queries. */
    static final int QUERIES_MAX = 10_000;

    /** An unanswered query is retried elsewhere after T, and then after twice as long each time, up to 8 T. */
    private static final int DOUBLINGS_MAX = 3;
    /** How long a node is skipped after a timeout or refusal, in T. After that, a single query probes it. */
    private static final int AVOIDED_FOR = 4;

    private final ClientSettings settings;
    private final UUID gatewayId;

    private final TreeMap<Long, Asked> open = new TreeMap<>();
    private final TreeMap<Long, Asked> unsent = new TreeMap<>();
    private final TreeSet<Asked> deadlines =
            new TreeSet<>((one, other) -> Request.BY_DEADLINE.compare(one.request, other.request));
    /** The queries that are waiting for a reply or for their next attempt. */
    private final TreeSet<Asked> timers = new TreeSet<>(Asked.BY_TIMER);

    /** Whether a member with another release may answer a query that has failed for a reason. */
    private final Predicate<String> isOfOneRelease;

    /** Whether only one member may have what a query asks for. The others answer quickly, but in vain. */
    private final Predicate<Encoded> seeksOneMember;

    private List<String> nodes;
    private @Nullable String preferred;
    private @Nullable String lastAnswered;
    private int turn;
    private int seekingTurn;
    private long retries;
    /** Until when each node is skipped. Bounded by the list of nodes. */
    private final Map<String, Long> avoided = new HashMap<>();

    /** Those of them that were overloaded. They are alive, so a query that the others decline waits for them. */
    private final Set<String> overloaded = new HashSet<>();

    private long bytes;

    /** When each node last answered a query. Bounded by the list of nodes. */
    private final Map<String, Progress> progress = new HashMap<>();

    /** How many pending queries were last sent to each node. */
    private final Map<String, Integer> unanswered = new HashMap<>();

    /** Since when queries have kept being refused by all members as overloaded, and when the last one was. */
    private long overloadedSince;

    private long overloadedAt = Deadline.NEVER;

    /** A node has answered at one time a query that was sent at another. */
    private record Progress(long sentAt, long answeredAt) {}

    /** The pending long polls. Their sender bounds them, so they do not count toward the limits here. */
    private int polls;

    private final Set<Asked> unsentPolls = new LinkedHashSet<>();
    private final PollRate pollRate = new PollRate();

    QueryTracker(
            ClientSettings settings,
            UUID gatewayId,
            Predicate<String> isOfOneRelease,
            Predicate<Encoded> seeksOneMember) {
        this.seeksOneMember = seeksOneMember;
        this.isOfOneRelease = isOfOneRelease;
        this.settings = settings;
        this.gatewayId = gatewayId;
        this.nodes = settings.members();
    }

    /** A pending query. */
    private static final class Asked {
        static final Comparator<Asked> BY_TIMER = (one, other) -> one.timer == other.timer
                ? Long.compare(one.request.number(), other.request.number())
                : Long.signum(one.timer - other.timer);

        final Request request;
        final Encoded query;
        /** Null for an ordinary query. */
        final @Nullable Duration hold;
        /** The nodes that it was sent to. */
        final Set<String> asked = new LinkedHashSet<>();
        /** The node that it was last sent to. */
        @Nullable
        String node;

        @Nullable
        String countedAt;

        /** Where it is sent next, or null for the next node in turn. */
        @Nullable
        String next;

        /** Whether that node's reply is still expected. */
        boolean waiting;
        /** When to retry elsewhere; undefined while it is unsent. */
        long timer;

        int tries;

        long sentAt;

        /** The node that is running its function, and until when that node's last report holds. */
        @Nullable
        String runsOn;

        long runsUntil;
        /** The refusals since the last pause. */
        int refusals;

        /** Its pauses for overloaded members, each of which is twice as long as the last. */
        int backoffs;
        /** The latest refusal, or null. */
        ClientRpc.@Nullable QueryRefused refused;
        /**
         * The answer of a node whose release cannot serve the query. It counts once the other nodes have been tried.
         */
        Effect.@Nullable QueryAnswer declined;

        Asked(Request request, Encoded query) {
            WaitQuery poll = WaitQuery.of(query);
            this.hold = poll == null ? null : Duration.ofMillis(poll.holdMillis());
            this.request = request;
            this.query = query;
        }
    }

    // ---- requests

    void ask(Request request, Encoded query, List<Effect> out) {
        Asked asked = new Asked(request, query);
        int queries = open.size() - polls;
        if (asked.hold == null && (queries >= QUERIES_MAX || bytes + query.size() > settings.bytesMax())) {
            Duration after = settings.retryAfter(0);
            String sentence = ErrorMessages.tooManyQueries(
                    settings.group(), queries, QUERIES_MAX, bytes, settings.bytesMax(), after);
            out.add(new Effect.Fail(request.number(), Failure.OVERLOADED, sentence, after));
            return;
        }
        open.put(request.number(), asked);
        enqueue(asked);
        deadlines.add(asked);
        count(asked, 1);
    }

    /** If a cancellation is lost or overtakes its query, the query runs and its answer is ignored. */
    void withdraw(long number, List<Effect> out) {
        Asked asked = open.get(number);
        if (asked != null) {
            remove(asked);
            for (String node : asked.asked) {
                out.add(new Effect.SendQuery(node, ClientRpc.Query.cancelling(gatewayId, number)));
            }
        }
    }

    private void count(Asked asked, int sign) {
        if (asked.hold == null) {
            bytes += (long) sign * asked.query.size();
        } else {
            polls += sign;
        }
    }

    /** Updates the nodes that queries are sent to. */
    void nodes(List<String> now) {
        nodes = List.copyOf(now);
        avoided.keySet().removeIf(node -> !isTarget(node));
        overloaded.retainAll(nodes);
        progress.keySet().retainAll(nodes);
    }

    /** Sets the node to try first. Queries that wait for another node, which may have left long ago, go to it too. */
    void prefer(@Nullable String node) {
        boolean changed = node != null && !node.equals(preferred);
        preferred = node;
        if (changed) {
            resend(asked -> !Objects.equals(asked.node, node));
        }
    }

    private boolean isTarget(String node) {
        return nodes.contains(node) || node.equals(preferred);
    }

    /** How often a query was sent again. */
    long retries() {
        return retries;
    }

    // ---- sending

    void send(long now, List<Effect> out) {
        if (nodes.isEmpty()) {
            return;
        }
        List<Asked> due = new ArrayList<>(unsent.values());
        for (Iterator<Asked> each = unsentPolls.iterator(); each.hasNext() && pollRate.take(now); each.remove()) {
            due.add(each.next());
        }
        for (Asked asked : due) {
            String node = asked.declined == null ? next(asked, now) : untried(asked, now);
            if (node == null) {
                remove(asked);
                out.add(Objects.requireNonNull(asked.declined));
                continue;
            }
            asked.node = node;
            countAt(node, asked);
            asked.next = null;
            asked.asked.add(node);
            asked.waiting = true;
            unsent.remove(asked.request.number());
            long held = asked.hold == null ? 0 : asked.hold.toNanos();
            schedule(asked, now + held + (settings.tNanos() << Math.min(asked.tries, DOUBLINGS_MAX)));
            retries += Math.min(asked.tries, 1);
            asked.tries++;
            asked.sentAt = now;
            long timeoutMillis = Math.max(1, (asked.request.deadline() - now) / 1_000_000);
            out.add(new Effect.SendQuery(
                    node, new ClientRpc.Query(gatewayId, asked.request.number(), asked.query, timeoutMillis)));
        }
    }

    /** The quickest node that is not being skipped, preferably not the one that was tried last. */
    private String next(Asked asked, long now) {
        if (asked.next != null) {
            return asked.next;
        }
        for (int left = seeksOneMember.test(asked.query) ? nodes.size() : 0; left > 0; left--) {
            seekingTurn = (seekingTurn + 1) % nodes.size();
            String node = nodes.get(seekingTurn);
            if (!node.equals(asked.node) && maySend(node, now)) {
                return node;
            }
        }
        String alive = lastAnswered;
        // A dead node is noticed only after the hold time, so a long poll is never used to probe one.
        boolean held = asked.hold != null && !asked.hold.isZero();
        if (held && alive != null && !alive.equals(asked.node) && isTarget(alive) && !avoided.containsKey(alive)) {
            return alive;
        }
        String first = preferred;
        if (first != null && !first.equals(asked.node) && maySend(first, now)) {
            return first;
        }
        String best = null;
        for (int i = 0; i < nodes.size(); i++) {
            String node = inTurn();
            if (!node.equals(asked.node)
                    && Deadline.due(avoided.getOrDefault(node, now), now)
                    && (best == null || expectedWait(node, now) < expectedWait(best, now))) {
                best = node;
            }
        }
        if (best != null && maySend(best, now)) {
            turn = nodes.indexOf(best);
            return best;
        }
        String node = inTurn();
        return node.equals(asked.node) ? inTurn() : node;
    }

    /** All quick nodes count alike, and so does an idle one whose last answer is too old to tell. */
    private long expectedWait(String node, long now) {
        int queued = unanswered.getOrDefault(node, 0);
        Progress last = progress.get(node);
        long took = last == null || (queued == 0 && now - last.answeredAt() >= AVOIDED_FOR * settings.tNanos())
                ? 0
                : last.answeredAt() - last.sentAt();
        return (queued + 1) * Math.max(settings.tNanos() / 50, took);
    }

    /** Counts a query at the node that it was last sent to, or at none. */
    private void countAt(@Nullable String node, Asked asked) {
        if (asked.countedAt != null) {
            unanswered.computeIfPresent(asked.countedAt, (same, count) -> count == 1 ? null : count - 1);
        }
        asked.countedAt = asked.hold == null ? node : null;
        if (asked.countedAt != null) {
            unanswered.merge(asked.countedAt, 1, Integer::sum);
        }
    }

    private @Nullable String untried(Asked asked, long now) {
        for (String node : nodes) {
            if (!asked.asked.contains(node) && maySend(node, now)) {
                return node;
            }
        }
        return nodes.stream().filter(overloaded::contains).findFirst().orElse(null);
    }

    private String inTurn() {
        turn = (turn + 1) % nodes.size();
        return nodes.get(turn);
    }

    /** A node whose skip period has ended gets only one query per period until it replies. */
    private boolean maySend(String node, long now) {
        Long until = avoided.get(node);
        if (until == null) {
            return true;
        }
        if (!Deadline.due(until, now)) {
            return false;
        }
        avoided.put(node, now + AVOIDED_FOR * settings.tNanos());
        return true;
    }

    private void avoid(String node, long now) {
        overloaded.remove(node);
        if (isTarget(node)) {
            avoided.put(node, now + AVOIDED_FOR * settings.tNanos());
        }
    }

    // ---- replies

    /** Completes a query with the first reply from any node, and ignores later ones. */
    void answered(String from, ClientRpc.Answer answer, long now, List<Effect> out) {
        if (!answer.gatewayId().equals(gatewayId)) {
            return;
        }
        avoided.remove(from);
        overloaded.remove(from);
        lastAnswered = from;
        Asked asked = open.get(answer.id());
        if (asked == null) {
            return;
        }
        if (asked.hold == null && from.equals(asked.node) && isTarget(from)) {
            progress.put(from, new Progress(asked.sentAt, now));
        }
        Effect.QueryAnswer result = new Effect.QueryAnswer(asked.request.number(), answer.index(), answer.reply());
        boolean ofRelease = answer.index() == 0
                && answer.reply() instanceof ClientRpc.Reply.Declined declined
                && isOfOneRelease.test(declined.reason());
        if (!ofRelease) {
            remove(asked);
            out.add(result);
        } else if (asked.waiting && from.equals(asked.node)) {
            asked.declined = result;
            asked.waiting = false;
            timers.remove(asked);
            enqueue(asked);
        }
    }

    /** Retries on another node immediately, but pauses for T / 5 after as many refusals as there are nodes. */
    void refused(String from, ClientRpc.QueryRefused refused, long now, List<Effect> out) {
        if (!refused.gatewayId().equals(gatewayId)) {
            return;
        }
        Asked running = open.get(refused.runningId());
        if (refused.runningId() != 0 && running != null) {
            running.runsOn = from;
            running.runsUntil = now + settings.tNanos();
            return;
        }
        Asked asked = open.get(refused.id());
        if (asked != null && asked.refused == null && asked.asked.contains(from)) {
            asked.refused =
                    refused; // Even after the query has moved on, this may be the only reason that a node gives.
        }
        if (asked == null || !asked.waiting || !from.equals(asked.node) || asked.runsOn != null) {
            return;
        }
        if (asked.hold != null) {
            pollRate.refused(now);
        }
        avoid(from, now);
        if (refused.refusal() == ClientRpc.Refusal.OVERLOADED) {
            overloaded.add(from);
        }
        // The attempt that follows an overload may fail only because it has so little time left.
        asked.refused =
                asked.refused != null && asked.refused.refusal() == Refusal.OVERLOADED ? asked.refused : refused;
        asked.refusals++;
        asked.waiting = false;
        timers.remove(asked);
        if (asked.refusals < nodes.size()) {
            enqueue(asked);
        } else if (refused.refusal() == Refusal.OVERLOADED && isOverloadedForLong(asked, now)) {
            remove(asked);
            out.add(tooLate(asked, "", now));
        } else {
            asked.refusals = 0;
            boolean backsOff = asked.hold == null && refused.refusal() == Refusal.OVERLOADED;
            schedule(
                    asked,
                    now + ((settings.tNanos() / 5) << (backsOff ? Math.min(asked.backoffs++, DOUBLINGS_MAX) : 0)));
        }
    }

    /** Retries carry a burst past the members' limits. Once they have gone on for a timeout, they only add load. */
    private boolean isOverloadedForLong(Asked asked, long now) {
        if (asked.hold != null || asked.declined != null) {
            return false;
        }
        if (overloadedAt == Deadline.NEVER || now - overloadedAt > 2 * settings.tNanos()) {
            overloadedSince = now;
        }
        overloadedAt = now;
        return now - overloadedSince >= asked.request.timeout();
    }

    /** Whether its node is working through the queries before it, so that a copy elsewhere would be wasted. */
    private boolean isQueued(Asked asked, long now) {
        Progress last = asked.waiting && asked.hold == null ? progress.get(asked.node) : null;
        return last != null && asked.sentAt - last.sentAt() >= 0 && now - last.answeredAt() < settings.tNanos() / 2;
    }

    // ---- timers

    long wakeAt() {
        long at =
                deadlines.isEmpty() ? Deadline.NEVER : deadlines.first().request.deadline();
        at = unsentPolls.isEmpty() ? at : Deadline.earlier(at, pollRate.resumeAt());
        return timers.isEmpty() ? at : Deadline.earlier(at, timers.first().timer);
    }

    /** Fails the queries whose deadline has passed. A query has no effect, so its outcome is never unknown. */
    void expire(long now, String notJoined, List<Effect> out) {
        while (!deadlines.isEmpty() && Deadline.due(deadlines.first().request.deadline(), now)) {
            Asked asked = deadlines.first();
            remove(asked);
            out.add(tooLate(asked, notJoined, now));
        }
    }

    private Effect.Fail tooLate(Asked asked, String notJoined, long now) {
        Request request = asked.request;
        String group = settings.group();
        if (!notJoined.isEmpty()) {
            return new Effect.Fail(
                    request.number(), Failure.NO_LEADER, ErrorMessages.notJoined(group, request, now, notJoined));
        }
        ClientRpc.QueryRefused last = asked.refused;
        String sentence = last == null
                ? ErrorMessages.noAnswer(group, request, asked.asked, null, now)
                : String.format(
                        Locale.ROOT,
                        "No member of group %s answered the query within %,d ms, and nothing took effect (asked:"
                                + " %s; last refusal: %s)",
                        group,
                        (now - request.askedAt()) / 1_000_000,
                        String.join(", ", asked.asked),
                        last.why());
        if (last != null && last.refusal() == Refusal.OVERLOADED) {
            return new Effect.Fail(request.number(), Failure.OVERLOADED, sentence, settings.retryAfter(0));
        }
        return new Effect.Fail(request.number(), Failure.NO_LEADER, sentence);
    }

    /** Gives up on nodes that did not answer in time, and ends pauses. */
    void retry(long now) {
        while (!timers.isEmpty() && Deadline.due(timers.first().timer, now)) {
            Asked asked = timers.first();
            timers.remove(asked);
            asked.runsOn = Deadline.due(asked.runsUntil, now) ? null : asked.runsOn;
            if (asked.runsOn != null || isQueued(asked, now)) {
                schedule(asked, now + settings.tNanos() / 2);
                continue;
            }
            if (asked.waiting && asked.node != null) {
                avoid(asked.node, now);
            }
            asked.waiting = false;
            enqueue(asked);
        }
    }

    /** Resends this node's unanswered queries to other nodes. */
    void gone(String node, long now) {
        avoid(node, now);
        timers.forEach(asked -> asked.runsOn = node.equals(asked.runsOn) ? null : asked.runsOn);
        resend(asked -> node.equals(asked.node));
    }

    /** Sends the queries that wait for this node again, and to it first. */
    void pathChanged(String node) {
        avoided.remove(node);
        resend(asked -> node.equals(asked.node));
        for (Asked asked : open.values()) {
            asked.node = asked.waiting ? asked.node : null;
        }
    }

    /** Sends the queries that have waited for T to the leader, because several followers may be catching up. */
    void sendOverdueTo(String leader, long now) {
        for (Asked asked : timers) {
            boolean overdue = asked.waiting && asked.hold == null && now - asked.request.askedAt() >= settings.tNanos();
            asked.next = overdue && !isQueued(asked, now) && asked.declined == null && !asked.asked.contains(leader)
                    ? leader
                    : null;
        }
        resend(asked -> asked.next != null);
    }

    /** Skips all other nodes, instead of waiting for each of them in turn. */
    void onlyReaches(String leader, Set<String> members, long now) {
        avoided.remove(leader);
        for (String node : nodes) {
            if (!node.equals(leader) && !members.contains(node)) {
                gone(node, now);
            }
        }
    }

    /** Since when the oldest answer has been due. For a long poll, that can be in the future. */
    long waitingSince() {
        long since = Deadline.NEVER;
        for (Asked asked : open.values()) {
            since = Deadline.earlier(since, asked.request.askedAt() + (asked.hold == null ? 0 : asked.hold.toNanos()));
        }
        return since;
    }

    private void resend(Predicate<Asked> which) {
        for (Asked asked : List.copyOf(timers)) {
            if (asked.waiting && asked.runsOn == null && which.test(asked)) {
                timers.remove(asked);
                asked.waiting = false;
                enqueue(asked);
            }
        }
    }

    void close(String why, List<Effect> out) {
        for (Asked asked : new ArrayList<>(open.values())) {
            remove(asked);
            String sentence = ErrorMessages.closed(settings.group(), why);
            out.add(new Effect.Fail(asked.request.number(), Failure.CLOSED, sentence));
        }
    }

    // ---- bookkeeping

    private void enqueue(Asked asked) {
        if (asked.hold == null) {
            unsent.put(asked.request.number(), asked);
        } else {
            unsentPolls.add(asked);
        }
    }

    private void schedule(Asked asked, long at) {
        asked.timer = at;
        timers.add(asked);
    }

    private void remove(Asked asked) {
        countAt(null, asked);
        open.remove(asked.request.number());
        unsent.remove(asked.request.number());
        unsentPolls.remove(asked);
        deadlines.remove(asked);
        timers.remove(asked);
        count(asked, -1);
    }
}
