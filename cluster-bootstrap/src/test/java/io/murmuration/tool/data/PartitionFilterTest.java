package io.murmuration.tool.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.apply.feed.FeedOffset;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Encoded;
import io.murmuration.machine.internal.Partitions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class PartitionFilterTest implements Item.Sink {
    private static final Encoded VALUE = new Encoded(1, "", new byte[0]);
    private static final UUID ID = new UUID(0, 0);

    private final List<Item> passed = new ArrayList<>();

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
        Item.Sink filter = new PartitionFilter(this, Partitions.at('/'), "acme");
        filter.accept(0, new Item.FeedStart(FeedOffset.START), 0);
        for (String key : List.of("acme2/a", "acme", "globex/acme/a", "acme/a", "")) {
            for (Item item : itemsOf(key)) {
                filter.accept(0, item, 0);
            }
        }
        List<Item> own = new ArrayList<>(itemsOf("acme"));
        own.addAll(itemsOf("acme/a"));
        assertThat(passed).isEqualTo(own);
    }
}
