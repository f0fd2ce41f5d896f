package io.murmuration.examples.ledger;

import io.murmuration.examples.ledger.Tenant.Booked;
import io.murmuration.examples.ledger.Tenant.Transfer;
import io.murmuration.machine.Entities;
import io.murmuration.machine.EntityBuilder;
import io.murmuration.machine.Rows;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import java.time.Duration;

/** Defines the service. Each tenant is a partition, so its books and accounts are in one shard. */
public final class Ledger {
    private Ledger() {}

    static StateMachine<Entities<Tenant>> machine() {
        return builder(Tenant::transfer).build();
    }

    /** The demos add a kind, and the bad release of {@code demo --undo} passes another fold. */
    public static EntityBuilder<Tenant> builder(Rows.Fold<Tenant, Transfer, String> transfer) {
        return Tenant.kind(transfer)
                .kind("accounts", Account.kind())
                .partitionedAt('/')
                .scopingEffectKeys()
                .publishing(Booked.class, Duration.ofDays(7), 1L << 30)
                .rejectingOnException();
    }

    public static ShardedGroup<Entities<Tenant>> service(int replicas) {
        return service(machine(), replicas);
    }

    public static ShardedGroup<Entities<Tenant>> service(StateMachine<Entities<Tenant>> machine, int replicas) {
        return ShardedGroup.of("ledger", machine, ShardSettings.ofShards(4).withReplicationFactor(replicas));
    }

    /** The definition for {@code murmuration export} and {@code import}. */
    public static ShardedGroup<Entities<Tenant>> service() {
        return service(3);
    }
}
