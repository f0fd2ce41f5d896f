package io.murmuration.core.log;

import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.flow.Patience;
import io.murmuration.core.model.request.SourcedCommand;
import io.murmuration.core.model.request.SystemCommand;
import io.murmuration.core.model.time.Deadline;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One message of a Gateway. Its payloads follow each other in the queue of {@link Proposals}. */
final class QueuedMessage {
    /** The kinds of work that take turns in the queue. */
    enum Kind {
        /** The commands of ordinary callers. */
        CALLER,
        /** Timers, results of effects and other entries of the Machine. */
        OWN,
        /** New sessions, and the commands of other shards and of operators. */
        ESSENTIAL;

        /** A Gateway sends essential commands in a session of their own, unless its release is older. */
        static Kind of(List<ClientRpc.Proposal> proposals) {
            for (ClientRpc.Proposal each : proposals) {
                if (!SourcedCommand.hasDependency(each.command()) && SystemCommand.of(each.command()) == null) {
                    return CALLER;
                }
            }
            return ESSENTIAL;
        }
    }

    final Kind kind;
    final String node;
    final UUID gatewayId;
    final long batch;
    final long queuedAt;
    final List<Long> sequences;
    final List<Payload> payloads;

    final Moment arrival;

    /** The {@link Patience} of its session, if that is one of callers. */
    int rank;

    int taken;
    /** How many of its payloads are known to be committed. */
    int committed;
    /** No sequence number in this or an earlier uncommitted message of its Gateway is higher. */
    long highestSequence;
    /** For each payload, the number of the message that it stands for; null until a retry replaces one. */
    private long @Nullable [] batches;

    /** When its Gateway was first asked for the deadlines. Any answer may belong to that question. */
    long askedAt = Deadline.NEVER;

    long askedLastAt;

    private Map<Long, DeadlineCheck.Due> deadlines = Map.of();

    QueuedMessage(
            Kind kind,
            String node,
            UUID gatewayId,
            long batch,
            Moment at,
            List<Long> sequences,
            List<Payload> payloads) {
        this.node = node;
        this.gatewayId = gatewayId;
        this.batch = batch;
        this.kind = kind;
        this.arrival = at;
        this.queuedAt = at.nanos();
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

    /** Counts from the question, so that a slow link or a full mailbox leaves a command less time, not more. */
    void setDeadlines(Map<Long, ClientRpc.TimeLeft> told) {
        for (Long sequence : askedAt == Deadline.NEVER ? List.<Long>of() : withoutDeadline()) {
            ClientRpc.TimeLeft time = told.get(sequence);
            if (time != null) {
                deadlines = deadlines.isEmpty() ? new HashMap<>() : deadlines;
                deadlines.put(
                        sequence,
                        new DeadlineCheck.Due(
                                askedAt + time.leftMillis() * 1_000_000, time.timeoutMillis() * 1_000_000));
            }
        }
    }

    /** The highest rank among the known timeouts of its queued commands, or -1. */
    int knownRank() {
        int highest = -1;
        for (int at = taken; at < sequences.size() && !deadlines.isEmpty(); at++) {
            DeadlineCheck.Due due = deadlines.get(sequences.get(at));
            highest = due == null || due.timeout == 0 ? highest : Math.max(highest, Patience.of(due.timeout));
        }
        return highest;
    }

    /** The queued commands whose deadline is not known. */
    List<Long> withoutDeadline() {
        return deadlines.size() == sequences.size()
                ? List.of()
                : sequences(taken, payloads.size()).stream()
                        .filter(sequence -> !deadlines.containsKey(sequence))
                        .toList();
    }

    /** Removes the late commands from a position on, and passes the position of each to {@code removed} first. */
    void removeLate(int from, Predicate<DeadlineCheck.@Nullable Due> isLate, IntConsumer removed) {
        int kept = from;
        for (int at = from; at < payloads.size(); at++) {
            if (isLate.test(deadlines.isEmpty() ? null : deadlines.get(sequences.get(at)))) {
                removed.accept(at);
                deadlines.remove(sequences.get(at));
            } else {
                move(at, kept++);
            }
        }
        if (kept < payloads.size()) {
            sequences.subList(kept, sequences.size()).clear();
            payloads.subList(kept, payloads.size()).clear();
        }
    }

    private void move(int from, int to) {
        if (from != to) {
            sequences.set(to, sequences.get(from));
            payloads.set(to, payloads.get(from));
            if (batches != null) {
                batches[to] = batches[from];
            }
        }
    }
}
