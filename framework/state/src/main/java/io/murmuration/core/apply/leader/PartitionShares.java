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
 * Makes the partition that uses most of a limit pay for it. Beyond the limit lies a reserve, which admits a partition
 * only while it holds less than an eighth of what is left. So each further partition that keeps growing takes a ninth
 * of the rest at most. Only the leader counts, and nothing is stored. Not thread-safe.
 */
@SuppressWarnings("deprecation") // the entity types of machine.spi are deprecated for users only
final class PartitionShares {
    private static final int PARTS = 8;

    /** Where the backlog's reserve ends, in limits. Relayed commands of any partition may use two. */
    private static final double RESERVE_END = 3;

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
     * Whether a partition may emit into the backlog's reserve. What the largest holds beyond the limit does not use the
     * reserve up, because results and sent commands can take it up to the hard ceiling.
     */
    boolean admits(@Nullable String partition) {
        if (partition == null) {
            return false;
        }
        PartitionUse use = effects().useBy(rule);
        QueueSize own = use.of(partition);
        QueueSize largest = use.largest();
        return isSmall(own.count(), left(effects().count(), largest.count(), limit.effects()))
                && isSmall(own.bytes(), left(effects().bytes(), largest.bytes(), limit.bytes()));
    }

    private static double left(long total, long largest, long max) {
        return RESERVE_END * max - total + Math.max(0, largest - max);
    }

    private static boolean isSmall(long own, double left) {
        return (double) own * PARTS < left;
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
        boolean small = isSmall(setAside.of(partition).bytes(), (double) growth.setAsideReserve(state));
        if (small) {
            setAside.add(partition, 1, HeapData.ofItem(partition, command));
        }
        return small;
    }
}
