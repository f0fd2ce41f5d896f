package io.murmuration.sharding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class ShardedGroupTest {
    sealed interface Change extends Command<Long> {
        String key();
    }

    record Add(String key) implements Change {}

    enum Reset implements Change {
        ALL {
            @Override
            public String key() {
                return "alice";
            }
        }
    }

    record Count(String key) implements Query<Long> {}

    private static final StateMachine<Long> MACHINE = StateMachine.startingFrom(0L)
            .emitting(Add.class)
            .fold(Add.class, (count, add) -> count + 1)
            .fold(Reset.class, (count, reset) -> 0L)
            .answering(Count.class, (count, asked) -> count)
            .covering(Change.class);

    private static ShardedGroup<Long> define(String name, int shards, int replicas) {
        return ShardedGroup.of(
                name,
                MACHINE,
                Change.class,
                Change::key,
                ShardSettings.ofShards(shards).withReplicationFactor(replicas));
    }

    /** Stored data depends on these values. They were computed by a separate implementation. */
    @Test
    void keepsTheKeyHash() {
        assertThat(List.of(KeyHash.shardOf("", 12), KeyHash.shardOf("", 9_973))).containsExactly(2, 3820);
        assertThat(List.of(KeyHash.shardOf("alice", 12), KeyHash.shardOf("alice", 9_973)))
                .containsExactly(8, 9033);
        assertThat(List.of(KeyHash.shardOf("account-17", 12), KeyHash.shardOf("account-17", 9_973)))
                .containsExactly(11, 3721);
        assertThat(List.of(KeyHash.shardOf("Zürich 🏦", 12), KeyHash.shardOf("Zürich 🏦", 9_973)))
                .containsExactly(5, 6455);
        assertThat(List.of(KeyHash.shardOf("\ud800", 12), KeyHash.shardOf("\ud800", 9_973)))
                .containsExactly(3, 3388);
    }

    @Test
    void keepsTheGroupNames() {
        assertThat(define("bank", 12, 3).groupName(3)).isEqualTo("bank-3-of-12");
        assertThat(define("bank", 12, 3).placementGroup()).isEqualTo("bank-placement");
        assertThat(define("x".repeat(48), 10_000, 3).groupName(9_999)).hasSizeLessThanOrEqualTo(64);
    }

    @Test
    void spreadsSimilarKeysEvenly() {
        for (int shards : new int[] {2, 12, 31, 64}) {
            int[] counts = new int[shards];
            for (int key = 0; key < 2_000 * shards; key++) {
                counts[KeyHash.shardOf("account-" + key * 64, shards)]++;
            }
            assertThat(Arrays.stream(counts).boxed()).allMatch(count -> count > 1_800 && count < 2_200);
        }
    }

    @Test
    void routesCommandsAndQueriesOfOneKeyToOneShard() {
        ShardedGroup<Long> bank = define("bank", 12, 3).routing(Count.class, Count::key);

        assertThat(List.of(bank.shardOf(new Add("alice")), bank.shardOf(Reset.ALL), bank.shardOf(new Count("alice"))))
                .containsOnly(bank.shardOf("alice"));
    }

    @Test
    void refusesARequestWithoutAKey() {
        ShardedGroup<Long> bank = define("bank", 12, 3);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> bank.shardOf(new Count("a")))
                .withMessageContaining("queryAll");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> bank.shardOf(new Add(null)))
                .withMessageContaining("is null");
    }

    @Test
    void refusesAnInvalidDefinition() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> define("a b", 12, 3))
                .withMessageContaining("name");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> define("bank", 0, 3))
                .withMessageContaining("shards is 0");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> define("bank", 10_001, 3))
                .withMessageContaining("shards is 10001");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> define("bank", 12, 0))
                .withMessageContaining("factor is 0");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ShardedGroup.of("bank", MACHINE, Add.class, Add::key, ShardSettings.ofShards(12)))
                .withMessageContaining("Reset does not belong to Add");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> define("bank", 12, 3)
                        .handling(Add.class, (add, delivery) -> CompletableFuture.completedFuture("")))
                .withMessageContaining("Remove its handler");
    }
}
