package io.murmuration.actor;

/**
 * Keeps configurations that name this class working.
 *
 * @deprecated Remove the setting; {@code reference.conf} registers the serializer.
 */
@Deprecated
final class BlocksSerializer extends io.murmuration.actor.format.BlocksSerializer {}
