package io.murmuration.examples.bank.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.murmuration.examples.bank.payments.PaymentFile;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LoadCommandTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private final AtomicInteger payments = new AtomicInteger();
    private final AtomicInteger writes = new AtomicInteger();

    private final Set<String> keys = ConcurrentHashMap.newKeySet();

    @TempDir
    private Path dir;

    private Path file;
    private HttpServer bank;
    private volatile String refusal = "";
    private volatile int refusedWith = 409;
    private volatile String view = "{\"groupId\":\"g1\"}";

    /** The group of the shard that holds the account b. */
    private volatile String secondShard = "h1";

    private volatile String firstShard = "g1";

    private volatile Runnable onPayment = () -> {};

    @BeforeEach
    void start() throws Exception {
        file = Files.writeString(dir.resolve("payments.csv"), "p1,,a,1\np2,,a,2\n");
        bank = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        bank.createContext("/", this::answer);
        bank.createContext("/events", exchange -> send(exchange, 200, "data: " + view + "\n\n"));
        bank.start();
    }

    @AfterEach
    void stop() {
        bank.stop(0);
    }

    @Test
    void rowsWithAnIdConflictCountAsNotAppliedAndAreRetried() {
        refusal = "idempotency-conflict";

        assertThat(load()).isEqualTo(Exit.REJECTED);
        assertThat(load()).isEqualTo(Exit.REJECTED);

        assertThat(payments).hasValue(4);
        assertThat(out.toString()).contains("refused 0, bad 0, not applied 2,");
        assertThat(err.toString()).contains("line 2: the id p2 was used for another payment");
    }

    @ParameterizedTest
    @CsvSource({"ALICE, alice", "JOSÉ, josé", "STRASSE, Straße", "ΝΊΚΟΣ, Νίκος", "ipek, İpek", "bob, b\u043Eb", "a1, a１"
    })
    void namesSimilarAccountsBeforeAnyRequestAndGoesOnOnlyIfAsked(String one, String other) throws Exception {
        Files.writeString(file, "p1,," + one + ",1\np2,,carol,1\np3,carol," + other + ",1\n");

        assertThat(load()).isEqualTo(Exit.REJECTED);
        assertThat(err.toString()).contains("Similar accounts: " + one + ", " + other, "--allow-similar-accounts");
        assertThat(writes).hasValue(0);

        assertThat(load("--allow-similar-accounts")).isZero();
        assertThat(payments).hasValue(3);
    }

    @Test
    void anAccentMakesAnotherName() throws Exception {
        Files.writeString(file, "p1,,Jose,1\np2,,José,1\np3,,Jose\u0301,1\n");

        assertThat(load()).isZero();
    }

    @Test
    void rowsThatTheBankRefusesAreNotRetried() {
        refusal = "insufficient-funds";

        assertThat(load()).isZero();
        assertThat(load()).isZero();

        assertThat(payments).hasValue(2);
        assertThat(out.toString()).contains("refused 2, bad 0, not applied 0,");
    }

    @Test
    void resumesALoadOlderThanADayOnlyWithTheOutdatedOption() throws Exception {
        refusal = "idempotency-conflict";
        load();
        refusal = "";
        try (Stream<Path> files = Files.list(dir)) {
            Path progress = files.filter(path -> path.toString().endsWith(".progress"))
                    .findFirst()
                    .orElseThrow();
            Instant then = Instant.now().minus(Duration.ofHours(25));
            // Another row has been decided since, followed by half a line.
            Files.writeString(progress, "since " + then.toEpochMilli() + "\n7\n1", StandardOpenOption.APPEND);
        }

        assertThat(load()).isEqualTo(Exit.REJECTED);
        assertThat(load()).isEqualTo(Exit.REJECTED);
        assertThat(payments).hasValue(2);
        assertThat(err.toString()).contains("began more than 24 hours ago", "--outdated");

        refusal = "idempotency-conflict";
        assertThat(load("--outdated")).isEqualTo(Exit.REJECTED);
        refusal = "";
        assertThat(load()).isZero();
        assertThat(payments).hasValue(6);
    }

    @Test
    void stopsAtAnUnknownOutcomeSoThatTheNextRunRetriesInTime() throws Exception {
        Files.writeString(file, "p1,,a,1\np2,,a,1\np3,,a,1\np4,,a,1\np5,,a,1\np6,,a,1\n");
        refusal = "outcome-unknown";
        refusedWith = 504;

        assertThat(load("--in-flight", "2", "--timeout", "1s")).isEqualTo(Exit.UNKNOWN);

        assertThat(keys).containsExactlyInAnyOrder("p1", "p2");
        assertThat(err.toString()).contains("Run the load again soon");
        refusal = "";
        assertThat(load()).isZero();
        assertThat(keys).hasSize(6);
    }

    @Test
    void anAmbiguousHeaderSendsNothing() throws Exception {
        Files.writeString(file, "id,from,to,amount\np1,,a,1\nid,payee,payer,amount\np2,a,,2\n");

        assertThat(load()).isEqualTo(Exit.REJECTED);

        assertThat(payments).hasValue(0);
        assertThat(err.toString()).startsWith("bank: Cannot load ").contains("line 3", "No payment was sent.");
    }

    @Test
    void resumesUntaggedProgressAndSendsTheRowsThatItsWriterRejected() throws Exception {
        Files.writeString(file, "\uFEFFp1,,a,1\r\n\r\np2,,a,2\r\np3,,\"a\",3\r\np4,,a,4\r\n\"p5\",,a,5\r\n");
        writeUntaggedProgress("3\n5\n6");

        assertThat(load()).isZero();
        assertThat(load()).isZero();

        assertThat(keys).containsExactlyInAnyOrder("p1", "p3", "\"p5\"");
        assertThat(payments).hasValue(3);
    }

    @Test
    void untaggedProgressCountsLinesByLineFeedOnly() throws Exception {
        Files.writeString(file, "p1,,a,1\rp2,,a,2\rp3,,a,3\np4,,a,4\np5,,a,5\np6,,a,6\n");
        writeUntaggedProgress("2\n3\n");

        assertThat(load()).isZero();
        assertThat(load()).isZero();

        assertThat(keys).containsExactlyInAnyOrder("p1", "p2", "p3", "p6");
        assertThat(payments).hasValue(4);
    }

    @Test
    void untaggedProgressCountsTheLinesInsideAQuotedField() throws Exception {
        Files.writeString(file, "id,from,to,amount,note\np1,,a,1,\"x\ny\"\np2,,a,2\np3,,a,3\n");
        writeUntaggedProgress("4\n");

        assertThat(load()).isZero();

        assertThat(keys).containsExactlyInAnyOrder("p1", "p3");
    }

    @Test
    void reportsRowsThatWereSentBackwardsAndDoesNotSendThemAgain() throws Exception {
        Files.writeString(file, "id,to,from,amount\np1,a,b,1\np2,a,b,2\n");
        writeUntaggedProgress("2\n");

        assertThat(load()).isEqualTo(Exit.REJECTED);
        assertThat(load()).isEqualTo(Exit.REJECTED);

        assertThat(keys).containsExactly("p2");
        assertThat(payments).hasValue(1);
        assertThat(err.toString()).contains("line 2: version 0.1.0 sent").doesNotContain("line 3");
        assertThat(out.toString()).contains("Accepted 1, refused 0, bad 0, not applied 1,");
    }

    /** Spells out the stored name and format, so that a change to either fails these tests. */
    @Test
    void reportsARecoveryDuringTheLoadAndDoesNotResumeAfterIt() throws Exception {
        shard();
        onPayment = () -> secondShard = "h2";

        assertThat(load()).isEqualTo(Exit.UNKNOWN);
        assertThat(load()).isEqualTo(Exit.REJECTED);

        assertThat(payments).hasValue(2);
        assertThat(err.toString()).contains("recovered during the load", "No payment was sent", "--resend");
    }

    @Test
    void resumesShardedProgressOfFormatOneOnceAndThenWatchesEveryShard() throws Exception {
        shard();
        writeUntaggedProgress("1 csv\n");

        assertThat(load()).isZero();
        secondShard = "h2";
        assertThat(load()).isEqualTo(Exit.REJECTED);

        assertThat(keys).containsExactly("p2");
        assertThat(err.toString()).contains("version 0.2.0 began this load");
    }

    @Test
    void resumesShardedProgressOfFormatOneThoughARowThatWasInvalidNamesTheFirstAccount() throws Exception {
        shard();
        Files.writeString(file, "p1,,b,1\né2,,Aaron,2\n");
        secondShard = "g1";
        firstShard = "f1";
        writeUntaggedProgress("1 csv\n");

        assertThat(load()).isZero();

        assertThat(keys).containsExactly("xu--2-9farlrc");
    }

    @Test
    void resendsRowsWhoseIdsMayBeForgottenOnlyIfAsked() throws Exception {
        writeUntaggedProgress("since 1000\n1 csv\n2 csv\n");
        view = "{\"groupId\":\"g2\"}";

        assertThat(load()).isEqualTo(Exit.REJECTED);
        assertThat(load("--resend")).isEqualTo(Exit.REJECTED);
        assertThat(payments).hasValue(0);

        assertThat(load("--resend", "--outdated")).isZero();
        assertThat(payments).hasValue(2);
    }

    private void shard() throws IOException {
        view = "{\"shards\":2}";
        Files.writeString(file, "p1,,a,1\np2,,b,2\n");
    }

    private void writeUntaggedProgress(String entries) throws IOException {
        String sha256 = PaymentFile.scan(file).sha256();
        String header = "bank-load 1 " + sha256 + " g1";
        String name = "load-" + Integer.toHexString(header.hashCode()) + "-" + sha256.substring(0, 16) + ".progress";
        Files.writeString(dir.resolve(name), header + "\nsince " + System.currentTimeMillis() + "\n" + entries);
    }

    private int load(String... options) {
        String url = "http://127.0.0.1:" + bank.getAddress().getPort();
        return BankMain.line()
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(Stream.concat(
                                Stream.of("load", file.toString(), "--dir", dir.toString(), "--url", url),
                                Stream.of(options))
                        .toArray(String[]::new));
    }

    private void answer(HttpExchange exchange) throws IOException {
        writes.incrementAndGet();
        if (exchange.getRequestMethod().equals("PUT")) {
            boolean second = exchange.getRequestURI().getPath().endsWith("/b");
            send(
                    exchange,
                    200,
                    "{\"shard\":%d,\"groupId\":\"%s\"}".formatted(second ? 1 : 0, second ? secondShard : firstShard));
            return;
        }
        boolean payment = exchange.getRequestMethod().equals("POST");
        if (payment) {
            payments.incrementAndGet();
            onPayment.run();
            keys.add(exchange.getRequestHeaders().getFirst("Idempotency-Key"));
        }
        boolean refused = payment && !refusal.isEmpty();
        send(
                exchange,
                refused ? refusedWith : 200,
                refused ? "{\"index\":7,\"code\":\"" + refusal + "\"}" : "{\"index\":7}");
    }

    private static void send(HttpExchange exchange, int status, String text) throws IOException {
        exchange.getRequestBody().readAllBytes();
        byte[] body = text.getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }
}
