package io.murmuration.examples.bank.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.Group;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.examples.bank.client.BankClient;
import io.murmuration.examples.bank.client.Books;
import io.murmuration.examples.bank.client.Call;
import io.murmuration.examples.bank.client.Reply;
import io.murmuration.examples.bank.ledger.BankCommand;
import io.murmuration.examples.bank.ledger.Ledger;
import io.murmuration.examples.bank.ledger.ShardLedger;
import io.murmuration.tool.MurmurationCommand;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Tests the HTTP API and the command line of a sharded bank. The tests share its node, and use their own accounts. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("extended")
class ShardedBankTest {
    private static final Duration WITHIN = Duration.ofSeconds(30);

    @TempDir
    private static Path dir;

    private final StringWriter output = new StringWriter();
    private OneNodeBank bank;
    private BankClient client;

    @BeforeAll
    void start() {
        bank = new OneNodeBank(dir);
        client = new BankClient(List.of(URI.create(bank.url())), WITHIN);
    }

    @AfterAll
    void stop() {
        client.close();
        bank.close();
    }

    @Test
    void showsATransferAsPendingAndInFlightUntilItIsCompletedOrRefunded() throws Exception {
        String key = "a/b c+d&e=%";
        send(Call.open("alice"));
        send(Call.open("bob"));
        send(Call.payment(null, "alice", 100, null));
        AutoCloseable pause = bank.pauseDeliveries();

        Reply.Answered sent = send(Call.payment("alice", "bob", 30, key));
        assertThat(run("transfer", "alice", "nobody", "20", "--key", "back", "--timeout", "2s"))
                .isEqualTo(Exit.UNKNOWN);

        assertThat(sent.status()).isEqualTo(202);
        assertThat(sent.body().at("/from/balance").asLong()).isEqualTo(70);
        assertThat(send(Call.transferState("alice", key)).state()).isEqualTo("pending");
        assertThat(send(Call.get("/total")).body().toString())
                .endsWith("\"inFlight\":50,\"pending\":2,\"shards\":4,\"snapshot\":false}");
        assertThat(run("total")).isZero();
        assertThat(output.toString()).contains("Pending:", "--key back", "50 cents in flight", "not one snapshot");

        pause.close();

        assertThat(run("transfer", "alice", "bob", "30", "--key", key, "--timeout", "30s"))
                .isZero();
        assertThat(run("transfer", "alice", "nobody", "20", "--key", "back", "--timeout", "30s"))
                .isEqualTo(Exit.REJECTED);
        assertThat(output.toString()).contains("bob was credited", "Refunded: no-such-account");
        assertThat(Books.of(client, WITHIN)).containsAllEntriesOf(Map.of("alice", 70L, "bob", 30L));
        assertThat(send(Call.payment("alice", "bob", 71, "poor")).code()).isEqualTo("insufficient-funds");
        assertThat(send(Call.transferState("alice", "poor")).state()).isEqualTo("refused");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 20, 1000})
    void pagesThroughTheAccountsOfAllShardsInOrder(int limit) throws Exception {
        List<String> accounts = IntStream.range(10, 30).mapToObj(i -> "zz" + i).toList();
        for (String account : accounts) {
            send(Call.open(account));
        }
        List<String> listed = new ArrayList<>();

        for (String after = "zz"; after != null; ) {
            JsonNode page = send(Call.get("/accounts?limit=" + limit + "&after=" + after))
                    .body();
            assertThat(page.get("accounts").size())
                    .isEqualTo(Math.min(limit, accounts.size() - listed.size()))
                    .isPositive();
            listed.addAll(page.findValuesAsText("account"));
            after = page.get("next").textValue();
        }

        assertThat(listed).isEqualTo(accounts);
    }

    @ParameterizedTest
    @CsvSource({
        "/total?consistency=local, 400, cannot be local",
        "/accounts?consistency=local, 400, cannot be local",
        "/accounts/nobody, 404, is not open",
        "/transfers?from=alice&key=never, 404, has no transfer with this key",
        "/transfers?from=alice, 400, Idempotency-Key",
        "/transfers?key=k, 400, account id",
        "/murmuration/groups/bank/views, 404, see /placement"
    })
    void explainsWhyARequestIsRefused(String path, int status, String detail) throws Exception {
        Reply.Answered answer = send(Call.get(path));

        assertThat(answer.status()).isEqualTo(status);
        assertThat(answer.body().path("detail").asText()).contains(detail);
    }

    @Test
    void loadsDependentRowsInOrderAndOnlyOnce() throws Exception {
        Path file = Files.writeString(dir.resolve("rows.csv"), "r1,,x,50\nr2,x,y,30\nr3,y,w,20\nr4,w,,15\nr5,w,,15\n");

        assertThat(run("load", file.toString(), "--in-flight", "1")).isZero();
        assertThat(run("load", file.toString())).isZero();

        assertThat(output.toString()).contains("Accepted 4, refused 1", "Resuming: 5 rows");
        assertThat(Books.of(client, WITHIN)).containsAllEntriesOf(Map.of("x", 20L, "y", 10L, "w", 5L));
    }

    @Test
    void executesTheRowsThatARecoveredShardHasLostOnlyWhenAskedAndNoOtherRowTwice(@TempDir Path home) throws Exception {
        Path file = home.resolve("rows.csv");
        List<String> accounts = IntStream.range(10, 22).mapToObj(i -> "a" + i).toList();
        Files.write(
                file, accounts.stream().map(name -> name + ",," + name + ",5").toList());
        int shard = accounts.stream()
                .map(ShardLedger.service(4)::shardOf)
                .distinct()
                .toList()
                .get(1);
        String group = ShardLedger.service(4).groupName(shard);
        Path copy = Files.createDirectory(home.resolve("copy"));
        try (OneNodeBank first = new OneNodeBank(home)) {
            Path earlier = Files.write(
                    home.resolve("earlier.csv"),
                    accounts.stream()
                            .map(name -> "e" + name + ",," + name + ",1")
                            .toList());
            assertThat(load(earlier, first, home)).as(output::toString).isZero();
        }
        try (Stream<Path> all = Files.walk(home.resolve("n1"))) {
            for (Path path : all.toList()) {
                Files.copy(path, copy.resolve(home.relativize(path)));
            }
        }
        try (OneNodeBank original = new OneNodeBank(home)) {
            assertThat(load(file, original, home)).as(output::toString).isZero();
        }
        new CommandLine(MurmurationCommand.class)
                .setOut(new PrintWriter(output, true))
                .execute("recover", "--data-dir=" + copy.resolve("n1"), "--group=" + group, "--confirm=" + group);
        assertThat(output.toString()).contains("Recovered.");

        try (OneNodeBank recovered = new OneNodeBank(copy);
                BankClient reader = new BankClient(List.of(URI.create(recovered.url())), WITHIN)) {
            assertThat(load(file, recovered, home)).as(output::toString).isEqualTo(Exit.REJECTED);
            assertThat(load(file, recovered, home, "--resend"))
                    .as(output::toString)
                    .isZero();
            assertThat(load(file, recovered, home, "--resend"))
                    .as(output::toString)
                    .isZero();
            assertThat(load(file, recovered, home)).as(output::toString).isZero();

            Map<String, Long> books = Books.of(reader, WITHIN);
            assertThat(accounts).allMatch(name -> books.get(name) == 6L);
        }
    }

    private int load(Path file, OneNodeBank target, Path home, String... options) {
        Stream<String> common = Stream.of("load", file.toString(), "--url=" + target.url(), "--dir=" + home);
        return execute(Stream.concat(common, Stream.of(options)).toList());
    }

    @Test
    void statusAndExplainShowTheShards() {
        await().atMost(WITHIN).untilAsserted(() -> {
            output.getBuffer().setLength(0);
            assertThat(run("status")).as(output::toString).isZero();
            assertThat(run("explain")).as(output::toString).isZero();
            assertThat(output.toString())
                    .containsPattern("n1 +4 +4 +0")
                    .containsPattern("bank-3-of-4 +n1 +n1")
                    .contains("found no problems: n1 hosts 4 of 4 shards. The placement is balanced.");
        });
    }

    @Test
    void loadsIdsOfAnyScriptAndKnowsThemHoweverTheyAreWritten() throws Exception {
        Path file = Files.writeString(dir.resolve("names.csv"), "März-1,,José,100\nсчёт-2,Jose\u0301,李明,30\n");

        assertThat(run("load", file.toString(), "--in-flight=1")).isZero();
        assertThat(run("deposit", "Jose\u0301", "100", "--key", "Ma\u0308rz-1")).isZero();
        assertThat(run("balance", "José")).isZero();

        assertThat(output.toString()).contains("José: 70 cents");
        assertThat(send(Call.get("/accounts/Jose%CC%81")).body().path("balance").asLong())
                .isEqualTo(70);
        assertThat(Books.of(client, WITHIN)).containsEntry("José", 70L).containsEntry("李明", 30L);
        assertThat(send(Call.transferState("José", "счёт-2"))
                        .body()
                        .at("/to/account")
                        .asText())
                .isEqualTo("李明");
    }

    @Test
    void refusesTheDirectoryOfAnotherKindOfBankWithoutTouchingIt() throws Exception {
        Path sharded = Files.createDirectory(dir.resolve("sharded"));
        Path unsharded = Files.createDirectory(dir.resolve("unsharded"));
        new OneNodeBank(sharded).close();
        try (MurmurationNode node = OneNodeBank.startNode(unsharded)) {
            OneNodeBank.join(node.start(Group.of("bank", Ledger.machine())).ask(new BankCommand.Open("a"), WITHIN));
        }

        assertRefused(sharded, "with 4 shards, and that number is fixed; start it with --shards 4", "--shards=5");
        assertRefused(sharded, "start it with --shards 4");
        assertRefused(unsharded, "an unsharded bank, which cannot be split", "--shards=4");
    }

    private void assertRefused(Path data, String message, String... options) throws IOException {
        Map<Path, String> before = files(data);
        for (List<String> command : List.of(List.of("up"), List.of("node", "--id=n1"))) {
            List<String> arguments = new ArrayList<>(command);
            arguments.add("--dir=" + data);
            arguments.addAll(List.of(options));
            output.getBuffer().setLength(0);
            assertThat(execute(arguments)).isEqualTo(Exit.REJECTED);
            assertThat(output.toString()).contains(message);
        }
        assertThat(files(data)).isEqualTo(before);
    }

    private static Map<Path, String> files(Path data) throws IOException {
        try (Stream<Path> all = Files.walk(data)) {
            return all.collect(Collectors.toMap(
                    path -> path,
                    path -> path.toFile().length() + " " + path.toFile().lastModified()));
        }
    }

    private Reply.Answered send(Call call) throws InterruptedException {
        return (Reply.Answered) client.send(call, WITHIN);
    }

    private int run(String... arguments) {
        return execute(Stream.concat(Stream.of(arguments), Stream.of("--url=" + bank.url(), "--dir=" + dir))
                .toList());
    }

    private int execute(List<String> arguments) {
        PrintWriter out = new PrintWriter(output, true);
        return BankMain.line().setOut(out).setErr(out).execute(arguments.toArray(String[]::new));
    }
}
