package io.murmuration.core.log;

import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.ClientRpc.Open;
import io.murmuration.core.model.ClientRpc.Proposal;
import io.murmuration.core.model.ClientRpc.Propose;
import io.murmuration.core.model.ClientRpc.Refusal;
import io.murmuration.core.model.ClientRpc.Refused;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.request.SourcedCommand;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.LongUnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the leader's proposals, first in a queue and then as entries identified by index <em>and</em> term (thesis
 * 6.3). A copy is reported as definitely not applied only if it was never appended, or if another entry is committed at
 * its index. Truncation is not enough: another node may hold the entry and win an election. On the hot path. Not
 * thread-safe.
 *
 * <p>A retry of a command that is still queued or uncommitted is not logged again: on a slow disk the duplicates would
 * delay every command and so cause more retries. The retry takes the place of the earlier copy, which is definitely
 * refused. Queued commands that their Gateway has given up on are dropped, so that they do not delay those that it
 * waits for.
 */
final class Proposals {
    /** How many bytes may wait in the queue. */
    static final long QUEUE_BYTES_MAX = 16L << 20;
    /** The maximum number of remembered runs from past leaderships. An evicted run's outcome stays unknown. */
    static final int DOUBTS_MAX = 1_024;
    /** What an entry costs beyond its payload, as {@link Entry#size} counts. */
    private static final long ENTRY_BYTES = 32;
    /** The size that an {@link Open} counts against the limits. */
    static final long OPEN_BYTES = ENTRY_BYTES + Payload.SMALL;

    /** The Machine's own entries have this in place of a Gateway, and no node. They get no refusals. */
    private static final UUID MACHINE = new UUID(0, 0);

    private final ArrayDeque<Copy> queue = new ArrayDeque<>();
    /** The uncommitted runs in the log, in order. */
    private final ArrayDeque<Run> appended = new ArrayDeque<>();
    /** The runs from past leaderships whose outcome is unknown. */
    private final ArrayDeque<Run> doubts = new ArrayDeque<>();
    /** The messages with commands in {@link #queue} or {@link #appended}, by Gateway instance id, oldest first. */
    private final Map<UUID, ArrayDeque<Copy>> uncommitted = new HashMap<>();

    private int queued;
    private long queueBytes;
    private boolean flushAsked;

    /** One message of a Gateway. Its payloads follow each other in the queue. */
    private static final class Copy {
        final String node;
        final UUID gatewayId;
        final long batch;
        final long millis;
        final List<Long> sequences;
        final List<Payload> payloads;
        int taken;
        /** Whether a dry run has included it, so that it must stay in the queue. */
        boolean peeked;
        /** How many of its payloads are known to be committed. */
        int committed;
        /** No sequence number in this or an earlier uncommitted message of its Gateway is higher. */
        long highestSequence;
        /** For each payload, the number of the message that it stands for; null until a retry replaces one. */
        private long @Nullable [] batches;

        Copy(String node, UUID gatewayId, long batch, long millis, List<Long> sequences, List<Payload> payloads) {
            this.node = node;
            this.gatewayId = gatewayId;
            this.batch = batch;
            this.millis = millis;
            this.sequences = sequences;
            this.payloads = payloads;
        }

        long batchAt(int position) {
            return batches == null ? batch : batches[position];
        }

        /** Assigns the payload to the later of two messages, and returns the number of the earlier one. */
        long merge(int position, long retry) {
            if (batches == null) {
                batches = new long[payloads.size()];
                Arrays.fill(batches, batch);
            }
            long before = batches[position];
            batches[position] = Math.max(before, retry);
            return Math.min(before, retry);
        }

        /** An {@link Open} has no sequence numbers. */
        List<Long> sequences(int from, int until) {
            return sequences.isEmpty() ? sequences : sequences.subList(from, until);
        }
    }

    /** Payloads {@code from} to {@code until} of a copy, appended consecutively in one term from {@code first} on. */
    private record Run(Copy copy, int from, int until, EntryId first) {
        long last() {
            return first.index() + until - from - 1;
        }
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

    long queueBytes() {
        return queueBytes;
    }

    /**
     * Drops this Gateway's queued messages in which all sequence numbers are below the lowest that it waits for. Their
     * callers already have an outcome, so no refusal is sent.
     */
    void dropAbandoned(Propose message) {
        ArrayDeque<Copy> copies = uncommitted.get(message.gatewayId());
        if (copies == null || copies.element().highestSequence >= message.lowest()) {
            return;
        }
        Set<Copy> abandoned = copies.stream()
                .filter(copy -> !copy.peeked && copy.taken == 0 && copy.highestSequence < message.lowest())
                .collect(Collectors.toSet());
        if (abandoned.isEmpty()) {
            return;
        }
        abandoned.forEach(copy -> count(copy, -1));
        queue.removeAll(abandoned);
        copies.removeAll(abandoned);
        if (copies.isEmpty()) {
            uncommitted.remove(message.gatewayId());
        }
    }

    void add(LogState state, String node, Propose message, long millis) {
        ArrayDeque<Copy> earlier = uncommitted.get(message.gatewayId());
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
        boolean logsSources = state.members().featureLevel() >= FeatureLevel.KEPT_WORK;
        for (Proposal proposal : fresh) {
            highest = Math.max(highest, proposal.sequence());
            sequences.add(proposal.sequence());
            Encoded command = logsSources ? proposal.command() : SourcedCommand.unwrap(proposal.command());
            payloads.add(new Payload.Proposed(message.session(), proposal.sequence(), message.lowest(), command));
        }
        Copy copy = new Copy(node, message.gatewayId(), message.batch(), millis, sequences, payloads);
        copy.highestSequence = highest;
        uncommitted
                .computeIfAbsent(copy.gatewayId, gatewayId -> new ArrayDeque<>(2))
                .add(copy);
        enqueue(copy);
    }

    /**
     * Merges the retries in a message into the copies that wait, and returns its other commands. The Gateway waits for
     * the later message, so the refusal of the earlier one only tells it that a single copy can take effect.
     */
    private static List<Proposal> mergeRetries(LogState state, ArrayDeque<Copy> earlier, Propose message) {
        Map<Long, Proposal> fresh = new LinkedHashMap<>();
        message.proposals().forEach(proposal -> fresh.put(proposal.sequence(), proposal));
        Map<Long, List<Long>> replaced = new TreeMap<>();
        for (Copy copy : earlier) {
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

    void add(String node, Open message, long millis) {
        Payload open = new Payload.OpenSession(message.gatewayId(), node);
        enqueue(new Copy(node, message.gatewayId(), message.batch(), millis, List.of(), List.of(open)));
    }

    /** Queues entries that the Machine has requested. */
    void add(List<Payload> payloads, long millis) {
        enqueue(new Copy("", MACHINE, 0, millis, List.of(), payloads));
    }

    /** Queues an entry of the Machine before all others. No dry run may be in flight. */
    void addFirst(Payload payload, long millis) {
        Copy copy = new Copy(
                "", MACHINE, 0, queue.isEmpty() ? millis : queue.element().millis, List.of(), List.of(payload));
        queue.addFirst(copy);
        count(copy, 1);
    }

    /** Returns what {@link #take} would, and leaves it in the queue. */
    List<Entry> peek(long lastIndex, long term, long bytesMax, int countMax) {
        List<Entry> batch = new ArrayList<>();
        long bytes = 0;
        for (Copy copy : queue) {
            for (Payload payload : copy.payloads.subList(copy.taken, copy.payloads.size())) {
                bytes += ENTRY_BYTES + payload.size();
                if (batch.size() == countMax || (!batch.isEmpty() && bytes > bytesMax)) {
                    return batch;
                }
                copy.peeked = true;
                batch.add(new Entry(new EntryId(lastIndex + batch.size() + 1, term), copy.millis, payload));
            }
        }
        return batch;
    }

    /** Takes the batch that follows {@code lastIndex}: as many queued entries as fit, but at least one. */
    List<Entry> take(long lastIndex, long term, long bytesMax, int countMax) {
        List<Entry> batch = new ArrayList<>();
        long bytes = 0;
        for (Copy copy = queue.peek(); copy != null; copy = queue.peek()) {
            int from = copy.taken;
            EntryId first = new EntryId(lastIndex + batch.size() + 1, term);
            boolean full = false;
            while (copy.taken < copy.payloads.size() && !full) {
                Payload payload = copy.payloads.get(copy.taken);
                long size = ENTRY_BYTES + payload.size();
                full = batch.size() == countMax || (!batch.isEmpty() && bytes + size > bytesMax);
                if (!full) {
                    batch.add(new Entry(new EntryId(lastIndex + batch.size() + 1, term), copy.millis, payload));
                    bytes += size;
                    copy.taken++;
                }
            }
            if (copy.taken > from) {
                appended.add(new Run(copy, from, copy.taken, first));
            }
            if (full) {
                break;
            }
            queue.remove();
        }
        queued -= batch.size();
        queueBytes -= bytes;
        return List.copyOf(batch);
    }

    /** Stops tracking the committed entries. The Machine replies to their clients. */
    void committed(long commit) {
        for (Run next = appended.peek(); next != null && next.last() <= commit; next = appended.peek()) {
            appended.remove();
            Copy copy = next.copy();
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
        for (Copy copy : queue) {
            refuse(state, copy, copy.taken, copy.payloads.size(), leader, true);
        }
        queue.clear();
        uncommitted.clear();
        queued = 0;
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

    private void enqueue(Copy copy) {
        queue.add(copy);
        count(copy, 1);
    }

    /** Adds a whole message to the size of the queue, or with a sign of -1 subtracts it. */
    private void count(Copy copy, int sign) {
        queued += sign * copy.payloads.size();
        for (Payload payload : copy.payloads) {
            queueBytes += sign * (ENTRY_BYTES + payload.size());
        }
    }

    private static void refuse(
            LogState state, Copy copy, int from, int until, @Nullable String leader, boolean surely) {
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
