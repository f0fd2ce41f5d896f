package io.murmuration.core.apply.leader;

import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.Change;
import io.murmuration.core.apply.ManagedTables.Prepared;
import io.murmuration.core.apply.PreparedEntry;
import io.murmuration.core.apply.tables.EffectBacklog;
import io.murmuration.core.apply.tables.Timers;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.ManagedState;
import io.murmuration.machine.Action;
import io.murmuration.machine.MachineOptions;
import io.murmuration.machine.spi.Relayed;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the backlog has room for the effects of a change. The limit depends on the command's origin, and a
 * partition that holds little passes all but the limit of one key.
 */
final class BacklogCheck {
    private final AppliedState<?> state;
    private final MachineOptions.Backlog declared;
    private final PartitionShares shares;
    private final Predicate<Encoded> isSent;
    private final Supplier<Set<String>> unavailable;

    /** As of the current check. */
    private MachineOptions.Backlog limit;

    private MachineOptions.Backlog wholeLimit;

    /** {@code unavailable} returns the receivers of relayed effects that cannot be reached. */
    BacklogCheck(AppliedState<?> state, SentCommands sent, Supplier<Set<String>> unavailable, PartitionShares shares) {
        this.shares = shares;
        this.unavailable = unavailable;
        this.state = state;
        this.declared = state.blueprint().machine().options().backlog();
        this.limit = declared;
        this.wholeLimit = declared;
        this.isSent = effect -> sent.includes(effect, state.blueprint().codec());
    }

    @Nullable
    Refusal check(PreparedEntry next, Change change) {
        if (change.actions().isEmpty() && !(change.fold().command() instanceof Relayed<?>)) {
            return null;
        }
        limit = shares.limit();
        wholeLimit = shares.wholeLimit();
        if (next.timer() != null) {
            String queue = queueFor(next.timer(), change);
            return queue == null ? null : new Refusal(FailureCause.BACKLOG_FULL, "", "", null, queue);
        }
        String why = next.effect() == null ? whyFullForCommand(change) : whyFullForResult(next.effect(), change);
        boolean ofTotal = why != null && keysHaveRoom(change.actions());
        if (why == null || (ofTotal && shares.admitsEffectsOf(change))) {
            return null;
        }
        String partition = ofTotal ? shares.of(change) : null;
        if (partition != null && next.effect() == null && !(change.fold().command() instanceof Relayed<?>)) {
            why = whyFullFor(partition);
        }
        return new Refusal(
                FailureCause.BACKLOG_FULL,
                next.effect() != null
                        ? "The sent command was not applied, because " + why
                        : "The command was not applied, because it emits an effect and " + why
                                + " Retry later. Replica.explain() on the leader names an effect that is failing.");
    }

    private boolean keysHaveRoom(List<Prepared> actions) {
        return actions.stream()
                .allMatch(each -> !(each.action() instanceof Action.Emit emit) || passes(emit, Set.of()));
    }

    /** A caller learns nothing about the other partitions. */
    private String whyFullFor(String partition) {
        EffectBacklog.QueueSize own = shares.useOf(partition);
        return String.format(
                Locale.ROOT,
                "the backlog is full, and the command's effects would exceed the share of its partition, of which about"
                        + " %,d effects (%,d bytes) await delivery.",
                own.count(),
                own.bytes());
    }

    private @Nullable String whyFullForCommand(Change change) {
        if (!(change.fold().command() instanceof Relayed<?> relayed)) {
            String why = whyFull(change.actions(), this::whyFullForCaller);
            return why != null && passesUnavailableReceivers(change.actions()) ? null : why;
        }
        return whyFull(
                change.actions(), queue -> effects().whyFullForRelayed(queue, limit, declared, relayed.senderFill()));
    }

    /** While a receiver is unavailable, its effects fill the backlog. All others then get half of the limits more. */
    private boolean passesUnavailableReceivers(List<Prepared> actions) {
        Set<String> down = unavailable.get();
        return !down.isEmpty()
                && effects().count() - limit.effects() < limit.effects() / 2
                && effects().bytes() - limit.bytes() < limit.bytes() / 2
                && actions.stream()
                        .allMatch(each -> !(each.action() instanceof Action.Emit emit) || passes(emit, down));
    }

    private boolean passes(Action.Emit emit, Set<String> down) {
        String queue = ManagedState.nameOf(emit.key());
        return effects().roomOf(queue, wholeLimit) > 0
                && state.managed().timers.countIn(queue) == 0
                && !(emit.effect() instanceof Relayed<?> relayed && down.contains(relayed.receiver()));
    }

    /**
     * A handler's result may emit into a full backlog, because refusing it would keep its own effect there. A command
     * that this group has sent to itself meets only the hard ceiling, and only if its fold sends more than the one
     * command that it removes. Otherwise no delivery could lower the backlog. One that adds to a larger partition waits
     * like a command from another shard, or else small senders would fill that partition without a bound.
     */
    private @Nullable String whyFullForResult(ManagedState.Effect effect, Change change) {
        List<Prepared> actions = change.actions();
        boolean twiceFull =
                effects().count() / 2 >= limit.effects() || effects().bytes() / 2 >= limit.bytes();
        if (twiceFull && shares.apply() && isSent.test(effect.value()) && shares.addsToLarger(effect, change)) {
            return "the backlog is full, and its receiver's partition holds more of it than its sender's.";
        }
        String why = whyFull(actions, queue -> effects().whyFullForRelayed(queue, declared, declared, Long.MAX_VALUE));
        return why != null && countSent(actions) > 1 && isSent.test(effect.value()) ? why : null;
    }

    private long countSent(List<Prepared> actions) {
        return actions.stream()
                .filter(each ->
                        each.action() instanceof Action.Emit && isSent.test(Objects.requireNonNull(each.value())))
                .count();
    }

    private static @Nullable String whyFull(List<Prepared> actions, Function<String, @Nullable String> ofQueue) {
        for (Prepared each : actions) {
            String why =
                    each.action() instanceof Action.Emit emit ? ofQueue.apply(ManagedState.nameOf(emit.key())) : null;
            if (why != null) {
                return why;
            }
        }
        return null;
    }

    /** A caller's command must not take the room of parked timers. */
    private @Nullable String whyFullForCaller(String queue) {
        Timers timers = state.managed().timers;
        String why = effects().whyFull(queue, effects().room(limit) == 0 ? limit : wholeLimit);
        if (why != null || timers.parkedCount() == 0) {
            return why;
        }
        if (timers.countIn(queue) > 0) {
            return String.format(
                    Locale.ROOT, "%,d timers wait to emit with the key \"%s\".", timers.countIn(queue), queue);
        }
        int waiting = effects().isNearlyFull(limit)
                ? timers.parkedCount()
                        - timers.awaitingQueues().stream()
                                .mapToInt(timers::countIn)
                                .sum()
                : 0;
        return waiting > 0
                ? String.format(Locale.ROOT, "%,d timers wait for the last tenth of the backlog.", waiting)
                : null;
    }

    /**
     * The name of an effect key for which a timer with this change must be parked, or null if it may fire. Only earlier
     * timers hold it up, so no two wait for each other.
     */
    private @Nullable String queueFor(ManagedState.Timer timer, Change change) {
        Timers timers = state.managed().timers;
        boolean full = effects().room(limit) == 0 && !shares.admitsEffectsOf(change);
        String found = null;
        for (Prepared each : change.actions()) {
            if (each.action() instanceof Action.Emit emit) {
                String queue = ManagedState.nameOf(emit.key());
                boolean waits = full || effects().roomOf(queue, wholeLimit) == 0 || timers.isBehind(timer, queue);
                if (waits && (found == null || new ManagedState.Parked(queue).equals(timer.hold()))) {
                    found = queue;
                }
            }
        }
        return found;
    }

    private EffectBacklog effects() {
        return state.managed().effects;
    }
}
