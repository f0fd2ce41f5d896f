package io.murmuration.compatibility.release;

import static io.murmuration.compatibility.release.FixtureCluster.murmuration;
import static io.murmuration.compatibility.release.FixtureNode.NAMES;
import static io.murmuration.compatibility.release.FixtureNode.TIMEOUT;
import static io.murmuration.compatibility.release.FixtureNode.join;
import static org.awaitility.Awaitility.await;

import io.murmuration.Finding;
import io.murmuration.GroupClient;
import io.murmuration.Replica;
import io.murmuration.machine.Entities;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.ShardedService;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.assertj.core.api.Assertions;
import org.awaitility.Awaitility;

/**
 * Writes the data of three nodes with a {@link Turnstile} and four {@link Library libraries}, with backups, exports and
 * the {@link LibraryRecording}s, into the directory named by its argument. It runs on the classes of the newest
 * release, and crashes while it builds an index.
 *
 * <p>The round "origin" runs in another cluster, whose service is then restored, imported and resharded. The round
 * "snapshot" is in the backups and snapshots, except that the resharded service keeps the snapshots that the tool has
 * written. The round "tail" is only in the logs, and no projection has seen it.
 */
final class TablesWriter {
    /** The definitions of the backups that are exported, by their names. */
    static final Map<String, String> EXPORTED = Map.of(
            Library.SERVICE, "--definition=" + Library.class.getName() + ".machine",
            Turnstile.GROUP, "--definition=" + Turnstile.class.getName() + ".group");

    static final String EXPORT = ".jsonl";
    static final String SECOND_EXPORT = "-imported.jsonl";

    /** The key of an entity of {@link Library#GROUP} that is deleted after the last purge. */
    static final String UNPURGED = "deleted-after-the-purge";

    /** The member whose rows take four steps to index, from the last to the first. */
    static final String COLLECTOR = "collector";

    static final int COLLECTED = 800;
    private static final int IN_SECOND_STEP = 400;
    private static final int IN_THIRD_STEP = 150;
    private static final CompletionStage<?> NEVER = new CompletableFuture<>();

    private final ManagementPorts ports = new ManagementPorts();
    private final ProjectionTarget target = new ProjectionTarget();
    private final Path data;
    private final FixtureCluster cluster;
    private volatile boolean recorded;

    private TablesWriter(Path data) {
        this.data = data;
        this.cluster = new FixtureCluster(
                data, NAMES, name -> ports.options(name, EntitiesWriter.options(EntitiesWriter.STORAGE.get(name))));
    }

    public static void main(String[] arguments) throws Exception {
        FixtureWriter.haltOnFailure();
        Awaitility.setDefaultTimeout(TIMEOUT);
        Path data = Path.of(arguments[0]);
        Path origin = Files.createDirectory(Path.of("origin").toAbsolutePath());
        List<Library.Event> pending = new TablesWriter(origin).writeOrigin();
        Path backup = origin.resolve(Library.SERVICE);
        Path export = origin.resolve(Library.SERVICE + EXPORT);
        Path imported = origin.resolve(Library.IMPORTED);
        murmuration("import", export, "--out=" + imported, "--name=" + Library.IMPORTED, EXPORTED.get(Library.SERVICE));
        // Only the first backup is resharded.
        ReopenedCluster.restore(
                data,
                backup,
                backup,
                imported,
                "--shards=" + Library.NEW_SHARDS,
                "--definition=" + Library.class.getName() + ".resharded");
        new TablesWriter(data).write(pending);
    }

    /** Imports an export into a new backup in a directory, and returns the export of that backup. */
    static Path importAndExport(String name, Path export, Path directory) {
        Path second = directory.resolve(name + SECOND_EXPORT);
        murmuration("import", export, "--out=" + directory.resolve(name), EXPORTED.get(name));
        murmuration("export", directory.resolve(name), "--out=" + second, EXPORTED.get(name));
        return second;
    }

    private List<Library.Event> writeOrigin() {
        try (cluster) {
            LibraryScript library =
                    start(Library.SERVICE, Library.firstVersion().build(), List.of());
            join(library.client.ask(new Library.Shelve(COLLECTOR, 0, COLLECTED, 0)));
            library.play("origin");
            library.project(target, ProjectionTarget.RETIRED);
            export("--service=", Library.SERVICE, data);
            return library.pending;
        }
    }

    private void write(List<Library.Event> pending) throws Exception {
        LibraryScript library = start(Library.SERVICE, Library.withIndex(this::interrupt), pending);
        LibraryScript imported = start(Library.IMPORTED, Library.machine(), pending);
        LibraryScript resharded = start(Library.RESHARDED, Library.machine(), pending);
        LibraryScript branch = new LibraryScript(cluster, node -> node.start(Library.group(NEVER)));
        LibraryScript turnstile = new LibraryScript(cluster, node -> node.start(Turnstile.group()));
        List<LibraryScript> scripts = List.of(library, imported, resharded, branch, turnstile);
        Replica<?> building = building(library.client);
        await().until(() -> isBlocked(building));
        // The next event trims this one.
        join(turnstile.client.ask(new Turnstile.Visit("x".repeat(Turnstile.FEED_BYTES))));
        createAndDelete(branch.client, "deleted-before-the-purge");
        for (LibraryScript script : scripts) {
            script.play("snapshot");
            script.project(target, ProjectionTarget.NAME);
        }
        backUp(library, turnstile);
        Stream.of(library, turnstile)
                .flatMap(this::replicas)
                .forEach(replica -> join(replica.admin().snapshot(TIMEOUT)));
        join(((ShardedService) imported.client).admin().purge(TIMEOUT));
        join(cluster.replicas(Library.GROUP).get(0).admin().purge(TIMEOUT));

        createAndDelete(branch.client, UNPURGED);
        // Changes rows that the build has passed, and rows that it has yet to reach.
        join(library.client.ask(new Library.Shelve(COLLECTOR, COLLECTED - 5, COLLECTED, -2 * COLLECTED)));
        join(library.client.ask(new Library.Shelve(COLLECTOR, 0, 5, COLLECTED)));
        for (LibraryScript script : scripts) {
            script.play("tail");
            script.record(data);
        }
        target.save(data);
        // Makes every replica apply the tail.
        scripts.stream().flatMap(this::replicas).forEach(replica -> join(replica.read(state -> true)));
        recorded = true;
    }

    /** A replica of the shard whose index is unfinished. */
    private Replica<?> building(GroupClient library) {
        ShardedGroup<?> service = ((ShardedService) library).definition();
        return cluster.replicas(service.groupName(service.shardOf(COLLECTOR))).get(0);
    }

    /** A blocked build continues by itself. */
    private static boolean isBlocked(Replica<?> building) {
        return join(building.explain()).findings().stream()
                .anyMatch(finding -> finding.kind() == Finding.Kind.INDEX_BLOCKED);
    }

    /** Stops the build after one step, which the snapshots hold, and crashes after another, which is logged. */
    private Integer interrupt(Integer number) {
        if (number == IN_SECOND_STEP && !recorded) {
            throw new IllegalStateException("The build waits for the recording.");
        } else if (number == IN_THIRD_STEP) {
            Runtime.getRuntime().halt(recorded ? 0 : 1);
        }
        return number;
    }

    private LibraryScript start(
            String name, StateMachine<Entities<Library.Member>> machine, List<Library.Event> pending) {
        LibraryScript script = new LibraryScript(cluster, node -> node.start(Library.service(name, machine, NEVER)));
        script.pending.addAll(pending);
        await().until(() -> replicas(script).count()
                == (long) NAMES.size() * script.consumer.feed().shards());
        return script;
    }

    private Stream<Replica<?>> replicas(LibraryScript script) {
        return AccountsScript.groupsOf(script.client).stream().flatMap(group -> cluster.replicas(group).stream());
    }

    private static void createAndDelete(GroupClient library, String member) {
        join(library.ask(new Library.Shelve(member, 0, 1, 0)));
        join(library.ask(new Library.Leave(member)));
    }

    private void backUp(LibraryScript... scripts) throws Exception {
        Path backups = Files.createDirectory(data.resolve(ServicesWriter.BACKUPS));
        target.save(backups);
        for (LibraryScript script : scripts) {
            String name = script.client.group();
            script.record(backups);
            export(script.client instanceof ShardedService ? "--service=" : "--group=", name, backups);
            Path second = importAndExport(
                    name, backups.resolve(name + EXPORT), Path.of("").toAbsolutePath());
            Files.move(second, backups.resolve(name + SECOND_EXPORT));
        }
    }

    private void export(String option, String name, Path directory) {
        Path backup = directory.resolve(name);
        murmuration("backup", "--url=" + ports.urls(), option + name, "--out=" + backup);
        murmuration("export", backup, "--out=" + directory.resolve(name + EXPORT), EXPORTED.get(name));
    }

    /**
     * The lines of an export, without the value of the one hash that covers more types than it does in 0.5.0, and
     * without the feature level, which the tools raise to the floor.
     */
    static List<String> comparable(Path export) {
        return Assertions.linesOf(export, StandardCharsets.UTF_8).stream()
                .map(line -> line.replaceFirst("(fingerprint\\\\t\\*~)\\p{XDigit}{8}", "$1"))
                .map(line -> line.replaceFirst(",\"featureLevel\":[0-9]+", ""))
                .toList();
    }
}
