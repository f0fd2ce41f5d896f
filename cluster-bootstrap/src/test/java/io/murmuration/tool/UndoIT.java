package io.murmuration.tool;

import static io.murmuration.tool.AdminNodes.LONG;
import static io.murmuration.tool.AdminNodes.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.AttemptLimit;
import io.murmuration.Delivery;
import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.data.archive.Archive;
import io.murmuration.data.archive.SegmentFile;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.tool.backup.AdvanceOption;
import io.murmuration.tool.backup.BackupSource;
import io.murmuration.tool.cli.ByteProgress;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Follows what {@code murmuration undo} prints, while subscriptions charge a receiver that no restore undoes. */
@Tag("slow")
@Tag("parallel")
final class UndoIT {
    private static final List<String> CUSTOMERS = List.of("ann", "bob", "cy", "dee");
    private static final Duration PERIOD = Duration.ofSeconds(1);

    record Plan(int periods, int price) {}

    sealed interface Change {
        String id();
    }

    record Subscribe(String id) implements Change, Command<Void> {}

    record Renew(String id) implements Change, Command<Void> {}

    record SetPrice(String id, int price) implements Change, Command<Void> {}

    record Price(String id) implements Query<Integer> {}

    record Charge(String id, int period) {}

    @TempDir
    private Path root;

    /** The receiver ignores an id that it has seen. */
    private final Map<UUID, Charge> charged = new ConcurrentHashMap<>();

    private final Set<UUID> refused = ConcurrentHashMap.newKeySet();
    private volatile boolean unreachable;

    private final List<AutoCloseable> cleanup = new ArrayList<>();
    private AdminNodes nodes;
    private String members;
    private boolean sharded;
    private ShardSettings shards = new ShardSettings(2, 3);
    private ArchiveFollower follower;

    static StateMachine<Entities<Plan>> machine() {
        return Entities.startingFrom(new Plan(0, 1), Change.class, Change::id)
                .on(Subscribe.class, (plan, it, meta) -> Applied.of(plan).schedule("renew", PERIOD, new Renew(it.id())))
                .on(
                        Renew.class,
                        (plan, it, meta) -> Applied.of(new Plan(plan.periods() + 1, plan.price()))
                                .emit(it.id(), new Charge(it.id(), plan.periods() + 1))
                                .schedule("renew", PERIOD, it))
                .on(SetPrice.class, (plan, it, meta) -> Applied.of(new Plan(plan.periods(), it.price())))
                .answering(Price.class, Price::id, (plan, query) -> plan.price())
                .emitting(Charge.class)
                .build();
    }

    @AfterEach
    void stopAll() throws Exception {
        for (int at = cleanup.size() - 1; at >= 0; at--) {
            cleanup.get(at).close();
        }
    }

    @ParameterizedTest(name = "sharded: {0}")
    @ValueSource(booleans = {true, false})
    void threeNodesGoBackWithEightCommandsAndChargeEachPeriodOnce(boolean sharded) throws Exception {
        makeAMistake("n1,n2,n3", sharded);

        String until = timeOfMistake();
        String printed = undo(until, "--data-dir", root.resolve("Ann's new {node}"))
                .exits(0)
                .out();
        int commands = 2;
        int lastOldPeriod = periodsOf("ann").size();
        int chargedBefore = charged.size();
        stopNodes();
        List<String> restores = linesOf(printed, "murmuration restore ");
        for (String line : restores) {
            assertThat(run(line).out())
                    .contains("stored hold", "repeat the undo")
                    .doesNotContain("--hold");
            commands++;
        }
        GroupClient shop =
                start(node -> words(linesOf(printed, node + ": ").get(0).substring(4)));
        assertThat(result(shop.query(new Price("eve"), LONG))).isEqualTo(2);
        for (String line : linesOf(printed, "murmuration ")) {
            if (!restores.contains(line)) {
                assertThat(charged).hasSize(chargedBefore);
                run(line);
                commands++;
            }
        }

        assertThat(commands).isLessThanOrEqualTo(8);
        assertThat(restores).hasSize(3).allMatch(line -> line.endsWith("--zones n1=z1,n2=z2,n3=z3") == sharded);
        decide();
        assertEachPeriodOnce(lastOldPeriod + 3);
        assertThat(undo(until).exits(2).err()).contains("this undo may be complete");
        assertThat(isHeld()).isFalse();
        follower.awaitNow();
        assertThat(CommandRun.of("check-backup", backup()).exits(1).out()).contains("may be outdated");

        stopNodes();
        String gone = undo(until, "--data-dir", root.resolve("Ann's new {node}"))
                .exits(0)
                .out();
        assertThat(linesOf(gone, "murmuration restore ")).isEqualTo(restores);
    }

    @ParameterizedTest(name = "sharded: {0}")
    @ValueSource(booleans = {true, false})
    void aBackupIsRefusedOnceTheOldServiceHasBeenReleased(boolean sharded) throws Exception {
        shards = new ShardSettings(2, 1);
        makeAMistake("n1", sharded);
        String until = timeOfMistake();
        String restore =
                linesOf(undo(until).exits(0).out(), "murmuration restore ").get(0);
        nodes.run(members, "release timers,projections --confirm shop").exits(0);
        follower.awaitNow();
        CommandRun.of("check-backup", backup()).exits(0);

        chargeBetweenHolds();
        follower.awaitNow();

        Object[] words = words(restore).stream().skip(1).toArray();
        assertThat(CommandRun.of(words).exits(2).err()).contains("The service was released at", "Repeat the undo");
        assertThat(root.resolve("before-n1")).doesNotExist();
        assertThat(CommandRun.of("check-backup", backup()).exits(1).out()).contains("may be outdated");

        String printed = undo(until).exits(0).out();
        int lastOldPeriod = periodsOf("ann").size();
        stopNodes();
        run(restore);
        start(node -> words(linesOf(printed, "n1: ").get(0).substring(4)));
        follower.awaitNow();
        CommandRun.of("check-backup", backup()).exits(0); // The restored service is still held.
        run(linesOf(printed, "murmuration release").get(0));
        decide();
        assertEachPeriodOnce(lastOldPeriod + 3);
    }

    @Test
    void aBackupIsRefusedIfTheArchiveHasAGapSinceTheUndoButNotIfItIsElsewhere() throws Exception {
        makeAMistake("n1", false);
        undo(timeOfMistake()).exits(0);
        follower.stop();
        chargeBetweenHolds();
        nodes.run(members, "purge").exits(0);
        follow();
        follower.stop();

        assertThat(CommandRun.of("check-backup", backup()).exits(1).out()).contains("may have run unheld");
        Files.delete(Archive.read(archive(), line -> {}).bases().get(1).file(0));
        assertThat(Archive.read(archive(), line -> {}).intervals()).hasSize(1);
        assertThat(CommandRun.of("check-backup", backup()).exits(1).out()).contains("may have run unheld");

        Files.move(archive(), root.resolve("elsewhere"));
        assertThat(CommandRun.of("restore", backup(), "--data-dir", root.resolve("new"), "--node=n1", "--members=n1")
                        .exits(0)
                        .err())
                .contains("cannot be checked here");
    }

    @Test
    void aBackupIsRefusedIfDamageHidesWhatHasFollowedTheUndo() throws Exception {
        makeAMistake("n1", false);
        undo(timeOfMistake()).exits(0);
        int intact = Archive.read(archive(), line -> {}).files().size();
        chargeBetweenHolds();
        follower.awaitNow();
        follower.awaitNow(); // Only a later segment shows that one is missing.
        follower.stop();
        List<SegmentFile> files = Archive.read(archive(), line -> {}).files();
        while (files.get(intact).describe().parts().get(0).chunks().isEmpty()) {
            intact++;
        }

        flipByte(files.get(intact).path(), 2);
        assertThat(CommandRun.of("check-backup", backup()).exits(1).out()).contains("may be outdated");

        Files.delete(files.get(intact).path());
        assertThat(CommandRun.of("check-backup", backup()).exits(1).out()).contains("may be outdated");
    }

    @Test
    void aChargeThatWasGivenUpIsMade() throws Exception {
        makeAMistake("n1", false);
        unreachable = true;
        await().atMost(LONG).until(() -> refused.size() > 2 * CUSTOMERS.size());
        String printed = undo(timeOfMistake()).exits(0).out();
        int lastOldPeriod = periodsOf("ann").size();
        unreachable = false;
        stopNodes();
        run(linesOf(printed, "murmuration restore ").get(0));
        start(node -> words(linesOf(printed, "n1: ").get(0).substring(4)));

        assertThat(isHeld()).isTrue();
        assertThat(printed).contains("An attempt limit has given up");
        run(linesOf(printed, "murmuration release").get(0));
        await().atMost(LONG)
                .until(() -> nodes.run(members, "effects --json").out().contains("--confirm shop --group shop"));
        decide();
        assertEachPeriodOnce(lastOldPeriod + 5);
    }

    @Test
    void theOutcomesSurviveARecoveryButNoExport() throws Exception {
        makeAMistake("n1", false);
        String until = timeOfMistake();
        JsonNode undone = undo(until, "--data-dir", root.resolve("new"), "--json")
                .exits(0)
                .json();
        int lastOldPeriod = periodsOf("ann").size();
        stopNodes();
        String definition = "--definition=" + getClass().getName() + ".machine";
        CommandRun export = CommandRun.of("export", backup(), "--out", root.resolve("export"), definition);
        assertThat(export.exits(0).err()).contains("still awaits the repetition");
        run(undone.at("/steps/1/lines/0/line").asText());
        start(node -> List.of("--data-dir", root.resolve("new").toString()));
        stopNodes();
        CommandRun.of("recover", "--data-dir", root.resolve("new"), "--group=shop", "--confirm=shop")
                .exits(0);
        start(node -> List.of("--data-dir", root.resolve("new").toString()));

        assertThat(isHeld()).isTrue();
        nodes.run(members, "release --confirm shop").exits(0);
        decide();
        assertEachPeriodOnce(lastOldPeriod + 3);
    }

    @Test
    void theOutcomesSurviveAReshardingAndAnotherBackupBeforeTheRelease() throws Exception {
        shards = new ShardSettings(2, 1);
        makeAMistake("n1", true);
        String printed = undo(timeOfMistake()).exits(0).out();
        int lastOldPeriod = periodsOf("ann").size();
        follower.stop();

        shards = new ShardSettings(3, 1);
        restartFrom(backup(), "--shards=3", "--definition=" + getClass().getName() + ".machine");
        nodes.run(members, "backup --service shop --out", root.resolve("again")).exits(0);
        restartFrom(root.resolve("again"));

        run(linesOf(printed, "murmuration release").get(0));
        decide();
        assertEachPeriodOnce(lastOldPeriod + 3);
    }

    @Test
    void aBackupHasItsOwnOutcomesWhicheverListIsLeft() throws Exception {
        makeAMistake("n1", false);
        String until = timeOfMistake();
        holdAndArchive();
        Path stale = listOf(until);
        chargeBetweenHolds();
        String printed = undo(until).exits(0).out();
        int lastOldPeriod = periodsOf("ann").size();
        Files.copy(stale, root.resolve("before.effects.jsonl"), StandardCopyOption.REPLACE_EXISTING);
        // Members that start from both backups would diverge.
        assertThat(startOf(stale.resolveSibling("backup"))).isNotEqualTo(startOf(backup()));

        restartFrom(backup());
        run(linesOf(printed, "murmuration release").get(0));
        decide();

        assertEachPeriodOnce(lastOldPeriod + 3);
    }

    private static long startOf(Path backup) throws IOException {
        return BackupSource.check(backup, new ByteProgress(line -> {}))
                .restorePoint(List.of("n1"), new AdvanceOption(), "")
                .origin();
    }

    @Test
    void aBackupWithoutOutcomesSaysSoAndChargesAgain() throws Exception {
        makeAMistake("n1", false);
        String printed = undo(timeOfMistake(), "--without-outcomes").exits(0).out();
        assertThat(printed).contains("they are delivered again").doesNotContain("not delivered");

        restartFrom(backup());
        run(linesOf(printed, "murmuration release").get(0));

        await().atMost(LONG)
                .until(() -> periodsOf("ann"), all -> Set.copyOf(all).size() < all.size());
    }

    private void restartFrom(Path backup, String... options) throws IOException {
        stopNodes();
        String directory = Files.createTempDirectory(root, "data").toString();
        List<Object> all = new ArrayList<>(List.of("restore", backup, "--data-dir", directory));
        all.addAll(List.of("--node=n1", "--members=n1"));
        all.addAll(List.of(options));
        CommandRun.of(all.toArray()).exits(0);
        start(node -> List.of("--data-dir", directory));
    }

    @Test
    void aHoldAtTheEndOfAnArchiveMayHaveBeenReleased() throws Exception {
        makeAMistake("n1", false);
        holdAndArchive();
        follower.stop();
        nodes.run(members, "release --confirm shop").exits(0);
        assertEachPeriodOnce(periodsOf("ann").size() + 2);
        stopNodes();
        int chargedBefore = charged.size();

        String printed = undo("latest").exits(0).out();
        run(linesOf(printed, "murmuration restore ").get(0));
        start(node -> words(linesOf(printed, "n1: ").get(0).substring(4)));
        run(linesOf(printed, "murmuration release").get(0));

        await().atMost(LONG)
                .until(() -> charged.size() > chargedBefore
                        || nodes.run(members, "effects").out().contains("that the archive lacks"));
        assertEachPeriodOnce(1);
    }

    @Test
    void aHoldMayHaveBeenReleasedInAGapAndADamagedBaseProlongsThat() throws Exception {
        makeAMistake("n1", false);
        String until = timeOfMistake();
        holdAndArchive();
        follower.stop();
        assertThat(uncoveredMillis(listOf(until))).isZero();

        chargeBetweenHolds();
        nodes.run(members, "purge").exits(0);
        follow();
        chargeBetweenHolds();
        follower.awaitNow();
        follower.stop();

        assertThat(Archive.read(archive(), line -> {}).intervals()).hasSize(2);
        assertThat(uncoveredMillis(listOf(until))).isPositive();
        Path second = Archive.read(archive(), line -> {}).bases().get(1).file(0);
        flipByte(second, (int) Files.size(second) - 1);
        Duration undone = Duration.between(Instant.parse(until), Instant.now());
        // The list allows a minute for the clocks.
        assertThat(uncoveredMillis(listOf(until)))
                .isGreaterThan(undone.plusSeconds(59).toMillis());
    }

    @Test
    void aHoldMayHaveBeenReleasedInADamagedOrMissingSegment() throws Exception {
        makeAMistake("n1", false);
        String until = timeOfMistake();
        holdAndArchive();
        int intact = Archive.read(archive(), line -> {}).files().size();
        chargeBetweenHolds();
        follower.awaitNow();
        follower.awaitNow(); // Only a later segment shows that one is missing.
        follower.stop();
        assertThat(uncoveredMillis(listOf(until))).isZero();
        List<SegmentFile> files = Archive.read(archive(), line -> {}).files();
        while (files.get(intact).describe().parts().get(0).chunks().isEmpty()) {
            intact++;
        }

        flipByte(files.get(intact).path(), 2);
        assertThat(uncoveredMillis(listOf(until))).isPositive();

        Files.delete(files.get(intact).path());
        assertThat(uncoveredMillis(listOf(until))).isPositive();
    }

    private void holdAndArchive() {
        nodes.run(members, "hold --confirm shop").exits(0);
        follower.awaitNow();
    }

    private void chargeBetweenHolds() {
        nodes.run(members, "release --confirm shop").exits(0);
        assertEachPeriodOnce(periodsOf("ann").size() + 2);
        nodes.run(members, "hold --confirm shop").exits(0);
    }

    private static void flipByte(Path file, int position) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[position] ^= 1;
        Files.write(file, bytes);
    }

    /** For how long a list makes unlisted effects wait. */
    private static long uncoveredMillis(Path list) throws IOException {
        for (String text : Files.readAllLines(list)) {
            JsonNode line = new ObjectMapper().readTree(text);
            if (line.has("uncovered")) {
                return line.required("afterMillis").asLong();
            }
        }
        return 0;
    }

    private Path listOf(String until, String... more) throws IOException {
        Path out = Files.createTempDirectory(root, "again").resolve("backup");
        List<Object> all = new ArrayList<>(List.of("restore", archive(), "--until", until, "--out", out));
        all.addAll(List.of(more));
        CommandRun.of(all.toArray()).exits(0);
        return out.resolveSibling("backup.effects.jsonl");
    }

    @Test
    void nothingIsHeldUnlessTheTimeAndTheServiceAreTheArchives() throws Exception {
        makeAMistake("n1", false);
        String until = timeOfMistake();

        assertThat(undo("2001-01-01T00:00:00Z").exits(2).err()).contains("before the oldest restorable time");
        Files.writeString(backup(), "something else");
        assertThat(undo(until).exits(2).err()).contains("does not exist yet");
        Files.delete(backup());
        follower.stop();
        Path base = Archive.read(archive(), line -> {}).bases().get(0).file(0);
        byte[] intact = Files.readAllBytes(base);
        byte[] damaged = intact.clone();
        damaged[damaged.length - 1] ^= 1;
        Files.write(base, damaged);
        assertThat(undo(until).exits(2).err()).contains("is corrupt");
        assertThat(isHeld()).isFalse();

        Files.write(base, intact);
        stopNodes();
        start(node -> List.of("--data-dir", root.resolve("other").toString()));
        assertThat(undo(until, "--json").exits(2).json().path("code").asText()).isEqualTo("other_service");
        assertThat(isHeld()).isFalse();
        assertThat(backup()).doesNotExist();
    }

    @Test
    void anUndoWithoutAnArchiverStopsAndCanBeAbandonedOrRepeated() throws Exception {
        makeAMistake("n1", false);
        String until = timeOfMistake();
        follower.stop();

        String error = undo(until, "--timeout=8s").exits(1).err().strip();

        assertThat(error).contains("Check that murmuration backup --follow is running", "--offline");
        assertThat(backup()).doesNotExist();
        assertThat(isHeld()).isTrue();
        run(error.substring(error.lastIndexOf("murmuration release")));
        assertEachPeriodOnce(periodsOf("ann").size() + 2);

        JsonNode offline = undo(until, "--offline", "--json").exits(0).json();
        assertThat(offline.path("warnings").toString()).contains("was not contacted");
        assertThat(offline.path("held").asBoolean()).isTrue();
        assertThat(isHeld()).isFalse();

        follow();
        JsonNode repeated = undo(until, "--json").exits(0).json();
        assertThat(repeated.path("warnings")).singleElement().asString().contains("replaces the backup");
        assertThat(repeated.at("/oldService/held").asBoolean()).isTrue();
        assertThat(Files.readString(root.resolve("before.effects.jsonl")))
                .contains("{\"id\":\"ann\",\"period\":" + periodsOf("ann").size() + "}");
    }

    @Test
    void restoreUntilAddsNoOutcomesSoItsStepsHoldTheWorkAndNameUndo() throws Exception {
        makeAMistake("n1", false);
        holdAndArchive();
        stopNodes();
        int chargedBefore = charged.size();

        String printed = CommandRun.of("restore", archive(), "--until", timeOfMistake(), "--out", backup())
                .exits(0)
                .out()
                .replace("--url URL", "--url " + nodes.url(members) + " --token-file " + nodes.tokenFile());

        assertThat(printed).contains("murmuration undo", "they are delivered again", "compare the held work");
        run(linesOf(printed, "murmuration restore ").get(0));
        List<String> options = words(linesOf(printed, "n1: ").get(0).substring(4));
        start(node -> options);
        await().atMost(LONG)
                .until(() ->
                        run(linesOf(printed, "murmuration timers").get(0)).out().contains("parked"));
        assertThat(charged).hasSize(chargedBefore);
        stopNodes();
        start(node -> options.subList(0, options.indexOf("--hold")));
        await().atMost(LONG)
                .until(() -> periodsOf("ann"), all -> Set.copyOf(all).size() < all.size());
    }

    /** Sets a wrong price, after which each subscription is charged several times. */
    private void makeAMistake(String members, boolean sharded, String... options) throws Exception {
        this.members = members;
        this.sharded = sharded;
        nodes = new AdminNodes(root, members);
        cleanup.add(nodes);
        GroupClient shop = start(node -> List.of(options));
        follow();
        CUSTOMERS.forEach(id -> result(shop.ask(new Subscribe(id), LONG)));
        result(shop.ask(new SetPrice("eve", 2), LONG));
        follower.awaitNow();
        result(shop.ask(new SetPrice("eve", 666), LONG));
        assertEachPeriodOnce(periodsOf("ann").size() + 3);
        follower.awaitNow();
    }

    /** Rarely, a charge is emitted just before the hold. Its outcome is unknown, so the operator asks the receiver. */
    private void decide() throws IOException {
        boolean any = false;
        for (String line : Files.readAllLines(root.resolve("before.effects.jsonl"))) {
            JsonNode effect = new ObjectMapper().readTree(line);
            if (effect.path("advice").asText().equals("decide")) {
                assertThat(charged)
                        .doesNotContainKey(UUID.fromString(effect.path("id").asText()));
                any = true;
            }
        }
        if (any) {
            nodes.run(members, "effects retry --all --confirm shop", sharded ? "--service" : "--group", "shop")
                    .exits(0);
        }
    }

    private void follow() {
        ArchiveFollower started = new ArchiveFollower(nodes, members, archive());
        cleanup.add(started::stop);
        follower = started;
        started.awaitNow();
    }

    private GroupClient start(Function<String, List<String>> options) {
        List<GroupClient> clients = new ArrayList<>();
        for (String name : members.split(",", -1)) {
            List<String> all = new ArrayList<>(List.of(nodes.seedOption(), "--zone", name.replace('n', 'z')));
            all.addAll(options.apply(name));
            MurmurationNode node = nodes.start(name, all.toArray(String[]::new));
            clients.add(
                    sharded
                            ? node.start(
                                    ShardedGroup.of("shop", machine(), shards).handling(Charge.class, this::charge))
                            : node.start(Group.of("shop", machine())
                                    .handling(
                                            Charge.class,
                                            this::charge,
                                            new AttemptLimit<>(1, (charge, error) -> new SetPrice(charge.id(), 0)))));
        }
        if (sharded) {
            nodes.run(members, "shards --wait --timeout=2m").exits(0);
        }
        clients.forEach(client -> result(client.query(new Price("eve"), LONG)));
        return clients.get(0);
    }

    private void stopNodes() {
        List.of(members.split(",", -1)).forEach(nodes::stop);
    }

    private CompletionStage<Void> charge(Charge charge, Delivery delivery) {
        if (unreachable) {
            refused.add(delivery.id());
            return CompletableFuture.failedFuture(new IOException("The provider is unreachable."));
        }
        charged.put(delivery.id(), charge);
        return CompletableFuture.completedFuture(null);
    }

    private List<Integer> periodsOf(String id) {
        return charged.values().stream()
                .filter(charge -> charge.id().equals(id))
                .map(Charge::period)
                .sorted()
                .toList();
    }

    private void assertEachPeriodOnce(int until) {
        for (String id : CUSTOMERS) {
            List<Integer> periods =
                    await().atMost(LONG.multipliedBy(3)).until(() -> periodsOf(id), all -> all.contains(until));
            assertThat(periods)
                    .isEqualTo(IntStream.rangeClosed(1, periods.size()).boxed().toList());
        }
    }

    private boolean isHeld() {
        return nodes.run(members, "explain --json")
                .json()
                .findValuesAsText("kind")
                .contains("HELD");
    }

    private String timeOfMistake() {
        JsonNode changes = CommandRun.of("entity", "history", "eve", "--archive", archive(), "--json")
                .exits(0)
                .json()
                .path("changes");
        return changes.get(1).path("restoreUntil").asText();
    }

    private CommandRun undo(String until, Object... more) {
        List<Object> all = new ArrayList<>(List.of(archive(), "--until", until, "--out", backup()));
        all.addAll(List.of(more));
        return nodes.run(members, "undo", all.toArray());
    }

    /** The lines of the numbered steps that begin with a text. */
    private static List<String> linesOf(String printed, String beginning) {
        return printed.lines()
                .dropWhile(line -> !line.equals("Next steps:"))
                .takeWhile(line -> !line.isEmpty())
                .map(String::strip)
                .filter(line -> line.startsWith(beginning))
                .toList();
    }

    private static CommandRun run(String line) {
        return CommandRun.of(words(line).stream().skip(1).toArray()).exits(0);
    }

    /** Lets a shell split a line. */
    private static List<String> words(String line) {
        try {
            Process shell = new ProcessBuilder("sh", "-c", "printf '%s\\n' " + line).start();
            return new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
        } catch (IOException failure) {
            throw new AssertionError(failure);
        }
    }

    private Path archive() {
        return root.resolve("archive");
    }

    private Path backup() {
        return root.resolve("before");
    }
}
