package io.murmuration.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.testkit.jvm.JvmCluster;
import io.murmuration.testkit.jvm.JvmNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the commands of the operations guide against node JVMs with TLS, DNS discovery and default timeouts. One client
 * process runs throughout, and checks what the application sees.
 */
@Tag("slow")
final class RunbookIT {
    private static final Path GUIDE = Path.of("../docs/operations/runbook.md");
    private static final String VERIFY = "Verify the replicas";

    private RunbookHosts hosts;
    private RunbookShell guide;
    private JvmNode client;

    @AfterEach
    void close() {
        if (guide != null) {
            guide.close();
        }
    }

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void anOperatorFollowsTheGuide(@TempDir Path directory) throws Exception {
        try (Dnsmasq dns = new Dnsmasq(directory);
                JvmCluster cluster = JvmCluster.create()) {
            hosts = new RunbookHosts(cluster, dns);
            guide = new RunbookShell(GUIDE, hosts);
            cluster.run(() -> {
                TicketLoad load = start();
                restartOneAtATime(load);
                replaceAMember(load);
                assertThat(guide.follow(VERIFY)).contains("n1", "n2", "n3");
                Tickets backedUp = backUp(load);
                Tickets last = restore(backedUp, load.finish());
                recoverAndGrow(last);
                guide.assertFinished();
            });
        }
    }

    private TicketLoad start() throws IOException {
        hosts.provision("n1", "n2", "n3");
        guide.follow("Start three nodes");
        guide.follow("Start three nodes");
        client = hosts.startClient();
        assertThat(guide.follow("Check health")).containsOnlyOnce(" leader  ").contains("n1,n2,n3");
        client.awaitReady(TallyNodes.LONG);
        TicketLoad load = new TicketLoad(client);
        assertThat(load.start().count()).isZero();
        return load;
    }

    private void restartOneAtATime(TicketLoad load) throws IOException {
        List<Long> before = hosts.processIds();
        guide.follow("Restart nodes one at a time");
        assertThat(hosts.processIds()).doesNotContainAnyElementsOf(before);
        load.awaitProgress();
    }

    /** The new machine has another address. */
    private void replaceAMember(TicketLoad load) throws IOException {
        String heading = "Replace a member";
        hosts.destroyDisks("n3");
        hosts.provision("n3");
        guide.follow(heading);
        guide.repeatUntil(heading, "n3 +waiting");
        guide.follow(heading);
        load.awaitProgress();
    }

    /** Returns the state at the backup's index, as the client saw it. */
    private Tickets backUp(TicketLoad load) throws IOException {
        List<Tickets> before = load.acknowledged();
        Matcher printed = Pattern.compile("at index (\\d+)").matcher(guide.follow("Back up"));
        assertThat(printed.find()).isTrue();
        long index = Long.parseLong(printed.group(1));
        assertThat(before).allMatch(ticket -> ticket.token() <= index);
        load.awaitProgress();
        return load.acknowledged().stream()
                .filter(ticket -> ticket.token() <= index)
                .max(Comparator.comparingLong(Tickets::token))
                .orElseThrow();
    }

    /** Restores onto three new machines, and returns the state after some more commands. */
    private Tickets restore(Tickets backedUp, Tickets lastOfOldCluster) throws IOException {
        String heading = "Restore into a new cluster";
        assertThat(lastOfOldCluster.count()).isGreaterThan(backedUp.count());
        guide.follow(heading);
        hosts.provision("n1", "n2", "n3");
        guide.follow(heading);
        TicketLoad load = new TicketLoad(client);
        Tickets last = load.finish();
        assertThat(load.start()).isEqualTo(backedUp);
        assertThat(load.acknowledged()).allMatch(ticket -> ticket.token() > lastOfOldCluster.token());
        return last;
    }

    private void recoverAndGrow(Tickets last) throws IOException {
        // A recovery may lose what the survivor has not received. Once it has been verified, it has everything.
        guide.followAgain(VERIFY);
        hosts.destroyDisks("n1", "n2");
        hosts.restart("n1", "n2");

        String heading = "Recover from a lost majority";
        guide.repeatUntil(heading, "bank/n1", "bank/n2", "murmuration recover");
        assertThat(guide.follow(heading)).contains("Kept:", "May be lost:", "Nothing was changed");
        guide.follow(heading);
        TicketLoad load = new TicketLoad(client);
        assertThat(load.start()).isEqualTo(last);

        heading = "Grow back to three";
        guide.follow(heading);
        guide.repeatUntil(heading, "n1 +waiting", "n2 +waiting");
        assertThat(guide.follow(heading)).containsPattern("voters: +n1,n2,n3");
        Tickets grown = load.finish();
        // Without the jump, the tokens that only the lost members had issued would repeat.
        assertThat(load.acknowledged()).allMatch(ticket -> ticket.token() > last.token() + 1_000_000_000);

        // The new members are a quorum without the survivor.
        hosts.destroyDisks("n3");
        load = new TicketLoad(client);
        assertThat(load.start()).isEqualTo(grown);
        load.finish();
    }
}
