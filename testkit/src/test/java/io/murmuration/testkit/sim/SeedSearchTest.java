package io.murmuration.testkit.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.machine.RowPage;
import io.murmuration.testkit.sim.shards.ArchiveCounts;
import io.murmuration.testkit.sim.shards.ArchiveCounts.Counted;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import picocli.CommandLine;

/**
 * The invariants hold over many seeds. {@link Simulate} runs each of them, so the seed chooses the state machine, and a
 * failure names the command that reproduces it. Each tier continues where the one before it ends.
 */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("cpu")
final class SeedSearchTest {
    private static final long QUICK_SEEDS = 20;
    private static final long EXTENDED_SEEDS = 160;
    private static final long SUCCESSION_SEEDS = 400;
    private static final long SHARDED_EXTENDED_SEEDS = 15;
    private static final long WAITERS_EXTENDED_SEEDS = 4;
    private static final long ENTITIES_QUICK_SEEDS = 4;
    private static final long ENTITIES_EXTENDED_SEEDS = 24;
    private static final long SHARDED_ENTITIES_EXTENDED_SEEDS = 12;
    private static final long SHARDED_TABLES_EXTENDED_SEEDS = 3;
    private static final long SHARDED_FEED_EXTENDED_SEEDS = 3;
    private static final long ARCHIVE_QUICK_SEEDS = 6;
    private static final long OLDER_RELEASE_SEEDS = 12;
    private static final long SEEDS = Long.getLong("murmuration.seeds", 2_000);

    /** Seed 1 runs the registers, and seed 2 the jobs. */
    private static final long QUICK_SEEDS_PER_SIZE = 2;

    // A projection's steps in a trace. Its position is a generation, followed by an offset once the state is loaded.
    private static final String STARTS = ".* from '' to .*";
    private static final String FOLLOWS_EVENTS = ".* from '(\\d+) (\\d+)-[\\w ]+' to '\\1 (?!\\2-)\\d+-[\\w ]+'";
    private static final String REBUILDS = ".* from '(\\d+) .*' to '(?!\\1 ).*";

    @Test
    void holdsAllInvariantsAndRecovers() throws InterruptedException {
        searchFiveNodes(1, QUICK_SEEDS);
    }

    @Test
    @Tag("extended")
    void holdsInMoreSeedsAndExercisesTheCommonFeatures() throws InterruptedException {
        Coverage sum = searchFiveNodes(QUICK_SEEDS + 1, EXTENDED_SEEDS).coverage();

        assertThat(List.of(
                        sum.effectsRedelivered(),
                        sum.exceptions(),
                        sum.backlogRefusals(),
                        sum.keysDeduplicated(),
                        sum.keysRefused(),
                        sum.versionsActivated()))
                .as("%s", sum)
                .doesNotContain(0L);
    }

    @Test
    @Tag("slow")
    void holdsInSeedsWithASuccession() throws InterruptedException {
        Coverage sum = searchFiveNodes(EXTENDED_SEEDS + 1, SUCCESSION_SEEDS).coverage();

        assertThat(sum.successions()).as("%s", sum).isPositive();
    }

    @Test
    @Tag("slow")
    void holdsInTheRemainingSeeds() throws InterruptedException {
        searchFiveNodes(SUCCESSION_SEEDS + 1, SEEDS);
    }

    @Test
    void holdsWithOneTwoThreeAndSevenNodes() throws InterruptedException {
        searchOtherSizes(1, QUICK_SEEDS_PER_SIZE);
    }

    @Test
    @Tag("extended")
    void holdsInMoreSeedsWithOneTwoThreeAndSevenNodes() throws InterruptedException {
        searchOtherSizes(QUICK_SEEDS_PER_SIZE + 1, EXTENDED_SEEDS / 20);
    }

    @Test
    @Tag("slow")
    void holdsInTheRemainingSeedsWithOneTwoThreeAndSevenNodes() throws InterruptedException {
        searchOtherSizes(EXTENDED_SEEDS / 20 + 1, SEEDS / 20);
    }

    @Test
    @Tag("slow")
    void holdsWithFourGroups() throws InterruptedException {
        // Runs at least 50 seeds, because the events checked below are rare.
        long seeds = Math.max(50, SEEDS / 40);

        Report total = search(51, 50 + seeds, "--groups", "4");

        assertThat(total.groups()).isEqualTo(4 * seeds);
        // Not vacuous: groups become quiescent, and lose nodes that they rely on in that state.
        assertThat(total.quiescences()).isGreaterThan(5 * seeds);
        assertThat(total.peerTimeouts()).isGreaterThan(seeds / 5);
    }

    @Test
    @Tag("extended")
    void holdsInAShardedService() throws InterruptedException {
        searchShards(1, SHARDED_EXTENDED_SEEDS, 0);
    }

    @Test
    @Tag("slow")
    void holdsInTheRemainingSeedsOfAShardedService() throws InterruptedException {
        searchShards(SHARDED_EXTENDED_SEEDS + 1, SEEDS / 5, 0);
    }

    @Test
    @Tag("extended")
    void holdsWithWaiters() throws InterruptedException {
        searchShards(1, WAITERS_EXTENDED_SEEDS, 8);
    }

    @Test
    @Tag("slow")
    void holdsInTheRemainingSeedsWithWaiters() throws InterruptedException {
        searchShards(WAITERS_EXTENDED_SEEDS + 1, SEEDS / 10, 8);
    }

    @Test
    @Tag("extended")
    void holdsFromTheDisksOfOlderReleases() {
        for (BuiltInMachine machine : List.of(
                BuiltInMachine.REGISTERS, BuiltInMachine.JOBS, BuiltInMachine.ENTITIES, BuiltInMachine.TABLES)) {
            Set<String> shapes = new HashSet<>();
            for (long seed = 1; seed <= OLDER_RELEASE_SEEDS; seed++) {
                machine.run(
                        seed,
                        cluster -> cluster.groups(1)
                                .nodes(3)
                                .lasting(Duration.ofSeconds(4))
                                .faults(
                                        Fault.OLDER_RELEASE,
                                        Fault.CRASH,
                                        Fault.CRASH_BETWEEN_EFFECTS,
                                        Fault.LOSS,
                                        Fault.CUT)
                                .trace(line -> {
                                    if (line.contains("an older release has left")) {
                                        shapes.add(line);
                                    }
                                }));
            }
            assertThat(shapes).as("%s", machine).hasSizeGreaterThan(1);
        }
    }

    @Test
    void holdsWithEntities() throws InterruptedException {
        searchMachine("ENTITIES", 1, ENTITIES_QUICK_SEEDS, 0);
    }

    @Test
    @Tag("extended")
    void holdsInMoreSeedsWithEntities() throws InterruptedException {
        searchMachine("ENTITIES", ENTITIES_QUICK_SEEDS + 1, ENTITIES_EXTENDED_SEEDS, 0);
    }

    @Test
    @Tag("extended")
    void holdsWithShardedEntitiesWhoseKeysExpire() throws InterruptedException {
        Queue<Call> calls = new ConcurrentLinkedQueue<>();
        searchMachine("SHARDED_ENTITIES", 1, SHARDED_ENTITIES_EXTENDED_SEEDS, 2, cluster -> cluster.calls(calls::add));

        var indicesByKey = calls.stream()
                .filter(call -> call.key() != null && call.index() > 0)
                .collect(Collectors.groupingBy(Call::key, Collectors.mapping(Call::index, Collectors.toList())))
                .values();
        assertThat(indicesByKey)
                .as("retries before a key expired")
                .anyMatch(indices -> Set.copyOf(indices).size() < indices.size());
        assertThat(indicesByKey)
                .as("retries after a key expired")
                .filteredOn(indices -> Set.copyOf(indices).size() > 1)
                .hasSizeGreaterThan(2);
    }

    @Test
    @Tag("slow")
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void holdsInTheRemainingSeedsWithEntities() throws InterruptedException {
        searchMachine("ENTITIES", ENTITIES_EXTENDED_SEEDS + 1, SEEDS / 2, 0);
    }

    @Test
    @Tag("slow")
    void holdsInTheRemainingSeedsWithShardedEntities() throws InterruptedException {
        searchMachine("SHARDED_ENTITIES", SHARDED_ENTITIES_EXTENDED_SEEDS + 1, SEEDS / 20, 2);
    }

    @Test
    @Tag("extended")
    void holdsWithRowsIndicesAndAnswers() throws InterruptedException {
        searchMachine("TABLES", 1, 10, 0);
    }

    @Test
    @Tag("extended")
    void holdsWithShardedTables() throws InterruptedException {
        Queue<Call> calls = new ConcurrentLinkedQueue<>();

        searchMachine("SHARDED_TABLES", 1, SHARDED_TABLES_EXTENDED_SEEDS, 2, cluster -> cluster.calls(calls::add));

        assertThat(groupsThatAnswered(calls, "Take", answer -> answer instanceof List<?> rows && !rows.isEmpty()))
                .as("shards whose folds found a row in an index")
                .hasSizeGreaterThan(1);
        assertThat(groupsThatAnswered(calls, "Order", answer -> true))
                .as("shards that sent a request")
                .hasSizeGreaterThan(1);
        assertThat(groupsThatAnswered(
                        calls,
                        "Find",
                        answer -> answer instanceof RowPage<?> page
                                && page.entries().size() > 1))
                .as("services that merged a page of rows from all shards")
                .containsExactly("shelves");
    }

    @Test
    @Tag("slow")
    void holdsInMoreSeedsWithRowsIndicesAndAnswers() throws InterruptedException {
        searchMachine("TABLES", 11, SEEDS / 10, 0);
        searchMachine("SHARDED_TABLES", SHARDED_TABLES_EXTENDED_SEEDS + 1, SEEDS / 100, 2);
    }

    @Test
    @Tag("extended")
    void holdsWithRandomFolds() throws InterruptedException {
        searchMachine("DICE", 1, 4, 0);
        searchMachine("SHARDED_DICE", 1, 1, 0);
    }

    @Test
    @Tag("slow")
    void holdsInMoreSeedsWithRandomFolds() throws InterruptedException {
        searchMachine("DICE", 5, SEEDS / 10, 0);
        searchMachine("SHARDED_DICE", 2, SEEDS / 50, 2);
    }

    @Test
    @Tag("extended")
    void holdsWithAFeed() throws InterruptedException {
        searchMachine("FEED", 1, 6, 0);
    }

    @Test
    @Tag("extended")
    void holdsWithAShardedFeed() throws InterruptedException {
        Queue<Call> calls = new ConcurrentLinkedQueue<>();
        Set<String> unseen = new CopyOnWriteArraySet<>(List.of(STARTS, FOLLOWS_EVENTS, REBUILDS));
        Consumer<String> listener = line -> {
            if (line.contains("a projection goes")) {
                unseen.removeIf(line::matches);
            }
        };

        // A trace is costly, so later seeds have one only if they need it.
        searchMachine(
                "SHARDED_FEED",
                1,
                SHARDED_FEED_EXTENDED_SEEDS,
                0,
                cluster -> (unseen.isEmpty() ? cluster : cluster.trace(listener)).calls(calls::add));

        assertThat(groupsThatAnswered(calls, "Change", answer -> true))
                .as("shards that published events")
                .hasSizeGreaterThan(1);
        assertThat(unseen).as("steps that no projection took").isEmpty();
    }

    @Test
    @Tag("slow")
    void holdsInMoreSeedsWithAFeed() throws InterruptedException {
        searchMachine("FEED", 7, SEEDS / 10, 0);
        searchMachine("SHARDED_FEED", SHARDED_FEED_EXTENDED_SEEDS + 1, SEEDS / 100, 0);
    }

    @Test
    @Tag("extended")
    void holdsWithAtomicCommands() throws InterruptedException {
        searchLedger("LEDGER", 1, 3, 0);
        searchLedger("SHARDED_LEDGER", 1, 1, 0);
    }

    @Test
    @Tag("slow")
    void holdsInMoreSeedsWithAtomicCommands() throws InterruptedException {
        searchLedger("LEDGER", 4, SEEDS / 20, 0);
        searchLedger("SHARDED_LEDGER", 2, SEEDS / 100, 2);
    }

    @Test
    void anArchiveRestoresRandomTimes() throws InterruptedException {
        ArchiveCounts counts = searchArchive("ARCHIVE", 1, ARCHIVE_QUICK_SEEDS);

        assertThat(List.of(Counted.RESTORES, Counted.IN_FLIGHT, Counted.STATES))
                .as("%s", counts)
                .allMatch(what -> counts.of(what) > 0);
    }

    @Test
    @Tag("slow")
    void anArchiveRestoresInMoreSeedsThatExerciseEverything() throws InterruptedException {
        ArchiveCounts counts = searchArchive("ARCHIVE", ARCHIVE_QUICK_SEEDS + 1, Math.max(100, SEEDS / 10));

        assertThat(Counted.values()).as("%s", counts).allMatch(what -> counts.of(what) > 0);
        // The archiver's files have random names, which must not reach the run.
        assertThat(ArchiveSeeds.run(1, Fault.values())).isEqualTo(ArchiveSeeds.run(1, Fault.values()));
    }

    @Test
    void aFewSeedsOfAllMachinesRestoreFromAnArchive() throws InterruptedException {
        long[] seeds = LongStream.range(0, 2_000)
                .filter(BuiltInMachine.ALL::drawsArchive)
                .toArray();

        assertThat(seeds).hasSizeBetween(60, 120);
        assertThat(searchArchive("ALL", seeds[0], seeds[0]).of(Counted.RESTORES))
                .isPositive();
    }

    private static ArchiveCounts searchArchive(String machine, long first, long last) throws InterruptedException {
        CommandLine line = Simulate.commandLine();
        line.parseArgs("--machine", machine);
        Simulate simulate = line.getCommand();
        SeedRunner runner = new SeedRunner(simulate::run, Runtime.getRuntime().availableProcessors());

        runner.run(first, last);

        assertThat(runner.violations()).isEmpty();
        return simulate.archive;
    }

    private static void searchLedger(String machine, long first, long last, int waiters) throws InterruptedException {
        Queue<Call> calls = new ConcurrentLinkedQueue<>();
        searchMachine(machine, first, last, waiters, cluster -> cluster.calls(calls::add));

        assertThat(List.of("Transfer", "Hold", "Pay", "Trial", "Accounts", "Richest", "Statement"))
                .as("answered by %s", machine)
                .noneMatch(
                        type -> groupsThatAnswered(calls, type, answer -> true).isEmpty());
        assertThat(List.of("Declined[account=a", "Declined[account=journals", "another partition", "still running"))
                .as("causes in %s", machine)
                .allMatch(cause ->
                        calls.stream().anyMatch(call -> (call.rejection() + " " + call.reason()).contains(cause)));
    }

    private static Set<String> groupsThatAnswered(Queue<Call> calls, String type, Predicate<Object> answer) {
        return calls.stream()
                .filter(call -> call.outcome() == Call.Outcome.ANSWERED && answer.test(call.answer()))
                .filter(call -> Stream.of(call.command(), call.query())
                        .anyMatch(asked -> asked != null
                                && asked.getClass().getSimpleName().equals(type)))
                .map(Call::group)
                .collect(Collectors.toSet());
    }

    private static void searchShards(long first, long last, int waiters) throws InterruptedException {
        searchMachine("SHARDS", first, last, waiters);
    }

    private static void searchMachine(String machine, long first, long last, int waiters) throws InterruptedException {
        searchMachine(machine, first, last, waiters, UnaryOperator.identity());
    }

    private static void searchMachine(
            String machine, long first, long last, int waiters, UnaryOperator<SimulatedCluster<?>> observed)
            throws InterruptedException {
        CommandLine line = Simulate.commandLine();
        line.parseArgs("--machine", machine, "--waiters", String.valueOf(waiters));
        Simulate simulate = line.getCommand();
        SeedRunner runner = new SeedRunner(
                seed -> simulate.run(seed, observed), Runtime.getRuntime().availableProcessors());

        Report total = runner.run(first, last).total();

        assertThat(runner.violations()).isEmpty();
        assertThat(total.answered()).isGreaterThan(50 * (last - first));
        assertThat(total.faults()).isGreaterThan(2 * (last - first));
    }

    private static Report searchFiveNodes(long first, long last) throws InterruptedException {
        long seeds = last - first + 1;

        Report total = search(first, last);

        // Not vacuous: leaders change, calls are answered, and some callers get an unknown outcome.
        assertThat(total.leaders()).isGreaterThan(2 * seeds);
        assertThat(total.answered()).isGreaterThan(50 * seeds);
        assertThat(total.unknown()).isPositive();
        assertThat(total.failed()).isPositive();
        assertThat(total.groups()).isGreaterThan(seeds + seeds / 4);
        return total;
    }

    private static void searchOtherSizes(long first, long last) throws InterruptedException {
        for (String nodes : List.of("1", "2", "3", "7")) {
            search(first, last, "--nodes", nodes);
        }
    }

    /** A node is restored from a copy, and two leaders of one term then fire the same timer at the same index. */
    @Test
    void equalEntriesOfAForkAreToldApartByTheirTimes() throws InterruptedException {
        search(820_375, 820_375, "--machine", "ALL");
    }

    @Test
    void aMemberWithNothingElseToAnnounceDoesNotCountAsFullForEver() throws InterruptedException {
        search(821_026, 821_026, "--machine", "ALL");
    }

    @Test
    void aMemberServesReadsInTimeAfterALongReplay() throws InterruptedException {
        search(826_243, 826_243, "--machine", "ALL");
    }

    /** Runs what {@code testkit/simulate --seeds FIRST..LAST OPTIONS} runs, and returns the totals. */
    private static Report search(long first, long last, String... options) throws InterruptedException {
        CommandLine line = Simulate.commandLine();
        line.parseArgs(options);
        Simulate simulate = line.getCommand();
        Queue<Coverage> runs = new ConcurrentLinkedQueue<>();
        SeedRunner runner = new SeedRunner(
                seed -> {
                    Report report = simulate.run(seed);
                    runs.add(report.coverage());
                    return report;
                },
                Runtime.getRuntime().availableProcessors());

        SeedRunner.Sum sum = runner.run(first, last);

        assertThat(runner.violations()).isEmpty();
        System.out.println(List.of(options) + " " + sum);
        // Three seeds in five run the jobs or the dice. Most of those emit effects, and most repeat a key.
        assertShare(runs, 0.6, "fired a timer", run -> run.timersFired() > 0);
        assertShare(runs, 0.5, "completed an effect", run -> run.effectsCompleted() > 0);
        assertShare(runs, 0.45, "repeated a key", run -> run.keysDeduplicated() + run.keysRefused() > 0);
        assertShare(runs, 0.4, "used none of these", Coverage.NONE::equals);
        return sum.total();
    }

    /** Allows three standard deviations below the expected share, so it says little about fewer than 15 seeds. */
    private static void assertShare(Queue<Coverage> runs, double share, String what, Predicate<Coverage> exercised) {
        int seeds = runs.size();
        long least = Math.round(seeds * share - 3 * Math.sqrt(seeds * share * (1 - share)));
        long count = runs.stream().filter(exercised).count();

        System.out.println(count + " of " + seeds + " seeds " + what);
        assertThat(count).as("seeds of %d that %s", seeds, what).isGreaterThanOrEqualTo(least);
    }
}
