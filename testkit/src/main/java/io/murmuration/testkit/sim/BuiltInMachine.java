package io.murmuration.testkit.sim;

import io.murmuration.machine.StateMachine;
import io.murmuration.testkit.sim.feed.Tallies;
import io.murmuration.testkit.sim.flow.FlowCheck;
import io.murmuration.testkit.sim.profile.SimRandom;
import io.murmuration.testkit.sim.scenario.Dice;
import io.murmuration.testkit.sim.scenario.Jobs;
import io.murmuration.testkit.sim.scenario.Registers;
import io.murmuration.testkit.sim.scenario.Shelves;
import io.murmuration.testkit.sim.scenario.Tenants;
import io.murmuration.testkit.sim.scenario.Wallets;
import io.murmuration.testkit.sim.shards.Accounts;
import io.murmuration.testkit.sim.tenancy.QuietTenantRun;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The state machines of the command line. */
enum BuiltInMachine {
    REGISTERS,
    JOBS,
    /** One of those two or {@link #DICE}, chosen by the seed. */
    MIXED,
    /** A sharded bank. */
    SHARDS,
    /** Wallets as entities, with tables in the heap and on disk. */
    ENTITIES,
    /** The same wallets as a sharded service. */
    SHARDED_ENTITIES,
    /** Two kinds of entity with rows, indices and requests. */
    TABLES,
    /** The same as a sharded service. */
    SHARDED_TABLES,
    /** A plain state or entities with a feed, and its projections. */
    FEED,
    /** The same as a sharded service. */
    SHARDED_FEED,
    /** Entities whose folds return random results, and change at every restart. */
    DICE,
    /** The same as a sharded service. */
    SHARDED_DICE,
    /** Atomic commands, partitions and callers. */
    LEDGER,
    /** The same as a sharded service. */
    SHARDED_LEDGER,
    /** Sharded wallets, tables or the ledger in a short run, for {@link SimulatedCluster#archiving}. */
    ARCHIVE,
    /** Compares slow or stalling members with stopped ones. */
    SICK_MEMBER,
    /** Repeats a load after a passing fault or peak. */
    PASSING_PEAK,
    /** Compares a tenant's outcomes with and without tenants that exhaust a shared limit. */
    QUIET_TENANT,
    /** Any other, chosen by the seed. Every third seed is sharded. */
    ALL;

    private static final double FLOW_SHARE = 0.05;
    private static final double TENANCY_SHARE = 0.05;
    private static final double ARCHIVE_SHARE = 0.05;

    /** A quarter of the seeds of {@link #ALL} run the ledger, and half of the others the dice. */
    BuiltInMachine ofSeed(long seed) {
        SimRandom random = SimRandom.named(seed, "machine");
        double drawn = random.nextDouble();
        if (this == MIXED) {
            return drawn < 0.4 ? REGISTERS : drawn < 0.95 ? JOBS : DICE;
        }
        if (this == ARCHIVE) {
            return drawn < 0.6 ? SHARDED_ENTITIES : drawn < 0.85 ? SHARDED_LEDGER : SHARDED_TABLES;
        }
        if (this != ALL) {
            return this;
        }
        if (seed % 4 == 0) {
            return seed % 3 == 0 ? SHARDED_LEDGER : LEDGER;
        }
        if (seed % 3 == 0) {
            return drawn < 0.5
                    ? SHARDED_DICE
                    : random.pick(List.of(SHARDS, SHARDS, SHARDED_ENTITIES, SHARDED_TABLES, SHARDED_FEED));
        }
        return drawn < 0.5 ? DICE : random.pick(List.of(REGISTERS, JOBS, JOBS, ENTITIES, TABLES, FEED));
    }

    /** Returns the check of flow control that a seed runs instead of a {@link SimulatedCluster}, or null. */
    @Nullable
    FlowCheck flowCheck(long seed) {
        SimRandom random = SimRandom.named(seed, "flow check");
        if (this == ALL && random.chance(FLOW_SHARE)) {
            return random.pick(List.of(FlowCheck.values()));
        }
        return this == SICK_MEMBER ? FlowCheck.SICK_MEMBER : this == PASSING_PEAK ? FlowCheck.PASSING_PEAK : null;
    }

    /** Whether a seed is a {@link QuietTenantRun} instead of a {@link SimulatedCluster}. */
    boolean comparesTenants(long seed) {
        return this == QUIET_TENANT
                || (this == ALL
                        && flowCheck(seed) == null
                        && SimRandom.named(seed, "tenancy check").chance(TENANCY_SHARE));
    }

    /** Whether a seed of {@link #ALL} runs {@link #ARCHIVE}, unless an option sets a part of the cluster. */
    boolean drawsArchive(long seed) {
        return this == ALL
                && flowCheck(seed) == null
                && !comparesTenants(seed)
                && SimRandom.named(seed, "archive check").chance(ARCHIVE_SHARE);
    }

    boolean isSharded() {
        return this == SHARDS
                || this == SHARDED_ENTITIES
                || this == SHARDED_TABLES
                || this == SHARDED_FEED
                || this == SHARDED_DICE
                || this == SHARDED_LEDGER
                || this == ARCHIVE;
    }

    /** Runs one seed. {@code settings} configures everything but the state machine. */
    Report run(long seed, UnaryOperator<SimulatedCluster<?>> settings) {
        if (this == MIXED || this == ALL) {
            return ofSeed(seed).run(seed, settings);
        }
        if (this == ARCHIVE) {
            return ofSeed(seed)
                    .run(seed, cluster -> settings.apply(cluster.nodes(4).lasting(Duration.ofSeconds(15))));
        }
        if (this == DICE || this == SHARDED_DICE) {
            Dice dice = new Dice(seed, isSharded());
            var cluster =
                    isSharded() ? SimulatedCluster.of(dice.service()).keyed(Wallets::key) : mixing(dice.releases());
            return settings.apply(cluster.withoutEncoding().seed(seed)).runQuietly(dice);
        }
        if (this == ENTITIES || this == SHARDED_ENTITIES) {
            Wallets wallets = new Wallets(seed, isSharded());
            return settings.apply(clusterOf(wallets)
                            .keyed(isSharded() ? Wallets::key : Jobs::key)
                            .withoutEncoding()
                            .seed(seed))
                    .runQuietly(isSharded() ? wallets : wallets.workload());
        }
        if (this == TABLES || this == SHARDED_TABLES) {
            Shelves shelves = new Shelves(seed, isSharded());
            return settings.apply(clusterOf(shelves).seed(seed)).runQuietly(isSharded() ? shelves : shelves.workload());
        }
        if (this == FEED || this == SHARDED_FEED) {
            Tallies tallies = new Tallies(seed);
            SimulatedCluster<?> cluster =
                    isSharded() ? SimulatedCluster.of(tallies.service()) : SimulatedCluster.of(tallies.machine());
            return settings.apply(cluster.withoutEncoding().seed(seed)).runQuietly(tallies);
        }
        if (this == LEDGER || this == SHARDED_LEDGER) {
            Tenants tenants = new Tenants(seed);
            return settings.apply(clusterOf(tenants).withoutEncoding().seed(seed))
                    .runQuietly(tenants);
        }
        if (this == SHARDS) {
            Accounts bank = new Accounts(seed);
            return settings.apply(SimulatedCluster.of(bank.service())
                            .atEnd("money is conserved", Accounts::conserveMoney)
                            .withoutEncoding()
                            .seed(seed))
                    .runQuietly(bank);
        }
        if (this == REGISTERS) {
            return settings.apply(SimulatedCluster.of(Registers.machine())
                            .withoutEncoding()
                            .seed(seed))
                    .runQuietly(Registers.workload());
        }
        Jobs jobs = new Jobs(seed);
        SimulatedCluster<Long> cluster = mixing(jobs.releases());
        if (jobs.emits()) {
            cluster = cluster.handling(Jobs.Mail.class, jobs.handler());
        }
        return settings.apply(cluster.withoutEncoding().seed(seed)).runQuietly(jobs.workload());
    }

    private static <S> SimulatedCluster<S> mixing(List<StateMachine<S>> releases) {
        SimulatedCluster<S> cluster = SimulatedCluster.of(releases.get(0)).keyed(Jobs::key);
        for (StateMachine<S> release : releases.subList(1, releases.size())) {
            cluster = cluster.upgradingTo(release);
        }
        return cluster;
    }

    private SimulatedCluster<?> clusterOf(Wallets wallets) {
        return isSharded()
                ? SimulatedCluster.of(wallets.service())
                        .atEnd("money is conserved", Wallets::conserveMoney)
                        .atEnd("each wallet is in its shard", wallets::areInTheirShards)
                : SimulatedCluster.of(wallets.machine()).handling(Wallets.Notice.class, Wallets::handle);
    }

    private SimulatedCluster<?> clusterOf(Tenants tenants) {
        return isSharded()
                ? SimulatedCluster.of(tenants.service())
                        .keyed(Wallets::key)
                        .atEnd("tenants are whole, and payments settled", Tenants::areSettled)
                : SimulatedCluster.of(tenants.machine()).keyed(Jobs::key);
    }

    private SimulatedCluster<?> clusterOf(Shelves shelves) {

        var cluster =
                isSharded() ? SimulatedCluster.of(shelves.service()).keyed(Wallets::key) : mixing(shelves.releases());
        return cluster.always("the rows are those of the model", Shelves::rowsMatch)
                .always("each request gets its own answer once", Shelves::answersMatch)
                .always("only a changed function invalidates an index", shelves::invalidatesOnlyChanges)
                .withoutEncoding();
    }
}
