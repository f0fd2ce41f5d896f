package io.murmuration.testkit.sim.random;

import io.murmuration.testkit.sim.engine.SimEngine;
import io.murmuration.testkit.sim.profile.SimRandom;

/**
 * Schedules periods without requests or random faults, so that groups become quiescent, and then injects a fault while
 * they are. Applies only to runs with several groups. Not thread-safe.
 */
final class IdlePeriods {
    private static final int LEAST_TIMEOUTS = 5;
    private static final int MORE_TIMEOUTS = 8;

    private final Simulation simulation;
    private final SimEngine engine;
    private final FaultInjector injector;
    private final GroupRestarts restarts;
    private final long every;
    private final long timeout;
    private final SimRandom random;
    private boolean idle;
    private boolean injected;
    private boolean calm;

    IdlePeriods(
            Simulation simulation, FaultInjector injector, GroupProfile profile, SimRandom stopping, SimRandom random) {
        this.simulation = simulation;
        this.engine = simulation.engine();
        this.injector = injector;
        this.restarts = new GroupRestarts(simulation, profile, stopping);
        this.every = profile.idleInterval;
        this.timeout = simulation.profile().timeout;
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
        idle = false;
        restarts.calm();
    }

    /** Whether an idle period is in progress. */
    boolean now() {
        return idle;
    }

    /** Returns how often a single group was stopped. */
    long stopped() {
        return restarts.count();
    }

    /** Called when a leader reports that its group is quiescent. Schedules at most one fault per idle period. */
    void quiesced() {
        if (idle && !injected) {
            injected = true;
            engine.later(random.around(2 * timeout), "", () -> {
                if (idle) {
                    inject();
                }
            });
        }
    }

    private void inject() {
        int kind = random.nextInt(8);
        if (kind == 0) {
            random.pick(simulation.groups()).operators().disturb();
        } else if (kind == 1) {
            restarts.disturb();
        } else if (kind < 4) {
            simulation.stalls().disturb();
        } else {
            injector.disturb();
        }
    }

    private void next() {
        engine.later(random.around(every * timeout), "", () -> {
            if (!calm) {
                idle = true;
                injected = false;
                engine.trace("idle period begins");
                engine.later(LEAST_TIMEOUTS * timeout + random.around(MORE_TIMEOUTS * timeout), "", this::end);
            }
        });
    }

    private void end() {
        if (!calm) {
            idle = false;
            engine.trace("idle period ends");
            next();
        }
    }
}
