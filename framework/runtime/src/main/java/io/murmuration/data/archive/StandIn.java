package io.murmuration.data.archive;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import io.murmuration.codec.cbor.Parsers;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.EncodedState;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.EntityState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Takes the place of the application's machine and codec in a replay of logged results, which decodes no value.
 *
 * <p>The head of a snapshot holds the application's initial entity and wrappers. Their bytes are kept as they are. A
 * shard's mailbox is stored in the same value and does change, so its bytes are moved between that value and one that
 * this build can decode. Not thread-safe; each replay needs its own.
 */
public final class StandIn implements Codec {
    private static final String MAILBOX = "mailbox";
    private static final CBORFactory CBOR = Parsers.cbor();

    private final Object initial;
    private final @Nullable Codec shards;
    private @Nullable EncodedState stored;

    /** The entity of the {@link #machine}. */
    public record Unknown() {}

    /** Its command, which no log has. */
    public record Unused(String key) implements Command<Void> {}

    /** For a single group. */
    public StandIn() {
        this(machine(), null);
    }

    /** For a shard of a service of the {@link #machine}, with that shard's machine and codec. */
    public StandIn(StateMachine<?> machine, @Nullable Codec shards) {
        this.initial = EntityState.withoutTable(machine.initial());
        this.shards = shards;
    }

    /** A machine of entities that declares nothing, and has every version. */
    public static StateMachine<Entities<Unknown>> machine() {
        return Entities.startingFrom(new Unknown(), Unused.class, Unused::key)
                .on(Unused.class, (entity, command, meta) -> Applied.of(entity))
                .version(Integer.MAX_VALUE)
                .build();
    }

    @Override
    public Object decodeState(EncodedState encoded) {
        stored = encoded;
        return shards == null
                ? initial
                : shards.decodeState(withMailboxOf(encoded, shards.encodeState(initial, Long.MAX_VALUE)));
    }

    @Override
    public EncodedState encodeState(Object state, long bytesMax) {
        EncodedState last = Objects.requireNonNull(stored);
        return shards == null ? last : withMailboxOf(shards.encodeState(state, bytesMax), last);
    }

    private static EncodedState withMailboxOf(EncodedState source, EncodedState target) {
        byte[] from = source.bytes().joined();
        byte[] to = target.bytes().joined();
        Span moved = mailboxIn(from);
        Span replaced = mailboxIn(to);
        byte[] joined = ByteBuffer.allocate(to.length - replaced.length() + moved.length())
                .put(to, 0, replaced.start())
                .put(from, moved.start(), moved.length())
                .put(to, replaced.end(), to.length - replaced.end())
                .array();
        return new EncodedState(target.serializer(), target.manifest(), Blocks.of(joined));
    }

    private record Span(int start, int end) {
        int length() {
            return end - start;
        }
    }

    /** From the field's name to the end of its value. */
    private static Span mailboxIn(byte[] shardState) {
        try (JsonParser in = CBOR.createParser(shardState)) {
            in.nextToken();
            while (in.nextToken() == JsonToken.FIELD_NAME) {
                int start = (int) in.currentTokenLocation().getByteOffset();
                boolean found = in.currentName().equals(MAILBOX);
                in.nextToken();
                in.skipChildren();
                if (found) {
                    return new Span(start, (int) in.currentLocation().getByteOffset());
                }
            }
        } catch (IOException malformed) {
            throw new CodecException("The state of a shard is malformed.", malformed);
        }
        throw new CodecException("The state is not that of a shard.", null);
    }

    @Override
    public Encoded encode(Object value) {
        throw new CodecException("That needs the application's classes.", null);
    }

    @Override
    public Object decode(Encoded encoded) {
        throw new CodecException("That needs the application's classes.", null);
    }
}
