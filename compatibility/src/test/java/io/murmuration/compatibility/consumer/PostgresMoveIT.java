package io.murmuration.compatibility.consumer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.murmuration.testkit.jvm.FreePorts;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the shell blocks of "Move from PostgreSQL" in order, with a packaged shop and the packaged tool. */
@Tag("slow")
final class PostgresMoveIT {
    private static final Path GUIDE = Path.of("../docs/operations/from-postgresql.md");
    private static final String SERVER = System.getenv("MURMURATION_POSTGRES");
    private static final String CLASSES = " --class-path shop.jar --definition com.example.Shop.service";
    private static final String START = "java -jar shop.jar";
    private static final Duration WAIT = Duration.ofMinutes(2);
    private static final int CUSTOMERS = 20;

    private final List<Integer> ports = FreePorts.take(3);
    private final int web = ports.get(0);
    private final int management = ports.get(1);
    private final String database = "shop_" + web;
    private final Map<Integer, BigDecimal> oldTables = new TreeMap<>();
    private Map<Integer, BigDecimal> model;
    private Deque<String> steps;
    private Project project;
    private Child node;
    private int lastOrder = 1000;

    @AfterEach
    void close() throws IOException {
        if (node != null) {
            node.close();
        }
        if (project != null) {
            project.close();
        }
    }

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void theReportEqualsTheModelAfterEachMove(@TempDir Path temporary) throws Exception {
        assumeTrue(SERVER != null, "Run this through .ci/with-postgres.");
        project = new Project(temporary);
        steps = new ArrayDeque<>(blocks("sh"));
        build();
        createOldTables();
        follow("create table revenue");

        sellInTheOldShop();
        follow("--data-dir rehearsal");
        assertServes(oldTables);

        stop();
        sellInTheOldShop();
        follow("--data-dir live");
        assertWaitsForARebuild();
        follow("rebuild");
        assertServes(oldTables);

        follow("--out nightly");
        Map<Integer, BigDecimal> backedUp = Map.copyOf(model);
        assertServes(model);
        stop();
        follow("--data-dir restored");
        assertWaitsForARebuild();
        follow("rebuild");
        assertTable("revenue_before_restore");
        assertServes(backedUp);

        follow("--out last");
        backedUp = Map.copyOf(model);
        // check-release replays only the commands after a backup.
        assertServes(model);
        stop();
        follow("--shards 3");
        follow("forget");
        assertServes(backedUp);
        assertThat(sql("select distinct shard from revenue order by 1")).containsExactly("0", "1", "2");
        assertThat(steps).isEmpty();

        stop();
        assertTheOtherToolsTakeTheJar();
    }

    private void build() throws Exception {
        project.writePom(
                Project.murmuration("spring-boot-starter")
                        + Project.murmuration("projections")
                        + Project.dependency("org.springframework.boot", "spring-boot-starter-web", "")
                        + Project.dependency("org.springframework.boot", "spring-boot-starter-jdbc", "")
                        + Project.dependency("org.postgresql", "postgresql", ""),
                Project.springBoot(Project.property("spring-boot-4.version")) + Project.importingMurmuration());
        project.copy(Path.of("src/test/spring-shop"), "src");
        Files.writeString(
                project.resolve("src/main/resources/application.yml"),
                blocks("yaml").get(0).replace(":25521", ":" + ports.get(2)),
                StandardOpenOption.APPEND);
        project.maven("package");
        Files.move(project.resolve("target/consumer-1.jar"), project.resolve("shop.jar"));
        Files.createDirectory(project.resolve("scratch"));
    }

    private void createOldTables() throws Exception {
        run("psql -d postgres -c 'create database " + database + "'");
        sql("create table customers as select id, 'Doe, no. ' || id as name from generate_series(1, " + CUSTOMERS
                + ") id; create table orders (id bigint primary key, customer_id int, total numeric(10, 2))");
    }

    private void sellInTheOldShop() throws Exception {
        StringBuilder inserts = new StringBuilder();
        for (int i = 0; i < 100; i++) {
            int customer = 1 + i % (CUSTOMERS - 1); // The last one has no orders.
            BigDecimal total = BigDecimal.valueOf(++lastOrder, 2);
            inserts.append("insert into orders values (%s, %s, %s);".formatted(lastOrder, customer, total));
            oldTables.merge(customer, total, BigDecimal::add);
        }
        sql(inserts.toString());
    }

    /** The report has these totals, the service has the imported orders, and new orders reach the report. */
    private void assertServes(Map<Integer, BigDecimal> totals) {
        model = new TreeMap<>(totals);
        awaitReport();
        assertThat(Http.post(web, "/customers/1/orders/1001?total=1")).startsWith("409 ");
        for (int customer = 1; customer <= CUSTOMERS; customer++) {
            BigDecimal total = BigDecimal.valueOf(++lastOrder, 2);
            assertThat(Http.post(web, "/customers/" + customer + "/orders/" + lastOrder + "?total=" + total))
                    .startsWith("200");
            model.merge(customer, total, BigDecimal::add);
        }
        awaitReport();
    }

    private void assertWaitsForARebuild() throws Exception {
        await().atMost(WAIT)
                .untilAsserted(() -> assertThat(run("murmuration projections --url http://127.0.0.1:7626 || true"))
                        .contains("projections rebuild revenue"));
        assertTable("revenue");
    }

    private void assertTheOtherToolsTakeTheJar() throws Exception {
        run("murmuration export last --out shop.jsonl" + CLASSES);
        assertThat(Files.readAllLines(project.resolve("shop.jsonl")))
                .filteredOn(line -> line.contains("Doe, no. "))
                .hasSize(CUSTOMERS);
        assertThat(run("murmuration check-release last --replay restored" + CLASSES))
                .contains("Differences: 0.");
        assertThat(run("murmuration journal dump restored --group shop-0-of-2 --class-path shop.jar"))
                .contains("Place[customer=")
                .doesNotContain("cannot be loaded");
        try (Child refused = shell("SHOP_SHARDS=many murmuration check-release last" + CLASSES)) {
            assertThat(refused.awaitExit(2))
                    .contains("cannot be loaded", "many")
                    .doesNotContain("\tat ");
        }
        assertThat(project.resolve("scratch")).isEmptyDirectory();
    }

    private void awaitReport() {
        await().atMost(WAIT).pollInterval(Duration.ofMillis(500)).untilAsserted(() -> assertTable("revenue"));
    }

    private void assertTable(String table) throws Exception {
        assertThat(sql("select customer || '=' || total from " + table + " order by customer::int"))
                .as("%s; the node's output:%n%s", table, node.output())
                .isEqualTo(model.entrySet().stream().map(Object::toString).toList());
    }

    /** Runs the next block of the guide, whose last line may start the node. */
    private void follow(String expected) throws Exception {
        String block = steps.remove();
        assertThat(block).contains(expected);
        int start = block.indexOf(START);
        run(start < 0 ? block : block.substring(0, start) + "true"); // It ends in &&.
        if (start >= 0) {
            node = shell("exec " + block.substring(start).strip() + " --server.port=" + web
                    + " --pekko.management.http.port=" + management + " --spring.datasource.url=" + SERVER + "/"
                    + database
                    + " --spring.datasource.username=murmuration --spring.datasource.password=murmuration");
            node.awaitOutput("Started Shop");
            await().atMost(WAIT).until(() -> Http.get(management, "/ready").startsWith("200"));
        }
    }

    private void stop() throws Exception {
        node.terminate();
        node.awaitExit(143);
    }

    private List<String> sql(String statement) throws Exception {
        return run("psql -XAt -c \"" + statement + "\"").lines().toList();
    }

    private String run(String script) throws Exception {
        try (Child child = shell(script)) {
            return child.awaitExit(0);
        }
    }

    private Child shell(String script) throws IOException {
        ProcessBuilder bash = project.command(
                List.of("bash", "-ec", """
                PATH=$JAVA_HOME/bin:$PATH JAVA_TOOL_OPTIONS+=' -Xmx256m'
                murmuration() { java -Djava.io.tmpdir=scratch -jar "$TOOL" "$@"; }
                """ + script.replace("127.0.0.1:7626", "127.0.0.1:" + management)));
        bash.environment()
                .putAll(Map.of(
                        "TOOL",
                        Project.TOOL.toString(),
                        "MURMURATION_ADMIN_TOKEN",
                        "0123456789abcdef".repeat(4),
                        "PGHOST",
                        "127.0.0.1",
                        "PGPORT",
                        SERVER.substring(SERVER.lastIndexOf(':') + 1),
                        "PGDATABASE",
                        database,
                        "PGUSER",
                        "murmuration",
                        "PGPASSWORD",
                        "murmuration"));
        return new Child(bash);
    }

    private static List<String> blocks(String language) throws IOException {
        return Pattern.compile("```" + language + "\n(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(GUIDE))
                .results()
                .map(block -> block.group(1))
                .toList();
    }
}
