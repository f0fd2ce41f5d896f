package io.murmuration.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.machine.Entities;
import io.murmuration.machine.Page;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.testkit.FaultyEntities.Put;
import io.murmuration.testkit.Stock.Add;
import io.murmuration.testkit.Stock.Count;
import io.murmuration.testkit.Stock.Expire;
import io.murmuration.testkit.Stock.ExpireIn;
import io.murmuration.testkit.Stock.Items;
import io.murmuration.testkit.Stock.Move;
import io.murmuration.testkit.Stock.Order;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The test kits run machines of entities. */
final class EntityTestKitTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final StateMachineTestKit<Entities<Stock>> KIT = StateMachineTestKit.of(Stock.machine());
    private static final ShardedGroup<Entities<Stock>> SERVICE = service(Stock.machine());
    private static final String HERE = keyOf(0);
    private static final String THERE = keyOf(1);

    private static ShardedGroup<Entities<Stock>> service(StateMachine<Entities<Stock>> machine) {
        return ShardedGroup.of("stock", machine, ShardSettings.ofShards(2));
    }

    private static String keyOf(int shard) {
        return IntStream.range(0, 100)
                .mapToObj(number -> "item" + number)
                .filter(key -> SERVICE.shardOf(key) == shard)
                .findFirst()
                .orElseThrow();
    }

    @Test
    void theStateFindsAndPagesEntities() {
        var kit = KIT.given(new Add("c", 3), new Add("a", 1), new Add("b", 2))
                .when(new Add("a", 4))
                .thenReply(5)
                .thenState(items -> items.size() == 3)
                .and();

        assertThat(kit.state().find("a")).contains(new Stock(5));
        assertThat(kit.state().find("d")).isEmpty();
        assertThat(kit.state()).hasToString("Entities{a=Stock[count=5], b=Stock[count=2], c=Stock[count=3]}");
        kit.whenAsked(new Count("b")).thenAnswer(2);
        kit.whenAsked(new Count("d")).thenAnswer(0);
        assertThat(kit.whenAsked(new Items(Optional.empty())).answer().next()).contains("c");
        kit.whenAsked(new Items(Optional.of("c")))
                .thenAnswer(new Page<>(List.of(new Page.Entry<>("c", new Stock(3))), Optional.empty()));
    }

    @Test
    void eachEntityHasItsOwnTimersAndOneCanDeleteIt() {
        KIT.given(new Add("a", 1), new Add("b", 2), new ExpireIn("a", HOUR))
                .when(new ExpireIn("b", HOUR.multipliedBy(2)))
                .thenTimer("a/expiry", HOUR, new Expire("a"))
                .and()
                .whenTimePasses(HOUR)
                .thenFired(new Expire("a"))
                .thenTimer("b/expiry", HOUR, new Expire("b"))
                .thenState(items -> items.find("a").isEmpty() && items.size() == 1);
    }

    @Test
    void aTimerKeyWithoutItsEntityIsRefused() {
        var scheduled = KIT.given(new Add("a", 1)).when(new ExpireIn("a", HOUR));

        assertThatThrownBy(() -> scheduled.thenNoTimer("expiry")).hasMessageContaining("\"ENTITY/expiry\"");
        scheduled.thenNoTimer("b/expiry");
    }

    @Test
    void anEmittedCommandIsAppliedWhenItIsDeliveredAndAnotherEffectIsOnlyCompleted() {
        KIT.given(new Order("a"))
                .when(new Move("a", "b", 7))
                .thenEmitted(new Add("b", 7))
                .thenState(items -> items.find("b").isEmpty())
                .and()
                .whenDelivered("b")
                .thenUndelivered("b")
                .thenState(items -> items.find("b").equals(Optional.of(new Stock(7))))
                .and()
                .whenDelivered("orders")
                .thenUndelivered("orders")
                .thenState(items -> items.size() == 2);
    }

    @Test
    void aRepeatedKeyAndAnExceptionLeaveTheEntityUnchanged() {
        StateMachineTestKit.of(Stock.builder().rejectingOnException().build())
                .when("once", new Add("a", 1))
                .and()
                .when("once", new Add("a", 1))
                .thenReply(1)
                .and()
                .when(new Add("a", Integer.MAX_VALUE))
                .thenFoldThrew(ArithmeticException.class)
                .thenState(items -> items.find("a").equals(Optional.of(new Stock(1))));
    }

    @Test
    void anEmittedCommandWhoseFoldThrowsFailsTheTest() {
        var kit = StateMachineTestKit.of(Stock.builder().rejectingOnException().build())
                .given(new Add("b", Integer.MAX_VALUE), new Move("a", "b", 1));

        assertThatThrownBy(() -> kit.whenDelivered("b"))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("would retry its effect for ever")
                .hasCauseInstanceOf(ArithmeticException.class);
    }

    @Test
    void findsAnEntityThatEncodingChanges() {
        assertFails(FaultyEntities.changedByEncoding(), "The entity a, Growing[text=!x!], cannot be stored");
    }

    @Test
    void findsAFoldThatDependsOnTheHashOrderInItsEntity() {
        assertFails(FaultyEntities.dependingOnHashOrder(), "iterated in another order");
    }

    @Test
    void findsAFoldThatModifiesItsEntity() {
        assertFails(FaultyEntities.modifyingInPlace(), "was modified in place");
    }

    private static void assertFails(StateMachine<?> machine, String message) {
        assertThatThrownBy(() ->
                        StateMachineTestKit.of(machine).given(new Put("a", "x"), new Put("a", "y"), new Put("a", "z")))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining(message);
    }

    @Test
    void aServiceAppliesAnEmittedCommandOnlyInTheShardOfItsEntity() {
        var kit = StateMachineTestKit.of(SERVICE).given(new Move(HERE, THERE, 7), new ExpireIn(HERE, HOUR));
        assertThat(kit.pending()).containsExactly(new Add(THERE, 7));

        kit = kit.deliverAll();

        assertThat(kit.answer(new Count(THERE))).isEqualTo(7);
        assertThat(kit.states()).extracting(Entities::size).containsExactly(1L, 1L);
        assertThat(kit.passing(HOUR).states()).extracting(Entities::size).containsExactly(0L, 1L);
    }

    @Test
    void aServiceRefusesTheResultOfAnEffectForAnotherShard() {
        var kit = StateMachineTestKit.of(SERVICE).given(new Order(HERE));

        assertThat(kit.onShardOf(
                                HERE,
                                shard -> shard.whenDelivered("orders", new Add(HERE, 1))
                                        .and())
                        .answer(new Count(HERE)))
                .isEqualTo(1);
        assertThatThrownBy(() -> kit.onShardOf(
                        HERE,
                        shard ->
                                shard.whenDelivered("orders", new Add(THERE, 1)).and()))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("The entity " + THERE + " is in another shard");
    }

    @Test
    void aMigrationIsAppliedOnlyInTheShardOfItsEntity() {
        var kit = StateMachineTestKit.of(service(
                Stock.builder().version(1, (from, to) -> new Add(THERE, 9)).build()));

        assertThat(kit.states()).extracting(Entities::size).containsExactly(0L, 1L);
    }

    @Test
    void aFailedCheckNamesTheExceptionOfTheFold() {
        var threw = StateMachineTestKit.of(
                        Stock.builder().rejectingOnException().build())
                .given(new Add("a", 1))
                .when(new Add("a", Integer.MAX_VALUE));

        for (Runnable check :
                List.<Runnable>of(() -> threw.thenState(items -> false), () -> threw.thenEmitted("sent"))) {
            assertThatThrownBy(check::run)
                    .hasMessageContaining("overflow")
                    .hasCauseInstanceOf(ArithmeticException.class);
        }
    }
}
