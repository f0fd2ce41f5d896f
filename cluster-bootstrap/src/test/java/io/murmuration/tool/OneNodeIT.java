package io.murmuration.tool;

import static io.murmuration.tool.AdminNodes.LONG;
import static io.murmuration.tool.AdminNodes.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.Placement;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.ShardedService;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Follows the manual's procedures with a service that starts on one node. */
@Tag("slow")
@Tag("parallel")
public final class OneNodeIT {
    private static final String ALL = "n1,n2,n3";
    private static final String NEVER = "-Dmurmuration.bootstrap-mode=never";
    private static final int ACCOUNTS = 24;
    private static final int CALLERS = 256;

    record Account(long cents) {}

    record Deposit(String id, long cents) implements Command<Long> {}

    record Balance(String id) implements Query<Long> {}

    @TempDir
    private Path root;

    private AdminNodes nodes;
    private ShardedGroup<?> definition = service();

    /** The default definition, with its 12 shards. */
    public static ShardedGroup<Entities<Account>> service() {
        return ShardedGroup.of("bank", machine());
    }

    /** The definition after a resharding. */
    public static ShardedGroup<Entities<Account>> resharded() {
        return ShardedGroup.of("bank", machine(), ShardSettings.ofShards(3)).startingOnOneNode();
    }

    private static StateMachine<Entities<Account>> machine() {
        return Entities.startingFrom(new Account(0), Deposit.class, Deposit::id)
                .on(
                        Deposit.class,
                        (it, deposit, meta) ->
                                Applied.of(new Account(it.cents() + deposit.cents()), it.cents() + deposit.cents()))
                .answering(Balance.class, Balance::id, (it, query) -> it.cents())
                .build();
    }

    @BeforeEach
    void prepare() throws IOException {
        nodes = new AdminNodes(root, "n1");
    }

    @AfterEach
    void stopNodes() {
        nodes.close();
    }

    @Test
    void theToolsGiveOneNoticeAndWaitForNothing() throws IOException {
        fill(start("n1", "-Dmurmuration.admin.commands=Deposit"));

        assertHealthyOnOneNode();
        assertThat(nodes.run("n1", "shards").exits(0).out()).containsOnlyOnce("no redundancy");
        nodes.run("n1", "status --wait").exits(0);
        CommandRun stop =
                nodes.run("n1", "ok-to-stop n1 --wait --discover --timeout 40s").exits(1);
        assertThat(stop.out().lines()).hasSize(2).last().asString().contains("n1 is the only node");
        assertThat(stop.err()).doesNotContain("Waiting");
        assertThat(nodes.run("n1", "ok-to-stop n1 --json").exits(1).json().findValuesAsText("reason"))
                .containsOnly("no_majority");
        nodes.run("n1", "verify --service bank").exits(0);
        Path lines = Files.writeString(root.resolve("fix.jsonl"), "{\"id\": \"new\", \"cents\": 1000}\n");
        nodes.run("n1", "send Deposit", lines, "--run=fix", "--results", root.resolve("results"))
                .exits(0);
        assertThat(nodes.run("n1", "sql --format=jsonl", "select sum(cents) from entities")
                        .exits(0)
                        .out())
                .contains(String.valueOf(1000 + 7 * ACCOUNTS));

        nodes.stop("n1");
        ShardedService bank = start("n1", NEVER);
        assertHealthyOnOneNode();
        assertFilled(bank);
    }

    @Test
    void growsUnderLoadWithoutFailingOrLosingACommand() {
        // Without a bootstrap mode, the finding would remain until the first node restarts.
        ShardedService bank = start("n1", "--bootstrap");
        assertHealthyOnOneNode();
        AtomicBoolean grown = new AtomicBoolean();
        List<CompletableFuture<Long>> callers = new ArrayList<>();
        for (int caller = 0; caller < CALLERS; caller++) {
            callers.add(new CompletableFuture<>());
            depositUntil(grown, bank, "c" + caller, 1, callers.get(caller));
        }
        await().atMost(LONG).until(() -> result(bank.query(new Balance("c0"), LONG)) > 10);

        ShardedService second;
        try {
            second = grow();
        } finally {
            grown.set(true);
        }

        List<Long> acknowledged = callers.stream().map(AdminNodes::result).toList();
        nodes.run(ALL, "verify --service bank").exits(0);
        nodes.run(ALL, "ok-to-stop n1 --wait").exits(0);
        nodes.stop("n1");
        assertThat(balances(second, "c", CALLERS)).isEqualTo(acknowledged);
    }

    @Test
    void aNodeThatMayNotBootstrapSaysSoWithoutInternalNames() throws IOException {
        start("n1", NEVER);

        HttpURLConnection check = (HttpURLConnection)
                URI.create(nodes.url("n1") + "/ready").toURL().openConnection();
        try {
            assertThat(check.getResponseCode()).isEqualTo(500);
            assertThat(new String(check.getErrorStream().readAllBytes(), StandardCharsets.UTF_8))
                    .contains("Not Healthy", "murmuration explain")
                    .doesNotContain("Lambda");
        } finally {
            check.disconnect();
        }
    }

    @Test
    void aNewNodeDoesNotReportThatItHasLostAMembership() {
        definition = resharded();
        List<String> logged = new CopyOnWriteArrayList<>();
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                logged.add(event.getFormattedMessage());
            }
        };
        Logger log = (Logger) LoggerFactory.getLogger("io.murmuration.sharding");
        appender.start();
        log.addAppender(appender);
        try {
            result(start("n1", "--bootstrap").ready());
            start("n2", "--members", ALL, NEVER);

            await().atMost(LONG).until(() -> logged.stream().anyMatch(line -> line.contains("erasing this replica")));
            assertThat(logged).noneMatch(line -> line.contains("no longer a member"));
        } finally {
            log.detachAppender(appender);
        }
    }

    @Test
    void aBackupOfOneNodeIsRestoredOnOneNodeAndGrows() {
        fill(start("n1"));
        nodes.run("n1", "backup --out", backup()).exits(0);
        nodes.stop("n1");

        assertThat(restore().exits(2).err()).contains("--fewer-nodes");
        startRestored();

        assertFilled(grow());
    }

    @ParameterizedTest(name = "starts on one node: {0}")
    @ValueSource(booleans = {true, false})
    void aBackupOfThreeNodesIsRestoredOnOneNodeAndGrows(boolean startsOnOneNode) {
        definition = startsOnOneNode ? resharded() : ShardedGroup.of("bank", machine(), new ShardSettings(3, 3));
        List<ShardedService> three = new ArrayList<>();
        for (String name : ALL.split(",", -1)) {
            three.add(start(name, "--members", ALL, "--data-dir", root.resolve("old-" + name) + ""));
        }
        fill(three.get(0));
        nodes.run(ALL, "shards --wait --timeout 3m").exits(0);
        assertThat(findings(ALL)).doesNotContain("NO_REDUNDANCY");
        nodes.run(ALL, "backup --out", backup()).exits(0);
        List.of(ALL.split(",", -1)).forEach(nodes::stop);

        startRestored();

        assertFilled(grow());
    }

    @Test
    void thePrintedStepsOfAnUndoWork() throws Exception {
        ShardedService bank = start("n1");
        fill(bank);
        Path archive = root.resolve("archive");
        ArchiveFollower follower = new ArchiveFollower(nodes, "n1", archive);
        JsonNode steps;
        try {
            follower.awaitNow();
            result(bank.ask(new Deposit("a0", 666), LONG));
            follower.awaitNow();
            List<String> times = CommandRun.of("entity", "history", "a0", "--archive", archive, "--json")
                    .exits(0)
                    .json()
                    .findValuesAsText("restoreUntil");
            String until = times.get(times.size() - 1);
            steps = nodes.run("n1", "undo --json", archive, "--until", until, "--out", backup(), "--data-dir", copy())
                    .exits(0)
                    .json()
                    .path("steps");
        } finally {
            follower.stop();
        }

        nodes.stop("n1");
        for (JsonNode step : steps) {
            for (JsonNode line : step.path("lines")) {
                List<String> words = new ArrayList<>();
                line.path("words").forEach(word -> words.add(word.asText()));
                if (step.path("step").asText().equals("start")) {
                    bank = start("n1", words.toArray(String[]::new));
                    // The lists to review exit with 1 until each shard has a leader.
                    await().atMost(LONG)
                            .untilAsserted(() ->
                                    nodes.run("n1", "timers --service bank").exits(0));
                } else {
                    CommandRun.of(words.stream().skip(1).toArray()).exits(0);
                }
            }
        }

        assertFilled(bank);
        assertHealthyOnOneNode();
    }

    @Test
    void aTimeBeforeTheGrowthIsRestoredOnTwoNodesAndGrowsAgain() throws Exception {
        definition = resharded();
        ShardedService bank = start("n1", "--bootstrap");
        fill(bank);
        Path archive = root.resolve("archive");
        ArchiveFollower follower = new ArchiveFollower(nodes, "n1", archive, "--discover");
        try {
            follower.awaitNow();
            Instant before = Instant.now();
            follower.awaitNow();
            result(bank.ask(new Deposit("a0", 666), LONG));
            grow();
            nodes.run("n2", "undo --discover", archive, "--until", before, "--out", backup())
                    .exits(0);
        } finally {
            follower.stop();
        }

        List.of(ALL.split(",", -1)).forEach(nodes::stop);
        for (String name : List.of("n2", "n3")) {
            String directory = "--data-dir=" + copy() + name;
            CommandRun.of("restore", backup(), directory, "--node", name, "--members=n2,n3", "--fewer-nodes")
                    .exits(0);
            bank = start(name, "--data-dir", copy() + name, "--members", ALL, NEVER);
        }
        assertFilled(bank);
        nodes.run("n2", "release --confirm bank").exits(0);
        start("n1", "--data-dir", copy() + "n1", "--members", ALL, NEVER);

        JsonNode shards =
                nodes.run("n2", "shards --wait --json --timeout 3m").exits(0).json();
        assertThat(shards.findValues("voters")).hasSize(3).allMatch(voters -> voters.size() == 3);
    }

    @Test
    void anExportIsImportedWithOtherShards() {
        fill(start("n1"));
        Path file = root.resolve("bank.jsonl");
        nodes.run("n1", "export --discover --out", file, "--definition", OneNodeIT.class.getName() + ".service")
                .exits(0);
        nodes.stop("n1");

        CommandRun.of("import", file, "--out", backup(), "--definition", OneNodeIT.class.getName() + ".resharded")
                .exits(0);
        definition = resharded();

        assertThat(result(startRestored().admin().placement(LONG)).shards()).hasSize(3);
    }

    private ShardedService start(String name, String... options) {
        List<String> all = new ArrayList<>(List.of(options));
        all.add(nodes.seedOption());
        return nodes.start(name, all.toArray(String[]::new)).start(definition);
    }

    private CommandRun restore(String... more) {
        List<Object> all = new ArrayList<>(List.of("restore", backup(), "--data-dir", copy()));
        all.addAll(List.of("--node", "n1", "--members", "n1"));
        all.addAll(List.of(more));
        return CommandRun.of(all.toArray());
    }

    private ShardedService startRestored() {
        restore("--fewer-nodes").exits(0);
        ShardedService bank = start("n1", "--data-dir", copy().toString(), NEVER);
        if (definition.startsOnOneNode()) {
            assertHealthyOnOneNode();
        } else {
            await().atMost(LONG)
                    .untilAsserted(() ->
                            assertThat(nodes.run("n1", "shards").exits(1).out()).contains("Add a node"));
        }
        assertFilled(bank);
        return bank;
    }

    /** Adds two nodes as the tutorial does, and returns the service on one of them. */
    private ShardedService grow() {
        ShardedService second = start("n2", "--members", ALL, NEVER);
        start("n3", "--members", ALL, NEVER);
        await().atMost(LONG).ignoreExceptions().until(() -> isReady("n2") && isReady("n3"));

        JsonNode shards =
                nodes.run("n1", "shards --wait --json --timeout 5m").exits(0).json();

        assertThat(shards.findValues("voters")).hasSize(definition.shards()).allMatch(voters -> voters.size() == 3);
        Placement placement = result(second.admin().placement(LONG));
        assertThat(placement.placementVoters()).hasSize(3);
        await().atMost(LONG).untilAsserted(() -> assertThat(findings(ALL)).doesNotContain("NO_REDUNDANCY"));
        return second;
    }

    private boolean isReady(String name) throws IOException {
        HttpURLConnection check = (HttpURLConnection)
                URI.create(nodes.url(name) + "/ready").toURL().openConnection();
        try {
            return check.getResponseCode() == 200;
        } finally {
            check.disconnect();
        }
    }

    private void assertHealthyOnOneNode() {
        assertThat(nodes.run("n1", "shards --wait --timeout 40s").exits(0).out())
                .contains("bank is balanced.");
        nodes.run("n1", "explain --wait").exits(0);
        await().atMost(LONG)
                .untilAsserted(() ->
                        assertThat(nodes.run("n1", "explain").exits(0).out()).containsOnlyOnce("NO_REDUNDANCY"));
    }

    private List<String> findings(String names) {
        return nodes.run(names, "explain --json").json().findValuesAsText("kind");
    }

    /** Keeps one keyed command in flight, and ends with the number that were acknowledged. */
    private static void depositUntil(
            AtomicBoolean enough, ShardedService bank, String id, long number, CompletableFuture<Long> end) {
        var _ = bank.ask(id + "-" + number, new Deposit(id, 1), LONG).whenCompleteAsync((balance, failure) -> {
            if (failure != null) {
                end.completeExceptionally(failure);
            } else if (balance != number) {
                end.completeExceptionally(new AssertionError(id + " has " + balance + " after deposit " + number));
            } else if (enough.get()) {
                end.complete(number);
            } else {
                depositUntil(enough, bank, id, number + 1, end);
            }
        });
    }

    private static void fill(ShardedService bank) {
        IntStream.range(0, ACCOUNTS)
                .mapToObj(number -> bank.ask(new Deposit("a" + number, 7), LONG))
                .toList()
                .forEach(AdminNodes::result);
    }

    private static void assertFilled(ShardedService bank) {
        assertThat(balances(bank, "a", ACCOUNTS)).containsOnly(7L);
    }

    private static List<Long> balances(ShardedService bank, String prefix, int count) {
        return IntStream.range(0, count)
                .mapToObj(number -> result(bank.query(new Balance(prefix + number), LONG)))
                .toList();
    }

    private Path backup() {
        return root.resolve("backup");
    }

    private Path copy() {
        return root.resolve("restored");
    }
}
