package io.murmuration.benchmarks.features;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.Replica;
import io.murmuration.benchmarks.CounterLoad;
import io.murmuration.benchmarks.measure.ClosedLoop;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.testkit.jvm.JvmChild;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A member or the client of {@link WaitingBenchmark}. It handles one request at a time. */
public final class WaitingNode {
    private static final Duration LONG = Duration.ofMinutes(10);
    private static final int SLOTS = 10_000;

    /** Lets a waiter park, and keeps the node's processor budget from running out. */
    private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** The queries of the parked waiters. */
    enum Kind {
        /** All ask for the same slot, which does not change. */
        EQUAL,
        /** Each asks for its own slot, which does not change. */
        DISTINCT,
        /** All test the count, which every command changes. */
        CHANGING
    }

    record State(long count, long rings, Map<Integer, String> slots) {}

    sealed interface Change extends Command<Long> {}

    record Add() implements Change {}

    record Ring() implements Change {}

    sealed interface Question {}

    record Count() implements Question, Query<Long> {}

    record Rings() implements Question, Query<Long> {}

    record Slot(int number) implements Question, Query<String> {}

    private final GroupClient group;
    private final List<CompletableFuture<?>> parked = new ArrayList<>();

    private WaitingNode(GroupClient group) {
        this.group = group;
    }

    private static StateMachine<State> machine() {
        Map<Integer, String> slots =
                IntStream.range(0, SLOTS).boxed().collect(Collectors.toUnmodifiableMap(n -> n, n -> "holder " + n));
        return StateMachine.startingFrom(new State(0, 0, slots))
                .on(Add.class, (s, add, meta) -> Applied.of(new State(s.count() + 1, s.rings(), s.slots()), s.count()))
                .on(
                        Ring.class,
                        (s, ring, meta) -> Applied.of(new State(s.count(), s.rings() + 1, s.slots()), s.rings()))
                .answering(Count.class, (state, count) -> state.count())
                .answering(Rings.class, (state, rings) -> state.rings())
                .answering(Slot.class, (state, slot) -> state.slots().getOrDefault(slot.number(), ""))
                .covering(Change.class, Question.class);
    }

    public static void main(String[] options) {
        MurmurationNode.run(options, node -> {
            boolean member = node.system().settings().config().getBoolean("murmuration.bootstrap.storage");
            WaitingNode self = new WaitingNode(
                    member
                            ? node.start(Group.of("waiting", machine()))
                            : node.client("waiting", Change.class, Question.class));
            JvmChild.serve(request -> CompletableFuture.supplyAsync(
                            () -> self.answer(request.split(" ", -1)), task -> new Thread(task).start())
                    .thenCompose(answer -> answer.thenApply(String::valueOf)));
            JvmChild.ready("");
        });
    }

    private CompletionStage<?> answer(String[] words) {
        return switch (words[0]) {
            case "lead" ->
                group.ready()
                        .thenCompose(ready -> ((Replica<?>) group).admin().transferLeadership(words[1], LONG))
                        .thenApply(members -> 0);
            case "park" -> park(Kind.valueOf(words[1]), Integer.parseInt(words[2]));
            case "cancel" -> completedFuture(cancel());
            case "add" ->
                new ClosedLoop(() -> group.ask(new Add()))
                        .run(Integer.parseInt(words[1]), Duration.ofMillis(Long.parseLong(words[2])))
                        .thenApply(CounterLoad::json);
            case "wake" -> completedFuture(wake(Integer.parseInt(words[1])));
            default -> throw new IllegalArgumentException("Unknown request " + words[0] + ".");
        };
    }

    /** Completes when every waiter has had its first answer. */
    private CompletionStage<Integer> park(Kind kind, int count) {
        CompletableFuture<?>[] answered = new CompletableFuture<?>[count];
        for (int number = 0; number < count; number++) {
            Query<?> query = kind == Kind.CHANGING ? new Count() : new Slot(kind == Kind.EQUAL ? 0 : number);
            CompletableFuture<Void> first = new CompletableFuture<>();
            answered[number] = first;
            parked.add(group.await(query, announcing(first, answer -> false), LONG));
        }
        return CompletableFuture.allOf(answered).thenApply(all -> count);
    }

    public static <T> Predicate<T> announcing(CompletableFuture<Void> first, Predicate<T> condition) {
        return answer -> {
            first.complete(null);
            return condition.test(answer);
        };
    }

    /** Returns how many waiters were still parked. */
    private long cancel() {
        long open = parked.stream().filter(wait -> wait.cancel(false)).count();
        parked.clear();
        return open;
    }

    /** Returns the median microseconds from submitting a command to its reply, and to the end of a wait for it. */
    private String wake(int rounds) {
        long[] replies = new long[rounds];
        long[] wakes = new long[rounds];
        long rings = group.query(new Rings()).toCompletableFuture().join();
        for (int round = 0; round < rounds; round++) {
            long before = rings + round;
            CompletableFuture<Void> first = new CompletableFuture<>();
            CompletableFuture<Long> woken = group.await(new Rings(), announcing(first, now -> now > before), LONG)
                    .thenApply(now -> System.nanoTime());
            first.join();
            LockSupport.parkNanos(IDLE_NANOS);
            long start = System.nanoTime();
            CompletionStage<Long> replied = group.ask(new Ring()).thenApply(reply -> System.nanoTime());
            replies[round] = replied.toCompletableFuture().join() - start;
            wakes[round] = woken.join() - start;
        }
        return medianMicros(replies) + " " + medianMicros(wakes);
    }

    private static long medianMicros(long[] nanos) {
        Arrays.sort(nanos);
        return nanos[nanos.length / 2] / 1_000;
    }
}
