package io.murmuration.bootstrap;

import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.StateComparison;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;
import io.murmuration.testkit.jvm.JvmChild;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A node with two groups whose states iterate differently in every JVM: one immutable, and one that is modified in
 * place. On request, their folds corrupt a part of the state that no reply shows.
 */
final class VerifyNode {
    private static final Duration LONG = TallyNodes.LONG;
    private static final int KEYS = 5_000;

    enum Kind {
        SMALL,
        MEDIUM,
        LARGE
    }

    record Stock(long count, Map<Kind, Long> byKind, Set<String> tags, long hidden) {}

    record Shelf(Map<Long, Set<Kind>> slots, AtomicLong count) {}

    record Add() implements Command<Long> {}

    private static final AtomicBoolean CORRUPTS_STOCK = new AtomicBoolean();
    private static final AtomicBoolean CORRUPTS_SHELF = new AtomicBoolean();

    private final Replica<Stock> stock;
    private final Replica<Shelf> shelf;

    private VerifyNode(MurmurationNode node) {
        Stock noStock = new Stock(0, Map.of(), Set.of("a", "b", "c", "d"), 0);
        Shelf noShelf = new Shelf(new HashMap<>(), new AtomicLong());
        stock = node.start(Group.of(
                "stock",
                StateMachine.startingFrom(noStock)
                        .on(Add.class, (state, add, meta) -> stocked(state))
                        .covering(Add.class)));
        shelf = node.start(Group.of(
                "shelf",
                StateMachine.startingFrom(noShelf)
                        .on(Add.class, (state, add, meta) -> shelved(state))
                        .covering(Add.class)));
    }

    public static void main(String[] options) {
        MurmurationNode.run(options, node -> {
            JvmChild.serve(new VerifyNode(node)::answer);
            JvmChild.ready("");
        });
    }

    private static Kind kindOf(long count) {
        return Kind.values()[(int) (count % 3)];
    }

    private static Applied<Stock, Long> stocked(Stock state) {
        long count = state.count() + 1;
        Map<Kind, Long> byKind = new HashMap<>(state.byKind());
        byKind.merge(kindOf(count), 1L, Long::sum);
        long hidden = state.hidden() + (CORRUPTS_STOCK.getAndSet(false) ? 1 : 0);
        return Applied.of(new Stock(count, Map.copyOf(byKind), Set.copyOf(state.tags()), hidden), count);
    }

    private static Applied<Shelf, Long> shelved(Shelf state) {
        long count = state.count().incrementAndGet();
        state.slots()
                .computeIfAbsent(count % KEYS, any -> new HashSet<>(List.of(Kind.SMALL)))
                .add(kindOf(count));
        if (CORRUPTS_SHELF.getAndSet(false)) {
            state.slots().put(-1L, Set.of());
        }
        return Applied.of(state, count);
    }

    @SuppressWarnings("ReferenceEquality") // replicas have no other equality
    private CompletionStage<String> answer(String request) {
        String[] words = request.split(" ", -1);
        Replica<?> replica = words.length > 1 && words[1].equals("shelf") ? shelf : stock;
        return switch (words[0]) {
            case "add" -> replica.ask(new Add(), LONG).handle(NodeMain::outcome);
            case "verify" -> replica.admin().verify(LONG).thenApply(VerifyNode::describe);
            case "corrupt" -> done(() -> (replica == shelf ? CORRUPTS_SHELF : CORRUPTS_STOCK).set(true));
            case "snapshot" -> done(replica.admin()::requestSnapshot);
            case "reseed" -> done(replica.admin()::reseed);
            default -> replica.status().thenApply(Object::toString);
        };
    }

    private static String describe(StateComparison result) {
        return "hashed=" + result.hashes().keySet() + " differing=" + result.differing() + " " + result.unanswered();
    }

    private static CompletionStage<String> done(Runnable act) {
        act.run();
        return CompletableFuture.completedFuture("done");
    }
}
