package io.murmuration.testkit;

import java.util.UUID;

/**
 * An effect of a {@link StateMachineTestKit} that was emitted and is not delivered yet.
 *
 * @param key the effect's key
 * @param id the id that its handler would get, which is the same in every run of the test
 * @param index the log index of the command that emitted it
 * @param value the value that its handler would get
 */
public record PendingEffect(String key, UUID id, long index, Object value) {}
