package io.murmuration.core.apply;

import io.murmuration.core.apply.result.ResultReader;
import io.murmuration.core.apply.tables.IdempotencyKeys;
import io.murmuration.core.apply.tables.Timers;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.request.KeyedCommand;
import io.murmuration.core.model.request.SourcedCommand;
import io.murmuration.core.model.request.SystemCommand;
import io.murmuration.machine.internal.Request;
import io.murmuration.machine.internal.RequestOrAnswer;
import io.murmuration.machine.spi.Relayed;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The next entry, with what it refers to in the state.
 *
 * @param payload the entry's payload, without any decision of the leader around it
 * @param command the command to evaluate; null if there is none, it is a duplicate, or the leader has refused it
 * @param answered the outcome that a caller's session already has for it
 * @param keyed a caller's command, if it has an idempotency key
 * @param usedKey the latest use of that key
 * @param timer the timer that it fires
 * @param effect the effect that it completes
 */
public record PreparedEntry(
        Entry entry,
        LogTime time,
        Payload payload,
        @Nullable Encoded command,
        ClientRpc.@Nullable Outcome answered,
        @Nullable KeyedCommand keyed,
        ManagedState.@Nullable Key usedKey,
        ManagedState.@Nullable Timer timer,
        ManagedState.@Nullable Effect effect) {

    /** Moves a state's sessions and keys to the entry's time, and looks the entry up. It may be repeated. */
    public static PreparedEntry of(Entry entry, AppliedState<?> state) {
        LogTime now = state.time().at(entry.timeMillis());
        state.begin(entry.index(), now);
        Payload payload = entry.payload().unevaluated();
        boolean admitted = false;
        if (payload instanceof Payload.Aborted aborted) {
            payload = aborted.original();
        } else if (payload instanceof Payload.Held held) {
            payload = held.original();
        } else {
            admitted = true;
        }
        ManagedTables managed = state.managed();
        if (payload instanceof Payload.Proposed proposed) {
            Encoded asked = SourcedCommand.unwrap(proposed.command());
            ClientRpc.Outcome answered = state.sessions().answered(proposed);
            KeyedCommand keyed = answered == null ? KeyedCommand.of(asked) : null;
            ManagedState.Key used = keyed == null ? null : latestUse(keyed, entry, managed.keys);
            boolean folds = admitted && answered == null && used == null && SystemCommand.of(asked) == null;
            Encoded command = keyed == null ? asked : keyed.command();
            return new PreparedEntry(entry, now, payload, folds ? command : null, answered, keyed, used, null, null);
        }
        if (payload instanceof Payload.EffectCompleted completed) {
            ManagedState.Effect first = managed.effects.first(completed.key());
            ManagedState.Effect effect = first == null || !first.id().equals(completed.id()) ? null : first;
            Encoded result = admitted && effect != null ? completed.result() : null;
            return new PreparedEntry(entry, now, payload, result, null, null, null, null, effect);
        }
        ManagedState.Timer timer = timerOf(payload, now, managed);
        Encoded command = admitted && timer != null ? timer.command() : null;
        return new PreparedEntry(entry, now, payload, command, null, null, null, timer, null);
    }

    /** All members have the same rows of keys before an entry, so the lookup of its leader holds for them too. */
    private static ManagedState.@Nullable Key latestUse(KeyedCommand keyed, Entry entry, IdempotencyKeys keys) {
        if (entry.payload() instanceof Payload.Evaluated logged && ResultReader.hasNewKey(logged.result())) {
            keys.assumeAbsent(keyed.spellings());
            return null;
        }
        return keys.firstOf(keyed.spellings());
    }

    private static ManagedState.@Nullable Timer timerOf(Payload payload, LogTime now, ManagedTables managed) {
        Timers timers = managed.timers;
        ManagedState.Timer timer;
        if (!(payload instanceof Payload.Resume resume)) {
            timer = payload instanceof Payload.Tick ? timers.first() : null;
        } else if (resume.isOnClock()) {
            return managed.dueOnClock(now.clockMillis());
        } else {
            return timers.firstIn(resume.queue());
        }
        return timer == null || timer.dueInMillis(now.elapsedMillis(), now.clockMillis()) > 0 ? null : timer;
    }

    public long index() {
        return entry.index();
    }

    /** Whether its decoded command is a timer, an effect's result, a sent command or an answer. */
    boolean isUnattended(Object decoded) {
        Object own = decoded instanceof Relayed<?> relayed ? relayed.command() : decoded;
        if (command == null
                || (own instanceof RequestOrAnswer.Traced traced ? traced.command() : own) instanceof Request<?>) {
            return false;
        }
        // The test kit delivers a command from another shard without its envelope.
        return !(payload instanceof Payload.Proposed proposed)
                || decoded instanceof Relayed<?>
                || SourcedCommand.hasDependency(proposed.command());
    }

    Optional<String> caller() {
        return payload instanceof Payload.Proposed proposed
                ? SourcedCommand.callerOf(proposed.command())
                : Optional.empty();
    }

    Reply.@Nullable Aborted aborted() {
        return entry.payload() instanceof Payload.Aborted decision ? decision.reply() : null;
    }

    ManagedState.@Nullable Hold hold() {
        return entry.payload() instanceof Payload.Held decision ? decision.hold() : null;
    }
}
