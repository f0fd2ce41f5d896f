package io.murmuration.core.log;

import io.murmuration.core.model.ClientRpc.Control;
import io.murmuration.core.model.ClientRpc.Open;
import io.murmuration.core.model.ClientRpc.Proposal;
import io.murmuration.core.model.ClientRpc.Propose;
import io.murmuration.core.model.ClientRpc.ReadIndex;
import io.murmuration.core.model.ClientRpc.ReadRefused;
import io.murmuration.core.model.ClientRpc.Refusal;
import io.murmuration.core.model.ClientRpc.Refused;
import io.murmuration.core.model.Deadline;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Epoch;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.FoundingRpc;
import io.murmuration.core.model.HandOverStep;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.LogRpc.Matched;
import io.murmuration.core.model.LogRpc.Mismatched;
import io.murmuration.core.model.LogRpc.TypesKnown;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Order;
import io.murmuration.core.model.Payload.MembersSet;
import io.murmuration.core.model.Payload.NoOp;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Quorum;
import io.murmuration.core.model.Ruling;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Mutable, on the hot path. What a replica does while it leads one term (§5.3, §5.4.2): it only appends, it counts its
 * own copy like any other when that is durable, and it commits by counting only entries of its own term. How each
 * follower is sent what it lacks is {@link Replication}'s business.
 */
final class Leader {
    /** How many batches of own making may be uncommitted; what comes meanwhile waits and goes out together. */
    static final int BATCHES_MAX = 2;
    /** The largest batch: one message's worth. */
    static final long BATCH_BYTES = Replication.MESSAGE_BYTES;
    /** While the log is full a snapshot is asked for each so many election time-outs. */
    static final int ASK_TIMEOUTS = 10;
    /** How many reads may wait for the first commit of the term. */
    static final int READS_MAX = 1_024;

    private final LogState state;
    private final Proposals proposals;
    private final Replication replication;
    private final AdminRequestDeduplicator deduplicator;
    private final LeadershipTransfer transfer;
    private final PeerTypeSupport versions;
    private final SettingsCheck settings;
    private final Epoch epoch;
    private final long term;
    private final long noOp;
    private final ArrayDeque<Long> batches = new ArrayDeque<>();
    /** How many entries the last batch of proposals had; 0 if it was full. */
    private int lastSize;

    private final ArrayList<Read> reads = new ArrayList<>();
    private final MembershipCoordinator coordinator;
    private final FeatureActivation activation;
    /** Both clocks at one moment, from which the stamp of an entry that nobody proposed is reckoned. */
    private Moment clocks;
    /** When a snapshot may be asked for again. */
    private long askAt;
    /** When something was last refused for lack of room. */
    private long refusedAt = Deadline.NEVER;
    /** Whether the group dozes and nothing was asked of it since. */
    private boolean dozing;

    private record Read(String asker, ReadIndex message) {}

    /** Begins to lead: with a no-op of its own term, which commits what its predecessors left (§8). */
    Leader(LogState state, Proposals proposals, long term, Moment at) {
        this.state = state;
        this.proposals = proposals;
        this.term = term;
        this.noOp = state.tail().lastIndex() + 1;
        this.epoch = Epoch.begin(state.self(), term, state.tail().last(), at.nanos(), at.millis());
        this.replication = new Replication(state, epoch, at.nanos());
        this.settings = new SettingsCheck(state, term);
        if (state.hasLineage()) {
            state.forks().leads(epoch);
        }
        this.deduplicator = new AdminRequestDeduplicator(state, term);
        this.versions = new PeerTypeSupport(state.settings());
        this.transfer = new LeadershipTransfer(state, replication, deduplicator, term);
        append(List.of(new Entry(new EntryId(noOp, term), at.millis(), new NoOp())), at.nanos());
        replication.probeAll(at.nanos());
        this.askAt = at.nanos();
        this.clocks = at;
        this.coordinator = new MembershipCoordinator(
                state,
                replication,
                deduplicator,
                this::appendMembers,
                transfer::toBest,
                new EntryId(noOp, term),
                at.nanos());
        this.activation = new FeatureActivation(
                state, term, () -> coordinator.isIdle() && !transfer.holdsBack(), this::appendMembers, at.nanos());
    }

    long term() {
        return term;
    }

    void propose(String node, Propose proposed, Moment at) {
        proposals.dropAbandoned(proposed);
        boolean early = awaitsActivation(proposed, at.nanos());
        Propose message = early ? proposed : known(node, proposed, at.nanos());
        if (early || overloaded(Proposals.size(message), at)) {
            List<Long> serials = new ArrayList<>(message.proposals().size());
            message.proposals().forEach(proposal -> serials.add(proposal.serial()));
            refuse(node, new Refused(message.life(), message.batch(), serials, Refusal.OVERLOADED, own(), true));
            return;
        }
        proposals.add(state, node, message, at.millis());
        askForFlush();
    }

    /** The sender retries such a message, so a new group takes every command although it has yet to activate. */
    private boolean awaitsActivation(Propose message, long now) {
        return state.members().featureLevel() < state.settings().capabilities().featureLevel()
                && !message.proposals().stream().allMatch(each -> isActive(each.command()))
                && activation.isExpected(now);
    }

    private boolean isActive(Encoded command) {
        return state.settings().capabilities().levelOf().applyAsInt(command)
                <= state.members().featureLevel();
    }

    /** No replica skips a committed entry, so one command that cannot be decoded would stop them all. */
    private Propose known(String node, Propose message, long now) {
        Predicate<Encoded> knows = state.settings().knows();
        Predicate<Peer> responsive = peer -> replication.answers(peer, now);
        List<Long> unknown = new ArrayList<>(0);
        for (Proposal each : message.proposals()) {
            Encoded command = each.command();
            if (!isActive(command) || !knows.test(command) || !versions.carry(state.members(), command, responsive)) {
                unknown.add(each.serial());
            }
        }
        if (unknown.isEmpty()) {
            return message;
        }
        refuse(node, new Refused(message.life(), message.batch(), unknown, Refusal.UNKNOWN_TYPE, own(), true));
        List<Proposal> known = message.proposals().stream()
                .filter(each -> !unknown.contains(each.serial()))
                .toList();
        return new Propose(message.life(), message.batch(), message.session(), message.lowest(), known);
    }

    void open(String node, Open message, Moment at) {
        if (overloaded(Proposals.OPEN_BYTES, at)) {
            refuse(node, new Refused(message.life(), message.batch(), List.of(), Refusal.OVERLOADED, own(), true));
            return;
        }
        proposals.add(node, message, at.millis());
        askForFlush();
    }

    /**
     * The index of a linearizable read: "save the current commit index in a local variable readIndex" (thesis 6.4), but
     * not before an entry of the own term is committed, since until then the leader does not know which entries are
     * (§8).
     */
    void readIndex(String node, ReadIndex message, long now) {
        if (state.commit() >= noOp) {
            confirm(new Read(node, message));
            replication.hurryNews(node, now);
            return;
        }
        if (reads.size() == READS_MAX) {
            state.emit(
                    new Effect.Answer(node, new ReadRefused(message.life(), message.id(), Refusal.OVERLOADED, own())));
            return;
        }
        reads.add(new Read(node, message));
    }

    /** An operator orders something. */
    void control(String node, Control message, Moment at) {
        if (!deduplicator.admits(node, message)) {
            return;
        }
        clocks = at;
        Ruling settled = coordinator.settled(message);
        if (message.order() instanceof Order.DeleteGroup || state.members().deleted()) {
            deduplicator.rule(node, message.which(), delete(at.nanos()));
        } else if (settled != null) {
            deduplicator.rule(node, message.which(), settled);
        } else if (!(message.order() instanceof Order.HandOver order)) {
            coordinator.order(node, message, at.nanos());
        } else if (own().equals(order.to()) && transfer.stays()) {
            coordinator.stay(node, message, at.nanos());
        } else {
            transfer.ordered(node, message, order, at.nanos());
        }
    }

    /** No result follows: the asker's own replica learns of the deletion, like every other. */
    private Ruling delete(long now) {
        if (!state.hasLineage()) {
            return new Ruling.Declined("A group can be deleted once feature level " + FeatureLevel.LINEAGE
                    + " is active. Upgrade all members, and start or replace those that are missing.");
        }
        if (!state.members().deleted()) {
            if (!coordinator.isIdle() || transfer.holdsBack()) {
                return new Ruling.Underway("The deletion waits for a membership change or a leadership transfer.");
            }
            appendMembers(state.members().asDeleted(), now);
        }
        return new Ruling.Underway("The group is being deleted, which waits for a quorum.");
    }

    /** Tells a node that is not a member who the members are, if a quorum is known to follow this leader. */
    void describe(Peer to, UUID group, long now) {
        Members members = state.members();
        boolean confirmed = state.commit() >= Math.max(noOp, state.membersIndex())
                && Quorum.reached(members, peer -> peer.equals(state.self()) || replication.answers(peer, now));
        if (confirmed && state.hasLineage() && !members.contains(to)) {
            EntryId commit = state.tail().id(state.commit());
            state.emit(new Effect.Describe(
                    to.node(),
                    new FoundingRpc.Leads(
                            group, members.bare(), commit, state.forks().lineage())));
        }
    }

    /** A node has said who it is in this life of its disk. */
    void met(Peer peer, Moment at) {
        clocks = at;
        coordinator.met(peer, at.nanos());
    }

    /** A node has said that it belongs to another group of this name. */
    void strays(String node, UUID group) {
        coordinator.strays(node, group);
    }

    /** What is being changed about the members, and what that waits for; or null. */
    @Nullable
    String change() {
        return coordinator.words();
    }

    /** Leadership is to go to the best suited voter, for a reason of this Log's own. */
    void handOverToBest(long now) {
        transfer.toBest(now);
    }

    /** Election says something about a hand-over. */
    void handOver(HandOverStep step, long now) {
        transfer.step(step, now);
    }

    /**
     * Sends what waits, at most two uncommitted batches at a time, and nothing while leadership is handed over: "the
     * prior leader stops accepting new client requests" (thesis 3.10).
     */
    void flush(long now) {
        while (!transfer.holdsBack() && !proposals.isEmpty() && mayBegin()) {
            List<Entry> batch = proposals.take(state.tail().lastIndex(), term, BATCH_BYTES);
            lastSize = proposals.isEmpty() ? batch.size() : 0;
            append(batch, now);
        }
    }

    /**
     * Beside an uncommitted batch another one begins only with as many entries as the last one had: what a batch costs
     * hardly depends on its size, and small ones would keep each other small.
     */
    private boolean mayBegin() {
        if (state.members().deleted()) {
            return false;
        }
        return batches.isEmpty() || (batches.size() < BATCHES_MAX && proposals.size() >= lastSize);
    }

    /** A follower answers this term. */
    void reply(Peer from, LogRpc message, long now) {
        if (message instanceof Matched matched) {
            replication.matched(from, matched, now);
            advance(now);
        } else if (message instanceof Mismatched mismatched) {
            replication.mismatched(from, mismatched, now);
        } else if (message instanceof TypesKnown known) {
            CapabilityAnnouncement announcement = CapabilityAnnouncement.parse(known.types());
            versions.told(from, announcement.names());
            activation.announced(from, announcement.featureLevel(), now);
            settings.announced(from, announcement.settings());
        } else if (message instanceof LogRpc.LineageWanted) {
            replication.lineageWanted(from, now);
        } else if (message instanceof LogRpc.LevelConfirmed confirmed) {
            activation.confirmed(from, confirmed, now);
        }
    }

    /** More of the own log is durable. */
    void durable(long now) {
        advance(now);
    }

    /** A follower pulls a snapshot of this node. */
    void pulled(Peer peer, long snapshot, long now) {
        replication.pulled(peer, snapshot, now);
    }

    /** From here on some follower needs the log. */
    long pin(long now) {
        return replication.pin(now);
    }

    void doze(boolean dozes, long now) {
        dozing = dozes;
        replication.doze(dozes, now);
    }

    /** Once: Election looks seldom while the group dozes. */
    private void rouse() {
        if (dozing) {
            dozing = false;
            state.pulse();
        }
    }

    void wake(long now) {
        replication.wake(now);
        coordinator.wake(now);
        activation.step(now);
        if (transfer.wake(now)) {
            flush(now);
        }
    }

    long wakeAt() {
        long at = Deadline.earlier(Deadline.earlier(replication.wakeAt(), coordinator.wakeAt()), transfer.wakeAt());
        return Deadline.earlier(at, activation.wakeAt());
    }

    /** Leadership has ended. */
    void end(@Nullable String heard) {
        String successor = heard == null ? transfer.successor() : heard;
        transfer.leadershipEnded();
        proposals.stepDown(state, successor);
        for (Read read : reads) {
            state.emit(new Effect.Answer(
                    read.asker(),
                    new ReadRefused(read.message().life(), read.message().id(), Refusal.NOT_LEADER, successor)));
        }
        reads.clear();
    }

    SortedMap<String, Long> matched() {
        SortedMap<String, Long> matched = new TreeMap<>();
        replication.each(progress -> matched.put(progress.peer().node(), progress.counted()));
        return matched;
    }

    /** What only a leader can tell. */
    LogView.Leading view(long now) {
        long first = Math.max(state.commit() + 1, noOp);
        return new LogView.Leading(
                first > state.tail().lastIndex() ? null : new EntryId(first, term),
                change(),
                transfer.words(),
                refusedAt == Deadline.NEVER ? -1 : now - refusedAt,
                LogView.followers(replication, now),
                activation.heldBackBy(now),
                settings.notices());
    }

    private void advance(long now) {
        long before = state.commit();
        long commit = CommitRule.counted(state.members(), this::counted, before, term, state.tail()::term);
        if (commit > before) {
            state.commitTo(commit);
            proposals.committed(commit);
            proposals.settle(state, null);
            while (!batches.isEmpty() && batches.element() <= commit) {
                batches.remove();
            }
            if (before < noOp) {
                state.startup().level(commit);
                reads.forEach(this::confirm);
                reads.forEach(read -> replication.hurryNews(read.asker(), now));
                reads.clear();
            }
        }
        flush(now);
        replication.feedAll(now);
        coordinator.step(now);
        activation.step(now);
        transfer.advanced(now);
        if (state.commit() > before && state.members().deleted()) {
            replication.tellAll(now);
            state.reportIfDeleted();
        }
    }

    /** Never refused and never behind what waits: members are what a full log may be waiting for. */
    private void appendMembers(Members members, long now) {
        if (members.featureLevel() >= FeatureLevel.LINEAGE) {
            state.forks().leads(epoch);
        }
        long millis = clocks.millis() + (now - clocks.nanos()) / 1_000_000;
        EntryId id = new EntryId(state.tail().lastIndex() + 1, term);
        append(List.of(new Entry(id, millis, new MembersSet(members))), now);
        replication.meet(now);
    }

    private void append(List<Entry> batch, long now) {
        replication.growing(now);
        state.append(batch, now);
        batches.add(state.tail().lastIndex());
        replication.feedAll(now);
        rouse();
    }

    /** "The leader's own copy counts when durable, not before." */
    private long counted(Peer peer) {
        return peer.equals(state.self()) ? state.durability().durable() : replication.counted(peer);
    }

    private void confirm(Read read) {
        ReadIndex message = read.message();
        state.emit(new Effect.ConfirmRead(read.asker(), message.life(), message.id(), state.commit(), term));
    }

    private void askForFlush() {
        if (mayBegin() && proposals.askForFlush()) {
            state.emit(new Effect.FlushSoon());
        }
    }

    /**
     * No-ops are never refused: one a term, they fit into what this bound leaves free of the machine's memory. At the
     * bound what was kept for followers that no longer pull is let go first: nothing else would come to do it.
     */
    private boolean overloaded(long size, Moment at) {
        long after = proposals.queueBytes() + size;
        if (isFull(after)) {
            state.prefix().trim(pin(at.nanos()), at.nanos());
        }
        boolean full = isFull(after);
        if (full && Deadline.due(askAt, at.nanos())) {
            // Nothing is applied while all is refused, so none would come by itself if the last one failed.
            askAt = at.nanos() + ASK_TIMEOUTS * state.settings().timeoutNanos();
            state.emit(new Effect.TakeSnapshot());
        }
        boolean refused = full || after > Proposals.QUEUE_BYTES_MAX;
        refusedAt = refused ? at.nanos() : refusedAt;
        return refused;
    }

    private boolean isFull(long after) {
        return state.tail().bytes() + after > state.bytesMax();
    }

    private void refuse(String node, Refused refused) {
        state.emit(new Effect.Answer(node, refused));
    }

    private String own() {
        return state.self().node();
    }
}
