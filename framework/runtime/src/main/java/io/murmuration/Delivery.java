package io.murmuration;

import java.time.Instant;
import java.util.UUID;

/**
 * Describes one attempt to deliver an effect.
 *
 * @param id identifies the effect. It is the same in every attempt, on every node and after a replay, and no other
 *     effect of any group has it, even after a restore. Pass it to the receiver for deduplication
 * @param key the key under which the fold emitted the effect
 * @param index the log index of the command that emitted it
 * @param time the log time of that command
 * @param attempt counts this leader's attempts, from 1; an earlier leader may have made others
 */
public record Delivery(UUID id, String key, long index, Instant time, int attempt) {}
