package io.murmuration.testkit.mutants;

import io.murmuration.machine.StateMachine;
import io.murmuration.testkit.sim.ArchiveSeeds;
import io.murmuration.testkit.sim.Fault;
import io.murmuration.testkit.sim.SimulatedCluster;
import io.murmuration.testkit.sim.Violation;
import io.murmuration.testkit.sim.Workload;
import io.murmuration.testkit.sim.engine.RunCounts;
import io.murmuration.testkit.sim.feed.Tallies;
import io.murmuration.testkit.sim.flow.FlowCheck;
import io.murmuration.testkit.sim.scenario.Dice;
import io.murmuration.testkit.sim.scenario.Jobs;
import io.murmuration.testkit.sim.scenario.Shelves;
import io.murmuration.testkit.sim.scenario.Tenants;
import io.murmuration.testkit.sim.scenario.Wallets;
import io.murmuration.testkit.sim.shards.Accounts;
import io.murmuration.testkit.sim.tenancy.QuietTenantRun;
import io.murmuration.testkit.sim.tenancy.SharedLimit;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Runs one seed in the simulator, with three or five nodes. Each mutant loads its own copy of this class. */
public final class SimulatorTrial implements Trial {
    /** Precedes the fault names to select the state machine {@link Jobs}. */
    static final String JOBS = "jobs:";

    /** The same for the sharded service. */
    static final String SHARDS = "shards:";

    /** The same for that service with waiters. */
    static final String WAITERS = SHARDS + "waiters:";

    /** The same for the machine of entities {@link Wallets}. */
    static final String ENTITIES = "entities:";

    /** The same for those entities as a sharded service. */
    static final String SHARDED_ENTITIES = SHARDS + ENTITIES;

    /** The same for {@link Shelves}. */
    static final String TABLES = "tables:";

    /** The same for {@link Tallies}. */
    static final String FEED = "feed:";

    /** The same for {@link Dice}. */
    static final String DICE = "dice:";

    /** The same for {@link Tenants}. */
    static final String LEDGER = "ledger:";

    /** The same for a service with a continuous backup. */
    static final String ARCHIVE = "archive:";

    /** Precedes the name of a {@link FlowCheck}, which chooses its own faults. */
    static final String FLOW = "flow:";

    /** Precedes the name of the {@link SharedLimit} that a {@link QuietTenantRun} exhausts. */
    static final String TENANCY = "tenancy:";

    private static final Duration TIMEOUT = Duration.ofMillis(100);
    private static final Duration LASTING = Duration.ofSeconds(4);

    private final Fault[] faults;
    private final int groups;
    private final boolean jobs;
    private final boolean shards;
    private final boolean entities;
    private final boolean tables;
    private final boolean feed;
    private final boolean dice;
    private final boolean ledger;
    private final boolean archive;
    private final int waiters;
    private final @Nullable FlowCheck flow;
    private final @Nullable SharedLimit limit;

    /**
     * Called by reflection, from another class loader.
     *
     * @param faults the comma-separated fault names, or empty for {@code LOSS} through {@code HAND_OVER}
     * @param groups the number of groups on the same nodes
     */
    public SimulatorTrial(String faults, int groups) {
        this.flow = faults.startsWith(FLOW) ? FlowCheck.valueOf(faults.substring(FLOW.length())) : null;
        this.limit = faults.startsWith(TENANCY) ? SharedLimit.valueOf(faults.substring(TENANCY.length())) : null;
        this.faults = faults.isEmpty() || flow != null || limit != null
                ? EnumSet.range(Fault.LOSS, Fault.HAND_OVER).toArray(Fault[]::new)
                : Arrays.stream(faults.substring(faults.lastIndexOf(':') + 1).split(",", -1))
                        .map(Fault::valueOf)
                        .toArray(Fault[]::new);
        this.groups = groups;
        this.jobs = faults.startsWith(JOBS);
        this.shards = faults.startsWith(SHARDS);
        this.entities = faults.contains(ENTITIES);
        this.tables = faults.contains(TABLES);
        this.feed = faults.contains(FEED);
        this.ledger = faults.contains(LEDGER);
        this.archive = faults.startsWith(ARCHIVE);
        this.dice = faults.contains(DICE);
        this.waiters = faults.startsWith(WAITERS) ? 8 : 0;
    }

    @Override
    public @Nullable Finding run(long seed) {
        try {
            if (flow != null) {
                flow.run(seed, null, new RunCounts(""));
            } else if (limit != null) {
                new QuietTenantRun(seed, limit).run(null, new RunCounts(""));
            } else if (archive) {
                ArchiveSeeds.run(seed, faults);
            } else if (ledger) {
                runLedger(seed);
            } else if (dice) {
                runDice(seed);
            } else if (feed) {
                runFeed(seed);
            } else if (tables) {
                runTables(seed);
            } else if (entities) {
                runEntities(seed);
            } else if (shards) {
                runShards(seed);
            } else if (jobs) {
                Jobs machine = new Jobs(seed);
                runGroup(jobs(machine), seed, machine.workload());
            } else {
                runGroup(SimulatedCluster.of(Chain.machine()), seed, Chain::next);
            }
            return null;
        } catch (Violation violation) {
            return new Finding(violation.invariant(), String.valueOf(violation.getMessage()));
        } catch (RuntimeException | AssertionError thrown) {
            return new Finding("THROWN", thrown.toString());
        }
    }

    private void runGroup(SimulatedCluster<?> cluster, long seed, Workload workload) {
        cluster.withoutEncoding()
                .seed(seed)
                .faults(faults)
                .callers(6)
                .groups(groups)
                .nodes(seed % 2 == 0 ? 3 : 5)
                .lasting(LASTING)
                .electionTimeout(TIMEOUT)
                .run(workload);
    }

    private void runLedger(long seed) {
        Tenants tenants = new Tenants(seed);
        if (shards) {
            SimulatedCluster.of(tenants.service())
                    .atEnd("tenants are whole, and payments settled", Tenants::areSettled)
                    .withoutEncoding()
                    .seed(seed)
                    .faults(faults)
                    .run(tenants);
        } else {
            runGroup(SimulatedCluster.of(tenants.machine()).keyed(Jobs::key), seed, tenants);
        }
    }

    private void runDice(long seed) {
        Dice machine = new Dice(seed, shards);
        if (shards) {
            SimulatedCluster.of(machine.service())
                    .withoutEncoding()
                    .seed(seed)
                    .faults(faults)
                    .run(machine);
        } else {
            runGroup(mixing(machine.releases()), seed, machine);
        }
    }

    private void runFeed(long seed) {
        Tallies tallies = new Tallies(seed);
        if (shards) {
            SimulatedCluster.of(tallies.service())
                    .withoutEncoding()
                    .seed(seed)
                    .faults(faults)
                    .run(tallies);
        } else {
            runGroup(SimulatedCluster.of(tallies.machine()), seed, tallies);
        }
    }

    private void runTables(long seed) {
        Shelves shelves = new Shelves(seed, shards);
        if (shards) {
            SimulatedCluster.of(shelves.service())
                    .withoutEncoding()
                    .seed(seed)
                    .faults(faults)
                    .run(shelves);
        } else {
            runGroup(
                    mixing(shelves.releases())
                            .always("only a changed function invalidates an index", shelves::invalidatesOnlyChanges)
                            .always("the rows are those of the model", Shelves::rowsMatch)
                            .always("each request gets its own answer once", Shelves::answersMatch),
                    seed,
                    shelves);
        }
    }

    private void runEntities(long seed) {
        Wallets wallets = new Wallets(seed, shards);
        if (shards) {
            SimulatedCluster.of(wallets.service())
                    .atEnd("each wallet is in its shard", wallets::areInTheirShards)
                    .withoutEncoding()
                    .seed(seed)
                    .faults(faults)
                    .run(wallets);
        } else {
            runGroup(
                    SimulatedCluster.of(wallets.machine())
                            .handling(Wallets.Notice.class, Wallets::handle)
                            .keyed(Jobs::key),
                    seed,
                    wallets.workload());
        }
    }

    /** With seven nodes, a recovered group can leave its survivor while the old majority is away. */
    private void runShards(long seed) {
        Accounts bank = new Accounts(seed);
        SimulatedCluster.of(bank.service())
                .atEnd("money is conserved", Accounts::conserveMoney)
                .withoutEncoding()
                .seed(seed)
                .faults(faults)
                .nodes(seed % 2 == 0 ? 7 : 5)
                .waiters(waiters)
                .run(bank);
    }

    private static <S> SimulatedCluster<S> mixing(List<StateMachine<S>> releases) {
        SimulatedCluster<S> cluster = SimulatedCluster.of(releases.get(0)).keyed(Jobs::key);
        for (StateMachine<S> release : releases.subList(1, releases.size())) {
            cluster = cluster.upgradingTo(release);
        }
        return cluster;
    }

    private static SimulatedCluster<?> jobs(Jobs jobs) {
        SimulatedCluster<Long> cluster = mixing(jobs.releases());
        return jobs.emits() ? cluster.handling(Jobs.Mail.class, jobs.handler()) : cluster;
    }
}
