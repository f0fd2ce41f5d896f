package io.murmuration.examples.wallets;

import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.examples.wallets.Wallet.Balance;
import io.murmuration.examples.wallets.Wallet.Capture;
import io.murmuration.examples.wallets.Wallet.Close;
import io.murmuration.examples.wallets.Wallet.Hold;
import io.murmuration.examples.wallets.Wallet.Open;
import io.murmuration.examples.wallets.Wallet.Pay;
import io.murmuration.examples.wallets.Wallet.TopUp;
import io.murmuration.examples.wallets.Wallet.Wallets;
import io.murmuration.http.HttpApi;
import io.murmuration.http.HttpServer;
import io.murmuration.machine.Entities;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.ShardedService;

/** Starts the wallets, as one group or sharded, and their HTTP API. All of them run until the node stops. */
public final class Service {
    private Service() {}

    public static Replica<Entities<Wallet>> start(MurmurationNode node) {
        return node.start(Group.of("wallets", Wallet.machine()));
    }

    static ShardedService startSharded(MurmurationNode node, int replicas) {
        // sample sharded begins
        ShardSettings shards = ShardSettings.ofShards(4).withReplicationFactor(replicas);
        return node.start(ShardedGroup.of("wallets", Wallet.machine(), shards));
        // sample sharded ends
    }

    static HttpServer serve(MurmurationNode node, GroupClient wallets) {
        return HttpApi.of(node.system(), wallets)
                .command(Open.class)
                .command(TopUp.class)
                .command(Pay.class)
                .command(Hold.class)
                .command(Capture.class)
                .command(Close.class)
                .query(Balance.class)
                .query(Wallets.class)
                .bind();
    }
}
