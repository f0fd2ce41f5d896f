package io.murmuration.testkit.sim.random;

import io.murmuration.testkit.sim.Fault;
import io.murmuration.testkit.sim.model.SimGroup;
import io.murmuration.testkit.sim.profile.FaultProfile;
import io.murmuration.testkit.sim.profile.SimRandom;
import java.time.Duration;
import java.util.List;

/**
 * Chooses how many groups a run has, their settings, and the faults that affect a single group. It uses its own random
 * stream, so that it does not alter runs with one group.
 */
public final class GroupProfile {
    /** The maximum number of groups in a run. */
    public static final int GROUPS_MAX = 8;

    private static final double SEVERAL = 0.25;
    private static final int DRAWN_MAX = 4;
    /** Multipliers of the election timeout for the additional groups. */
    private static final List<Integer> TIMEOUTS = List.of(1, 1, 2, 3);

    final int count;
    /** The probability that a message is also delivered to another group, as if both had the same address. */
    final double stray;
    /** The mean time between stops of a single group on a node, in election timeouts; 0 for never. */
    final long stops;

    /** The mean time between idle periods, in which groups become quiescent, in election timeouts; 0 for never. */
    final long idleInterval;

    /**
     * The scheduler's tick. Timers that are due in the same tick fire together, so their heartbeats are batched. It is
     * often coarser than in production, so that a few groups coincide as often as many do there.
     */
    final long tick;

    private final SimRandom random;

    /**
     * Chooses the values for one run.
     *
     * @param wanted the number of groups, or 0 to choose it randomly
     * @param timeout T in nanoseconds
     * @param faultFree whether the run has no faults
     */
    GroupProfile(int wanted, long timeout, boolean faultFree, SimRandom random) {
        this.random = random;
        boolean several = random.chance(SEVERAL);
        int drawn = random.nextInt(2, DRAWN_MAX + 1);
        double strays = 0.0005 * StrictMath.pow(40, random.nextDouble());
        boolean stopped = random.chance(0.5);
        long between = random.between(2, 20);
        boolean coarse = random.chance(0.7);
        boolean hasIdlePeriods = random.chance(0.7);
        long apart = random.between(2, 12);
        this.count = wanted > 0 ? wanted : several ? drawn : 1;
        this.stray = faultFree || count == 1 ? 0 : strays;
        this.idleInterval = count == 1 || !hasIdlePeriods ? 0 : apart;
        this.tick = count == 1 ? 1 : coarse ? timeout / 10 : FaultProfile.MILLI;
        this.stops = faultFree || count == 1 || !stopped ? 0 : between;
    }

    static String name(int place) {
        return String.valueOf((char) ('a' + place));
    }

    /** Creates another group on the same nodes. It may have fewer initial members and a longer election timeout. */
    SimGroup neighbour(int place, SimGroup first, FaultProfile profile) {
        int all = first.names().size();
        boolean fewer = profile.has(Fault.CHANGE_MEMBERS) || (random.chance(0.3) && !profile.has(Fault.PLANNED_WORK));
        int initialMembers = 1 + random.nextInt(all);
        Duration timeout = first.electionTimeout().multipliedBy(random.pick(TIMEOUTS));
        return new SimGroup(
                name(place),
                first.names(),
                first.names().subList(0, fewer ? initialMembers : all),
                first.releases(),
                first.codec(),
                timeout,
                first.laws());
    }

    /** Gives an additional group at most the first group's clients and no multiplier, to keep the run short. */
    RunningGroup.Crowd crowd(int callers) {
        return new RunningGroup.Crowd(1 + random.nextInt(callers), 1);
    }
}
