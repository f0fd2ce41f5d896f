package io.murmuration.persistence.journal;

/**
 * An encoded event in two parts, so that the serializer's array need not be copied after the head.
 *
 * @param head the event's metadata, encoded by the plugin
 */
@SuppressWarnings("ArrayRecordComponent") // Handed over, never compared; a copy per event would cost.
public record EventBytes(byte[] head, byte[] payload) {

    int size() {
        return head.length + payload.length;
    }
}
