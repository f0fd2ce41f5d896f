package io.murmuration.tool.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.apply.feed.FeedOffset;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Encoded;
import io.murmuration.machine.internal.Partitions;
import io.murmuration.machine.internal.Response;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class PartitionFilterTest implements Item.Sink {
    private static final Encoded VALUE = new Encoded(1, "", new byte[0]);
    private static final UUID ID = new UUID(0, 0);

    private final List<Item> passed = new ArrayList<>();

    /** A value's manifest is the key of its command, or says what else it is. */
    private final PartitionFilter filter = new PartitionFilter(
            this,
            Partitions.at('/'),
            "acme",
            value -> switch (value.manifest()) {
                case "unreadable" -> null;
                case "answer" -> new Response<>(ID, "", "acme/a", "k", "globex/a", Response.Status.UNKNOWN, List.of());
                default -> value.manifest();
            },
            command -> command instanceof Response<?, ?> answer ? answer.sender() : (String) command);

    @Override
    public void begin(Item.Cut cut) {}

    @Override
    public void accept(int shard, Item item, long origin) {
        passed.add(item);
    }

    /** The names of the effect and of the key seem to belong to acme, whoever owns them. */
    private static List<Item> itemsOf(String key) {
        Item.Owner owner = new Item.Owner("", key);
        return List.of(
                new Item.Cell(owner, "", "", 1, VALUE),
                new Item.Awaited(owner, ID, "0"),
                new Item.Effect(owner, "acme/a", ID, 1, 0, 0, VALUE),
                new Item.Key(owner, "acme/a", 0, 0, 1, 0, new Reply.Replied(VALUE)),
                new Item.Event(key, FeedOffset.START, 0, 0, VALUE));
    }

    @Test
    void passesOnlyWhatThePartitionsEntitiesOwn() throws IOException {
        filter.accept(0, new Item.FeedStart(FeedOffset.START), 0);
        for (String key : List.of("acme2/a", "acme", "globex/acme/a", "acme/a", "")) {
            for (Item item : itemsOf(key)) {
                filter.accept(0, item, 0);
            }
        }
        List<Item> own = new ArrayList<>(itemsOf("acme"));
        own.addAll(itemsOf("acme/a"));
        assertThat(passed).isEqualTo(own);
        assertThat(filter.leftOut()).isZero();
    }

    private static Item timer(String key, String command) {
        return new Item.Timer(key, 0, null, "it threw", new Encoded(1, command, new byte[0]));
    }

    private static Item effectOfGlobex(String value) {
        return new Item.Effect(new Item.Owner("", "globex/a"), "k", ID, 1, 0, 0, new Encoded(1, value, new byte[0]));
    }

    @Test
    void pendingWorkThatCanCreateAnEntityIsPassedOrNamed() throws IOException {
        List<Item> own = List.of(
                timer("//result/k/1", "acme/a"),
                timer("//result/k/2", "acme/b"),
                timer("//discarded/3", "answer"),
                effectOfGlobex("answer"));
        List<Item> others = List.of(
                timer("//result/acme//k/4", "globex/a"),
                effectOfGlobex("globex/b"),
                timer("//result/k/5", "unreadable"),
                effectOfGlobex("acme/a"));
        for (Item item : Stream.concat(own.stream(), others.stream()).toList()) {
            filter.accept(0, item, 0);
        }
        assertThat(passed).isEqualTo(own);
        assertThat(filter.leftOut()).isEqualTo(2);
        assertThat(filter.warning()).contains("the timer //result/k/5, the effect " + ID + ".");
    }
}
