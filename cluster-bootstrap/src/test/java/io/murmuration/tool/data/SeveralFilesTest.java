package io.murmuration.tool.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Table;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** An import with child tables, and with options that could affect another file. */
final class SeveralFilesTest extends DataFiles {
    record Customer(String name, Optional<String> note) {}

    record Order(long id, long cents) {}

    record Product(String name) {}

    sealed interface Review {}

    record Stars(int stars) implements Review {}

    record Words(String words) implements Review {}

    record Place(String customer, Order order) implements Command<Void> {}

    record Rate(String product) implements Command<Void> {}

    private static final Table<Order> ORDERS = Table.of("orders", Order.class).formerly("purchases");
    private static final Table<Review> REVIEWS = Table.of("reviews", Review.class);

    @AutoClose
    private static final Application SHOP =
            Diaries.start(Entities.startingFrom(new Customer("new", Optional.empty()), Place.class, Place::customer)
                    .table(ORDERS)
                    .index(ORDERS.index("cents", Order::cents))
                    .table(Table.of("products", Stars.class))
                    .onRows(Place.class, (customer, rows, place, meta) -> {
                        rows.put(ORDERS, Long.toString(place.order().id()), place.order());
                        return Applied.of(new Customer("Ann", Optional.empty()));
                    })
                    .kind(
                            "goods",
                            "products",
                            Entities.startingFrom(new Product("new"), Rate.class, Rate::product)
                                    .table(REVIEWS)
                                    .onRows(Rate.class, (product, rows, rate, meta) -> {
                                        rows.put(REVIEWS, "r", new Stars(5));
                                        return Applied.of(new Product("Tea"));
                                    }))
                    .build());

    @Test
    void unsortedRowsAndTheirIndicesAreStoredAsFoldsWouldStoreThem() throws IOException {
        FoldedService folded = new FoldedService(SHOP, layout(3), new Random(1));
        StringBuilder orders = new StringBuilder("id,customer_id,cents\n");
        for (int id = 60; id > 0; id--) {
            String customer = "c" + id % 4;
            folded.ask(folded.shardOf(customer), null, new Place(customer, new Order(id, id % 7)));
            orders.append(id + "," + customer + "," + id % 7 + "\n");
        }
        folded.ask(folded.shardOf("tea"), null, new Rate("tea"));
        Path backup = build(
                "orders=" + file(orders.toString()),
                "reviews=" + file("{\"id\":\"r\",\"product\":\"tea\",\"type\":\"Stars\",\"stars\":5}"),
                file("id,name\nc3,Ann\nc0,Ann\nc1,Ann\nc2,Ann\n"),
                "goods=" + file("id,name\ntea,Tea\n"));
        assertThat(new FoldedService(SHOP, layout(3), new Random(2))
                        .restore(backup)
                        .cells())
                .hasSizeGreaterThan(120)
                .isEqualTo(folded.cells());
    }

    @Test
    void anOrphanOrARepeatedKeyIsRefusedWithItsFileAndLine() throws IOException {
        String customers = file("id,name\n1,Ann\n2,Bob\n");
        String orders = file("id,customer,cents\n7,1,5\n7,2,5\n");
        String orphan = file("id,customer,cents\n8,1,5\n9,3,5\n");
        String again = file("id,customer,cents\n7,2,6\n");
        assertThatThrownBy(() -> build(customers, "orders=" + orphan, "goods=" + file("id,name\n3,Tea")))
                .hasMessageContaining(orphan + ", line 3: The entity 3 of this row is missing");
        assertThatThrownBy(() -> build(customers, "orders=" + orders, "orders=" + again))
                .hasMessageContainingAll(again + ", line 2", "is repeated", orders + ", line 3");
        assertThatThrownBy(() -> read("", "orders=" + file("id,customer,cents\n7,,6\n")))
                .hasMessageContainingAll("line 2, field customer", "where customer is not null");
    }

    @Test
    void aRowThatNoFoldCouldPutIsRefused() throws IOException {
        String goods = "goods=" + file("id,name\ntea," + "t".repeat(140_000) + "\n");
        String header = "id,product,type,words\nr,tea,Words,";
        String large = file(header + "\u00e9".repeat(66_000) + "\n");

        assertThat(build(goods, "reviews=" + file(header + "w".repeat(130_000) + "\n")))
                .exists();
        assertThatThrownBy(() -> build(goods, "reviews=" + large))
                .hasMessageContainingAll(large + ", line 2", "the limit is 131,072");
    }

    @Test
    void aFileWithoutItsTablesNameIsToldOfTheTables() throws IOException {
        String orders = file("id,customer_id,cents\n7,1,5\n");
        assertThatThrownBy(() -> read("", orders)).hasMessageContainingAll("reviews]", "NAME=" + orders);
    }

    @Test
    void numericRowKeysKeepTheirZerosOrCauseAWarning() throws IOException {
        assertThat(read("", "orders=" + file("id,customer,cents\n9,a,1\n10,a,1"))
                        .warnings())
                .singleElement()
                .asString()
                .contains("lpad(id::text");
        for (String text : List.of("id,customer,cents\n09,a,1\n10,a,1", "key,id,customer,cents\n09,9,a,1\n10,10,a,1")) {
            assertThat(read("", "orders=" + file(text)))
                    .isEqualTo(new Imported(Map.of("a/09", new Order(9, 1), "a/10", new Order(10, 1)), List.of()));
        }
    }

    @Test
    void aNumericOwnerLosesItsZerosLikeTheKeyOfItsEntity() throws IOException {
        assertThat(read("--owner id", "orders=" + file("key,id,cents\na,007,1")).values())
                .containsOnlyKeys("7/a");
    }

    @Test
    void aTableMayHaveTheNameOfAKind() throws IOException {
        assertThat(read("", "table:products=" + file("id,customer,stars\n1,a,4"))
                        .values())
                .isEqualTo(Map.of("a/1", new Stars(4)));
        assertThat(read("", "products=" + file("id,name\n1,Tea")).warnings())
                .singleElement()
                .asString()
                .contains("table:products=");
    }

    @Test
    void ignoringAColumnNeverDropsAnotherFilesFieldSilently() throws IOException {
        String customers = file("id,name,note\n1,Ann,late\n");
        String goods = "goods=" + file("id,name,note\n7,Tea,\n");
        for (String options : List.of("", "--ignore note")) {
            assertThatThrownBy(() -> read(options, customers, goods)).hasMessageContaining("--ignore goods:note");
            assertThatThrownBy(() -> read(options, goods, customers)).hasMessageContaining("--ignore goods:note");
        }
        assertThat(read("--ignore goods:note", customers, goods))
                .isEqualTo(new Imported(
                        Map.of("1", new Customer("Ann", Optional.of("late")), "7", new Product("Tea")), List.of()));
        assertThat(read("--ignore note", customers, "goods=" + file("id,name\n7,Tea"))
                        .warnings())
                .singleElement()
                .asString()
                .contains("--ignore " + customers + ":note");
    }

    @Test
    void anInitialValueNeverFillsAnotherFileSilently() throws IOException {
        String customers = file("id\n1\n");
        String goods = "goods=" + file("id\n7\n");
        assertThatThrownBy(() -> read("--initial goods:name", customers, goods))
                .hasMessageContaining("--initial " + customers + ":name");
        assertThat(read("--initial name", customers, goods).warnings()).hasSize(2);
        assertThat(read("--initial goods:name," + Path.of(customers).getFileName() + ":name", customers, goods))
                .isEqualTo(new Imported(
                        Map.of("1", new Customer("new", Optional.empty()), "7", new Product("new")), List.of()));
    }

    @Test
    void aKeyNeverReplacesThatOfAnotherFileSilently() throws IOException {
        String customers = file("buyer,name\na,Ann\n");
        String orders = "orders=" + file("id,buyer,cents\n7,a,1\n");
        assertThatThrownBy(() -> read("--key buyer,id", customers, orders))
                .hasMessageContaining("--owner orders:COLUMN");
        assertThat(read("--key buyer --owner buyer", customers, orders).warnings())
                .singleElement()
                .asString()
                .contains("instead of the column id");
        for (String keys : List.of("buyer,id", "buyer,orders:id", customers + ":buyer")) {
            assertThat(read("--owner orders:buyer --key " + keys, customers, orders)
                            .values())
                    .containsOnlyKeys("a", "a/7");
        }
    }

    private String file(String text) throws IOException {
        return Files.writeString(next(), text).toString();
    }

    private static Imported read(String options, String... arguments) throws IOException {
        return Imported.from(SHOP, Imported.options(options), arguments);
    }

    private Path build(String... arguments) throws IOException {
        PlainFiles files = new PlainFiles(List.of(arguments), new ColumnOptions());
        Path out = next();
        try (BackupBuilder builder = new BackupBuilder(
                SHOP, new BackupBuilder.Plan(layout(3), "seed", folder, 4_000, files::describe, line -> {}))) {
            builder.begin(new Item.Cut(
                    layout(3),
                    Instant.EPOCH,
                    Collections.nCopies(3, Item.Shard.empty(0)),
                    SHOP.schema(0).asImported()));
            files.readInto(SHOP, files.open(0), builder);
            builder.writeTo(out);
        }
        return out;
    }
}
