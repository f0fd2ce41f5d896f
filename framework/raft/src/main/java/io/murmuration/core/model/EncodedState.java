package io.murmuration.core.model;

import java.util.Objects;

/**
 * An application state in the encoded form in which it is stored and sent. Unlike {@link Encoded}, it is not limited to
 * one array.
 *
 * @param serializer the identifier of the Pekko serializer that produced the bytes
 * @param manifest the type hint that the serializer needs to decode them
 * @param bytes the encoded state
 */
public record EncodedState(int serializer, String manifest, Blocks bytes) {
    /** Rejects null components. */
    public EncodedState {
        Objects.requireNonNull(manifest);
        Objects.requireNonNull(bytes);
    }
}
