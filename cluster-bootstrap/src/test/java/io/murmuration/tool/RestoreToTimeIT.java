package io.murmuration.tool;

import static io.murmuration.tool.AdminNodes.LONG;
import static io.murmuration.tool.AdminNodes.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.Delivery;
import io.murmuration.DeliverySettings;
import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.data.archive.ArchivePaths;
import io.murmuration.data.archive.SegmentFile;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.Table;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.ShardedService;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Undoes a command in a real node, from its archive to a running successor. */
@Tag("extended")
@Tag("parallel")
final class RestoreToTimeIT {
    record Account(long cents) {}

    sealed interface Change {
        String id();
    }

    /** Replies with its log index. */
    record Deposit(String id, long cents) implements Change, Command<Long> {}

    record Pay(String id, String to, long cents) implements Change, Command<Void> {}

    record Remind(String id, long millis) implements Change, Command<Void> {}

    record Notify(String id, String text) implements Change, Command<Void> {}

    record Balance(String id) implements Query<Long> {}

    record Mail(String text) {}

    private static final Table<Account> BEFORE = Table.of("before", Account.class);

    @TempDir
    private Path root;

    private final Queue<String> delivered = new ConcurrentLinkedQueue<>();
    private volatile boolean receiverIsUp;

    static StateMachine<Entities<Account>> machine() {
        return Entities.startingFrom(new Account(0), Change.class, Change::id)
                .table(BEFORE)
                .onRows(Deposit.class, (account, rows, deposit, meta) -> {
                    rows.put(BEFORE, "last", account);
                    var credited = Applied.of(new Account(account.cents() + deposit.cents()), meta.index());
                    return deposit.id().equals("eve") ? credited.emit("credit", new Mail("credit")) : credited;
                })
                .on(
                        Pay.class,
                        (account, pay, meta) -> Applied.of(new Account(account.cents() - pay.cents()))
                                .emit(pay.to(), new Deposit(pay.to(), pay.cents())))
                .on(
                        Remind.class,
                        (account, remind, meta) -> Applied.of(account)
                                .schedule(
                                        "remind",
                                        Duration.ofMillis(remind.millis()),
                                        new Notify(remind.id(), "reminder")))
                .on(
                        Notify.class,
                        (account, notify, meta) -> Applied.of(account).emit(notify.text(), new Mail(notify.text())))
                .answering(Balance.class, Balance::id, (account, query) -> account.cents())
                .emitting(Deposit.class)
                .emitting(Mail.class)
                .retainingKeys(Duration.ofHours(1))
                .build();
    }

    @ParameterizedTest(name = "sharded: {0}")
    @ValueSource(booleans = {true, false})
    void aRestoreBeforeABadCommandKeepsAllEarlierWorkAndListsTheLaterEffects(boolean sharded) throws Exception {
        long highest;
        try (AdminNodes nodes = new AdminNodes(Files.createDirectory(root.resolve("old")), "n1")) {
            highest = archiveAMistake(nodes, start(nodes, sharded));
        }
        JsonNode changes = history().exits(0).json().path("changes");
        assertThat(changes.findValues("command"))
                .map(command -> command.path("value").path("cents").asLong())
                .containsExactly(100L, 30L, 666L, 5L);
        assertThat(changes.get(2).path("values").findValuesAsText("cents")).containsExactlyInAnyOrder("130", "796");
        assertThat(changes.findValues("before")).hasSize(2).allMatch(before -> before.has("absent"));
        checkReplacedValues(changes.get(2).path("time").asText());
        // The credit of 30 is undone only together with the payment that has sent it.
        JsonNode payment = CommandRun.of("entity", "history", "bob", "--archive", archive(), "--json")
                .exits(0)
                .json()
                .path("changes")
                .get(0);
        assertThat(changes.get(1).path("trigger").asText()).isEqualTo(sharded ? "sent" : "effect");
        assertThat(changes.get(1).path("causeRestoreUntil").asText())
                .isEqualTo(payment.path("restoreUntil").asText())
                .endsWith("Z");
        String until = changes.get(2).path("restoreUntil").asText();
        assertThat(CommandRun.of(
                                "entity",
                                "history",
                                "ann",
                                "--archive",
                                archive(),
                                "--limit",
                                2,
                                "--definition",
                                getClass().getName() + ".machine")
                        .exits(0)
                        .out())
                .contains(
                        "2 earlier changes",
                        "Deposit {\"id\":\"ann\",\"cents\":666}",
                        "row last of before",
                        "undo with --until " + until);

        JsonNode restored = restore(until, "--json").exits(0).json();

        assertThat(restored.path("groups")).hasSize(sharded ? 3 : 1);
        assertThat(restored.path("warnings")).singleElement().asString().contains("discard them again");
        assertThat(origins())
                .containsExactlyInAnyOrder(
                        "pending early", "timer reminder", "indirect credit", "command late", "discarded wrong");
        String pending = effects().stream()
                .filter(each -> each.path("origin").asText().equals("pending"))
                .map(each -> "early " + each.path("id").asText())
                .findFirst()
                .orElseThrow();
        assertThat(delivered).contains(pending);
        delivered.clear();
        checkSuccessor(sharded, highest);
        assertThat(delivered).contains(pending).hasSize(3);
        checkSecondRestore(until);
        checkRefusals(until);
    }

    /** Only the base has the first balance of bob, and only changes that are not listed have those of ann. */
    private void checkReplacedValues(String mistake) {
        assertThat(CommandRun.of("entity", "history", "bob", "--archive", archive())
                        .exits(0)
                        .out())
                .containsOnlyOnce("before: Account {\"cents\":50}");
        for (String option : List.of("--limit=2", "--from=" + mistake)) {
            JsonNode first = CommandRun.of("entity", "history", "ann", "--archive", archive(), option, "--json")
                    .exits(0)
                    .json()
                    .at("/changes/0/values");
            assertThat(first.findValues("before"))
                    .map(before -> before.at("/value/cents").asLong())
                    .containsExactlyInAnyOrder(130L, 100L);
        }
    }

    @Test
    void theArchiveKnowsWhatAReshardedBackupHasDiscarded() throws Exception {
        try (AdminNodes nodes = new AdminNodes(Files.createDirectory(root.resolve("old")), "n1")) {
            GroupClient bank = start(nodes, true);
            ArchiveFollower follower = new ArchiveFollower(nodes, "n1", archive());
            follower.awaitNow();
            result(bank.ask(new Deposit("ann", 100), LONG));
            nodes.run("n1", "backup --service bank --out", backup().toString()).exits(0);
            follower.awaitNow();
            result(bank.ask(new Deposit("ann", 666), LONG));
            follower.awaitNow();
            follower.stop();
        }
        Path directory = Files.createDirectory(root.resolve("new"));
        CommandRun.of(
                        "restore",
                        backup(),
                        "--data-dir",
                        directory.resolve("n1"),
                        "--node=n1",
                        "--members=n1",
                        "--shards=2",
                        "--definition=" + getClass().getName() + ".machine")
                .exits(0);
        try (AdminNodes nodes = new AdminNodes(directory, "n1")) {
            MurmurationNode node = nodes.start("n1", nodes.seedOption());
            result(node.start(ShardedGroup.of("bank", machine(), new ShardSettings(2, 1))
                            .handling(Mail.class, this::send))
                    .ready());
            ArchiveFollower follower = new ArchiveFollower(nodes, "n1", archive());
            follower.awaitNow();
            follower.stop();
        }

        assertThat(history().exits(0).json().findValuesAsText("fate")).containsExactly("kept", "discarded");
        // Scripts take each line of the list for an effect.
        CommandRun.of("restore", archive(), "--until=latest", "--out", root.resolve("quiet"))
                .exits(0);
        assertThat(root.resolve("quiet.effects.jsonl")).isEmptyFile();
        // The backup's own commands, which have resumed the shards before that time, are no loss.
        String until = history().json().at("/changes/1/restoreUntil").asText();
        assertThat(CommandRun.of("check-backup", archive()).exits(0).out())
                .contains("the last time without them is --until " + Instant.parse(until));
    }

    /** Returns the index of the last deposit. */
    private long archiveAMistake(AdminNodes nodes, GroupClient bank) throws Exception {
        result(bank.ask(new Deposit("bob", 50), LONG));
        ArchiveFollower follower = new ArchiveFollower(nodes, "n1", archive());
        follower.awaitNow();
        result(bank.ask("first", new Deposit("ann", 100), LONG));
        result(bank.ask(new Pay("bob", "ann", 30), LONG));
        await().atMost(LONG).until(() -> result(bank.query(new Balance("ann"), LONG)) == 130);
        result(bank.ask(new Notify("cy", "early"), LONG));
        result(bank.ask(new Remind("dee", Duration.ofHours(1).toMillis()), LONG));
        follower.awaitNow();

        result(bank.ask("bad", new Deposit("ann", 666), LONG));
        result(bank.ask(new Pay("bob", "eve", 7), LONG));
        result(bank.ask(new Remind("dee", 0), LONG));
        result(bank.ask(new Notify("cy", "late"), LONG));
        result(bank.ask(new Notify("cy", "wrong"), LONG));
        discard(nodes, bank, "wrong");
        deliverAll(nodes, bank, 4);
        long highest = result(bank.ask(new Deposit("ann", 5), LONG));
        follower.awaitNow();
        follower.stop();
        return highest;
    }

    private void deliverAll(AdminNodes nodes, GroupClient bank, int count) {
        receiverIsUp = true;
        await().atMost(LONG).until(() -> delivered.size() == count);
        await().atMost(LONG)
                .until(() -> nodes.run("n1", listing(bank))
                        .exits(0)
                        .json()
                        .findValues("key")
                        .isEmpty());
    }

    private static String listing(GroupClient bank) {
        return "effects --json " + (bank instanceof ShardedService ? "--service" : "--group") + " bank";
    }

    private static void discard(AdminNodes nodes, GroupClient bank, String key) {
        String id = nodes.run("n1", listing(bank)).exits(0).json().findParents("key").stream()
                .filter(effect -> effect.path("key").asText().endsWith(key))
                .findFirst()
                .orElseThrow()
                .path("id")
                .asText();
        int shard = ShardedGroup.of("bank", machine(), new ShardSettings(3, 1)).shardOf("cy");
        String group = bank instanceof ShardedService ? "bank-" + shard + "-of-3" : "bank";
        nodes.run("n1", "effects discard", id, "--group", group, "--confirm", group)
                .exits(0);
    }

    private void checkSuccessor(boolean sharded, long highest) throws Exception {
        Path directory = Files.createDirectory(root.resolve("new"));
        CommandRun.of(
                        "restore",
                        backup(),
                        "--data-dir",
                        directory.resolve("n1"),
                        "--node=n1",
                        "--members=n1",
                        "--advance-index=0")
                .exits(0);
        receiverIsUp = false;
        try (AdminNodes nodes = new AdminNodes(directory, "n1")) {
            GroupClient bank = start(nodes, sharded);

            assertThat(result(bank.ask("first", new Deposit("ann", 100), LONG))).isLessThan(highest);
            assertThat(List.of("ann", "bob", "eve"))
                    .map(id -> result(bank.query(new Balance(id), LONG)))
                    .containsExactly(130L, 20L, 0L);
            assertThat(result(bank.ask("bad", new Deposit("ann", 1), LONG))).isGreaterThan(highest);
            // The shards' sequence numbers continue, so this is not taken for a duplicate.
            result(bank.ask(new Pay("bob", "ann", 2), LONG));
            await().atMost(LONG).until(() -> result(bank.query(new Balance("ann"), LONG)) == 133);

            result(bank.ask(new Notify("cy", "unarchived"), LONG));
            ArchiveFollower follower = new ArchiveFollower(nodes, "n1", archive());
            follower.awaitNow();
            result(bank.ask(new Notify("cy", "again"), LONG));
            deliverAll(nodes, bank, 3);
            follower.awaitNow();
            follower.stop();
        }
    }

    /** What the first restored service has delivered stays delivered too. */
    private void checkSecondRestore(String until) throws IOException {
        Files.move(backup(), root.resolve("first"));

        JsonNode restored = restore(until, "--json").exits(0).json();

        assertThat(origins())
                .hasSize(8)
                .contains("unknown unarchived", "command again")
                .filteredOn("pending early"::equals)
                .hasSize(2);
        assertThat(effects())
                .filteredOn(each -> each.path("advice").asText().equals("reverse"))
                .map(each -> each.at("/value/text").asText() + " " + each.has("undoneBefore"))
                .contains("late true", "again false");
        assertThat(restored.path("warnings").toString())
                .contains("lacks the effects that were delivered between")
                .doesNotContain("back commands");
        JsonNode changes = history().exits(0).json().path("changes");
        assertThat(changes.findValuesAsText("fate")).containsExactly("kept", "kept", "discarded", "discarded");
        assertThat(CommandRun.of(
                                "restore",
                                archive(),
                                "--until",
                                changes.at("/3/restoreUntil").asText(),
                                "--out",
                                root.resolve("revived"))
                        .exits(0)
                        .err())
                .contains("Warning: This backup brings back commands", "the last time without them is --until");
    }

    private void checkRefusals(String until) throws IOException {
        assertThat(restore(until).exits(2).err()).contains("does not exist yet");
        Files.move(backup(), root.resolve("kept"));
        assertThat(restore(Instant.now().toString()).exits(2).err()).contains("after the newest restorable time");
        assertThat(restore(until, "--node=n1").exits(2).err()).contains("--node does not go with --until");
        assertThat(CommandRun.of("restore", archive(), "--data-dir", root.resolve("x"), "--node=n1", "--members=n1")
                        .exits(2)
                        .err())
                .contains("--until latest");
        assertThat(CommandRun.of("check-backup", archive()).exits(0).out())
                .contains("intact archive", "It can restore bank from");

        // The first entries are corrupt, which shows only when they are read.
        for (SegmentFile file :
                ArchivePaths.segments(ArchivePaths.timelines(archive()).get(0))) {
            if (file.describe().parts().stream().anyMatch(part -> !part.chunks().isEmpty())) {
                byte[] bytes = Files.readAllBytes(file.path());
                bytes[2] ^= 1;
                Files.write(file.path(), bytes);
            }
        }
        assertThat(restore(until).exits(2).err()).contains("is corrupt", "Nothing was written.");
        assertThat(CommandRun.of("check-backup", archive()).exits(1).out()).contains("is corrupt");
        assertThat(backup()).doesNotExist();
    }

    private GroupClient start(AdminNodes nodes, boolean sharded) {
        MurmurationNode node = nodes.start("n1", nodes.seedOption());
        DeliverySettings quickly = DeliverySettings.DEFAULT.withBackoff(Duration.ofMillis(50), Duration.ofMillis(200));
        if (sharded) {
            ShardedService service = node.start(ShardedGroup.of("bank", machine(), new ShardSettings(3, 1))
                    .handling(Mail.class, this::send)
                    .delivering(quickly));
            nodes.run("n1", "shards --wait --timeout=50s").exits(0);
            return service;
        }
        Replica<?> group = node.start(
                Group.of("bank", machine()).handling(Mail.class, this::send).delivering(quickly));
        result(group.ready());
        return group;
    }

    private CompletionStage<Void> send(Mail mail, Delivery delivery) {
        if (!receiverIsUp) {
            return CompletableFuture.failedFuture(new IOException("HTTP 503"));
        }
        delivered.add(mail.text() + " " + delivery.id());
        return CompletableFuture.completedFuture(null);
    }

    private List<String> origins() throws IOException {
        return effects().stream()
                .map(each -> each.path("origin").asText() + " "
                        + each.path("value").path("text").asText())
                .toList();
    }

    private List<JsonNode> effects() throws IOException {
        List<JsonNode> effects = new ArrayList<>();
        for (String line : Files.readAllLines(root.resolve("backup.effects.jsonl"))) {
            effects.add(new ObjectMapper().readTree(line));
        }
        return effects;
    }

    private CommandRun history() {
        return CommandRun.of("entity", "history", "ann", "--archive", archive(), "--json");
    }

    private CommandRun restore(String until, Object... more) {
        List<Object> all = new ArrayList<>(List.of("restore", archive(), "--until", until, "--out", backup()));
        all.addAll(List.of(more));
        return CommandRun.of(all.toArray());
    }

    private Path archive() {
        return root.resolve("archive");
    }

    private Path backup() {
        return root.resolve("backup");
    }
}
