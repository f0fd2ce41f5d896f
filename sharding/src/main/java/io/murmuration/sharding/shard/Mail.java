package io.murmuration.sharding.shard;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;

/**
 * Takes the commands in flight out of the shards of one consistent cut, and puts them into new shards. Not thread-safe.
 */
public final class Mail {
    private final Map<Integer, Received> received = new HashMap<>();
    private final Map<List<Object>, Long> sequences = new HashMap<>();

    /** Notes what a shard has received. */
    public void note(ShardState<?> shard) {
        received.put(shard.mailbox().shard(), shard.mailbox().received());
    }

    /** Whether an effect is a command that its target has applied, although its sender has not learned that yet. */
    public boolean hasArrived(Object effect) {
        return effect instanceof Envelope<?> envelope
                && Objects.requireNonNull(received.get(envelope.target()))
                        .contains(envelope.sender(), envelope.sequence());
    }

    /** Addresses the next command of a sender, whose id no running shard may have. */
    public Object address(UUID sender, int target, Object command) {
        return new Envelope<>(sender, target, sequences.merge(List.of(sender, target), 1L, Long::sum), command);
    }

    public static boolean isEnvelope(String manifest) {
        return manifest.startsWith(Envelope.class.getName());
    }

    /** The state of a shard that has sent and received nothing. */
    public static ShardState<?> newShard(int number, Object content) {
        return new ShardState<>(Mailbox.empty(number), content);
    }
}
