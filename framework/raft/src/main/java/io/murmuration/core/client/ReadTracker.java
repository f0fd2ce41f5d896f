package io.murmuration.core.client;

import io.murmuration.core.client.DeadlineQueue.Alarm;
import io.murmuration.core.client.IntrusiveList.Link;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.flow.Pipeline;
import io.murmuration.core.model.time.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Tracks linearizable reads (thesis 6.4) and local reads. Only a {@code ReadIndex} that was sent after a read arrived
 * can confirm it, and concurrent reads share one. A read has no effect, so it is retried until its deadline, and passed
 * to each new Machine until one has executed it. Not thread-safe.
 */
final class ReadTracker {
    /** The maximum number of pending reads. */
    static final int READS_MAX = 10_000;
    /** The most ReadIndex messages in flight under load. Reads that arrive meanwhile share the next one. */
    static final int ROUNDS_MAX = 2;
    /** A ReadIndex that is unanswered for T divided by this may be lost, and no longer delays the next one. */
    static final int OVERDUE_PARTS = 20;

    private static final long NOT_ASKED = 0;
    private static final long NOT_CONFIRMED = -1;

    private final ClientSettings settings;
    private final LeaderSearch search;
    private final UUID gatewayId;

    /** The pending reads, in ascending order of their numbers. */
    private final IntrusiveList<Read> open = new IntrusiveList<>();

    private int openReads;
    private final IntrusiveList<Read> unconfirmed = new IntrusiveList<>();
    private final DeadlineQueue<Read> deadlines = new DeadlineQueue<>();
    /** The batches of reads passed to the Machine. Includes expired reads, so that the limit bounds the Machine too. */
    private final Map<Long, List<Read>> withMachine = new HashMap<>();

    private int readsWithMachine;
    private long lastHandedOver;

    private final TreeMap<Long, Long> retryAtOfRound = new TreeMap<>();
    private Pipeline rounds = new Pipeline();
    /**
     * Whether the pipeline admitted the last message. If all in flight are lost, one more follows when it is overdue.
     */
    private boolean pipelined;

    private long nextRound = 1;
    private long turn;
    private boolean running;
    private boolean recovering;
    private String whyDown;

    ReadTracker(ClientSettings settings, LeaderSearch search, UUID gatewayId, String whyDown) {
        this.settings = settings;
        this.search = search;
        this.gatewayId = gatewayId;
        this.whyDown = whyDown;
    }

    /** A pending read. */
    private static final class Read {
        final Request request;
        final boolean local;
        /** The first ReadIndex sent after this read arrived. That one or any later one confirms it. */
        long firstRound = NOT_ASKED;
        /** The index that must be applied before the read is executed. */
        long index = NOT_CONFIRMED;
        /** Its link among the pending reads, or null once it has completed. */
        @Nullable
        Link<Read> open;
        /** Its link among the unconfirmed reads, or null. */
        @Nullable
        Link<Read> unconfirmed;

        @Nullable
        Alarm<Read> expiry;

        Read(Request request, boolean local) {
            this.request = request;
            this.local = local;
        }
    }

    // ---- requests

    void read(Request request, List<Effect> out) {
        String leader = search.relayed();
        if (leader != null && readsWithMachine >= READS_MAX / 2) {
            // These stay with the Machine until the link is back, and must leave room for local reads.
            out.add(new Effect.Fail(
                    request.number(), Failure.NO_LEADER, ErrorMessages.cutOff(settings.group(), leader)));
        } else if (admit(request, out)) {
            Read read = new Read(request, false);
            add(read);
            read.unconfirmed = unconfirmed.add(read);
        }
    }

    /** Reads whatever this node has applied. Waits for a recovering replica, but fails if it is otherwise down. */
    void local(Request request, List<Effect> out) {
        if (!running && !recovering) {
            out.add(down(request));
        } else if (admit(request, out)) {
            Read read = new Read(request, true);
            read.index = 0;
            add(read);
            if (running) {
                query(0, List.of(read), out);
            }
        }
    }

    /** Removes the selected reads, and returns their numbers. */
    List<Long> withdraw(LongPredicate which) {
        List<Long> numbers = new ArrayList<>();
        for (Read read : open.all()) {
            if (which.test(read.request.number())) {
                remove(read);
                numbers.add(read.request.number());
            }
        }
        return numbers;
    }

    void recovering(boolean now) {
        recovering = now;
    }

    private boolean admit(Request request, List<Effect> out) {
        if (Math.max(openReads, readsWithMachine) < READS_MAX) {
            return true;
        }
        Duration after = settings.retryAfter(0);
        String sentence = ErrorMessages.tooManyReads(settings.group(), READS_MAX, after);
        out.add(new Effect.Fail(request.number(), Failure.OVERLOADED, sentence, after));
        return false;
    }

    // ---- sending

    /**
     * Sends a ReadIndex if a read needs one and no in-flight message covers it.
     *
     * @param probing whether commands are pending, so that one is also sent to find an unknown leader. Unlike a
     *     command, a ReadIndex has no effect and may go to a node that is only a guess
     */
    void send(boolean probing, long now, List<Effect> out) {
        follow();
        if (search.paused()) {
            return;
        }
        boolean wanted = search.known() ? uncovered() : probing || (running && !unconfirmed.isEmpty());
        boolean admitted = search.known() && rounds.size() > 0 && rounds.admits(now);
        if (!wanted || !(admitted || retryAtOfRound.isEmpty() || Deadline.due(overdueAt(), now))) {
            return;
        }
        pipelined = admitted;
        long round = nextRound++;
        if (running) {
            for (Link<Read> latest = unconfirmed.last();
                    latest != null && latest.what.firstRound == NOT_ASKED;
                    latest = latest.former()) {
                latest.what.firstRound = round;
            }
        }
        retryAtOfRound.put(round, now + replyTimeout());
        rounds.sent(round, now);
        search.asking();
        out.add(new Effect.Send(search.node(), new ClientRpc.ReadIndex(gatewayId, round)));
    }

    /** When another ReadIndex may be sent while one is in flight. The delay lets more reads share the next one. */
    private long overdueAt() {
        if (!search.known() || (retryAtOfRound.size() >= ROUNDS_MAX && !pipelined)) {
            return Deadline.NEVER;
        }
        return retryAtOfRound.lastEntry().getValue() - replyTimeout() + settings.tNanos() / OVERDUE_PARTS;
    }

    /** How long to wait for a reply. */
    private long replyTimeout() {
        return settings.tNanos() / 2;
    }

    /** Whether no in-flight message can confirm the latest read. If one can, it also confirms all earlier reads. */
    private boolean uncovered() {
        Link<Read> latest = unconfirmed.last();
        if (!running || latest == null) {
            return false;
        }
        long first = latest.what.firstRound;
        return first == NOT_ASKED || retryAtOfRound.isEmpty() || retryAtOfRound.lastKey() < first;
    }

    private void follow() {
        if (turn != search.turns()) {
            turn = search.turns();
            retryAtOfRound.clear();
            rounds = new Pipeline();
        }
    }

    // ---- replies

    /** Handles a confirmation. Even a late one is valid: its sender was the leader after those reads had arrived. */
    void ready(String from, ClientRpc.ReadReady ready, long now, List<Effect> out) {
        if (!ready.gatewayId().equals(gatewayId) || ready.id() >= nextRound) {
            return;
        }
        search.confirmedBy(from);
        retryAtOfRound.headMap(ready.id(), true).clear();
        rounds.answered(ready.id(), now);
        List<Read> confirmed = new ArrayList<>();
        for (Link<Read> first = unconfirmed.first(); first != null; first = unconfirmed.first()) {
            Read read = first.what;
            if (read.firstRound == NOT_ASKED || read.firstRound > ready.id()) {
                break;
            }
            read.index = ready.index();
            unconfirmed.remove(first);
            read.unconfirmed = null;
            confirmed.add(read);
        }
        if (running && !confirmed.isEmpty()) {
            query(ready.index(), confirmed, out);
        }
    }

    void refused(ClientRpc.ReadRefused refused, long now) {
        follow();
        if (refused.gatewayId().equals(gatewayId) && retryAtOfRound.remove(refused.id()) != null) {
            search.refused(refused.refusal(), refused.leader(), now);
        }
    }

    /** Releases a batch that the Machine has executed. Ignores batches of an earlier Machine. */
    void done(long handedOver) {
        List<Read> reads = withMachine.remove(handedOver);
        if (reads != null) {
            readsWithMachine -= reads.size();
            reads.forEach(this::remove);
        }
    }

    // ---- the replica on this node

    /** Passes a new Machine the confirmed reads that its predecessor may not have executed. */
    void up(List<Effect> out) {
        running = true;
        forgetMachine();
        TreeMap<Long, List<Read>> byIndex = new TreeMap<>();
        for (Read read : open.all()) {
            if (read.index != NOT_CONFIRMED) {
                byIndex.computeIfAbsent(read.index, index -> new ArrayList<>()).add(read);
            }
        }
        byIndex.forEach((index, reads) -> query(index, reads, out));
    }

    /** Handles the loss of the Machine. Local reads fail unless it is recovering; the others wait for the next one. */
    void down(String why, List<Effect> out) {
        running = false;
        forgetMachine();
        whyDown = why;
        for (Read read : open.all()) {
            if (read.local && !recovering) {
                remove(read);
                out.add(down(read.request));
            }
        }
    }

    private void forgetMachine() {
        withMachine.clear();
        readsWithMachine = 0;
    }

    /** Discards all read indexes, because a different group now has this name. */
    void forget() {
        retryAtOfRound.clear();
        unconfirmed.clear();
        for (Read read : open.all()) {
            if (!read.local) {
                read.firstRound = NOT_ASKED;
                read.index = NOT_CONFIRMED;
                read.unconfirmed = unconfirmed.add(read);
            }
        }
    }

    // ---- timers

    /** When the oldest read that waits for a leader was submitted. */
    long waitingSince() {
        Link<Read> first = unconfirmed.first();
        return first == null || !running ? Deadline.NEVER : first.what.request.askedAt();
    }

    long wakeAt() {
        long at = deadlines.at();
        if (retryAtOfRound.isEmpty()) {
            return at;
        }
        at = Deadline.earlier(at, retryAtOfRound.firstEntry().getValue());
        boolean waits = !search.paused() && search.known() && uncovered();
        return waits ? Deadline.earlier(at, overdueAt()) : at;
    }

    void expire(long now, List<Effect> out) {
        for (Read read = deadlines.first();
                read != null && Deadline.due(read.request.deadline(), now);
                read = deadlines.first()) {
            remove(read);
            out.add(tooLate(read, now));
        }
    }

    private Effect.Fail tooLate(Read read, long now) {
        if (!running) {
            return down(read.request);
        }
        if (read.local) {
            String sentence = ErrorMessages.notCarriedOut(settings.group(), read.request, now);
            return new Effect.Fail(read.request.number(), Failure.CLOSED, sentence);
        }
        String sentence = read.index == NOT_CONFIRMED
                ? ErrorMessages.noLeader(settings.group(), read.request, search, now)
                : ErrorMessages.notApplied(settings.group(), read.request, read.index, now);
        return new Effect.Fail(read.request.number(), Failure.NO_LEADER, sentence);
    }

    /** Abandons ReadIndex messages that timed out, so that their reads get a new one. */
    void retry(long now) {
        follow();
        boolean silent = false;
        while (!retryAtOfRound.isEmpty()
                && Deadline.due(retryAtOfRound.firstEntry().getValue(), now)) {
            retryAtOfRound.pollFirstEntry();
            silent = true;
        }
        if (silent) {
            search.silent();
        }
    }

    void close(String why, List<Effect> out) {
        for (Read read : open.all()) {
            remove(read);
            String sentence = ErrorMessages.closed(settings.group(), why);
            out.add(new Effect.Fail(read.request.number(), Failure.CLOSED, sentence));
        }
    }

    // ---- bookkeeping

    private Effect.Fail down(Request request) {
        return new Effect.Fail(request.number(), Failure.CLOSED, ErrorMessages.replicaDown(settings.group(), whyDown));
    }

    /** The Machine queues each batch by the patience of its reads. */
    private void query(long index, List<Read> reads, List<Effect> out) {
        int ranks = 0;
        for (Read read : reads) {
            ranks |= 1 << read.request.patience();
        }
        if (Integer.bitCount(ranks) == 1) {
            handOver(index, reads, out);
            return;
        }
        reads.stream()
                .collect(Collectors.groupingBy(read -> read.request.patience(), TreeMap::new, Collectors.toList()))
                .values()
                .forEach(alike -> handOver(index, alike, out));
    }

    private void handOver(long index, List<Read> reads, List<Effect> out) {
        long handedOver = ++lastHandedOver;
        withMachine.put(handedOver, reads);
        readsWithMachine += reads.size();
        List<Long> numbers = new ArrayList<>(reads.size());
        for (Read read : reads) {
            numbers.add(read.request.number());
        }
        out.add(new Effect.Query(handedOver, index, numbers));
    }

    private void add(Read read) {
        Request request = read.request;
        read.open = open.add(read);
        openReads++;
        read.expiry = deadlines.set(request.deadline(), request.number(), read);
    }

    private void remove(Read read) {
        if (read.open == null) {
            return;
        }
        open.remove(read.open);
        read.open = null;
        openReads--;
        deadlines.cancel(read.expiry);
        if (read.unconfirmed != null) {
            unconfirmed.remove(read.unconfirmed);
            read.unconfirmed = null;
        }
    }
}
