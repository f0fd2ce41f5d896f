package io.murmuration.persistence;

/**
 * An object as Pekko serialization encodes it.
 *
 * @param serializerId the serializer's id
 * @param manifest the serializer's manifest
 * @param bytes the encoded object
 */
@SuppressWarnings("ArrayRecordComponent") // Handed over, never compared; a copy per event would cost.
record StoredObject(int serializerId, String manifest, byte[] bytes) {}
