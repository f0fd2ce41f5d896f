package io.murmuration.core.log;

import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Epoch;
import io.murmuration.core.model.Lineage;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.LogRpc.AppendEntries;
import io.murmuration.core.model.LogRpc.Matched;
import io.murmuration.core.model.LogRpc.Mismatched;
import io.murmuration.core.model.LogRpc.SnapshotOffer;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.SnapshotRpc.Held;
import io.murmuration.core.model.flow.LinkWindow;
import io.murmuration.core.model.time.Deadline;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Replicates the leader's log to the followers (§5.3). Each has a {@link Progress}, is probed until the logs match, and
 * then gets entries through a window. A silent follower gets one probe at a time, because Artery queues all messages
 * and delivers them later. On the hot path. Not thread-safe.
 *
 * <p>While a lost disk is being replaced, two incarnations of one node are members. Both are addressed by the node's
 * name, because a quorum may need the old one if it returns. Either can receive the other's messages, so they use
 * separate ranges of sequence numbers to keep their replies apart.
 */
final class Replication {
    /** The maximum size of the entries in one message. Artery drops messages above its frame size of 256 KiB. */
    static final long MESSAGE_BYTES = 128L << 10;
    /** The maximum size of the entries in a probe, and of a backlog that does not wait for the link's window. */
    static final long PROBE_BYTES = 1L << 10;
    /** How long entries are retained for a follower that has stopped pulling a snapshot, in T. */
    static final long PULL_TIMEOUTS = 10;
    /** The interval at which an idle follower is sent the commit index again, in T. */
    static final long REMINDER_TIMEOUTS = 2;
    /** How long a removed member may be silent before replication to it stops, in T. */
    static final long LEAVING_TIMEOUTS = 10;
    /** The delay before a new commit index is sent to an idle follower on which no read waits. */
    static final long COMMIT_NOTIFICATION_DELAY_NANOS = 10_000_000;
    /** How long a follower counts as having waiters, in T. It says so again about twice as often. */
    static final long WAITERS_TIMEOUTS = 14;
    /** The range of sequence numbers for each incarnation of a node. No leadership sends this many messages. */
    static final long INCARNATION_SEQUENCES = 1L << 40;

    private final LogState state;
    private final long term;
    private final Epoch epoch;
    private final TreeMap<Peer, Progress> followers = new TreeMap<>();
    private final RetentionNotices notices;
    /** The log's base when this leadership began. */
    private final long firstBase;
    /** The number of incarnations tracked so far, by node name. */
    private final Map<String, Long> incarnations = new HashMap<>();
    /** Whether the group is quiescent. Idle followers then need no reminders, because Election notices restarts. */
    private boolean quiescent;

    /** What this leader has appended up to {@code countedTo}. */
    private long appendedBytes;

    private long appendedBatches;
    private long countedTo;

    Replication(LogState state, Epoch epoch, long now) {
        this.state = state;
        this.epoch = epoch;
        this.term = epoch.term();
        this.firstBase = state.tail().base().index();
        this.countedTo = state.tail().lastIndex();
        this.notices = new RetentionNotices(state, term, followers.values(), now);
        // A node whose removal is not known to be committed may not have learned of it yet.
        addFollowers(state.decidedMembers(), now);
        addFollowers(state.members(), now);
        sortOut();
    }

    /** Adopts a new configuration. Probes new members, and replicates to removed ones until they know. */
    void meet(long now) {
        List<Progress> met = addFollowers(state.members(), now);
        sortOut();
        met.forEach(progress -> probe(progress, true, now));
    }

    private List<Progress> addFollowers(Members members, long now) {
        List<Progress> met = new ArrayList<>();
        long next = state.tail().lastIndex() + 1;
        for (Peer peer : members.everyone().toList()) {
            if (!peer.node().equals(state.self().node()) && !followers.containsKey(peer)) {
                long incarnation = incarnations.merge(peer.node(), 1L, Long::sum) - 1;
                CatchUpPacer pacer = new CatchUpPacer(state.links().entriesTo(peer.node()), timeout());
                Progress progress = new Progress(peer, pacer, next, incarnation * INCARNATION_SEQUENCES, now);
                followers.put(peer, progress);
                met.add(progress);
            }
        }
        return met;
    }

    /** Marks removed followers. A replaced incarnation is dropped without notice, because its name is taken. */
    private void sortOut() {
        Members members = state.members();
        Set<String> names = new HashSet<>();
        members.everyone().forEach(peer -> names.add(peer.node()));
        followers.keySet().removeIf(peer -> !members.contains(peer) && names.contains(peer.node()));
        for (Progress progress : followers.values()) {
            progress.removedAt(members.contains(progress.peer()) ? 0 : state.membersIndex());
        }
    }

    /** Forgets removed followers that know of their removal or are silent. */
    private void dismiss(long now) {
        followers.values().removeIf(progress -> progress.dismissed(LEAVING_TIMEOUTS * timeout(), now));
    }

    /** A follower's progress, or null if it is not tracked. */
    @Nullable
    Progress progress(Peer peer) {
        return followers.get(peer);
    }

    /** The time since a member's last reply; 0 if it is not tracked or the group is quiescent. */
    long silence(Peer peer, long now) {
        Progress progress = followers.get(peer);
        return progress == null || quiescent ? 0 : now - progress.heardAt();
    }

    /** Records whether the group is quiescent. */
    void quiesce(boolean quiesce, long now) {
        if (quiescent) {
            followers.values().forEach(progress -> progress.resetSilence(now));
        }
        quiescent = quiesce;
    }

    /**
     * Whether a member has replied recently in this term. An idle one is contacted every 2 T, but not while the group
     * is quiescent, when Election notices missing nodes.
     */
    boolean answers(Peer peer, long now) {
        Progress progress = followers.get(peer);
        return progress != null
                && progress.state() != Progress.State.DAMAGED
                && progress.answered()
                && silence(peer, now) < LearnerCatchUp.READY_TIMEOUTS * timeout();
    }

    /** Sends the commit index to all followers immediately. */
    void tellAll(long now) {
        for (Progress progress : followers.values()) {
            hurry(progress, now);
        }
    }

    /** Called before the log grows, to record that caught-up followers fall behind. */
    void growing(long now) {
        if (notices.isDue(now)) {
            notices.send(LongStream.concat(LongStream.of(pin(now)), LongStream.concat(lagging(), advancing(now))), now);
        }
        for (Progress progress : followers.values()) {
            if (progress.match() >= state.tail().lastIndex()) {
                progress.fellBehind(now);
            }
        }
    }

    /** Visits the other members. Of two incarnations of one node, it visits the one that replied last. */
    void each(Consumer<Progress> action) {
        TreeMap<String, Progress> latest = new TreeMap<>();
        for (Progress progress : followers.values()) {
            if (!progress.leaving()) {
                latest.merge(
                        progress.peer().node(),
                        progress,
                        (one, other) -> other.heardAt() - one.heardAt() > 0 ? other : one);
            }
        }
        latest.values().forEach(action);
    }

    /** The index up to which this peer counts toward the quorum; 0 for an unknown node or incarnation. */
    long counted(Peer peer) {
        Progress progress = followers.get(peer);
        return progress == null ? 0 : progress.counted();
    }

    void matched(Peer from, Matched message, long now) {
        Progress progress = followers.get(from);
        if (progress == null || progress.state() == Progress.State.DAMAGED) {
            return;
        }
        if (message.matched() > state.tail().lastIndex()) {
            damaged(
                    progress,
                    "acknowledges " + message.matched() + ", which is after the end of the log at "
                            + state.tail().last(),
                    now);
            return;
        }
        progress.pacer().answered(message.sequence(), progress.trips(), now);
        if (message.matched() == 0 && progress.flight(message.sequence()) == null) {
            pingAnswered(progress, message.sequence(), now);
            return;
        }
        if (progress.state() != Progress.State.SNAPSHOTTING) {
            progress.refill().matched(message.matched(), state, now);
        }
        progress.matched(message.sequence(), message.matched(), state.tail(), timeout(), now);
        dismiss(now);
    }

    void piecesHeld(Peer from, LogRpc.PiecesHeld message, long now) {
        Progress progress = followers.get(from);
        if (progress != null) {
            if (progress.piecesHeld(message, now)) {
                state.countPieceProgress();
            }
            feed(progress, now);
        }
    }

    /** The size of the evicted entries that are being sent in pieces. */
    long pieceBytes() {
        long bytes = 0;
        for (Progress progress : followers.values()) {
            bytes += progress.pieces().bytesUpTo(state.tail().evictedTo());
        }
        return bytes;
    }

    /** Leaves this leadership's turns to other groups. */
    void end() {
        followers.values().forEach(progress -> progress.pieces().stop());
    }

    private void pingAnswered(Progress progress, long sequence, long now) {
        boolean returned = progress.unresponsive(timeout(), now);
        progress.pingAnswered(sequence, now);
        if (returned) {
            probe(progress, false, now);
        }
    }

    void mismatched(Peer from, Mismatched message, long now) {
        Progress progress = followers.get(from);
        if (progress == null || progress.state() == Progress.State.DAMAGED) {
            return;
        }
        progress.heard(now);
        if (progress.state() == Progress.State.SNAPSHOTTING) {
            // The hint is the follower's position. After another leader's snapshot, entries may be enough for it.
            if (state.tail().holds(message.hint())) {
                progress.probeFrom(message.hint().index() + 1);
                probe(progress, true, now);
            }
            return;
        }
        Progress.Flight flight = progress.flight(message.sequence());
        if (flight == null) {
            return;
        }
        if (flight.previous() <= flight.matched()) {
            damaged(
                    progress,
                    "acknowledged entries up to " + flight.matched() + " and now has only " + message.hint(),
                    now);
            return;
        }
        progress.pacer().missed(message.sequence(), progress.trips(), now);
        boolean behind = flight.previous() <= state.tail().base().index();
        progress.probeFrom(ConflictHint.previous(state.tail(), flight.previous(), message.hint()) + 1);
        if (!behind) {
            probe(progress, true, now);
        } else {
            offer(progress, message.hint(), now);
        }
    }

    /** A follower has dropped a message, which is sent again after the lineage. */
    void lineageWanted(Peer from, long now) {
        Progress progress = followers.get(from);
        if (progress == null || !state.hasLineage()) {
            sendLineage(from);
        } else {
            progress.lacksLineage();
            progress.heard(now);
            again(progress, now);
        }
    }

    private void sendLineageIfDue(Progress progress) {
        if (state.hasLineage() && progress.takeLineageTurn()) {
            sendLineage(progress.peer());
        }
    }

    private void sendLineage(Peer to) {
        Lineage lineage = state.forks().lineage().with(List.of(epoch));
        state.emit(new Effect.Send(to.node(), new LogRpc.LineageIs(term, 0, lineage, state.hasLineage())));
    }

    /** Sends the commit index to this node immediately, because a read is waiting there. */
    void expediteCommitNotifications(String node, long now) {
        for (Progress progress : followers.values()) {
            if (progress.peer().node().equals(node)) {
                hurry(progress, now);
            }
        }
    }

    /** Sends this node new commit indexes without the usual delay for a while, because callers wait there. */
    void expectWaiters(String node, long now) {
        for (Progress progress : followers.values()) {
            if (progress.peer().node().equals(node)) {
                progress.notificationLimiter().extend(now + WAITERS_TIMEOUTS * timeout(), now);
            }
        }
    }

    private void hurry(Progress progress, long now) {
        feed(progress, now);
        if (progress.commitNotificationDueAt() != Deadline.NEVER) {
            progress.commitNotificationDueAt(now);
            feed(progress, now);
        }
    }

    /** Starts replication: "nextIndex[], initialized to leader last log index + 1" (figure 2). */
    void probeAll(long now) {
        for (Progress progress : followers.values()) {
            probe(progress, true, now);
        }
    }

    void feedAll(long now) {
        if (countedTo < state.tail().lastIndex()) {
            appendedBytes += state.tail().bytesAfter(countedTo);
            appendedBatches++;
            countedTo = state.tail().lastIndex();
        }
        for (Progress progress : followers.values()) {
            feed(progress, now);
        }
    }

    /** Records that a follower is pulling a snapshot, so that the entries after it are retained. */
    void pulled(Peer peer, long snapshot, double fraction, long now) {
        Progress progress = followers.get(peer);
        if (progress != null) {
            if (snapshot != progress.refill().snapshot()
                    && snapshot < state.tail().base().index()) {
                progress.refill().overtaken();
            }
            progress.pulled(snapshot, state.tail().lastIndex(), now);
            progress.refill().downloads(snapshot, fraction == 1, now);
            progress.meter().pulled(state, snapshot, fraction, now);
        }
    }

    /** Offers a new snapshot at once, because the one offered before can no longer be pulled. */
    void offerAgain(long now) {
        for (Progress progress : followers.values()) {
            if (progress.state() == Progress.State.SNAPSHOTTING) {
                offer(progress, EntryId.NONE, now);
            }
        }
    }

    /** The index that compaction must not pass, because a follower needs the entries after it. */
    long pin(long now) {
        long pin = CompactedPrefix.NO_PIN;
        for (Progress progress : followers.values()) {
            if (!progress.leaving()) {
                pin = Math.min(pin, withinLimits(progress, progress.pin(PULL_TIMEOUTS * timeout(), now)));
                pin = Math.min(pin, pinOfOffers(progress, now));
            }
        }
        return pin;
    }

    /** The indexes after which the followers may lack entries. One that has not answered may lack all of them. */
    LongStream lagging() {
        return followers.values().stream()
                .filter(each -> each.state() == Progress.State.PROBING || each.state() == Progress.State.REPLICATING)
                .mapToLong(each -> Math.max(each.match(), firstBase));
    }

    /** The match indexes of the followers that have lately acknowledged more entries, and any inherited index. */
    LongStream advancing(long now) {
        LongStream matches = followers.values().stream()
                .filter(each -> each.counted() > 0 && now - each.lastProgressAt() < PULL_TIMEOUTS * timeout())
                .mapToLong(Progress::match);
        long inherited = notices.inherited(now);
        return inherited == CompactedPrefix.NO_PIN ? matches : LongStream.concat(matches, LongStream.of(inherited));
    }

    /** If snapshots follow each other within a round trip, compaction would pass each one before its pull arrives. */
    private long pinOfOffers(Progress progress, long now) {
        boolean expected = progress.state() == Progress.State.SNAPSHOTTING && now - progress.heardAt() < timeout();
        return expected
                ? Math.max(progress.refill().pinOfOffers(), state.limits().floor())
                : CompactedPrefix.NO_PIN;
    }

    /** A follower that needs more than the log may retain pins nothing, because a part would be of no use to it. */
    private long withinLimits(Progress progress, long pin) {
        long floor = Math.min(state.limits().floor(), state.prefix().index());
        if (pin >= floor) {
            return pin;
        } else if (progress.refill().snapshot() >= floor) {
            return progress.refill().snapshot();
        }
        if (pin >= state.tail().base().index() && progress.refill().reportOverflow()) {
            state.emit(new Effect.Warn(progress.peer() + " needs the log after index " + pin + ", which has outgrown "
                    + state.limits().retentionSetting()
                    + ", so it will need a newer snapshot. If this recurs, run explain on this node for the cause"
                    + " and the remedy."));
        }
        return CompactedPrefix.NO_PIN;
    }

    void wake(long now) {
        dismiss(now);
        for (Progress progress : followers.values()) {
            if (Deadline.due(progress.retryAt(timeout()), now)) {
                again(progress, now);
            }
            feed(progress, now);
            if (progress.pacer().needsPing(now)) {
                ping(progress, now);
            }
            if (Deadline.due(reminderAt(progress), now)) {
                send(progress, List.of(), now);
            }
        }
    }

    long wakeAt() {
        long at = Deadline.NEVER;
        for (Progress progress : followers.values()) {
            at = Deadline.earlier(at, progress.retryAt(timeout()));
            at = Deadline.earlier(at, reminderAt(progress));
            at = Deadline.earlier(at, progress.pacer().wakeAt());
            at = Deadline.earlier(at, progress.pieces().wakeAt());
            if (progress.windowOpen()) {
                at = Deadline.earlier(at, progress.commitNotificationDueAt());
            }
        }
        return at;
    }

    /** Followers announce what they allow only in response, so a pending activation needs reminders in any case. */
    private long reminderAt(Progress progress) {
        boolean silent =
                quiescent && !Support.of(state.settings().capabilities()).raises(state.members());
        return silent ? Deadline.NEVER : progress.reminderAt(REMINDER_TIMEOUTS * timeout());
    }

    private void again(Progress progress, long now) {
        if (now - progress.heardAt() >= timeout()) {
            progress.pieces().stop();
            state.reads().forgetLarge(progress.peer());
        }
        if (progress.state() == Progress.State.DAMAGED) {
            state.emit(new Effect.Send(progress.peer().node(), progress.distrusted(term, now)));
            return;
        }
        if (progress.state() == Progress.State.SNAPSHOTTING) {
            if (offer(progress, EntryId.NONE, now)) {
                return;
            }
            // The offered snapshot is no longer readable, so probe the follower until there is another.
            progress.probeFrom(state.tail().base().index() + 1);
        } else if (progress.state() == Progress.State.REPLICATING) {
            progress.timedOut();
        } else if (progress.unresponsive(timeout(), now)) {
            // The answer to a probe would wait for a stalled disk, and the follower would seem to be down.
            ping(progress, now);
            return;
        }
        probe(progress, false, now);
    }

    /** "The leader has already discarded the next log entry that it needs to send to a follower" (§7). */
    private boolean offer(Progress progress, EntryId end, long now) {
        Held snapshot = snapshotFor(progress, now);
        if (snapshot != null && snapshot.last().index() >= state.tail().base().index()) {
            sendLineageIfDue(progress);
            boolean first = progress.state() != Progress.State.SNAPSHOTTING;
            progress.refill().offered(snapshot, first, timeout(), now);
            long sequence = progress.offered(now);
            state.emit(new Effect.Send(progress.peer().node(), new SnapshotOffer(term, sequence, snapshot)));
            return true;
        }
        if (progress.report()) {
            // An immediate retry would loop forever, so leave it to the probe timer.
            state.emit(new Effect.Warn(progress.peer() + " needs entries that this node no longer has: its log ends at "
                    + end + ", and this node's log begins after " + state.tail().base()
                    + ". It must wait until this node or another leader has a snapshot again."));
        }
        return false;
    }

    /**
     * This node serves one snapshot at a time, and a follower must not wait for a slower one. It therefore joins a
     * download in progress, or replaces that download if the log no longer continues from its snapshot.
     */
    private @Nullable Held snapshotFor(Progress progress, long now) {
        Held newest = state.prefix().held();
        for (Progress other : followers.values()) {
            Held download = other.refill().download(PULL_TIMEOUTS * timeout(), now);
            if (other == progress || download == null || newest == null || download.equals(newest)) {
                continue;
            }
            long index = download.last().index();
            if (index < state.tail().base().index() || state.prefix().holdsObsolete()) {
                state.emit(new Effect.Outdated(index));
            } else if (other.refill().download(timeout(), now) != null) {
                return download;
            }
        }
        return newest;
    }

    /** Probes at the base if the next entry has been compacted. The reply shows whether a snapshot is needed. */
    private boolean overtaken(Progress progress) {
        boolean gone = progress.next() <= state.tail().base().index();
        if (gone) {
            progress.probeFrom(state.tail().base().index() + 1);
        }
        return gone;
    }

    /** Sends as many entries as the window allows, or else a new commit index. */
    private void feed(Progress progress, long now) {
        progress.meter().sample(state, appendedBytes, appendedBatches, now);
        if (progress.windowOpen() && overtaken(progress)) {
            probe(progress, true, now);
            return;
        }
        sendEntries(progress, now);
        if (progress.state() != Progress.State.REPLICATING) {
            return;
        }
        if (progress.sentCommitIndex() >= Math.min(state.commit(), progress.next() - 1)) {
            progress.commitNotificationDueAt(Deadline.NEVER);
        } else if (progress.windowOpen() && progress.notificationLimiter().take(now)) {
            send(progress, List.of(), now);
            progress.commitNotificationDueAt(Deadline.NEVER);
        } else if (progress.commitNotificationDueAt() == Deadline.NEVER) {
            progress.commitNotificationDueAt(now + COMMIT_NOTIFICATION_DELAY_NANOS);
        } else if (Deadline.due(progress.commitNotificationDueAt(), now) && progress.windowOpen()) {
            send(progress, List.of(), now);
            progress.commitNotificationDueAt(Deadline.NEVER);
        }
    }

    private void sendEntries(Progress progress, long now) {
        LogTail tail = state.tail();
        CatchUpPacer pacer = progress.pacer();
        progress.pieces().pause();
        while (progress.windowOpen() && progress.next() <= tail.lastIndex()) {
            PieceSender.Outcome pieces = progress.pieces().send(state, epoch, now);
            if (pieces == PieceSender.Outcome.WAITS) {
                return;
            } else if (pieces == PieceSender.Outcome.SENT) {
                continue;
            }
            long bytesMax = Math.min(MESSAGE_BYTES, progress.roomBytes() / Progress.WINDOW_MESSAGES);
            boolean evicted = progress.next() <= tail.evictedTo();
            if (evicted && readBack(progress, 0).isEmpty()) {
                break;
            }
            if (lags(progress)) {
                long piece = Math.min(bytesMax, pacer.pieceBytes(now));
                bytesMax = evicted ? Entry.size(readBack(progress, piece)) : tail.sliceBytes(progress.next(), piece);
                if (!pacer.admit(progress.nextSequence(), bytesMax, now)) {
                    return;
                }
                progress.paced();
            }
            if (evicted) {
                send(progress, readBack(progress, bytesMax), now);
                state.reads().consumed(progress.peer(), progress.next() - 1);
            } else {
                send(progress, tail.slice(progress.next(), tail.lastIndex(), bytesMax), now);
            }
        }
        pacer.stopWaiting();
    }

    private List<Entry> readBack(Progress progress, long bytesMax) {
        return state.reads().slice(progress.peer(), progress.next(), bytesMax);
    }

    /** Whether a quorum is well ahead of this follower, so that pacing it delays no commit. */
    private boolean lags(Progress progress) {
        if (progress.match() >= state.commit()) {
            return false;
        }
        LogTail tail = state.tail();
        return progress.bytesInFlight() >= LinkWindow.PIECE_BYTES_MIN
                || (progress.next() <= state.commit()
                        && progress.next() <= tail.indexBefore(tail.lastIndex(), PROBE_BYTES));
    }

    /** Sends an empty message that every log matches, so that the follower answers without waiting for its disk. */
    private void ping(Progress progress, long now) {
        append(progress, progress.pinged(now), EntryId.NONE, List.of());
    }

    /** Sends a probe, with a small batch of entries if the peer has just replied. */
    private void probe(Progress progress, boolean spoke, long now) {
        overtaken(progress);
        List<Entry> entries = List.of();
        if (spoke
                && progress.next() > state.tail().evictedTo()
                && progress.next() <= state.tail().lastIndex()) {
            List<Entry> batch = state.tail().slice(progress.next(), state.tail().lastIndex(), PROBE_BYTES);
            entries = Entry.size(batch) <= PROBE_BYTES ? batch : entries;
        }
        send(progress, entries, now);
    }

    private void send(Progress progress, List<Entry> entries, long now) {
        EntryId previous = state.tail().id(progress.next() - 1);
        long sequence = progress.sent(entries.size(), Entry.size(entries), state.commit(), now);
        append(progress, sequence, previous, entries);
    }

    private void append(Progress progress, long sequence, EntryId previous, List<Entry> entries) {
        sendLineageIfDue(progress);
        long nonce = state.hasLineage() ? epoch.nonce() : Epoch.NO_NONCE;
        state.emit(new Effect.Send(
                progress.peer().node(), new AppendEntries(term, sequence, previous, entries, state.commit(), nonce)));
    }

    private void damaged(Progress progress, String what, long now) {
        progress.damaged();
        state.emit(new Effect.Send(progress.peer().node(), progress.distrusted(term, now)));
        state.emit(new Effect.Warn(progress.peer() + " " + what + " in term " + term
                + ". Its disk was restored or corrupted, so it is excluded from replication and the quorum until the"
                + " next term. Run explain on this node for the remedy."));
    }

    private long timeout() {
        return state.settings().timeoutNanos();
    }
}
