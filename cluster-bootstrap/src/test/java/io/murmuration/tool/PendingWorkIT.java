package io.murmuration.tool;

import static io.murmuration.tool.AdminNodes.LONG;
import static io.murmuration.tool.AdminNodes.result;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.DeliverySettings;
import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.ShardedService;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** Lists, retries and discards timers and effects with the commands and the console, on two nodes in this JVM. */
@Tag("extended")
@Tag("parallel")
final class PendingWorkIT {
    private static final String MARKUP = "<img src=x onerror=alert(1)><b>bold</b>";
    private static final long HOUR = Duration.ofHours(1).toMillis();

    /** Stands for a release that cannot read the timer. */
    private static final AtomicBoolean TIGHTENED = new AtomicBoolean();

    private static final Map<String, Replica<Long>> REPLICAS = new HashMap<>();

    private static AdminNodes nodes;
    private static ShardedService service;

    sealed interface Change extends Command<Void> {}

    /** The key is a list of characters, because a stored string cannot have an unpaired surrogate. */
    record Remind(List<Integer> key, long millis, boolean fragile) implements Change {
        static Remind of(String key, long millis, boolean fragile) {
            return new Remind(key.chars().boxed().toList(), millis, fragile);
        }

        String text() {
            return new String(key.stream().mapToInt(unit -> unit).toArray(), 0, key.size());
        }
    }

    record Reminded(boolean fragile) implements Change {
        Reminded {
            if (fragile && TIGHTENED.get()) {
                throw new IllegalArgumentException("too fragile");
            }
        }
    }

    record Notify(String key) implements Change {}

    record Mail(boolean accepted) {}

    @BeforeAll
    static void start(@TempDir Path root) throws IOException {
        nodes = new AdminNodes(root, "n1,n2");
        // A spurious election would reset the attempts.
        MurmurationNode n1 = nodes.start("n1", nodes.seedOption(), "-Dmurmuration.election-timeout=1500ms");
        MurmurationNode n2 = nodes.start("n2", nodes.seedOption(), "-Dmurmuration.election-timeout=1500ms");
        for (String name : List.of("keys", "aside", "mail", "page")) {
            // Only an operator ends a backoff.
            Group<Long> group = Group.of(name, machine())
                    .handling(Mail.class, (mail, delivery) -> send(mail))
                    .delivering(DeliverySettings.DEFAULT.withBackoff(Duration.ofHours(1), Duration.ofHours(1)));
            REPLICAS.put(name, n1.start(group));
            n2.start(group);
        }
        ShardedGroup<Long> sharded = ShardedGroup.of(
                        "s",
                        machine(),
                        Change.class,
                        change -> "key",
                        ShardSettings.ofShards(1).withReplicationFactor(2))
                .handling(Mail.class, (mail, delivery) -> send(mail));
        n2.start(sharded);
        service = n1.start(sharded);
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    /** Its state counts the timers that have fired. */
    private static StateMachine<Long> machine() {
        return StateMachine.startingFrom(0L)
                .on(
                        Remind.class,
                        (fired, remind, meta) -> Applied.of(fired)
                                .schedule(
                                        remind.text(),
                                        Duration.ofMillis(remind.millis()),
                                        new Reminded(remind.fragile())))
                .on(
                        Reminded.class,
                        (fired, reminded, meta) -> Applied.of(fired + 1).emit("k", new Mail(true)))
                .on(Notify.class, (fired, notify, meta) -> Applied.of(fired).emit(notify.key(), new Mail(false)))
                .emitting(Mail.class)
                .limitingEffects(20, 1 << 20) // two for each key
                .rejectingOnException()
                .covering(Change.class);
    }

    private static CompletionStage<Void> send(Mail mail) {
        return mail.accepted()
                ? CompletableFuture.completedStage(null)
                : CompletableFuture.failedFuture(new IOException(MARKUP + "\u001b[2J"));
    }

    private static Replica<Long> ledByN1(String name) {
        Replica<Long> replica = Objects.requireNonNull(REPLICAS.get(name));
        eventually(() -> assertThat(result(replica.status()).featureLevel()).isGreaterThanOrEqualTo(5));
        result(replica.admin().transferLeadership("n1", LONG));
        return replica;
    }

    @Test
    void pagesThroughTimersWithAnyKeyAndDiscardsThemByTheirIds() {
        Replica<Long> replica = ledByN1("keys");
        List<String> keys = List.of(
                "a/b",
                "a b",
                "a%20b",
                "a+b",
                "--all",
                "@file",
                "$(id)",
                "\u0000\n\u001b[2J\u009b",
                "ключ",
                "",
                "\ud800",
                "x".repeat(300));
        keys.forEach(key -> result(replica.ask(Remind.of(key, HOUR, false), LONG)));

        List<JsonNode> timers = new ArrayList<>();
        String after = "";
        do {
            JsonNode page = json("n1", "timers --group keys --limit 5" + after);
            assertThat(page.path("total").asInt()).isEqualTo(keys.size());
            page.path("items").forEach(timers::add);
            after = page.path("next").isNull()
                    ? ""
                    : " --after " + page.path("next").asText();
        } while (!after.isEmpty());
        List<String> ids =
                timers.stream().map(timer -> timer.path("id").asText()).toList();

        assertThat(timers.stream().map(timer -> timer.path("key").asText())).containsAll(keys.subList(0, 10));
        assertThat(ids).hasSameSizeAs(keys).allMatch(id -> id.matches("[\\w%][\\w%./:@-]*"));
        assertThat(nodes.run("n1", "timers --group keys").exits(0).out())
                .contains(ids)
                .contains("key \"a b\"", "12 of 12 timers of group keys, as n1 sees them")
                .doesNotContainPattern("[\\p{Cc}&&[^\\r\\n]]");
        assertThat(nodes.run("n2", "timers discard a/b --group keys").exits(2).err())
                .contains("--confirm keys");
        nodes.run("n2", "timers discard --all --group keys --confirm keys").exits(2);
        for (String id : ids) {
            nodes.run("n2", "timers discard --group keys --confirm keys", id).exits(0);
        }
        // A list is local, and a follower may have the reply before it has applied the entry.
        eventually(
                () -> assertThat(json("n2", "timers --group keys").path("total").asInt())
                        .isZero());
    }

    @Test
    void showsParkedTimersAndRetriesThoseThatWereSetAside() {
        Replica<Long> replica = ledByN1("aside");
        List.of("k", "k").forEach(key -> result(replica.ask(new Notify(key), LONG)));
        List.of("a", "b", "c").forEach(key -> result(replica.ask(Remind.of(key, 1, true), LONG)));
        awaitStates("PARKED");
        assertThat(nodes.run("n2", "timers --group aside").out()).containsPattern("parked +waits for .* \"k\"");

        TIGHTENED.set(true);
        for (String id : json("n1", "effects --group aside").findValuesAsText("id")) {
            nodes.run("n1", "effects discard --group aside --confirm aside", id).exits(0);
        }
        awaitStates("SET_ASIDE");
        TIGHTENED.set(false);
        assertThat(nodes.run("n2", "timers --group aside").out())
                .containsPattern("ago +set-aside ++(?!unreadable).*too fragile");

        nodes.run("n2", "timers retry b --group aside").exits(0);
        eventually(() -> assertThat(json("n2", "timers --group aside").findValuesAsText("id"))
                .containsExactlyInAnyOrder("a", "c"));
        nodes.follow("n2", nodes.awaitFinding("n2", "Timers are set aside"), "timers retry")
                .exits(0);
        eventually(() -> assertThat(result(replica.<Long>read(fired -> fired))).isEqualTo(3L));
    }

    private static void awaitStates(String state) {
        eventually(() -> assertThat(json("n2", "timers --group aside").findValuesAsText("state"))
                .containsExactly(state, state, state));
    }

    @Test
    void prefersTheLeadersViewOfEffectsAndUnblocksTheirKey() {
        Replica<Long> replica = ledByN1("mail");
        result(replica.ask(new Notify("a\nb"), LONG));
        result(replica.ask(new Notify("a\nb"), LONG));
        awaitAttempts("1", "0");
        List<String> ids = json("n1", "effects --group mail").findValuesAsText("id");

        assertThat(nodes.run("n1", "effects --group mail").out())
                .contains("\"a\\u000ab\"", MARKUP + "\\u001b[2J")
                .doesNotContain("Only the leader");
        eventually(() -> assertThat(nodes.run("n2", "effects --group mail").out())
                .contains("2 of 2 effects of group mail, as n2 sees them", "Add n1 to --url."));
        assertThat(nodes.run("n2", "effects retry --group mail", ids.get(1))
                        .exits(1)
                        .err())
                .contains(ids.get(0));
        nodes.run("n2", "effects retry --group mail", ids.get(0)).exits(0);
        awaitAttempts("2", "0");
        String withoutId =
                nodes.run("n2", "effects discard --group mail").exits(2).err();
        assertThat(nodes.follow("n2", withoutId, "effects").exits(0).out()).contains(ids);
        nodes.follow("n2", nodes.awaitFinding("n1", ids.get(0)), "effects discard")
                .exits(0);
        awaitAttempts("1");
    }

    private static void awaitAttempts(String... attempts) {
        eventually(() -> assertThat(json("n2,n1", "effects --group mail").findValuesAsText("attempts"))
                .containsExactly(attempts));
    }

    @Test
    void changesAShardButNotItsPlacement() {
        result(service.ready());
        result(service.ask(Remind.of("t", HOUR, false), LONG));
        result(service.ask(new Notify("e"), LONG));

        for (String kind : List.of("timers", "effects")) {
            eventually(() -> assertThat(json("n1", kind + " --group s-0-of-1").path("items"))
                    .hasSize(1));
            JsonNode item = json("n1", kind + " --group s-0-of-1").path("items").get(0);
            String id = item.path("id").asText();
            assertThat(item.path("error").asText("")).matches("|.*IOException.*");
            assertThat(nodes.run("n1", kind + " --service s").exits(0).out()).contains(id, "group s-0-of-1");
            assertThat(nodes.run("n1", kind + " discard --service s --confirm s", id)
                            .exits(2)
                            .err())
                    .contains("Pass --group");
            assertThat(nodes.run("n1", kind + " discard --group s-placement --confirm s-placement", id)
                            .exits(1)
                            .err())
                    .contains("sharded service s");
            nodes.run("n1", kind + " discard --group s-0-of-1 --confirm s-0-of-1", id)
                    .exits(0);
            eventually(() -> assertThat(json("n1", kind + " --group s-0-of-1").path("items"))
                    .isEmpty());
        }
    }

    @Test
    void theConsoleShowsKeysAsTextAndAsksForTheToken(@TempDir Path profile) {
        Replica<Long> replica = ledByN1("page");
        result(replica.ask(Remind.of(MARKUP, HOUR, false), LONG));
        IntStream.range(0, 26).forEach(i -> result(replica.ask(Remind.of("t" + i, (2 + i) * HOUR, false), LONG)));
        result(replica.ask(new Notify("mail"), LONG));
        try (Browser browser = new Browser(profile)) {
            browser.open(nodes.url("n1") + "/murmuration/console/#/groups/page");
            click(browser, "Timers");
            eventually(() ->
                    assertThat(browser.texts(".pending tbody bdi")).hasSize(25).startsWith(MARKUP));
            click(browser, "Next");
            eventually(() -> assertThat(browser.texts(".pending tbody bdi")).containsExactly("t24", "t25"));
            click(browser, "Previous");
            eventually(() -> assertThat(browser.texts(".pending tbody bdi")).startsWith(MARKUP));
            assertThat(browser.texts("main img, main b")).isEmpty();
            assertThat(browser.errors()).isEmpty();

            click(browser, "Discard");
            browser.press("x", Keys.ENTER);
            eventually(() -> assertThat(browser.texts(".outcome .detail"))
                    .singleElement()
                    .asString()
                    .contains("wrong"));
            assertThat(result(replica.status()).timers()).isEqualTo(27);
            browser.press(Keys.BACK_SPACE, AdminNodes.TOKEN, Keys.ENTER);
            eventually(() -> assertThat(browser.texts(".pending tbody bdi")).startsWith("t0"));

            click(browser, "Effects");
            eventually(() -> assertThat(browser.texts(".pending .reason"))
                    .singleElement()
                    .asString()
                    .contains(MARKUP));
            click(browser, "Retry");
            browser.narrowTo(360);
            assertThat(browser.run("return document.documentElement.scrollWidth <= innerWidth"))
                    .isEqualTo(true);
            browser.press(Keys.ENTER);
            eventually(() -> assertThat(browser.texts(".pending td")).anyMatch(cell -> cell.contains("2 attempts")));
            assertThat(browser.texts("main img, main b")).isEmpty();
            assertThat(browser.errors()).allMatch(error -> error.contains("401"));
        }
    }

    /** Clicks the panel's first button with this label. */
    private static void click(Browser browser, String label) {
        eventually(() -> assertThat(browser.texts(".pending button")).contains(label));
        browser.run(
                "[...document.querySelectorAll('.pending button')].find(b => b.textContent === arguments[0]).click()",
                label);
    }

    private static JsonNode json(String names, String command) {
        return nodes.run(names, command + " --json").exits(0).json();
    }

    private static void eventually(ThrowingRunnable assertion) {
        Awaitility.await().atMost(LONG).untilAsserted(assertion);
    }
}
