package io.murmuration.actor.metrics;

import io.murmuration.core.apply.leader.LeaderCounts;
import io.murmuration.core.election.Effect.Became;
import io.murmuration.core.election.Effect.LeaderIs;
import io.murmuration.core.election.Role;
import io.murmuration.core.snapshot.Effect.Install;
import io.murmuration.core.snapshot.Effect.TakeEnded;
import java.time.Instant;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Adds the events of one group to its node's counters. It outlives the restarts of the replica, so that a commit or a
 * leader that the replica learns again is not counted again. Each field has one writing actor at a time.
 */
public final class GroupRecorder {
    private final NodeRecorder node;
    private final GroupHistory history = new GroupHistory();
    private volatile @Nullable CommandTally tally;
    private @Nullable UUID groupId;
    private long commitCounted;
    private long leaderTermCounted;
    private volatile @Nullable StoredSnapshot snapshot;

    /** When the newest stored backup was taken, or 0. Any thread may raise it. */
    private final AtomicLong backupTakenMillis = new AtomicLong();

    private final ArchiveReports archives = new ArchiveReports();

    private record StoredSnapshot(long index, long storedAtMillis) {}

    GroupRecorder(NodeRecorder node) {
        this.node = node;
    }

    /** {@return a recorder that records no metrics} */
    public static GroupRecorder disabled() {
        return new GroupRecorder(new NodeRecorder(false));
    }

    public RequestObserver asks() {
        CommandTally own = tally;
        return own == null ? node.asks : own;
    }

    /** Returns the group's commands since the first call, so that a group that nobody views pays nothing for them. */
    public synchronized CommandTally.Counts commands() {
        CommandTally own = tally;
        if (own == null) {
            own = new CommandTally(node.asks);
            tally = own;
        }
        return own.counts();
    }

    public GroupHistory history() {
        return history;
    }

    public RequestRecorder reads(boolean local) {
        return local ? node.localReads : node.linearizableReads;
    }

    /** Called before each run of the replica. A deleted group may return under its name, with a new id and log. */
    public void replicaStarts(UUID id) {
        if (!id.equals(groupId)) {
            groupId = id;
            commitCounted = 0;
            leaderTermCounted = 0;
            backupTakenMillis.set(0);
        }
        snapshot = null;
    }

    public void replicaFailed() {
        node.replicaFailures.increment();
    }

    /** Sets the index from which commits are counted. */
    public void commitRecovered(long index) {
        commitCounted = Math.max(commitCounted, index);
    }

    public void commitIs(long index) {
        if (node.enabled && index > commitCounted) {
            node.committed.add(index - commitCounted);
            commitCounted = index;
        }
    }

    public void applied(long entries) {
        if (node.enabled && entries > 0) {
            node.applied.add(entries);
        }
    }

    /** Counts what a Machine has done between two readings of its counts. */
    public void worked(LeaderCounts before, LeaderCounts after) {
        if (node.enabled && !after.equals(before)) {
            node.timersFired.add(after.fired() - before.fired());
            node.effectAttempts.add(after.attempts() - before.attempts());
            node.effectFailures.add(after.failures() - before.failures());
            node.foldExceptions.add(after.exceptions() - before.exceptions());
        }
    }

    public void logRead(long bytes) {
        node.logReadBytes.add(bytes);
    }

    public void journalWritten(long nanos) {
        node.journalWrites.record(nanos);
    }

    /** The replica starts from this snapshot, which was stored at the given wall-clock time. */
    public void snapshotRecovered(long index, long storedAtMillis) {
        snapshot = new StoredSnapshot(index, storedAtMillis);
    }

    /** Counts the effects of the cores that stand for an event, and ignores all others. */
    public void effect(Object effect) {
        if (effect instanceof Became became) {
            history.became(became.role(), became.term(), became.why());
        } else if (effect instanceof LeaderIs update) {
            history.leaderIs(update.term(), update.leader());
        }
        if (!node.enabled) {
            return;
        }
        if (effect instanceof Became became && became.role() == Role.CANDIDATE) {
            node.elections.increment();
        } else if (effect instanceof LeaderIs update && update.leader() != null && update.term() > leaderTermCounted) {
            node.leaderChanges.add(leaderTermCounted == 0 ? 0 : 1);
            leaderTermCounted = update.term();
        } else if (effect instanceof TakeEnded ended && !ended.ok()) {
            node.snapshotsFailed.increment();
        } else if (effect instanceof TakeEnded ended) {
            snapshotStored(ended.index(), node.snapshotsTaken);
        } else if (effect instanceof Install install) {
            snapshotStored(install.last().index(), node.snapshotsReceived);
        }
    }

    /** A snapshot that is not newer than the stored one has been discarded. */
    private void snapshotStored(long index, LongAdder counter) {
        StoredSnapshot newest = snapshot;
        if (newest == null || index > newest.index()) {
            snapshot = new StoredSnapshot(index, System.currentTimeMillis());
            counter.increment();
        }
    }

    /** A time in the future is refused, because it would hide the age of every later backup. */
    public void backupStored(Instant taken) {
        Instant now = Instant.now();
        if (taken.isBefore(Instant.EPOCH) || taken.isAfter(now.plusSeconds(60))) {
            throw new IllegalArgumentException("A backup cannot have been taken at " + taken + ", because it is " + now
                    + " on this node. Pass the time that the backup states.");
        }
        backupTakenMillis.accumulateAndGet(taken.toEpochMilli(), Math::max);
    }

    /** The age of the newest backup that was reported as stored, or empty if there is none. */
    OptionalLong backupAgeMillis() {
        long taken = backupTakenMillis.get();
        return taken == 0 ? OptionalLong.empty() : OptionalLong.of(Math.max(0, System.currentTimeMillis() - taken));
    }

    /** Takes what an archiver says that it can restore. Any thread may call this. */
    public void archiveReaches(ArchiveReports.Report report) {
        archives.add(report, System.nanoTime());
    }

    /** Null unless an archiver has reported to this replica. */
    ArchiveReports.@Nullable Sample archives() {
        return archives.sample(System.nanoTime(), System.currentTimeMillis());
    }

    /** The age of the newest snapshot, or empty if there is none. */
    OptionalLong snapshotAgeMillis() {
        StoredSnapshot newest = snapshot;
        return newest == null
                ? OptionalLong.empty()
                : OptionalLong.of(Math.max(0, System.currentTimeMillis() - newest.storedAtMillis()));
    }
}
