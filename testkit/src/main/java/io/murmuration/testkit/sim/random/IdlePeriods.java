package io.murmuration.testkit.sim.random;

import io.murmuration.testkit.sim.node.SimRandom;

/**
 * Stretches in which nobody asks for anything and nothing strikes, so that groups fall asleep; and then what strikes
 * groups that doze. Only where there are several groups. Mutable.
 */
final class IdlePeriods {
    private static final int LEAST_TIMEOUTS = 5;
    private static final int MORE_TIMEOUTS = 8;

    private final Simulation world;
    private final FaultInjector injector;
    private final GroupRestarts restarts;
    private final long every;
    private final long timeout;
    private final SimRandom random;
    private boolean lull;
    private boolean struck;
    private boolean calm;

    IdlePeriods(Simulation world, FaultInjector injector, GroupProfile drawn, SimRandom stopping, SimRandom random) {
        this.world = world;
        this.injector = injector;
        this.restarts = new GroupRestarts(world, drawn, stopping);
        this.every = drawn.lulls;
        this.timeout = world.profile().timeout;
        this.random = random;
    }

    void begin() {
        restarts.begin();
        if (every > 0) {
            next();
        }
    }

    void calm() {
        calm = true;
        lull = false;
        restarts.calm();
    }

    /** Whether everybody holds back. */
    boolean now() {
        return lull;
    }

    /** How many groups were stopped alone. */
    long stopped() {
        return restarts.count();
    }

    /** A leader says that its group dozes: in each lull one thing happens while somebody does. */
    void dozes() {
        if (lull && !struck) {
            struck = true;
            world.later(random.around(2 * timeout), "", () -> {
                if (lull) {
                    strike();
                }
            });
        }
    }

    private void strike() {
        int kind = random.nextInt(8);
        if (kind == 0) {
            random.pick(world.groups()).operators().disturb();
        } else if (kind == 1) {
            restarts.disturb();
        } else if (kind < 4) {
            world.stalls().disturb();
        } else {
            injector.disturb();
        }
    }

    private void next() {
        world.later(random.around(every * timeout), "", () -> {
            if (!calm) {
                lull = true;
                struck = false;
                world.trace("everybody holds back");
                world.later(LEAST_TIMEOUTS * timeout + random.around(MORE_TIMEOUTS * timeout), "", this::end);
            }
        });
    }

    private void end() {
        if (!calm) {
            lull = false;
            world.trace("everybody goes on");
            next();
        }
    }
}
