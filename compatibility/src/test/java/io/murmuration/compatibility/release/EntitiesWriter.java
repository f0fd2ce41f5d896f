package io.murmuration.compatibility.release;

import static io.murmuration.compatibility.release.FixtureCluster.murmuration;
import static io.murmuration.compatibility.release.FixtureNode.NAMES;
import static io.murmuration.compatibility.release.FixtureNode.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.GroupClient;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.sharding.ShardedGroup;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Writes the data of three nodes with tables of {@link Card}s, their backups, and the {@link CardsRecording}s of both,
 * into the directory named by its argument. It runs on the classes of the newest release, and ends as in a crash.
 *
 * <p>The round "snapshot" is in the backups and in each replica's snapshot. The round "tail" is only in the logs. Each
 * changes and deletes entities of the round before it.
 */
final class EntitiesWriter {
    static final Map<String, String> STORAGE = Map.of("n1", "disk", "n2", "heap", "n3", "disk");

    /** Their order differs between UTF-8 and UTF-16, and the key of a timer escapes one of them. */
    private static final List<String> CARDS = List.of("ann", "a/b%c", "大卫", "\uD83D\uDC26", "\uFF21");

    /** Leaves time to finish the recording. Opening the data later skips 10 s of it, whatever the date. */
    private static final Duration SOON = Duration.ofSeconds(12);

    private final GroupClient client;
    private final URI server;
    private final List<Card.Book> pending = new ArrayList<>();
    private final List<CardsRecording.Call> calls = new ArrayList<>();

    private EntitiesWriter(FixtureCluster cluster, Function<MurmurationNode, GroupClient> start) {
        client = cluster.onEach(start).get(0);
        server = CardsRecording.serve(cluster.node("n1"), client);
        join(client.ready());
    }

    static List<String> options(String storage) {
        return List.of("-Dmurmuration.entities.storage=" + storage, "-Dmurmuration.http.port=0");
    }

    /** The replicas of the group and of the shards. */
    static List<Replica<?>> tables(FixtureCluster cluster) {
        ShardedGroup<?> service = Card.service(NAMES.size(), Card::hold);
        List<Replica<?>> replicas = new ArrayList<>(cluster.replicas(Card.GROUP));
        IntStream.range(0, Card.SHARDS).forEach(shard -> replicas.addAll(cluster.replicas(service.groupName(shard))));
        return replicas;
    }

    public static void main(String[] arguments) throws IOException {
        FixtureWriter.haltOnFailure();
        Path data = Path.of(arguments[0]);
        Path backups = Files.createDirectories(data.resolve(ServicesWriter.BACKUPS));
        ManagementPorts ports = new ManagementPorts();
        FixtureCluster cluster =
                new FixtureCluster(data, NAMES, name -> ports.options(name, options(STORAGE.get(name))));
        List<EntitiesWriter> writers = List.of(
                new EntitiesWriter(cluster, node -> node.start(Card.group(Card::hold))),
                new EntitiesWriter(cluster, node -> node.start(Card.service(NAMES.size(), Card::hold))));
        await().atMost(FixtureNode.TIMEOUT).until(() -> tables(cluster).size() == NAMES.size() * (Card.SHARDS + 1));
        for (EntitiesWriter writer : writers) {
            writer.fill();
            writer.play("first");
        }
        // The first backup in a JVM is slow, so one precedes the timers.
        save(cluster, ports, backups);
        for (EntitiesWriter writer : writers) {
            writer.play("snapshot");
        }
        for (EntitiesWriter writer : writers) {
            writer.remind("snapshot");
            writer.record(backups);
        }
        save(cluster, ports, backups);
        for (EntitiesWriter writer : writers) {
            writer.play("tail");
            writer.remind("tail");
            writer.record(data);
        }
        // Makes every replica apply the tail.
        tables(cluster).forEach(replica -> join(replica.read(state -> true)));
        for (EntitiesWriter writer : writers) {
            assertThat(CardsRecording.cardsOf(writer.client).toString())
                    .as("A timer has fired. Record again when the machine is idle.")
                    .doesNotContain("timer");
        }
        Runtime.getRuntime().halt(0);
    }

    private static void save(FixtureCluster cluster, ManagementPorts ports, Path backups) {
        murmuration(
                "backup",
                "--url=" + ports.url("n1"),
                "--group=" + Card.GROUP,
                "--out=" + backups.resolve(Card.GROUP + ".backup"));
        murmuration(
                "backup",
                "--url=" + ports.urls(),
                "--service=" + Card.SERVICE,
                "--out=" + backups.resolve(Card.SERVICE));
        tables(cluster).stream()
                .map(replica -> replica.admin().snapshot(FixtureNode.TIMEOUT))
                .toList()
                .forEach(FixtureNode::join);
    }

    /** Most of these entities end up only in the tables, because no later command touches them. */
    private void fill() {
        Stream.concat(
                        Stream.of("first", "snapshot", "tail"),
                        IntStream.range(0, 200).mapToObj(i -> "idle-" + i))
                .map(card -> client.ask(new Card.Book(card, "opened " + card, card.length())))
                .toList()
                .forEach(FixtureNode::join);
    }

    private void play(String round) throws IOException {
        join(client.ask(new Card.Close(round)));
        for (int at = 0; at < CARDS.size(); at++) {
            String card = CARDS.get(at);
            String name = round + "-" + at;
            book("bare-" + name, card, 1_000);
            book("\"quoted-" + name + "\"", card, 100);
            Card.Pay pay = new Card.Pay(card, CARDS.get((at + 1) % CARDS.size()), "payment " + name, 1 + at);
            join(client.ask(pay));
            pending.add(new Card.Book(card, "notice of " + pay.note(), 0));
            pending.add(new Card.Book(pay.to(), "credit of " + pay.note(), pay.amount()));
        }
        book("\"escaped \\\" and \\\\ " + round + "\"", CARDS.get(0), 10);
        book("rejected-" + round, CARDS.get(0), -1_000_000);
        book("\"quoted-rejected-" + round + "\"", CARDS.get(0), -1_000_000);
    }

    private void book(String header, String card, long amount) throws IOException {
        String body = "{\"card\":\"%s\",\"note\":\"call %d\",\"amount\":\"%d\"}".formatted(card, calls.size(), amount);
        CardsRecording.Call call = CardsRecording.call(server, header, body);
        assertThat(call.outcome()).startsWith(amount < 0 ? "409" : "200");
        calls.add(call);
    }

    private void remind(String round) {
        for (String card : CARDS) {
            join(client.ask(new Card.Remind(card, "timer " + round, SOON)));
            pending.add(new Card.Book(card, "timer " + round, 0));
        }
    }

    private void record(Path directory) throws IOException {
        new CardsRecording(CardsRecording.cardsOf(client), pending, calls).write(directory, client.group());
    }
}
