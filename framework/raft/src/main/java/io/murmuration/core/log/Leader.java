package io.murmuration.core.log;

import io.murmuration.core.model.ClientRpc.Control;
import io.murmuration.core.model.ClientRpc.Open;
import io.murmuration.core.model.ClientRpc.Proposal;
import io.murmuration.core.model.ClientRpc.Propose;
import io.murmuration.core.model.ClientRpc.ReadIndex;
import io.murmuration.core.model.ClientRpc.ReadRefused;
import io.murmuration.core.model.ClientRpc.Refusal;
import io.murmuration.core.model.ClientRpc.Refused;
import io.murmuration.core.model.DiskLevel;
import io.murmuration.core.model.DiskShortage;
import io.murmuration.core.model.DryRun;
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
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Payload.MembersSet;
import io.murmuration.core.model.Payload.NoOp;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Quorum;
import io.murmuration.core.model.admin.AdminRequest;
import io.murmuration.core.model.admin.AdminResponse;
import io.murmuration.core.model.request.KeyedCommand;
import io.murmuration.core.model.request.SourcedCommand;
import io.murmuration.core.model.request.SystemCommand;
import io.murmuration.core.model.time.Deadline;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Leads one term (§5.3, §5.4.2). The leader only appends to its log, counts its own copy only when it is durable, and
 * commits by counting only entries of its own term. {@link Replication} sends the entries to the followers. On the hot
 * path. Not thread-safe.
 */
final class Leader {
    /** The maximum size of a batch, which fills one message. */
    static final long BATCH_BYTES = Replication.MESSAGE_BYTES;
    /** The interval between snapshot requests while the log is full, in T. */
    static final int ASK_TIMEOUTS = 10;
    /** After this many such requests without a snapshot, another voter should lead. */
    private static final int FUTILE_ASKS_MAX = 2;

    /** How long a dry run may take before the leader appends a no-op, in T. */
    static final int DRY_RUN_TIMEOUTS = 3;

    /** How many reads may wait for the first commit of the term. */
    static final int READS_MAX = 1_024;

    private final LogState state;
    private final Proposals proposals;
    private final Replication replication;
    private final AdminRequestDeduplicator deduplicator;
    private final LeadershipTransfer transfer;
    private final PeerTypeSupport versions;
    private final MemberReleases releases;
    private final Rollout rollout;
    private final LearnerReleaseCheck promotion;
    private final SettingsCheck settings;
    private final DiskQuorum disks;
    private final Epoch epoch;
    private final long term;
    private final long noOp;
    private final ArrayList<Read> reads = new ArrayList<>();
    private final MembershipCoordinator coordinator;
    private final FloorActivation floor;
    private final FeatureActivation activation;
    private final PendingDryRun dryRun = new PendingDryRun();
    private final BatchGate gate;
    private final DeadlineCheck deadlines;
    private final SlowAnswers answers;
    /** A reading of both clocks, from which configuration entries get their timestamps. */
    private List<Peer> yielding = List.of();

    private Moment clocks;
    /** When the next snapshot may be requested. */
    private long askAt;

    /** The newest snapshot at the last request, and how many requests in a row have brought no other. */
    private long askedAbove = -1;

    private int futileAsks;
    /** When a request was last refused as overloaded. */
    private long refusedAt = Deadline.NEVER;
    /** Whether the group is quiescent and nothing has been appended since. */
    private boolean quiescent;

    /** Whether the group is new: it is young, and has never accepted a command. */
    private boolean beforeFirstCommand;

    private record Read(String client, ReadIndex message) {}

    /** Starts the term by appending a no-op, which also commits the entries of earlier terms (§8). */
    Leader(LogState state, Proposals proposals, long term, Moment at) {
        this.state = state;
        this.proposals = proposals;
        this.term = term;
        this.noOp = state.tail().lastIndex() + 1;
        this.deadlines = new DeadlineCheck(state, proposals);
        this.answers = new SlowAnswers(state.settings().timeoutNanos(), noOp, at.nanos());
        this.epoch = Epoch.begin(state.self(), term, state.tail().last(), at.nanos(), at.millis());
        this.replication = new Replication(state, epoch, at.nanos());
        this.settings = new SettingsCheck(state, term);
        this.disks = new DiskQuorum(state, replication, at.nanos());
        if (state.hasLineage()) {
            state.forks().leads(epoch);
        }
        this.deduplicator = new AdminRequestDeduplicator(state, term);
        this.versions = new PeerTypeSupport(state.settings());
        this.transfer = new LeadershipTransfer(state, replication, deduplicator, term);
        this.releases = new MemberReleases(state, replication, versions, at.nanos());
        this.rollout = new Rollout(state, transfer, releases, term, at.nanos());
        this.promotion = new LearnerReleaseCheck(state, replication, rollout, term, at.nanos());
        BatchGate.Holders holders = new BatchGate.Holders(transfer, dryRun, rollout, promotion, now -> isFull(0, now));
        this.gate = new BatchGate(state, proposals, holders, disks, deadlines, noOp, at.nanos());
        append(List.of(new Entry(new EntryId(noOp, term), at.millis(), new NoOp())), at.nanos());
        replication.probeAll(at.nanos());
        this.askAt = at.nanos();
        this.clocks = at;
        this.beforeFirstCommand = hasNoCommand(state.tail()) && isYoung(state, at.millis());
        this.floor = new FloorActivation(state, noOp, this::mayActivate, this::appendMembers);
        this.activation = new FeatureActivation(state, term, this::mayActivate, this::appendMembers, at.nanos());
        this.coordinator = new MembershipCoordinator(
                state,
                replication,
                deduplicator,
                this::appendMembers,
                now -> transfer.toBest(List.of(), now),
                activation::versionOf,
                promotion,
                new EntryId(noOp, term),
                at.nanos());
    }

    /** An older group has had the time for its first activation, and may now be in a rolling upgrade. */
    private static boolean isYoung(LogState state, long millis) {
        long ageMax = 2
                * FeatureActivation.ANNOUNCE_TIMEOUTS
                * state.settings().electionTimeout().toMillis();
        return state.tail().lastIndex() == 0 || millis - state.tail().entry(1).timeMillis() < ageMax;
    }

    private static boolean hasNoCommand(LogTail tail) {
        return tail.evictedTo() == 0
                && LongStream.rangeClosed(1, tail.lastIndex())
                        .mapToObj(index -> tail.entry(index).payload())
                        .allMatch(payload -> payload instanceof NoOp
                                || payload instanceof MembersSet
                                || payload instanceof Payload.OpenSession
                                || payload instanceof Payload.SchemaChanged
                                || payload instanceof Payload.RetentionSet);
    }

    private boolean mayActivate() {
        return coordinator.isIdle() && !transfer.holdsBack() && !state.members().deleted();
    }

    FloorActivation floor() {
        return floor;
    }

    long term() {
        return term;
    }

    void propose(String node, Propose proposed, Moment at) {
        clocks = at;
        Propose known = awaitsActivation(at.nanos()) ? null : known(node, proposed, at.nanos());
        Propose message = known == null ? proposed : known;
        if (known == null || overloaded(Proposals.size(message), at)) {
            List<Long> sequences = new ArrayList<>(message.proposals().size());
            message.proposals().forEach(proposal -> sequences.add(proposal.sequence()));
            refuse(node, overload(message.gatewayId(), message.batch(), sequences, Proposals.size(message), at));
            return;
        }
        beforeFirstCommand &= message.proposals().isEmpty();
        proposals.add(state, node, message, at);
        askForFlush(at.nanos());
    }

    /**
     * The sender retries such a message, so a new group accepts commands that arrive before its activations. Only the
     * first command waits for a machine version, because any later one may as well be folded at the active one.
     */
    private boolean awaitsActivation(long now) {
        return !floor.isApplied() || (beforeFirstCommand && activation.expectsVersion(now));
    }

    private boolean isKnown(Encoded command, long now) {
        SystemCommand intervention = SystemCommand.of(command);
        return intervention == null
                ? isDecodable(KeyedCommand.commandOf(command), now)
                : intervention.kind() != SystemCommand.Kind.PROJECTION
                        || versions.know(
                                state.members(), SystemCommand.FEED_TYPE, peer -> replication.answers(peer, now));
    }

    private boolean isDecodable(Encoded command, long now) {
        return state.settings().knows().test(command)
                && versions.carry(state.members(), command, peer -> releases.limitsCommands(peer, now));
    }

    /**
     * Refuses the commands that cannot be decoded: replicas never skip a committed entry, so one would stop them.
     * Returns null if another voter is to take over and decode them.
     */
    private @Nullable Propose known(String node, Propose message, long now) {
        List<Long> unknown = new ArrayList<>(0);
        List<Long> unsupported = new ArrayList<>(0);
        for (Proposal each : message.proposals()) {
            Encoded command = SourcedCommand.unwrap(each.command());
            if (KeyedCommand.isKeyed(command) && KeyedCommand.hasAccount(command)) {
                // Only the leader's dry run assigns a key to an account.
                unsupported.add(each.sequence());
            } else if (!isKnown(command, now)) {
                if (SystemCommand.of(command) == null && rollout.leavesToOthers(KeyedCommand.commandOf(command), now)) {
                    return null;
                }
                (SystemCommand.of(command) == null ? unknown : unsupported).add(each.sequence());
            }
        }
        if (unknown.isEmpty() && unsupported.isEmpty()) {
            return message;
        }
        if (!unknown.isEmpty()) {
            refuse(
                    node,
                    Refused.forTypes(
                            message.gatewayId(),
                            message.batch(),
                            unknown,
                            versions.areMixed(state.members()) || releases.codeDiffers()));
        }
        if (!unsupported.isEmpty()) {
            refuse(
                    node,
                    new Refused(message.gatewayId(), message.batch(), unsupported, Refusal.UNKNOWN_TYPE, own(), true));
        }
        List<Proposal> known = message.proposals().stream()
                .filter(each -> !unknown.contains(each.sequence()) && !unsupported.contains(each.sequence()))
                .toList();
        return new Propose(message.gatewayId(), message.batch(), message.session(), message.lowest(), known);
    }

    /** Queues the entries that the Machine requests, and returns the others to it. */
    void proposeOwn(List<Payload> payloads, Moment at) {
        clocks = at;
        List<Payload> accepted = new ArrayList<>(payloads.size());
        List<Payload> unknown = new ArrayList<>(0);
        List<Payload> excess = new ArrayList<>(0);
        long size = 0;
        for (Payload payload : payloads) {
            if (payload instanceof Payload.EffectCompleted completed
                    && completed.result() != null
                    && !state.folded().logsResults() // the dry run decides, and can leave it to an old voter
                    && !isDecodable(completed.result(), at.nanos())) {
                unknown.add(payload);
            } else if (!excess.isEmpty() || overloaded(size + Proposals.size(payload), at)) {
                excess.add(payload);
            } else {
                size += Proposals.size(payload);
                accepted.add(payload);
            }
        }
        if (!unknown.isEmpty()) {
            state.emit(new Effect.NotAppended(term, unknown, "a member cannot decode its result; upgrade all members"));
        }
        if (!excess.isEmpty()) {
            state.emit(new Effect.NotAppended(term, excess, "the log is full"));
        }
        if (!accepted.isEmpty()) {
            proposals.add(accepted, at);
            askForFlush(at.nanos());
        }
    }

    void open(String node, Open message, Moment at) {
        if (!floor.isApplied() || overloaded(Proposals.OPEN_BYTES, at)) {
            refuse(node, overload(message.gatewayId(), message.batch(), List.of(), Proposals.OPEN_BYTES, at));
            return;
        }
        proposals.add(node, message, at);
        askForFlush(at.nanos());
    }

    /**
     * Determines the index of a linearizable read: "save the current commit index in a local variable readIndex"
     * (thesis 6.4). Waits until an entry of this term is committed, because until then the leader's commit index may be
     * stale (§8).
     */
    void readIndex(String node, ReadIndex message, long now) {
        if (message.id() == ReadIndex.WAITERS) {
            replication.expectWaiters(node, now);
        }
        if (state.commit() >= noOp) {
            confirm(new Read(node, message));
            replication.expediteCommitNotifications(node, now);
            return;
        }
        if (reads.size() == READS_MAX) {
            state.emit(new Effect.Answer(
                    node, new ReadRefused(message.gatewayId(), message.id(), Refusal.OVERLOADED, own())));
            return;
        }
        reads.add(new Read(node, message));
    }

    /** Handles an admin request. */
    void control(String node, Control message, Moment at) {
        if (!deduplicator.admits(node, message)) {
            return;
        }
        clocks = at;
        AdminResponse settled = coordinator.settled(message);
        if (message.adminRequest() instanceof AdminRequest.DeleteGroup
                || state.members().deleted()) {
            deduplicator.rule(node, message.which(), delete(at.nanos()));
        } else if (settled != null) {
            deduplicator.rule(node, message.which(), settled);
        } else if (!(message.adminRequest() instanceof AdminRequest.TransferLeadership adminRequest)) {
            coordinator.order(node, message, at.nanos());
        } else if (own().equals(adminRequest.to()) && transfer.stays()) {
            coordinator.stay(node, message, at.nanos());
        } else if (rollout.declined(adminRequest.to()) instanceof AdminResponse.Declined declined) {
            deduplicator.rule(node, message.which(), declined);
        } else if (disks.wouldReturn(adminRequest.to(), at.nanos())) {
            deduplicator.rule(
                    node,
                    message.which(),
                    new AdminResponse.Declined(
                            "The disk of " + adminRequest.to() + " is full. Free some space, or choose another node."));
        } else {
            transfer.ordered(node, message, adminRequest, at.nanos());
        }
    }

    /** No final result is sent: the client's own replica learns of the deletion like every other. */
    private AdminResponse delete(long now) {
        if (!state.hasLineage()) {
            return new AdminResponse.InProgress("The deletion is waiting for the activation of a feature level.");
        }
        if (!state.members().deleted()) {
            if (!coordinator.isIdle() || transfer.holdsBack()) {
                return new AdminResponse.InProgress(
                        "The deletion is waiting for a membership change or a leadership transfer.");
            }
            appendMembers(state.members().asDeleted(), now);
        }
        return new AdminResponse.InProgress("The group's deletion is waiting for a quorum.");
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

    /** Handles a node's report of its incarnation. */
    void met(Peer peer, Moment at) {
        clocks = at;
        coordinator.met(peer, at.nanos());
    }

    /** Records that a node belongs to another group of this name. */
    void foreignNode(String node, UUID group) {
        coordinator.foreignNode(node, group);
    }

    /** Describes the membership change in progress and what it waits for; null if there is none. */
    @Nullable
    String change() {
        return coordinator.status();
    }

    /** Handles a leadership transfer step from Election. */
    void transferStep(HandOverStep step, long now) {
        if (step instanceof HandOverStep.Replaying replaying) {
            coordinator.replaying(replaying.learners(), now);
        } else if (step instanceof HandOverStep.Lagging lagging) {
            gate.quorumLags(lagging.any(), now);
        } else if (step instanceof HandOverStep.Stalled stalled) {
            releases.stalled(stalled.voters());
            reportYielding();
        } else {
            if (step instanceof HandOverStep.Chosen chosen) {
                rollout.chosen(chosen.to());
            }
            transfer.step(step, now);
        }
    }

    /** Tells Election when the voters that should not lead, for their disk or their release, have changed. */
    void reportYielding() {
        List<Peer> current = new ArrayList<>(releases.unfitToLead());
        current.addAll(disks.votersAt(DiskLevel.EXHAUSTED));
        if (!current.equals(yielding)) {
            yielding = List.copyOf(current);
            state.emit(new Effect.HandOver(term, new HandOverStep.Yielding(yielding)));
        }
    }

    /** Appends queued proposals, or asks for their dry run, as far as the {@link BatchGate} permits. */
    void flush(long now) {
        for (BatchGate.Permit permit = gate.next(now); permit != null; permit = gate.next(now)) {
            DiskShortage shortage = permit.dryRunUnder();
            if (shortage == null) {
                append(takeBatch(permit.entries(), now), now);
            } else {
                List<Entry> next = proposals.peek(state.tail().lastIndex(), term, BATCH_BYTES, permit.entries());
                state.emit(new Effect.RunDry(
                        dryRun.request(next, rollout.voters(now)).under(shortage)));
                dryRun.expectBy(
                        Deadline.after(now, DRY_RUN_TIMEOUTS * state.settings().timeoutNanos()));
            }
        }
    }

    /** Appends the batch that the Machine has folded in a dry run. */
    void dryRunEnded(DryRun.Result result, long now) {
        if (!dryRun.accept(result)) {
            return;
        }
        if (transfer.holdsBack()) {
            dryRun.discard();
            return;
        }
        if (result.first() != null) {
            proposals.addFirst(result.first(), new Moment(now, millisAt(now)));
        } else if (result.successors() != null) {
            rollout.deferred(result.successors(), now);
        } else {
            append(PendingDryRun.decided(takeBatch(result.count(), now), result), now);
        }
        flush(now);
    }

    private List<Entry> takeBatch(int countMax, long now) {
        List<Entry> batch = proposals.take(state.tail().lastIndex(), term, BATCH_BYTES, countMax, deadlines::taking);
        gate.taken(batch.size(), now);
        deadlines.taken(now);
        return batch;
    }

    /** Handles a follower's reply in this term. */
    void reply(Peer from, LogRpc message, long now) {
        if (message instanceof Matched matched) {
            replication.matched(from, matched, now);
            advance(now);
        } else if (message instanceof Mismatched mismatched) {
            replication.mismatched(from, mismatched, now);
        } else if (message instanceof LogRpc.PiecesHeld held) {
            replication.piecesHeld(from, held, now);
        } else if (message instanceof TypesKnown known) {
            CapabilityAnnouncement announcement = CapabilityAnnouncement.parse(known.types());
            versions.onAnnouncement(from, announcement.names());
            rollout.announced(from, announcement);
            promotion.announced(from, announcement);
            floor.equalStates().announced(from, known.sequence(), now);
            activation.announced(from, new Support(announcement.featureLevel(), announcement.machineVersion()), now);
            settings.announced(from, announcement.settings());
            disks.announced(from, announcement.disk());
            reportYielding();
        } else if (message instanceof LogRpc.ReleaseChecked checked) {
            promotion.checked(from, checked);
            coordinator.step(now);
        } else if (message instanceof LogRpc.LineageWanted) {
            replication.lineageWanted(from, now);
        } else if (message instanceof LogRpc.LevelConfirmed confirmed) {
            activation.confirmed(from, confirmed, now);
        }
    }

    /** The Machine has applied more entries, and has spent this time on folds. */
    void folded(long busyNanos, long now) {
        long waited = proposals.waitedNanos(QueuedMessage.Kind.CALLER, now);
        HandOverStep slow = answers.applied(state.applied(), waited, gate.latency(), deadlines.sinceRefusal(now), now);
        if (slow != null) {
            state.emit(new Effect.HandOver(term, slow));
        }
        if (gate.folded(busyNanos, now)) {
            flush(now);
        }
        floor.step(now);
    }

    /** Called when more of this node's log has become durable. */
    void durable(long now) {
        advance(now);
    }

    /** Records that a follower is pulling a snapshot of this node. */
    void pulled(Peer peer, long snapshot, double fraction, long now) {
        replication.pulled(peer, snapshot, fraction, now);
    }

    /** Evicted entries have been read back. */
    void entriesRead(long now) {
        replication.feedAll(now);
    }

    /** The size of the evicted entries that are being sent in pieces. */
    long pieceBytes() {
        return replication.pieceBytes();
    }

    /** This node has a new snapshot. */
    void offerAgain(long now) {
        replication.offerAgain(now);
    }

    /** The index after which a follower still needs the entries. */
    long pin(long now) {
        return replication.pin(now);
    }

    LongStream advancing(long now) {
        return replication.advancing(now);
    }

    LongStream lagging() {
        return replication.lagging();
    }

    void quiesce(boolean quiesce, long now) {
        quiescent = quiesce;
        replication.quiesce(quiesce, now);
    }

    /** Notifies Election of the first new entry, because it rarely probes the Log while the group is quiescent. */
    private void leaveQuiescence() {
        if (quiescent) {
            quiescent = false;
            state.reportHealth();
        }
    }

    void wake(long now) {
        deadlines.wake(dryRun.reserved(), gate.latency(), gate.heldBy(), now);
        replication.wake(now);
        coordinator.wake(now);
        floor.step(now);
        activation.step(now);
        if (promotion.wake(now)) {
            coordinator.step(now);
            flush(now);
        }
        boolean retries = rollout.wake(now);
        if (transfer.wake(now) || retries) {
            flush(now);
        }
        if (gate.resumes(now)) {
            flush(now);
        }
        if (dryRun.becomesOverdue(state, now)
                && state.members().everyone().anyMatch(peer -> !peer.equals(state.self()))
                && !transfer.holdsBack()
                && !state.members().deleted()) {
            // A leader whose Machine hangs resigns only to a node that has applied more, which takes an entry.
            dryRun.discard();
            append(List.of(new Entry(new EntryId(state.tail().lastIndex() + 1, term), millisAt(now), new NoOp())), now);
            flush(now);
        }
    }

    long wakeAt() {
        long at = Deadline.earlier(Deadline.earlier(replication.wakeAt(), coordinator.wakeAt()), transfer.wakeAt());
        at = Deadline.earlier(at, Deadline.earlier(rollout.wakeAt(), promotion.wakeAt()));
        at = Deadline.earlier(at, Deadline.earlier(deadlines.wakeAt(), gate.wakeAt()));
        at = Deadline.earlier(at, Deadline.earlier(floor.wakeAt(), activation.wakeAt()));
        return Deadline.earlier(at, dryRun.wakeAt());
    }

    /** Ends the leadership and refuses all pending proposals and reads. */
    void end(@Nullable String heard) {
        String successor = heard == null ? transfer.successor() : heard;
        transfer.leadershipEnded();
        replication.end();
        proposals.stepDown(state, successor);
        for (Read read : reads) {
            state.emit(new Effect.Answer(
                    read.client(),
                    new ReadRefused(read.message().gatewayId(), read.message().id(), Refusal.NOT_LEADER, successor)));
        }
        reads.clear();
    }

    SortedMap<String, Long> matched() {
        SortedMap<String, Long> matched = new TreeMap<>();
        replication.each(progress -> matched.put(progress.peer().node(), progress.counted()));
        return matched;
    }

    /** The leader's part of the {@link LogView}. */
    LogView.Leading view(long now) {
        long first = Math.max(state.commit() + 1, noOp);
        return new LogView.Leading(
                first > state.tail().lastIndex() ? null : new EntryId(first, term),
                change(),
                transfer.status(),
                refusedAt == Deadline.NEVER ? -1 : now - refusedAt,
                deadlines.sinceRefusal(now),
                gate.heldBy(),
                proposals.waitedNanos(now),
                LogView.followers(replication, now),
                activation.heldBackBy(now),
                activation.versionHeldBackBy(now),
                floor.equalStates().comparison() != 0,
                floor.equalStates().problem(),
                settings.notices());
    }

    private void advance(long now) {
        long before = state.commit();
        long commit = CommitRule.counted(state.members(), this::counted, before, term, state.tail()::term);
        if (commit > before) {
            state.commitTo(commit);
            proposals.committed(commit);
            proposals.settle(state, null);
            gate.committed(commit, now);
            if (before < noOp) {
                state.startup().level(commit);
                reportYielding();
                reads.forEach(this::confirm);
                reads.forEach(read -> replication.expediteCommitNotifications(read.client(), now));
                reads.clear();
            }
        }
        flush(now);
        replication.feedAll(now);
        coordinator.step(now);
        floor.step(now);
        activation.step(now);
        transfer.advanced(now);
        if (state.commit() > before && state.members().deleted()) {
            replication.tellAll(now);
            state.reportIfDeleted();
        }
    }

    /** Bypasses the limits and the queue, because a full log may need a membership change to make progress. */
    private void appendMembers(Members members, long now) {
        if (members.featureLevel() >= FeatureLevel.LINEAGE) {
            state.forks().leads(epoch);
        }
        dryRun.discard();
        activation.forgetFormerMembers();

        EntryId id = new EntryId(state.tail().lastIndex() + 1, term);
        append(List.of(new Entry(id, millisAt(now), new MembersSet(members))), now);
        promotion.configurationChanged();
        replication.meet(now);
    }

    private long millisAt(long now) {
        return clocks.millis() + (now - clocks.nanos()) / 1_000_000;
    }

    private void append(List<Entry> batch, long now) {
        replication.growing(now);
        int last = batch.size() - 1;
        if (last > 0 && batch.get(last).size() > BATCH_BYTES) {
            // A large entry gets its own journal record, so that reading the others back does not load it.
            state.append(List.copyOf(batch.subList(0, last)), now);
            state.append(List.of(batch.get(last)), now);
        } else {
            state.append(batch, now);
        }
        gate.appended(now);
        replication.feedAll(now);
        leaveQuiescence();
    }

    /** The leader's own copy counts only when it is durable. */
    private long counted(Peer peer) {
        return peer.equals(state.self()) ? state.durability().durable() : replication.counted(peer);
    }

    private void confirm(Read read) {
        ReadIndex message = read.message();
        state.emit(new Effect.ConfirmRead(read.client(), message.gatewayId(), message.id(), state.commit(), term));
    }

    private void askForFlush(long now) {
        if (gate.mayBegin(now) && proposals.askForFlush()) {
            state.emit(new Effect.FlushSoon());
        }
    }

    /**
     * Whether a proposal of this size must be refused. It first drops the entries kept for followers beyond the limits.
     * No-ops bypass this check: there is only one per term.
     */
    private boolean overloaded(long size, Moment at) {
        long after = proposals.queueBytes() + size;
        boolean refused = isFull(after, at.nanos()) || after > Proposals.QUEUE_BYTES_MAX;
        refusedAt = refused ? at.nanos() : refusedAt;
        return refused;
    }

    private boolean isFull(long added, long now) {
        if (state.limits().floor() > state.tail().base().index()) {
            state.prefix().trim(pin(now), now);
        }
        boolean full = state.limits().usage(added).isExceeded();
        if (full && Deadline.due(askAt, now)) {
            // Nothing is applied while all proposals are refused, so nothing else would retry a failed snapshot.
            askAt = now + ASK_TIMEOUTS * state.settings().timeoutNanos();
            askForSnapshot(added, now);
        }
        return full && !disks.overdraws(added, now);
    }

    /** The cause of failing snapshots may be this node. A shortage of disk space has its own rule for who leads. */
    private void askForSnapshot(long added, long now) {
        state.emit(new Effect.TakeSnapshot());
        long snapshot = state.prefix().index();
        futileAsks = snapshot == askedAbove && snapshot < state.applied() ? futileAsks + 1 : 0;
        askedAbove = snapshot;
        if (futileAsks >= FUTILE_ASKS_MAX && !disks.explainsRefusal(added, now)) {
            state.emit(new Effect.HandOver(term, new HandOverStep.LogStaysFull()));
        }
    }

    private Refused overload(UUID gatewayId, long batch, List<Long> sequences, long size, Moment at) {
        long after = proposals.queueBytes() + size;
        if (disks.explainsRefusal(after, at.nanos())) {
            return Refused.forDiskSpace(gatewayId, batch, sequences);
        }
        return after <= Proposals.QUEUE_BYTES_MAX && state.limits().usage(after).isExceeded()
                ? Refused.forFullLog(gatewayId, batch, sequences)
                : new Refused(gatewayId, batch, sequences, Refusal.OVERLOADED, own(), true);
    }

    private void refuse(String node, Refused refused) {
        state.emit(new Effect.Answer(node, refused));
    }

    private String own() {
        return state.self().node();
    }
}
