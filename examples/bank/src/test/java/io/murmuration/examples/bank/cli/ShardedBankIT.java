package io.murmuration.examples.bank.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.examples.bank.client.BankClient;
import io.murmuration.examples.bank.client.Call;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the sharded bank's demo as a process, and its page in a browser. */
@Tag("slow")
@Tag("parallel")
class ShardedBankIT {
    @TempDir
    private Path dir;

    @Test
    void theDemoGrowsKillsAndDrainsWithoutLosingAPayment() throws Exception {
        Path log = dir.resolve("demo.log");
        Process demo = new Launches()
                .start(
                        List.of(),
                        List.of(
                                "demo",
                                "--shards",
                                "12",
                                "--dir",
                                dir.resolve("data").toString()),
                        log);
        try {
            assertThat(demo.waitFor(9, TimeUnit.MINUTES))
                    .as(() -> Launches.read(log))
                    .isTrue();
        } finally {
            demo.destroyForcibly().waitFor();
        }

        assertThat(demo.exitValue()).as(Launches.read(log)).isZero();
        assertThat(Launches.read(log))
                .contains("(SIGKILL)", "The move is half done", "40 pending", "All checks passed")
                .contains("n1 9 (3), n2 0 (0), n3 9 (3), n4 9 (3), n5 9 (3)");
    }

    @Test
    void thePageFollowsATransferAndShowsTheShards() throws Exception {
        try (Browser browser = new Browser(dir.resolve("profile"));
                OneNodeBank bank = new OneNodeBank(dir);
                BankClient client = new BankClient(List.of(URI.create(bank.url())), Duration.ofSeconds(10))) {
            for (Call call : List.of(Call.open("alice"), Call.open("bob"), Call.payment(null, "alice", 10_000, null))) {
                client.send(call, Duration.ofSeconds(30));
            }
            browser.display(1440, 900, "light");
            browser.open(bank.url() + "/");
            browser.awaitText("#placement", "The placement is balanced.");
            browser.awaitText("[data-node=n1]", "Replicas: 4. Leads: 4.");
            assertThat(browser.texts("#shards tbody tr")).hasSize(4);

            AutoCloseable pause = bank.pauseDeliveries();
            transfer(browser, "bob");
            browser.awaitText("#payment-result", "Pending: transfer of 12.50");
            browser.awaitText("#total", "12.50 is in flight");
            browser.screenshot("sharded");
            pause.close();
            browser.awaitText("#payment-result", "Paid: transfer of 12.50");
            transfer(browser, "nobody");
            browser.awaitText("#payment-result", "nobody is not open");

            browser.awaitText("[data-account=alice]", "87.50");
            assertThat(browser.errors()).isEmpty();
        }
    }

    private static void transfer(Browser browser, String to) {
        browser.type("[name=kind]", "Transfer");
        browser.type("[name=amount]", "12.50");
        browser.type("[name=from]", "alice");
        browser.type("[name=to]", to);
        browser.press("#pay");
    }
}
