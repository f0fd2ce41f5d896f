package io.murmuration.compatibility.life;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The steps of one life. Its seed chooses the commands, the nodes and the storage, but not the timing. */
record Plan(long seed, int nodes, List<Step> steps) {
    private static final int PAIRS_PER_LIFE = 14;
    /** Any three consecutive samples cover all pairs. */
    private static final int SAMPLES_PER_ROUND = 3;

    static Plan parse(long seed, int nodes, String steps) {
        return new Plan(
                seed, nodes, Stream.of(steps.split(",")).map(Step::parse).toList());
    }

    /** Cuts a random sequence that has every ordered pair of operations into lives, which overlap by one step. */
    static List<Plan> allPairs(long seed, int nodes) {
        Random random = new Random(seed);
        Map<Operation, Deque<Operation>> unvisited = new EnumMap<>(Operation.class);
        Map<Operation, Deque<Step>> turns = new EnumMap<>(Operation.class);
        for (Operation operation : Operation.values()) {
            unvisited.put(operation, new ArrayDeque<>(shuffled(List.of(Operation.values()), random)));
            turns.put(operation, turnsOf(operation, random));
        }
        List<Operation> tour = new ArrayList<>();
        visit(pick(List.of(Operation.values()), random), unvisited, tour);
        List<Plan> plans = new ArrayList<>();
        for (int first = 0; first < tour.size() - 1; first += PAIRS_PER_LIFE) {
            List<Step> steps = new ArrayList<>();
            for (Operation operation : tour.subList(first, Math.min(tour.size(), first + PAIRS_PER_LIFE + 1))) {
                Step step = turns.get(operation).remove();
                turns.get(operation).add(step);
                steps.add(step);
            }
            plans.add(new Plan(100 * seed + plans.size(), nodes, steps));
        }
        return plans;
    }

    /** The sample of these lives with a number. It begins where the previous sample ends. */
    static List<Plan> sample(List<Plan> plans, long number) {
        int size = Math.ceilDiv(plans.size(), SAMPLES_PER_ROUND);
        return IntStream.range(0, size)
                .mapToObj(n -> plans.get(Math.floorMod(number * size + n, plans.size())))
                .toList();
    }

    /** Lives of three nodes that together have every variant once. */
    static List<Plan> allVariants(long seed) {
        Random random = new Random(seed);
        List<Step> steps = shuffled(
                Stream.of(Operation.values())
                        .flatMap(operation -> operation.variants.stream()
                                .map(variant ->
                                        new Step(operation, variant, pick(List.of(Step.Writes.values()), random))))
                        .toList(),
                random);
        int lives = 4;
        return IntStream.range(0, lives)
                .mapToObj(n -> new Plan(
                        100 * seed + 50 + n,
                        3,
                        steps.subList(n * steps.size() / lives, (n + 1) * steps.size() / lives)))
                .toList();
    }

    /** Hierholzer's algorithm for an Euler tour. */
    private static void visit(Operation operation, Map<Operation, Deque<Operation>> unvisited, List<Operation> tour) {
        while (!unvisited.get(operation).isEmpty()) {
            visit(unvisited.get(operation).remove(), unvisited, tour);
        }
        tour.add(0, operation);
    }

    /** Each variant with each place of the writes. If the tour is too short for all, it omits mixed ones. */
    private static Deque<Step> turnsOf(Operation operation, Random random) {
        List<Step> all = operation.variants.stream()
                .flatMap(variant -> Stream.of(Step.Writes.values()).map(writes -> new Step(operation, variant, writes)))
                .sorted(Comparator.comparing(Step::writes))
                .limit(Operation.values().length)
                .toList();
        return new ArrayDeque<>(shuffled(all, random));
    }

    static <T> T pick(Collection<T> values, Random random) {
        return List.copyOf(values).get(random.nextInt(values.size()));
    }

    static <T> List<T> shuffled(List<T> values, Random random) {
        List<T> copy = new ArrayList<>(values);
        Collections.shuffle(copy, random);
        return copy;
    }

    Plan after(int count) {
        return new Plan(seed, nodes, steps.subList(count, steps.size()));
    }

    /** The options that repeat this life. */
    @Override
    public String toString() {
        return "-Dlife.seed=" + seed + " -Dlife.nodes=" + nodes + " -Dlife.steps="
                + steps.stream().map(Step::toString).collect(Collectors.joining(","));
    }
}
