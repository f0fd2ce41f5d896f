package io.murmuration.testkit.sim.engine;

import io.murmuration.GroupClient;
import io.murmuration.MurmurationException;
import io.murmuration.core.apply.ManagedTables;
import io.murmuration.core.apply.leader.TimerHold;
import io.murmuration.data.HoldAccess;
import io.murmuration.data.HoldChange;
import io.murmuration.machine.internal.HeldWork;
import io.murmuration.testkit.sim.Fault;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.profile.FaultProfile;
import io.murmuration.testkit.sim.profile.SimRandom;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Holds and releases the work of a group or service at random times from any node. Once the faults have ended, it only
 * releases. Not thread-safe.
 */
public final class SimHolds {
    private static final int RELEASE_TIMEOUTS = 60;

    private final SimEngine engine;
    private final List<? extends EngineGroup> shards;
    private final Function<SimNode, @Nullable GroupClient> clients;
    private final SimRandom random;
    private final long timeout;
    private long requestedUntil;

    /**
     * Prepares the operator.
     *
     * @param clients returns the client of a node's process, or null if it has none now
     * @param rewritten whether committed entries may have been lost
     */
    public SimHolds(
            SimEngine engine,
            List<? extends EngineGroup> shards,
            Function<SimNode, @Nullable GroupClient> clients,
            BooleanSupplier rewritten) {
        this.engine = engine;
        this.shards = shards;
        this.clients = clients;
        this.random = engine.random("holds");
        this.timeout = engine.profile().timeout;
        shards.forEach(shard -> shard.checker().holds().unless(rewritten));
    }

    /** Starts the requests, if this run has any. They often overlap. */
    public void begin() {
        if (engine.profile().has(Fault.HOLD)) {
            engine.later(random.around(2 * timeout), "", this::act);
        }
    }

    private void act() {
        if (!engine.isCalm()) {
            Set<HeldWork> some = HeldWork.ofBits(random.nextInt(1, 1 << HeldWork.ALL.size()));
            boolean holds = random.nextBoolean();
            request(holds, some, random.between(timeout, 10 * timeout));
            // Some holds last long enough for the projections to be confirmed, and for other leaders.
            long pause = random.around(holds && random.chance(0.5) ? 10 * timeout : timeout);
            engine.later(Math.min(pause, RELEASE_TIMEOUTS / 2 * timeout), "", this::act);
            return;
        }
        if (leaders().anyMatch(tables -> !tables.hold.kinds().isEmpty())) {
            request(false, HeldWork.ALL, 2 * timeout);
        }
        engine.later(timeout, "", this::act);
    }

    private void request(boolean holds, Set<HeldWork> work, long limit) {
        SimNode node = random.pick(shards.get(0).nodes());
        if (!(clients.apply(node) instanceof HoldAccess access)) {
            return;
        }
        String what = node.name() + (holds ? " holds " : " releases ") + HeldWork.words(work);
        engine.trace(what);
        requestedUntil =
                holds ? Math.max(requestedUntil, engine.now() + 2 * limit + 3 * FaultProfile.SECOND) : requestedUntil;
        for (HoldChange change :
                HoldChange.start(access, holds, work, Duration.ofNanos(limit), Duration.ofNanos(timeout / 2))) {
            var _ = change.result()
                    .thenAccept(result -> engine.checked(() -> {
                        engine.trace(what + " in shard " + result.shard()
                                + (result.isComplete() ? ": confirmed" : ": not confirmed"));
                        if (result.failure() != null && !(result.failure() instanceof MurmurationException)) {
                            throw new IllegalStateException(what + ", which fails.", result.failure());
                        } else if (holds && result.isComplete()) {
                            shards.get(result.shard())
                                    .checker()
                                    .holds()
                                    .confirmed(
                                            work,
                                            Objects.requireNonNull(result.status())
                                                    .index());
                        }
                    }));
        }
    }

    private Stream<ManagedTables> leaders() {
        return shards.stream()
                .flatMap(shard -> shard.nodes().stream())
                .filter(SimNode::leads)
                .flatMap(node -> Stream.ofNullable(node.machine()))
                .map(machine -> machine.appliedState().managed());
    }

    /** Requires that the release takes effect once the faults have ended, and that no timer stays parked. */
    public void demand() {
        if (!engine.profile().has(Fault.HOLD)) {
            return;
        }
        engine.runUntil(Math.max(engine.now(), requestedUntil));
        for (int waited = 0; leaders().count() < shards.size() || leaders().anyMatch(SimHolds::holds); waited++) {
            if (waited == RELEASE_TIMEOUTS) {
                throw Invariant.LIVENESS.violatedBy(
                        "Work is still held although all faults have ended, and an operator releases it.");
            }
            engine.runFor(timeout);
        }
    }

    private static boolean holds(ManagedTables tables) {
        return !tables.hold.kinds().isEmpty() || tables.timers.countIn(TimerHold.QUEUE) > 0;
    }
}
