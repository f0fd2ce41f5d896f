package io.murmuration.actor.gateway;

import io.murmuration.NotAppliedException;
import io.murmuration.actor.LogMessage;
import io.murmuration.actor.MachineActivity;
import io.murmuration.actor.MachineMessage;
import io.murmuration.core.apply.InternalQuery;
import io.murmuration.core.apply.ReadContext;
import io.murmuration.core.model.flow.LoadShedder;
import io.murmuration.core.model.flow.Patience;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Runs the reads whose index has been applied, and refuses those that would be answered too late. Reads take turns with
 * the Machine's other work. A query or a fold cannot be interrupted, so the side that overruns its turn lengthens the
 * next one of the other. Bounded by the reads that the client may hand over. It belongs to one Machine, and runs on its
 * thread.
 */
final class ReadQueue {
    private final String group;
    private final long unit;
    private final MachineActivity machine;
    private final LongSupplier clock;

    /** Sends to the Log, which knows whether commands are waiting. Called on any thread. */
    private final Consumer<LogMessage.ReadsYield> later;

    /** By rank of {@link Patience}. */
    private final Map<Integer, Lane> lanes = new TreeMap<>();

    private final Patience turns = new Patience();

    /** The reads of one rank, which are judged by their own queue and their own rate. */
    private final class Lane {
        final LoadShedder shedder = new LoadShedder(unit);
        final ArrayDeque<ReadBatch> batches = new ArrayDeque<>(2);

        /** How many reads are expected to run. Each turn begins with a new count. */
        int waiting;

        /**
         * Until when the newest reads run first. If callers leave at the head of the queue, it is as long as their
         * patience, and each read would run just as its caller gives up.
         */
        long newestFirstUntil = now;
    }

    private boolean paused;

    /** The time that is left of the reads' turn; negative if they have overrun it. */
    private long turnLeft;

    /** When a read has last ended. Also read by the Gateway. */
    private volatile long servedAt;

    private long creditedAt;

    private long now;

    ReadQueue(
            String group,
            Duration electionTimeout,
            MachineActivity machine,
            LongSupplier clock,
            Consumer<LogMessage.ReadsYield> later) {
        this.group = group;
        this.unit = electionTimeout.toNanos();
        this.turnLeft = turn();
        this.machine = machine;
        this.clock = clock;
        this.later = later;
        this.creditedAt = clock.getAsLong();
        this.servedAt = creditedAt - unit;
    }

    private Lane laneOf(PendingRead read) {
        return lanes.computeIfAbsent(Patience.of(read.timeout()), rank -> new Lane());
    }

    void add(ReadBatch batch, ReadContext context) {
        now = clock.getAsLong();
        if (!paused) {
            lanes.values().forEach(lane -> lane.waiting = 0);
            creditOtherWork(turn());
        }
        batch.queuedAt = now;
        if (batch.retain(this::admits)) {
            laneOf(batch.first()).batches.add(batch);
            run(context);
        }
    }

    /** Judges a new read, and counts it if it may wait. */
    private boolean admits(PendingRead read) {
        Lane lane = laneOf(read);
        boolean refused =
                paused && mayRefuse(read) && lane.shedder.refuses(lane.waiting, waitMax(read), read.timeout(), now);
        lane.waiting += refused ? 0 : 1;
        return !refused;
    }

    /** Judges a read that has waited, after those before it, and counts it if it is expected to run. */
    private boolean keeps(PendingRead read, long queuedAt, boolean others) {
        Lane lane = laneOf(read);
        boolean abandoned = read.outcome().isAbandoned();
        if (abandoned || read.outcome().isSettled()) {
            lane.newestFirstUntil = abandoned && lane.waiting == 0 ? now + 2 * unit : lane.newestFirstUntil;
            return false;
        }
        long waitMax = waitMax(read);
        if (waitMax < 0
                && others
                && now - queuedAt > read.timeout() / 2
                && mayRefuse(read)
                && lane.shedder.interval(now) > 0) {
            lane.shedder.refused(read.timeout(), now);
            return false;
        }
        lane.waiting += lane.shedder.fits(lane.waiting, waitMax, now) ? 1 : 0;
        return true;
    }

    /** Whether reads are being served, so that those in the queue will be answered or refused. Thread-safe. */
    boolean isMoving(long time) {
        return time - servedAt < unit / 2;
    }

    private static boolean mayRefuse(PendingRead read) {
        return !(read.request().query() instanceof InternalQuery);
    }

    private long waitMax(PendingRead read) {
        LoadShedder shedder = laneOf(read).shedder;
        return read.request().deadline() - now - shedder.needed(shedder.interval(now), read.timeout());
    }

    Supplier<RuntimeException> refusal(PendingRead read) {
        if (read.outcome().isAbandoned()) {
            return CancellationException::new;
        }
        Duration after = laneOf(read).shedder.retryAfter(read.timeout(), now);
        return () -> new NotAppliedException.Overloaded(
                "This node gets more reads of group " + group + " than it can answer within their timeout ("
                        + read.timeout() / 1_000_000 + " ms). Retry in " + after.toMillis()
                        + " ms or later, read on another node, or make the queries faster.",
                after);
    }

    /** A read has just run. */
    void served(PendingRead read, long queuedAt) {
        long before = now;
        now = clock.getAsLong();
        turnLeft -= now - before;
        servedAt = now;
        creditedAt = now;
        Lane lane = laneOf(read);
        lane.waiting = Math.max(0, lane.waiting - 1);
        lane.shedder.served(1, now - queuedAt, now);
    }

    private long turn() {
        return unit / 10;
    }

    private void creditOtherWork(long turnMax) {
        turnLeft = Math.min(turnMax, turnLeft + now - creditedAt);
        creditedAt = now;
    }

    boolean isTurnOver() {
        return turnLeft <= 0;
    }

    /** Ends a pause after the turn of the commands. Called on any thread, once for each pause. */
    void resume() {
        MachineMessage resume = new MachineMessage.Read(0, context -> {
            paused = false;
            now = clock.getAsLong();
            creditOtherWork(unit / 2);
            turnLeft = Math.max(turnLeft, turn());
            boolean others = lanes.values().stream()
                            .flatMap(lane -> lane.batches.stream())
                            .mapToInt(ReadBatch::size)
                            .sum()
                    > 1;
            lanes.values().forEach(lane -> lane.waiting = 0);
            for (Lane lane : List.copyOf(lanes.values())) {
                lane.batches.removeIf(batch -> !batch.retain(read -> keeps(read, batch.queuedAt, others)));
            }
            run(context);
        });
        // The Machine may wait for commands only after a slow query, which loses little by that.
        later.accept(new LogMessage.ReadsYield(turn() - turnLeft, Math.max(0, -turnLeft - turn()) / 10, resume));
    }

    private void run(ReadContext context) {
        MachineActivity.Kind interrupted = machine.begin(MachineActivity.Kind.READING);
        try {
            int ranks = 0;
            for (Map.Entry<Integer, Lane> each : lanes.entrySet()) {
                ranks |= each.getValue().batches.isEmpty() ? 0 : 1 << each.getKey();
            }
            for (int rank = paused ? 0 : turns.next(ranks);
                    !paused && ranks != 0;
                    rank = Integer.numberOfTrailingZeros(ranks)) {
                run(Objects.requireNonNull(lanes.get(rank)), context);
                ranks &= ~(1 << rank);
            }
        } finally {
            machine.begin(interrupted);
        }
    }

    private void run(Lane lane, ReadContext context) {
        ArrayDeque<ReadBatch> batches = lane.batches;
        while (!paused && !batches.isEmpty()) {
            // A batch that throws must never be reported as done, because the next Machine repeats its reads.
            boolean newest = now - lane.newestFirstUntil < 0;
            ReadBatch next = newest ? batches.removeLast() : batches.remove();
            paused = !next.run(context);
            if (paused && newest) {
                batches.add(next);
            } else if (paused) {
                batches.push(next);
            }
        }
    }
}
