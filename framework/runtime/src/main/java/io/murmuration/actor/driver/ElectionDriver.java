package io.murmuration.actor.driver;

import io.murmuration.actor.ActorProgress;
import io.murmuration.actor.ElectionMessage;
import io.murmuration.actor.FoldTimer;
import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.LogMessage;
import io.murmuration.actor.MachineMessage;
import io.murmuration.actor.ReplyPath;
import io.murmuration.actor.StatusPart;
import io.murmuration.actor.StoreMessage;
import io.murmuration.actor.Wire;
import io.murmuration.core.election.Effect;
import io.murmuration.core.election.Election;
import io.murmuration.core.election.OlderPeerCheck;
import io.murmuration.core.election.Role;
import io.murmuration.core.election.View;
import io.murmuration.core.model.Ballot;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.ElectionRpc;
import io.murmuration.core.model.HandOverStep;
import io.murmuration.core.model.MachineRpc.StillFolding;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.core.model.time.LostTime;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Passes messages to an {@link Election} and performs its effects in order. Not thread-safe. */
public final class ElectionDriver implements Effect.Port {
    /** The node's failure detection, which all groups share. */
    public interface FailureDetector {
        /** Asks for {@link ElectionMessage.Gone} when the process of one of these nodes ends. */
        void watchProcesses(List<String> nodes);

        /** Asks for {@link ElectionMessage.Silent} when one of these nodes is no longer heard. */
        void relyOn(List<String> nodes);

        /** Asks for {@link ElectionMessage.Drained} after the messages that arrived during a pause of this process. */
        void drain();
    }

    private static final int SENDERS_MAX = 256;

    private final ReplicaId replica;
    private final Election core;
    private final OlderPeerCheck olderPeers;
    private final ReplicaHost host;
    private final ReplySender replies;
    private final FailureDetector detector;
    private final WakeTimer timer;
    private final LostTime lost;
    private final long timeout;
    private final StartPhase startPhase;

    /** Outlasts its term, because a leader steps down when the members that differ from it have stopped. */
    private @Nullable String lastLeader;

    /** When each node last sent a message, for the status only. At most {@link #SENDERS_MAX}. */
    private final Map<String, Long> heardAt = new HashMap<>();

    private List<String> watched = List.of();
    private @Nullable ActorProgress logProgress;
    private @Nullable FoldTimer folds;
    private long logSteps;
    private long machineSteps;
    private long foldCheckedAt;
    private boolean foldReported;

    /** Whether heartbeats may be batched with those of other groups. Those that a read waits for are not. */
    private boolean batching;

    /** The timer may fire less than an election timeout early, so a quiescent group is not woken between two rounds. */
    public ElectionDriver(
            ReplicaId replica,
            Election core,
            Recovered journal,
            Duration electionTimeout,
            ReplicaHost host,
            FailureDetector detector,
            LostTime lost) {
        this.lost = lost;
        this.timeout = electionTimeout.toNanos();
        this.replica = replica;
        this.core = core;
        this.olderPeers = new OlderPeerCheck(journal, electionTimeout);
        this.host = host;
        this.replies = new ReplySender(replica, host);
        this.detector = detector;
        this.startPhase = new StartPhase(host.isPlaced() ? StartPhase.SETTLING_TIME : Duration.ZERO);
        this.timer = new WakeTimer(host, timeout);
        core.orderSuccessorsBy(replica.group());
    }

    /** Counts the work of Log and Machine as a sign of health, even while their probes wait. */
    public void watch(ActorProgress log, FoldTimer machine) {
        logProgress = log;
        folds = machine;
        foldCheckedAt = host.nanos();
        core.nameFoldsBy(machine::sentence);
    }

    private void noteProgress(ActorProgress log, FoldTimer machine, long now) {
        if (log.steps() != logSteps) {
            logSteps = log.steps();
            core.logWorked(now);
        }
        long steps = machine.progress().steps();
        core.machineWorked(steps != machineSteps, () -> machine.toleratesFold(core.isReplaceable(now)), now);
        machineSteps = steps;
        if (!machine.isFolding()) {
            core.machineIsNotFolding(now);
        }
        if (now - foldCheckedAt >= timeout / 2) {
            foldCheckedAt = now;
            reportFold(machine.report());
        }
    }

    /** Speaks for a Machine that a dry run or query occupies. If the last message is lost, the report expires. */
    private void reportFold(@Nullable StillFolding report) {
        if (report != null || foldReported) {
            StillFolding sent = report == null ? StillFolding.ENDED : report;
            replica.sendToMachines(host, core.members(), sent);
        }
        foldReported = report != null;
    }

    /** Called once, before any message. */
    public void start() {
        perform(core.start(host.nanos()));
    }

    /** Handles one message. An exception means that the whole replica must stop. */
    public void receive(ElectionMessage message) {
        // All groups of a node get these at the same time.
        batching = message instanceof ElectionMessage.BatchedHeartbeat
                || message instanceof ElectionMessage.Wake
                || message instanceof ElectionMessage.Silent;
        long now = host.nanos();
        startPhase.advance(now);
        if (message instanceof ElectionMessage.Wake) {
            lost.record(timer.dueAt(), now);
        }
        core.extendTimeouts(lost.allowance(timeout, now));
        if (logProgress != null && folds != null) {
            noteProgress(logProgress, folds, now);
        }
        perform(decide(message, now));
    }

    public StatusPart status() {
        return status(null, null);
    }

    /** The status, with the node's reports that it is starved or that the group's service lacks redundancy. */
    public StatusPart status(@Nullable String starvation, @Nullable String noRedundancy) {
        long now = host.nanos();
        Map<String, Long> silence = new HashMap<>();
        heardAt.forEach((node, at) -> silence.put(node, now - at));
        return new StatusPart.OfElection(
                core.view(now), new StatusPart.Contacts(core.isQuiescent(), silence, starvation, noRedundancy));
    }

    private List<Effect> decide(ElectionMessage message, long now) {
        if (message instanceof Wire wire) {
            return fromNode(wire, now);
        } else if (message instanceof ElectionMessage.BatchedHeartbeat m) {
            return fromNode(m.wire(), now);
        } else if (message instanceof ElectionMessage.ConfirmRead m) {
            return core.confirmRead(m.gateway(), m.gatewayId(), m.id(), m.index(), m.term(), now);
        } else if (message instanceof ElectionMessage.LeaderHeard m) {
            return core.leaderHeard(m.term(), m.leader(), now);
        } else if (message instanceof StoreMessage.Written m) {
            return core.written(m.sequence(), now);
        } else if (message instanceof ElectionMessage.Fenced m) {
            return core.fenced(m.term(), m.attempt(), m.last(), m.members(), m.mayStand(), now);
        } else if (message instanceof ElectionMessage.TermSeen m) {
            return core.termSeen(m.term(), now);
        } else if (message instanceof ElectionMessage.MembersChanged m) {
            return core.membersChanged(m.members(), m.mayStand(), now);
        } else if (message instanceof ElectionMessage.SteppedDown m) {
            return core.steppedDown(m.term(), now);
        } else if (message instanceof ElectionMessage.LogHealth m) {
            core.pieceProgress(m.pieces());
            core.logIsDurable(m.durable());
            core.logIsStarting(m.starting());
            return core.logPulse(m.last(), m.commit(), m.writing(), m.written(), now);
        } else if (message instanceof ElectionMessage.MachineHealth m) {
            core.machineHasState(m.hasState());
            return core.machinePulse(m.applied(), now);
        } else if (message instanceof ElectionMessage.TransferStep m) {
            return core.handOver(m.term(), m.step(), now);
        } else if (message instanceof ElectionMessage.SuspendLease m) {
            core.suspendLease(m.term(), m.suspended());
            return List.of();
        } else if (message instanceof ReplyPath m) {
            replies.update(m);
            return List.of();
        } else if (message instanceof ElectionMessage.AskLeader) {
            host.toMachine(new MachineMessage.LastLeader(lastLeader));
            return List.of();
        } else if (message instanceof ElectionMessage.Retire) {
            return core.retire(now);
        } else if (message instanceof ElectionMessage.Silent m) {
            return core.silent(m.node(), m.since(), now);
        } else if (message instanceof ElectionMessage.Gone m) {
            return core.gone(m.node(), now);
        } else if (message instanceof ElectionMessage.Wake) {
            timer.fired();
            return core.wake(now);
        } else if (message instanceof ElectionMessage.Drained) {
            return core.drained(now);
        }
        throw new IllegalArgumentException("The election cannot handle " + message + ".");
    }

    private List<Effect> fromNode(Wire wire, long now) {
        if (!(wire.body() instanceof ElectionRpc rpc)) {
            return List.of();
        }
        if (!replica.owns(wire)) {
            host.toGroup(new GroupMessage.OtherGroup(wire.from().node()));
            return List.of();
        }
        olderPeers.received(wire.from(), rpc, core.members(), now);
        host.accepted(wire);
        if (heardAt.size() >= SENDERS_MAX) {
            heardAt.clear();
        }
        heardAt.put(wire.from().node(), now);
        if (rpc.clockMillis() != 0) {
            host.clocks().heard(wire.from().node(), rpc.clockMillis(), now);
        }
        return core.received(wire.from(), rpc, now);
    }

    private void perform(List<Effect> effects) {
        for (Effect effect : effects) {
            host.beforeEffect(effect);
            effect.to(this);
        }
        List<String> nodes = core.near();
        if (!nodes.equals(watched)) {
            watched = nodes;
            detector.watchProcesses(nodes);
        }
        timer.ensure(core.wakeAt());
    }

    @Override
    public void send(String node, ElectionRpc message) {
        boolean beat = message instanceof ElectionRpc.Heartbeat || message instanceof ElectionRpc.HeartbeatReply;
        // Votes carry the clock too, so that a new leader knows the clocks of a majority before its first entry.
        ElectionRpc sent = message.withClock(Math.max(1, host.millis()));
        host.send(batching && beat ? Endpoint.ELECTION_BATCHED : Endpoint.ELECTION, node, replica.wire(sent));
    }

    @Override
    public void answer(String node, ClientRpc message) {
        replies.send(node, message);
    }

    @Override
    public void persist(long sequence, Ballot ballot) {
        List<StoreRecord> records = List.of(new StoreRecord.BallotCast(ballot));
        host.toStore(new StoreMessage.Write(StoreMessage.Owner.ELECTION, sequence, records));
    }

    @Override
    public void fence(long term, long attempt) {
        host.toLog(new LogMessage.Fence(term, attempt));
    }

    @Override
    public void lead(long term) {
        host.toLog(new LogMessage.Lead(term));
    }

    @Override
    public void follow(long term, String leader) {
        host.toLog(new LogMessage.Follow(term, leader));
    }

    @Override
    public void resign(long term) {
        host.toLog(new LogMessage.Resign(term));
    }

    @Override
    public void leaderIs(long term, @Nullable String leader) {
        host.toGateway(new GatewayMessage.LeaderIs(term, leader));
        host.toGroup(new GroupMessage.LeaderKnown(leader != null));
        if (leader != null) {
            lastLeader = leader;
            startPhase.running(host.nanos());
        }
        Logger log = host.log();
        if (log.isEnabledForLevel(startPhase.level())) {
            String role = core.view(host.nanos()).role().word();
            log.atLevel(startPhase.level())
                    .log("[{} {} {}] leader changed leader={}", replica.label(), term, role, leader);
        }
    }

    @Override
    public void askLogPulse() {
        host.toLog(new LogMessage.HealthProbe());
    }

    @Override
    public void askMachinePulse() {
        host.toMachine(new MachineMessage.HealthProbe());
    }

    @Override
    public void drain() {
        detector.drain();
    }

    @Override
    public void became(Role role, long term, String why) {
        if (role == Role.PRE_CANDIDATE) { // A leadership transfer skips the pre-vote.
            startPhase.leaderLost();
        }
        host.log()
                .atLevel(startPhase.level())
                .log("[{} {} {}] role changed ({})", replica.label(), term, role.word(), why);
    }

    @Override
    public void handOver(long term, HandOverStep step) {
        host.toLog(new LogMessage.TransferStep(term, step));
    }

    @Override
    public void relieved() {
        host.toGroup(new GroupMessage.Relieved());
    }

    @Override
    public void doze(List<String> nodes) {
        detector.relyOn(nodes);
        host.toLog(new LogMessage.Quiesce(!nodes.isEmpty()));
    }

    @Override
    public void warn(String what) {
        View view = core.view(host.nanos());
        host.log()
                .warn("[{} {} {}] {}", replica.label(), view.term(), view.role().word(), what);
    }
}
