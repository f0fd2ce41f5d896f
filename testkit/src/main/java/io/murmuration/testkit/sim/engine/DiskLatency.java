package io.murmuration.testkit.sim.engine;

import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.StalledActors;
import io.murmuration.testkit.sim.profile.FaultProfile;
import io.murmuration.testkit.sim.profile.SimRandom;

/** Chooses how long simulated disk operations take, and whether an fsync fails. Not thread-safe. */
public final class DiskLatency {
    private final FaultProfile profile;
    private final StalledActors stalled;
    private final SimRandom random;
    private final SimRandom slowness;
    private final long[] slowUntil;
    private long syncDelay;

    /**
     * Creates the latency model for one run.
     *
     * @param random used for every operation
     * @param slowness used only while a disk is steadily slow
     */
    public DiskLatency(FaultProfile profile, StalledActors stalled, int nodes, SimRandom random, SimRandom slowness) {
        this.profile = profile;
        this.stalled = stalled;
        this.random = random;
        this.slowness = slowness;
        this.slowUntil = new long[nodes];
    }

    /** Adds 1 to 2.5 election timeouts to each fsync of the node until the given time. */
    public void slow(SimNode node, long until) {
        slowUntil[node.number()] = Math.max(slowUntil[node.number()], until);
    }

    public boolean isSlow(SimNode node, long now) {
        return slowUntil[node.number()] > now;
    }

    /** Adds this many nanoseconds to every fsync of the run. */
    public void delaySyncs(long nanos) {
        syncDelay = nanos;
    }

    public long syncDelay() {
        return syncDelay;
    }

    public long sync(SimNode node, long now, boolean calm) {
        long lasting = syncDelay + profile.sync / 2 + random.around(profile.sync);
        if (!calm && random.chance(profile.slowSync)) {
            lasting += random.around(profile.timeout);
        }
        if (!calm && isSlow(node, now)) {
            lasting += slowness.between(profile.timeout, 2 * profile.timeout + profile.timeout / 2);
        }
        return lasting + stalled.rest(node, ActorKind.STORE, now);
    }

    public boolean fails(boolean calm) {
        return !calm && random.chance(profile.failingSync);
    }

    /** Returns the duration of a snapshot operation on a background thread. */
    public long aside(SimNode node, long now, boolean calm) {
        long lasting = profile.sync + random.around(10 * FaultProfile.MILLI);
        if (!calm && random.chance(profile.slowSync)) {
            lasting += random.nextLong(2 * profile.timeout);
        }
        return lasting + stalled.rest(node, ActorKind.STORE, now);
    }

    public long recovery() {
        return profile.sync + random.around(10 * FaultProfile.MILLI);
    }
}
