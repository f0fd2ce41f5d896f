package io.murmuration.chaos;

import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * Converts a workload's values to single words, for the lines between the runner and its nodes. Commands are encoded.
 * Replies and states are reduced to a digest, which is equal for equal values in every JVM. Thread-safe.
 */
record Values(Codec codec) {
    static final String REJECTED = "rejected";
    private static final int SHOWN_MAX = 100;

    /** Creates a workload, in the runner or in a node. */
    static ChaosWorkload instantiate(Class<? extends ChaosWorkload> type) {
        try {
            var constructor = type.getDeclaredConstructor();
            constructor.setAccessible(true);
            return constructor.newInstance();
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(
                    "The workload " + type.getName() + " cannot be created ("
                            + (e.getCause() == null ? e : e.getCause())
                            + "). It must be a top-level or static class with a constructor without parameters.",
                    e);
        }
    }

    String encode(Command<?> command) {
        Encoded encoded = codec.encode(command);
        Base64.Encoder base64 = Base64.getEncoder();
        return encoded.serializer() + ":"
                + base64.encodeToString(encoded.manifest().getBytes(StandardCharsets.UTF_8)) + ":"
                + base64.encodeToString(encoded.bytes());
    }

    Command<?> decode(String word) {
        String[] parts = word.split(":", -1);
        Base64.Decoder base64 = Base64.getDecoder();
        String manifest = new String(base64.decode(parts[1]), StandardCharsets.UTF_8);
        return (Command<?>) codec.decode(new Encoded(Integer.parseInt(parts[0]), manifest, base64.decode(parts[2])));
    }

    /** The digest of a command or a reply. */
    String digest(@Nullable Object value) {
        try {
            if (value == null) {
                return "void";
            }
            // Of a copy, because a fold and its caller hold a list in different classes.
            Encoded encoded = codec.encode(value);
            return Long.toHexString(codec.fingerprint(codec.decode(encoded), encoded));
        } catch (Codec.CodecException e) {
            return "unencodable";
        }
    }

    String digestOfResult(Applied<?, ?> result) {
        return result.reason() != null ? REJECTED : digest(result.reply());
    }

    /** A read can only count the entities of a table, so the replies to commands have to show the rest. */
    String digestOfState(Object state) {
        if (state instanceof Entities<?> entities) {
            return Long.toHexString(entities.size());
        }
        return HexFormat.of().formatHex(codec.hashState(state, () -> false), 0, Long.BYTES);
    }

    /** The start of a value's text, for counter-examples. */
    static String shown(@Nullable Object value) {
        String text = String.valueOf(value);
        return text.length() <= SHOWN_MAX ? text : text.substring(0, SHOWN_MAX) + "...";
    }
}
