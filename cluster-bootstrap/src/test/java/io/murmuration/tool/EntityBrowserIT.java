package io.murmuration.tool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.Group;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Tag("parallel")
@Timeout(180)
final class EntityBrowserIT {
    private static final String MARKUP = "<img src=x> {a, b}";

    record Person(String name, long cents) {}

    record Put(String name) implements Command<Void> {}

    @Test
    void showsAnEntityAsExactTextOnlyToAnAdmin(@TempDir Path root) throws IOException {
        try (AdminNodes nodes = new AdminNodes(root, "n1");
                Browser browser = new Browser(root.resolve("profile"))) {
            var replica = nodes.start("n1")
                    .start(Group.of(
                            "people",
                            Entities.startingFrom(new Person("", 0), Put.class, Put::name)
                                    .on(
                                            Put.class,
                                            (person, put, meta) -> Applied.of(new Person(put.name(), Long.MAX_VALUE)))
                                    .build()));
            AdminNodes.result(replica.ask(new Put(MARKUP), AdminNodes.LONG));
            browser.open(nodes.url("n1") + "/murmuration/console/#/groups/people");
            click(browser, ".entities form button");
            awaitText(browser, ".entities", "cannot be loaded");

            browser.run("document.getElementById('entity-token').focus()");
            browser.press(AdminNodes.TOKEN);
            click(browser, ".entities form button");
            click(browser, ".entities .choices button");

            awaitText(
                    browser,
                    ".entities pre",
                    "\"exists\": true",
                    "\n    \"name\": \"" + MARKUP + "\",\n    \"cents\": " + Long.MAX_VALUE);
            assertThat(browser.texts(".entities img")).isEmpty();
        }
    }

    private static void click(Browser browser, String selector) {
        await().atMost(AdminNodes.LONG).until(() -> !browser.texts(selector).isEmpty());
        browser.run("document.querySelector(arguments[0]).click()", selector);
    }

    private static void awaitText(Browser browser, String selector, String... parts) {
        await().atMost(AdminNodes.LONG)
                .untilAsserted(() ->
                        assertThat(String.join("", browser.texts(selector))).contains(parts));
    }
}
