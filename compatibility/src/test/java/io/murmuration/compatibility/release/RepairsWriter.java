package io.murmuration.compatibility.release;

import static io.murmuration.compatibility.release.FixtureNode.TIMEOUT;
import static io.murmuration.compatibility.release.FixtureNode.join;
import static io.murmuration.compatibility.release.Workshop.FRAGILE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.murmuration.Finding;
import io.murmuration.NotAppliedException;
import io.murmuration.PendingWork;
import io.murmuration.PendingWork.TimerState;
import io.murmuration.Replica;
import io.murmuration.compatibility.release.Workshop.Defer;
import io.murmuration.compatibility.release.Workshop.Note;
import io.murmuration.compatibility.release.Workshop.Order;
import io.murmuration.machine.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.awaitility.Awaitility;

/**
 * Writes the data of one node whose {@link Workshop} has failed and been repaired in each way that the log records, and
 * its notes, into the directory named by its argument. It runs on the classes of the newest release.
 *
 * <p>Each stage continues in a copy of the previous one, because it may compact the log.
 */
final class RepairsWriter {
    static final String NOTES = "notes.txt";
    static final String REPAIRED = "repaired";
    static final String UPGRADED = "upgraded";
    static final String FULL = "full";

    /** The idempotency key of {@link #KEYED}. */
    static final String KEY = "key";

    static final Note KEYED = new Note("keyed");

    private final Workshop workshop = new Workshop();
    private Replica<?> replica;

    private RepairsWriter() {}

    public static void main(String[] arguments) throws Exception {
        FixtureWriter.haltOnFailure();
        Awaitility.setDefaultTimeout(TIMEOUT);
        new RepairsWriter().write(Path.of(arguments[0]));
        Runtime.getRuntime().halt(0);
    }

    private void write(Path data) throws Exception {
        writeRepaired(Files.createDirectory(data.resolve(REPAIRED)));
        writeUpgraded(copy(data, REPAIRED, UPGRADED));
        writeFull(copy(data, UPGRADED, FULL));
    }

    private static Path copy(Path data, String from, String to) throws IOException {
        Path zip = Path.of(from + ".zip");
        Zip.create(data.resolve(from), zip);
        Zip.extract(zip, data.resolve(to));
        return data.resolve(to);
    }

    private void writeRepaired(Path data) throws Exception {
        try (SingleNode node = new SingleNode(data)) {
            replica = node.node().start(workshop.firstVersion());
            join(replica.ask(KEY, KEYED));
            assertThatThrownBy(() -> join(replica.ask(KEY, new Note("reused")))).hasMessageContaining("KeyReused");
            join(replica.ask(new Workshop.Experiment()));
            awaitNotes("given up", "echoed");
            repairTimers();
            repairEffects();
            join(work().rebuildIndex("parts.text", TIMEOUT));
            awaitIndex();
            Files.write(data.resolve(NOTES), Workshop.notesOf(replica));
        }
    }

    private void writeUpgraded(Path data) throws Exception {
        pinLog(data);
        try (SingleNode node = startWithScan(data)) {
            workshop.broken = true;
            replica = node.node().start(workshop.secondVersion(text -> text.toUpperCase(Locale.ROOT)));
            awaitFinding(Finding.Kind.UPGRADE_FAILED);
            workshop.broken = false;
            // The leader repeats the upgrade before a command.
            await().ignoreExceptions().until(() -> join(replica.ask("after", new Note("upgraded"))) == null);
            awaitNotes(FRAGILE + " upgrade");
            awaitIndex();
        }
        // The group rebuilds an index by itself only once for the same code.
        try (SingleNode node = startWithScan(data)) {
            replica = node.node().start(workshop.secondVersion());
            await().until(() -> join(replica.explain()).toString().contains("is not built"));
            join(work().rebuildIndex("parts.text", TIMEOUT));
            awaitIndex();
            Files.write(data.resolve(NOTES), Workshop.notesOf(replica));
        }
    }

    /** The pin of an archiver keeps the entries of the upgrade, which a snapshot follows at once. */
    private void pinLog(Path data) throws Exception {
        try (SingleNode node = new SingleNode(data)) {
            Workshop.notesOf(node.node().start(workshop.firstVersion()));
            Path archive = Path.of("archive").toAbsolutePath();
            Thread archiver = Thread.ofPlatform()
                    .start(() -> node.murmuration("backup", "--follow", "--interval=1s", "--out=" + archive));
            ArchiveListing.awaitRestorableTime(archive);
            archiver.interrupt();
            archiver.join();
        }
    }

    /** All versions have the same code, so the node would skip the scan that finds a changed index. */
    private static SingleNode startWithScan(Path data) throws IOException {
        Files.deleteIfExists(data.resolve(SingleNode.NAME).resolve("scans").resolve(Workshop.GROUP));
        return new SingleNode(data);
    }

    private void writeFull(Path data) throws IOException {
        try (SingleNode node = new SingleNode(data, "-Dmurmuration.disk-reserve-bytes=1000TiB")) {
            replica = node.node().start(workshop.secondVersion());
            awaitFinding(Finding.Kind.DISK_FULL);
            requireOverloaded(new Note("without room"));
        }
    }

    private void repairTimers() {
        workshop.broken = true;
        for (String key : List.of("discarded timer", "retried timer")) {
            join(replica.ask(new Defer(key, new Note(FRAGILE + " " + key))));
        }
        for (PendingWork.Timer timer : awaitTimers(TimerState.SET_ASIDE, 2)) {
            workshop.broken = false;
            join(
                    timer.key().endsWith("discarded timer")
                            ? work().discardTimer(timer.id(), TIMEOUT)
                            : work().retryTimer(timer.id(), TIMEOUT));
        }
        awaitNotes(FRAGILE + " retried timer");

        workshop.broken = true;
        join(replica.ask(new Defer("any timer", new Note(FRAGILE + " timer of all"))));
        awaitTimers(TimerState.SET_ASIDE, 1);
        workshop.broken = false;
        join(work().retryTimers(TIMEOUT));
        awaitNotes(FRAGILE + " timer of all");
    }

    /** The first job fills its key's backlog, so a caller is refused and a timer is parked. */
    private void repairEffects() {
        workshop.broken = true;
        join(replica.ask(new Order(FRAGILE + " discarded effect")));
        PendingWork.Effect discarded = awaitFailingEffect();
        requireOverloaded(new Order("refused"));
        join(replica.ask(new Defer("parked", new Order(FRAGILE + " retried effect"))));
        awaitTimers(TimerState.PARKED, 1);
        join(work().discardEffect(discarded.id(), TIMEOUT));
        awaitTimers(TimerState.PARKED, 0);
        join(work().retryEffect(awaitFailingEffect().id(), TIMEOUT));
        workshop.broken = false;
        awaitNotes(FRAGILE + " retried effect");
    }

    private void requireOverloaded(Command<?> command) {
        assertThatThrownBy(() -> join(replica.ask(command, Duration.ofSeconds(3))))
                .hasCauseInstanceOf(NotAppliedException.Overloaded.class);
    }

    private PendingWork work() {
        return replica.admin().pendingWork();
    }

    private List<PendingWork.Timer> awaitTimers(TimerState state, int count) {
        return await().until(
                        () -> join(work().timers(null, PendingWork.PAGE_MAX)).items().stream()
                                .filter(timer -> timer.state() == state)
                                .toList(),
                        timers -> timers.size() == count);
    }

    private PendingWork.Effect awaitFailingEffect() {
        return await().until(
                        () -> join(work().effects(null, 1)).items(),
                        effects -> !effects.isEmpty() && effects.getFirst().error() != null)
                .getFirst();
    }

    private void awaitNotes(String... notes) {
        await().ignoreExceptions()
                .untilAsserted(() -> assertThat(Workshop.notesOf(replica)).contains(notes));
    }

    private void awaitIndex() {
        await().ignoreExceptions().untilAsserted(() -> {
            assertThat(join(replica.admin().verify(TIMEOUT)).consistent()).isTrue();
            assertThat(Workshop.sortedNotesOf(replica))
                    .isEqualTo(Workshop.notesOf(replica).stream().sorted().toList());
        });
    }

    private void awaitFinding(Finding.Kind kind) {
        await().untilAsserted(() -> assertThat(join(replica.explain()).findings())
                .extracting(Finding::kind)
                .contains(kind));
    }
}
