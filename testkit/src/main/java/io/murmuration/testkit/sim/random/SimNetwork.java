package io.murmuration.testkit.sim.random;

import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.FaultProfile;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.SimRandom;
import java.util.Arrays;

/**
 * What lies between the nodes. Mutable. From one actor to one other order is kept, as Pekko keeps it, but for the
 * second copy of a doubled message and for one that went another way than those around it: beside Artery, or through
 * it. Between two pairs it is not. Each message may be lost, late, doubled or overtaken, as the mix says; at a cut link
 * it is lost, or waits for the end of the cut like in a full buffer.
 */
final class SimNetwork {
    static final long LOST = -1;

    /** In so many worlds in which messages are doubled they also go different ways. */
    private static final double WAYS = 0.25;

    private final FaultProfile profile;
    private final SimRandom random;
    private final SimRandom ways;
    private final double overtaken;
    private final int nodes;
    private final long[] lastAt;
    private final long[] cutUntil;
    private final long[] greyUntil;
    private boolean calm;

    SimNetwork(int nodes, int groups, FaultProfile profile, SimRandom random, SimRandom ways) {
        this.nodes = nodes;
        this.profile = profile;
        this.random = random;
        this.ways = ways;
        this.overtaken = ways.chance(WAYS) ? profile.twice : 0;
        this.lastAt = new long[groups * nodes * nodes * ActorKind.COUNT * ActorKind.COUNT];
        this.cutUntil = new long[nodes * nodes];
        this.greyUntil = new long[nodes * nodes];
    }

    /** When a message arrives that leaves now, or {@link #LOST}. Each group's actors have ways of their own. */
    long arrival(SimNode origin, ActorKind sender, SimNode target, ActorKind receiver, long now) {
        int from = origin.number();
        int to = target.number();
        long leaves = now;
        long cut = cutUntil[from * nodes + to];
        if (cut > now) {
            if (!random.chance(profile.keptAtCut)) {
                return LOST;
            }
            leaves = cut;
        }
        if (greyUntil[from * nodes + to] > now && carriesTheLog(sender) && carriesTheLog(receiver)) {
            return LOST;
        }
        if (!calm && random.chance(profile.loss)) {
            return LOST;
        }
        long at = leaves + profile.hop / 2 + random.around(profile.hop);
        if (!calm && random.chance(profile.delay)) {
            at += random.around(profile.timeout * 2 / 5);
        }
        if (!calm && overtaken > 0 && ways.chance(overtaken)) {
            return at + ways.around(profile.timeout * 3 / 5);
        }
        int channel =
                ((origin.slot() * nodes + to) * ActorKind.COUNT + sender.slot()) * ActorKind.COUNT + receiver.slot();
        lastAt[channel] = Math.max(lastAt[channel], at);
        return lastAt[channel];
    }

    /** When a second copy of a message arrives, or {@link #LOST} if there is none. Its order is kept by nothing. */
    long secondArrival(long first) {
        return !calm && random.chance(profile.twice) ? first + random.around(profile.timeout * 3 / 5) : LOST;
    }

    long lastArrival() {
        long last = 0;
        for (long at : lastAt) {
            last = Math.max(last, at);
        }
        return last;
    }

    boolean isCut(int from, int to, long now) {
        return cutUntil[from * nodes + to] > now;
    }

    void cut(int from, int to, long until) {
        cutUntil[from * nodes + to] = Math.max(cutUntil[from * nodes + to], until);
    }

    private static boolean carriesTheLog(ActorKind actor) {
        return actor == ActorKind.LOG || actor == ActorKind.SNAPSHOTS;
    }

    /** What Logs say to each other, and parts of snapshots, are lost on this way. */
    void grey(int from, int to, long until) {
        greyUntil[from * nodes + to] = Math.max(greyUntil[from * nodes + to], until);
    }

    /** Messages are lost, late and doubled again. */
    void disturb() {
        calm = false;
    }

    /** From now on nothing is lost, doubled or late, and no link is cut. */
    void calm() {
        calm = true;
        Arrays.fill(cutUntil, 0);
        Arrays.fill(greyUntil, 0);
    }
}
