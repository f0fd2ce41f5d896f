package io.murmuration.testkit.sim.tenancy;

import io.murmuration.testkit.sim.Violation;
import io.murmuration.testkit.sim.engine.RunCounts;
import io.murmuration.testkit.sim.engine.RunTotals;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.node.Trace;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs a quiet tenant's script twice: alone, and beside tenants that exhaust a shared limit. Its outcomes must be the
 * same. Not thread-safe.
 */
public final class QuietTenantRun {
    private final TenancyProfile profile;
    private final List<Outcome> alone = new ArrayList<>();
    private int compared;

    /** Consecutive seeds take turns at the limits. */
    public QuietTenantRun(long seed) {
        SharedLimit[] limits = SharedLimit.values();
        this.profile = TenancyProfile.draw(seed, limits[Math.floorMod(seed, limits.length)], seed / limits.length);
    }

    /** Every seed exhausts this limit. */
    public QuietTenantRun(long seed, SharedLimit limit) {
        this.profile = TenancyProfile.draw(seed, limit, seed);
    }

    /** Throws the seed's violation, if it has one. The listener gets each event as a line. */
    public RunTotals run(@Nullable Consumer<String> listener, RunCounts counts) {
        Trace trace = new Trace(listener);
        play(new TenancyCluster(profile, trace), Neighbours.NONE, this::record);
        TenancyCluster shared = new TenancyCluster(profile, trace);
        NoisyTenants noisy = new NoisyTenants(shared);
        play(shared, noisy, this::compare);
        counts.addIf(true, profile.limit());
        counts.addIf(true, "tenants in " + (profile.shards() == 0 ? "one group" : "shards") + ", " + profile.storage());
        counts.addIf(profile.limit().isBacklog(), "backlogs filled by " + profile.route());
        counts.addIf(profile.noisy() > 1, "several noisy tenants");
        return shared.totals(compared, noisy.refusals(), 0);
    }

    private void play(TenancyCluster cluster, Neighbours neighbours, BiConsumer<String, Outcome> outcomes) {
        try {
            cluster.begin();
            new QuietTenant(cluster, neighbours, outcomes).run();
            cluster.requireSameStates();
        } catch (Violation violation) {
            throw cluster.engine.report(violation, profile.toString());
        }
    }

    private void record(String request, Outcome outcome) {
        if (!outcome.isServed()) {
            throw Invariant.EXERCISED.violatedBy(
                    "Even alone, the quiet tenant gets " + outcome + " for " + request + ".");
        }
        alone.add(outcome);
    }

    private void compare(String request, Outcome outcome) {
        Outcome expected = alone.get(compared++);
        if (!outcome.value().equals(expected.value())) {
            throw Invariant.QUIET_TENANT.violatedBy("For " + request + ", the quiet tenant gets " + expected
                    + " alone, but " + outcome + " beside tenants that exhaust " + profile.limit() + ".");
        }
    }
}
