package io.murmuration.tool;

import static io.murmuration.tool.AdminNodes.LONG;
import static io.murmuration.tool.AdminNodes.counter;
import static io.murmuration.tool.AdminNodes.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.Finding;
import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.StateMachine;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A replica that has diverged answers nothing, and the remedies in its finding work as they are written. */
@Tag("extended")
@Tag("parallel")
final class DivergedReplicasIT {
    private static final String ALL = "n1,n2,n3";
    private static final Duration SHORT = Duration.ofMillis(300);

    /** While it is set, the next {@link Seat} is decoded wrongly, as by faulty memory on one node. */
    private static final AtomicBoolean FLIPS = new AtomicBoolean();

    record Ticket(String code) {}

    record Sell() implements Command<String> {}

    record Seat(int row) {
        Seat {
            row += row > 0 && FLIPS.getAndSet(false) ? 1 : 0;
        }
    }

    record Reserve(String seat) implements Command<Void> {}

    sealed interface Count {
        long value();
    }

    record OldCount(long value) implements Count {}

    record NewCount(long value) implements Count {}

    @TempDir
    private Path root;

    private AdminNodes nodes;
    private final Map<String, Replica<?>> replicas = new TreeMap<>();

    @AfterEach
    void stop() {
        nodes.close();
    }

    private static Group<Ticket> tickets(Supplier<String> codes) {
        return Group.of(
                "tickets",
                StateMachine.startingFrom(new Ticket(""))
                        .on(Sell.class, (ticket, sell, meta) -> {
                            String code = codes.get();
                            return Applied.of(new Ticket(code), code);
                        })
                        .covering(Sell.class));
    }

    @Test
    void withoutAMajorityOnlyTheLeaderKeepsTheStateThatCallersHaveSeen() throws Exception {
        nodes = new AdminNodes(root, ALL);
        deploy(ALL, tickets(() -> UUID.randomUUID().toString()));
        leadOn("n2");

        Ticket sold = new Ticket(result(replicas.get("n1").ask(new Sell(), LONG)));

        for (String name : List.of("n1", "n3")) {
            assertThat(awaitDiverged(name)).contains("has diverged from n2");
            requireNoAnswers(name);
        }
        Replica<?> survivor = replicas.get("n2");
        await().atMost(LONG).untilAsserted(() -> {
            var status = result(survivor.status());
            assertThat(status.snapshot()).isEqualTo(status.applied());
        });

        nodes.run("n2", "snapshot").exits(0);
        deploy(ALL, tickets(() -> "fixed"));
        for (String name : List.of("n1", "n3")) {
            String finding = awaitDiverged(name);
            requireNoAnswers(name);
            nodes.follow(name, finding, "reseed").exits(0);
        }

        requireEverywhere(sold);
        result(replicas.get("n3").ask(new Sell(), LONG));
        deploy("n1", tickets(() -> "fixed"));
        requireEverywhere(new Ticket("fixed"));
    }

    @Test
    void ofTwoVotersAnOperatorCanKeepTheStateOfTheOneThatHasStopped() throws Exception {
        nodes = new AdminNodes(root, "n1,n2");
        deploy("n1", counter("sums", () -> 2));
        deploy("n2", counter("sums"));
        leadOn("n1");
        result(replicas.get("n1").ask(new AdminNodes.Add(5), LONG));

        String finding = awaitDiverged("n2");
        assertThat(finding).contains("has diverged from n1", "its state hashes to");
        requireNoAnswers("n2");

        deploy("n1", counter("sums"));
        nodes.run("n1", "reseed --group sums --timeout 3s");
        nodes.awaitFinding("n1", "NOT_APPLIED");
        deploy("n2", counter("sums"), "-D" + finding.replaceAll(".*(murmuration.keep-history) = (\\S+).*", "$1=$2"));
        requireEverywhere(5L);

        deploy("n2", counter("sums"));
        requireEverywhere(5L);
    }

    @Test
    void verifyStopsAMemberWhoseEntitiesDiffer() throws Exception {
        nodes = new AdminNodes(root, ALL);
        deploy(
                ALL,
                Group.of(
                        "seats",
                        Entities.startingFrom(new Seat(0), Reserve.class, Reserve::seat)
                                .on(Reserve.class, (seat, reserve, meta) -> Applied.of(new Seat(1)))
                                .build()));
        result(replicas.get("n1").ask(new Reserve("a"), LONG));
        nodes.run(ALL, "explain --wait").exits(0);
        nodes.run("n1", "verify").exits(0);

        FLIPS.set(true);
        String verdict = nodes.run("n1", "verify").exits(1).out();

        String faulty = verdict.replaceAll("(?s).*the state of (n\\d) differs.*", "$1");
        assertThat(awaitDiverged(faulty)).contains("has diverged from the majority");
        requireNoAnswers(faulty);
        nodes.follow(faulty, verdict, "reseed").exits(0);
        nodes.run("n1", "verify").exits(0);
    }

    /** The release before a restructuring, whose only form is {@link OldCount}. */
    private static Group<OldCount> oldCounts() {
        return Group.of(
                "counts",
                StateMachine.startingFrom(new OldCount(0))
                        .on(AdminNodes.Add.class, (count, add, meta) -> Applied.of(count, 0L))
                        .covering(AdminNodes.Add.class));
    }

    /** Only an amount converts the state. */
    private static Group<Count> newCounts() {
        return Group.of(
                "counts",
                StateMachine.<Count>startingFrom(new NewCount(0))
                        .on(
                                AdminNodes.Add.class,
                                (count, add, meta) -> Applied.of(
                                        add.amount() == 0 ? count : new NewCount(count.value() + add.amount()), 0L))
                        .covering(AdminNodes.Add.class));
    }

    @Test
    void aMemberWhoseStateStillHasTheOldFormHasNotDiverged() throws Exception {
        nodes = new AdminNodes(root, ALL);
        deploy(ALL, oldCounts());
        leadOn("n1");
        result(replicas.get("n3").admin().snapshot(LONG));
        deploy(ALL, newCounts());

        result(replicas.get("n1").ask(new AdminNodes.Add(0), LONG));
        await().atMost(LONG).until(() -> nodes.run("n1", "verify").out().contains("the state of n3 differs"));

        result(replicas.get("n1").ask(new AdminNodes.Add(1), LONG));
        requireEverywhere(new NewCount(1));
        nodes.run("n1", "verify").exits(0);
    }

    /** Starts or restarts these nodes, one at a time. */
    private void deploy(String names, Group<?> group, String... options) {
        for (String name : names.split(",", -1)) {
            if (replicas.containsKey(name)) {
                nodes.stop(name);
            }
            replicas.put(name, nodes.start(name, options).start(group));
        }
    }

    private void leadOn(String name) {
        nodes.run(String.join(",", replicas.keySet()), "explain --wait").exits(0);
        result(replicas.get(name).admin().transferLeadership(name, LONG));
    }

    private String awaitDiverged(String name) {
        return nodes.awaitFinding(name, Finding.Kind.DIVERGED.name());
    }

    private void requireNoAnswers(String name) throws IOException, InterruptedException {
        Replica<?> replica = replicas.get(name);
        Stream.<CompletionStage<?>>of(
                        replica.readIndexed(state -> true, SHORT),
                        replica.readLocal(state -> true),
                        replica.admin().backup(SHORT))
                .forEach(answer -> assertThat(answer.handle((value, failure) -> failure))
                        .succeedsWithin(LONG)
                        .isNotNull());
        try (HttpClient http = HttpClient.newHttpClient()) {
            HttpRequest ready = HttpRequest.newBuilder(URI.create(nodes.url(name) + "/ready"))
                    .build();
            assertThat(http.send(ready, HttpResponse.BodyHandlers.discarding()).statusCode())
                    .isNotEqualTo(200);
        }
    }

    private void requireEverywhere(Object state) {
        replicas.forEach((name, replica) ->
                await(name).atMost(LONG).ignoreExceptions().until(() -> stateOf(replica), state::equals));
    }

    private static Object stateOf(Replica<?> replica) {
        return replica.<Object>readIndexed(state -> state, SHORT)
                .toCompletableFuture()
                .join()
                .value();
    }
}
