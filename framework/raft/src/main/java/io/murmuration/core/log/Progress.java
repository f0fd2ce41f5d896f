package io.murmuration.core.log;

import io.murmuration.core.model.LogRpc.Distrusted;
import io.murmuration.core.model.LogRpc.PiecesHeld;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.flow.LinkWindow;
import io.murmuration.core.model.flow.Pipeline;
import io.murmuration.core.model.flow.RoundTrips;
import io.murmuration.core.model.time.Deadline;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tracks one follower on the leader: nextIndex and matchIndex of figure 2, and the messages in flight. A probed
 * follower gets one message at a time, a replicating one a window of them, and a damaged one no entries. The match
 * index never decreases. Not thread-safe.
 *
 * <p>A timeout does not show that entries are lost, because they may wait for a slow link or disk. They stay in flight,
 * and are sent again only if the follower rejects an empty probe that was sent after them.
 */
final class Progress {
    /** How many messages may be unanswered while replicating. */
    static final int WINDOW_MESSAGES = 4;
    /** How many bytes of entries may be unanswered while replicating. */
    static final long WINDOW_BYTES = 1L << 20;
    /** The window of a distant follower: all of the leader's batches, and as many messages with a commit index. */
    static final int DISTANT_WINDOW_MESSAGES = 2 * Pipeline.DEPTH_MAX;
    /** The range of that window's bytes. The largest fills a gigabit link with a round trip of 30 ms. */
    static final long DISTANT_BYTES_MIN = WINDOW_MESSAGES * Replication.MESSAGE_BYTES;

    static final long DISTANT_BYTES_MAX = 4L << 20;

    /** How many unanswered probes are remembered: an answer may take longer than the next probe waits for it. */
    private static final int PROBES_MAX = 16;

    /** Entries as small as a no-op cost less to send again than to ask about. */
    private static final int TRIFLE_BYTES = 128;

    /** The follower's replication state. */
    enum State {
        /** The leader does not know where the logs diverge or what has arrived, and sends one message at a time. */
        PROBING,
        /** The logs match up to {@code next - 1} if nothing in flight is lost. */
        REPLICATING,
        /** It needs compacted entries, and must pull a snapshot (§7). */
        SNAPSHOTTING,
        /** It has lost acknowledged entries, and is excluded from replication and the quorum in this term. */
        DAMAGED
    }

    /** An unanswered message; {@code matched} is the match index when it was sent. */
    record Flight(long sequence, long previous, long last, long commit, long bytes, long sentAt, long matched) {}

    private final Peer peer;
    private final CatchUpPacer pacer;
    private final ArrayDeque<Flight> flights = new ArrayDeque<>();
    private final RoundTrips trips = new RoundTrips();
    private final PieceSender pieces = new PieceSender(this);
    private final LagMeter meter;
    private State state = State.PROBING;
    private long next;
    private long match;
    private long sequence;
    private long bytes;
    private long distantBytes = DISTANT_BYTES_MIN;
    private long sentAt;
    private long heardAt;
    private long sentCommitIndex;
    private long commitNotificationDueAt = Deadline.NEVER;
    private boolean reported;
    private final Refill refill = new Refill();

    /** When it last made progress. */
    private long lastProgressAt;

    /** When it last fell behind the end of the log. */
    private long fellBehindAt;

    private boolean snapshotUnavailable;

    /** Shrinks while its log is full, and grows by an eighth of what it accepts: a refusal wastes all in flight. */
    private long roomBytes = DISTANT_BYTES_MAX;

    private final CommitNotificationLimiter notificationLimiter = new CommitNotificationLimiter();

    private boolean everHeard;
    private boolean lineageSent;
    /** The highest commit index that it is known to have received. */
    private long acknowledgedCommitIndex;
    /** The index of the configuration that removed it; 0 for a member. */
    private long removalIndex;

    /** Messages are numbered from {@code sequence + 1}. */
    Progress(Peer peer, CatchUpPacer pacer, long next, long sequence, long now) {
        this.meter = new LagMeter(this, now);
        this.peer = peer;
        this.pacer = pacer;
        this.sequence = sequence;
        this.next = next;
        this.sentAt = now;
        this.heardAt = now;
        this.lastProgressAt = now;
        this.fellBehindAt = now;
    }

    Peer peer() {
        return peer;
    }

    CatchUpPacer pacer() {
        return pacer;
    }

    PieceSender pieces() {
        return pieces;
    }

    Refill refill() {
        return refill;
    }

    LagMeter meter() {
        return meter;
    }

    RoundTrips trips() {
        return trips;
    }

    long nextSequence() {
        return sequence + 1;
    }

    /** The size of the unacknowledged entries. */
    long bytesInFlight() {
        return bytes;
    }

    /** How many bytes may be in flight, given how recently its log was full. */
    long roomBytes() {
        return roomBytes;
    }

    State state() {
        return state;
    }

    /** The index of the next entry to send. */
    long next() {
        return next;
    }

    /** The last index up to which the follower durably holds the leader's log. */
    long match() {
        return match;
    }

    /** The index up to which it counts toward the quorum. */
    long counted() {
        return state == State.DAMAGED ? 0 : match;
    }

    /** Resets its silence after a quiescent period, unless it was removed and silence must get it dismissed. */
    void resetSilence(long now) {
        heardAt = leaving() ? heardAt : now;
    }

    /** When it last replied, or when tracking began. */
    long heardAt() {
        return heardAt;
    }

    /** When it last made progress with entries or a snapshot, or when tracking began. */
    long lastProgressAt() {
        return lastProgressAt;
    }

    /** Records that it was caught up until now. Used only for diagnostics. */
    void fellBehind(long now) {
        fellBehindAt = now;
    }

    /** How long it has made no progress since it fell behind. */
    long stalledNanos(long now) {
        return Math.min(now - lastProgressAt, now - fellBehindAt);
    }

    /** Whether it needs compacted entries and there is no snapshot to offer. */
    boolean snapshotUnavailable() {
        return snapshotUnavailable;
    }

    /** Whether it has replied since tracking began. */
    boolean answered() {
        return everHeard;
    }

    /** Whether it has begun to pull a snapshot and has not caught up yet. */
    boolean pulls() {
        return refill.snapshot() > 0;
    }

    /**
     * Marks it as removed by the configuration at this index, or as a member if that is 0. It gets the log until it
     * knows that its removal is committed.
     */
    void removedAt(long index) {
        removalIndex = removalIndex == 0 || index == 0 ? index : removalIndex;
    }

    boolean leaving() {
        return removalIndex > 0;
    }

    /** Whether it was removed, and either knows that this is committed or has been silent for the timeout. */
    boolean dismissed(long timeout, long now) {
        return removalIndex > 0 && (acknowledgedCommitIndex >= removalIndex || now - heardAt >= timeout);
    }

    /** The highest commit index that was sent and can take effect, since the follower was last probed. */
    long sentCommitIndex() {
        return sentCommitIndex;
    }

    boolean windowOpen() {
        return state == State.REPLICATING
                && bytes < roomBytes
                && ((flights.size() < WINDOW_MESSAGES && bytes < WINDOW_BYTES)
                        || (needsWideWindow() && flights.size() < DISTANT_WINDOW_MESSAGES && bytes < distantBytes));
    }

    /** Skips the distant window's first doubling, because the link's own window has started slowly already. */
    void paced() {
        distantBytes = Math.max(distantBytes, 2 * DISTANT_BYTES_MIN);
    }

    /** Large messages keep the wide window while they queue: they cannot be batched, and closing it drains the link. */
    private boolean needsWideWindow() {
        return trips.isDistant() || (trips.hasDistance() && 2 * bytes >= flights.size() * Replication.MESSAGE_BYTES);
    }

    /** When to send the commit index alone, unless another message carries it first. */
    long commitNotificationDueAt() {
        return commitNotificationDueAt;
    }

    CommitNotificationLimiter notificationLimiter() {
        return notificationLimiter;
    }

    void commitNotificationDueAt(long at) {
        commitNotificationDueAt = at;
    }

    /** Records that there is no snapshot to offer it. Returns true only the first time. */
    boolean report() {
        boolean first = !reported;
        reported = true;
        snapshotUnavailable = true;
        return first;
    }

    /** Records a sent message with the entries from {@code next} on, and returns its sequence number. */
    long sent(int entries, long size, long commit, long now) {
        long previous = next - 1;
        long last = previous + entries;
        if (state == State.PROBING && flights.size() >= PROBES_MAX) {
            List<Flight> probes =
                    flights.stream().filter(flight -> flight.bytes() == 0).toList();
            if (probes.size() >= PROBES_MAX) {
                flights.remove(probes.get(0));
            }
        }
        flights.add(new Flight(++sequence, previous, last, commit, size, now, match));
        bytes += size;
        sentAt = now;
        if (state == State.REPLICATING) {
            next = last + 1;
            sentCommitIndex = Math.max(sentCommitIndex, Math.min(commit, last));
        }
        return sequence;
    }

    /** Returns the sequence number of a piece, which only the link's window tracks. */
    long sentPiece() {
        return ++sequence;
    }

    /** Records the answer to a piece, and returns whether it shows progress. */
    boolean piecesHeld(PiecesHeld reply, long now) {
        heard(now);
        pacer.answered(reply.sequence(), trips, now);
        long before = pieces.heldOf(reply.index());
        boolean more = pieces.held(reply);
        meter.piecesArrived(more ? reply.bytes() - before : 0);
        lastProgressAt = more ? now : lastProgressAt;
        return more;
    }

    /** Records a sent ping, and returns its sequence number. */
    long pinged(long now) {
        sentAt = state == State.PROBING ? now : sentAt;
        pacer.pinged(++sequence, now);
        return sequence;
    }

    /** Records the answer to a ping, which does not wait for the follower's disk as earlier entries do. */
    void pingAnswered(long ping, long now) {
        heard(now);
        if (flights.stream().anyMatch(flight -> flight.bytes() > 0 && flight.sequence() < ping)) {
            meter.awaitsDisk(now);
        }
    }

    /** Whether it has entries in flight, and has not even answered probes for the timeout. */
    boolean unresponsive(long timeout, long now) {
        return state == State.PROBING && bytes > 0 && match > 0 && now - heardAt >= timeout;
    }

    /** Stops sending entries until it is known what became of those in flight. */
    void timedOut() {
        state = State.PROBING;
        sentCommitIndex = 0;
        commitNotificationDueAt = Deadline.NEVER;
    }

    /**
     * Records an acknowledgement. A late one is still valid, because matching entries are not truncated in this term.
     */
    void matched(long answered, long index, LogTail tail, long timeout, long now) {
        heard(now);
        snapshotUnavailable = false;
        Flight asked = flight(answered);
        if (asked != null) {
            trips.add(asked.sentAt(), now);
        }
        meter.matched(index, asked, tail, now);
        boolean full = asked != null && index <= match && index < asked.last();
        if (index > match) {
            match = index;
            lastProgressAt = now;
        }
        if (full) {
            // An immediate resend would be refused immediately, in a busy loop.
            roomBytes = reducedRoom();
            probeFrom(match + 1);
            return;
        } else if (asked != null) {
            acknowledgedCommitIndex = Math.max(acknowledgedCommitIndex, Math.min(asked.commit(), asked.last()));
        }
        if (state == State.SNAPSHOTTING) {
            if (match >= tail.base().index()) {
                restart(State.REPLICATING);
                refill.beginRound(match, tail.lastIndex(), now);
                next = match + 1;
            }
        } else if (state == State.PROBING) {
            endProbing(asked, index);
        } else {
            slideWindow(answered, asked, timeout, now);
        }
    }

    /**
     * A refusal halves the window, and each later probe takes a little. From the smallest window, a distant follower
     * would take so many round trips that it needs another snapshot.
     */
    private long reducedRoom() {
        return Math.max(
                WINDOW_MESSAGES * (long) LinkWindow.PIECE_BYTES_MIN,
                bytes > 0 ? Math.min(roomBytes, bytes) / 2 : roomBytes - roomBytes / 16);
    }

    private void slideWindow(long answered, @Nullable Flight asked, long timeout, long now) {
        long before = bytes;
        flights.removeIf(flight -> flight.sequence() <= answered && flight.last() <= match);
        bytes = 0;
        flights.forEach(flight -> bytes += flight.bytes());
        roomBytes = Math.min(DISTANT_BYTES_MAX, roomBytes + (before - bytes) / 8);
        next = Math.max(next, match + 1);
        // Heartbeats share the link, and so may a hundred groups. The window grows only while it is used and drains
        // fast.
        if (asked != null && now - asked.sentAt() >= timeout / 5) {
            distantBytes = Math.max(DISTANT_BYTES_MIN, distantBytes - (before - bytes));
        } else if (asked != null && 2 * before >= distantBytes) {
            distantBytes = Math.min(DISTANT_BYTES_MAX, distantBytes + (before - bytes));
        }
    }

    /** Resumes replication after the entries that are still in flight. */
    private void endProbing(@Nullable Flight probe, long index) {
        List<Flight> pending = flights.stream()
                .filter(flight -> flight.bytes() > 0 && flight.last() > match)
                .toList();
        boolean follows = !pending.isEmpty() && pending.get(0).previous() <= match;
        if (probe == null && !follows && index < next - 1) {
            // A late answer, which does not tell how much more the follower has.
            return;
        }
        long pendingBytes = pending.stream().mapToLong(Flight::bytes).sum();
        roomBytes = Math.min(DISTANT_BYTES_MAX, roomBytes + (bytes - pendingBytes) / 8);
        forgetFlights();
        state = State.REPLICATING;
        next = match + 1;
        sentCommitIndex = probe == null ? 0 : Math.min(probe.commit(), probe.last());
        if (follows && pendingBytes > TRIFLE_BYTES) {
            flights.addAll(pending);
            bytes = pendingBytes;
            next = flights.getLast().last() + 1;
        }
    }

    /** Whether the lineage is to be sent now: once, and again after {@link #lacksLineage}. */
    boolean takeLineageTurn() {
        boolean due = !lineageSent;
        lineageSent = true;
        return due;
    }

    void lacksLineage() {
        lineageSent = false;
    }

    /** Records a sent snapshot offer, and returns its sequence number. */
    long offered(long now) {
        restart(State.SNAPSHOTTING);
        snapshotUnavailable = false;
        sentAt = now;
        return ++sequence;
    }

    /** Records that it has pulled a chunk of a snapshot; {@code last} is the leader's last index. */
    void pulled(long snapshot, long last, long now) {
        heard(now);
        lastProgressAt = now;
        refill.pulled(snapshot, last, now);
    }

    /**
     * The index after which it still needs entries, or {@link CompactedPrefix#NO_PIN}. The pin holds during a
     * {@link Refill}. It lapses if the follower is silent for the timeout.
     */
    long pin(long timeout, long now) {
        long pulled = refill.snapshot();
        long sign = state == State.SNAPSHOTTING ? lastProgressAt : heardAt;
        boolean waitedFor = pulled > 0 && state != State.DAMAGED && now - sign < timeout;
        // A repeated offer can make it pull a newer snapshot after it has installed one and is being sent entries.
        long probed = flights.isEmpty() ? next - 1 : flights.element().previous();
        long from = state == State.SNAPSHOTTING ? pulled : Math.min(pulled, state == State.PROBING ? probed : match);
        return waitedFor ? Math.max(from, match) : CompactedPrefix.NO_PIN;
    }

    /** The in-flight message with this sequence number, or null. */
    @Nullable
    Flight flight(long answered) {
        for (Flight flight : flights) {
            if (flight.sequence() == answered) {
                return flight;
            }
        }
        return null;
    }

    void heard(long now) {
        heardAt = now;
        everHeard = true;
    }

    /** Returns to probing from this index, but never from an entry that is known to match. */
    void probeFrom(long index) {
        restart(State.PROBING);
        next = Math.max(index, match + 1);
    }

    /** Marks the follower as having lost acknowledged entries. */
    void damaged() {
        restart(State.DAMAGED);
    }

    /** The notice for a damaged follower, which has no other way to learn that it is excluded. */
    Distrusted distrusted(long term, long now) {
        sentAt = now;
        return new Distrusted(term, ++sequence, peer.incarnation(), match);
    }

    /**
     * When to retry without a reply: after T/2 without progress, and after T/10 for a probe, or T/2 once the follower
     * has been silent for T. Snapshot offers and notices to a damaged follower are repeated every T/2.
     */
    long retryAt(long timeout) {
        Flight oldest = flights.peek();
        if (state == State.REPLICATING) {
            return oldest == null
                    ? Deadline.NEVER
                    : oldest.sentAt() + Math.max(0, lastProgressAt - oldest.sentAt()) + timeout / 2;
        }
        if (state == State.SNAPSHOTTING || state == State.DAMAGED) {
            return sentAt + timeout / 2;
        }
        boolean silent = sentAt - heardAt >= timeout;
        return sentAt + (silent ? timeout / 2 : timeout / 10);
    }

    /**
     * When to resend the commit index to an idle follower, which may have restarted and lost it without the leader
     * noticing.
     */
    long reminderAt(long timeout) {
        return state == State.REPLICATING && flights.isEmpty() ? sentAt + timeout : Deadline.NEVER;
    }

    private void restart(State entered) {
        pieces.stop();
        forgetFlights();
        state = entered;
        sentCommitIndex = 0;
        commitNotificationDueAt = Deadline.NEVER;
    }

    private void forgetFlights() {
        flights.clear();
        bytes = 0;
        distantBytes = DISTANT_BYTES_MIN;
    }
}
