package io.murmuration.compatibility.release;

import static io.murmuration.compatibility.release.FixtureCluster.murmuration;
import static io.murmuration.compatibility.release.FixtureNode.NAMES;
import static io.murmuration.compatibility.release.FixtureNode.TIMEOUT;
import static io.murmuration.compatibility.release.FixtureNode.join;
import static io.murmuration.compatibility.release.TreasuryRecording.TENANTS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.murmuration.GroupClient;
import io.murmuration.NotAppliedException;
import io.murmuration.PendingWork;
import io.murmuration.PendingWork.TimerState;
import io.murmuration.Replica;
import io.murmuration.compatibility.release.Treasury.Book;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/**
 * Writes the data of three nodes with a {@link Treasury}, its archive, a backup from that, and the
 * {@link TreasuryRecording}s, into the directory named by its argument. It runs on the classes of the newest release,
 * and ends as in a crash.
 *
 * <p>The rounds {@link #KEPT} and {@link #UNDONE} run in another cluster, whose faulty fold sets work aside. They are
 * the archive's first timeline. The three nodes are restored to the time between them, and hold their timers and
 * effects. Their rounds "snapshot" and {@link #TAIL} are the second timeline, and the latter is in no snapshot.
 */
final class ResultsWriter {
    static final String KEPT = "kept";
    static final String UNDONE = "undone";
    static final String TAIL = "tail";

    static final String ARCHIVE = "archive";

    /** What {@code restore --until} has written for the end of {@link #KEPT}. */
    static final String BACKUP = "backup";

    static final String DEFINITION = "--definition=" + Treasury.class.getName() + ".service";

    /** Ends the key of each tenant's wallet with {@link #TERMS}. */
    static final String LARGE = "/large";

    /** Long enough for deltas. No part repeats, so a copy from a wrong offset shows. */
    static final String TERMS =
            IntStream.range(0, 1_200).mapToObj(Integer::toString).collect(Collectors.joining(" "));

    private final List<Book> pending = new ArrayList<>();
    private final List<Book> setAside = new ArrayList<>();
    private final List<CardsRecording.Call> calls = new ArrayList<>();
    private final Path output;
    private final FixtureCluster cluster;
    private final GroupClient client;
    private final URI server;
    private final Thread archiver;

    /** Starts the nodes and the archiver, and waits for its base, so that all rounds are in the archived log. */
    private ResultsWriter(Path data, Path output, String... options) {
        ManagementPorts ports = new ManagementPorts();
        this.output = output;
        cluster = new FixtureCluster(data, NAMES, name -> {
            List<String> all = ports.options(name, EntitiesWriter.options(EntitiesWriter.STORAGE.get(name)));
            all.addAll(List.of(options));
            return all;
        });
        client = cluster.onEach(node -> node.start(Treasury.faulty())).get(0);
        server = TreasuryRecording.serve(cluster.node("n1"), client);
        join(client.ready());
        await().until(() -> replicas().size() == NAMES.size() * Treasury.SHARDS);
        archiver = new Thread(() -> murmuration(
                "backup",
                "--follow",
                "--interval=1s",
                "--url=" + ports.urls(),
                "--service=" + Treasury.SERVICE,
                "--out=" + output.resolve(ARCHIVE)));
        archiver.start();
        awaitArchived();
    }

    public static void main(String[] arguments) throws Exception {
        FixtureWriter.haltOnFailure();
        Awaitility.setDefaultTimeout(TIMEOUT);
        Path data = Path.of(arguments[0]);
        assertThat(TENANTS.stream().map(Treasury.service()::shardOf)).doesNotHaveDuplicates();
        new ResultsWriter(Files.createDirectory(Path.of("origin").toAbsolutePath()), data).writeOrigin();

        ReopenedCluster.restore(data, restoreAt(data, KEPT, data.resolve(BACKUP)));
        new ResultsWriter(data, data, "-Dmurmuration.hold=timers,effects")
                .writeRestored(TreasuryRecording.read(data, KEPT));
        for (String round : List.of(KEPT, UNDONE, TAIL)) {
            Files.move(exportAt(data, round, Path.of("").toAbsolutePath()), data.resolve(round + TablesWriter.EXPORT));
        }
        Files.write(data.resolve(ArchiveListing.FILE), ArchiveListing.of(data.resolve(ARCHIVE)));
        Runtime.getRuntime().halt(0);
    }

    /** Restores the archive to the end of a round, and returns the new backup. */
    static Path restoreAt(Path data, String round, Path backup) throws IOException {
        String time = TreasuryRecording.read(data, round).time();
        murmuration("restore", data.resolve(ARCHIVE), "--until=" + time, "--out=" + backup);
        return backup;
    }

    /** Returns the export of a backup that {@link #restoreAt} writes into a directory. */
    static Path exportAt(Path data, String round, Path directory) throws IOException {
        Path export = directory.resolve(round + TablesWriter.EXPORT);
        murmuration("export", restoreAt(data, round, directory.resolve(round)), "--out=" + export, DEFINITION);
        return export;
    }

    private void writeOrigin() throws Exception {
        try (cluster) {
            TENANTS.forEach(tenant -> join(client.ask(new Treasury.Open(tenant + LARGE, TERMS))));
            for (String round : List.of(KEPT, UNDONE)) {
                play(round);
                setAside(round);
                record(round);
            }
            stopArchiver();
        }
    }

    private void writeRestored(TreasuryRecording restored) throws Exception {
        pending.addAll(restored.pending());
        setAside.addAll(restored.setAside());
        calls.addAll(restored.calls());
        play("snapshot");
        park("snapshot");
        replicas().forEach(replica -> join(replica.read(state -> true)));
        replicas().forEach(replica -> join(replica.admin().snapshot(TIMEOUT)));
        List<Long> snapshots = snapshots();

        play(TAIL);
        park(TAIL);
        record(TAIL);
        stopArchiver();
        // Makes every replica apply the tail.
        replicas().forEach(replica -> join(replica.read(state -> true)));
        assertThat(snapshots()).as("the snapshots, which must precede the tail").isEqualTo(snapshots);
    }

    private void play(String round) throws IOException {
        for (String tenant : TENANTS) {
            String large = tenant + LARGE;
            String small = tenant + "/" + round;
            String body = "{\"wallet\":\"%s\",\"note\":\"deposit %s\",\"amount\":\"1000\"}".formatted(large, round);
            calls.add(CardsRecording.call(server, round + "-" + tenant, body));
            assertThat(calls.get(calls.size() - 1).outcome()).startsWith("200");

            join(client.ask(new Treasury.Transfer(large, new Book(small, "transfer " + round, 100))));
            join(client.ask(new Treasury.Transfer(small, new Book(large, "refund " + round, 10))));
            assertThatThrownBy(() -> join(client.ask(new Treasury.Transfer(small, new Book(large, "excess", 91)))))
                    .hasCauseInstanceOf(NotAppliedException.Rejected.class);

            Book result = new Book(large, "result " + round, 1);
            List<Book> sent = TENANTS.stream()
                    .map(receiver -> new Book(receiver + LARGE, "sent " + round + " from " + tenant, 2))
                    .toList();
            join(client.ask(new Treasury.Charge(large, result, sent)));
            pending.add(result);
            pending.addAll(sent);
        }
    }

    private void setAside(String round) {
        for (String tenant : TENANTS) {
            Book timer = new Book(tenant + LARGE, Treasury.FRAGILE + " timer " + round, 3);
            Book result = new Book(tenant + LARGE, Treasury.FRAGILE + " result " + round, 4);
            join(client.ask(new Treasury.Schedule(timer.wallet(), timer)));
            join(client.ask(new Treasury.Charge(result.wallet(), result, List.of())));
            setAside.addAll(List.of(timer, result));
        }
        await().until(() -> timers(TimerState.SET_ASIDE).size() == setAside.size());
        assertThat(timers(TimerState.SET_ASIDE))
                .filteredOn(timer -> timer.key().startsWith("//result/"))
                .hasSize(setAside.size() / 2);
    }

    private void park(String round) {
        int parked = timers(TimerState.PARKED).size();
        for (String tenant : TENANTS) {
            Book timer = new Book(tenant + LARGE, "held timer " + round, 5);
            join(client.ask(new Treasury.Schedule(timer.wallet(), timer)));
            pending.add(timer);
        }
        await().until(() -> timers(TimerState.PARKED).size() == parked + TENANTS.size());
    }

    private void record(String round) throws IOException {
        new TreasuryRecording(awaitArchived().toString(), TreasuryRecording.walletsOf(client), pending, setAside, calls)
                .write(output, round);
    }

    private Instant awaitArchived() {
        return ArchiveListing.awaitRestorableTime(output.resolve(ARCHIVE));
    }

    private void stopArchiver() throws InterruptedException {
        archiver.interrupt();
        archiver.join();
    }

    private List<PendingWork.Timer> timers(TimerState state) {
        return TreasuryRecording.timersOf(cluster).stream()
                .filter(timer -> timer.state() == state)
                .toList();
    }

    private List<Long> snapshots() {
        return replicas().stream()
                .map(replica -> join(replica.status()).snapshot())
                .toList();
    }

    private List<Replica<?>> replicas() {
        return TreasuryRecording.shards().stream()
                .flatMap(group -> cluster.replicas(group).stream())
                .toList();
    }
}
