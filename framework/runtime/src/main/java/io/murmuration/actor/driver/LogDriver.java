package io.murmuration.actor.driver;

import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.LogMessage;
import io.murmuration.actor.MachineMessage;
import io.murmuration.actor.PurgeStep;
import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.actor.StatusPart;
import io.murmuration.actor.StoreMessage;
import io.murmuration.actor.Wire;
import io.murmuration.actor.disk.DiskSpace;
import io.murmuration.actor.disk.LogDiskBudget;
import io.murmuration.actor.memory.EvictionShares;
import io.murmuration.actor.memory.MemoryUse;
import io.murmuration.core.log.ArchiveReads;
import io.murmuration.core.log.Effect;
import io.murmuration.core.log.Moment;
import io.murmuration.core.log.Port;
import io.murmuration.core.log.ReplicatedLog;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.PeerNotices;
import io.murmuration.core.model.time.Deadline;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Passes messages to a {@link ReplicatedLog} and performs its effects in order. Not thread-safe. */
public final class LogDriver {
    private final ReplicaId replica;
    private final ReplicatedLog core;
    private final ReplicaHost host;
    private final ReplySender replies;
    private final Port port;
    private final WakeTimer timer;
    private final FoldTurn foldTurn = new FoldTurn();
    private final EvictionShares budget;
    private final EvictionShares.Part memory;
    private final LogDiskBudget.Part disk;
    private DiskSpace.@Nullable Claim unsaved;
    private LogMessage.StateMeasured measured = LogMessage.StateMeasured.NONE;
    private long unsavedBytes;
    private PeerNotices notices = PeerNotices.NONE;
    /** Null for a plain state. */
    private @Nullable ActivationComparisons comparisons;

    /** Takes a part of the node's memory and disk budgets until {@link #stop}. */
    public LogDriver(
            ReplicaId replica, ReplicatedLog core, EvictionShares budget, LogDiskBudget diskBudget, ReplicaHost host) {
        this.replica = replica;
        this.core = core;
        this.host = host;
        this.replies = new ReplySender(replica, host);
        this.port = new LogRouter(replica, core, host, replies);
        this.disk = diskBudget.join(host.nanos());
        this.timer = new WakeTimer(host);
        this.budget = budget;
        this.memory = budget.join(MemoryUse.LOGS, disk::weight, () -> host.toLog(new LogMessage.Wake()));
        core.measureFolds();
    }

    /** Declares that the group holds entities. Called before the first message. */
    public void holdEntities(ComparisonTurns turns, boolean acceptsMissingHashes) {
        core.holdEntities(acceptsMissingHashes);
        comparisons = new ActivationComparisons(turns, host);
    }

    /** Makes the group heed the node's free disk space. Called before the first message. */
    public void useDisk(DiskSpace space) {
        unsaved = space.claim(DiskSpace.Use.JOURNAL, () -> host.toLog(new LogMessage.Wake()));
    }

    /** Handles one message. An exception means that the whole replica must stop. */
    public void receive(LogMessage message) {
        long now = host.nanos();
        perform(decide(message, now));
        if (comparisons != null) {
            comparisons.follow(core.comparison());
            perform(core.retireFolded(now));
        }
        perform(core.takeTurn(now));
        if (message instanceof PurgeStep step && core.hasDroppedTo(step.index())) {
            host.toStore(step);
        }
        if (disk.adjust(core.retainedBytes(), core.bytesAfterSnapshot(), now)) {
            long volume = unsaved == null ? Long.MAX_VALUE : unsaved.space().logBytesMax();
            core.limitRetention(disk.retentionLimit(), disk.logs(), volume);
            core.limitArchivePins(disk.equalShare());
            perform(core.shareDisk(disk.routineShare(), disk.limit(), now));
        }
        if (unsaved != null) {
            followDisk(unsaved, now);
        }
        long share = memory.adjust(core.chargedBytes());
        if (share != EvictionShares.UNCHANGED) {
            perform(core.share(share, budget.isFull(), host.nanos()));
            memory.count(core.chargedBytes());
        }
        MachineMessage resume = foldTurn.end(core, now);
        if (resume != null) {
            host.toMachine(resume);
        }
        timer.ensure(Deadline.earlier(core.wakeAt(), foldTurn.wakeAt()));
    }

    private void followDisk(DiskSpace.Claim claim, long now) {
        DiskSpace space = claim.space();
        long logged = core.bytesAfterSnapshot();
        core.allowOverdraft(space.overdraftAfter(replica.group(), Math.max(0, logged - unsavedBytes)));
        unsavedBytes = logged;
        long growth = measured.growthSince(core.snapshotBytes());
        // The entries may enlarge the next snapshot, and the one that replaces it.
        claim.set(2 * Math.max(logged, growth));
        boolean exempt = comparisons == null && space.isExempt(core.snapshotBytes() + growth);
        perform(core.diskIs(space.status().level(), exempt, space.snapshotNanos(), now));
    }

    public StatusPart.OfLog status() {
        return new StatusPart.OfLog(core.view(host.nanos()), notices, core.termStarts(StatusPart.OfLog.TERMS_MAX));
    }

    public void stop() {
        memory.leave();
        disk.leave();
        if (unsaved != null) {
            unsaved.release();
        }
        if (comparisons != null) {
            comparisons.follow(0);
        }
    }

    /** The most frequent messages come first. */
    private List<Effect> decide(LogMessage message, long now) {
        if (message instanceof Wire wire) {
            return fromNode(wire, now);
        } else if (message instanceof StoreMessage.Written m) {
            return m.owner() == StoreMessage.Owner.LOG ? core.written(m.sequence(), now) : List.of();
        } else if (message instanceof LogMessage.Flush) {
            return core.flush(now);
        } else if (message instanceof LogMessage.Applied m) {
            if (m.results() != null) {
                core.noteResults(m.results().results(), m.results().followsSnapshot());
            }
            foldTurn.folded(m.busyNanos());
            perform(core.applied(m.index()));
            return core.folded(m.busyNanos(), now);
        } else if (message instanceof StoreMessage.EntriesRead m) {
            return core.entriesRead(m.number(), m.entries(), m.failure(), now);
        } else if (message instanceof LogMessage.NoteState m) {
            core.noteState(m.hash());
            return List.of();
        } else if (message instanceof LogMessage.DryRunEnded m) {
            return core.dryRunEnded(m.result(), now);
        } else if (message instanceof LogMessage.Append m) {
            return core.proposeOwn(m.term(), m.payloads(), moment(now));
        } else if (message instanceof LogMessage.FollowLeadership) {
            return core.followLeadership();
        } else if (message instanceof LogMessage.HealthProbe) {
            return core.pulse();
        } else if (message instanceof LogMessage.Wake) {
            timer.fired();
            return core.wake(now);
        } else if (message instanceof LogMessage.Fence m) {
            return core.fence(m.term(), m.attempt(), now);
        } else if (message instanceof LogMessage.Lead m) {
            return core.lead(m.term(), moment(now));
        } else if (message instanceof LogMessage.Follow m) {
            return core.follow(m.term(), m.leader());
        } else if (message instanceof LogMessage.Resign m) {
            return core.resign(m.term());
        } else if (message instanceof LogMessage.Quiesce m) {
            return core.doze(m.quiescent(), now);
        } else if (message instanceof LogMessage.TransferStep m) {
            return core.handOver(m.term(), m.step(), now);
        } else if (message instanceof LogMessage.MachineReady m) {
            perform(core.machineReady(m.index()));
            return core.folded(0, now);
        } else if (message instanceof SnapshotsMessage.Compact m) {
            return core.compact(m.snapshot(), now);
        } else if (message instanceof SnapshotsMessage.Lost m) {
            return core.lost(m.id());
        } else if (message instanceof PurgeStep m) {
            return core.dropTo(m.index(), now);
        } else if (message instanceof SnapshotsMessage.Install m) {
            return core.install(m.last(), m.members(), m.image(), now);
        } else if (message instanceof SnapshotsMessage.Pulled m) {
            return core.pulled(m.follower(), m.index(), m.fraction(), now);
        } else if (message instanceof LogMessage.Unaddressed m) {
            return core.unaddressed(m.session(), m.outcome());
        }
        return fromGroup(message, now);
    }

    private List<Effect> fromNode(Wire wire, long now) {
        if (!replica.owns(wire)) {
            // A client of another group finds its group again by itself.
            if (wire.body() instanceof LogRpc) {
                host.toGroup(new GroupMessage.OtherGroup(wire.from().node()));
            }
            return List.of();
        }
        host.accepted(wire);
        if (wire.body() instanceof LogRpc rpc) {
            return core.receive(wire.from(), rpc, now);
        } else if (wire.body() instanceof ClientRpc.Relayed relayed) {
            Peer client = new Peer(relayed.path().get(0), relayed.gatewayId());
            return fromClient(new Wire(wire.group(), client, relayed.message()), relayed.wayBack(), now);
        }
        return fromClient(wire, List.of(), now);
    }

    private List<Effect> fromClient(Wire wire, List<String> wayBack, long now) {
        replies.requested(wire.from().node(), wayBack);
        if (wire.body() instanceof ClientRpc.Propose rpc) {
            return core.propose(wire.from(), rpc, moment(now));
        } else if (wire.body() instanceof ClientRpc.ReadIndex rpc) {
            return core.readIndex(wire.from(), rpc, now);
        } else if (wire.body() instanceof ClientRpc.Open rpc) {
            return core.open(wire.from(), rpc, moment(now));
        } else if (wire.body() instanceof ClientRpc.Control rpc) {
            return core.control(wire.from(), rpc, moment(now));
        } else if (wire.body() instanceof ClientRpc.Deadlines rpc) {
            core.deadlines(rpc, now);
        }
        return List.of();
    }

    private List<Effect> fromGroup(LogMessage message, long now) {
        if (message instanceof LogMessage.Met m) {
            return core.members().met(m.peer(), moment(now));
        } else if (message instanceof LogMessage.Describe m) {
            return core.members().describe(m.peer(), replica.id(), now);
        } else if (message instanceof LogMessage.Described m) {
            return core.members().described(m.from(), m.message());
        } else if (message instanceof LogMessage.DeletedAt m) {
            return core.members().deletedAt(m.index());
        } else if (message instanceof LogMessage.Compared m) {
            return core.compared(m.number(), m.result().hashes(), m.result().unanswered(), now);
        } else if (message instanceof LogMessage.ForeignNode m) {
            core.members().foreignNode(m.node(), m.group());
        } else if (message instanceof LogMessage.RequireDryRuns m) {
            core.requireDryRuns(m.required());
        } else if (message instanceof LogMessage.ReadsYield m) {
            foldTurn.begin(m, now);
        } else if (message instanceof LogMessage.StateMeasured m) {
            measured = m;
        } else if (message instanceof LogMessage.Notices m) {
            notices = m.notices();
        } else if (message instanceof LogMessage.HaltBelow m) {
            if (core.last().index() < m.index()) {
                host.toGroup(new GroupMessage.MustHalt(m.halt()));
            }
        } else if (message instanceof LogMessage.NoteCommit m) {
            // The Machine may hang, so the commit index does not wait for it.
            perform(core.noteCommit(now));
            host.toMachine(new MachineMessage.SendResults(m.deadline()));
            if (core.members().whyOutside() != null) {
                // The node's callers wait while a removed replica stops, and its results are about to be erased.
                host.toGroup(new GroupMessage.CommitNoted());
            }
        } else if (message instanceof LogMessage.ReleaseIs m) {
            perform(core.releaseIs(m.fit(), now));
        } else if (message instanceof LogMessage.Obsolete m) {
            perform(core.obsolete(m.index(), now));
        } else if (message instanceof LogMessage.ReadForArchive m) {
            return core.readForArchive(new ArchiveReads.Request(
                    m.after(),
                    m.bytesMax(),
                    m.large(),
                    slice -> m.answer().complete(new LogMessage.ArchiveSlice(replica.id(), slice))));
        } else if (message instanceof LogMessage.PinForArchive m) {
            return core.pinForArchive(m.archiver(), m.index(), m.intervalNanos(), now);
        } else if (message instanceof LogMessage.ResultsSent) {
            perform(core.noteCommit(now));
            host.toGroup(new GroupMessage.CommitNoted());
        } else {
            throw new IllegalArgumentException("The log cannot handle " + message + ".");
        }
        return List.of();
    }

    private void perform(List<Effect> effects) {
        for (Effect effect : effects) {
            host.beforeEffect(effect);
            effect.to(port);
        }
    }

    private Moment moment(long now) {
        return new Moment(now, replica.agreedMillis(host, core.members().inForce(), now));
    }
}
