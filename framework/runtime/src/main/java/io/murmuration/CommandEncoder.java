package io.murmuration;

import io.murmuration.machine.Command;
import org.jspecify.annotations.Nullable;

/**
 * Encodes commands ahead of {@link GroupClient#ask}, for code that queues or resubmits them. The caller may then reuse
 * a command's arrays and collections, as it may once {@code ask} has returned. Thread-safe.
 */
public interface CommandEncoder {
    /**
     * Encodes a command.
     *
     * @param key its idempotency key, or null
     * @param command a command of the machine
     * @param <R> the type of the reply
     * @return a stand-in for the command and its key. Pass it, without a key, to a replica or {@link RemoteClient} of
     *     the same machine on this node, which does not encode it again
     * @throws IllegalArgumentException if the key is invalid
     * @throws NotAppliedException.Unsupported if the command cannot be encoded
     */
    <R> Command<R> encode(@Nullable String key, Command<R> command);
}
