package io.murmuration.benchmarks.entities;

import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.benchmarks.CounterLoad;
import io.murmuration.benchmarks.measure.ClosedLoop;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.EntityBuilder;
import io.murmuration.machine.Index;
import io.murmuration.machine.Meta;
import io.murmuration.machine.Query;
import io.murmuration.machine.Rows;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.Table;
import io.murmuration.testkit.jvm.JvmChild;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * A member of {@link RowsBenchmark}, which also generates the load. Its groups differ in their size and their index.
 */
final class RowsNode {
    static final List<String> GROUPS = List.of("plain", "indexed", "large");
    static final int CUSTOMERS = 100;
    static final int PAGE_ROWS = 20;

    private static final Duration LONG = Duration.ofMinutes(5);
    private static final int FILL_ROWS = 100;
    private static final int AMOUNTS = 1 << 30;
    private static final Table<Order> ORDERS = Table.of("orders", Order.class);
    private static final Index<Order, Integer> AMOUNT = ORDERS.index("amount", Order::amount);

    record Customer() {}

    record Order(int amount, String text) {}

    /** Gives consecutive rows a random amount each, which moves them in the index. */
    record Put(String customer, int first, int count, String text) implements Command<Integer> {}

    record From(int amount) implements Query<Integer> {}

    private RowsNode() {}

    private static StateMachine<Entities<Customer>> machine(boolean indexed) {
        EntityBuilder<Customer> builder = Entities.startingFrom(new Customer(), Put.class, Put::customer)
                .table(ORDERS)
                .onRows(Put.class, RowsNode::put)
                .pagingRows(
                        From.class,
                        from -> AMOUNT.atLeast(from.amount()).limitedTo(PAGE_ROWS),
                        (page, from) -> page.entries().size());
        return (indexed ? builder.index(AMOUNT) : builder).build();
    }

    private static Applied<Customer, Integer> put(Customer customer, Rows rows, Put put, Meta meta) {
        Random random = meta.newRandom();
        for (int at = 0; at < put.count(); at++) {
            String text = put.text().substring(at * EntityNode.VALUE_BYTES, (at + 1) * EntityNode.VALUE_BYTES);
            rows.put(ORDERS, "o" + (put.first() + at), new Order(random.nextInt(AMOUNTS), text));
        }
        return Applied.of(customer, put.count());
    }

    public static void main(String[] options) {
        MurmurationNode.run(options, node -> {
            List<Replica<Entities<Customer>>> groups = GROUPS.stream()
                    .map(name -> node.start(Group.of(name, machine(!name.equals("plain")))))
                    .toList();
            JvmChild.serve(request -> CompletableFuture.supplyAsync(() -> {
                        String[] words = request.split(" ", -1);
                        return answer(
                                words[0],
                                groups.get(GROUPS.indexOf(words[1])),
                                Integer.parseInt(words[2]) / CUSTOMERS,
                                Duration.ofMillis(Long.parseLong(words[3])));
                    })
                    .thenCompose(answer -> answer));
            JvmChild.ready("");
        });
    }

    private static CompletionStage<String> answer(String request, Replica<?> group, int rowsEach, Duration time) {
        return switch (request) {
            case "fill" -> fill(group, rowsEach);
            case "catch-up" -> group.readIndexed(state -> "", LONG).thenApply(any -> "");
            case "put" ->
                new ClosedLoop(() -> write(group, random(CUSTOMERS), random(rowsEach), 1))
                        .run(256, time)
                        .thenApply(CounterLoad::json);
            case "page" ->
                new ClosedLoop(() -> group.query(new From(random(AMOUNTS / 10 * 9)), LONG))
                        .run(16, time)
                        .thenApply(CounterLoad::json);
            default -> throw new IllegalArgumentException("Unknown request " + request + ".");
        };
    }

    private static CompletionStage<String> fill(Replica<?> group, int rowsEach) {
        for (int first = 0; first < rowsEach; first += FILL_ROWS) {
            int from = first;
            IntStream.range(0, CUSTOMERS)
                    .mapToObj(customer -> write(group, customer, from, Math.min(FILL_ROWS, rowsEach - from))
                            .toCompletableFuture())
                    .toList()
                    .forEach(CompletableFuture::join);
        }
        return group.admin().transferLeadership("n1", LONG).thenApply(members -> "");
    }

    private static CompletionStage<Integer> write(Replica<?> group, int customer, int first, int count) {
        return group.ask(
                new Put("c" + customer, first, count, EntityNode.randomText(count * EntityNode.VALUE_BYTES)), LONG);
    }

    private static int random(int bound) {
        return ThreadLocalRandom.current().nextInt(bound);
    }
}
