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

    private record Scenario(int level, Set<Trait> traits, List<Consumer<LeaderScript>> scripts) {}

    static {
        for (int level = 0; level <= 8; level++) {
            add("plain", level, Set.of(), List.of(GroupScripts::all));
        }
        for (int level = 5; level <= 8; level++) {
            add(
                    "entities",
                    level,
                    Set.of(ENTITIES),
                    List.of(
                            GroupScripts::all,
                            GroupScripts::parkedTimers,
                            EntityScripts::entities,
                            EntityScripts::sentCommands));
            add(
                    "shard-entities",
                    level,
                    Set.of(ENTITIES, SHARD),
                    List.of(EntityScripts::entities, EntityScripts::sentCommands, GroupScripts::versions));
        }
        for (int level = 3; level <= 4; level++) {
            add("shard-plain", level, Set.of(SHARD, FEED), List.of(EntityScripts::sentCommands));
        }
        add("plain-feed", 6, Set.of(FEED), List.of(GroupScripts::feed));
        add("plain-mutable", 6, Set.of(MUTABLE), List.of(GroupScripts::timersAndEffects, GroupScripts::backlog));
        add("entities-mutable", 6, Set.of(ENTITIES, MUTABLE), List.of(GroupScripts::timersAndEffects));
        add("entities-observed", 6, Set.of(ENTITIES, OBSERVED, REFUSES_KEYS), List.of(GroupScripts::keys));
        add("tables", 6, Set.of(TABLES, FEED), List.of(GroupScripts::feed, EntityScripts::tables));
        add("tables-maintenance", 6, Set.of(TABLES, FEED), List.of(EntityScripts::maintenance));
        add(
                "shard-tables",
                6,
                Set.of(TABLES, FEED, SHARD),
                List.of(GroupScripts::timersAndEffects, GroupScripts::feed, EntityScripts::tables));
        add("two-shards", 6, Set.of(ENTITIES, TWO_SHARDS), List.of(EntityScripts::twoShards));
        add("plain-from", 0, Set.of(FEED), List.of(GroupScripts::activations));
        add("shard-plain-from", 3, Set.of(SHARD, FEED), List.of(GroupScripts::activations));
        add("tables-from", 5, Set.of(TABLES, FEED), List.of(GroupScripts::activations));
        add("shard-tables-from", 5, Set.of(TABLES, FEED, SHARD), List.of(GroupScripts::activations));
        addKeptWork(7);
        add("plain-from", 6, Set.of(FEED), List.of(KeptWorkScripts::activation));
        add("shard-tables-from", 6, Set.of(TABLES, FEED, SHARD), List.of(KeptWorkScripts::activation));
        addKeptWork(8);
        addLevel8();
    }

    private static void addLevel8() {
        add("plain-feed", 8, Set.of(FEED), List.of(GroupScripts::feed));
        add("plain-mutable", 8, Set.of(MUTABLE), List.of(GroupScripts::timersAndEffects, GroupScripts::backlog));
        add("entities-mutable", 8, Set.of(ENTITIES, MUTABLE), List.of(GroupScripts::timersAndEffects));
        add("entities-observed", 8, Set.of(ENTITIES, OBSERVED, REFUSES_KEYS), List.of(GroupScripts::keys));
        add("shard-plain", 8, Set.of(SHARD, FEED), List.of(EntityScripts::sentCommands));
        add(
                "shard-tables",
                8,
                Set.of(TABLES, FEED, SHARD),
                List.of(GroupScripts::timersAndEffects, GroupScripts::feed, EntityScripts::tables));
        List<Consumer<LeaderScript>> clock = List.of(ClockScripts::holds, ClockScripts::timers, GroupScripts::bulkKeys);
        add("plain-clock", 8, Set.of(FEED), clock);
        add("entities-clock", 8, Set.of(ENTITIES, FEED), clock);
        add("shard-tables-clock", 8, Set.of(TABLES, FEED, SHARD), clock);
        add("plain-handlers", 8, Set.of(HANDLERS), List.of(OutcomeScripts::notes));
        add("entities-handlers", 8, Set.of(ENTITIES, HANDLERS), List.of(OutcomeScripts::notes));
        add("entities-undo", 8, Set.of(ENTITIES), List.of(OutcomeScripts::undo, OutcomeScripts::expiry));
        add("shard-tables-undo", 8, Set.of(TABLES, FEED, SHARD), List.of(OutcomeScripts::undo));
        add("tables-rebuild", 8, Set.of(TABLES, FEED), List.of(EntityScripts::automaticRebuild));
        add("shard-tables-rebuild", 8, Set.of(TABLES, FEED, SHARD), List.of(EntityScripts::automaticRebuild));
        List<Consumer<LeaderScript>> partitions =
                List.of(EntityScripts::keysOfPartitions, EntityScripts::handledRejections);
        add("partitions", 8, Set.of(TABLES, CALLS), partitions);
        add("shard-partitions", 8, Set.of(TABLES, CALLS, SHARD, REFUSES_KEYS), partitions);
        for (int level : List.of(0, 3, 5, 6, 7)) {
            add("plain-floor", level, Set.of(FEED), List.of(GroupScripts::floor));
        }
        add("tables-building-floor", 6, Set.of(TABLES, FEED), List.of(EntityScripts::floorDuringBuild));
        add("shard-plain-floor", 3, Set.of(SHARD, FEED), List.of(GroupScripts::floor));
        for (int level = 5; level <= 7; level++) {
            add("entities-floor", level, Set.of(ENTITIES, FEED), List.of(GroupScripts::floor));
            add("tables-floor", level, Set.of(TABLES, FEED), List.of(GroupScripts::floor));
            add("shard-tables-floor", level, Set.of(TABLES, FEED, SHARD), List.of(GroupScripts::floor));
        }
    }

    private static void addKeptWork(int level) {
        add("results", level, Set.of(TABLES, FEED, STRICT), List.of(EntityScripts::results));
        add("shard-results", level, Set.of(TABLES, FEED, SHARD, STRICT), List.of(EntityScripts::results));
        add("tables", level, Set.of(TABLES, FEED), List.of(GroupScripts::feed, EntityScripts::tables));
        add("tables-maintenance", level, Set.of(TABLES, FEED), List.of(KeptWorkScripts::maintenance));
        add("two-shards", level, Set.of(ENTITIES, TWO_SHARDS), List.of(EntityScripts::twoShards));
        add("plain-kept", level, Set.of(FEED), List.of(KeptWorkScripts::setAside, KeptWorkScripts::callers));
        List<Consumer<LeaderScript>> kept =
                List.of(KeptWorkScripts::setAside, KeptWorkScripts::callers, KeptWorkScripts::rows);
        add("tables-kept", level, Set.of(TABLES, FEED), kept);
        add("shard-tables-kept", level, Set.of(TABLES, FEED, SHARD), kept);
        add("calls", level, Set.of(TABLES, FEED, CALLS), List.of(KeptWorkScripts::calls));
        add("shard-calls", level, Set.of(TABLES, FEED, CALLS, SHARD), List.of(KeptWorkScripts::calls));
    }

    private static void add(String name, int level, Set<Trait> traits, List<Consumer<LeaderScript>> scripts) {
        SCENARIOS.put(name + "-" + level, new Scenario(level, traits, scripts));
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

    /** An entry with a result never has another dry run. */
    static Stream<Arguments> logsWithoutResults() throws IOException {
        List<Path> withResults = new ArrayList<>();
        for (Path file : logs()) {
            if (StoredLog.read(file).entries.stream().anyMatch(entry -> entry.payload() instanceof Payload.Evaluated)) {
                withResults.add(file);
            }
        }
        return logsAndStorage().filter(each -> !withResults.contains((Path) each.get()[0]));
    }

    private static Application applicationOf(Path file) {
        return Application.of(
                SCENARIOS.get(file.getFileName().toString().replace(".bin", "")).traits());
    }

    private static Path transcriptOf(Path file) {
        return file.resolveSibling(file.getFileName().toString().replace(".bin", ".txt"));
    }

    private final List<String> transcript = new ArrayList<>();

    @ParameterizedTest
    @MethodSource("scenarios")
    void aLeaderWritesTheRecordedLog(String name) throws IOException {
        Scenario scenario = SCENARIOS.get(name);
        LeaderScript leader = new LeaderScript(Application.of(scenario.traits()), scenario.level(), true);
        scenario.scripts().forEach(script -> script.accept(leader));
        leader.finish();
        Recordings.requireNewest(name, leader.transcript, leader.log);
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
    @MethodSource("logsWithoutResults")
    void aLeaderReusesDryRunsThatAreAheadOfItsCommits(Path file, Storage storage) throws IOException {
        StoredLog log = StoredLog.read(file);
        Application application = applicationOf(file);
        DrivenReplica leader = start(file, storage, log.snapshots.get(0));
        Queue<Entry> uncommitted = new ArrayDeque<>();
        int[] repeated = {0};
        Runnable commitNext = () -> {
            int before = application.folds;
            boolean waits = leader.dryRun == null; // so that the commit may start a dry run
            commit(leader, uncommitted.remove());
            repeated[0] += waits ? 0 : application.folds - before;
        };
        for (Entry entry : log.afterFirstSnapshot()) {
            int index = (int) entry.index();
            if (!log.dryRuns.get(index)) {
                commit(leader, entry);
                continue;
            }
            leader.dryRun = null;
            leader.tell(new MachineMessage.RunDry(new DryRun(index, List.of(entry), log.dryRuns.get(index - 1))));
            while (leader.dryRun == null) {
                commitNext.run();
            }
            assertThat(leader.dryRun.replaced().values()).isSubsetOf(List.of(entry.payload()));
            uncommitted.add(entry);
            while (uncommitted.size() > (log.dryRuns.get(index + 1) ? 5 : 0)) {
                commitNext.run();
            }
        }
        requireResultsAfterFirstSnapshot(file);
        if (application.has(OBSERVED)) {
            assertThat(repeated[0]).as("folds for the observer").isPositive();
        } else if (application.hasEntities()) {
            assertThat(repeated[0]).as("folds after their dry run").isZero();
        }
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
