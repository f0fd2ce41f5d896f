package io.murmuration.compatibility.life;

import static io.murmuration.compatibility.life.Waits.TIMEOUT;
import static io.murmuration.compatibility.life.Waits.eventually;
import static io.murmuration.compatibility.life.Waits.join;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.MurmurationException;
import io.murmuration.NotAppliedException;
import io.murmuration.Replica;
import io.murmuration.Status;
import io.murmuration.compatibility.life.Application.Lines;
import io.murmuration.compatibility.life.Release.MailIndex;
import io.murmuration.machine.Query;
import io.murmuration.machine.RowCount;
import io.murmuration.projection.Projection;
import io.murmuration.projection.Projection.ShardStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** Compares what the service returns with the model. */
final class Checks {
    private final Life life;

    Checks(Life life) {
        this.life = life;
    }

    /** What callers have written must be right at the first attempt. */
    void data(Node node) {
        Model model = life.model;
        orders(node, "", "");
        life.tenants.checkBalances(node);
        model.spent.forEach((customer, spent) -> value(node, new Application.Spent(customer), spent));
        for (int table : shared(node, release -> release.notes.keySet())) {
            list(node, next -> new Application.Notes(table, next), model.noteLines(table));
        }
        for (int kind : shared(node, release -> release.vouchers.keySet())) {
            value(node, node.application().uses(kind), model.uses.getOrDefault(kind, 0));
        }
    }

    /** The callers of a node that refuses its release get the model's answer or the cause. */
    void refusing(Node node, Refusal refusal) {
        String customer = life.model.spent.firstKey();
        Query<Integer> query = new Application.Spent(customer);
        eventually(() -> {
            try {
                WrongAnswer.unlessEqual(
                        node,
                        query,
                        join(node.service().query(query, Duration.ofSeconds(2))),
                        life.model.spent.get(customer));
            } catch (MurmurationException failed) {
                assertThat(failed.getMessage()).containsPattern(refusal.cause());
            }
        });
    }

    /** During a rollout, callers use only what both releases have. */
    private List<Integer> shared(Node node, Function<Release, Set<Integer>> declared) {
        return declared.apply(node.release()).stream()
                .filter(declared.apply(life.release)::contains)
                .toList();
    }

    /** Each index must be right, or be refused by name. Returns the refusals by that name. */
    Map<String, String> indices(Node node) {
        Model model = life.model;
        Map<String, Runnable> reads = new TreeMap<>();
        reads.put("spent", () -> list(node, Application.Ranking::new, model.rankingLines()));
        String mail = model.orders.isEmpty()
                ? "none"
                : model.orders.get(model.orders.firstKey()).mail();
        for (MailIndex index : node.release().liveIndices()) {
            reads.put(index.name(), () -> Stream.of(mail, "").forEach(wanted -> orders(node, index.name(), wanted)));
        }
        Map<String, String> refusals = new TreeMap<>();
        reads.forEach((name, read) -> {
            try {
                read.run();
            } catch (NotAppliedException.QueryFailed refused) {
                if (!refused.getMessage().contains(name)) {
                    throw refused;
                }
                refusals.put(name, refused.getMessage());
            }
        });
        return refusals;
    }

    /** Holds once all requests are answered and the short timers have fired. */
    void pendingWork(Node node) {
        Model model = life.model;
        assertThat(node.statuses().stream().mapToInt(Status::timers).sum())
                .as("timers")
                .isEqualTo(model.timers());
        life.tenants.checkGifts(node);
        model.revenue.forEach((product, revenue) -> assertThat(node.query(new Application.Revenue(product)))
                .as(product)
                .isEqualTo(revenue));
        for (String customer : model.spent.keySet()) {
            assertThat(node.query(new Application.OrdersOf(customer)).lines())
                    .isEqualTo(model.finishedLines(customer, life.release.newestFirst));
        }
    }

    /**
     * A projection that says that it is current must be right at once, and none may erase its target unasked. Returns
     * the shards that are not current.
     */
    List<ShardStatus> projections(Node node) {
        Model model = life.model;
        Targets targets = life.targets;
        List<ShardStatus> report = behind(node.report());
        List<ShardStatus> history = behind(node.history());
        WrongAnswer.unlessEqual(node, "Erased unasked", targets.erasures, List.of());
        if (report.isEmpty()) {
            String name = node.release().report();
            WrongAnswer.unlessEqual(node, "The current report", targets.reportLines(name), model.reportLines());
            targets.forbidResets(node.release());
        }
        List<String> rows = targets.historyLines();
        WrongAnswer.unlessEqual(node, "Repeated in the history", without(rows, model.everPublished), List.of());
        if (history.isEmpty()) {
            WrongAnswer.unlessEqual(node, "Missing in the current history", without(model.events, rows), List.of());
        }
        return Stream.concat(report.stream(), history.stream()).toList();
    }

    private static List<ShardStatus> behind(Projection projection) {
        return join(projection.status()).stream()
                .filter(shard -> !shard.isCurrent())
                .toList();
    }

    /** Each of the others cancels out only one equal line. */
    private static List<String> without(List<String> lines, List<String> others) {
        List<String> rest = new ArrayList<>(lines);
        others.forEach(rest::remove);
        return rest;
    }

    /** The members have the same state, and their indices match their rows. */
    void replicas() {
        for (Replica<?> shard : life.anyNode().shards()) {
            var comparison = join(shard.admin().verify(TIMEOUT));
            assertThat(comparison.differing()).as("%s", comparison).isEmpty();
            assertThat(comparison.unanswered()).as("%s", comparison).isEmpty();
        }
    }

    /** Lists and counts the orders of the table, or of an index. */
    private void orders(Node node, String index, String mail) {
        List<String> expected = life.model.orderLines(!index.isEmpty(), mail);
        list(node, next -> new Application.Orders(index, mail, next), expected);
        var count = new Application.OrderCount(new Application.Orders(index, mail, Optional.empty()));
        WrongAnswer.unlessEqual(node, count, node.query(count), new RowCount(expected.size(), true));
    }

    private static void value(Node node, Query<Integer> query, int expected) {
        WrongAnswer.unlessEqual(node, query, node.query(query), expected);
    }

    private static void list(Node node, Function<Optional<String>, Query<Lines>> query, List<String> expected) {
        List<String> lines = new ArrayList<>();
        Optional<String> next = Optional.empty();
        do {
            Lines page = node.query(query.apply(next));
            lines.addAll(page.lines());
            next = page.next();
        } while (next.isPresent());
        WrongAnswer.unlessEqual(node, query.apply(Optional.empty()), lines, expected);
    }
}
