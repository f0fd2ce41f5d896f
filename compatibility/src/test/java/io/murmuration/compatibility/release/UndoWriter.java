package io.murmuration.compatibility.release;

import static io.murmuration.compatibility.release.FixtureNode.TIMEOUT;
import static io.murmuration.compatibility.release.FixtureNode.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.GroupClient;
import io.murmuration.PendingWork;
import io.murmuration.compatibility.release.Billing.Act;
import io.murmuration.compatibility.release.Billing.Note;
import io.murmuration.compatibility.release.Billing.NoteAt;
import io.murmuration.compatibility.release.Billing.Way;
import io.murmuration.http.HttpApi;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;

/**
 * Writes the data of one node with the {@link Billing} service, its archive, the backup of an undo, and the
 * {@link BillingRecording}s, into the directory named by its argument. It runs on the classes of the newest release,
 * and ends as in a crash.
 *
 * <p>Another node fires timers and delivers their effects, and is undone to the time {@link #BEFORE} them. The recorded
 * node is restored from that backup and takes a snapshot. It then repeats the work, and is held again.
 */
final class UndoWriter {
    static final String ARCHIVE = "archive";
    static final String BACKUP = "backup";
    static final String BEFORE = "before";
    static final String TAIL = "tail";
    static final String CONFIRM = "--confirm=" + Billing.SERVICE;
    static final String SERVICE = "--service=" + Billing.SERVICE;
    static final String DEFINITION = "--definition=" + Billing.class.getName() + ".machine";

    /** The time of a timer that is pending in all the data. */
    static final Instant DISTANT = Instant.parse("2200-02-03T04:05:06.007Z");

    /** The effects whose repetition waits for a decision. */
    static final String COMPLETED = "completed";

    static final String DELIVERED = "delivered";

    /** The idempotency key of {@link #KEYED}, which has one spelling. */
    static final String KEY = "key";

    static final Note KEYED = new Note("acme/ann", "keyed");

    private static final List<Act> UNDONE = List.of(
            new Act("acme/ann", Way.EFFECT, "automatic"),
            new Act("acme/bob", Way.UNIQUE_EFFECT, COMPLETED),
            new Act("acme/cy", Way.UNIQUE_EFFECT, DELIVERED),
            new Act("acme/ann", Way.SEND, "sent"),
            new Act("acme/ann", Way.SEND_LATER, "postponed"));

    /** Leaves time to finish the recording, and has passed when the data is opened. */
    private static final Duration SOON = Duration.ofMinutes(1);

    private final List<CardsRecording.Call> calls = new ArrayList<>();
    private final List<String> pending = new ArrayList<>();
    private final Path output;
    private final SingleNode node;
    private final GroupClient client;
    private final URI server;
    private final Thread archiver;

    private UndoWriter(Path data, Path output) throws IOException {
        this.output = output;
        node = new SingleNode(data);
        client = node.node().start(Billing.service(_ -> {}));
        server = serve(node, client);
        join(client.ready());
        Billing.notesOf(client);
        archiver = Thread.ofPlatform()
                .start(() -> node.murmuration(
                        "backup", "--follow", "--interval=1s", SERVICE, "--out=" + output.resolve(ARCHIVE)));
        awaitArchived();
    }

    public static void main(String[] arguments) throws Exception {
        FixtureWriter.haltOnFailure();
        Awaitility.setDefaultTimeout(TIMEOUT);
        Path data = Path.of(arguments[0]);
        new UndoWriter(Files.createDirectory(Path.of("origin").toAbsolutePath()), data).writeOrigin();
        restore(data.resolve(BACKUP), data);
        new UndoWriter(data, data).writeRestored(BillingRecording.read(data, BEFORE));
        for (String round : List.of(BEFORE, TAIL)) {
            Files.move(exportAt(data, round, Path.of("").toAbsolutePath()), data.resolve(round + TablesWriter.EXPORT));
        }
        pointHoldRecord(data, Path.of(ARCHIVE));
        Runtime.getRuntime().halt(0);
    }

    static URI serve(SingleNode node, GroupClient client) {
        return HttpApi.of(node.node().system(), client)
                .command(Note.class)
                .bind()
                .uri();
    }

    static void restore(Path backup, Path data) {
        FixtureCluster.murmuration(
                "restore",
                backup,
                "--data-dir=" + data.resolve(SingleNode.NAME),
                "--node=" + SingleNode.NAME,
                "--members=" + SingleNode.NAME);
    }

    /** Restores the archive to the end of a round into a directory, and returns the export of that backup. */
    static Path exportAt(Path data, String round, Path directory) throws IOException {
        Path backup = directory.resolve(round);
        Path export = directory.resolve(round + TablesWriter.EXPORT);
        String time = BillingRecording.read(data, round).time();
        FixtureCluster.murmuration("restore", data.resolve(ARCHIVE), "--until=" + time, "--out=" + backup);
        FixtureCluster.murmuration("export", backup, "--out=" + export, DEFINITION);
        return export;
    }

    /** Replaces the absolute path of the archive, which the release has noted beside the backup. */
    static void pointHoldRecord(Path data, Path archive) throws IOException {
        Path file = data.resolve(BACKUP + ".hold.json");
        ObjectNode json = (ObjectNode) new ObjectMapper().readTree(file.toFile());
        assertThat(json.replace("archive", json.textNode(archive.toString()))).isNotNull();
        Files.writeString(file, json.toPrettyString() + "\n");
    }

    /** Completes {@link #COMPLETED} with its listed result, and lets {@link #DELIVERED} be delivered. */
    static void decide(SingleNode node) {
        List<PendingWork.Effect> waiting = await().atMost(TIMEOUT)
                .until(
                        () -> Billing.effectsOf(node),
                        effects -> effects.stream()
                                .map(effect -> effect.key().replaceFirst(".*/", ""))
                                .sorted()
                                .toList()
                                .equals(List.of(COMPLETED, DELIVERED)));
        String shard = Billing.shards().get(Billing.service(_ -> {}).shardOf(KEYED));
        for (PendingWork.Effect effect : waiting) {
            if (effect.key().endsWith(COMPLETED)) {
                node.murmuration("effects", "complete", effect.id(), "--group=" + shard, "--confirm=" + shard);
            }
        }
        node.murmuration("effects", "retry", "--all", "--group=" + shard, "--confirm=" + shard);
    }

    private void writeOrigin() throws Exception {
        try (node) {
            join(client.ask(KEY, KEYED));
            call(BEFORE);
            join(client.ask(new NoteAt("acme/ann", "distant", DISTANT)));
            node.murmuration("hold", "timers", SERVICE, CONFIRM);
            for (Act act : UNDONE) {
                join(client.ask(new Billing.Defer(act.account(), act)));
                pending.add(act.text());
            }
            String time = record(BEFORE);
            node.murmuration("release", SERVICE, CONFIRM);
            awaitPending();
            join(client.ask(new Note("acme/ann", "mistake")));
            node.murmuration("undo", output.resolve(ARCHIVE), "--until=" + time, "--out=" + output.resolve(BACKUP));
            stopArchiver();
        }
    }

    private void writeRestored(BillingRecording restored) throws Exception {
        calls.addAll(restored.calls());
        pending.addAll(restored.pending());
        Instant due = Instant.now().plus(SOON);
        playHeld("snapshot", due);
        Billing.shards()
                .forEach(shard ->
                        join(node.cluster.replicas(shard).getFirst().admin().snapshot(TIMEOUT)));

        node.murmuration("release", SERVICE, CONFIRM);
        decide(node);
        join(client.ask(new Act("acme/ann", Way.SEND, "sent by a caller")));
        pending.add("sent by a caller");
        awaitPending();

        node.murmuration("hold", SERVICE, CONFIRM);
        playHeld(TAIL, due);
        pending.addAll(List.of("clock snapshot", "clock " + TAIL));
        record(TAIL);
        stopArchiver();
        assertThat(Instant.now())
                .as("A timer is due. Record again when the machine is idle.")
                .isBefore(due);
    }

    private void playHeld(String round, Instant due) throws IOException {
        join(client.ask(KEY + "-" + round, new Note(Billing.PAYEE, "keyed " + round)));
        call(round);
        join(client.ask(new NoteAt("acme/bob", "clock " + round, due)));
        join(client.ask(new Billing.Defer("acme/ann", new Act("acme/ann", Way.SEND, "timer " + round))));
        join(client.ask(new Act("acme/cy", Way.EFFECT, "effect " + round)));
        pending.addAll(List.of("timer " + round, "effect " + round));
    }

    /** A quoted key has several spellings. */
    private void call(String round) throws IOException {
        String body = "{\"account\":\"acme/bob\",\"text\":\"call %s\"}".formatted(round);
        calls.add(CardsRecording.call(server, "/note", '"' + round + '"', body));
        assertThat(calls.getLast().outcome()).startsWith("200");
    }

    private void awaitPending() {
        await().untilAsserted(() -> assertThat(Billing.notesOf(client)).containsAll(pending));
        await().untilAsserted(() -> assertThat(Billing.effectsOf(node)).isEmpty());
        pending.clear();
    }

    private String record(String name) throws IOException {
        String time = awaitArchived().toString();
        new BillingRecording(time, Billing.notesOf(client), pending, calls).write(output, name);
        return time;
    }

    private Instant awaitArchived() {
        return ArchiveListing.awaitRestorableTime(output.resolve(ARCHIVE));
    }

    private void stopArchiver() throws InterruptedException {
        archiver.interrupt();
        archiver.join();
    }
}
