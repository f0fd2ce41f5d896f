package io.murmuration.testkit.sim.profile;

import io.murmuration.core.apply.MachineSettings;
import io.murmuration.core.apply.Sessions;
import io.murmuration.testkit.sim.Fault;
import io.murmuration.testkit.sim.model.SimGroup;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The faults, rates and limits of one run, chosen randomly from its seed. One run in eight has no faults. In the
 * others, each kind of fault is absent, rare or frequent, because enabling everything hides bugs that a small mix finds
 * (swarm testing, Groce et al. 2012).
 */
public final class FaultProfile {
    public static final long MICRO = 1_000;
    public static final long MILLI = 1_000_000;
    public static final long SECOND = 1_000_000_000;

    private static final double ADMIN_REQUEST_CHANCE = 0.4;
    private static final double FEW_SESSIONS_CHANCE = 0.2;
    private static final double LATER = 0.25;
    private static final double INCIDENT_CHANCE = 0.7;

    /** A restore has the most outcomes, so it is chosen more often. */
    private static final List<Fault> INCIDENTS = List.of(
            Fault.RESTORE_FROM_COPY,
            Fault.RESTORE_FROM_COPY,
            Fault.RESTORE_FROM_COPY,
            Fault.WIPED_FOUNDER,
            Fault.DELETE_GROUP);

    /** The incidents that start a new group. They take the runs that have none of the others. */
    private static final List<Fault> SUCCESSIONS = List.of(Fault.RESTORE_BACKUP, Fault.LOST_MAJORITY);

    /** If at most this many kinds of fault are allowed, most runs enable most of them. */
    private static final int FEW = 5;

    private static final double NAMED = 0.8;
    private static final List<Double> DENSITIES = List.of(0.08, 0.15, 0.3, 0.6);

    /** T in nanoseconds. Fault durations are multiples of it, so that faults matter with any election timeout. */
    public final long timeout;

    public final Set<Fault> faults = EnumSet.noneOf(Fault.class);
    public final double loss;
    public final double delay;
    public final double twice;
    public final double late;
    public final double slowSync;
    public final double failingSync;
    public final double crashBetweenEffects;
    /**
     * The probability that a message on a cut link is buffered until the link heals, as TCP does, instead of being
     * lost.
     */
    public final double keptAtCut;
    /** The mean time between two injected faults. */
    public final long interval;
    /**
     * The longest normal delay of a message between actors of one node. On a loaded machine, messages overtake each
     * other.
     */
    public final long step;
    /** The normal delay of a message between nodes. */
    public final long hop;

    /** The normal duration of an fsync. */
    public final long sync;

    public final long driftPpm;
    /** The factor by which the requested number of clients is multiplied. */
    public final int crowd;
    /** Extra bytes per command, so that some runs fit few commands in a message and reach the size limits. */
    public final int weight;
    /** Whether leaders automatically replace members that have lost their disks, in runs with membership changes. */
    public final boolean replacesLost;
    /** Most runs take frequent snapshots. Some have little memory for the log, or expire sessions early. */
    public NodeLimits limits;

    /** Null unless the run checks availability. */
    public final @Nullable SteadyLoad steady;

    private static final int ZONES = 3;

    private final long seed;
    private final Set<Fault> allowed;
    private final long[] distances = new long[ZONES];
    private long memoryBytesMax = Long.MAX_VALUE;
    private long heapBytesMin;

    /** Admin requests, which are chosen after the other faults. */
    private static final Set<Fault> ADMIN_REQUESTS = EnumSet.of(Fault.CHANGE_MEMBERS, Fault.HAND_OVER);

    private static final Set<Fault> FAULTS = EnumSet.range(Fault.LOSS, Fault.CLOCK_JUMP);

    public FaultProfile(Set<Fault> allowed, int nodes, long timeout, long seed, @Nullable SteadyLoad steady) {
        this.steady = steady;
        // Users' tests rely on how harsh their seeds are, so this stream is the same in every release.
        SimRandom random = new SimRandom(seed).split();
        this.seed = seed;
        this.allowed = allowed;
        this.timeout = timeout;
        boolean quiet = random.chance(0.125);
        // Many runs have few kinds of fault, so that other faults do not interrupt a rare sequence of events.
        double drawnDensity = random.pick(DENSITIES);
        double density = allowed.size() <= FEW ? NAMED : drawnDensity;
        for (Fault fault : FAULTS) {
            boolean drawn = random.chance(density) && !quiet;
            if (drawn && allowed.contains(fault)) {
                faults.add(fault);
            }
        }
        loss = rate(Fault.LOSS, 0.002, 0.2, random);
        delay = rate(Fault.DELAY, 0.002, 0.2, random);
        twice = rate(Fault.DOUBLE, 0.002, 0.2, random);
        late = rate(Fault.SLOW_MAILBOX, 0.001, 0.05, random);
        slowSync = rate(Fault.SLOW_DISK, 0.01, 0.3, random);
        failingSync = rate(Fault.FAILING_SYNC, 0.0001, 0.002, random);
        crashBetweenEffects = rate(Fault.CRASH_BETWEEN_EFFECTS, 0.00002, 0.002, random);
        keptAtCut = random.nextDouble();
        step = Math.max(20 * MICRO, (long) rate(Fault.SLOW_MAILBOX, 20 * MICRO, timeout / 5.0, random));
        interval = random.between(timeout / 10, 2 * timeout);
        hop = random.between(50 * MICRO, steady == null ? 2 * MILLI : timeout / 250);
        sync = random.between(100 * MICRO, steady == null ? 4 * MILLI : timeout / 125);
        driftPpm = has(Fault.CLOCK_DRIFT) ? random.between(100, 100_000) : 0;
        boolean crowded = steady == null && random.chance(0.125);
        crowd = crowded ? random.nextInt(4, 65) : 1;
        weight = steady != null ? steady.weight() : crowded && random.nextBoolean() ? random.nextInt(1_000, 50_000) : 0;
        NodeLimits wide = limits(
                crowded && random.nextBoolean() ? 100_000 + 4L * weight : NodeLimits.WIDE.gatewayBytesMax(), random);
        replacesLost = random.nextBoolean();
        for (Fault request : ADMIN_REQUESTS) {
            if (random.chance(ADMIN_REQUEST_CHANCE) && allowed.contains(request)) {
                faults.add(request);
            }
        }
        boolean fewSessions = random.chance(allowed.size() <= FEW ? NAMED : FEW_SESSIONS_CHANCE) && !faults.isEmpty();
        if (fewSessions && allowed.contains(Fault.FEW_SESSIONS)) {
            faults.add(Fault.FEW_SESSIONS);
        }
        if (steady != null) {
            faults.add(steady.kind());
        }
        limits = steady != null ? steady.limits() : has(Fault.FEW_SESSIONS) ? fewSessions(wide, nodes, random) : wide;
    }

    /** Chooses the faults that only runs of independent groups have. */
    public void drawForGroups(SimGroup group, boolean oneGroup) {
        draw(Fault.UPGRADE, group.redeploysIndices() ? NAMED : group.hasSameFolds() ? 2 * LATER : LATER);
        draw(Fault.MUTABLE_STATE, LATER);
        if (allowed.contains(Fault.PLACED) && allowed.size() <= 2 * FEW) {
            faults.add(Fault.PLACED);
            if (allowed.contains(Fault.CHANGE_MEMBERS)) {
                faults.add(Fault.CHANGE_MEMBERS);
            }
        }
        if (draw(Fault.SCARCE_MEMORY, LATER)) {
            // The budget is about the size of the logs of a short run.
            memoryBytesMax = (long) rate(Fault.SCARCE_MEMORY, 4_000, 400_000, SimRandom.named(seed, "memory"));
            if (group.initialEntity() instanceof NodeLimits.LongTail && memoryBytesMax > 40_000) {
                // The snapshot must be several times as large as the log's share of the heap.
                heapBytesMin = 5 * memoryBytesMax;
                memoryBytesMax = 2_500;
                limits = limits.withLongTail();
            }
        }
        if (draw(Fault.DISTANCE, LATER)) {
            // Each pair of zones has its own delay, so that one follower may be near.
            SimRandom zones = SimRandom.named(seed, "zones");
            Arrays.setAll(distances, pair -> zones.nextLong(timeout / 24));
        }
        if (!faults.isEmpty() || !allowed.containsAll(EnumSet.complementOf(EnumSet.of(Fault.PURGE, Fault.HOLD)))) {
            drawIncident(oneGroup, SimRandom.named(seed, "kind of incident"));
        }
        draw(Fault.VERIFY, LATER);
        if (steady == null) {
            draw(Fault.OVERLOAD, 0.1);
        }
        if (allowed.contains(Fault.PURGE)) {
            faults.add(Fault.PURGE);
        }
        if (group.hasTable()) {
            draw(Fault.DAMAGED_TABLE, 0.5);
        }
        if (group.releases().stream()
                .anyMatch(release -> !release.options().effects().isEmpty())) {
            draw(Fault.UNRELIABLE_RECEIVER, 0.5);
        }
    }

    /** Chooses whether the run starts from the data of an older release. */
    public void drawOlderRelease() {
        if (steady == null) {
            draw(Fault.OLDER_RELEASE, 0.4);
        }
    }

    /** Chooses whether an operator holds work. The models cannot follow that through a session that ends. */
    public void drawHolds() {
        if (steady == null && limits.machine().sessions().equals(Sessions.Bounds.DEFAULT)) {
            draw(Fault.HOLD, 0.25);
        }
    }

    /** Enables a fault in this share of the runs that have any. */
    private boolean draw(Fault fault, double share) {
        boolean few = allowed.size() <= FEW;
        return SimRandom.named(seed, fault.name()).chance(few ? NAMED : share)
                && allowed.contains(fault)
                && (few || !faults.isEmpty())
                && faults.add(fault);
    }

    /** Limits the sessions, but leaves room for one per node so that the group recovers after the faults end. */
    private static NodeLimits fewSessions(NodeLimits wide, int nodes, SimRandom random) {
        int sessions = random.nextInt(nodes, 2 * nodes + 1);
        long bytes = random.nextInt(200, 3_000);
        Sessions.Bounds bounds = wide.machine().sessions();
        return wide.with(wide.machine()
                .withSessions(
                        random.nextBoolean()
                                ? new Sessions.Bounds(sessions, bounds.bytes(), bounds.idle())
                                : new Sessions.Bounds(bounds.sessions(), bytes, bounds.idle())));
    }

    private NodeLimits limits(long gatewayBytesMax, SimRandom random) {
        boolean snapshots = random.chance(0.75);
        long every = (long) (500 * StrictMath.pow(40, random.nextDouble()));
        long tail = random.chance(0.7) ? 0 : random.around(every);
        boolean narrow = random.chance(0.25);
        long least = 300_000 + 40L * weight + 4 * (every + tail);
        int chunk = random.nextInt(200, 3_000);
        long hashEvery = random.nextInt(8, 128);
        Duration idle = Duration.ofMillis(random.nextInt(1_000, 6_000));
        boolean expire = random.chance(0.25);
        MachineSettings machine = MachineSettings.DEFAULT
                .withHashEvery(hashEvery)
                .withSnapshotBytes(snapshots ? every : NodeLimits.WIDE.machine().snapshotBytes());
        if (expire) {
            machine = machine.withSessions(new Sessions.Bounds(Sessions.SESSIONS_MAX, Sessions.BYTES_MAX, idle));
        }
        return new NodeLimits(
                gatewayBytesMax, snapshots && narrow ? least : NodeLimits.WIDE.logBytesMax(), tail, chunk, machine);
    }

    /** The number of initial members. In runs with membership changes, the other nodes wait to be added. */
    public int initialMembers(int all, SimRandom random) {
        return has(Fault.CHANGE_MEMBERS) ? 1 + random.nextInt(all) : all;
    }

    public boolean has(Fault fault) {
        return faults.contains(fault);
    }

    /** Draws a number even if the fault is disabled, so that enabling a fault does not change the other rates. */
    private double rate(Fault fault, double least, double most, SimRandom random) {
        double drawn = least * StrictMath.pow(most / least, random.nextDouble());
        return has(fault) ? drawn : 0;
    }

    /** A run has at most one incident, and none after an upgrade. */
    private void drawIncident(boolean oneGroup, SimRandom random) {
        boolean few = allowed.size() <= FEW;
        if (has(Fault.UPGRADE) || !random.chance(few ? NAMED : INCIDENT_CHANCE)) {
            return;
        }
        List<Fault> incidents = INCIDENTS.stream().filter(allowed::contains).toList();
        List<Fault> successions = SUCCESSIONS.stream().filter(allowed::contains).toList();
        if (oneGroup && !incidents.isEmpty() && ((few && successions.isEmpty()) || random.chance(NAMED))) {
            faults.add(random.pick(incidents));
        } else if (oneGroup && !successions.isEmpty()) {
            faults.add(random.pick(successions));
        }
    }

    /** The one-way delay between two nodes, in addition to {@link #hop}. */
    public long distance(int from, int to) {
        return from % ZONES == to % ZONES ? 0 : distances[(from + to) % ZONES];
    }

    /** The heap of a run in which only the logs are short of memory, or else 0. */
    public long heapBytesMin() {
        return heapBytesMin;
    }

    public long memoryBytesMax() {
        return memoryBytesMax;
    }
}
