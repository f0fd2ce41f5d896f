package io.murmuration.testkit;

import io.murmuration.core.apply.LogTime;
import io.murmuration.core.apply.leader.SentCommands;
import io.murmuration.machine.Command;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Something that a test does to a {@link StateMachineTestKit}. */
sealed interface KitInput {
    /** A caller's command, with its idempotency key or null. */
    record Submit(@Nullable String key, Command<?> command) implements KitInput {}

    /** Later submitted commands have this caller, or none. */
    record Caller(@Nullable String name) implements KitInput {}

    /** A command from another shard. */
    record Receive(Command<?> command) implements KitInput {}

    /** Time passes continuously, so each timer fires when it is due. */
    record Pass(LogTime until) implements KitInput {}

    /** The leader's clock jumps, so all timers that become due fire at the new time. */
    record Jump(LogTime to) implements KitInput {}

    /** The next entry gets this index. */
    record Skip(long index) implements KitInput {}

    /** The handler of a key's first effect succeeds, and returns a command or null. */
    record Deliver(String key, @Nullable Command<?> result) implements KitInput {}

    /** The group activates a machine version. */
    record Activate(int version) implements KitInput {}

    /** Makes the group a shard, before any entry. */
    record InGroup(UUID id, SentCommands sent) implements KitInput {}
}
