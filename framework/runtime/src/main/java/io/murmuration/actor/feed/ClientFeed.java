package io.murmuration.actor.feed;

import io.murmuration.Feed;
import io.murmuration.GroupClient;
import io.murmuration.core.apply.entities.RowCodec;
import io.murmuration.core.apply.feed.FeedOffset;
import io.murmuration.core.model.Codec;
import io.murmuration.machine.MachineOptions;
import io.murmuration.machine.internal.FeedAccess;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.ActorAttributes;
import org.apache.pekko.stream.Supervision;
import org.apache.pekko.stream.javadsl.Source;

/** Implements {@link Feed} on top of one of the framework's clients. Thread-safe. */
public record ClientFeed<E>(FeedAccess access, Class<E> type, Codec codec) implements Feed<E> {
    /** The pages of all shards together, unless that leaves each less than the minimum. */
    private static final int PAGES_BYTES = 2 << 20;

    private static final int PAGE_BYTES_MIN = 8 << 10;

    public static <E> ClientFeed<E> of(GroupClient client, Class<E> events) {
        if (!(client instanceof FeedAccess access)) {
            throw new IllegalArgumentException(
                    "A feed needs a replica, client or sharded service that Murmuration has created, and"
                            + " not a wrapper.");
        }
        MachineOptions options = access.options();
        MachineOptions.Publishing declared = options == null ? null : options.publishing();
        if (options != null && declared == null) {
            throw new IllegalArgumentException(access.group() + " has no feed; add .publishing("
                    + events.getSimpleName() + ".class, ...) to its state machine.");
        }
        if (declared != null && !events.isAssignableFrom(declared.type())) {
            throw new IllegalArgumentException("The events of " + access.group() + " have the type "
                    + declared.type().getSimpleName() + ", and not " + events.getSimpleName()
                    + ". Read that type, and filter the stream.");
        }
        return new ClientFeed<>(access, events, ((RowCodec) access.valuesOf(events)).codec());
    }

    @Override
    public int shards() {
        return access.shards();
    }

    @Override
    public Source<Event<E>, NotUsed> events(int shard, String after) {
        requireShard(shard);
        // An invalid offset fails this call, and not only the stream.
        var _ = FeedOffset.parse(
                Objects.requireNonNull(after, "The offset is null; use Feed.START for a new consumer."));
        return source(() -> FeedCursor.after(this, shard, after, pageBytes())).map(item -> (Event<E>) item);
    }

    @Override
    public Source<Event<E>, NotUsed> events(IntFunction<String> after) {
        return Source.range(0, shards() - 1).flatMapMerge(shards(), shard -> events(shard, after.apply(shard)));
    }

    @Override
    public Source<Item<E>, NotUsed> stateAndEvents(int shard) {
        requireShard(shard);
        requireState();
        return source(() -> new FeedCursor<>(this, shard, UUID.randomUUID().toString(), pageBytes()));
    }

    private Source<Item<E>, NotUsed> source(Supplier<FeedCursor<E>> cursors) {
        return Source.<List<Item<E>>, FeedCursor<E>>unfoldResourceAsync(
                        () -> CompletableFuture.completedFuture(cursors.get()),
                        cursor -> cursor.next().thenApply(Optional::of),
                        cursor -> {
                            cursor.close();
                            return CompletableFuture.completedFuture(Done.done());
                        })
                // A restart of the stage would open the first offset again, and a resumption would hide a gap.
                .addAttributes(ActorAttributes.withSupervisionStrategy(Supervision.getStoppingDecider()))
                .mapError(CompletionException.class, FeedCursor::causeOf)
                .mapConcat(items -> items);
    }

    int pageBytes() {
        return Math.max(PAGE_BYTES_MIN, PAGES_BYTES / shards());
    }

    public void requireShard(int shard) {
        if (shard < 0 || shard >= shards()) {
            throw new IllegalArgumentException(
                    access.group() + " has the shards 0 to " + (shards() - 1) + ", and no shard " + shard + ".");
        }
    }

    public void requireState() {
        if (access.options() == null) {
            throw new IllegalArgumentException("This client of " + access.group()
                    + " cannot decode the state. Create it from the Group, with Murmuration.client(group, contacts).");
        }
    }

    String nameOf(int shard) {
        return shards() == 1 ? access.group() : "shard " + shard + " of " + access.group();
    }
}
