package io.murmuration.http;

import io.murmuration.GroupClient;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.ShardedService;
import org.junit.jupiter.api.Tag;

@Tag("slow")
final class ShardedScopeTest extends ScopeTest {
    private static final ShardedService SERVICE = TestNode.NODE.start(ShardedGroup.of(
            "sharded-wallets", Wallets.machine(), ShardSettings.ofShards(2).withReplicationFactor(1)));

    @Override
    GroupClient client() {
        SERVICE.ready().toCompletableFuture().join();
        return SERVICE;
    }
}
