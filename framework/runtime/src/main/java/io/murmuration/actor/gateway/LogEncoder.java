package io.murmuration.actor.gateway;

import io.murmuration.CommandEncoder;
import io.murmuration.NotAppliedException;
import io.murmuration.codec.cbor.SealedTypes;
import io.murmuration.core.apply.entities.RowCodec;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.request.KeyedCommand;
import io.murmuration.machine.Command;
import io.murmuration.machine.internal.CombinedKeys;
import io.murmuration.machine.internal.ValueCodec;
import org.jspecify.annotations.Nullable;

/** Encodes commands for the log. Thread-safe. */
public final class LogEncoder implements CommandEncoder, ValueCodec.Source {
    private final Codec codec;

    /** A command that shares nothing with the caller's object. {@code keyed} is null without an idempotency key. */
    record Prepared<R>(
            Codec codec,
            Class<?> type,
            Encoded encoded,
            @Nullable KeyedCommand keyed) implements Command<R> {}

    public LogEncoder(Codec codec) {
        this.codec = codec;
    }

    @Override
    public ValueCodec values() {
        return new RowCodec(codec);
    }

    @Override
    public <R> Command<R> encode(@Nullable String key, Command<R> command) {
        if (key != null) {
            CombinedKeys.requireValid(key);
        }
        return prepare(key, command);
    }

    @SuppressWarnings("ReferenceEquality") // each machine and node has its own codec
    <R> Prepared<R> prepare(@Nullable String key, Command<R> command) {
        if (command instanceof Prepared<R> prepared) {
            RequestSubmitter.require(prepared.codec() == codec, "The command was encoded for another machine or node.");
            RequestSubmitter.require(key == null, "The command is already encoded; pass its key to the encoder.");
            return prepared;
        }
        Class<?> type = SealedTypes.classOf(command);
        Encoded encoded;
        try {
            encoded = codec.encodeForLog(command);
        } catch (Codec.CodecException unencodable) {
            throw new NotAppliedException.Unsupported(
                    "Command " + RequestSubmitter.name(type) + " cannot be logged: " + unencodable.getMessage());
        }
        if (key == null) {
            return new Prepared<>(codec, type, encoded, null);
        }
        try {
            long fingerprint = codec.fingerprint(command, encoded);
            return new Prepared<>(
                    codec, type, encoded, new KeyedCommand(CombinedKeys.spellingsOf(key), fingerprint, encoded));
        } catch (Codec.CodecException unencodable) {
            throw new NotAppliedException.Unsupported(unencodable.getMessage() + ".");
        }
    }
}
