package io.murmuration.tool.data;

import io.murmuration.core.model.Encoded;
import io.murmuration.machine.internal.Partitions;
import io.murmuration.machine.internal.RequestOrAnswer;
import io.murmuration.machine.internal.Response;
import io.murmuration.machine.internal.TimerKey;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Passes on only the items of one partition's entities, and notes the other pending work that may create one of them.
 * Not thread-safe.
 */
final class PartitionFilter implements Item.Sink {
    private static final int NAMED_MAX = 10;

    private final Item.Sink target;
    private final Partitions rule;
    private final String partition;
    private final Function<Encoded, @Nullable Object> decoder;
    private final Function<Object, ? extends @Nullable String> keys;
    private final List<String> named = new ArrayList<>();
    private long leftOut;

    /** The decoder returns null for what it cannot read. {@code keys} returns a command's key, or an empty text. */
    PartitionFilter(
            Item.Sink target,
            Partitions rule,
            String partition,
            Function<Encoded, @Nullable Object> decoder,
            Function<Object, ? extends @Nullable String> keys) {
        this.target = target;
        this.rule = rule;
        this.partition = partition;
        this.decoder = decoder;
        this.keys = keys;
    }

    @Override
    public void begin(Item.Cut cut) throws IOException {
        target.begin(cut);
    }

    @Override
    public void accept(int shard, Item item, long origin) throws IOException {
        if (passes(item)) {
            target.accept(shard, item, origin);
        }
    }

    private boolean passes(Item item) {
        if (item instanceof Item.Timer timer) {
            return passesTimer(timer);
        } else if (item instanceof Item.Effect effect) {
            return passesEffect(effect);
        } else if (item instanceof Item.Event event) {
            return isOwn(event.key());
        } else if (item instanceof Item.Cell cell) {
            return isOwn(cell.owner().key());
        } else if (item instanceof Item.Awaited awaited) {
            return isOwn(awaited.owner().key());
        } else if (item instanceof Item.Key used) {
            return used.owner() != null && isOwn(used.owner().key());
        }
        return item instanceof Item.Dropped;
    }

    /** The key of a result that is set aside, or of another timer of the framework, does not name its entity. */
    private boolean passesTimer(Item.Timer timer) {
        TimerKey parts = TimerKey.of(timer.key());
        if (parts != null) {
            return isOwn(parts.entity());
        }
        Object command = decoder.apply(timer.command());
        String key = entityOf(command);
        if (key == null) {
            leaveOut("the timer " + timer.key());
        }
        return isOwn(key) || (command instanceof RequestOrAnswer<?> carrier && isOwn(carrier.sender()));
    }

    /** An answer repeats the request, so it also belongs to the partition that has asked. */
    private boolean passesEffect(Item.Effect effect) {
        if (effect.owner() != null && isOwn(effect.owner().key())) {
            return true;
        }
        Object value = decoder.apply(effect.value());
        if (value instanceof Response<?, ?> answer && isOwn(answer.sender())) {
            return true;
        }
        if (effect.owner() == null || value == null || isOwn(entityOf(value))) {
            leaveOut("the effect " + effect.id());
        }
        return false;
    }

    private @Nullable String entityOf(@Nullable Object command) {
        try {
            String key = command == null ? null : keys.apply(command);
            return key == null || key.isEmpty() ? null : key;
        } catch (RuntimeException invalid) {
            return null;
        }
    }

    private boolean isOwn(@Nullable String key) {
        return key != null && rule.ofKey(key).equals(partition);
    }

    private void leaveOut(String name) {
        if (leftOut++ < NAMED_MAX) {
            named.add(name);
        }
    }

    /** How many pending items others have sent to the partition, or have no known partition. */
    long leftOut() {
        return leftOut;
    }

    /** Names the first of them. */
    String warning() {
        return "The file leaves out pending work that another partition has sent to this one, or whose partition is"
                + " unknown: " + String.join(", ", named)
                + (leftOut > NAMED_MAX ? " and " + (leftOut - NAMED_MAX) + " more" : "")
                + ". It may create an entity of this partition. An export without --partition shows it.";
    }
}
