package io.murmuration.testkit.sim.model;

import io.murmuration.core.apply.entities.LengthDigest;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.CellKeys;
import io.murmuration.machine.internal.Cells;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.IndexStates;
import io.murmuration.machine.internal.Kinds;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Copies and compares the states of replicas, whose releases may declare different tables and indices. */
public final class States {
    /** The bytes that precede the id of an index in the keys of its entries and its mark. */
    private static final int SPACE_BYTES = 3;

    private States() {}

    /** The cells of a state of entities. */
    public static Cells cells(Object state) {
        return (Cells) entities(state).table();
    }

    /** The declarations of the release to which a state of entities belongs. */
    public static Kinds kinds(Object state) {
        return Kinds.of(entities(state).schema());
    }

    public static Object with(Object state, Cells cells) {
        return EntityState.rewrapped(state, entities(state).with(cells));
    }

    private static EntityState<?> entities(Object state) {
        return Objects.requireNonNull(EntityState.in(state));
    }

    /** Copies a state of entities into plain objects, including the cells that its release does not declare. */
    public static Object detached(Object state) {
        Object plain = EntityState.detached(state);
        Cells[] copy = {cells(plain)};
        if (kinds(state).arePlain()) {
            cells(state).scan(CellKeys.endOfKind(""), CellKeys.end(), false, cell -> {
                copy[0] = copy[0].with(copy[0].cell(cell.key()), cell.value(), 1);
                return true;
            });
        }
        return with(plain, copy[0]);
    }

    /** Whether two states are equal, except for the entries of {@link SimGroup#optionalIndices}. */
    public static boolean areSame(Object one, Object other, SimGroup group) {
        if (!group.hasEntities() || kinds(one).arePlain()) {
            return one.equals(other);
        }
        if (!EntityState.rewrapped(one, "").equals(EntityState.rewrapped(other, ""))) {
            return false;
        }
        if (contents(one, any -> true).equals(contents(other, any -> true))) {
            return true;
        }
        Set<String> optional = group.optionalIndices();
        Predicate<byte[]> shared = key -> isShared(key, optional);
        return contents(one, shared).equals(contents(other, shared));
    }

    /** Whether a cell is the same on all replicas. */
    public static boolean isShared(byte[] key, Set<String> optionalIndices) {
        return !IndexStates.isLocal(key) || !optionalIndices.contains(indexOf(key));
    }

    /** Makes plain cells equal to others, with as few writes as possible. */
    @SuppressWarnings("ReferenceEquality") // another object stands for a change
    public static Cells updated(Cells plain, Cells wanted) {
        Deque<Cells.Cell> old = new ArrayDeque<>();
        plain.scan(new byte[0], CellKeys.end(), false, old::add);
        Cells[] next = {plain};
        wanted.scan(new byte[0], CellKeys.end(), false, cell -> {
            while (!old.isEmpty() && Arrays.compareUnsigned(old.element().key(), cell.key()) < 0) {
                next[0] = next[0].with(old.remove(), null, 1);
            }
            boolean known = !old.isEmpty() && Arrays.equals(old.element().key(), cell.key());
            Object value = cell.value();
            Object was = known ? old.remove().value() : null;
            // An equal copy would not show that a fold modifies the stored object.
            if (was != value && !(value instanceof String && value.equals(was))) {
                next[0] = next[0].with(plain.cell(cell.key()), value, 1);
            }
            return true;
        });
        old.forEach(cell -> next[0] = next[0].with(cell, null, 1));
        return next[0];
    }

    /** The keys and values of some cells, in order, without the digest in which replicas may differ. */
    public static List<Object> contents(Object state, Predicate<byte[]> keys) {
        List<Object> all = new ArrayList<>();
        cells(state)
                .scan(
                        new byte[0],
                        CellKeys.end(),
                        false,
                        cell -> LengthDigest.isKey(cell.key())
                                || !keys.test(cell.key())
                                || all.add(List.of(ByteBuffer.wrap(cell.key()), cell.value())));
        return all;
    }

    /** The id of the index that has an entry or a mark. */
    public static String indexOf(byte[] key) {
        String text = new String(key, StandardCharsets.ISO_8859_1);
        return text.substring(SPACE_BYTES, text.indexOf(0, SPACE_BYTES));
    }

    /** The ids of the indices that a release declares for a machine version. */
    public static Set<String> indices(StateMachine<?> release, int version) {
        Set<String> ids = new TreeSet<>();
        kinds(release.initial()).describe(version, Class::getName).values().forEach(part -> ids.addAll(part.indices()));
        return ids;
    }
}
