package io.murmuration.actor;

/**
 * Keeps configurations that name this class working.
 *
 * @deprecated Remove the setting; {@code reference.conf} registers the serializer.
 */
@Deprecated(since = "0.2.0")
final class RecordSerializer extends io.murmuration.actor.format.RecordSerializer {}
