package io.murmuration.actor.driver;

import io.murmuration.ReplicaRole;
import io.murmuration.actor.ElectionMessage;
import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.LogMessage;
import io.murmuration.actor.MachineMessage;
import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.actor.StopReason;
import io.murmuration.actor.StoreMessage;
import io.murmuration.actor.Wire;
import io.murmuration.actor.table.TableSnapshots;
import io.murmuration.core.apply.Diverged;
import io.murmuration.core.apply.FoldFailed;
import io.murmuration.core.apply.Machine;
import io.murmuration.core.bootstrap.Bootstrap;
import io.murmuration.core.bootstrap.HaltedReplica;
import io.murmuration.core.model.ForkDetected;
import io.murmuration.core.model.Halt;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.ReplicaMetadata;
import io.murmuration.core.model.StartingPoint;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.core.model.storage.NotedResults;
import io.murmuration.core.model.table.TableFailed;
import io.murmuration.core.model.text.Remedy;
import io.murmuration.core.model.time.Deadline;
import io.murmuration.machine.MachineOptions;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a group's replica on this node starts, stops, restarts and is erased. The actors of the replica start
 * and stop together (F5): when one fails, all stop, and after a pause the replica restarts from its journal, unless
 * {@link RestartPolicy} says that this cannot help. The gateway outlives them. Not thread-safe.
 */
public final class ReplicaLifecycle {
    /** Bounds the wait for a leadership transfer, because the phases of Pekko's CoordinatedShutdown are short. */
    private static final Duration TRANSFER_WAIT_MAX = Duration.ofSeconds(3);

    /** How long a sole initial member listens. Other nodes reconnect about once a second, whatever T is. */
    private static final Duration LISTEN_MIN = Duration.ofSeconds(3);

    private static final int LISTEN_TICKS_MIN = 12;

    private static final String UNDECODABLE_REMEDY = " Deploy a release that can read it; nothing is lost.";

    /**
     * The settings of the replica.
     *
     * @param bootstrapsOnce whether only this process may
     */
    public record Settings(
            String node,
            List<String> initialMembers,
            boolean mayBootstrap,
            boolean bootstrapsOnce,
            GroupDriver.Settings driver) {}

    /** The group actor or simulated node. */
    public interface Host {
        Settings settings();

        MachineOptions options();

        /** Shared by the replicas on this node that run the same state machine. */
        ReplayMismatches mismatches();

        /** Starts a run with its store, which answers with {@link StoreMessage.Loaded} or a failure. */
        Actors recover();

        /** Delivers the message after the delay, unless the run has been stopped or replaced by then. */
        void schedule(GroupMessage message, Duration delay);

        /** Erases the replica as {@link Erasure} decides, by force, and answers with {@link GroupMessage.Erased}. */
        void erase(long deletedAt);

        /** The gateway has been told to end, and the group ends with it. */
        void ended();

        /** The deletion of the group is committed. Called before requests fail because of it. */
        default void deletionCommitted() {}

        /** The data of the deleted group is erased, unless there is a failure. The host then stops the group. */
        default void deletionEnded(@Nullable Throwable failure) {}

        /** Whether an operator has chosen {@code murmuration.bootstrap-mode}. */
        default boolean hasExplicitBootstrapMode() {
            return false;
        }

        /** Reports the {@link StartMode#risk} of a group that grows as a finding, or ends that with null. */
        default void reportRisk(@Nullable String risk) {}

        /** For the metrics. */
        default void replicaFailed() {}

        /** For the metrics. */
        default void replicaStopped(String reason) {}
    }

    /** The actors of one run. They call {@link #joined}, {@link #startFrom} and {@link #haltLifted} for the driver. */
    public interface Actors extends GroupDriver.Host {
        /** Creates the core of this run, with the random ids that it needs. */
        Bootstrap bootstrap(Settings settings, boolean mayBootstrap, @Nullable UUID incarnation);

        /** Whether election, log and state machine have started. */
        boolean running();

        /** Called only while they run. */
        void toElection(ElectionMessage message);

        void toMachine(MachineMessage message);

        /** Stops them, and calls {@link #actorsStopped} when the store has completed its writes in flight. */
        void stop();
    }

    private enum Phase {
        RECOVERING,
        /** The {@link GroupDriver} runs. */
        ACTIVE,
        /** A leader transfers leadership, so that the group does not have to detect its absence (thesis 3.10). */
        LEAVING,
        STOPPING,
        ERASING,
        /** Lasts until the backoff ends, or without one until the group is stopped. */
        DOWN,
        ENDED
    }

    /** One run of the replica, from reading its journal until the next one begins. */
    private static final class Run {
        final Actors actors;
        final long startedAt;

        @Nullable
        GroupDriver driver;

        Members members = Members.NONE;
        boolean diverged;
        boolean replacesDivergedState;
        boolean finishesErase;
        boolean restartsAtOnce;
        boolean staysDown;

        /** The index at which the group was deleted, or 0. */
        long deletedAt;

        /** Why this release could not decode the replica's newest snapshot, or empty. */
        String undecodable = "";

        long undecodableAt;

        /** Finds the members that serve while a placed replica stays down. */
        @Nullable
        LookupDriver lookup;

        Run(Actors actors) {
            this.actors = actors;
            this.startedAt = actors.nanos();
        }
    }

    private final Host host;
    private final RestartBackoff backoff = new RestartBackoff();
    private StartMode mode;
    private Phase phase = Phase.DOWN;
    private @Nullable Run current;
    private boolean shuttingDown;
    private boolean deleted;
    private boolean reseeds;

    /** The corruption that has stopped a run, until the table is replaced. */
    private @Nullable TableFailed corruption;

    /** Whether that corruption is the only reason to reseed, so that the stored state is better than none. */
    private boolean mayResume;

    /** Whether an operator has reseeded this replica despite a replay mismatch, which then no longer suspends it. */
    private boolean exempt;

    /** Whether only the leader folds, so that this replica cannot diverge. Set on the state machine's thread. */
    private volatile boolean logsResults;

    /** The group whose replay mismatch keeps this replica from leading and applying, or null. */
    private @Nullable String suspendedBy;

    /**
     * The index of the last entry whose fold threw here although the leader had accepted it, or 0. It is not stored, so
     * a new process, which may run a fixed release, tries its own snapshot and log first.
     */
    private long unfoldable;

    /** Whether the data behind the tombstone is gone. An earlier process may have died before that. */
    private boolean eraseFinished;

    /** Why the next run of the replica must halt, until its journal records that. */
    private @Nullable Halt pendingHalt;

    /** The last failure of a fold that was logged. Every restart meets it again. */
    private String loggedFailure = "";

    public ReplicaLifecycle(StartMode mode, Host host) {
        this.mode = mode;
        this.host = host;
    }

    /** Why the requests of a deleted group fail. */
    public static String deletedSentence(String group) {
        return "The group " + group + " was deleted. To use its name again, call Murmuration.create on its nodes.";
    }

    /** Begins a run. The host calls it once, before any message. */
    public void start() {
        phase = Phase.RECOVERING;
        Actors started = host.recover();
        current = new Run(started);
        host.mismatches().join(group(), () -> started.toGroup(new GroupMessage.MismatchesChanged()));
        actors().toGateway(new GatewayMessage.ReplicaDown(
                ReplicaRole.RECOVERING, "The journal of this replica is being read."));
    }

    /** Handles one message, or drops it if it is too late for the run that it concerns. */
    public void receive(GroupMessage message) {
        if (message instanceof GroupMessage.Stop) {
            shutDown();
        } else if (message instanceof GroupMessage.Reseed) {
            reseed();
        } else if (message instanceof StoreMessage.Failed failed) {
            fail(failed.why(), failed.cause());
        } else if (message instanceof SnapshotsMessage.Failed failed) {
            fail(failed.why(), failed.cause());
        } else if (phase == Phase.ACTIVE) {
            checkingSchema(() -> whileActive(message, Objects.requireNonNull(run().driver)));
            restartIfSuspensionChanged();
        } else if (phase == Phase.LEAVING) {
            whileLeaving(message);
        } else if (phase == Phase.DOWN) {
            whileDown(message);
        } else if (phase == Phase.RECOVERING && message instanceof StoreMessage.Loaded loaded) {
            loaded(loaded.recovered());
        } else if (phase == Phase.ERASING && message instanceof GroupMessage.Erased erased) {
            erased(erased.failure());
        }
    }

    // ---- starting

    private void loaded(Recovered journal) {
        Settings settings = host.settings();
        StoreRecord.Erased tombstone = journal.metadata().erased();
        String refusal = mode.refusal(settings, journal);
        if (tombstone != null && mode.findsDeleted(journal)) {
            deleted(tombstone.deletedAt());
        } else if (tombstone != null && journal.incarnation() == null && !eraseFinished) {
            // A new replica gets another incarnation, and would never find the snapshots of the old one.
            run().finishesErase = true;
            stopActors();
        } else if (refusal != null) {
            actors().log().error("[{}] {}", label(), refusal);
            run().staysDown = true;
            closeGateway(refusal);
            stop(StopReason.FAILURE, refusal);
        } else {
            mode = mode.loaded();
            Bootstrap core = actors().bootstrap(settings, mode.mayBootstrap(settings, journal), journal.incarnation());
            if (mode.grows() && !host.hasExplicitBootstrapMode()) {
                core.listenFirst((int) Math.max(LISTEN_TICKS_MIN, 2 * LISTEN_MIN.dividedBy(electionTimeout())));
            }
            GroupDriver driver = new GroupDriver(settings.driver(), core, journal, actors());
            run().members = journal.members();
            run().driver = driver;
            phase = Phase.ACTIVE;
            driver.start();
        }
    }

    /** The replica has bootstrapped or joined a group for the first time. */
    public void joined() {
        mode = mode.joined();
    }

    /** The journal and the newest snapshot are known, so the driver can start the replica or halt it. */
    public void startFrom(StartingPoint point) {
        ReplicaMetadata metadata = point.recovered().metadata();
        long divergedAt = metadata.results().divergedAt();
        if (divergedAt == 0 || reseeds || metadata.halt() != null || pendingHalt != null) {
            run().replacesDivergedState = divergedAt > 0;
            startDriver(point);
        } else if (host.settings().driver().keptHistories().contains(keepToken(divergedAt))) {
            actors().logOnce("This replica has diverged, but runs on its own state (" + keep(divergedAt) + ").", true);
            startDriver(point.with(StoreRecord.StateNoted.ofDivergence(0)));
        } else {
            actors().halted();
            Diverged diverged = Diverged.beforeRestart(group(), divergedAt);
            fail(String.valueOf(diverged.getMessage()), diverged);
        }
    }

    private String keepToken(long divergedAt) {
        Recovered journal = Objects.requireNonNull(run().driver).journal();
        Peer self = new Peer(host.settings().node(), Objects.requireNonNull(journal.incarnation()));
        return HaltedReplica.token(self, Objects.requireNonNull(journal.group()), "diverged at " + divergedAt);
    }

    private String keep(long divergedAt) {
        return "murmuration.keep-history = " + keepToken(divergedAt);
    }

    private void startDriver(StartingPoint point) {
        String previous = suspendedBy;
        suspendedBy = suspender();
        if (previous != null && suspendedBy == null) {
            // Withdraws the report, because every state machine has reached index 0.
            reportIncompatible(0, true, "Its replica is about to resume.");
        }
        if (hasUndecodable()) {
            // Any state that another member supplies will do.
            reportIncompatible(1, false, run().undecodable + UNDECODABLE_REMEDY);
        }
        checkingSchema(() -> Objects.requireNonNull(run().driver).startFrom(point, pendingHalt));
    }

    /** The driver restores the state machine on this thread, before it has an actor that could fail. */
    private void checkingSchema(Runnable step) {
        try {
            step.run();
        } catch (FoldFailed failure) {
            if (!failure.schemaMismatch()) {
                throw failure;
            }
            fail(String.valueOf(failure.getMessage()), failure);
        }
    }

    /** See {@link GroupDriver.Host#haltLifted}. */
    public void haltLifted() {
        pendingHalt = null;
    }

    /** Connects the state machine of this run to the {@link ReplayMismatches}, before it starts. */
    public void attach(Machine<?> core) {
        ReplayMismatches mismatches = host.mismatches();
        String group = group();
        Actors started = actors();
        boolean suspended = isSuspended();
        if (suspended) {
            core.suspend();
        }
        core.listen(() -> mismatches.remove(group), () -> {
            logsResults = true;
            if (suspended) {
                started.toGroup(new GroupMessage.MismatchesChanged());
            }
        });
    }

    /** Tells the tables of this run what an earlier one has found, before they are opened. */
    public void attach(TableSnapshots tables) {
        if (corruption != null && tables.isOnDisk()) {
            tables.damage().report(corruption);
            if (!reseeds) {
                tables.damage().markLasting();
            }
        }
    }

    /** Election, log and state machine have started. */
    public void actorsStarted() {
        String other = suspendedBy;
        if (other != null) {
            String why = "The replay of group " + other + " has changed on this node, and group " + group()
                    + " has the same folds. So this replica votes and stores entries, but neither leads nor applies"
                    + " them. Follow the remedy that " + other + " reports.";
            actors().toElection(new ElectionMessage.Retire());
            actors().logOnce(why, true);
            reportIncompatible(Long.MAX_VALUE, false, why);
        }
    }

    private @Nullable String suspender() {
        return exempt || logsResults ? null : host.mismatches().otherThan(group());
    }

    /** A run is suspended from its start to its end. */
    private void restartIfSuspensionChanged() {
        if (phase == Phase.ACTIVE && actors().running() && isSuspended() != (suspender() != null)) {
            run().restartsAtOnce = true;
            stop(
                    StopReason.RESTART,
                    isSuspended() ? "This replica resumes applying." : "This replica suspends applying.");
        }
    }

    // ---- running

    private void whileActive(GroupMessage message, GroupDriver driver) {
        if (message instanceof GroupMessage.MembersAre update) {
            run().members = update.members();
            String risk = StartMode.risk(host.settings(), update.members());
            actors().logOnce(risk, true);
            host.reportRisk(mode.grows() ? risk : null);
        } else if (message instanceof GroupMessage.LeaderKnown update && update.known()) {
            joined();
        }
        if (concernsDriver(message)) {
            driver.receive(message);
        } else if (message instanceof SnapshotsMessage.Replaced) {
            reseeds = false;
            host.mismatches().remove(group());
            if (run().replacesDivergedState) {
                driver.note(StoreRecord.StateNoted.ofDivergence(0));
            }
        } else if (message instanceof GroupMessage.TableReplaced replaced) {
            corruption = null;
            mayResume = false;
            if (!replaced.installed()) {
                restartAtOnce("This replica restarts with another member's table in place of its corrupt one.");
            }
        } else if (message instanceof GroupMessage.NoOtherTable && mayResume) {
            mayResume = false;
            reseeds = false;
            restartAtOnce("The table of entities is corrupt, but no member has replaced it, so this replica resumes.");
        } else if (message instanceof GroupMessage.MustHalt update && actors().running()) {
            pendingHalt = update.halt();
            stop(StopReason.RESTART, "This replica halts and keeps its data.");
        } else if (message instanceof GroupMessage.Undecodable snapshot) {
            undecodable(snapshot);
        } else if (message instanceof GroupMessage.Restart restart) {
            stop(StopReason.RESTART, restart.why());
        } else if (message instanceof GroupMessage.Deleted update) {
            driver.announceDeletion(update.index());
            deleted(update.index());
        }
    }

    private void restartAtOnce(String why) {
        run().restartsAtOnce = true;
        stop(StopReason.RESTART, why);
    }

    private static boolean concernsDriver(GroupMessage message) {
        return message instanceof Wire
                || message instanceof StoreMessage.Written
                || message instanceof GroupMessage.Tick
                || message instanceof GroupMessage.Identify
                || message instanceof GroupMessage.Invite
                || message instanceof GroupMessage.OtherGroup
                || message instanceof GroupMessage.Dismiss
                || message instanceof GroupMessage.Supersede
                || message instanceof GroupMessage.MembersAre
                || message instanceof GroupMessage.Continues
                || message instanceof GroupMessage.LeaderKnown;
    }

    /** Restarts with another member's state. A replica that is halted, deleted or corrupt does not. */
    private void reseed() {
        mayResume = false;
        exempt |= !host.mismatches().isEmpty();
        GroupDriver driver = run().driver;
        boolean halted = pendingHalt != null
                || (driver != null && driver.journal().metadata().halt() != null);
        if (phase == Phase.RECOVERING || phase == Phase.STOPPING) {
            reseeds = true;
        } else if (phase == Phase.ACTIVE && !halted) {
            reseeds = true;
            stop(StopReason.RESTART, "This replica discards its state and takes another member's.");
        } else if (phase == Phase.DOWN && !halted && run().deletedAt == 0) {
            reseeds = true;
            if (!run().staysDown || run().diverged) {
                start();
            }
        }
    }

    // ---- failures

    private void undecodable(GroupMessage.Undecodable snapshot) {
        String why = "The snapshot at index " + snapshot.index() + " of group " + group() + " cannot be decoded ("
                + snapshot.why() + ").";
        if (actors().running()) {
            reportIncompatible(snapshot.index(), false, why + UNDECODABLE_REMEDY);
            actors().toMachine(new MachineMessage.Undecodable(snapshot.index()));
        } else if (run().undecodable.isEmpty()) {
            run().undecodable = why;
            run().undecodableAt = snapshot.index();
            actors().logOnce(why + UNDECODABLE_REMEDY, true);
        }
    }

    private void reportIncompatible(long index, boolean stops, String why) {
        actors().toGateway(new GatewayMessage.Incompatible(index, stops, Remedy.named(why, group())));
    }

    /** Logs why the replica stops. If another release would help, callers and the other nodes learn that too. */
    private void report(String event, String reason, @Nullable Throwable cause) {
        if (!(cause instanceof FoldFailed)) {
            actors().log().error("[{}] {} ({})", label(), event, reason);
        } else if (!reason.equals(loggedFailure)) {
            loggedFailure = reason;
            actors().log().error("[{}] {} ({})", label(), event, reason, cause.getCause());
        }
        host.replicaFailed();
        if (cause instanceof FoldFailed fold) {
            reportIncompatible(fold.index(), true, reason);
        } else if (cause instanceof Diverged diverged && diverged.inReplay()) {
            reportIncompatible(diverged.index(), true, reason);
            host.mismatches().add(group());
        }
    }

    /** An actor of the replica has terminated, with this exception or with none. */
    public void actorEnded(String actor, @Nullable Throwable cause) {
        if (phase == Phase.ACTIVE
                && cause instanceof FoldFailed fold
                && fold.needsSnapshot(
                        host.options(), run().members, host.settings().node())) {
            replaceState(fold);
        } else {
            fail(cause == null ? actor + " stopped unexpectedly." : RestartPolicy.words(actor, cause), cause);
        }
    }

    /**
     * Restarts without a state. There is no backoff, because the quorum may need this replica. The restarts cannot
     * spin: each one needs a snapshot that includes the entry which caused the previous one.
     */
    private void replaceState(FoldFailed failure) {
        String reason = failure.problem()
                + " A committed entry is never skipped, so this replica only votes and stores entries until it"
                + " gets a snapshot from a member that has applied it. If no member can, deploy a version that can"
                + " apply it; nothing is lost.";
        report("replica restarts without its state", reason, failure);
        run().restartsAtOnce = failure.index() > unfoldable;
        unfoldable = failure.index();
        mayResume = false;
        reseeds = true;
        stop(StopReason.FAILURE, reason);
    }

    /** Stops the replica after a failure, unless it is stopping or has stopped. */
    public void fail(String what, @Nullable Throwable cause) {
        GroupDriver driver = driver();
        if (cause instanceof Diverged diverged && diverged.isLasting() && driver != null && actors().running()) {
            driver.note(StoreRecord.StateNoted.ofDivergence(diverged.index()));
        }
        if (phase == Phase.LEAVING) {
            finish();
        } else if (phase == Phase.RECOVERING || phase == Phase.ACTIVE) {
            String staysDown = RestartPolicy.staysDown(cause);
            String reason = staysDown == null ? what : what + " " + staysDown;
            if (cause instanceof TableFailed table && table.kind() == TableFailed.Kind.CORRUPT) {
                corruption = table;
                reason += setStateAside();
            } else if (cause instanceof Diverged diverged && diverged.isLasting()) {
                reason += " If all other members have stopped or wait for a state, restart this node with "
                        + keep(diverged.index()) + " to keep this one.";
            }
            report("replica stops", reason, cause);
            run().staysDown = staysDown != null;
            run().diverged = cause instanceof Diverged;
            if (cause instanceof ForkDetected detected) {
                pendingHalt = detected.fork();
            }
            if (run().staysDown && !run().diverged && mode.contacts() == null) {
                closeGateway(reason);
            }
            stop(run().diverged ? StopReason.DIVERGENCE : StopReason.FAILURE, reason);
        }
    }

    /** Lets the next run take another member's state, if there is one. Returns a sentence about that. */
    private String setStateAside() {
        String node = host.settings().node();
        if (run().members.everyone().allMatch(peer -> peer.node().equals(node))) {
            return " No other member can replace it, so restore a backup if this persists.";
        }
        mayResume |= !reseeds;
        reseeds = true;
        return " This replica takes another member's state, or resumes with its own if none arrives.";
    }

    /**
     * The group continues on other nodes, and a node has only one gateway for it. Given contacts, that one serves as a
     * client while the replica stays down.
     */
    private void stayDown() {
        phase = Phase.DOWN;
        Supplier<Collection<String>> contacts = mode.contacts();
        if (contacts != null) {
            actors().toGateway(new GatewayMessage.MembersAre(Members.NONE, false));
            run().lookup = new LookupDriver(group(), host.settings().node(), electionTimeout(), contacts, actors());
            whileDown(new GroupMessage.Tick());
        }
    }

    private void backOff() {
        phase = Phase.DOWN;
        host.schedule(new GroupMessage.BackoffEnded(), backoff.next(actors().nanos() - run().startedAt));
    }

    private void whileDown(GroupMessage message) {
        LookupDriver lookup = run().lookup;
        if (message instanceof GroupMessage.BackoffEnded) {
            start();
        } else if (lookup != null && message instanceof Wire) {
            lookup.receive(message);
        } else if (lookup != null && message instanceof GroupMessage.Tick) {
            actors().startTimer(
                            Deadline.after(actors().nanos(), electionTimeout().toNanos() / 2));
            lookup.probe();
        }
    }

    // ---- stopping

    private void shutDown() {
        if (phase == Phase.ACTIVE && actors().running()) {
            phase = Phase.LEAVING;
            actors().toElection(new ElectionMessage.Retire());
            Duration wait = electionTimeout().multipliedBy(2);
            host.schedule(
                    new GroupMessage.ShutdownTimeout(),
                    wait.compareTo(TRANSFER_WAIT_MAX) < 0 ? wait : TRANSFER_WAIT_MAX);
        } else if (phase == Phase.ACTIVE || phase == Phase.RECOVERING) {
            finish();
        } else if (phase == Phase.STOPPING) {
            shuttingDown = true;
            closeGateway(closeReason());
        } else if (phase == Phase.ERASING) {
            shuttingDown = true;
        } else if (phase == Phase.DOWN) {
            end();
        }
    }

    /**
     * Waits until the replica has given up leadership, if it can, and has passed its commit index and results to the
     * store.
     */
    private void whileLeaving(GroupMessage message) {
        if (message instanceof GroupMessage.Relieved) {
            long deadline = Deadline.after(actors().nanos(), electionTimeout().toNanos() / 2);
            actors().toLog(new LogMessage.NoteCommit(deadline));
        } else if (message instanceof GroupMessage.CommitNoted || message instanceof GroupMessage.ShutdownTimeout) {
            finish();
        }
    }

    private void finish() {
        shuttingDown = true;
        closeGateway(closeReason());
        stop(StopReason.SHUTDOWN, "This node is being stopped.");
    }

    private void stop(StopReason reason, String why) {
        host.replicaStopped(why);
        actors().toGateway(new GatewayMessage.ReplicaDown(
                ReplicaRole.STOPPED, reason, why, run().members.votingNodes()));
        stopActors();
    }

    private void stopActors() {
        phase = Phase.STOPPING;
        actors().stop();
    }

    /** The last actor has terminated after {@link Actors#stop}. */
    public void actorsStopped() {
        Run run = run();
        if (run.deletedAt > 0 || run.finishesErase) {
            phase = Phase.ERASING;
            host.erase(run.deletedAt);
        } else if (shuttingDown) {
            end();
        } else if (run.restartsAtOnce) {
            start();
        } else if (!run.staysDown || (run.diverged && reseeds)) {
            backOff();
        } else {
            stayDown();
        }
    }

    private void end() {
        phase = Phase.ENDED;
        host.mismatches().leave(group());
        actors().toGateway(new GatewayMessage.Close(closeReason(), true));
        host.ended();
    }

    private void closeGateway(String why) {
        actors().toGateway(new GatewayMessage.Close(why, false));
    }

    private String closeReason() {
        return deleted ? deletedSentence(group()) : "The group " + group() + " is being stopped on this node.";
    }

    // ---- deletion

    private void deleted(long index) {
        run().deletedAt = index;
        String why = deletedSentence(group());
        actors().log().info("[{}] {}", label(), why);
        if (!mode.create()) {
            deleted = true;
            host.deletionCommitted();
            closeGateway(why);
        }
        stop(StopReason.DELETION, why);
    }

    private void erased(@Nullable Throwable failure) {
        eraseFinished = true;
        corruption = null;
        mayResume = false;
        logsResults = false;
        host.mismatches().remove(group());
        if (failure != null) {
            actors().log()
                    .error(
                            "[{}] some data of the erased replica remains; check the disk, then start the group again",
                            label(),
                            failure);
        }
        if (deleted) {
            host.deletionEnded(failure);
        } else if (!run().finishesErase) {
            // The application creates a new group under the name of the deleted one.
            pendingHalt = null;
            reseeds = false;
            unfoldable = 0;
        }
        if (shuttingDown) {
            end();
        } else if (run().finishesErase) {
            start();
        } else if (deleted) {
            phase = Phase.DOWN;
        } else {
            backOff();
        }
    }

    // ---- accessors

    /** The driver of the current run, or null unless its journal has been read and it has not been stopped. */
    public @Nullable GroupDriver driver() {
        return phase == Phase.ACTIVE || phase == Phase.LEAVING ? run().driver : null;
    }

    /** Whether the state machine of this run must apply no new entry; see {@link ReplayMismatches}. */
    private boolean isSuspended() {
        return suspendedBy != null;
    }

    /** Whether this release cannot decode the newest intact snapshot, so that the run starts without a state. */
    public boolean hasUndecodable() {
        return !run().undecodable.isEmpty();
    }

    /** Whether a graceful stop is waiting for the leadership transfer. */
    public boolean leaving() {
        return phase == Phase.LEAVING;
    }

    /** Whether the replica stays down, and its gateway sends all requests to other nodes. */
    public boolean forwards() {
        return phase == Phase.DOWN && run().lookup != null;
    }

    /** Whether the host must call {@link #actorsStopped}. */
    public boolean stopping() {
        return phase == Phase.STOPPING;
    }

    /** Whether the replica must discard its state and take another member's. */
    public boolean reseeds() {
        return reseeds;
    }

    /** The index of an entry that the other member's state must include, or 0. */
    public long unfoldable() {
        return unfoldable;
    }

    /**
     * The lowest index of a state that may replace this replica's. The results that a discarded state has produced must
     * not be compared with a replay from another one, and the entries before an undecodable snapshot must not be folded
     * again.
     */
    public long seedIndex(Recovered journal) {
        NotedResults results = journal.metadata().results();
        return reseeds
                ? Math.max(unfoldable, Math.max(results.last(), results.divergedAt()))
                : Math.max(unfoldable, run().undecodableAt);
    }

    /** See {@link StartMode#placed}. */
    public boolean isPlaced() {
        return mode.placed();
    }

    /** See {@link GroupDriver.Host#suggested}. */
    public @Nullable Collection<String> suggested() {
        return mode.placed() ? Objects.requireNonNull(mode.contacts()).get() : null;
    }

    /** See {@link GroupDriver.Host#contacts}. */
    public @Nullable Supplier<Collection<String>> contacts() {
        return mode.contacts();
    }

    /** Whether the replica stays down until it is reseeded. */
    public boolean diverged() {
        return phase == Phase.DOWN && run().diverged;
    }

    private Run run() {
        return Objects.requireNonNull(current, "The lifecycle has not started.");
    }

    private Actors actors() {
        return run().actors;
    }

    private Duration electionTimeout() {
        return Duration.ofNanos(host.settings().driver().electionTimeoutNanos());
    }

    private String group() {
        return host.settings().driver().group();
    }

    private String label() {
        return group() + "/" + host.settings().node();
    }
}
