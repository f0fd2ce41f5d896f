package io.murmuration.examples.shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.examples.shop.Customer.Cancel;
import io.murmuration.examples.shop.Customer.Orders;
import io.murmuration.examples.shop.Customer.OrdersOf;
import io.murmuration.examples.shop.Customer.Pay;
import io.murmuration.examples.shop.Customer.Place;
import io.murmuration.examples.shop.Order.Status;
import io.murmuration.examples.shop.Product.OutOfStock;
import io.murmuration.examples.shop.Product.Reserve;
import io.murmuration.examples.shop.Product.Restock;
import io.murmuration.examples.shop.Product.ShowProduct;
import io.murmuration.machine.Entities;
import io.murmuration.machine.KeyRange;
import io.murmuration.testkit.ShardedTestKit;
import io.murmuration.testkit.StateMachineTestKit;
import io.murmuration.testkit.sim.Report;
import io.murmuration.testkit.sim.SimulatedCluster;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

final class ShopTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private final ShardedTestKit<Entities<Customer>> stocked = StateMachineTestKit.of(Shop.service(3))
            .passing(Duration.ZERO)
            .given(new Restock("tea", 300, 5), new Restock("cup", 900, 1));

    private static Order orderIn(ShardedTestKit<?> shop) {
        return shop.answer(new OrdersOf("ann", Optional.empty(), Optional.empty()))
                .values()
                .get(0);
    }

    private static Order orderIn(Entities<Customer> state) {
        return state.rows(Order.TABLE.all()).values().get(0);
    }

    private static void assertState(ShardedTestKit<?> shop, Status status, int tea) {
        assertThat(shop.answer(new Orders(status, Optional.empty())).values()).containsExactly(orderIn(shop));
        assertThat(shop.answer(new ShowProduct("tea")).stock()).isEqualTo(tea);
    }

    @Test
    void anOrderKeepsItsStockOnlyIfItIsPaidInTime() {
        var unpaid = stocked.given(new Place("ann", Map.of("tea", 2, "cup", 1), HOUR))
                .deliverAll();
        assertThat(orderIn(unpaid).total()).isEqualTo(1_500);
        assertState(unpaid, Status.UNPAID, 3);
        assertState(
                unpaid.given(new Pay("ann", orderIn(unpaid).id())).passing(HOUR).deliverAll(), Status.PAID, 3);
        assertState(unpaid.passing(HOUR).deliverAll(), Status.EXPIRED, 5);
    }

    @Test
    void oneMissingProductReleasesTheOthers() {
        // sample test begins
        var placed = stocked.given(new Place("ann", Map.of("tea", 2, "cup", 2), HOUR));
        var reserve = new Reserve("cup", orderIn(placed).id(), 2);
        var settled = placed.whenDelivered(reserve, then -> then.thenRejectedWith(new OutOfStock("cup", 1)))
                .deliverAll();
        // sample test ends
        assertState(settled, Status.OUT_OF_STOCK, 5);
    }

    @Test
    void anOrderCanBeCancelledBeforeItsReservationsArrive() {
        var placed = stocked.given(new Place("ann", Map.of("tea", 2), HOUR));
        assertState(placed.given(new Cancel("ann", orderIn(placed).id())).deliverAll(), Status.CANCELLED, 5);
    }

    @Test
    void anOrderIsOutOfStockOnlyWhenItsOtherItemsAreBack() {
        var shop = StateMachineTestKit.of(Shop.machine())
                .given(new Restock("cup", 900, 1), new Place("ann", Map.of("cup", 1, "tea", 1), HOUR));
        for (String key : List.of("cup", "answer/cup", "tea", "answer/tea", "tea", "answer/tea")) {
            shop = shop.whenDelivered(key).and();
        }
        assertThat(orderIn(shop.state()).status()).isEqualTo(Status.RELEASING);
        shop = shop.whenDelivered("cup").and().whenDelivered("answer/cup").and();
        assertThat(orderIn(shop.state()).status()).isEqualTo(Status.OUT_OF_STOCK);
        shop.whenAsked(new ShowProduct("cup")).thenAnswer(new Product(900, 1));
    }

    @Test
    void anOrderFindsTheItemsOfItsCustomersCancelledOne() {
        Place place = new Place("ann", Map.of("cup", 1), HOUR);
        var shop = StateMachineTestKit.of(Shop.machine()).given(new Restock("cup", 900, 1), place);
        shop = shop.given(new Cancel("ann", orderIn(shop.state()).id()), place);
        for (int stock : List.of(0, 1, 0)) {
            shop = shop.whenDelivered("cup").and();
            shop.whenAsked(new ShowProduct("cup")).thenAnswer(new Product(900, stock));
        }
    }

    @Test
    void aReleaseThatOvertakesAReservationOfVersion0IsRepeated() {
        var shop = StateMachineTestKit.ofVersion(Shop.machine(), 0)
                .given(new Restock("cup", 900, 1), new Place("ann", Map.of("cup", 1), HOUR));
        String id = orderIn(shop.state()).id();
        shop = shop.whenActivated(1).and().given(new Cancel("ann", id));
        for (String key : List.of("cup", id, "answer/" + id, "cup")) {
            shop = shop.whenDelivered(key).and();
        }
        shop.whenAsked(new ShowProduct("cup")).thenAnswer(new Product(900, 1));
    }

    @Test
    void ordersOfOneStatusAreListedNewestFirst() {
        var shop = stocked;
        for (int count = 0; count < 5; count++) {
            shop = shop.passing(Duration.ofSeconds(1)).given(new Place("ann", Map.of("tea", 1), HOUR));
        }
        assertThat(shop.answer(new OrdersOf("ann", Optional.of(Status.RESERVING), Optional.empty()))
                        .values())
                .hasSize(5)
                .isSortedAccordingTo(Comparator.comparing(Order::placed).reversed())
                .isEqualTo(shop.answer(new Orders(Status.RESERVING, Optional.empty()))
                        .values());
    }

    @Test
    void aPaidOrderLeavesNoReservation() {
        var unpaid = stocked.given(new Place("ann", Map.of("tea", 2, "cup", 1), HOUR))
                .deliverAll();
        assertThat(reservationsIn(unpaid)).isEqualTo(2);
        assertThat(reservationsIn(
                        unpaid.given(new Pay("ann", orderIn(unpaid).id())).deliverAll()))
                .isZero();
    }

    private static int reservationsIn(ShardedTestKit<Entities<Customer>> shop) {
        return shop.states().stream()
                .mapToInt(shard -> shard.kind("products", Product.class)
                        .rows(Product.RESERVED.all())
                        .values()
                        .size())
                .sum();
    }

    @Test
    @Tag("slow")
    @Timeout(300)
    void nothingIsOversoldUnderFaults() {
        for (var cluster : List.of(SimulatedCluster.of(Shop.machine()), SimulatedCluster.of(Shop.service(3)))) {
            Report report = cluster.always(
                            "no stock is negative",
                            shop -> shop.kind("products", Product.class).page(KeyRange.all()).entries().stream()
                                    .allMatch(product -> product.entity().stock() >= 0))
                    .runSeeds(
                            1,
                            3,
                            seed -> (random, caller) -> random.nextBoolean()
                                    ? new Restock("p" + random.nextInt(3), 1, 1)
                                    : new Place(
                                            "c" + caller, Map.of("p" + random.nextInt(3), 2), Duration.ofSeconds(1)));
            assertThat(report.answered()).isGreaterThan(20);
        }
    }
}
