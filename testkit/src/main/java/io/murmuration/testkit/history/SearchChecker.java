package io.murmuration.testkit.history;

import io.murmuration.testkit.history.Operation.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks a history for linearizability by search. It looks for an order of the operations, each between its call and
 * its return, in which the model produces every answer. It needs no log indices. The result is exact: LINEARIZABLE
 * means that an order was found, VIOLATED that all orders were excluded, and UNDECIDED that a limit was reached.
 *
 * <p>The time grows with the number of concurrent operations, exponentially at worst (the problem is NP-complete:
 * Gibbons and Korach 1997), and only slightly with the length of the history. {@link WitnessChecker} has no such worst
 * case. The check runs on the calling thread and has no side effects.
 */
public final class SearchChecker {
    private static final int LAST_SHOWN = 5;
    private static final int OPEN_SHOWN = 5;

    /**
     * The limits of a search.
     *
     * @param visitsMax the maximum number of visited pairs of linearized set and state per partition; each takes about
     *     150 bytes, plus a bit for each unknown write
     * @param time the time limit of the whole check
     */
    public record Limits(int visitsMax, Duration time) {
        /** A million visits and one minute. */
        public static final Limits DEFAULT = new Limits(1_000_000, Duration.ofMinutes(1));

        /**
         * Validates the limits.
         *
         * @throws IllegalArgumentException if a limit is not positive
         */
        public Limits {
            if (visitsMax <= 0 || time.isNegative() || time.isZero()) {
                throw new IllegalArgumentException("A search of " + visitsMax + " visits and " + time
                        + " would find nothing; both must be positive.");
            }
        }
    }

    private SearchChecker() {}

    /**
     * Checks all partitions within {@link Limits#DEFAULT}.
     *
     * @param history the observed operations
     * @param model the sequential specification
     * @param <S> the model's state
     * @return the verdict
     */
    public static <S> Verdict check(History history, Model<S> model) {
        return check(history, model, Limits.DEFAULT);
    }

    /**
     * Checks all partitions.
     *
     * @param history the observed operations
     * @param model the sequential specification
     * @param limits the limits of the search
     * @param <S> the model's state
     * @return the verdict
     */
    public static <S> Verdict check(History history, Model<S> model, Limits limits) {
        return check(partitions(history, model, null), model, limits);
    }

    /**
     * Checks the given partitions, such as those that {@link WitnessChecker} left undecided.
     *
     * @param history the observed operations
     * @param model the sequential specification
     * @param limits the limits of the search
     * @param keys the partitions' names, as returned by {@link Model#key}
     * @param <S> the model's state
     * @return the verdict on these partitions
     */
    public static <S> Verdict check(History history, Model<S> model, Limits limits, Collection<String> keys) {
        return check(partitions(history, model, new HashSet<>(keys)), model, limits);
    }

    /** Keeps the partitions in order of first appearance, so that a history always produces the same report. */
    private static <S> Map<String, List<Operation>> partitions(
            History history, Model<S> model, @Nullable Set<String> keys) {
        Map<String, List<Operation>> partitions = new LinkedHashMap<>();
        for (Operation operation : history.operations()) {
            String key = operation.status() == Status.FAIL ? null : model.key(operation);
            if (key != null && (keys == null || keys.contains(key))) {
                partitions.computeIfAbsent(key, name -> new ArrayList<>()).add(operation);
            }
        }
        return partitions;
    }

    private static <S> Verdict check(Map<String, List<Operation>> partitions, Model<S> model, Limits limits) {
        Budget budget = new Budget(limits.visitsMax(), limits.time());
        List<String> undecided = new ArrayList<>();
        Violations violations = new Violations();
        long operations = 0;
        for (Map.Entry<String, List<Operation>> partition : partitions.entrySet()) {
            operations += partition.getValue().size();
            Search<S> search = new Search<>(model, partition.getValue());
            switch (search.run(budget)) {
                case LINEARIZABLE -> {}
                case UNDECIDED -> undecided.add(partition.getKey());
                case VIOLATED -> violations.add(violation(partition.getKey(), partition.getValue(), search));
            }
        }
        if (!violations.isEmpty()) {
            return new Verdict(Verdict.Kind.VIOLATED, violations.text(), undecided);
        }
        if (!undecided.isEmpty()) {
            return new Verdict(Verdict.Kind.UNDECIDED, gaveUp(undecided, limits), undecided);
        }
        String found = "An order that gives every answer was found for " + operations + " operations in "
                + partitions.size() + " partitions.";
        return new Verdict(Verdict.Kind.LINEARIZABLE, found, List.of());
    }

    private static String gaveUp(List<String> undecided, Limits limits) {
        return "The search gave up after " + String.format(Locale.ROOT, "%,d", limits.visitsMax()) + " visits or "
                + limits.time().toMillis()
                + " ms, with no order found and none excluded, in " + undecided.size() + " partitions: "
                + Violations.some(undecided) + ". Record fewer concurrent operations per partition, raise the limits, "
                + "or check with indices.";
    }

    private static <S> String violation(String key, List<Operation> partition, Search<S> search) {
        List<Operation> order = search.longestOrder();
        StringBuilder text = new StringBuilder("Partition \"" + key + "\" is not linearizable: no order of its "
                + partition.size() + " operations respects real time and gives every answer.\n");
        text.append("  The longest valid order has ").append(order.size()).append(" of them");
        text.append(order.isEmpty() ? ".\n" : order.size() > LAST_SHOWN ? "; the last are\n" : ":\n");
        for (int i = Math.max(0, order.size() - LAST_SHOWN); i < order.size(); i++) {
            text.append("    ").append(i + 1).append(". ").append(order.get(i)).append('\n');
        }
        text.append("  After it the state is ")
                .append(Violations.shortened(search.stateAfterLongestOrder()))
                .append(".\n");
        Operation misfit = search.misfit();
        if (misfit != null) {
            text.append("  Then this operation fits nowhere: ").append(misfit).append(".\n");
            text.append("  It had to take effect before it returned. This state does not give its answer, and ");
            text.append(others(partition, order, misfit));
        }
        return text.toString();
    }

    /** Describes the other operations that were called before the misfit returned and are not in the order. */
    private static String others(List<Operation> partition, List<Operation> order, Operation misfit) {
        Set<Operation> done = new HashSet<>(order);
        List<Operation> open = partition.stream()
                .filter(each -> !each.equals(misfit) && !done.contains(each) && !misfit.precedes(each))
                .toList();
        if (open.isEmpty()) {
            return "no other operation was in flight.";
        }
        StringBuilder text = new StringBuilder("none of the operations in flight can come before it:");
        for (Operation each : open.subList(0, Math.min(OPEN_SHOWN, open.size()))) {
            text.append("\n    - ").append(each);
        }
        return text.append(open.size() > OPEN_SHOWN ? "\n    - and " + (open.size() - OPEN_SHOWN) + " more" : "")
                .toString();
    }
}
