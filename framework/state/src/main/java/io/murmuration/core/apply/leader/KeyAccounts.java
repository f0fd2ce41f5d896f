package io.murmuration.core.apply.leader;

import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.PreparedEntry;
import io.murmuration.core.apply.tables.IdempotencyKeys;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.request.KeyedCommand;
import io.murmuration.core.model.request.SourcedCommand;
import io.murmuration.machine.Keys;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.ApplicationErrors;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.Partitions;
import io.murmuration.machine.internal.RefusalCause;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Adds the partition of a command to its idempotency key, because replicas neither decode commands nor share the
 * leader's rule. It also decides which keys a machine refuses. Not thread-safe; on the hot path.
 */
final class KeyAccounts {
    private final AppliedState<?> state;
    private final StateMachine<?> machine;
    private final Partitions rule;

    KeyAccounts(AppliedState<?> state) {
        this.state = state;
        this.machine = state.blueprint().machine();
        this.rule = Partitions.of(machine);
    }

    /** Returns the entry with the account of its new key, or as it is if it needs none. */
    PreparedEntry charged(PreparedEntry next) {
        KeyedCommand keyed = next.keyed();
        if (keyed == null
                || !rule.isDeclared()
                || next.command() == null
                || !state.logsResults()
                || !(next.payload() instanceof Payload.Proposed asked)) {
            return next;
        }
        KeyedCommand.Account account =
                new KeyedCommand.Account(rule.separator(), machine.options().refusesKeys(), entityOf(keyed.command()));
        KeyedCommand charged = new KeyedCommand(keyed.spellings(), keyed.fingerprint(), keyed.command(), account);
        Payload payload = new Payload.Proposed(
                asked.session(),
                asked.sequence(),
                asked.lowest(),
                SourcedCommand.wrap(SourcedCommand.sourceOf(asked.command()), charged.wrapped()));
        Entry entry = new Entry(next.entry().id(), next.entry().timeMillis(), payload);
        return new PreparedEntry(entry, next.time(), payload, next.command(), null, charged, null, null, null);
    }

    /** Even an invalid key usually begins with a partition. */
    private String entityOf(Encoded command) {
        String key;
        try {
            key = Objects.requireNonNull(EntityState.in(machine.initial()))
                    .schema()
                    .commandKey()
                    .apply(state.blueprint().codec().decode(command));
        } catch (Throwable unreadable) {
            ApplicationErrors.rethrowIfFatal(unreadable);
            return ""; // the evaluation reports it
        }
        if (key == null) {
            return "";
        }
        String shortest = rule.ofKey(key) + rule.separator();
        return Keys.isValid(shortest) ? shortest : Keys.isValid(key) ? key : "";
    }

    /**
     * Checks a key for which the keys' half of the limit has no room. A partition may use the reserve until it holds a
     * sixth of what is left of that, so the larger it is, the earlier it is refused. Each of up to 16 partitions can
     * then hold half of an equal share, whatever the others have done before.
     */
    static @Nullable Refusal checkReserve(
            IdempotencyKeys keys, KeyedCommand.Account account, long addedBytes, long bytesMax, long elapsedMillis) {
        long free =
                IdempotencyKeys.withReserve(Math.min(bytesMax, keys.retention().bytes()))
                        - (keys.keyBytes() - keys.expiredBytes() + addedBytes);
        IdempotencyKeys.Share own = keys.shareOf(account);
        if (6 * own.keyBytes() <= free) {
            return null;
        }
        // The caller learns nothing about the keys of other partitions.
        String why = "The command was not applied, because its partition has no room for another idempotency key."
                + " Retry when older keys have expired, or change retainingKeys.";
        ManagedState.Key oldest = own.oldest();
        return new Refusal(
                FailureCause.KEYS_FULL,
                oldest == null
                        ? why
                        : RefusalCause.withDelay(
                                why, keys.retention().millis() - (elapsedMillis - oldest.elapsedMillis())));
    }
}
