package io.murmuration.persistence.snapshot;

/**
 * An object as Pekko serialization encodes it.
 *
 * @param manifest the serializer's manifest
 */
@SuppressWarnings("ArrayRecordComponent") // Handed over, never compared; a copy per event would cost.
public record StoredObject(int serializerId, String manifest, byte[] bytes) {}
