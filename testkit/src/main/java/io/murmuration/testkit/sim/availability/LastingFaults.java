package io.murmuration.testkit.sim.availability;

import io.murmuration.testkit.sim.engine.SimEngine;
import io.murmuration.testkit.sim.engine.SimNetwork;
import io.murmuration.testkit.sim.node.StalledActors;
import io.murmuration.testkit.sim.profile.SteadyLoad;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Adds one fault after another, and heals no link and no disk. Not thread-safe. */
final class LastingFaults extends SteadyRun {
    private static final long SLOWEST_BYTES_PER_TIMEOUT = 25_000;

    private final SteadyLoad load;

    private enum Kind {
        CUT,
        CUT_OUTBOUND,
        CUT_INBOUND,
        SLOW_LINK,
        SLOW_DISK,
        DEATH
    }

    LastingFaults(SimEngine engine, Deployment deployment, int hosts, SteadyLoad load) {
        super(engine, deployment, hosts);
        this.load = load;
    }

    @Override
    boolean step() {
        engine.runFor(random.nextLong(timeout));
        checker.faultBegins();
        List<Integer> dead = IntStream.range(0, hosts)
                .filter(host -> !node(host).up())
                .boxed()
                .toList();
        if (!dead.isEmpty() && random.nextBoolean()) {
            int host = random.pick(dead);
            // Over a healthy link, its callers must be served while it catches up.
            int spared = random.nextBoolean() ? random.pick(others(host)) : host;
            others(host).stream()
                    .filter(other -> other != spared)
                    .forEach(other -> damageLink(Kind.SLOW_LINK, host, other));
            start(host);
        } else {
            inject(random.pick(List.of(Kind.values())), victim());
        }
        engine.runFor((AvailabilityChecker.FAULT_TIMEOUTS + 4) * timeout);
        return true;
    }

    @Override
    void finish() {
        new HealthChecker(engine, deployment, hosts).check();
    }

    private void inject(Kind kind, int host) {
        if (kind == Kind.DEATH) {
            checker.stops(host);
            deployment.kill(host);
        } else if (kind == Kind.SLOW_DISK) {
            engine.trace("lasting fault: " + kind + " of " + node(host).name());
            engine.disks().slow(node(host), StalledActors.FOR_EVER);
        } else {
            List<Integer> others = new ArrayList<>(others(host));
            for (int links = random.nextBoolean() ? 1 : random.nextInt(1, hosts); links > 0; links--) {
                damageLink(kind, host, others.remove(/* index */ random.nextInt(others.size())));
            }
        }
    }

    private List<Integer> others(int host) {
        return IntStream.range(0, hosts).filter(other -> other != host).boxed().toList();
    }

    private void damageLink(Kind kind, int host, int other) {
        String what = "lasting fault: " + kind + " of " + node(host).name() + " with "
                + node(other).name();
        SimNetwork network = engine.network();
        if (kind == Kind.SLOW_LINK) {
            // From a tenth of what the callers write to three times as much.
            double written = (double) load.weight() * timeout / load.pace();
            long bytes = Math.max(
                    SLOWEST_BYTES_PER_TIMEOUT, (long) (written / 10 * StrictMath.pow(30, random.nextDouble())));
            engine.trace(what + ", " + bytes + " bytes per election timeout");
            network.slow(host, other, bytes);
            network.slow(other, host, bytes);
            return;
        }
        engine.trace(what);
        if (kind != Kind.CUT_INBOUND) {
            network.cut(host, other, StalledActors.FOR_EVER);
        }
        if (kind != Kind.CUT_OUTBOUND) {
            network.cut(other, host, StalledActors.FOR_EVER);
        }
    }
}
