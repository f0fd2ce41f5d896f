package io.murmuration.bootstrap;

import static io.murmuration.bootstrap.LocalNodes.LONG;
import static io.murmuration.bootstrap.LocalNodes.add;
import static io.murmuration.bootstrap.LocalNodes.result;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.Murmuration;
import io.murmuration.Replica;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Blocking application code delays only itself and, if it runs in a state machine, its own group. */
@Tag("extended")
final class BlockedApplicationTest {
    private LocalNodes nodes;

    @BeforeEach
    void create(@TempDir Path folder) {
        nodes = new LocalNodes(folder);
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    @Test
    void aNodeServesWhileEveryKindOfApplicationCodeBlocks() throws IOException {
        MurmurationNode node = nodes.start(
                "n1",
                "n1",
                "-Dmurmuration.machine-dispatcher.fork-join-executor.parallelism-max=2",
                "-Dmurmuration.callers-dispatcher.fork-join-executor.parallelism-max=16",
                "-Dpekko.actor.default-dispatcher.fork-join-executor.parallelism-max=2");
        Murmuration murmuration = Murmuration.get(node.system());
        Replica<Long> watched = node.start(nodes.counter("watched"));
        add(watched);
        for (int i = 0; i < 3; i++) {
            Replica<Long> folding = node.start(nodes.counter("folding" + i));
            Replica<Long> reading = node.start(nodes.counter("reading" + i));
            folding.ask(new LocalNodes.Hang(), LONG);
            reading.readIndexed(nodes::block, LONG);
        }
        nodes.awaitBlocked(6);
        for (int i = 0; i < 4; i++) {
            watched.watch(1).runForeach(nodes::block, node.system());
            node.system()
                    .systemActorOf(Behaviors.setup(context -> nodes.block(Behaviors.empty())), "a" + i, Props.empty());
        }
        nodes.awaitBlocked(14);
        // With a blocked state machine, a status request is slow enough for the continuation to be attached in time.
        Replica<?> stuck = murmuration.replicas().stream()
                .filter(replica -> replica.group().equals("reading0"))
                .findFirst()
                .orElseThrow();
        for (int i = 0; i < 20; i++) {
            stuck.status().thenApply(nodes::block);
        }
        nodes.awaitBlocked(34);

        Replica<Long> fresh = node.start(nodes.counter("fresh"));

        assertThat(add(fresh)).isEqualTo(1);
        assertThat(result(fresh.readIndexed(sum -> sum, LONG)).value()).isEqualTo(1);
        assertThat(result(fresh.status()).leader()).isEqualTo("n1");
        assertThat(fresh.explain()).succeedsWithin(LONG);
        assertThat(murmuration.stop("fresh")).succeedsWithin(LONG);
        assertThat(get("/alive")).isEqualTo(200);
        assertThat(get("/ready")).as("answered, although some groups are stuck").isIn(200, 500);
    }

    @Test
    void aGroupFormsAndRestartsWhileTheDefaultDispatcherOfAPlainSystemIsBlocked() {
        List<ActorSystem<Void>> systems = startPlain(ConfigFactory.empty());
        // Artery accepts connections on the default dispatcher whatever the configuration, so they are made first.
        systems.stream()
                .map(system -> Murmuration.get(system).start(nodes.counter("earlier")))
                .toList()
                .forEach(LocalNodes::add);
        for (ActorSystem<Void> system : systems) {
            system.executionContext().execute(() -> nodes.block(0));
            system.executionContext().execute(() -> nodes.block(0));
        }
        nodes.awaitBlocked(4);
        Murmuration n1 = Murmuration.get(systems.get(0));

        Replica<Long> first = n1.start(nodes.counter("bank"));
        Replica<Long> other = Murmuration.get(systems.get(1)).start(nodes.counter("bank"));
        assertThat(add(first)).isEqualTo(1);
        assertThat(n1.stop("bank")).succeedsWithin(LONG);
        Replica<Long> again = n1.start(nodes.counter("bank"));

        assertThat(add(again)).isEqualTo(2);
        assertThat(other.status()).succeedsWithin(LONG);
    }

    @Test
    void anElasticPlainSystemAlsoConnectsWhileTheApplicationFillsPekkosPools() {
        List<ActorSystem<Void>> systems = startPlain(ConfigFactory.parseResources("elastic-system.conf"));
        for (ActorSystem<Void> system : systems) {
            for (int i = 0; i < 16; i++) {
                system.executionContext().execute(() -> nodes.block(0));
                system.dispatchers().lookup(DispatcherSelector.blocking()).execute(() -> nodes.block(0));
            }
        }
        nodes.awaitBlocked(64);

        Replica<Long> replica = Murmuration.get(systems.get(0)).start(nodes.counter("bank"));
        Murmuration.get(systems.get(1)).start(nodes.counter("bank"));

        assertThat(add(replica)).isEqualTo(1);
    }

    private List<ActorSystem<Void>> startPlain(Config more) {
        return List.of(nodes.startPlain("n1", more), nodes.startPlain("n2", more));
    }

    private int get(String path) throws IOException {
        HttpURLConnection connection =
                (HttpURLConnection) URI.create("http://127.0.0.1:" + nodes.managementPort() + path)
                        .toURL()
                        .openConnection();
        connection.setReadTimeout((int) LONG.toMillis());
        try {
            return connection.getResponseCode();
        } finally {
            connection.disconnect();
        }
    }
}
