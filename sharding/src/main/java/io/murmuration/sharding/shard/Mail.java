package io.murmuration.sharding.shard;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.ByteBuffer;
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

    /** The same for the stored fields of an envelope. False if its target was not noted. */
    public boolean hasArrived(JsonNode envelope) throws IOException {
        Received target = received.get(envelope.path("target").asInt());
        ByteBuffer sender = ByteBuffer.wrap(envelope.path("sender").binaryValue());
        return target != null
                && target.contains(
                        new UUID(sender.getLong(), sender.getLong()),
                        envelope.path("sequence").asLong());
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
