package io.murmuration.testkit.sim;

import io.murmuration.machine.StateMachine;
import io.murmuration.testkit.sim.feed.Tallies;
import io.murmuration.testkit.sim.profile.SimRandom;
import io.murmuration.testkit.sim.scenario.Jobs;
import io.murmuration.testkit.sim.scenario.Registers;
import io.murmuration.testkit.sim.scenario.Shelves;
import io.murmuration.testkit.sim.scenario.Wallets;
import io.murmuration.testkit.sim.shards.Accounts;
import java.util.List;
import java.util.function.UnaryOperator;

/** The state machines of the command line. */
enum BuiltInMachine {
    REGISTERS,
    JOBS,
    /** One of those two, chosen by the seed. */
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
    SHARDED_FEED;

    boolean isSharded() {
        return this == SHARDS || this == SHARDED_ENTITIES || this == SHARDED_TABLES || this == SHARDED_FEED;
    }

    /** Runs one seed. {@code settings} configures everything but the state machine. */
    Report run(long seed, UnaryOperator<SimulatedCluster<?>> settings) {
        if (this == ENTITIES || this == SHARDED_ENTITIES) {
            Wallets wallets = new Wallets(seed, isSharded());
            return settings.apply(clusterOf(wallets)
                            .keyed(isSharded() ? Wallets::key : Jobs::key)
                            .withoutEncoding()
                            .seed(seed))
                    .runQuietly(wallets);
        }
        if (this == TABLES || this == SHARDED_TABLES) {
            Shelves shelves = new Shelves(seed, isSharded());
            return settings.apply(clusterOf(shelves).seed(seed)).runQuietly(shelves);
        }
        if (this == FEED || this == SHARDED_FEED) {
            Tallies tallies = new Tallies(seed);
            SimulatedCluster<?> cluster =
                    isSharded() ? SimulatedCluster.of(tallies.service()) : SimulatedCluster.of(tallies.machine());
            return settings.apply(cluster.withoutEncoding().seed(seed)).runQuietly(tallies);
        }
        if (this == SHARDS) {
            Accounts bank = new Accounts(seed);
            return settings.apply(SimulatedCluster.of(bank.service())
                            .atEnd("money is conserved", Accounts::conserveMoney)
                            .withoutEncoding()
                            .seed(seed))
                    .runQuietly(bank);
        }
        if (this == REGISTERS
                || (this == MIXED && SimRandom.named(seed, "machine").chance(0.4))) {
            return settings.apply(SimulatedCluster.of(Registers.machine())
                            .withoutEncoding()
                            .seed(seed))
                    .runQuietly(Registers::next);
        }
        Jobs jobs = new Jobs(seed);
        List<StateMachine<Long>> releases = jobs.releases();
        SimulatedCluster<Long> cluster = SimulatedCluster.of(releases.get(0)).keyed(Jobs::key);
        for (StateMachine<Long> release : releases.subList(1, releases.size())) {
            cluster = cluster.upgradingTo(release);
        }
        if (jobs.emits()) {
            cluster = cluster.handling(Jobs.Mail.class, jobs.handler());
        }
        return settings.apply(cluster.withoutEncoding().seed(seed)).runQuietly(jobs::nextOfSeed);
    }

    private SimulatedCluster<?> clusterOf(Wallets wallets) {
        return isSharded()
                ? SimulatedCluster.of(wallets.service())
                        .atEnd("money is conserved", Wallets::conserveMoney)
                        .atEnd("each wallet is in its shard", wallets::areInTheirShards)
                : SimulatedCluster.of(wallets.machine()).handling(Wallets.Notice.class, Wallets::handle);
    }

    private SimulatedCluster<?> clusterOf(Shelves shelves) {
        var releases = shelves.releases();
        var cluster = isSharded()
                ? SimulatedCluster.of(shelves.service()).keyed(Wallets::key)
                : SimulatedCluster.of(releases.get(0)).keyed(Jobs::key);
        for (int at = 1; at < releases.size() && !isSharded(); at++) {
            cluster = cluster.upgradingTo(releases.get(at));
        }
        return cluster.always("the rows are those of the model", Shelves::rowsMatch)
                .always("each request gets its own answer once", Shelves::answersMatch)
                .always("only a changed function invalidates an index", shelves::invalidatesOnlyChanges)
                .withoutEncoding();
    }
}
