package io.murmuration.compatibility.life;

import io.murmuration.http.HttpApi;
import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import io.murmuration.machine.RowCount;
import io.murmuration.machine.RowPage;
import io.murmuration.sharding.ShardedGroup;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * What the test can ask of any release of its shop. The implementation is compiled from the templates in the resource
 * directory {@code life}. The types here are never stored, so all releases share them.
 */
public interface Application {
    String NAME = "shop";

    /** The wall-clock time of each order's long timer. */
    Instant LATE = Instant.parse("2999-01-01T00:00:00Z");

    /** A price. The tag names the optional field that is set, and the currency an added constant; 0 means none. */
    record Money(int cents, int tag, int currency) {
        @Override
        public String toString() {
            return cents + "/" + tag + "/" + currency;
        }
    }

    record Sale(String customer, String id, String product, String mail, Money price) {}

    /** A page, with the entity, the key and the value of one row in each line. */
    record Lines(List<String> lines, Optional<String> next) {
        public static <T> Lines of(RowPage<T> page, Function<T, Object> text) {
            return new Lines(
                    page.entries().stream()
                            .map(row -> row.entity() + " " + row.key() + " " + text.apply(row.value()))
                            .toList(),
                    page.next());
        }
    }

    record Spent(String customer) implements Query<Integer> {}

    record Revenue(String product) implements Query<Integer> {}

    /** Lists what answers and timers have added to each order. */
    record OrdersOf(String customer) implements Query<Lines> {}

    /** Reads the index of the customers. */
    record Ranking(Optional<String> next) implements Query<Lines> {}

    /** Reads the table if the index is empty, and the whole index if the mail is. */
    record Orders(String index, String mail, Optional<String> next) implements Query<Lines> {}

    record OrderCount(Orders orders) implements Query<RowCount> {}

    record Notes(int table, Optional<String> next) implements Query<Lines> {}

    ShardedGroup<?> service(Release release);

    /** Replies with all that the customer has spent. */
    Command<Integer> place(Sale sale);

    Command<Void> cancel(Sale sale);

    Command<Void> forget(String customer);

    Command<Void> annotate(String customer, int table, String text);

    Command<Integer> redeem(int kind);

    Query<Integer> uses(int kind);

    /** Exposes the gift cards. */
    HttpApi expose(HttpApi api);

    Class<?> events();

    String orderOf(Object event);

    /** Empty unless the value is an order, or the event of a new one. */
    Optional<Money> priceIn(Object value);
}
