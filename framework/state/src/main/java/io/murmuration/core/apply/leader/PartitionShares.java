package io.murmuration.core.apply.leader;

import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.Change;
import io.murmuration.core.apply.HeapData;
import io.murmuration.core.apply.HeapQuota;
import io.murmuration.core.apply.ManagedTables.Prepared;
import io.murmuration.core.apply.PreparedEntry;
import io.murmuration.core.apply.rows.RowEffects;
import io.murmuration.core.apply.tables.EffectBacklog;
import io.murmuration.core.apply.tables.EffectBacklog.QueueSize;
import io.murmuration.core.apply.tables.PartitionUse;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.ManagedState;
import io.murmuration.machine.Action;
import io.murmuration.machine.MachineOptions;
import io.murmuration.machine.internal.ApplicationErrors;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.Partitions;
import io.murmuration.machine.internal.RequestOrAnswer;
import io.murmuration.machine.internal.Response;
import io.murmuration.machine.internal.TimerKey;
import io.murmuration.machine.spi.Relayed;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes the partition that uses most of a limit pay for it. Half of the backlog is a reserve, to which a partition is
 * admitted while it is small, however much the others hold. Only the leader counts, and nothing is stored. Not
 * thread-safe.
 */
final class PartitionShares {
    /** A partition may use a reserve while it holds less than this part of what is left. */
    private static final int PARTS = 8;

    /** The part of the backlog's reserve that is open to a partition of any rank. */
    private static final double OPEN_PART = 0.15;

    /** What a partition may hold, however many others there are, until the backlog has reached its limits. */
    private static final QueueSize TINY = new QueueSize(1, 1 << 10);

    /** However little memory is free, the backlog may have this size. */
    private static final long BACKLOG_BYTES_MIN = 256 << 10;

    private final AppliedState<?> state;
    private final Partitions rule;
    private final Supplier<HeapQuota> room;
    private final BiFunction<byte[], ManagedState.Effect, String> payers;

    PartitionShares(AppliedState<?> state, Supplier<HeapQuota> room) {
        this.state = state;
        this.rule = Partitions.of(state.blueprint().machine());
        this.room = room;
        this.payers = payers(rule, state.blueprint().codec());
    }

    /** Finds the partition that a stored effect counts toward, as {@link #admitsEffectsOf} does for a new one. */
    private static BiFunction<byte[], ManagedState.Effect, String> payers(Partitions rule, Codec codec) {
        return (owner, effect) -> {
            String asker = effect.value().manifest().contains(Response.class.getName())
                    ? EffectOwners.senderOf(effect, codec)
                    : null;
            return asker == null ? RowEffects.partitionOf(owner, rule) : rule.ofKey(asker);
        };
    }

    /** The part of the backlog that any partition may fill. Beyond it, only small ones are admitted. */
    MachineOptions.Backlog limit() {
        MachineOptions.Backlog whole = wholeLimit();
        return apply()
                ? new MachineOptions.Backlog(Math.ceilDiv(whole.effects(), 2), Math.ceilDiv(whole.bytes(), 2))
                : whole;
    }

    /**
     * The limits with the reserve, which also decide those of one key. In the heap, the effects of partitions take no
     * more than the node has left, so the largest is refused before the others lose idempotency keys or lack memory.
     * Their bytes count twice, and rounding keeps the limit steady.
     */
    MachineOptions.Backlog wholeLimit() {
        MachineOptions.Backlog declared = state.blueprint().machine().options().backlog();
        if (!apply() || !HeapData.holdsItems(state)) {
            return declared;
        }
        long fitting = Long.highestOneBit(Math.max(BACKLOG_BYTES_MIN, room.get().free() / 2));
        return fitting < declared.bytes() ? new MachineOptions.Backlog(declared.effects(), fitting) : declared;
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
        MachineOptions.Backlog limit = limit();
        if (apply() && (effects().count() > limit.effects() / 2 || effects().bytes() > limit.bytes() / 2)) {
            effects().useBy(payers);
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
        return effects().useBy(payers).of(partition);
    }

    /** Whether a partition may emit the smallest effect into the reserve. */
    boolean admitsAny(@Nullable String partition) {
        return admits(partition, new QueueSize(1, 1));
    }

    private boolean admits(@Nullable String partition, QueueSize added) {
        if (partition == null) {
            return false;
        }
        MachineOptions.Backlog whole = wholeLimit();
        PartitionUse use = effects().useBy(payers);
        QueueSize own = use.of(partition);
        QueueSize next = new QueueSize(own.count() + added.count(), own.bytes() + added.bytes());
        QueueSize levelled = use.totalUpTo(next.count(), next.bytes());
        return fits(whole.effects(), effects().count(), levelled.count(), next.count(), added.count(), TINY.count())
                && fits(whole.bytes(), effects().bytes(), levelled.bytes(), next.bytes(), added.bytes(), TINY.bytes());
    }

    /**
     * The rule of the reserve, for effects or for bytes. The largest partition gets none of it, and that of rank n 1/(2
     * n^1.5). All these parts add up to 81%. How much a larger partition holds does not matter, because results and
     * sent commands can take it to any size. Many partitions that fill the backlog together give each other a low rank,
     * although the reserve is unused, so its first part is open to all that hold little. The rest is for tiny ones.
     *
     * @param levelled the total if no partition held more than {@code next}
     * @param next what the partition holds with what is {@code added}
     */
    private static boolean fits(long limit, long total, long levelled, long next, long added, long tiny) {
        double reserve = limit / 2.0;
        double rank = Math.max(2, (double) (levelled + added) / next);
        return total + added < 0.9 * reserve // The other limit is the one that is reached.
                || PARTS * next <= (1 + OPEN_PART) * reserve - total
                || next <= reserve / (2 * rank * Math.sqrt(rank))
                || (next <= tiny && total + added <= limit);
    }

    /** Whether the partitions that pay for a change's effects may all add them to the reserve. */
    boolean admitsEffectsOf(Change change) {
        return apply() && addedBy(change).entrySet().stream().allMatch(each -> admits(each.getKey(), each.getValue()));
    }

    /** An answer counts toward the partition that has asked, because only its fold can hold the answer up. */
    private Map<@Nullable String, QueueSize> addedBy(Change change) {
        String own = of(change);
        Map<@Nullable String, QueueSize> added = new HashMap<>();
        for (Prepared each : change.actions()) {
            if (each.action() instanceof Action.Emit emit) {
                added.merge(
                        RequestOrAnswer.in(emit.effect()) instanceof Response<?, ?> answer
                                ? rule.ofKey(answer.sender())
                                : own,
                        new QueueSize(1, EffectBacklog.bytesOf(emit.key(), Objects.requireNonNull(each.value()))),
                        (sum, one) -> new QueueSize(sum.count() + 1, sum.bytes() + one.bytes()));
            }
        }
        return added;
    }

    /**
     * Whether a command that is sent within the group adds to a partition that holds more than its sender's. The
     * fullest partition can always deliver, so no cycle of partitions waits for ever if only such commands are held.
     */
    boolean addsToLarger(ManagedState.Effect sent, Change change) {
        String receiver = of(change);
        if (receiver == null || !addedBy(change).containsKey(receiver)) {
            return false;
        }
        String sender = payers.apply(effects().ownerOfFirst(ManagedState.nameOf(sent.key())), sent);
        MachineOptions.Backlog limit = limit();
        return fillOf(useOf(receiver), limit) > fillOf(useOf(sender), limit);
    }

    private static double fillOf(QueueSize use, MachineOptions.Backlog limit) {
        return Math.max((double) use.count() / limit.effects(), (double) use.bytes() / limit.bytes());
    }

    /** Whether there is room to set an entry's command aside. Counts the command if it takes the reserve. */
    boolean setsAside(PreparedEntry next, GrowthCheck growth) {
        if (growth.maySetAside(state)) {
            state.managed().setAsideInReserve.clear();
            return true;
        }
        String partition = of(next);
        if (partition == null) {
            return false;
        }
        PartitionUse used = state.managed().setAsideInReserve;
        long taken = used.totalUpTo(Integer.MAX_VALUE, Long.MAX_VALUE).bytes();
        boolean fits = (double) used.of(partition).bytes() * PARTS < growth.setAsideReserve(state, taken);
        if (fits) {
            used.add(partition, 1, HeapData.ofItem(partition, commandOf(next)));
        }
        return fits;
    }

    private @Nullable String of(PreparedEntry next) {
        Encoded command = commandOf(next);
        return command == null ? null : next.timer() == null ? of(command) : of(next.timer());
    }

    private static @Nullable Encoded commandOf(PreparedEntry next) {
        return next.timer() == null ? next.command() : next.timer().command();
    }
}
