package io.murmuration.testkit.sim.node;

import io.murmuration.machine.KeyRange;
import io.murmuration.machine.Page;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.FoldRules;
import io.murmuration.machine.internal.PageQuery;
import io.murmuration.machine.spi.EntityRefused;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.model.RuledCells;
import io.murmuration.testkit.sim.model.SimCodec;
import io.murmuration.testkit.sim.model.States;
import io.murmuration.testkit.sim.profile.SimRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Checks queries and pages that a replica answers from its table, against the plain entities of the same state. */
public final class EntityReads {
    /** Plain entities have no size in bytes, so only a page of a small table is sure to end at the same key. */
    private static final int COMPARED_ENTITIES_MAX = 200;

    private static final int PAGE_LIMIT_MAX = 7;

    private EntityReads() {}

    /** The answer of a built-in machine that can be checked without any index. */
    public interface Modeled {
        boolean isTrueOf(Object state);
    }

    /**
     * Runs a read on the replica's own state.
     *
     * @throws TableFailed if it hits corrupt rows
     */
    static void check(SimNode node, @Nullable Query<?> query, Object live, Object plain) {
        EntityState<?> entities = EntityState.in(live);
        if (entities != null && query != null) {
            StateMachine<?> machine = node.environment().machine(node);
            Object answer = answer(machine, live, query);
            FoldRules rules = States.cells(live).rules();
            requireAnswer(machine, query, rules.mismatched().isEmpty() ? plain : RuledCells.of(plain, rules), answer);
            if (answer instanceof Modeled modeled && !modeled.isTrueOf(plain)) {
                throw Invariant.TRUE_READ.violatedBy(
                        node.name() + " answered " + query + " with " + answer + " in " + plain + ".");
            }
        } else if (entities != null) {
            requirePage(node.random(), entities, Objects.requireNonNull(EntityState.in(plain)));
        }
    }

    /** Requires that a query has the same answer on plain entities. It ignores any other kind of state. */
    public static void requireAnswer(StateMachine<?> machine, Query<?> query, Object plain, @Nullable Object answer) {
        EntityState<?> entities = EntityState.in(plain);
        if (entities != null && entities.size() <= COMPARED_ENTITIES_MAX) {
            require(query, answer, answer(machine, plain, query), plain);
        }
    }

    /** Returns the answer to a query, or why it is refused. */
    @SuppressWarnings("unchecked") // the state is that of this machine
    public static <S> Object answer(StateMachine<S> machine, Object state, Query<?> query) {
        try {
            return machine.answer((S) state, query);
        } catch (EntityRefused refused) {
            return String.valueOf(refused.getMessage()); // for example, an index is being built
        }
    }

    private static void requirePage(SimRandom random, EntityState<?> live, EntityState<?> plain) {
        List<Page.Entry<Object>> all = new ArrayList<>();
        plain.table().scan("", (key, entity, bytes) -> all.add(new Page.Entry<>(key, entity.get())));
        int from = random.nextInt(all.size() + 1);
        int until = random.nextInt(from, all.size() + 1);
        // A longer page might end at its limit in bytes.
        boolean large = all.stream()
                .anyMatch(each -> SimCodec.sizeOf(each.entity(), null) > PageQuery.BYTES_MAX / (PAGE_LIMIT_MAX + 1));
        int limit = large ? 1 : random.nextInt(1, PAGE_LIMIT_MAX + 1);
        // The lowest key that follows the previous entity.
        String start = from == 0 ? "" : all.get(from - 1).key() + '\0';
        KeyRange range = new KeyRange(start, keyAt(all, until), limit);
        int end = Math.min(until, from + limit);
        Page<Object> expected = new Page<>(all.subList(from, end), end < until ? keyAt(all, end) : Optional.empty());
        require(range, live.page(range), expected, plain);
    }

    private static Optional<String> keyAt(List<Page.Entry<Object>> entries, int at) {
        return at < entries.size() ? Optional.of(entries.get(at).key()) : Optional.empty();
    }

    private static void require(Object asked, @Nullable Object answer, Object expected, Object state) {
        if (!expected.equals(answer)) {
            throw Invariant.TRUE_READ.violatedBy(
                    asked + " was answered with " + answer + " instead of " + expected + " in " + state + ".");
        }
    }
}
