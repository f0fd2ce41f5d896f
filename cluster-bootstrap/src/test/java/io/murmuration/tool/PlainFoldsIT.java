package io.murmuration.tool;

import static io.murmuration.tool.AdminNodes.LONG;
import static io.murmuration.tool.AdminNodes.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.Group;
import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.ShardedService;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What operators see when a release changes the folds or the type of a plain state, and that the remedies work. */
@Tag("slow")
@Tag("parallel")
final class PlainFoldsIT {
    private static final String ALL = "n1,n2,n3";
    private static final String SUSPENDED = "neither leads nor applies";

    record Wallet(long balance) {}

    record Purse(long balance, long bonus) {}

    record Refund(String key) implements Command<Void> {}

    record Balance(String key) implements Query<Long> {}

    private static StateMachine<Wallet> wallet(long fee) {
        return StateMachine.startingFrom(new Wallet(0))
                .on(Refund.class, (wallet, refund, meta) -> Applied.of(new Wallet(wallet.balance() + 100 - fee)))
                .answering(Balance.class, (wallet, query) -> wallet.balance())
                .covering(Refund.class, Balance.class);
    }

    private static ShardedGroup<Wallet> wallets(long fee) {
        return ShardedGroup.of("wallets", wallet(fee), Refund.class, Refund::key, ShardSettings.ofShards(2))
                .routing(Balance.class, Balance::key);
    }

    private static String keyOf(int shard) {
        return List.of("ann", "bob", "cy", "di", "ed", "flo").stream()
                .filter(key -> wallets(0).shardOf(key) == shard)
                .findFirst()
                .orElseThrow();
    }

    private static void awaitLatestLevel(MurmurationNode node) {
        await().atMost(LONG)
                .until(() -> Murmuration.get(node.system()).replicas().stream()
                        .allMatch(replica -> result(replica.status()).featureLevel() == FeatureLevel.LATEST));
    }

    @Test
    void aRollbackRestoresAllShardsAndAReseedWithTheChangedFoldStopsAgain(@TempDir Path root) throws IOException {
        try (AdminNodes nodes = new AdminNodes(root, ALL)) {
            MurmurationNode first = nodes.start("n1");
            ShardedService healthy = first.start(wallets(0));
            nodes.start("n2").start(wallets(0));
            ShardedService third = nodes.start("n3").start(wallets(0));
            nodes.run(ALL, "shards --wait").exits(0);
            awaitLatestLevel(first);
            result(healthy.ask(new Refund(keyOf(0)), LONG));
            assertThat(result(third.query(new Balance(keyOf(0)), LONG))).isEqualTo(100);

            third = redeploy(nodes, 10);
            assertThat(nodes.awaitFinding("n3", SUSPENDED)).contains("INCOMPATIBLE_RELEASE", "wallets-0-of-2");
            result(third.ask(new Refund(keyOf(1)), LONG));
            assertThat(result(third.query(new Balance(keyOf(1)), LONG)))
                    .as("from another member")
                    .isEqualTo(100);
            assertThat(nodes.run(ALL, "ok-to-stop n2").exits(1).out()).contains("First follow its remedy on n3");

            redeploy(nodes, 0);
            nodes.run(ALL, "explain --wait").exits(0);
            nodes.run("n3", "verify --group wallets-1-of-2").exits(0);
            nodes.run("n3", "snapshot --group wallets-1-of-2").exits(0);

            redeploy(nodes, 10);
            nodes.awaitFinding("n3", SUSPENDED);
            nodes.follow("n3", nodes.awaitFinding("n3", "gives other results"), "reseed")
                    .exits(0);
            nodes.run("n3", "explain --wait").exits(0);
            result(healthy.ask(new Refund(keyOf(0)), LONG));
            String diverged = nodes.awaitFinding("n3", "DIVERGED");
            assertThat(diverged).contains("has diverged from the majority", "its state hashes to");
        }
    }

    private static ShardedService redeploy(AdminNodes nodes, long fee) {
        nodes.stop("n3");
        return nodes.start("n3").start(wallets(fee));
    }

    @Test
    void anotherTypeIsAFindingInTheLogAndStopsAtASnapshot(@TempDir Path root) throws IOException {
        StateMachine<Purse> retyped = StateMachine.startingFrom(new Purse(0, 0))
                .on(Refund.class, (purse, refund, meta) -> Applied.of(new Purse(purse.balance() + 90, 0)))
                .covering(Refund.class);
        try (AdminNodes nodes = new AdminNodes(root, "n1")) {
            MurmurationNode node = nodes.start("n1");
            Replica<Wallet> bank = node.start(Group.of("bank", wallet(0)));
            awaitLatestLevel(node);
            result(bank.ask(new Refund(""), LONG));

            replace(node, retyped);
            nodes.awaitFinding("n1", "REPLAY_UNCHECKED: The replay check has skipped the state");
            bank = replace(node, wallet(0));
            assertThat(result(bank.query(new Balance(""), LONG))).isEqualTo(100);
            result(bank.admin().snapshot(LONG));

            Replica<Purse> refused = replace(node, retyped);
            assertThat(nodes.awaitFinding("n1", "cannot be decoded")).contains("INCOMPATIBLE_RELEASE");
            assertThat(result(refused.status()).applied()).isZero();
            assertThat(result(replace(node, wallet(0)).query(new Balance(""), LONG)))
                    .isEqualTo(100);
        }
    }

    private static <S> Replica<S> replace(MurmurationNode node, StateMachine<S> machine) {
        result(Murmuration.get(node.system()).stop("bank"));
        return node.start(Group.of("bank", machine));
    }
}
