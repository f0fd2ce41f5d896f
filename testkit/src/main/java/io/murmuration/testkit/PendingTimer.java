package io.murmuration.testkit;

import io.murmuration.machine.Command;
import java.time.Duration;

/**
 * A timer of a {@link StateMachineTestKit} that has not fired.
 *
 * @param key the timer's key
 * @param remaining the time until it is due; zero if it fires as soon as time passes
 * @param command the command that it applies
 */
public record PendingTimer(String key, Duration remaining, Command<?> command) {}
