package io.murmuration.tool;

import static io.murmuration.tool.AdminNodes.LONG;
import static io.murmuration.tool.AdminNodes.counter;
import static io.murmuration.tool.AdminNodes.result;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** The console in Chromium, on three nodes in the test's JVM. */
@Tag("extended")
@Tag("parallel")
final class ConsoleIT {
    private static final String MARKUP = "<img src=x onerror=alert(1)><b>bold</b>";
    private static final String ROWS = "#overview:not([hidden]) tbody a";
    private static final String VERDICT = "main > :not([hidden]) .verdict";

    @TempDir
    private Path root;

    private AdminNodes nodes;
    private Browser browser;
    private Replica<Long> mail;
    private Replica<Entities<Long>> apples;

    record Send() implements Command<Void> {}

    record Letter() {}

    record Pick(String tree) implements Command<Long> {}

    @Test
    void showsWhatEachNodeKnows() throws IOException {
        // The browser closes first, so that its last processes have left the profile when the directory is deleted.
        try (AdminNodes started = new AdminNodes(root, "n1,n2,n3");
                Browser opened = new Browser(root.resolve("profile"))) {
            browser = opened;
            nodes = started;
            start("n2");
            start("n3");
            // Only n1 starts this group, so it gets no leader.
            start("n1").start(counter("zebra"));
            browser.open(nodes.url("n1") + "/murmuration/console");

            listsUnhealthyGroupsFirst();
            opensAGroupFromTheKeyboard();
            showsMarkupAsTextAndCommandsInTheChart();
            showsTheAgeOfAStaleView();
            fitsANarrowScreen();
            returnsToTheOverview();
            handlesAThousandGroups();
            assertThat(Browser.strings(browser.run(resource("/console-rules.js"))))
                    .isEmpty();
            assertThat(browser.errors()).isEmpty();
            showsTheTableOfEntities();
            outlivesTheNodeThatServesIt();
        }
    }

    private MurmurationNode start(String name) {
        StateMachine<Long> machine = StateMachine.startingFrom(0L)
                .on(Send.class, (sent, send, meta) -> Applied.of(sent + 1).emit("key", new Letter()))
                .emitting(Letter.class)
                .covering(Send.class);
        MurmurationNode node = nodes.start(name);
        apples = node.start(Group.of(
                "apples",
                Entities.startingFrom(0L, Pick.class, Pick::tree)
                        .fold(Pick.class, (picked, pick) -> picked + 1)
                        .build()));
        mail = node.start(Group.of("mail", machine)
                .handling(Letter.class, (letter, delivery) -> CompletableFuture.failedFuture(new IOException(MARKUP))));
        return node;
    }

    private void listsUnhealthyGroupsFirst() {
        eventually(() -> {
            assertThat(browser.texts(ROWS)).containsExactly("zebra", "apples", "mail");
            assertThat(text(VERDICT)).startsWith("1 of 3 groups on n1 is unhealthy.");
            assertThat(text("[data-group=zebra] .reason")).contains("n2");
        });
    }

    private void opensAGroupFromTheKeyboard() {
        browser.press(Keys.TAB, "MAI");
        assertThat(browser.texts(ROWS)).containsExactly("mail");
        browser.press(Keys.ARROW_DOWN);
        String commit = text("[data-group=mail] td:last-child");
        result(mail.ask(new Send(), LONG));
        eventually(() -> assertThat(text("[data-group=mail] td:last-child")).isNotEqualTo(commit));

        // The refresh has left the focus on the link.
        browser.press(Keys.ENTER);
        eventually(() -> {
            assertThat(text(VERDICT)).matches("n\\d leads in term \\d+ and all 3 nodes agree.*");
            assertThat(browser.texts("[data-stale=false][data-disagrees=false] h3"))
                    .containsExactly("n1", "n2", "n3");
        });
        assertThat(browser.texts(".timeline [data-kind=leader] strong"))
                .isNotEmpty()
                .doesNotHaveDuplicates();
        assertThat(browser.texts(".timeline [data-kind=members] strong")).containsExactly("Voters: n1, n2, n3.");
    }

    private void showsMarkupAsTextAndCommandsInTheChart() {
        eventually(() -> {
            result(mail.ask(new Send(), LONG));
            assertThat(text("[data-role=leader] .finding")).contains(MARKUP);
            assertThat(text("[data-series=p99] dd")).matches("[\\d.]+ m?s");
        });
        assertThat(browser.texts("main img, main b")).isEmpty();
        assertThat(browser.texts(".fact-entities")).isEmpty();
        assertThat(browser.texts(".plot canvas")).hasSize(2);
    }

    private void showsTheAgeOfAStaleView() {
        nodes.stop("n3");
        eventually(() -> assertThat(text(VERDICT)).contains("leads in term", "n3 does not answer"));
        awaitGrowingAge("n3");
        assertThat(browser.texts("[data-node=n3][data-disagrees=false] .fact-commit"))
                .hasSize(1);
    }

    private void fitsANarrowScreen() {
        browser.narrowTo(360);
        assertFits();
    }

    private void returnsToTheOverview() {
        browser.back();
        eventually(() -> assertThat(browser.texts(ROWS)).containsExactly("mail"));
        assertThat(text(":focus")).isEqualTo("mail");
        assertFits();
        browser.press(Keys.ARROW_UP, Keys.ESCAPE);
        assertThat(browser.texts(ROWS)).hasSize(3);
    }

    /** The response is a stub, because 1,000 real groups would take a minute. */
    private void handlesAThousandGroups() {
        browser.run("""
                const groups = Array.from({length: 1000}, (_, i) => ({
                  group: `g${i}`, role: 'follower', term: 1, leader: 'n2', commit: i, findings: [],
                  healthy: i !== 900, why: i === 900 ? arguments[0] : null}));
                window.realFetch = fetch;
                window.fetch = async () => Response.json({node: 'n1', why: null, groups});
                """, MARKUP);
        eventually(() -> assertThat(browser.texts(ROWS)).hasSize(100).startsWith("g900", "g0", "g1", "g2"));
        assertThat(text(".reason")).isEqualTo(MARKUP);
        browser.press("g999");
        assertThat(browser.texts(ROWS)).containsExactly("g999");
        browser.press(Keys.ESCAPE);
        browser.run("document.querySelector('footer button').click()");
        assertThat(browser.texts(ROWS)).hasSize(1000);
        assertFits();
        browser.run("window.fetch = realFetch");
    }

    private void showsTheTableOfEntities() {
        browser.open(nodes.url("n1") + "/murmuration/console/#/groups/apples");
        result(apples.ask(new Pick("elstar"), LONG));
        eventually(() -> assertThat(text("[data-node=n2] .fact-entities dd")).matches("1 \\(\\d+.B\\) in the heap"));
        assertFits();
    }

    private void outlivesTheNodeThatServesIt() {
        eventually(() -> assertThat(browser.texts("[data-stale=false] h3")).containsExactly("n1", "n2"));
        nodes.stop("n1");
        eventually(() -> assertThat(text(VERDICT)).contains("n1, which serves this page, does not answer."));
        awaitGrowingAge("n2");

        start("n1");
        eventually(() -> assertThat(text(VERDICT)).matches("n\\d leads in term \\d+, but n3 does not answer\\."));
        assertThat(browser.texts(".timeline [data-kind=members] strong")).hasSize(1);
        assertThat(browser.errors()).allMatch(error -> error.contains("Failed to load resource"));
    }

    private void awaitGrowingAge(String node) {
        String state = "[data-node=" + node + "][data-stale=true] .state";
        String first = text(state);
        assertThat(first).matches("Stale, \\d+ s old");
        eventually(() -> assertThat(text(state)).matches("Stale, \\d+ s old").isNotEqualTo(first));
    }

    private void assertFits() {
        assertThat(browser.run("return document.documentElement.scrollWidth - document.documentElement.clientWidth"))
                .isEqualTo(0L);
    }

    private String text(String selector) {
        return String.join("\n", browser.texts(selector));
    }

    private static void eventually(ThrowingRunnable assertion) {
        Awaitility.await().atMost(LONG).untilAsserted(assertion);
    }

    private static String resource(String name) throws IOException {
        try (InputStream bytes = ConsoleIT.class.getResourceAsStream(name)) {
            return new String(bytes.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
