package io.murmuration.core.apply.leader;

import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.Change;
import io.murmuration.core.apply.HeapData;
import io.murmuration.core.apply.PreparedEntry;
import io.murmuration.core.apply.rows.RowEffects;
import io.murmuration.core.apply.tables.EffectBacklog.QueueSize;
import io.murmuration.core.apply.tables.PartitionUse;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.ManagedState;
import io.murmuration.machine.MachineOptions;
import io.murmuration.machine.internal.ApplicationErrors;
import io.murmuration.machine.internal.Partitions;
import io.murmuration.machine.internal.TimerKey;
import io.murmuration.machine.spi.EntityState;
import io.murmuration.machine.spi.Relayed;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Makes the partition that uses most of a limit pay for it. Beyond the limit, a partition is admitted while it is
 * small, however far the others have exceeded it. Only the leader counts, and nothing is stored. Not thread-safe.
 */
@SuppressWarnings("deprecation") // the entity types of machine.spi are deprecated for users only
final class PartitionShares {
    /** A partition may set work aside in the reserve while it holds less than this part of what is left. */
    private static final int PARTS = 8;

    private final AppliedState<?> state;
    private final Partitions rule;
    private final MachineOptions.Backlog limit;

    PartitionShares(AppliedState<?> state) {
        this.state = state;
        this.rule = Partitions.of(state.blueprint().machine());
        this.limit = state.blueprint().machine().options().backlog();
    }

    /** Only an effect that is stored as a row knows its entity. */
    boolean apply() {
        return rule.isDeclared() && state.managed().areRows();
    }

    private RowEffects effects() {
        return (RowEffects) state.managed().effects;
    }

    /** Counts a part of the backlog ahead of need, for the dry runs to inherit. */
    void prepare() {
        if (apply() && (effects().count() > limit.effects() / 2 || effects().bytes() > limit.bytes() / 2)) {
            effects().useBy(rule);
        }
    }

    /** The partition of a folded command; null if it has none, or shares do not apply. */
    @Nullable
    String of(Change change) {
        return apply() ? ofCommand(change.fold().command()) : null;
    }

    /** Likewise for a command that may be unreadable. */
    @Nullable
    String of(Encoded command) {
        try {
            return apply() ? ofCommand(state.blueprint().codec().decode(command)) : null;
        } catch (Throwable unreadable) {
            ApplicationErrors.rethrowIfFatal(unreadable);
            return null;
        }
    }

    /** Likewise for a timer. */
    @Nullable
    String of(ManagedState.Timer timer) {
        TimerKey key = apply() ? TimerKey.of(timer.key()) : null;
        return key == null ? of(timer.command()) : rule.ofKey(key.entity());
    }

    private @Nullable String ofCommand(Object command) {
        Object own = command instanceof Relayed<?> relayed ? Objects.requireNonNull(relayed.command()) : command;
        String key = Objects.requireNonNull(
                        EntityState.in(state.blueprint().machine().initial()))
                .schema()
                .keyOf(own);
        return key == null ? null : rule.ofKey(key);
    }

    QueueSize useOf(String partition) {
        return effects().useBy(rule).of(partition);
    }

    /**
     * Whether a partition may emit into a full backlog: half of the limit would suffice if no partition held more than
     * this one. So each of n partitions may hold 1/2n of the limit, and the total grows only with the logarithm of n.
     * What a larger one holds does not matter, because one fold, results and sent commands can take it to any size.
     */
    boolean admits(@Nullable String partition) {
        if (partition == null) {
            return false;
        }
        PartitionUse use = effects().useBy(rule);
        QueueSize own = use.of(partition);
        QueueSize levelled = use.totalUpTo(own.count() + 1, own.bytes() + 1);
        return levelled.count() <= limit.effects() - limit.effects() / 2 && levelled.bytes() <= limit.bytes() / 2;
    }

    /** Whether an entry's command may be set aside. It is counted if that takes the reserve. */
    boolean setsAside(PreparedEntry next, GrowthCheck growth) {
        PartitionUse setAside = state.managed().setAsideInReserve;
        if (growth.maySetAside(state)) {
            setAside.clear();
            return true;
        }
        Encoded command = next.timer() == null ? next.command() : next.timer().command();
        if (command == null) {
            return false;
        }
        String partition = next.timer() == null ? of(command) : of(next.timer());
        if (partition == null) {
            return false;
        }
        boolean small = (double) setAside.of(partition).bytes() * PARTS < growth.setAsideReserve(state);
        if (small) {
            setAside.add(partition, 1, HeapData.ofItem(partition, command));
        }
        return small;
    }
}
