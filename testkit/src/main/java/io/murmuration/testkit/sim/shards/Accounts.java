package io.murmuration.testkit.sim.shards;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.testkit.sim.Workload;
import io.murmuration.testkit.sim.profile.SimRandom;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.pcollections.TreePMap;

/**
 * The simulator's built-in sharded service: a bank whose balances start at zero and may be negative, so that they add
 * up to zero whenever no money is on its way.
 */
public final class Accounts implements Workload {
    private static final int ACCOUNTS = 12;
    private static final int SMALL_BACKLOG = 10;

    /** The balances of one shard. */
    public record Ledger(TreePMap<String, Long> balances) {
        Ledger plus(String account, long amount) {
            return new Ledger(balances.plus(account, balances.getOrDefault(account, 0L) + amount));
        }
    }

    /** A command for one account. */
    public sealed interface BankCommand {
        /** {@return the key} */
        String account();
    }

    /** Debits an account, and sends a credit. */
    public record Transfer(String account, String to, long amount) implements BankCommand, Command<Void> {}

    /** Is refunded if the account's name starts with "closed". */
    public record Credit(String account, String from, long amount) implements BankCommand, Command<Void> {}

    /** Returns a credit to its payer. */
    public record Refund(String account, long amount) implements BankCommand, Command<Void> {}

    /** A chain that sends one command for each further account. */
    public record Relay(String account, List<String> rest) implements BankCommand, Command<Void> {}

    /** Reads one balance. */
    public record Balance(String account) implements Query<Long> {}

    private final int shards;
    private final int replicas;
    private final int backlog;
    private final boolean grows;

    /** Chooses the number of shards, their replicas, the backlog's limit and the first nodes from the seed. */
    public Accounts(long seed) {
        SimRandom random = SimRandom.named(seed, "accounts");
        this.shards = random.nextInt(2, 5);
        this.replicas = random.chance(0.1) ? 1 : 3;
        this.backlog = random.chance(0.3) ? SMALL_BACKLOG : 100_000;
        this.grows = random.chance(0.2);
    }

    public ShardedGroup<Ledger> service() {
        ShardedGroup<Ledger> service = ShardedGroup.of(
                        "bank",
                        machine(backlog),
                        BankCommand.class,
                        BankCommand::account,
                        ShardSettings.ofShards(shards).withReplicationFactor(replicas))
                .routing(Balance.class, Balance::account);
        return grows ? service.startingOnOneNode() : service;
    }

    /** {@return the state machine, with a limit of undelivered commands} */
    public static StateMachine<Ledger> machine(int backlog) {
        return StateMachine.startingFrom(new Ledger(TreePMap.empty()))
                .emitting(Credit.class)
                .emitting(Refund.class)
                .emitting(Relay.class)
                .limitingEffects(backlog, 64 << 20)
                .on(
                        Transfer.class,
                        (ledger, transfer, meta) -> Applied.of(ledger.plus(transfer.account(), -transfer.amount()))
                                .emit(
                                        "credit-" + transfer.to(),
                                        new Credit(transfer.to(), transfer.account(), transfer.amount())))
                .on(Credit.class, (ledger, credit, meta) -> {
                    if (credit.account().startsWith("closed")) {
                        return Applied.<Ledger, Void>rejected(ledger, "The account is closed.")
                                .emit("refund-" + credit.from(), new Refund(credit.from(), credit.amount()));
                    }
                    return Applied.of(ledger.plus(credit.account(), credit.amount()));
                })
                .on(Refund.class, (ledger, refund, meta) -> Applied.of(ledger.plus(refund.account(), refund.amount())))
                .on(Relay.class, (ledger, relay, meta) -> {
                    List<String> rest = relay.rest();
                    Applied<Ledger, Void> done = Applied.of(ledger);
                    return rest.isEmpty()
                            ? done
                            : done.emit(
                                    "relay-" + rest.get(0),
                                    new Relay(rest.get(0), List.copyOf(rest.subList(1, rest.size()))));
                })
                .answering(Balance.class, (ledger, balance) -> ledger.balances().getOrDefault(balance.account(), 0L))
                .coveringAll(List.of(Transfer.class, Credit.class, Refund.class, Relay.class));
    }

    /** {@return whether no money was created or lost} */
    public static boolean conserveMoney(List<Ledger> ledgers) {
        return ledgers.stream()
                        .flatMap(ledger -> ledger.balances().values().stream())
                        .mapToLong(Long::longValue)
                        .sum()
                == 0;
    }

    @Override
    public Command<?> next(RandomGenerator random, int caller) {
        if (random.nextInt(backlog == SMALL_BACKLOG ? 2 : 8) == 0) {
            return new Relay(
                    account(random),
                    Stream.generate(() -> account(random))
                            .limit(random.nextInt(1, 6))
                            .toList());
        }
        String to = random.nextInt(8) == 0 ? "closed-" + account(random) : account(random);
        return new Transfer(account(random), to, random.nextInt(1, 100));
    }

    @Override
    public Query<?> query(RandomGenerator random, int caller) {
        return new Balance(account(random));
    }

    private static String account(RandomGenerator random) {
        return "a" + random.nextInt(ACCOUNTS);
    }
}
