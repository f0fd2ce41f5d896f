package io.murmuration.tool;

import static io.murmuration.tool.AdminNodes.LONG;
import static io.murmuration.tool.AdminNodes.counter;
import static io.murmuration.tool.AdminNodes.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.Replica;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.ShardedService;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A script runs {@code murmuration recover} on both survivors. */
@Tag("slow")
@Tag("parallel")
final class RecoveredTwiceIT {
    private static final String SHORT_TIMEOUT = "-Dmurmuration.election-timeout=200ms";

    @TempDir
    private Path root;

    private AdminNodes nodes;

    @BeforeEach
    void reservePorts() throws IOException {
        nodes = new AdminNodes(root, "n1,n2,n3");
    }

    @AfterEach
    void stopNodes() {
        nodes.close();
    }

    private Replica<Long> start(String name, String... options) {
        return nodes.start(name, options).start(counter("sums"));
    }

    /** Returns what the recovery on n3 has printed. */
    private String recoverOnN2AndN3() {
        List.of("n1", "n2", "n3").forEach(this::start);
        nodes.run("n1,n2,n3", "status --wait").exits(0);
        List.of("n1", "n2", "n3").forEach(nodes::stop);
        String printed = "";
        for (String node : List.of("n2", "n3")) {
            printed = CommandRun.of("recover", "--data-dir", root.resolve(node), "--group=sums", "--confirm=sums")
                    .exits(0)
                    .out();
        }
        return printed;
    }

    private String awaitFinding(String node, String text) {
        return await().atMost(LONG).until(() -> nodes.run(node, "explain").out(), out -> out.contains(text));
    }

    @Test
    void theShorterHistoryHaltsUntilAnOperatorKeepsIt() {
        recoverOnN2AndN3();
        Replica<Long> longer = start("n3", SHORT_TIMEOUT);
        for (int command = 0; command < 10; command++) {
            result(longer.ask(new AdminNodes.Add(1), LONG));
        }
        start("n2", SHORT_TIMEOUT);

        Matcher token = Pattern.compile("keep-history = (n2-\\w+)").matcher(awaitFinding("n2", "recovered twice"));
        assertThat(token.find()).isTrue();
        awaitFinding("n3", "That replica has halted");
        assertThat(nodes.run("n2,n3", "status").exits(1).out()).contains("duplicate");

        nodes.stop("n2");
        Replica<Long> kept = start("n2", SHORT_TIMEOUT, "-Dmurmuration.keep-history=" + token.group(1));
        String advice = awaitFinding("n3", "That group may be serving");
        Long sum = result(kept.read(state -> state));
        assertThat(sum).isZero();
        assertThat(nodes.follow("n2,n3", advice, "status").exits(1).out()).contains("different groups of this name");

        nodes.stop("n2");
        await().during(Duration.ofSeconds(10))
                .atMost(LONG)
                .until(() -> nodes.run("n3", "explain").out().contains("OTHER_GROUP: n2"));
        nodes.run("n3", "dismiss n1").exits(1);
        assertThat(nodes.follow("n3", advice, "dismiss").exits(0).out()).contains("sums/n3: dismissed");
        nodes.run("n3", "explain").exits(0);
    }

    @Test
    void theShorterHistoryIsErasedAndItsNodeAdded() {
        String nextSteps = recoverOnN2AndN3();
        Replica<Long> longer = start("n3", SHORT_TIMEOUT);
        IntStream.range(0, 10).forEach(command -> result(longer.ask(new AdminNodes.Add(1), LONG)));
        start("n2", SHORT_TIMEOUT);
        String erase = Remedies.commandIn(awaitFinding("n2", "recovered twice"), "erase");
        assertThat(Remedies.commandIn(awaitFinding("n3", "That replica has halted"), "erase"))
                .isEqualTo(erase)
                .isEqualTo(Remedies.commandIn(nextSteps, "erase"));

        nodes.run("n2", erase).exits(0);
        nodes.stop("n2");
        Replica<Long> added = start("n2", SHORT_TIMEOUT, "-Dmurmuration.bootstrap-mode=never");
        nodes.follow("n3", nextSteps, "members add", "n2").exits(0);

        assertThat(result(added.<Long>read(sum -> sum))).isEqualTo(10);
    }

    @Test
    void theCommandLineComparesNodesThatCannotReachEachOther() throws IOException {
        try (AdminNodes elsewhere = new AdminNodes(Files.createDirectory(root.resolve("other")), "n2")) {
            nodes.start("n1", "-Dmurmuration.members=[n1]").start(counter("sums"));
            elsewhere.start("n2").start(counter("sums"));
            nodes.run("n1", "explain --wait").exits(0);
            elsewhere.run("n2", "explain --wait").exits(0);

            for (String command : List.of("status", "explain")) {
                CommandRun both = nodes.run("n1", command + " --json --url", elsewhere.url("n2"));
                assertThat(both.exits(1).json().path("conflicts").get(0).asText())
                        .contains("sums: OTHER_GROUP", " on n1", " on n2");
            }
        }
    }

    private ShardedService startService(String name) {
        return nodes.start(name, nodes.seedOption(), "-Dmurmuration.sharding.refresh-interval=200ms")
                .start(ShardedGroup.of(
                        "sums",
                        counter("any").machine(),
                        AdminNodes.Add.class,
                        add -> "key",
                        ShardSettings.ofShards(1)));
    }

    @Test
    void oneHistoryOfEachGroupOfAShardedServiceRemains() {
        List<ShardedService> services = List.of(startService("n1"), startService("n2"), startService("n3"));
        result(services.get(0).ask(new AdminNodes.Add(5), LONG));
        nodes.run("n1", "shards --wait").exits(0);
        List.of("n3", "n2", "n1").forEach(nodes::stop);
        for (String node : List.of("n1", "n2")) {
            String lost = node.equals("n1") ? "--lost=n2,n3" : "--lost=n1,n3";
            CommandRun.of("recover", "--data-dir", root.resolve(node), "--service=sums", lost, "--confirm=sums")
                    .exits(0);
        }

        services = List.of(startService("n1"), startService("n2"));

        await().atMost(LONG).until(() -> {
            List<String> roles = nodes.run("n1,n2", "status --json").json().findValuesAsText("role");
            return roles.stream().filter("leader"::equals).count() == 2
                    && roles.stream()
                                    .filter(List.of("duplicate", "superseded")::contains)
                                    .count()
                            == 2;
        });
        services.forEach(service -> result(service.ask(new AdminNodes.Add(1), LONG)));
    }
}
