package io.murmuration.testkit.sim.shards;

import io.murmuration.machine.KeyRange;
import io.murmuration.machine.Page;
import io.murmuration.machine.RowCount;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.PageSource;
import io.murmuration.machine.spi.EntityRefused;
import io.murmuration.testkit.sim.model.Invariant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Checks a merged page against the states that the shards had during its call. */
final class PageChecker {
    /** A page with fewer of the simulator's small rows cannot have ended at its size. */
    private static final int ENTITIES_BELOW_SIZE = 50;

    private PageChecker() {}

    /** {@code states} has those of each shard that the call may have read. */
    static void require(PageSource source, KeyRange range, Page<Object> page, List<List<Object>> states) {
        List<String> keys =
                new ArrayList<>(page.entries().stream().map(Page.Entry::key).toList());
        int count = keys.size();
        page.next().ifPresent(keys::add);
        String what = range + " was answered with " + page;
        if (!keys.equals(keys.stream().distinct().sorted(KeyRange::compare).toList())
                || count > range.limit()
                || (page.next().isPresent()
                        && count < Math.min(range.limit(), ENTITIES_BELOW_SIZE)
                        && states.stream()
                                .flatMap(List::stream)
                                .noneMatch(state -> endsAmongDeletedRows(source, range, state, page)))) {
            throw Invariant.TRUE_READ.violatedBy(what + ", which has the wrong order or length.");
        }
        KeyRange covered = new KeyRange(range.from(), page.next().or(range::until), KeyRange.LIMIT_MAX);
        int explained = 0;
        for (List<Object> ofShard : states) {
            explained += ofShard.stream()
                    .flatMap(state -> entries(source, covered, state).stream())
                    .filter(page.entries()::containsAll)
                    .mapToInt(List::size)
                    .max()
                    .orElseThrow(() -> Invariant.TRUE_READ.violatedBy(
                            what + ", which lacks entities of a shard whose states were " + ofShard + "."));
        }
        if (explained != count) {
            throw Invariant.TRUE_READ.violatedBy(
                    what + ", but the shards had only " + explained + " of these entities.");
        }
    }

    /** A count must be the sum of the pages of one state of each shard. */
    static void require(PageSource source, KeyRange range, RowCount count, List<List<Object>> states) {
        Set<Long> sums = Set.of(0L);
        for (List<Object> ofShard : states) {
            Set<Long> before = sums;
            sums = ofShard.stream()
                    .flatMap(state -> entries(source, range, state).stream())
                    .map(List::size)
                    .distinct()
                    .flatMap(size -> before.stream().map(sum -> sum + size))
                    .collect(Collectors.toSet());
        }
        if (count.exact()
                ? !sums.contains(count.value())
                : count.atLeast() == 0 || sums.stream().allMatch(sum -> sum <= count.atLeast())) {
            throw Invariant.TRUE_READ.violatedBy(
                    source + " was counted as " + count + ", but the shards had one of " + sums + ".");
        }
    }

    private static boolean endsAmongDeletedRows(PageSource source, KeyRange range, Object state, Page<Object> page) {
        return entries(source, range, state).isPresent()
                && source.scan((EntityState<?>) state, range, (position, cell, bytes) -> true)
                        .equals(page.next());
    }

    /** All entries of a range, whatever its limit; empty if the state refuses to read them. */
    static Optional<List<Page.Entry<Object>>> entries(PageSource source, KeyRange range, Object state) {
        List<Page.Entry<Object>> all = new ArrayList<>();
        try {
            for (Optional<String> next = Optional.of(""); next.isPresent(); ) {
                Page<Object> page = source.page((EntityState<?>) state, range.continuingAt(next));
                all.addAll(page.entries());
                next = page.next();
            }
            return Optional.of(all);
        } catch (EntityRefused refused) {
            return Optional.empty();
        }
    }
}
