package io.murmuration.core.client;

import io.murmuration.core.client.DeadlineQueue.Alarm;
import io.murmuration.core.client.IntrusiveList.Link;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The client's side of linearizable reads (thesis 6.4). Mutable. A read is confirmed only by a {@code ReadIndex} that
 * was sent after the read came; reads that come together share one. Since a read has no effect, it is asked for again
 * until its deadline, and it is handed to each new Machine until one has carried it out.
 */
final class ReadTracker {
    /** So many reads may wait. */
    static final int READS_MAX = 10_000;
    /** So many ReadIndex may be unanswered; what comes meanwhile shares the next one. */
    static final int ROUNDS_MAX = 2;
    /** In parts of T: one that is unanswered for so long may be lost, and holds up the next one no more. */
    static final int OVERDUE_PARTS = 20;

    private static final long NOT_ASKED = 0;
    private static final long NOT_CONFIRMED = -1;

    private final ClientSettings settings;
    private final LeaderSearch search;
    private final UUID life;

    /** In the order of their numbers, since these ascend. */
    private final IntrusiveList<Read> open = new IntrusiveList<>();

    private int openReads;
    private final IntrusiveList<Read> unconfirmed = new IntrusiveList<>();
    private final DeadlineQueue<Read> deadlines = new DeadlineQueue<>();
    /**
     * What the Machine holds, as it was handed over; also what has expired here meanwhile, so that it is bounded there
     * too.
     */
    private final Map<Long, List<Read>> withMachine = new HashMap<>();

    private int readsWithMachine;
    private long lastHandedOver;

    private final TreeMap<Long, Long> retryAtOfRound = new TreeMap<>();
    private long nextRound = 1;
    private long turn;
    private boolean running;
    private boolean recovering;
    private String whyDown;

    ReadTracker(ClientSettings settings, LeaderSearch search, UUID life, String whyDown) {
        this.settings = settings;
        this.search = search;
        this.life = life;
        this.whyDown = whyDown;
    }

    /** One read without an answer. Mutable. */
    private static final class Read {
        final Request request;
        final boolean local;
        /** The first ReadIndex that was sent after this read came: that one or any later one confirms it. */
        long firstRound = NOT_ASKED;
        /** What must be applied before it is carried out. */
        long index = NOT_CONFIRMED;
        /** Its place among the open ones, or null once it is none. */
        @Nullable
        Link<Read> open;
        /** Its place among the unconfirmed ones, or null. */
        @Nullable
        Link<Read> unconfirmed;
        /** When its caller stops waiting. */
        @Nullable
        Alarm<Read> expiry;

        Read(Request request, boolean local) {
            this.request = request;
            this.local = local;
        }
    }

    // ---- what callers ask

    void read(Request request, List<Effect> out) {
        if (admit(request, out)) {
            Read read = new Read(request, false);
            add(read);
            read.unconfirmed = unconfirmed.add(read);
        }
    }

    /** A read of whatever this node has applied. It waits for a replica that is recovering, and for no other. */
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
     * Asks for an index if a read waits for one and no message on its way covers it.
     *
     * @param probing whether to ask also without a read: commands wait, and nobody has said who leads. A ReadIndex has
     *     no effect, so it may go to a node that only might lead, which a command may not
     */
    void send(boolean probing, long now, List<Effect> out) {
        follow();
        if (search.paused()) {
            return;
        }
        boolean wanted = search.known() ? uncovered() : probing || (running && !unconfirmed.isEmpty());
        boolean mayAsk = retryAtOfRound.isEmpty() || Deadline.due(overdueAt(), now);
        if (!wanted || !mayAsk) {
            return;
        }
        long round = nextRound++;
        if (running) {
            for (Link<Read> latest = unconfirmed.last();
                    latest != null && latest.what.firstRound == NOT_ASKED;
                    latest = latest.former()) {
                latest.what.firstRound = round;
            }
        }
        retryAtOfRound.put(round, now + patience());
        search.asking();
        out.add(new Effect.Send(search.node(), new ClientRpc.ReadIndex(life, round)));
    }

    /**
     * When another ReadIndex may be sent although one is on its way. Not at once: the more reads come together
     * meanwhile and share the next one, the less each of them costs.
     */
    private long overdueAt() {
        if (!search.known() || retryAtOfRound.size() >= ROUNDS_MAX) {
            return Deadline.NEVER;
        }
        return retryAtOfRound.lastEntry().getValue() - patience() + settings.tNanos() / OVERDUE_PARTS;
    }

    /** How long an answer is waited for. */
    private long patience() {
        return settings.tNanos() / 2;
    }

    /** Whether the latest read is confirmed by none of the messages on their way (it was first asked for last). */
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
        }
    }

    // ---- answers

    /** A leader's confirmation, however late: it led after all those reads had come whose message it answers. */
    void ready(String from, ClientRpc.ReadReady ready, List<Effect> out) {
        if (!ready.life().equals(life) || ready.id() >= nextRound) {
            return;
        }
        search.answeredBy(from);
        retryAtOfRound.headMap(ready.id(), true).clear();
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
        if (refused.life().equals(life) && retryAtOfRound.remove(refused.id()) != null) {
            search.refused(refused.refusal(), refused.leader(), now);
        }
    }

    /** The Machine has carried out what was handed over to it by this number. One that has gone since says nothing. */
    void done(long handedOver) {
        List<Read> reads = withMachine.remove(handedOver);
        if (reads != null) {
            readsWithMachine -= reads.size();
            reads.forEach(this::remove);
        }
    }

    // ---- the replica on this node

    /** There is a new Machine: what its predecessor may not have carried out is handed to it. */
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

    /** There is no Machine: local reads fail, the others wait for the next one. */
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

    /** Another group goes by this name now: an index of the former one says nothing. */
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

    // ---- time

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

    /** Gives up on what was not answered in time; what was waiting for it is asked for again. */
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

    private void query(long index, List<Read> reads, List<Effect> out) {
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
