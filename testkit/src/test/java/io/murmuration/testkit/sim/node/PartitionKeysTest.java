package io.murmuration.testkit.sim.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.apply.rows.RowKeys;
import io.murmuration.core.apply.tables.IdempotencyKeys;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Payload;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.EntityBuilder;
import io.murmuration.machine.StateMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When idempotency keys run out of room, the partition that has most of them pays. */
final class PartitionKeysTest {
    private static final int BYTES = 16 << 10;

    /** A negative size makes the fold throw. Any other but 1 gives a rejection with a reason of about that length. */
    record Pay(String account, int replySize) implements Command<String> {}

    private StateMachine<?> folds = builder('/', BYTES).build();
    private LoneLeader leader = new LoneLeader(folds);
    private int sent;

    private static EntityBuilder<Integer> builder(char separator, int bytes) {
        return Entities.startingFrom(0, Pay.class, Pay::account)
                .partitionedAt(separator)
                .on(
                        Pay.class,
                        (count, pay, meta) -> pay.replySize() != 1
                                ? Applied.rejected(count, "No" + ".".repeat(pay.replySize()))
                                : Applied.of(count + 1, "paid"))
                .rejectingOnException()
                .retainingKeys(Duration.ofHours(1), bytes);
    }

    private void deploy(EntityBuilder<Integer> release) {
        folds = release.build();
        leader.restart(folds);
    }

    private void flood(int count, String account, int replySize) {
        for (int n = 0; n < count; n++) {
            leader.ask("noise" + sent++, new Pay(account, replySize));
        }
    }

    private IdempotencyKeys keys() {
        return leader.machine.appliedState().managed().keys;
    }

    private void assertRetained(String... names) {
        assertThat(keys().copy()).map(ManagedState.Key::key).contains(names);
        assertThat(keys().bytes()).isLessThanOrEqualTo(keys().retention().bytes());
        assertThat(leader.follower(builder(':', BYTES).build()).managed())
                .as("a replay under another rule")
                .isEqualTo(leader.machine.managed());
    }

    @Test
    void theOldestKeysOutlastEveryKindOfNoise() {
        leader.ask("paid", new Pay("quiet/a", 1));
        leader.ask("rejected", new Pay("quiet/a", 0));
        leader.ask("failed", new Pay("quiet/a", -1));
        leader.ask("invalid", new Pay("quiet/" + "a".repeat(300), 1));
        flood(60, "first/a", 1);
        flood(60, "second/a", 0);
        leader.restart(folds);
        flood(60, "third/a", -1);
        flood(60, "fourth/" + "a".repeat(300), 1);
        flood(60, "", 1);

        assertRetained("paid", "rejected", "failed", "invalid", "noise299");
        assertThat(keys().keyBytes()).isBetween(BYTES / 2 - 200L, BYTES / 2L);
    }

    @Test
    void largeRepliesEvictOnlyThoseOfTheirPartition() {
        leader.ask("paid", new Pay("quiet/a", 20));
        Reply reply = keys().get("paid").reply();
        flood(30, "noisy/a", 900);

        assertRetained("paid", "noise0");
        assertThat(keys().get("paid").reply()).isEqualTo(reply);
        assertThat(IdempotencyKeys.sizeOf(keys().get("noise0").reply())).isZero();
    }

    @Test
    void theLargestPartitionPaysForALowerLimitAndIsNamed() {
        leader.ask("paid", new Pay("quiet/a", 1));
        leader.pass(500);
        flood(50, "noisy/a", 1);
        deploy(builder('/', BYTES / 4));
        flood(10, "noisy/a", 1);

        assertRetained("paid");
        assertThat(keys().count()).isLessThan(15);
        assertThat(leader.view().keyLimit().partition()).isEqualTo("noisy/");
        assertThat(leader.view().keyRetentionMillis()).isLessThan(500);
    }

    @Test
    void keysFromBeforeLevel8CountAgainstTheirPartitions() {
        leader = LoneLeader.startingAt(FeatureLevel.CHECKED_REPLAY, folds);
        flood(60, "noisy/a", 1);
        leader.ask("paid", new Pay("quiet/a", 1));
        flood(45, "noisy/a", 0);
        assertThat(((RowKeys) keys()).counters().partitions().active()).isFalse();
        leader.activate();
        leader.pass(1);
        flood(100, "noisy/a", 0);

        assertRetained("paid");
    }

    @Test
    void aNewRuleAppliesToNewKeys() {
        leader.ask("before", new Pay("quiet/a", 1));
        deploy(builder(':', BYTES));
        leader.ask("after", new Pay("all/quiet:a", 1));
        flood(100, "all/noisy:a", 1);

        assertRetained("before", "after");
    }

    @Test
    void aLatePartitionGetsHalfOfAnEqualShareAndKeepsItsReplies() {
        deploy(builder('/', BYTES).refusingKeysWhenFull());
        for (int noisy = 0; noisy < 5; noisy++) {
            flood(60, "noisy" + noisy + "/a", 0);
        }
        int share = BYTES / 2 / 6 / IdempotencyKeys.sizeOf("paid0");
        for (int n = 0; n <= share / 2; n++) {
            assertThat(leader.ask("paid" + n, new Pay("quiet/a", 1))).isNotInstanceOf(Payload.Aborted.class);
        }

        assertThat(keys().get("paid0").reply()).isInstanceOf(Reply.Replied.class);
        assertThat(keys().keyBytes()).isBetween((long) BYTES, BYTES / 2 * 3L);
        assertThat(keys().exceedsLimit()).isFalse();
    }

    @Test
    void onlyLargePartitionsAreRefusedAndLearnNothingAboutOthers() {
        deploy(builder('/', BYTES).refusingKeysWhenFull());
        for (String noisy : List.of("first/a", "second/a", "third/a")) {
            flood(60, noisy, 0);
        }
        leader.ask("paid", new Pay("quiet/a", 1));

        assertThat(keys().copy()).map(ManagedState.Key::key).contains("noise0", "paid");
        assertThat(keys().keyBytes()).isLessThanOrEqualTo(BYTES / 2 * 3);
        assertThat(leader.follower(builder(':', BYTES).build()).managed()).isEqualTo(leader.machine.managed());
        assertThat(leader.ask("more", new Pay("first/a", 1)))
                .isInstanceOfSatisfying(
                        Payload.Aborted.class,
                        refused -> assertThat(refused.reply().why())
                                .contains("its partition has no room")
                                .doesNotContain(" " + keys().count() + " "));

        deploy(builder('/', BYTES + 100).refusingKeysWhenFull());
        assertThat(keys().retention().bytes()).isEqualTo(BYTES + 100);
    }

    /** Without partitions, a key or reply goes only once it and the later ones exceed the limit. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void aSmallPartitionKeepsAllThatItWouldKeepWithoutPartitions(long seed) {
        int limit = 128 << 10;
        deploy(builder('/', limit));
        Random random = new Random(seed);
        int large = (int) seed - 1;
        List<ManagedState.Key> added = new ArrayList<>();
        for (int customer = 0; added.size() < 900; customer++) {
            boolean small = large == 0 || random.nextBoolean();
            String tenant = small ? "small" + customer : "large" + random.nextInt(large);
            // Even three of the largest replies stay below 1/32 of the replies' half.
            for (int burst = 1 + random.nextInt(3); burst > 0; burst--) {
                String key = tenant + "-".repeat(1 + random.nextInt(60)) + sent++;
                leader.ask(key, new Pay(tenant + "/a", random.nextInt(3) == 0 ? 1 : 2 + random.nextInt(280)));
                assertThat(keys().get(key)).as(key).isNotNull();
                added.add(keys().get(key));
            }
            assertThat(keys().bytes()).isLessThan(limit + limit / 10);
            if (customer % 40 == 0) {
                assertSmallOnesAreKept(added, limit);
                leader.restart(folds);
            }
        }
        assertSmallOnesAreKept(added, limit);
        assertThat(leader.follower(folds).managed()).isEqualTo(leader.machine.managed());
    }

    private void assertSmallOnesAreKept(List<ManagedState.Key> added, int limit) {
        long keyBytes = 0;
        long replyBytes = 0;
        for (int at = added.size() - 1; at >= 0; at--) {
            ManagedState.Key key = added.get(at);
            keyBytes += IdempotencyKeys.sizeOf(key.key());
            replyBytes += IdempotencyKeys.sizeOf(key.reply());
            if (key.key().startsWith("small") && keyBytes <= limit / 2) {
                assertThat(keys().get(key.key())).as(key.key()).isNotNull();
                assertThat(replyBytes > limit / 2
                                || IdempotencyKeys.sizeOf(keys().get(key.key()).reply()) > 0)
                        .as("the reply of %s is kept", key.key())
                        .isTrue();
            }
        }
    }

    @Test
    void aPartitionsOnlyReplyOutlastsOlderOnesWhateverItsSize() {
        deploy(builder('/', BYTES).refusingKeysWhenFull());
        for (int customer = 0; customer < 30; customer++) {
            flood(1, "small" + customer + "/a", 500);
        }
        leader.ask("large", new Pay("ann/a", 900));
        flood(1, "bob/a", 500);

        assertRetained("large");
        assertThat(IdempotencyKeys.sizeOf(keys().get("large").reply())).isGreaterThan(900);
        assertThat(IdempotencyKeys.sizeOf(keys().get("noise0").reply())).isZero();
    }

    @Test
    void amongSmallPartitionsNoneIsNamedAndTheOldestKeyGivesTheAge() {
        deploy(builder('/', 4 * BYTES));
        for (int customer = 0; customer < 250; customer++) {
            flood(1, "small" + customer + "/a", 1);
        }
        leader.pass(500);
        flood(2, "ann/a", 1);

        assertThat(leader.view().keyLimit().partition()).isEmpty();
        assertThat(leader.view().keyRetentionMillis()).isGreaterThanOrEqualTo(500);
        assertRetained("noise250", "noise251");
    }
}
