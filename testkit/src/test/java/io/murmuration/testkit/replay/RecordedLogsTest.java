package io.murmuration.testkit.replay;

import static io.murmuration.testkit.replay.Application.Trait.CALLS;
import static io.murmuration.testkit.replay.Application.Trait.ENTITIES;
import static io.murmuration.testkit.replay.Application.Trait.FEED;
import static io.murmuration.testkit.replay.Application.Trait.HANDLERS;
import static io.murmuration.testkit.replay.Application.Trait.MUTABLE;
import static io.murmuration.testkit.replay.Application.Trait.OBSERVED;
import static io.murmuration.testkit.replay.Application.Trait.REFUSES_KEYS;
import static io.murmuration.testkit.replay.Application.Trait.SHARD;
import static io.murmuration.testkit.replay.Application.Trait.STRICT;
import static io.murmuration.testkit.replay.Application.Trait.TABLES;
import static io.murmuration.testkit.replay.Application.Trait.TWO_SHARDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.actor.MachineMessage;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.DryRun;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.storage.NotedResults;
import io.murmuration.testkit.replay.Application.Trait;
import io.murmuration.testkit.replay.SnapshotStore.Storage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Every way to apply a recorded log gives the results of the release that wrote it. See {@link Recordings}. */
@Tag("extended")
@Tag("cpu")
final class RecordedLogsTest {
    private static final Map<String, Scenario> SCENARIOS = new TreeMap<>();

    /** The applications of the logs that begin at an earlier level. No leader writes those any more. */
    private static final Map<String, Set<Trait>> ACTIVATIONS = Map.of(
            "plain", Set.of(FEED),
            "shard-plain", Set.of(SHARD, FEED),
            "entities", Set.of(ENTITIES, FEED),
            "tables", Set.of(TABLES, FEED),
            "tables-building", Set.of(TABLES, FEED),
            "shard-tables", Set.of(TABLES, FEED, SHARD));

    /** Its traits also apply to the logs with its name at earlier levels. */
    private record Scenario(Set<Trait> traits, List<Consumer<LeaderScript>> scripts) {}

    static {
        addPlainStates();
        addEntities();
        addTables();
    }

    private static void addPlainStates() {
        add("plain", Set.of(), GroupScripts::all);
        add("plain-feed", Set.of(FEED), GroupScripts::feed);
        add("plain-mutable", Set.of(MUTABLE), GroupScripts::timersAndEffects, GroupScripts::backlog);
        add("plain-kept", Set.of(FEED), KeptWorkScripts::setAside, KeptWorkScripts::callers);
        add("plain-clock", Set.of(FEED), ClockScripts::holds, ClockScripts::timers, GroupScripts::bulkKeys);
        add("plain-handlers", Set.of(HANDLERS), OutcomeScripts::notes);
        add("shard-plain", Set.of(SHARD, FEED), EntityScripts::sentCommands);
    }

    private static void addEntities() {
        add(
                "entities",
                Set.of(ENTITIES),
                GroupScripts::all,
                GroupScripts::parkedTimers,
                EntityScripts::entities,
                EntityScripts::sentCommands);
        add("entities-mutable", Set.of(ENTITIES, MUTABLE), GroupScripts::timersAndEffects);
        add("entities-observed", Set.of(ENTITIES, OBSERVED, REFUSES_KEYS), GroupScripts::keys);
        add(
                "entities-clock",
                Set.of(ENTITIES, FEED),
                ClockScripts::holds,
                ClockScripts::timers,
                GroupScripts::bulkKeys);
        add("entities-handlers", Set.of(ENTITIES, HANDLERS), OutcomeScripts::notes);
        add("entities-undo", Set.of(ENTITIES), OutcomeScripts::undo, OutcomeScripts::expiry);
        add(
                "shard-entities",
                Set.of(ENTITIES, SHARD),
                EntityScripts::entities,
                EntityScripts::sentCommands,
                GroupScripts::versions);
        add("two-shards", Set.of(ENTITIES, TWO_SHARDS), EntityScripts::twoShards);
    }

    private static void addTables() {
        Set<Trait> group = Set.of(TABLES, FEED);
        add("tables", group, GroupScripts::feed, EntityScripts::tables);
        add("tables-maintenance", group, KeptWorkScripts::maintenance);
        add("tables-kept", group, KeptWorkScripts::setAside, KeptWorkScripts::callers, KeptWorkScripts::rows);
        add("tables-rebuild", group, EntityScripts::automaticRebuild);
        add("results", Set.of(TABLES, FEED, STRICT), EntityScripts::results);
        add("calls", Set.of(TABLES, FEED, CALLS), KeptWorkScripts::calls);
        add("partitions", Set.of(TABLES, CALLS), EntityScripts::keysOfPartitions, EntityScripts::handledRejections);
        Set<Trait> shard = Set.of(TABLES, FEED, SHARD);
        add("shard-tables", shard, GroupScripts::timersAndEffects, GroupScripts::feed, EntityScripts::tables);
        add("shard-tables-kept", shard, KeptWorkScripts::setAside, KeptWorkScripts::callers, KeptWorkScripts::rows);
        add("shard-tables-rebuild", shard, EntityScripts::automaticRebuild);
        add("shard-tables-clock", shard, ClockScripts::holds, ClockScripts::timers, GroupScripts::bulkKeys);
        add("shard-tables-undo", shard, OutcomeScripts::undo);
        add("shard-results", Set.of(TABLES, FEED, SHARD, STRICT), EntityScripts::results);
        add("shard-calls", Set.of(TABLES, FEED, CALLS, SHARD), KeptWorkScripts::calls);
        add(
                "shard-partitions",
                Set.of(TABLES, CALLS, SHARD, REFUSES_KEYS),
                EntityScripts::keysOfPartitions,
                EntityScripts::handledRejections);
    }

    @SafeVarargs
    @SuppressWarnings("varargs") // the list is a copy
    private static void add(String name, Set<Trait> traits, Consumer<LeaderScript>... scripts) {
        SCENARIOS.put(name, new Scenario(traits, List.of(scripts)));
    }

    static Set<String> scenarios() {
        return SCENARIOS.keySet();
    }

    static List<Path> logs() throws IOException {
        return Recordings.matching(".*\\.bin");
    }

    static Stream<Arguments> logsAndStorage() throws IOException {
        return logs().stream()
                .flatMap(file -> Stream.of(Storage.values())
                        .filter(storage -> storage == Storage.HEAP
                                || applicationOf(file).hasEntities()
                                || applicationOf(file).has(FEED))
                        .map(storage -> Arguments.of(file, storage)));
    }

    /** An entry with a result never has another dry run, and one from below the floor has none at all. */
    static Stream<Arguments> logsWithDryRuns() throws IOException {
        List<Path> selected = new ArrayList<>();
        for (Path file : logs()) {
            StoredLog log = StoredLog.read(file);
            if (log.floorIndex() > 0
                    && log.entries.stream().noneMatch(entry -> entry.payload() instanceof Payload.Evaluated)) {
                selected.add(file);
            }
        }
        return logsAndStorage().filter(each -> selected.contains((Path) each.get()[0]));
    }

    private static Application applicationOf(Path file) {
        String name = file.getFileName().toString().replaceFirst("-\\d+\\.bin", "");
        return Application.of(
                SCENARIOS.containsKey(name)
                        ? SCENARIOS.get(name).traits()
                        : ACTIVATIONS.get(name.replaceFirst("-(from|floor)$", "")));
    }

    private static Path transcriptOf(Path file) {
        return file.resolveSibling(file.getFileName().toString().replace(".bin", ".txt"));
    }

    private final List<String> transcript = new ArrayList<>();

    @ParameterizedTest
    @MethodSource("scenarios")
    void aLeaderWritesTheRecordedLog(String name) throws IOException {
        Scenario scenario = SCENARIOS.get(name);
        LeaderScript leader = new LeaderScript(Application.of(scenario.traits()), true);
        scenario.scripts().forEach(script -> script.accept(leader));
        leader.finish();
        Recordings.requireNewest(name + "-" + FeatureLevel.LATEST, leader.transcript, leader.log);
    }

    @ParameterizedTest
    @MethodSource("logs")
    void aFollowerHasTheRecordedStateAfterEachEntry(Path file) throws IOException {
        DrivenReplica follower = start(file, Storage.HEAP, null);
        StoredLog log = StoredLog.read(file);
        for (Entry entry : log.entries) {
            follower.commit(entry, false);
            follower.printChanges();
            if (StoredLog.hasSnapshot(entry.index())) {
                follower.printSnapshot();
            }
            if (entry.index() == log.restoredAt) {
                follower.start(log.snapshotAt(log.restoredAt), NotedResults.NONE, null);
            }
        }
        Recordings.requireSame(
                transcriptOf(file), 0, line -> !line.startsWith("#") && !line.startsWith("  reply"), transcript);
    }

    /** One replica installs every other snapshot, and a new replica starts from each of the rest. */
    @ParameterizedTest
    @MethodSource("logsAndStorage")
    void aReplicaContinuesFromEachRecordedSnapshot(Path file, Storage storage) throws IOException {
        StoredLog log = StoredLog.read(file);
        DrivenReplica lagging = start(file, storage, null);
        for (int at = 0; at < log.snapshots.size() - 1; at++) {
            DrivenReplica replica = at % 2 == 0 ? lagging : start(file, storage, log.snapshots.get(at));
            if (at % 2 == 0) {
                lagging.install(log.snapshots.get(at));
            }
            log.afterFirstSnapshot()
                    .subList(at * StoredLog.SNAPSHOT_EVERY, (at + 1) * StoredLog.SNAPSHOT_EVERY)
                    .forEach(entry -> commit(replica, entry));
        }
        requireResultsAfterFirstSnapshot(file);
    }

    @ParameterizedTest
    @MethodSource("logsWithDryRuns")
    void aLeaderReusesDryRunsThatAreAheadOfItsCommits(Path file, Storage storage) throws IOException {
        StoredLog log = StoredLog.read(file);
        log.dryRuns.clear(0, log.floorIndex());
        DrivenReplica leader = start(file, storage, log.snapshots.get(0));
        Queue<Entry> uncommitted = new ArrayDeque<>();
        for (Entry entry : log.afterFirstSnapshot()) {
            int index = (int) entry.index();
            if (!log.dryRuns.get(index)) {
                commit(leader, entry);
                continue;
            }
            leader.dryRun = null;
            leader.tell(new MachineMessage.RunDry(new DryRun(index, List.of(entry), log.dryRuns.get(index - 1))));
            while (leader.dryRun == null) {
                commit(leader, uncommitted.remove());
            }
            assertThat(leader.dryRun.replaced().values()).isSubsetOf(List.of(entry.payload()));
            uncommitted.add(entry);
            while (uncommitted.size() > (log.dryRuns.get(index + 1) ? 5 : 0)) {
                commit(leader, uncommitted.remove());
            }
        }
        requireResultsAfterFirstSnapshot(file);
    }

    @ParameterizedTest
    @MethodSource("logsAndStorage")
    void aRestartPassesTheRecordedDigestsInOneBatch(Path file, Storage storage) throws IOException {
        StoredLog log = StoredLog.read(file);
        int from = Math.max(1, log.restoredAt);
        DrivenReplica replica = new DrivenReplica(applicationOf(file), storage, transcript)
                .start(log.snapshotAt(from), log.noted(), null);
        replica.tell(new MachineMessage.Committed(log.entries.subList(from, log.entries.size()), false));
        assertThat(replica.snapshot()).isEqualTo(log.snapshots.get(log.snapshots.size() - 1));
        assertThat(replica.logged).as("notices, such as one of skipped digests").isEmpty();
    }

    private DrivenReplica start(Path file, Storage storage, Blocks snapshot) {
        return new DrivenReplica(applicationOf(file), storage, transcript).start(snapshot, NotedResults.NONE, null);
    }

    /** Takes few snapshots, so that a table on disk has unwritten changes. */
    private static void commit(DrivenReplica replica, Entry entry) {
        replica.commit(entry, true);
        if (StoredLog.hasSnapshot(entry.index())) {
            replica.printSnapshot();
        }
    }

    private void requireResultsAfterFirstSnapshot(Path file) throws IOException {
        Path recorded = transcriptOf(file);
        long skipped = Files.readAllLines(recorded).stream()
                .takeWhile(line -> !line.startsWith("2 "))
                .count();
        Recordings.requireSame(
                recorded, (int) skipped, line -> "#+-=".indexOf(line.strip().charAt(0)) < 0, transcript);
    }
}
