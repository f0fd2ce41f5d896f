package io.murmuration.testkit.sim.scenario;

import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.EntityBuilder;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.testkit.sim.Workload;
import io.murmuration.testkit.sim.profile.SimRandom;
import io.murmuration.testkit.sim.scenario.Ledger.Account;
import io.murmuration.testkit.sim.scenario.Ledger.Accounts;
import io.murmuration.testkit.sim.scenario.Ledger.Close;
import io.murmuration.testkit.sim.scenario.Ledger.Hold;
import io.murmuration.testkit.sim.scenario.Ledger.Leg;
import io.murmuration.testkit.sim.scenario.Ledger.Pay;
import io.murmuration.testkit.sim.scenario.Ledger.Post;
import io.murmuration.testkit.sim.scenario.Ledger.Release;
import io.murmuration.testkit.sim.scenario.Ledger.Richest;
import io.murmuration.testkit.sim.scenario.Ledger.Statement;
import io.murmuration.testkit.sim.scenario.Ledger.Transfer;
import io.murmuration.testkit.sim.scenario.Ledger.Trial;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The workload of the {@link Ledger}. Some of its transfers must be rejected or refused in their last leg. */
public final class Tenants implements Workload {
    /** The keys of the second sort between those of the first, and those of the third just after them. */
    private static final List<String> ALL = List.of("a", "a.", "a0", "\ud83d\udc5b");

    private final List<String> tenants;
    private final int shards;
    private final int backlog;
    private final boolean rejects;
    private final boolean fewKeys;
    private final boolean refusesKeys;

    /** Chooses the number of tenants and shards, the limits of effects and keys, and whether folds throw. */
    public Tenants(long seed) {
        SimRandom random = SimRandom.named(seed, "tenants");
        this.tenants = ALL.subList(0, random.nextInt(2, ALL.size() + 1));
        this.shards = random.nextInt(2, 4);
        this.backlog = random.nextBoolean() ? 40 : 200;
        this.rejects = random.nextBoolean();
        this.fewKeys = random.nextBoolean();
        this.refusesKeys = random.chance(0.3);
    }

    public StateMachine<? extends Entities<?>> machine() {
        return ledger(fewKeys);
    }

    private StateMachine<Entities<Account>> ledger(boolean limitsKeys) {
        EntityBuilder<Account> builder =
                Ledger.builder().limitingEffects(backlog, 64L << 20).retainingKeys(Duration.ofSeconds(3));
        if (limitsKeys) {
            builder.retainingKeys(Duration.ofSeconds(3), 4_096);
        }
        if (limitsKeys && refusesKeys) {
            builder.refusingKeysWhenFull();
        }
        return (rejects ? builder.rejectingOnException() : builder).build();
    }

    public ShardedGroup<?> service() {
        // Its checks need the history in each reply, which a full table would drop.
        return ShardedGroup.of(
                "ledger", ledger(false), ShardSettings.ofShards(shards).withReplicationFactor(3));
    }

    /** {@return whether each tenant is in one shard, and each payment has arrived or was refunded} */
    public static boolean areSettled(List<?> states) {
        Set<String> seen = new HashSet<>();
        int clearing = 0;
        for (Object state : states) {
            var accounts = new LedgerModel(state).accounts;
            for (String tenant :
                    accounts.keySet().stream().map(Ledger::tenantOf).distinct().toList()) {
                clearing += accounts.getOrDefault(tenant + Ledger.CLEARING, Ledger.NONE)
                        .balance();
                if (!seen.add(tenant)) {
                    return false;
                }
            }
            if (accounts.values().stream().anyMatch(account -> account.paying() != 0)) {
                return false;
            }
        }
        return clearing == 0;
    }

    @Override
    public Command<?> next(RandomGenerator random, int caller) {
        String tenant = tenant(random);
        if (random.nextInt(4) == 0) {
            return balanced(random, tenant);
        }
        List<Leg> legs = new ArrayList<>();
        int sum = 0;
        for (int credits = random.nextInt(1, 3); credits > 0; credits--) {
            int amount = amount(random);
            legs.add(new Post(account(random, tenant), amount, false));
            sum += amount;
            if (random.nextInt(4) == 0) {
                legs.add(balanced(random, tenant));
            }
        }
        legs.add(
                switch (random.nextInt(16)) {
                    case 0 -> new Post(account(random, tenant + "0"), -sum, false);
                    case 1 -> new Hold(tenant + Ledger.ESCROW, 1, 0); // calls itself
                    case 2 -> new Post(account(random, tenant), rejects ? Ledger.FAILING_AMOUNT : 0, false);
                    case 3 -> new Post(account(random, tenant), 1 - sum, false);
                    default -> new Post(account(random, tenant), -sum, false);
                });
        List<Leg> tried = new ArrayList<>();
        while (tried.size() < 3 && random.nextInt(3) == 0) {
            // The hold exceeds most overdrafts, after its call has credited the escrow account.
            tried.add(
                    random.nextBoolean()
                            ? balanced(random, tenant)
                            : new Hold(account(random, tenant), 2 * Ledger.OVERDRAFT, 50));
        }
        return new Transfer(
                tenant + (random.nextBoolean() ? "/x" : "/j"),
                List.copyOf(tried),
                List.copyOf(legs),
                random.nextBoolean());
    }

    private Leg balanced(RandomGenerator random, String tenant) {
        String account = account(random, tenant);
        return switch (random.nextInt(8)) {
            case 0 -> new Close(account);
            case 1 -> new Release(account);
            case 2, 3, 4 -> new Hold(account, amount(random), random.nextInt(random.nextBoolean() ? 100 : 3_000));
            default -> new Pay(account, account(random, tenant(random)), amount(random));
        };
    }

    @Override
    public @Nullable String authenticate(int caller, Command<?> command) {
        return caller % 3 == 1 ? null : "clerk" + caller;
    }

    @Override
    public @Nullable Query<?> query(RandomGenerator random, int caller) {
        String tenant = tenant(random);
        int limit = random.nextInt(1, 12);
        return switch (random.nextInt(7)) {
            case 0, 1 -> new Trial(tenant);
            case 2 -> new Accounts(tenant, limit);
            case 3 -> new Richest(tenant, limit);
            case 4, 5 -> new Statement(tenant, random.nextBoolean(), limit);
            default -> null;
        };
    }

    private String tenant(RandomGenerator random) {
        return tenants.get(random.nextInt(tenants.size()));
    }

    private static String account(RandomGenerator random, String tenant) {
        return tenant + Ledger.NAMES.get(random.nextInt(Ledger.NAMES.size()));
    }

    private static int amount(RandomGenerator random) {
        return random.nextInt(1, 60);
    }
}
