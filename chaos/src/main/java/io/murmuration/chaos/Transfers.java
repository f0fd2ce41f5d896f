package io.murmuration.chaos;

import io.murmuration.machine.Command;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.testkit.sim.shards.Accounts;
import io.murmuration.testkit.sim.shards.Accounts.BankCommand;
import io.murmuration.testkit.sim.shards.Accounts.Ledger;
import java.util.List;
import java.util.random.RandomGenerator;

/** The built-in sharded workload: transfers between shards, some of which are refunded. */
final class Transfers implements ShardedChaosWorkload<Ledger> {
    private static final int ACCOUNTS = 64;

    private long sent;

    // sample service begins
    @Override
    public ShardedGroup<Ledger> service() {
        return ShardedGroup.of(
                "bank", Accounts.machine(100_000), BankCommand.class, BankCommand::account, ShardSettings.ofShards(6));
    }

    /** Each amount is distinct, so that a counter-example names exactly one call. */
    @Override
    public Command<?> next(RandomGenerator random, int caller) {
        String to = (random.nextInt(8) == 0 ? "closed-" : "a") + random.nextInt(ACCOUNTS);
        return new Accounts.Transfer("a" + random.nextInt(ACCOUNTS), to, ++sent);
    }

    @Override
    public boolean holdsAtEnd(List<Ledger> states) {
        return Accounts.conserveMoney(states);
    }
    // sample service ends
}
