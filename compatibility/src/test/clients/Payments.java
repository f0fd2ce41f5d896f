package payments;

import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.bootstrap.NodeConfig;
import io.murmuration.http.HttpApi;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import io.murmuration.machine.Rejects;
import io.murmuration.machine.StateMachine;
import jakarta.validation.constraints.DecimalMin;
import jakarta.validation.constraints.NotBlank;
import jakarta.validation.constraints.Pattern;
import jakarta.validation.constraints.Positive;
import jakarta.validation.constraints.Size;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.server.Directives;
import org.jspecify.annotations.Nullable;

/** A service with every kind of operation, and every type that has a JSON form. */
public record Payments(List<Receipt> receipts, int shipped, Optional<Everything> stored) {
    record Numbers(
            boolean flag,
            byte tiny,
            short small,
            int whole,
            long wide,
            float single,
            double real,
            BigInteger huge,
            @DecimalMin("0.01") BigDecimal money) {}

    record Texts(
            String text,
            char letter,
            byte[] bytes,
            UUID id,
            URI link,
            Color color,
            @Nullable String note) {}

    record Times(
            Instant instant,
            OffsetDateTime offset,
            ZonedDateTime zoned,
            LocalDateTime local,
            LocalDate day,
            LocalTime time,
            YearMonth month,
            Duration duration,
            Period period,
            ZoneId zone) {}

    record Containers(
            List<Long> longs,
            Set<String> names,
            int[] ints,
            Map<Integer, List<Point>> lines,
            SortedMap<Color, Long> sorted,
            Optional<Point> maybe,
            OptionalLong count) {}

    sealed interface Figure {}

    record Point(int x, int y) implements Figure {}

    record Pixel(int x, int y, Optional<BigDecimal> size) implements Figure {}

    record Blank() implements Figure {}

    record Drawing(List<Figure> parts) implements Figure {}

    enum Color implements Figure {
        RED,
        GREEN
    }

    record Chain<T>(List<T> items, Optional<Chain<T>> next) {}

    record Everything(
            Numbers numbers, Texts texts, Times times, Containers containers, Figure figure, Chain<Point> chain) {}

    record Receipt(String payer, long amount) {}

    sealed interface Refusal {}

    record OverLimit(long limit) implements Refusal {}

    record Blocked() implements Refusal {}

    sealed interface Change {}

    record Pay(
            @NotBlank @Size(max = 20) String payer,
            @Positive long amount) implements Change, Command<Receipt>, Rejects<Refusal> {}

    record Order(@Pattern(regexp = "[A-Z]{3}") String payer, Map<Integer, Long> amounts, Optional<Point> place)
            implements Change, Command<Integer> {}

    record Ship() implements Change, Command<Optional<Receipt>> {}

    record Store(Everything value) implements Change, Command<Everything> {}

    record Reset() implements Change, Command<Void> {}

    sealed interface Question {}

    record Total() implements Question, Query<Long> {}

    record Unshipped() implements Question, Query<Integer> {}

    record Shipped(int count) implements Question, Query<Boolean> {}

    record Receipts(String payer, long least, Optional<Instant> before, List<Long> without)
            implements Question, Query<List<Receipt>> {}

    record Draw(Point origin, Optional<Figure> figure) implements Question, Query<Figure> {}

    record Stored() implements Question, Query<Optional<Everything>> {}

    private Payments with(Receipt receipt) {
        return new Payments(Stream.concat(receipts.stream(), Stream.of(receipt)).toList(), shipped, stored);
    }

    private static StateMachine<Payments> machine() {
        Payments empty = new Payments(List.of(), 0, Optional.empty());
        return StateMachine.startingFrom(empty)
                .on(Pay.class, (all, pay, meta) -> {
                    Receipt receipt = new Receipt(pay.payer(), pay.amount());
                    return pay.amount() > 1L << 60
                            ? Applied.rejectedWith(all, new OverLimit(1L << 60))
                            : Applied.of(all.with(receipt), receipt);
                })
                .on(
                        Order.class,
                        (all, order, meta) -> Applied.of(
                                all.with(new Receipt(
                                        order.payer(), order.amounts().getOrDefault(1, 0L))),
                                all.receipts().size() + 1))
                .on(
                        Ship.class,
                        (all, ship, meta) -> Applied.of(
                                new Payments(
                                        all.receipts(),
                                        Math.min(
                                                all.shipped() + 1,
                                                all.receipts().size()),
                                        all.stored()),
                                all.receipts().stream().skip(all.shipped()).findFirst()))
                .on(
                        Store.class,
                        (all, store, meta) -> Applied.of(
                                new Payments(all.receipts(), all.shipped(), Optional.of(store.value())), store.value()))
                .on(Reset.class, (all, reset, meta) -> Applied.of(new Payments(List.of(), 0, all.stored())))
                .answering(
                        Total.class,
                        (all, total) -> all.receipts().stream()
                                .mapToLong(Receipt::amount)
                                .sum())
                .answering(Unshipped.class, (all, unshipped) -> all.receipts().size() - all.shipped())
                .answering(Shipped.class, (all, asked) -> all.shipped() >= asked.count())
                .answering(
                        Receipts.class,
                        (all, asked) -> all.receipts().stream()
                                .filter(each -> each.payer().equals(asked.payer())
                                        && each.amount() >= asked.least()
                                        && !asked.without().contains(each.amount()))
                                .toList())
                .answering(Draw.class, (all, draw) -> draw.figure().orElse(draw.origin()))
                .answering(Stored.class, (all, stored) -> all.stored())
                .covering(Change.class, Question.class);
    }

    public static void main(String[] arguments) {
        MurmurationNode node = MurmurationNode.start(NodeConfig.load(arguments));
        Replica<Payments> payments = node.start(Group.of("payments", machine()));
        HttpApi.of(node.system(), payments)
                .command(Pay.class)
                .named(Pay.class, "pay")
                .at(Pay.class, "POST /v1/payers/{payer}/payments")
                .command(Store.class)
                .command(Reset.class)
                .commandWhen(Ship.class, ship -> new Unshipped(), count -> count > 0)
                .commandThenAwait(Order.class, Shipped.class, (order, count) -> new Shipped(count), shipped -> shipped)
                .queryUntil(Shipped.class, shipped -> shipped)
                .query(Total.class)
                .query(Receipts.class)
                .query(Draw.class)
                .query(Stored.class)
                .bearerTokens(Optional::of)
                .bind(Directives.path("leads", () -> Directives.complete(String.valueOf(payments.isLeader()))));
        payments.ready().thenRun(() -> System.out.println("The service is ready."));
    }
}
