package io.murmuration.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.Group;
import io.murmuration.NotAppliedException;
import io.murmuration.Replica;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/** Offers a node several times its heap in one form. It exits with 0 if the node copes. */
public final class SmallHeapNode {

    enum Load {
        ENTITIES,
        TIMERS,
        KEYS,
        REQUESTS,
        REPLIES,
        ANSWERS,
        WAITERS,
        SELF_GROWING
    }

    record Put(String key, int length, int replyLength, String ballast) implements Command<String> {}

    record Get(String key, int number) implements Query<String> {}

    sealed interface Plain {}

    record Hold(int number, boolean held) implements Plain, Command<Void> {}

    record Spawn(int number) implements Plain, Command<Void> {}

    record Later(String ballast) implements Plain, Command<Void> {}

    private static final int GROUPS = Integer.getInteger("groups", 16);
    private static final int LARGE = 100_000;

    private static final StateMachine<Entities<String>> TEXTS = Entities.startingFrom("", Put.class, Put::key)
            .on(Put.class, (text, put, meta) -> Applied.of("x".repeat(put.length()), "y".repeat(put.replyLength())))
            .answering(Get.class, Get::key, (text, get) -> text)
            .build();

    private static final StateMachine<Integer> PLAIN = StateMachine.startingFrom(0)
            .on(
                    Hold.class,
                    (state, hold, meta) -> hold.held()
                            ? Applied.of(state).schedule("hold-" + hold.number(), Duration.ofDays(1), new Later(""))
                            : Applied.of(state).cancel("hold-" + hold.number()))
            .on(
                    Spawn.class,
                    (state, spawn, meta) -> Applied.of(state)
                            .schedule("later-" + spawn.number(), Duration.ofDays(1), new Later("z".repeat(LARGE)))
                            .schedule("next", Duration.ZERO, new Spawn(spawn.number() + 1)))
            .on(Later.class, (state, later, meta) -> Applied.of(state))
            .covering(Plain.class);

    private final List<Replica<?>> groups = new ArrayList<>();

    private SmallHeapNode() {}

    /** Takes the load, and then the node's options. */
    public static void main(String[] args) {
        try {
            MurmurationNode node = MurmurationNode.start(NodeConfig.load(Arrays.copyOfRange(args, 1, args.length)));
            new SmallHeapNode().run(node, Load.valueOf(args[0]));
            Runtime.getRuntime().halt(0);
        } catch (RuntimeException | AssertionError failure) {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        }
    }

    private void run(MurmurationNode node, Load load) {
        StateMachine<?> machine =
                Set.of(Load.TIMERS, Load.KEYS, Load.SELF_GROWING).contains(load) ? PLAIN : TEXTS;
        for (int n = 0; n < GROUPS; n++) {
            groups.add(node.start(Group.of("g" + n, machine)));
        }
        groups.forEach(group -> group.ready().toCompletableFuture().join());
        switch (load) {
            case ENTITIES -> fill(n -> put(n, 10_000, 0), n -> put(n, 0, 0));
            case TIMERS -> fill(n -> group(n).ask(new Hold(n, true)), n -> group(n).ask(new Hold(n, false)));
            case KEYS -> useKeys();
            case REQUESTS ->
                assertThat(refusals(0, 2_500, n -> group(n).ask(new Put("k", 0, 0, "b".repeat(LARGE)))))
                        .allMatch(why -> why.contains("pending requests"));
            case REPLIES ->
                assertThat(refusals(0, 2_000, n -> put(n, 0, LARGE))).isEmpty();
            case ANSWERS, WAITERS -> read(load);
            case SELF_GROWING -> outgrow();
        }
        System.out.println(group(1).explain().toCompletableFuture().join());
    }

    private void fill(IntFunction<CompletionStage<?>> adds, IntFunction<CompletionStage<?>> addsNothing) {
        List<String> refused = List.of();
        for (int from = 0; refused.size() < 1_000; from += 2_000) {
            refused = refusals(from, 2_000, adds);
        }
        assertThat(refused).allMatch(why -> why.contains("no memory for what it adds"));
        assertThat(refusals(0, GROUPS, n -> group(n).admin().snapshot(Duration.ofMinutes(1))))
                .isEmpty();
        assertThat(refusals(0, 1_000, addsNothing)).isEmpty();
    }

    /** The first groups to lower their limits end the shortage for a while, so another may need more keys. */
    private void useKeys() {
        for (int from = 0;
                from < 400_000 || (from < 1_200_000 && !explanation().contains("for lack of memory"));
                from += 2_000) {
            assertThat(refusals(from, 2_000, n -> group(n).ask("key-" + n, new Later(""))))
                    .isEmpty();
        }
        assertThat(explanation()).contains("for lack of memory");
    }

    private String explanation() {
        return group(0).explain().toCompletableFuture().join().toString();
    }

    private void read(Load load) {
        assertThat(refusals(0, GROUPS, n -> put(n, LARGE, 0))).isEmpty();
        if (load == Load.ANSWERS) {
            assertThat(refusals(0, 4_000, n -> group(n).query(new Get("k" + n % GROUPS, n))))
                    .isEmpty();
            return;
        }
        AtomicInteger refused = new AtomicInteger();
        for (int n = 0; n < 3_000; n++) {
            var _ = group(n).await(new Get("k" + n % GROUPS, n), String::isEmpty, Duration.ofMinutes(5))
                    .whenComplete((text, failure) ->
                            refused.addAndGet(String.valueOf(failure).contains("waiters take") ? 1 : 0));
        }
        Awaitility.await().atMost(Duration.ofMinutes(4)).until(() -> refused.get() > 2_900);
    }

    /** No caller's command adds this data, so the leader parks the timer. */
    private void outgrow() {
        group(0).ask(new Spawn(0)).toCompletableFuture().join();
        Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .until(() -> explanation().contains("Timers wait for memory"));
        assertThat(refusals(0, 100, n -> group(1).ask(new Hold(n, true)))).isEmpty();
    }

    private Replica<?> group(int n) {
        return groups.get(n % GROUPS);
    }

    private CompletionStage<?> put(int n, int length, int replyLength) {
        return group(n).ask(new Put("k" + n, length, replyLength, ""));
    }

    /** Makes all calls at once, and keeps no reply. Any failure but {@code Overloaded} is thrown. */
    private static List<String> refusals(int from, int count, IntFunction<CompletionStage<?>> call) {
        List<CompletableFuture<String>> calls = IntStream.range(from, from + count)
                .mapToObj(n -> call.apply(n)
                        .handle((reply, failure) -> {
                            if (failure != null && !(failure instanceof NotAppliedException.Overloaded)) {
                                throw new CompletionException(failure);
                            }
                            return failure == null ? "" : String.valueOf(failure.getMessage());
                        })
                        .toCompletableFuture())
                .toList();
        return calls.stream()
                .map(CompletableFuture::join)
                .filter(why -> !why.isEmpty())
                .toList();
    }
}
