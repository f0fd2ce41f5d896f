package io.murmuration.testkit.sim.engine;

import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.StalledActors;
import io.murmuration.testkit.sim.profile.FaultProfile;
import io.murmuration.testkit.sim.profile.SimRandom;
import io.murmuration.testkit.sim.profile.SteadyLoad;
import java.util.Arrays;

/**
 * Decides when and whether messages between nodes arrive. Like Pekko, it keeps the order between a pair of actors, but
 * not across pairs. The exceptions are duplicates, and messages that take another route than those around them (a link
 * instead of Artery, or the reverse). The {@link FaultProfile} determines how often a message is lost, delayed,
 * duplicated or overtaken. On a cut link, a message is lost or waits until the link heals, as in a full buffer. A link
 * has a bandwidth, and one queue for snapshots and one for all other messages, like Artery. Not thread-safe.
 */
public final class SimNetwork {
    public static final long LOST = -1;

    /** The share of runs with duplicate messages in which messages also take different routes. */
    private static final double MIXED_ROUTES = 0.25;

    /** A link drops what would wait for more election timeouts than this. */
    private static final int QUEUE_TIMEOUTS = 100;

    private static final double GIGABIT_NANOS_PER_BYTE = 8;

    private final FaultProfile profile;
    private final SimRandom random;
    private final SimRandom routes;
    private final double overtaken;
    private final int nodes;
    private final long[] lastAt;
    private final long[] cutUntil;
    private final long[] greyUntil;
    private final double[] nanosPerByte;

    /** By link and queue: when its last message has been sent. */
    private final long[] busyUntil;

    private boolean calm;

    public SimNetwork(int nodes, int groups, FaultProfile profile, SimRandom random, SimRandom routes) {
        this.nodes = nodes;
        this.profile = profile;
        this.random = random;
        this.routes = routes;
        this.overtaken = routes.chance(MIXED_ROUTES) ? profile.twice : 0;
        this.lastAt = new long[groups * nodes * nodes * ActorKind.COUNT * ActorKind.COUNT];
        this.cutUntil = new long[nodes * nodes];
        this.busyUntil = new long[2 * nodes * nodes];
        this.nanosPerByte = new double[nodes * nodes];
        Arrays.fill(nanosPerByte, usualNanosPerByte());
        this.greyUntil = new long[nodes * nodes];
    }

    private double usualNanosPerByte() {
        SteadyLoad steady = profile.steady;
        return steady == null ? GIGABIT_NANOS_PER_BYTE : (double) profile.timeout / steady.bytesPerTimeout();
    }

    /** Returns the arrival time of a message sent now, or {@link #LOST}. Each group has its own channels. */
    public long arrival(SimNode origin, ActorKind sender, SimNode target, ActorKind receiver, long bytes, long now) {
        int from = origin.number();
        int to = target.number();
        int queue = 2 * (from * nodes + to) + (receiver == ActorKind.SNAPSHOTS ? 1 : 0);
        if (busyUntil[queue] > now + QUEUE_TIMEOUTS * profile.timeout) {
            return LOST;
        }
        busyUntil[queue] = Math.max(busyUntil[queue], now) + (long) (bytes * nanosPerByte[from * nodes + to]);
        long leaves = busyUntil[queue];
        long cut = cutUntil[from * nodes + to];
        if (cut > now) {
            if (cut == StalledActors.FOR_EVER || !random.chance(profile.keptAtCut)) {
                return LOST;
            }
            leaves = Math.max(leaves, cut);
        }
        if (greyUntil[from * nodes + to] > now && carriesTheLog(sender) && carriesTheLog(receiver)) {
            return LOST;
        }
        if (!calm && random.chance(profile.loss)) {
            return LOST;
        }
        long at = leaves + profile.distance(from, to) + profile.hop / 2 + random.around(profile.hop);
        if (!calm && random.chance(profile.delay)) {
            at += random.around(profile.timeout * 2 / 5);
        }
        if (!calm && overtaken > 0 && routes.chance(overtaken)) {
            return at + routes.around(profile.timeout * 3 / 5);
        }
        int channel =
                ((origin.slot() * nodes + to) * ActorKind.COUNT + sender.slot()) * ActorKind.COUNT + receiver.slot();
        lastAt[channel] = Math.max(lastAt[channel], at);
        return lastAt[channel];
    }

    /** Returns the arrival time of a duplicate, or {@link #LOST} if there is none. Duplicates are not ordered. */
    public long secondArrival(long first) {
        return !calm && random.chance(profile.twice) ? first + random.around(profile.timeout * 3 / 5) : LOST;
    }

    public long lastArrival() {
        long last = 0;
        for (long at : lastAt) {
            last = Math.max(last, at);
        }
        return last;
    }

    public boolean isCut(int from, int to, long now) {
        return cutUntil[from * nodes + to] > now;
    }

    public void cut(int from, int to, long until) {
        cutUntil[from * nodes + to] = Math.max(cutUntil[from * nodes + to], until);
    }

    /** Limits a link's bandwidth until the faults end. */
    public void slow(int from, int to, long bytesPerTimeout) {
        nanosPerByte[from * nodes + to] = (double) profile.timeout / bytesPerTimeout;
    }

    /** Whether neither direction is cut or slow. */
    public boolean isHealthy(int one, int other, long now) {
        return !isCut(one, other, now)
                && !isCut(other, one, now)
                && Math.max(nanosPerByte[one * nodes + other], nanosPerByte[other * nodes + one])
                        <= usualNanosPerByte();
    }

    private static boolean carriesTheLog(ActorKind actor) {
        return actor == ActorKind.LOG || actor == ActorKind.SNAPSHOTS;
    }

    /** Drops Log messages and snapshot chunks from one node to another until the given time. */
    public void grey(int from, int to, long until) {
        greyUntil[from * nodes + to] = Math.max(greyUntil[from * nodes + to], until);
    }

    /** Resumes losing, delaying and duplicating messages. */
    public void disturb() {
        calm = false;
    }

    /** Heals all links and stops losing, delaying and duplicating messages. */
    public void calm() {
        calm = true;
        Arrays.fill(nanosPerByte, GIGABIT_NANOS_PER_BYTE);
        Arrays.fill(cutUntil, 0);
        Arrays.fill(greyUntil, 0);
    }
}
