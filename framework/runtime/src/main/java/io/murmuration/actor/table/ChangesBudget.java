package io.murmuration.actor.table;

import io.murmuration.actor.memory.MemoryPool;
import io.murmuration.actor.memory.MemoryUse;
import io.murmuration.actor.memory.NodeMemory;
import io.murmuration.core.apply.entities.TableMemory;
import io.murmuration.core.model.time.Deadline;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Divides the heap for unwritten changes among the replicas of a node that have a table on disk, and holds the limits
 * of {@link TableMemory}. The shares are equal, apart from {@link ShareLending}. Thread-safe.
 */
public final class ChangesBudget {
    private static final Duration TURN_MAX = Duration.ofSeconds(2);

    private final long bytes;
    private final MemoryPool pool;
    private final AtomicInteger replicas = new AtomicInteger();
    private final ShareLending lending;
    private final DecodeTurns turns;
    private final ExcessPool changesExcess;
    private final ExcessPool dryRunsExcess;

    public ChangesBudget(long bytes) {
        this(bytes, bytes / 4);
    }

    /** Replicas wait once they together exceed their shares by {@code excessBytes}, for either use. */
    public ChangesBudget(long bytes, long excessBytes) {
        this(bytes, excessBytes, bytes, NodeMemory.unlimited().pool(MemoryUse.TABLES));
    }

    private ChangesBudget(long bytes, long excessBytes, long decodedBytes, MemoryPool pool) {
        this.bytes = bytes;
        this.pool = pool;
        this.lending = new ShareLending(bytes, this::equalShare);
        this.turns = new DecodeTurns(decodedBytes, TURN_MAX);
        this.changesExcess = new ExcessPool(excessBytes, turns::expectedBytes);
        this.dryRunsExcess = new ExcessPool(excessBytes, turns::expectedBytes);
    }

    /** Changes get up to half of the pool, dry runs a quarter, and decoded entities and the excess an eighth each. */
    public static ChangesBudget within(MemoryPool pool, long bytesMax) {
        long bytes = Math.min(bytesMax, pool.limit() / 2);
        return new ChangesBudget(bytes, bytes / 8, Math.min(bytes, pool.limit() / 8), pool);
    }

    private long equalShare() {
        return Math.max(2, Math.min(bytes, pool.limit() / 2) / Math.max(1, replicas.get()));
    }

    /** Adds a replica. It neither lends nor borrows until it reports what it holds. */
    public Share join() {
        replicas.incrementAndGet();
        return new Share();
    }

    /** The part of one run of a replica. */
    public final class Share implements TableMemory {
        private volatile Runnable wake = () -> {};
        private final ExcessPool.Claim changes = changesExcess.new Claim(() -> wake.run());
        private final ExcessPool.Claim dryRuns = dryRunsExcess.new Claim(() -> wake.run());
        private final ShareLending.Account account = lending.new Account(() -> wake.run());

        /** The Machine's thread while it handles a message. Only that uses the fields below. */
        private volatile @Nullable Thread owner;

        private DecodeTurns.@Nullable Turn turn;
        private long usedBytes;

        /** Half of the share. The other half takes new changes while a snapshot writes these. */
        long snapshotBytes() {
            return Math.max(1, account.shareBytes() / 2);
        }

        @Override
        public long equalShareBytes() {
            return equalShare();
        }

        @Override
        public void holds(long changesBytes, long unwrittenBytes, long dryRunBytes) {
            account.holds(changesBytes, unwrittenBytes, dryRunBytes);
        }

        @Override
        public boolean takeRecall() {
            return account.takeRecall();
        }

        void spilled(long changesBytes) {
            account.spilled(changesBytes);
        }

        int replicaCount() {
            return Math.max(1, replicas.get());
        }

        void leave() {
            replicas.decrementAndGet();
            account.close();
            changes.close();
            dryRuns.close();
        }

        @Override
        public void begin(Runnable wakeMachine) {
            wake = wakeMachine;
            owner = Thread.currentThread();
            changes.begin();
            dryRuns.begin();
        }

        @Override
        public void end() {
            endTurn();
            owner = null;
            changes.end();
            dryRuns.end();
        }

        private ExcessPool.Claim claim(Use use) {
            return use == Use.CHANGES ? changes : dryRuns;
        }

        @Override
        public boolean admits(Use use) {
            if (!claim(use).admits()) {
                return false;
            }
            awaitTurn();
            // The earlier turns may have filled the pool.
            return claim(use).admits();
        }

        @Override
        public boolean waits(Use use) {
            return claim(use).waits();
        }

        @Override
        public long expireOthers(long now) {
            if (pool.isFull()) {
                // If the disk hangs, every replica in turn would otherwise add an entity of any size.
                return Deadline.after(now, ExcessPool.TIMEOUT_NANOS);
            }
            return Deadline.earlier(changes.expireOthers(now), dryRuns.expireOthers(now));
        }

        @Override
        public void exceeds(Use use, long excess) {
            claim(use).exceeds(Math.max(0, excess));
        }

        @Override
        public void awaitTurn() {
            if (Thread.currentThread().equals(owner)) {
                endTurn();
                turn = turns.await();
            }
        }

        private void endTurn() {
            if (turn != null) {
                turn.end();
                turn = null;
            }
        }

        @Override
        public void used(int rowBytes) {
            if (Thread.currentThread().equals(owner)) {
                usedBytes += rowBytes;
                turns.used(rowBytes);
                if (turns.permitsFor(rowBytes) > (turn == null ? 0 : 2 * turn.permits())) {
                    awaitTurn();
                }
            }
        }

        @Override
        public long usedBytes() {
            return usedBytes;
        }
    }
}
