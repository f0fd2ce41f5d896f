package io.murmuration.core.apply.rows;

import io.murmuration.core.apply.tables.EffectBacklog;
import io.murmuration.core.apply.tables.HeapEffects;
import io.murmuration.core.apply.tables.PartitionUse;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.ManagedState.Effect;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.RowCounters;
import io.murmuration.machine.MachineOptions;
import io.murmuration.machine.internal.CellKeys;
import io.murmuration.machine.internal.Partitions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Keeps effects as rows, in the order in which they were emitted. */
public final class RowEffects extends EffectBacklog {
    private static final int SLICE_ROWS = 1_024;
    private static final int SLICE_BYTES = 1 << 20;

    private final ManagedRows rows;
    private long sequence;

    /** No effect is before this key, so a scan from here does not step over those that were delivered. */
    private byte[] beforeOldest = RowKind.EFFECT.key();

    /** The keys that have reached their share of {@link #trackedLimit}, of which there can only be a few. */
    private final Set<String> full = new TreeSet<>();

    private MachineOptions.@Nullable Backlog trackedLimit;

    /** Not replicated, and null unless a leader has asked for it. It covers the effects up to {@link #counted}. */
    private @Nullable PartitionUse use;

    private BiFunction<byte[], Effect, String> payers = (owner, effect) -> "";
    private long counted;

    private record Queue(Row row, QueueSize size, long first) {
        static Queue of(Row row) {
            RowInput in = new RowInput(row.value());
            return new Queue(row, new QueueSize((int) in.number(), in.number()), in.number());
        }
    }

    public RowEffects(ManagedRows rows, RowCounters.OfEffects counters) {
        super(counters.count(), counters.bytes());
        this.rows = rows;
        this.sequence = counters.sequence();
    }

    public RowCounters.OfEffects counters() {
        return new RowCounters.OfEffects(sequence, count(), bytes());
    }

    private @Nullable Queue queue(String name) {
        Row row = count() == 0 ? null : rows.get(RowKind.EFFECT_QUEUE.named(name));
        return row == null || row.isDeleted() ? null : Queue.of(row);
    }

    private Row rowOf(long number) {
        return rows.get(RowKind.EFFECT.key(number));
    }

    private static long sequenceOf(Row row) {
        return RowKind.numberIn(row.key(), 1);
    }

    @Override
    public void add(Effect effect) {
        String name = ManagedState.nameOf(effect.key());
        Queue queue = queue(name);
        long own = sequence++;
        rows.insert(RowKind.EFFECT.key(own), RowFormat.ofEffect(rows.effectOwner(), effect));
        charge(own, rows.effectOwner(), effect, 1);
        if (queue == null) {
            Row none = new Row(RowKind.EFFECT_QUEUE.named(name), Row.DELETED);
            update(name, new Queue(none, new QueueSize(0, 0), own), effect, 1, own);
            report(name);
        } else {
            rows.insert(RowKind.QUEUED.inQueue(name, own), ManagedRows.PRESENT);
            update(name, queue, effect, 1, queue.first());
        }
    }

    @Override
    public void remove(String name, Effect effect) {
        Queue queue = Objects.requireNonNull(queue(name));
        Row first = rowOf(queue.first());
        if (!RowFormat.effect(first.value()).id().equals(effect.id())) {
            Row later = Objects.requireNonNull(search(effect.id()));
            charge(later, effect, -1);
            rows.delete(later);
            rows.delete(new Row(RowKind.QUEUED.inQueue(name, sequenceOf(later)), ManagedRows.PRESENT));
            update(name, queue, effect, -1, queue.first());
            return;
        }
        charge(first, effect, -1);
        rows.delete(first);
        Row next = first;
        if (queue.size().count() > 1) {
            next = rows.next(RowKind.QUEUED.inQueue(name), RowKind.QUEUED.inQueue(name, queue.first()));
            rows.delete(next);
        }
        update(name, queue, effect, -1, sequenceOf(next));
        report(name);
    }

    private void charge(Row row, Effect effect, int sign) {
        if (use != null) {
            charge(sequenceOf(row), RowFormat.owner(row.value()), effect, sign);
        }
    }

    private void charge(long number, byte[] owner, Effect effect, int sign) {
        if (use != null && number <= counted) {
            use.add(payers.apply(owner, effect), sign, bytesOf(effect));
        }
    }

    /** The partition of an effect's owner. It is empty if that is unknown. */
    public static String partitionOf(byte[] owner, Partitions rule) {
        return owner.length == 0 ? "" : rule.ofKey(CellKeys.namesOf(owner).get(1));
    }

    /**
     * What each partition holds, given that of an effect's owner and the effect. No call reads more than a slice of the
     * backlog, oldest first, so the first results may be too low.
     */
    public PartitionUse useBy(BiFunction<byte[], Effect, String> partitionOf) {
        if (use == null) {
            use = new PartitionUse();
            payers = partitionOf;
            counted = -1;
        }
        PartitionUse result = use;
        if (counted != Long.MAX_VALUE) {
            long[] left = {SLICE_ROWS, SLICE_BYTES};
            Row stop =
                    rows.scan(RowKind.EFFECT.key(), counted < 0 ? beforeOldest : RowKind.EFFECT.key(counted), row -> {
                        counted = sequenceOf(row);
                        charge(row, RowFormat.effect(row.value()), 1);
                        left[1] -= row.value().length;
                        return --left[0] > 0 && left[1] > 0;
                    });
            counted = stop == null ? Long.MAX_VALUE : counted;
        }
        return result;
    }

    /** Continues the count of a backlog that has the same effects. */
    public void inheritUse(RowEffects original) {
        use = original.use == null ? null : original.use.copy();
        payers = original.payers;
        counted = original.counted;
    }

    /** Stops counting by partition. */
    public void forgetUse() {
        use = null;
    }

    /** The sequence number of the first effect of a key, which must have one. */
    public long sequenceOfFirst(String name) {
        return Objects.requireNonNull(queue(name)).first();
    }

    /** Visits the sequence numbers and owners of a key's effects that follow a number, until it is told to stop. */
    public void scanQueue(String name, long after, BiPredicate<Long, byte[]> continues) {
        Queue queue = queue(name);
        if (queue == null || (queue.first() > after && !continues.test(queue.first(), ownerOfFirst(name)))) {
            return;
        }
        if (queue.size().count() > 1) {
            rows.scan(
                    RowKind.QUEUED.inQueue(name),
                    RowKind.QUEUED.inQueue(name, Math.max(after, queue.first())),
                    row -> continues.test(
                            sequenceOf(row),
                            RowFormat.owner(rowOf(sequenceOf(row)).value())));
        }
    }

    private void update(String name, Queue queue, Effect effect, int sign, long first) {
        QueueSize size = new QueueSize(queue.size().count() + sign, queue.size().bytes() + account(effect, sign));
        if (size.count() == 0) {
            rows.delete(queue.row());
        } else {
            rows.replace(
                    queue.row(),
                    new RowOutput()
                            .number(size.count())
                            .number(size.bytes())
                            .number(first)
                            .finish());
        }
        track(name, size);
        if (count() == 0) {
            beforeOldest = RowKind.EFFECT.key(sequence - 1);
        }
    }

    private void track(String name, QueueSize size) {
        if (trackedLimit != null && size.count() > 0 && roomIn(size, trackedLimit) == 0) {
            full.add(name);
        } else {
            full.remove(name);
        }
    }

    @Override
    public @Nullable Effect first(String name) {
        Queue queue = queue(name);
        return queue == null ? null : RowFormat.effect(rowOf(queue.first()).value());
    }

    /** The cell of the entity that has emitted the first effect of a key, which must have one. Empty if unknown. */
    public byte[] ownerOfFirst(String name) {
        return RowFormat.owner(
                rowOf(Objects.requireNonNull(queue(name)).first()).value());
    }

    /** The same for any pending effect. It searches the backlog unless the effect is the first of its key. */
    public byte[] ownerOf(Effect effect) {
        Row first = rowOf(sequenceOfFirst(ManagedState.nameOf(effect.key())));
        boolean isFirst = RowFormat.effect(first.value()).id().equals(effect.id());
        return RowFormat.owner((isFirst ? first : Objects.requireNonNull(search(effect.id()))).value());
    }

    /** The same for the effect with a sequence number. */
    public byte[] ownerAt(long number) {
        return RowFormat.owner(rowOf(number).value());
    }

    @Override
    public @Nullable Effect oldest() {
        if (count() == 0) {
            return null;
        }
        Row row = rows.next(RowKind.EFFECT.key(), beforeOldest);
        beforeOldest = sequenceOf(row) == 0 ? beforeOldest : RowKind.EFFECT.key(sequenceOf(row) - 1);
        return RowFormat.effect(row.value());
    }

    @Override
    protected @Nullable Effect withId(UUID id) {
        Row row = search(id);
        return row == null ? null : RowFormat.effect(row.value());
    }

    private @Nullable Row search(UUID id) {
        return rows.scan(
                RowKind.EFFECT.key(),
                beforeOldest,
                row -> !RowFormat.effect(row.value()).id().equals(id));
    }

    @Override
    public List<String> keysAfter(String after) {
        return count() == 0 ? List.of() : rows.namesAfter(RowKind.EFFECT_QUEUE, after);
    }

    @Override
    protected @Nullable QueueSize sizeOf(String name) {
        Queue queue = queue(name);
        return queue == null ? null : queue.size();
    }

    /** Visits every key only once, and not before one could be full. */
    @Override
    protected Collection<String> possiblyFull(MachineOptions.Backlog limit) {
        if (!limit.equals(trackedLimit) && roomIn(new QueueSize(count(), bytes()), limit) == 0) {
            trackedLimit = limit;
            rows.scan(RowKind.EFFECT_QUEUE.key(), RowKind.EFFECT_QUEUE.key(), row -> {
                track(RowKind.nameIn(row.key()), Queue.of(row).size());
                return true;
            });
        }
        return full;
    }

    @Override
    public List<Effect> copy() {
        List<Effect> all = new ArrayList<>();
        rows.scan(RowKind.EFFECT.key(), RowKind.EFFECT.key(), row -> all.add(RowFormat.effect(row.value())));
        return new HeapEffects(all).copy();
    }

    /** Returns the effects that were emitted after one, or with a negative sequence the oldest. */
    public RowPage<Effect> page(long afterSequence, int limit) {
        List<RowPage.Item<Effect>> items = new ArrayList<>();
        Map<String, Integer> ahead = new HashMap<>();
        long[] bytes = {0};
        Row next = rows.scan(
                RowKind.EFFECT.key(), afterSequence < 0 ? beforeOldest : RowKind.EFFECT.key(afterSequence), row -> {
                    if (items.size() == limit || bytes[0] >= RowPage.BYTES_MAX) {
                        return false;
                    }
                    bytes[0] += row.value().length;
                    Effect effect = RowFormat.effect(row.value());
                    int earlier = ahead.compute(
                            ManagedState.nameOf(effect.key()),
                            (name, known) -> known == null ? countBefore(name, sequenceOf(row)) : known + 1);
                    return items.add(new RowPage.Item<>(effect, sequenceOf(row), earlier));
                });
        return new RowPage<>(count(), items, next != null);
    }

    private int countBefore(String name, long own) {
        long first = Objects.requireNonNull(queue(name)).first();
        int[] count = {0};
        if (first != own) {
            rows.scan(RowKind.QUEUED.inQueue(name), RowKind.QUEUED.inQueue(name, first), row -> {
                count[0]++;
                return sequenceOf(row) < own;
            });
        }
        return count[0];
    }

    /**
     * Visits the effects that an entity has emitted. Returns whether it has stopped early, as it does after many
     * others.
     */
    public boolean scanOwnedBy(byte[] entity, int othersMax, Predicate<Effect> continues) {
        int[] left = {othersMax};
        return rows.scan(
                        RowKind.EFFECT.key(),
                        beforeOldest,
                        row -> Arrays.equals(RowFormat.owner(row.value()), entity)
                                ? continues.test(RowFormat.effect(row.value()))
                                : left[0]-- > 0)
                != null;
    }
}
