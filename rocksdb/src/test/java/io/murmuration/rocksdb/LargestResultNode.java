package io.murmuration.rocksdb;

import static io.murmuration.rocksdb.Balances.join;

import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Meta;
import io.murmuration.machine.Query;
import io.murmuration.machine.Rows;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.Table;
import io.murmuration.testkit.jvm.JvmChild;
import java.time.Duration;
import java.util.Base64;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/** A node of {@link LargestResultIT}, whose one tiny command reaches every limit of a fold. */
final class LargestResultNode {
    static final String GROUP = "books";
    static final Duration LONG = Duration.ofMinutes(1);
    static final int ENTITY_CHARS = (16 << 20) - (32 << 10);
    /** Begins the entity, each row and each timer, and is in no command. */
    static final String SECRET = "only-in-the-result";

    private static final int ITEM_CHARS = 119_000;
    private static final int ITEMS_IN_4_MIB = 35;
    private static final int TIMERS = 16 * ITEMS_IN_4_MIB;
    private static final Table<Text> PAGES = Table.of("pages", Text.class);

    record Text(String text) {}

    record Printed(String text) {}

    sealed interface Change {}

    /** Fills this fraction of the limits. */
    record Fill(int divisor) implements Change, Command<String> {}

    record Append(String text) implements Change, Command<Void> {}

    record Clear() implements Change, Command<Void> {}

    record Length() implements Query<Integer> {}

    private LargestResultNode() {}

    static StateMachine<Entities<Text>> machine() {
        return Entities.startingFrom(new Text(""), Change.class, change -> "book")
                .table(PAGES)
                .publishing(Printed.class, Duration.ofHours(1), 64 << 20)
                .onRows(Fill.class, LargestResultNode::fill)
                .onRows(Clear.class, LargestResultNode::clear)
                .on(Append.class, (book, append, meta) -> Applied.of(new Text(book.text() + append.text())))
                .answering(
                        Length.class,
                        query -> "book",
                        (book, query) -> book.text().length())
                .build();
    }

    public static void main(String[] options) {
        MurmurationNode.run(options, node -> {
            Replica<?> replica = node.start(Group.of(GROUP, machine()));
            JvmChild.serve(request -> CompletableFuture.supplyAsync(
                    () -> String.valueOf(answer(replica, request.split(" ", -1))), task -> new Thread(task).start()));
            JvmChild.ready("");
        });
    }

    static Object answer(Replica<?> replica, String[] words) {
        return switch (words[0]) {
            case "fill" ->
                join(replica.ask(new Fill(Integer.parseInt(words[1])), LONG)).length();
            case "append" -> join(replica.ask(new Append("."), LONG));
            case "clear" -> join(replica.ask(new Clear(), LONG));
            case "length" -> join(replica.query(new Length(), LONG));
            case "term" -> join(replica.status()).term();
            case "lead" -> join(replica.admin().transferLeadership(words[1], LONG));
            case "purge" -> join(replica.admin().purge(LONG)).nodes().size();
            case "verify" ->
                join(replica.admin()
                        .verify(LONG)
                        .thenApply(
                                result -> result.consistent() ? result.hashes().size() + " agree" : result));
            default -> throw new IllegalArgumentException("Unknown request: " + words[0]);
        };
    }

    private static Applied<Text, String> fill(Text book, Rows rows, Fill fill, Meta meta) {
        String item = noise(ITEM_CHARS / fill.divisor(), meta);
        String secret = SECRET + item;
        Applied<Text, String> applied = Applied.of(
                new Text(SECRET + noise(ENTITY_CHARS / fill.divisor() - SECRET.length(), meta)), noise(130_000, meta));
        for (int n = 0; n < ITEMS_IN_4_MIB; n++) {
            rows.put(PAGES, "p" + n, new Text(secret));
            applied = applied.publish(new Printed(item));
        }
        for (int n = 0; n < TIMERS; n++) {
            applied = applied.schedule("t" + n, Duration.ofDays(1), new Append(secret));
        }
        return applied;
    }

    private static Applied<Text, Void> clear(Text book, Rows rows, Clear clear, Meta meta) {
        Applied<Text, Void> applied = Applied.of(new Text(""));
        for (int n = 0; n < TIMERS; n++) {
            rows.delete(PAGES, "p" + n);
            applied = applied.cancel("t" + n);
        }
        return applied;
    }

    /** It differs for each entry, so that no delta makes the result small. */
    private static String noise(int chars, Meta meta) {
        byte[] bytes = new byte[chars];
        new SplittableRandom(meta.index()).nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes).substring(0, chars);
    }
}
