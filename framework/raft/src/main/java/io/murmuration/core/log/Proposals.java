package io.murmuration.core.log;

import io.murmuration.core.log.QueuedMessage.Kind;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.ClientRpc.Open;
import io.murmuration.core.model.ClientRpc.Proposal;
import io.murmuration.core.model.ClientRpc.Propose;
import io.murmuration.core.model.ClientRpc.Refusal;
import io.murmuration.core.model.ClientRpc.Refused;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.flow.Patience;
import io.murmuration.core.model.time.Deadline;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiPredicate;
import java.util.function.LongUnaryOperator;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the leader's proposals, first in a queue and then as entries identified by index <em>and</em> term (thesis
 * 6.3). A copy is reported as definitely not applied only if it was never appended, or if another entry is committed at
 * its index. Truncation is not enough: another node may hold the entry and win an election. On the hot path. Not
 * thread-safe.
 *
 * <p>A retry of a command that is still queued or uncommitted is not logged again: on a slow disk the duplicates would
 * delay every command and so cause more retries. The retry takes the place of the earlier copy, which is definitely
 * refused.
 */
final class Proposals {
    /** How many bytes may wait in the queue. */
    static final long QUEUE_BYTES_MAX = 16L << 20;
    /** The maximum number of remembered runs from past leaderships. An evicted run's outcome stays unknown. */
    static final int DOUBTS_MAX = 1_024;
    /**
     * How much older than its batch a timestamp may be. A longer wait would use up the delays of the timers that the
     * command schedules. The log would also take a long step back after an entry that has passed the queue, mistake
     * that for a change of the clock, and count the time twice.
     */
    private static final long STAMP_AGE_NANOS_MAX = 1_000_000_000;

    /** What an entry costs beyond its payload, as {@link Entry#size} counts. */
    private static final long ENTRY_BYTES = 32;
    /** The size that an {@link Open} counts against the limits. */
    static final long OPEN_BYTES = ENTRY_BYTES + Payload.SMALL;

    /** The Machine's own entries have this in place of a Gateway, and no node. They get no refusals. */
    private static final UUID MACHINE = new UUID(0, 0);

    private final ArrayDeque<QueuedMessage> queue = new ArrayDeque<>();
    private final CallerOrder order = new CallerOrder(queue);
    /** The uncommitted runs in the log, in order. */
    private final ArrayDeque<Run> appended = new ArrayDeque<>();
    /** The runs from past leaderships whose outcome is unknown. */
    private final ArrayDeque<Run> doubts = new ArrayDeque<>();
    /** The messages with commands in {@link #queue} or {@link #appended}, by Gateway instance id, oldest first. */
    private final Map<UUID, ArrayDeque<QueuedMessage>> uncommitted = new HashMap<>();

    /** From this wait on, the kinds of work take turns. */
    private final long backlogNanos;

    /** Callers that have waited this long no longer hold up the Machine's own entries. */
    private final long precedenceNanos;

    private int queued;
    private int queuedOwn;
    private int queuedEssential;
    private Kind lastTaken = Kind.CALLER;
    private long queueBytes;
    private boolean flushAsked;
    private long batchAt;

    /** Payloads {@code from} to {@code until} of a copy, appended consecutively in one term from {@code first} on. */
    private record Run(QueuedMessage copy, int from, int until, EntryId first) {
        long last() {
            return first.index() + until - from - 1;
        }
    }

    Proposals(long electionTimeoutNanos) {
        this.backlogNanos = electionTimeoutNanos / 5;
        this.precedenceNanos = 4 * electionTimeoutNanos;
    }

    /** The size that a message counts against the limits. */
    static long size(Propose message) {
        long size = 0;
        for (Proposal proposal : message.proposals()) {
            size += ENTRY_BYTES + Payload.SMALL + proposal.command().size();
        }
        return size;
    }

    static long size(Payload payload) {
        return ENTRY_BYTES + payload.size();
    }

    /** Whether to request a flush. Only one request is outstanding at a time, even across leaderships. */
    boolean askForFlush() {
        boolean first = !flushAsked;
        flushAsked = true;
        return first;
    }

    void flushed() {
        flushAsked = false;
    }

    boolean isEmpty() {
        return queue.isEmpty();
    }

    /** How many entries wait in the queue. */
    int size() {
        return queued;
    }

    int size(Kind kind) {
        return switch (kind) {
            case CALLER -> queued - queuedOwn - queuedEssential;
            case OWN -> queuedOwn;
            case ESSENTIAL -> queuedEssential;
        };
    }

    long queueBytes() {
        return queueBytes;
    }

    void add(LogState state, String node, Propose message, Moment at) {
        ArrayDeque<QueuedMessage> earlier = uncommitted.get(message.gatewayId());
        long highest = earlier == null ? 0 : earlier.getLast().highestSequence;
        List<Proposal> fresh = message.proposals();
        // Sequence numbers ascend within a message, so the first one shows whether it can contain a retry.
        if (earlier != null && !fresh.isEmpty() && fresh.get(0).sequence() <= highest) {
            fresh = mergeRetries(state, earlier, message);
        }
        if (fresh.isEmpty()) {
            return;
        }
        List<Long> sequences = new ArrayList<>(fresh.size());
        List<Payload> payloads = new ArrayList<>(fresh.size());
        for (Proposal proposal : fresh) {
            highest = Math.max(highest, proposal.sequence());
            sequences.add(proposal.sequence());
            payloads.add(
                    new Payload.Proposed(message.session(), proposal.sequence(), message.lowest(), proposal.command()));
        }
        // The messages of one session must not overtake each other.
        Kind kind = earlier == null ? Kind.of(fresh) : earlier.element().kind;
        QueuedMessage copy =
                new QueuedMessage(kind, node, message.gatewayId(), message.batch(), at, sequences, payloads);
        copy.highestSequence = highest;
        boolean continues = earlier != null
                && earlier.getLast().taken < earlier.getLast().payloads.size();
        copy.rank = earlier != null && continues ? earlier.getLast().rank : order.unknownRank();
        uncommitted
                .computeIfAbsent(copy.gatewayId, gatewayId -> new ArrayDeque<>(2))
                .add(copy);
        enqueue(copy);
    }

    /**
     * Merges the retries in a message into the copies that wait, and returns its other commands. The Gateway waits for
     * the later message, so the refusal of the earlier one only tells it that a single copy can take effect.
     */
    private static List<Proposal> mergeRetries(LogState state, ArrayDeque<QueuedMessage> earlier, Propose message) {
        Map<Long, Proposal> fresh = new LinkedHashMap<>();
        message.proposals().forEach(proposal -> fresh.put(proposal.sequence(), proposal));
        Map<Long, List<Long>> replaced = new TreeMap<>();
        for (QueuedMessage copy : earlier) {
            for (int at = copy.committed; at < copy.sequences.size(); at++) {
                Long sequence = copy.sequences.get(at);
                // The same message delivered twice replaces nothing.
                if (fresh.remove(sequence) != null && copy.batchAt(at) != message.batch()) {
                    replaced.computeIfAbsent(copy.merge(at, message.batch()), batch -> new ArrayList<>())
                            .add(sequence);
                }
            }
        }
        String own = state.self().node();
        replaced.forEach((batch, sequences) -> state.emit(new Effect.Answer(
                earlier.element().node,
                new Refused(message.gatewayId(), batch, sequences, Refusal.OVERLOADED, own, true))));
        return List.copyOf(fresh.values());
    }

    void add(String node, Open message, Moment at) {
        Payload open = new Payload.OpenSession(message.gatewayId(), node);
        enqueue(new QueuedMessage(
                Kind.ESSENTIAL, node, message.gatewayId(), message.batch(), at, List.of(), List.of(open)));
    }

    /** Queues entries that the Machine has requested. */
    void add(List<Payload> payloads, Moment at) {
        enqueue(new QueuedMessage(Kind.OWN, "", MACHINE, 0, at, List.of(), payloads));
    }

    /** Queues an entry of the Machine before all others. No dry run may be in flight. */
    void addFirst(Payload payload, Moment at) {
        Moment stamp = queue.isEmpty() ? at : queue.element().arrival;
        QueuedMessage copy = new QueuedMessage(Kind.OWN, "", MACHINE, 0, stamp, List.of(), List.of(payload));
        queue.addFirst(copy);
        count(Kind.OWN, payload, 1);
    }

    Kind lastTaken() {
        return lastTaken;
    }

    Kind firstKind() {
        return queue.element().kind;
    }

    /** How many entries precede the first of another kind. */
    int leadingOfFirstKind() {
        return queue.stream()
                .takeWhile(copy -> copy.kind == firstKind())
                .mapToInt(copy -> copy.payloads.size() - copy.taken)
                .sum();
    }

    /** Whether several kinds of work are queued, and one has had to wait. */
    boolean takeTurns(long now) {
        return queued > 0 && size(firstKind()) < queued && waitedNanos(now) >= backlogNanos;
    }

    /** Moves the kind that was taken last behind the others, if they take turns. No dry run may be in flight. */
    void passTurn(long now) {
        if (!takeTurns(now) || size(lastTaken) == 0) {
            return;
        }
        List<QueuedMessage> overtaken = new ArrayList<>();
        // A timer must not fire before a command that has arrived in time to cancel it.
        long waited = precedence(lastTaken, now);
        queue.removeIf(copy -> (copy.kind == lastTaken || (copy.kind == Kind.OWN && now - copy.queuedAt <= waited))
                && overtaken.add(copy));
        queue.addAll(overtaken);
    }

    /** The longest wait of a kind, without the ranks whose backlog is so long that they would starve the timers. */
    private long precedence(Kind kind, long now) {
        long[] byRank = new long[Patience.RANKS];
        for (QueuedMessage copy : queue) {
            if (copy.kind == kind) {
                byRank[copy.rank] = Math.max(byRank[copy.rank], now - copy.queuedAt);
            }
        }
        return Arrays.stream(byRank)
                .filter(wait -> wait <= precedenceNanos)
                .max()
                .orElse(0);
    }

    /** How long the oldest entry has been in the queue, or 0. */
    long waitedNanos(long now) {
        return Math.max(
                waitedNanos(Kind.CALLER, now), Math.max(waitedNanos(Kind.OWN, now), waitedNanos(Kind.ESSENTIAL, now)));
    }

    long waitedNanos(Kind kind, long now) {
        long waited = 0;
        if (size(kind) > 0) {
            for (QueuedMessage copy : queue) {
                if (copy.kind == kind) {
                    waited = Math.max(waited, now - copy.queuedAt);
                    if (!order.isMixed()) {
                        break;
                    }
                }
            }
        }
        return waited;
    }

    /** Asks each Gateway for the deadlines that are missing, and again after an interval. */
    void askForDeadlines(LogState state, long interval, long now) {
        Map<UUID, List<Long>> missing = new LinkedHashMap<>();
        Set<UUID> silent = new HashSet<>();
        for (QueuedMessage copy : queue) {
            List<Long> sequences = copy.askedAt == Deadline.NEVER || now - copy.askedLastAt >= interval
                    ? copy.withoutDeadline()
                    : List.of();
            if (!sequences.isEmpty()) {
                if (copy.askedAt != Deadline.NEVER) {
                    silent.add(copy.gatewayId);
                }
                copy.askedAt = Deadline.earlier(copy.askedAt, now);
                copy.askedLastAt = now;
                missing.computeIfAbsent(copy.gatewayId, gatewayId -> new ArrayList<>())
                        .addAll(sequences);
            }
        }
        // A backlog that was resent after a failover has no deadlines, and must not hold up the other callers.
        silent.forEach(gatewayId -> rank(Objects.requireNonNull(uncommitted.get(gatewayId)), Patience.RANKS - 1));
        missing.forEach((gatewayId, sequences) -> state.emit(new Effect.Answer(
                Objects.requireNonNull(uncommitted.get(gatewayId)).element().node,
                Refused.askingForDeadlines(gatewayId, sequences))));
    }

    void setDeadlines(ClientRpc.Deadlines message) {
        ArrayDeque<QueuedMessage> copies = uncommitted.get(message.gatewayId());
        if (copies != null) {
            Map<Long, ClientRpc.TimeLeft> told = new HashMap<>();
            message.commands().forEach(each -> told.put(each.sequence(), each));
            copies.forEach(copy -> copy.setDeadlines(told));
            rank(copies, copies.getLast().rank);
        }
    }

    /** A session is as patient as its most patient command. */
    private void rank(ArrayDeque<QueuedMessage> session, int ifUnknown) {
        if (session.element().kind == Kind.CALLER) {
            int known =
                    session.stream().mapToInt(QueuedMessage::knownRank).max().orElse(-1);
            order.rank(session, known < 0 ? ifUnknown : known);
        }
    }

    /**
     * Tests the Gateways' entries after the first {@code reserved} of the queue, and definitely refuses the late ones.
     *
     * @param cause what the queue waits for, as a clause for the callers; null if it is simply too long
     */
    void shed(
            LogState state,
            int reserved,
            @Nullable String cause,
            BiPredicate<QueuedMessage, DeadlineCheck.@Nullable Due> isLate) {
        int skipped = 0;
        int before = queued;
        Map<Long, List<Long>> late = new TreeMap<>();
        for (QueuedMessage copy : queue) {
            int skips = Math.min(reserved - skipped, copy.payloads.size() - copy.taken);
            skipped += skips;
            if (copy.node.isEmpty()) {
                continue;
            }
            copy.removeLate(copy.taken + skips, due -> isLate.test(copy, due), at -> {
                late.computeIfAbsent(copy.batchAt(at), batch -> new ArrayList<>())
                        .add(copy.sequences.get(at));
                count(copy.kind, copy.payloads.get(at), -1);
            });
            late.forEach((batch, sequences) -> state.emit(new Effect.Answer(
                    copy.node, new Refused(copy.gatewayId, batch, sequences, Refusal.TOO_LATE, cause, true))));
            late.clear();
        }
        if (queued < before) {
            queue.removeIf(copy -> copy.taken == copy.payloads.size());
            uncommitted.values().forEach(copies -> copies.removeIf(copy -> copy.committed == copy.payloads.size()));
            uncommitted.values().removeIf(ArrayDeque::isEmpty);
        }
    }

    /** Fixes the order and the timestamps of the next batch, which must be the same in its dry run and in the log. */
    void beginBatch(long now) {
        batchAt = now;
        order.arrange();
    }

    private long millisOf(QueuedMessage copy) {
        return copy.arrival.millis() + Math.max(0, batchAt - copy.arrival.nanos() - STAMP_AGE_NANOS_MAX) / 1_000_000;
    }

    /** Returns what {@link #take} would, and leaves it in the queue. */
    List<Entry> peek(long lastIndex, long term, long bytesMax, int countMax) {
        List<Entry> batch = new ArrayList<>();
        long bytes = 0;
        for (QueuedMessage copy : queue) {
            for (Payload payload : copy.payloads.subList(copy.taken, copy.payloads.size())) {
                bytes += size(payload);
                if (batch.size() == countMax || (!batch.isEmpty() && bytes > bytesMax)) {
                    return batch;
                }
                batch.add(new Entry(new EntryId(lastIndex + batch.size() + 1, term), millisOf(copy), payload));
            }
        }
        return batch;
    }

    /**
     * Takes the batch that follows {@code lastIndex}: as many queued entries as fit, but at least one.
     *
     * @param parts receives each message that has contributed, and its number of entries
     */
    List<Entry> take(long lastIndex, long term, long bytesMax, int countMax, ObjIntConsumer<QueuedMessage> parts) {
        List<Entry> batch = new ArrayList<>();
        long bytes = 0;
        for (QueuedMessage copy = queue.peek(); copy != null; copy = queue.peek()) {
            int from = copy.taken;
            EntryId first = new EntryId(lastIndex + batch.size() + 1, term);
            boolean full = false;
            while (copy.taken < copy.payloads.size() && !full) {
                Payload payload = copy.payloads.get(copy.taken);
                long size = ENTRY_BYTES + payload.size();
                full = batch.size() == countMax || (!batch.isEmpty() && bytes + size > bytesMax);
                if (!full) {
                    batch.add(new Entry(new EntryId(lastIndex + batch.size() + 1, term), millisOf(copy), payload));
                    bytes += size;
                    copy.taken++;
                    count(copy.kind, payload, -1);
                    lastTaken = copy.kind;
                }
            }
            if (copy.taken > from) {
                appended.add(new Run(copy, from, copy.taken, first));
                parts.accept(copy, copy.taken - from);
            }
            if (full) {
                break;
            }
            queue.remove();
        }
        return List.copyOf(batch);
    }

    /** Stops tracking the committed entries. The Machine replies to their clients. */
    void committed(long commit) {
        for (Run next = appended.peek(); next != null && next.last() <= commit; next = appended.peek()) {
            appended.remove();
            QueuedMessage copy = next.copy();
            copy.committed = next.until();
            if (copy.committed == copy.sequences.size()) {
                uncommitted.computeIfPresent(copy.gatewayId, (gatewayId, copies) -> {
                    copies.remove();
                    return copies.isEmpty() ? null : copies;
                });
            }
        }
    }

    /** Refuses all proposals when leadership ends: appended ones as unknown, queued ones as definitely not applied. */
    void stepDown(LogState state, @Nullable String leader) {
        for (Run run : appended) {
            refuse(state, run.copy(), run.from(), run.until(), leader, false);
            doubts.add(run);
            if (doubts.size() > DOUBTS_MAX) {
                doubts.remove();
            }
        }
        appended.clear();
        for (QueuedMessage copy : queue) {
            refuse(state, copy, copy.taken, copy.payloads.size(), leader, true);
        }
        queue.clear();
        uncommitted.clear();
        queued = 0;
        queuedOwn = 0;
        queuedEssential = 0;
        queueBytes = 0;
    }

    /** Definitely refuses the entries of past leaderships at whose index another entry has been committed. */
    void settle(LogState state, @Nullable String leader) {
        if (doubts.isEmpty()) {
            return;
        }
        long commit = state.commit();
        LongUnaryOperator termAt = state.tail()::term;
        Iterator<Run> each = doubts.iterator();
        while (each.hasNext()) {
            Run run = each.next();
            if (run.last() > commit) {
                continue;
            }
            if (run.first().index() <= state.tail().base().index()) {
                // That index has been compacted, so the outcome stays unknown.
                each.remove();
                continue;
            }
            int lost = run.from();
            while (lost < run.until()
                    && termAt.applyAsLong(index(run, lost)) == run.first().term()) {
                lost++;
            }
            if (lost < run.until()) {
                refuse(state, run.copy(), lost, run.until(), leader, true);
            }
            each.remove();
        }
    }

    private static long index(Run run, int position) {
        return run.first().index() + position - run.from();
    }

    private void enqueue(QueuedMessage copy) {
        queue.add(copy);
        for (Payload payload : copy.payloads) {
            count(copy.kind, payload, 1);
        }
    }

    private void count(Kind kind, Payload payload, int sign) {
        queued += sign;
        queuedOwn += kind == Kind.OWN ? sign : 0;
        queuedEssential += kind == Kind.ESSENTIAL ? sign : 0;
        queueBytes += sign * size(payload);
    }

    private static void refuse(
            LogState state, QueuedMessage copy, int from, int until, @Nullable String leader, boolean surely) {
        if (copy.node.isEmpty()) {
            return;
        }
        int start = from;
        for (int end = from + 1; end <= until; end++) {
            long batch = copy.batchAt(start);
            if (end == until || copy.batchAt(end) != batch) {
                ClientRpc refused = new Refused(
                        copy.gatewayId, batch, copy.sequences(start, end), Refusal.NOT_LEADER, leader, surely);
                state.emit(new Effect.Answer(copy.node, refused));
                start = end;
            }
        }
    }
}
