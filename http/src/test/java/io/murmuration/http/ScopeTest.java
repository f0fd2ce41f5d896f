package io.murmuration.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.NotAppliedException;
import io.murmuration.Replica;
import io.murmuration.http.Wallets.Balance;
import io.murmuration.http.Wallets.Deposit;
import io.murmuration.http.Wallets.Deposited;
import io.murmuration.machine.internal.ClientDetails;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Ann and Bob belong to different tenants. In requests, OWN stands for hers, and OTHER for his. */
class ScopeTest {
    private static final String ANN = "Authorization: Bearer ann";
    private static final String BOB = "Authorization: Bearer bob";
    private static final String KEY = "Idempotency-Key: 1";
    private static final String FORBIDDEN = "403 forbidden not-applied";
    private static final String FEED = "/deposits?after=newest&partition=";
    private static final String OWN_FEED = FEED + "OWN";
    private static final String OTHER_FEED = FEED + "OTHER";
    private static final AtomicInteger TESTS = new AtomicInteger();
    private static final Replica<?> GROUP = TestNode.NODE.start(Group.of("wallets", Wallets.machine()));

    private final String own = "t" + TESTS.incrementAndGet() + "x";

    /** Its keys directly follow those of the first. */
    private final String other = own + "0";

    private final Map<String, String> names =
            new ConcurrentHashMap<>(Map.of("ann", own + "/ann", "bob", other + "/bob"));
    private final Semaphore waiting = new Semaphore(0);
    private volatile Predicate<String> granted = partition -> true;
    private volatile boolean hasKeys = true;
    private HttpServer server;

    GroupClient client() {
        GROUP.ready().toCompletableFuture().join();
        return GROUP;
    }

    @BeforeEach
    void start() {
        server = bind("");
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private HttpServer bind(String settings) {
        HttpApi api = TestNode.empty(client(), settings)
                .command(Deposit.class)
                .command(Wallets.Batch.class)
                .commandWhen(Wallets.DepositWhen.class, when -> new Balance(when.watched()), this::isFunded)
                .commandThenAwait(
                        Wallets.DepositThen.class,
                        Balance.class,
                        (then, reply) -> new Balance(then.watched()),
                        this::isFunded)
                .query(Balance.class)
                .queryUntil(Wallets.Funded.class, this::isFunded)
                .query(Wallets.ByKey.class)
                .query(Wallets.ByBalance.class)
                .feed("deposits", Deposited.class)
                .named(Balance.class, "balance")
                .at(Balance.class, "GET /v1/wallets/{wallet}")
                .feed("declared", Deposited.class)
                .at(Deposited.class, "GET /v1/deposits");
        // sample scope begins
        api.bearerTokens(this::callerOf) // a name such as "acme/ann"
                .recordingCallers()
                .scoping((caller, partition) -> caller.startsWith(partition + "/"));
        // sample scope ends
        return api.scoping((caller, partition) -> granted.test(partition)).bind();
    }

    private Optional<String> callerOf(String token) {
        if (!hasKeys) {
            throw new NotAppliedException.Overloaded("The signing keys have not arrived.", Duration.ofSeconds(2));
        }
        return Optional.ofNullable(names.get(token));
    }

    private boolean isFunded(int balance) {
        waiting.release();
        return balance > 0;
    }

    private String text(String pattern) {
        return pattern.replace("OWN", own).replace("OTHER", other).replace('\'', '"');
    }

    private Wire.Reply get(String path) throws IOException {
        return Wire.get(server.port(), text(path), ANN);
    }

    private String post(String path, String body) throws IOException {
        return Wire.post(server.port(), path, text(body), ANN, KEY).summary();
    }

    private void deposit(String... wallets) {
        List.of(wallets).forEach(wallet -> deposit(wallet, 0));
    }

    private void deposit(String wallet, int bytes) {
        client().ask(new Deposit(text(wallet), Optional.of("x".repeat(bytes))))
                .toCompletableFuture()
                .join();
    }

    private int balance(String wallet) {
        return client().query(new Balance(text(wallet))).toCompletableFuture().join();
    }

    private ClientDetails shards() {
        return (ClientDetails) client();
    }

    /** A third tenant in a given shard. */
    private String partitionIn(int shard) {
        return Stream.iterate(0, number -> number + 1)
                .map(number -> own + "-" + number)
                .filter(partition -> shards().shardOfPartition(partition) == shard)
                .findFirst()
                .orElseThrow();
    }

    @Test
    void declaredPathsAreConfinedToo() throws IOException {
        assertThat(get("/v1/wallets/OWN%2Fa").summary()).isEqualTo("200 0");
        assertThat(get("/v1/wallets/OTHER%2Fa").summary()).isEqualTo(FORBIDDEN);
        assertThat(get("/v1/deposits?after=newest&partition=OWN").status()).isEqualTo(200);
        assertThat(Wire.get(server.port(), "/v1/deposits").status()).isEqualTo(401);
        assertThat(get("/openapi.json").json().findValues("responses")).allMatch(each -> each.has("403"));
    }

    @Test
    void aCommandAndThoseInsideItStayInTheCallersPartitions() throws IOException {
        for (String wallet : List.of("OTHER/a", "OTHER", "OTHER/OWN/a", "/OWN/a", "")) {
            assertThat(post("/deposit", "{'wallet':'" + wallet + "'}")).isEqualTo(FORBIDDEN);
        }
        assertThat(post("/batch", "{'wallet':'OWN','parts':[{'wallet':'OWN/a'},{'wallet':'OTHER/a'}]}"))
                .isEqualTo(FORBIDDEN);
        assertThat(post("/batch", "{'wallet':'OWN','parts':[{'wallet':'OWN/a'}]}"))
                .isEqualTo("200 1");
        assertThat(balance("OTHER/a")).isZero();
    }

    @Test
    void eachFormOfAQueryIsRefusedAlikeWhetherOrNotItsEntityExists() throws IOException {
        deposit("OWN/a", "OTHER/a");
        for (String path :
                List.of("/balance?", "/balance?wait=1&", "/balance/events?", "/funded?", "/funded/events?")) {
            Wire.Reply refused = get(path + "wallet=OTHER/a");
            assertThat(refused.summary()).as(path).isEqualTo(FORBIDDEN);
            assertThat(refused.body()).isEqualTo(get(path + "wallet=OTHER/none").body());
            assertThat(get(path + "wallet=OWN/a").status()).as(path).isEqualTo(200);
        }
        assertThat(post("/balance", "{'wallet':'OTHER/a'}")).isEqualTo(FORBIDDEN);
    }

    @Test
    void aKeyInADeclaredPathIsConfined() throws IOException {
        server.close();
        server = deposits(client())
                .query(Balance.class)
                .at(Deposit.class, "POST /wallets/{wallet}")
                .at(Balance.class, "GET /wallets/{wallet}")
                .bearerTokens(this::callerOf)
                .scoping((caller, partition) -> partition.equals(own))
                .bind();
        String his = text("/wallets/OTHER%2Fa");
        assertThat(post(his, "{}")).isEqualTo(FORBIDDEN);
        assertThat(get(his).summary()).isEqualTo(FORBIDDEN);
        assertThat(Wire.get(server.port(), his, ANN, "Accept: text/event-stream")
                        .summary())
                .isEqualTo(FORBIDDEN);
        assertThat(post(text("/wallets/OWN%2Fa"), "{'wallet':'OTHER/a'}")).startsWith("400");
        assertThat(post(text("/wallets/OWN%2Fa"), "{}")).isEqualTo("200 1");
    }

    @Test
    void aPageMustLieInOneOfTheCallersPartitions() throws IOException {
        deposit("OWN/a", "OTHER/a");
        for (String path : List.of(
                "/by-key?prefix=",
                "/by-key?prefix=OWN",
                "/by-key?prefix=OTHER/",
                "/by-key?prefix=&next=OWN/",
                "/by-key/events?prefix=",
                "/by-balance",
                "/by-balance?tenant=OTHER")) {
            assertThat(get(path).summary()).as(path).isEqualTo(FORBIDDEN);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/by-key?prefix=OWN/", "/by-balance?tenant=OWN"})
    void aPositionNeitherShowsNorReachesAnotherPartition(String anns) throws IOException {
        deposit("OWN/a", "OWN/b", "OWN/c", "OWN/d", "OTHER/a", "OTHER/b", "OTHER/c");
        String bobs = text(anns.replace("OWN", "OTHER"));
        String hers = "&next=" + get(anns).json().get("next").asText();
        String his =
                "&next=" + Wire.get(server.port(), bobs, BOB).json().get("next").asText();

        JsonNode last = get(anns + hers).json();
        assertThat(last.get("keys")).hasToString(text("['OWN/c','OWN/d']"));
        assertThat(last.hasNonNull("next")).isFalse();
        assertThat(get(anns + his).body()).doesNotContain(other + "/", "\"status\":5");
        assertThat(Wire.get(server.port(), bobs + hers, BOB).body()).doesNotContain(own + "/", "\"status\":5");
    }

    @Test
    void anInvalidRangeKeepsItsStatus() throws IOException {
        for (String path :
                List.of("/by-key?prefix=OWN/&limit=0", "/by-balance?tenant=OWN&next=z", "/by-balance?tenant=OWN/ann")) {
            assertThat(get(path).summary()).as(path).isEqualTo("400 invalid not-applied");
        }
    }

    @Test
    void aDerivedQueryIsConfinedAndItsRefusalTellsTheOutcome() throws IOException {
        deposit("OTHER/a");
        String body = "{'wallet':'OWN/a','watched':'OTHER/a'}";
        for (String wait : List.of("", "?wait=0")) {
            assertThat(post("/deposit-when" + wait, body)).isEqualTo(FORBIDDEN);
            assertThat(post("/deposit-then" + wait, body)).isEqualTo("403 forbidden applied");
        }
        assertThat(balance("OWN/a")).isOne();
    }

    @ParameterizedTest
    @CsvSource({"/funded, not-applied, 0", "/deposit-when, not-applied, 0", "/deposit-then, applied, 1"})
    void aWaitThatOutlivesItsTokenGetsNoAnswer(String path, String outcome, int balance) throws Exception {
        String body = text(path.equals("/funded") ? "{'wallet':'OWN/b'}" : "{'wallet':'OWN/a','watched':'OWN/b'}");
        try (Wire wire = new Wire(server.port())) {
            wire.send("POST", path, body, ANN, KEY);
            waiting.acquire();
            names.remove("ann");
            deposit("OWN/b");
            assertThat(wire.receive().summary()).isEqualTo("401 unauthenticated " + outcome);
        }
        assertThat(balance("OWN/a")).isEqualTo(balance);
        names.put("ann", own + "/ann");
        assertThat(post(path, body)).isEqualTo("200 1");
    }

    @Test
    void aStreamOfOnePartitionNeedsOnlyItsShard() throws IOException {
        try (EventReader ann = new EventReader(server, text(OWN_FEED), ANN)) {
            deposit("OTHER/a", "OWN/a");
            assertThat(ann.keys(1)).containsExactly(own + "/a");
            assertThat(ann.lastId).doesNotContain("_");
        }
        assertThat(get(OTHER_FEED).summary()).isEqualTo(FORBIDDEN);
        assertThat(get(OWN_FEED + "/a").status()).isEqualTo(400);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/balance/events?wallet=OTHER/a", "/by-key/events?prefix=OTHER/", OTHER_FEED})
    void theTenantWithMostStreamsPaysForAnothers(String flood) throws IOException {
        List<Wire> open = new ArrayList<>();
        try (HttpServer small = bind("waiters-max = 6")) {
            Wire.Reply reply;
            do {
                names.put("user" + open.size(), other + "/user" + open.size());
                open.add(new Wire(small.port())
                        .send("GET", text(flood), "", "Authorization: Bearer user" + open.size()));
                reply = open.get(open.size() - 1).receive();
            } while (reply.status() == 200);
            assertThat(reply.summary()).isEqualTo("503 overloaded not-applied");
            assertThat(open).hasSizeBetween(6, 7);

            try (EventReader feed = new EventReader(small, text(OWN_FEED), ANN);
                    EventReader watch = new EventReader(small, text("/balance/events?wallet=OWN/a"), ANN)) {
                watch.next("message");
                Wire newest = open.get(open.size() - 2);
                StringBuilder sent = new StringBuilder();
                for (String chunk = newest.event(); !chunk.isEmpty(); chunk = newest.event()) {
                    sent.append(chunk);
                }
                assertThat(sent).contains("event: problem", "\"status\":503").doesNotContain(own + "/");
                deposit("OWN/a");
                assertThat(watch.next("message")).hasToString("1");
                assertThat(feed.keys(1)).containsExactly(own + "/a");
            }
            for (Wire wire : open) {
                wire.close();
            }
        }
    }

    @Test
    void aKeyRepeatsAReplyOnlyForItsCallerAndWithinItsScope() throws IOException {
        assertThat(post("/deposit", "{'wallet':'OWN/a'}")).isEqualTo("200 1");
        assertThat(post("/deposit", "{'wallet':'OWN/a'}")).isEqualTo("200 1");
        assertThat(Wire.post(server.port(), "/deposit", text("{'wallet':'OTHER/a'}"), BOB, KEY)
                        .summary())
                .isEqualTo("200 1");
        granted = partition -> false;
        assertThat(post("/deposit", "{'wallet':'OWN/a'}")).isEqualTo(FORBIDDEN);
    }

    @Test
    void streamsThatShareAFeedGetOnlyTheirOwnEvents() throws IOException {
        String id;
        try (EventReader ann = new EventReader(server, text(OWN_FEED), ANN);
                EventReader bob = new EventReader(server, text(OTHER_FEED), BOB)) {
            deposit("OTHER/a", 20_000);
            deposit("OWN/a", "OTHER/b", "OWN");
            assertThat(ann.keys(1)).containsExactly(own + "/a");
            id = ann.lastId;
            assertThat(ann.keys(1)).containsExactly(own);
            assertThat(bob.keys(2)).containsExactly(other + "/a", other + "/b");
        }
        // This server has no event in its cache.
        try (HttpServer second = bind("");
                EventReader ann = new EventReader(second, text(OWN_FEED), ANN, "Last-Event-ID: " + id);
                EventReader bob = new EventReader(second, text("/deposits?after=oldest&partition=OTHER"), BOB)) {
            assertThat(ann.keys(1)).containsExactly(own);
            assertThat(bob.keys(2)).containsExactly(other + "/a", other + "/b");
        }
        assertThat(get("/deposits?after=state&partition=OWN").status()).isEqualTo(400);
    }

    @Test
    void aQuietTenantsIdReachesTheEndOfTheFeed() throws IOException {
        String neighbor = partitionIn(shards().shardOfPartition(own));
        names.put("bob", neighbor + "/bob");
        try (HttpServer brisk = bind("wait-max = 1s");
                EventReader ann = new EventReader(brisk, text(OWN_FEED), ANN);
                EventReader bob = new EventReader(brisk, FEED + neighbor, BOB)) {
            deposit(neighbor + "/a");
            bob.next("message");
            assertThat(ann.next("offset")).hasToString("{}");
            assertThat(ann.lastId).isEqualTo(bob.lastId);
        }
    }

    @Test
    void aStreamThatSkipsMuchSendsItsIdWithoutWaiting() throws IOException {
        String neighbor = partitionIn(shards().shardOfPartition(own));
        try (EventReader ann = new EventReader(server, text(OWN_FEED), ANN)) {
            for (int event = 0; event < 4; event++) {
                deposit(neighbor + "/a", FeedMerge.SKIPPED_BYTES_MAX / 4);
            }
            deposit("OWN/a");
            ann.next("offset");
            assertThat(ann.keys(1)).containsExactly(own + "/a");
        }
    }

    @ParameterizedTest
    @CsvSource({"expired, 401", "renamed, 401", "no keys, 503", "rule throws, 500"})
    void streamsEndWhenTheirCallerCannotBeConfirmed(String change, int status) throws IOException {
        try (EventReader feed = new EventReader(server, text(OWN_FEED), ANN);
                EventReader watch = new EventReader(server, text("/balance/events?wallet=OWN/a"), ANN)) {
            watch.next("message");
            switch (change) {
                case "expired" -> names.remove("ann");
                case "renamed" -> names.put("ann", other + "/ann");
                case "no keys" -> hasKeys = false;
                default -> granted = ScopeTest::fail;
            }
            deposit("OWN/a");
            assertThat(feed.next("problem").get("status").asInt()).isEqualTo(status);
            assertThat(watch.next("problem").get("status").asInt()).isEqualTo(status);
        }
    }

    @Test
    void aWatchEndsWhenItsCallerLosesThePartition() throws IOException {
        try (EventReader watch = new EventReader(server, text("/balance/events?wallet=OWN/a"), ANN)) {
            watch.next("message");
            granted = partition -> false;
            deposit("OWN/a");
            assertThat(watch.next("problem").get("status").asInt()).isEqualTo(403);
        }
    }

    @Test
    void aFeedNeedsAPartitionEvenIfTheCallersNameStatesOne() throws IOException {
        for (String path : List.of("/deposits", "/deposits?shard=0", "/v1/deposits?after=oldest")) {
            Wire.Reply refused = get(path);
            assertThat(refused.summary()).as(path).isEqualTo("400 invalid not-applied");
            assertThat(refused.body()).contains("needs the parameter partition");
        }
        JsonNode parameters = get("/openapi.json").json().at("/paths/~1deposits/get/parameters");
        assertThat(parameters.findValuesAsText("name")).containsExactly("partition", "after", "Last-Event-ID");
        assertThat(parameters.at("/0/required").asBoolean()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    @Timeout(60)
    void aFeedEndsInsteadOfSkippingTheEventsOfASuspendedTenant(int received) throws IOException {
        try (HttpServer members = TestNode.empty(client(), "")
                .feed("deposits", Deposited.class)
                .bearerTokens(Optional::of)
                .scoping((caller, partition) -> partition.equals(own) && granted.test(partition))
                .bind()) {
            String id;
            try (EventReader feed = new EventReader(members, text(OWN_FEED), ANN)) {
                feed.next("start");
                for (int event = 0; event < received; event++) {
                    deposit("OWN/a");
                    feed.next("message");
                }
                granted = partition -> false;
                deposit("OWN/b");
                assertThat(feed.next("problem").get("status").asInt()).isEqualTo(403);
                id = "Last-Event-ID: " + feed.lastId;
            }
            assertThat(Wire.get(members.port(), text(OWN_FEED), ANN, id).summary())
                    .isEqualTo(FORBIDDEN);
            granted = partition -> true;
            try (EventReader resumed = new EventReader(members, text(OWN_FEED), ANN, id)) {
                assertThat(resumed.keys(1)).containsExactly(own + "/b");
            }
        }
    }

    /** The suffixes are those of the ids that 0.6.0 has sent. */
    @ParameterizedTest
    @ValueSource(strings = {"", "~", "~YWNtZT8_~Yg"})
    void aPartitionResumesAfterAnIdOfAllShards(String suffix) throws IOException {
        List<String> partitions = IntStream.range(0, shards().shards())
                .mapToObj(this::partitionIn)
                .toList();
        String id;
        try (HttpServer open = TestNode.empty(client(), "")
                        .feed("deposits", Deposited.class)
                        .bind();
                EventReader all = new EventReader(open, "/deposits?after=newest")) {
            partitions.forEach(partition -> deposit(partition + "/before"));
            all.keys(partitions.size());
            id = "Last-Event-ID: " + all.lastId + suffix;
        }
        for (String partition : partitions) {
            deposit(partition + "/after");
            names.put("bob", partition + "/bob");
            try (EventReader bob = new EventReader(server, FEED + partition, BOB, id)) {
                assertThat(bob.keys(1)).containsExactly(partition + "/after");
                assertThat(bob.lastId).doesNotContain("_", "~");
            }
        }
        assertThat(get("/deposits?partition=OWN&after=start_start_start").summary())
                .isEqualTo("410 offset-lost not-applied");
    }

    private static boolean fail(String partition) {
        throw new NotAppliedException.Rejected("secret", 1);
    }

    @Test
    void aRuleThatThrowsAllowsNothing() throws IOException {
        granted = ScopeTest::fail;
        assertThat(post("/deposit", "{'wallet':'OWN/a'}")).isEqualTo("500 failed not-applied");
        assertThat(get("/balance?wallet=OWN/a").body()).contains("500").doesNotContain("secret");
        assertThat(balance("OWN/a")).isZero();
    }

    @Test
    void anAuthenticatorWithoutKeysAsksForARetry() throws IOException {
        hasKeys = false;
        assertThat(post("/deposit", "{'wallet':'OWN/a'}")).isEqualTo("503 unavailable not-applied");
        assertThat(get(OWN_FEED).headers()).containsEntry("Retry-After", "2");
    }

    @Test
    void aFoldSeesTheWholeNameOrTheCommandIsRefused() throws IOException {
        String longest = own + "/" + "ß".repeat(Access.NAME_LENGTH_MAX - own.length() - 1);
        try (EventReader feed = new EventReader(server, text(OWN_FEED), ANN)) {
            assertThat(post("/deposit", "{'wallet':'OWN/a','caller':'x'}")).startsWith("400");
            for (String name : List.of(longest + "x", own + "/\ud800", longest)) {
                names.put("bob", name);
                assertThat(Wire.post(server.port(), "/deposit", text("{'wallet':'OWN/a'}"), BOB)
                                .summary())
                        .isEqualTo(name.equals(longest) ? "200 1" : FORBIDDEN);
            }
            assertThat(feed.next("message").at("/value/by").asText()).isEqualTo(longest);
        }
    }

    @Test
    void recordingIsOptionalAndARetryMayCrossItsIntroduction() throws IOException {
        try (HttpServer earlier =
                        deposits(client()).bearerTokens(this::callerOf).bind();
                EventReader feed = new EventReader(server, text(OWN_FEED), ANN)) {
            Wire.post(earlier.port(), "/deposit", text("{'wallet':'OWN/a'}"), ANN, KEY);
            assertThat(feed.next("message").at("/value/by").asText()).isEqualTo("system");
            assertThat(post("/deposit", "{'wallet':'OWN/a'}")).isEqualTo("200 1");
        }
    }

    @Test
    void anApiThatCannotKeepItsPromiseDoesNotStart() {
        GroupClient wrapper = new Spy(client()).client();
        Map.of(
                        deposits(client()).scoping(String::equals), "scoping needs authenticated callers",
                        deposits(client()).recordingCallers(), "recordingCallers needs authenticated callers",
                        deposits(wrapper).bearerTokens(Optional::of).recordingCallers(), "through a wrapper",
                        scoped(deposits(wrapper)), "through a wrapper",
                        scoped(TestNode.api("")), "counters has none",
                        scoped(deposits(client()).feedWithState("all", Deposited.class)), "the state in the feed /all")
                .forEach((api, cause) -> {
                    assertThatIllegalArgumentException().isThrownBy(api::bind).withMessageContaining(cause);
                    assertThatIllegalArgumentException().isThrownBy(api::route).withMessageContaining(cause);
                });
    }

    private static HttpApi deposits(GroupClient client) {
        return TestNode.empty(client, "").command(Deposit.class);
    }

    private static HttpApi scoped(HttpApi api) {
        return api.bearerTokens(Optional::of).scoping(String::equals);
    }
}
