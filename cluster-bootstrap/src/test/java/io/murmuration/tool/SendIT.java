package io.murmuration.tool;

import static io.murmuration.tool.AdminNodes.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Entities;
import io.murmuration.machine.RowCount;
import io.murmuration.machine.StateMachine;
import io.murmuration.tool.Contacts.Call;
import io.murmuration.tool.Contacts.Contact;
import io.murmuration.tool.Contacts.Credit;
import io.murmuration.tool.Contacts.Show;
import io.murmuration.tool.Contacts.WithCalls;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code send}, {@code top} and counts on one real node. */
@Tag("extended")
@Tag("parallel")
final class SendIT {
    @TempDir
    static Path root;

    private static AdminNodes nodes;
    private static MurmurationNode node;
    private static GroupClient crm;
    private static Instant started;

    @BeforeAll
    static void start() throws IOException {
        started = Instant.now();
        nodes = new AdminNodes(root, "n1");
        node = nodes.start("n1", nodes.seedOption(), "-Dmurmuration.admin.commands=Call,Note,Repair,FillCountry,Add");
        crm = node.start(Contacts.service(1));
        nodes.run("n1", "shards --wait").exits(0);
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private static CommandRun send(String type, String run, String text, Object... options) throws IOException {
        Path file = Files.writeString(root.resolve(run + ".txt"), text);
        List<Object> all = new ArrayList<>(List.of(type, file, "--run", run, "--results", resultsOf(run)));
        all.addAll(List.of(options));
        return nodes.run("n1", all.contains("--group") ? "send" : "send --service crm", all.toArray());
    }

    private static Path resultsOf(String run) {
        return root.resolve(run + ".results");
    }

    private static List<String> outcomesOf(String run) throws IOException {
        return Files.readAllLines(resultsOf(run)).stream()
                .filter(line -> line.startsWith("{\"line\""))
                .toList();
    }

    private static Contact show(String key) {
        return result(crm.query(new Show(key)));
    }

    private static String calls(String key, int count) {
        return IntStream.range(0, count)
                .mapToObj(call -> key + "," + call + "\n")
                .collect(Collectors.joining("", "contact,expected\n", ""));
    }

    @Test
    void keepsTheOrderOfAnEntityAndAppliesNothingTwiceEvenWithoutItsFiles() throws IOException {
        assertThat(send("Call", "order", calls("a/order", 60)).exits(0).out()).contains("60 lines: 60 applied");
        assertThat(outcomesOf("order")).hasSize(60).last().asString().contains("\"line\":61", "\"reply\":60");

        send("Call", "order", calls("a/order", 60)).exits(0);
        Files.delete(resultsOf("order"));
        assertThat(send("Call", "order", calls("a/order", 60)).exits(2).err()).contains("Put it back");
        Files.delete(root.resolve("order.results.input"));
        send("Call", "order", calls("a/order", 60)).exits(0);

        assertThat(show("a/order").calls()).isEqualTo(60);
    }

    @Test
    void aShardInPlaceOfItsServiceIsExplained() {
        assertThat(nodes.run("n1", "top --group crm-0-of-3-p2f").exits(2).err())
                .contains("crm", "a whole service, not one shard");
    }

    @Test
    void aRunKeepsTheInputThatItBeganWith() throws IOException {
        send("Call", "kept", calls("a/kept", 1)).exits(0);

        assertThat(send("Call", "kept", calls("a/kept", 3)).exits(1).out())
                .contains("2 lines of this input are not part of the run");
        assertThat(send("Note", "kept", "").exits(2).err()).contains("which sends Call to crm");
        assertThat(show("a/kept").calls()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLineThatWasInFlightIsRepeatedOnlyWithItsKey(boolean keyed) throws IOException {
        String run = "flight-" + keyed;
        Object[] options = keyed ? new Object[0] : new Object[] {"--no-keys"};
        send("Call", run, calls("a/" + run, 1), options).exits(0);
        // The process has died while it wrote the outcome.
        String results = Files.readString(resultsOf(run));
        Files.writeString(resultsOf(run), results.substring(0, results.length() - 5));

        CommandRun again = send("Call", run, calls("a/" + run, 1), options).exits(keyed ? 0 : 5);

        assertThat(again.out())
                .contains(keyed ? "1 applied, 0 rejected, 0 unknown" : "0 applied, 0 rejected, 1 unknown");
        assertThat(show("a/" + run).calls()).isEqualTo(1);
    }

    @Test
    void aLineWhoseKeyMayHaveExpiredIsNotRepeated() throws IOException {
        send("Call", "expired", calls("a/expired", 1)).exits(0);
        Files.writeString(
                resultsOf("expired"),
                "{\"sending\":[0],\"time\":\"" + Instant.now().minus(Duration.ofDays(2)) + "\"}\n");

        assertThat(send("Call", "expired", calls("a/expired", 1)).exits(5).out())
                .contains("1 unknown");
    }

    @Test
    void aLineIsNotRepeatedIfALowerLimitMayHaveEvictedItsKey() throws IOException {
        send("Call", "raised", calls("a/raised", 1)).exits(0);
        Path input = root.resolve("raised.results.input");
        Files.writeString(input, Files.readString(input).replaceAll("\"limitBytes\":\\d+", "\"limitBytes\":1"));
        Files.writeString(resultsOf("raised"), "{\"sending\":[0],\"time\":\"" + started.minusSeconds(1) + "\"}\n");

        assertThat(send("Call", "raised", calls("a/raised", 1)).exits(5).out()).contains("1 unknown");
    }

    @Test
    void oneInvalidLineSendsNothing() throws IOException {
        String lines = calls("a/invalid", 1) + "a/invalid,1.5\n,2\na/invalid,\n";

        assertThat(send("Call", "invalid", lines).exits(2).err())
                .contains(
                        "line 3: Field expected",
                        "line 4: The key",
                        "line 5: The field expected has no value",
                        "nothing was sent");
        assertThat(send("Call", "invalid", "{\"contact\":\"a/invalid\",\"expected\":0,\"x\":1}")
                        .exits(2)
                        .err())
                .contains("no field x");
        assertThat(show("a/invalid")).isEqualTo(Contacts.NONE);
        assertThat(resultsOf("invalid")).doesNotExist();
    }

    @Test
    void onlyTheAllowedTypesAreAccepted() throws IOException {
        for (String type : List.of("Credit", "Maintenance", "Nothing")) {
            assertThat(send(type, "refused", "contact,calls\na/refused,1\n")
                            .exits(1)
                            .err())
                    .contains("murmuration.admin.commands on this node allows [Call, FillCountry, Note, Repair]");
        }
    }

    @Test
    void readsFilesAsPeopleSaveThem() throws IOException {
        List<String> files = List.of(
                "\uFEFFContact, Text, Amount, Day, Parts\r\na/n, \"Ann, Bo\", \u221212.50, 4 Mar 1985, \"[1,2]\"\r\n",
                "Our notes\n\nparts;day;amount;text;contact\n[1,2];1985/03/04;-12.50;Ann, Bo;a/n\n\n",
                "[{\"contact\":\"a/n\",\"text\":\"Ann, Bo\",\n\"amount\":-12.50,\"day\":\"March 4,"
                        + " 1985\",\"parts\":[1,2]}]");
        for (int at = 0; at < files.size(); at++) {
            send("Note", "saved" + at, files.get(at)).exits(0);
            assertThat(outcomesOf("saved" + at))
                    .singleElement()
                    .asString()
                    .contains("\"Ann, Bo|-12.50|1985-03-04|[1, 2]\"");
        }
        for (String doubtful : List.of(
                "a/n;x;1.250;1985-03-04",
                "a/n;x;1;03/04/1985",
                "a/n; x; 1; 1985-03-04",
                "a/n ;x;1;1985-03-04",
                "a/n;NULL;1;1985-03-04",
                "a/n;(null);1;1985-03-04")) {
            send("Note", "doubtful", "contact;text;amount;day;parts\n" + doubtful + ";[]\n")
                    .exits(2);
        }
    }

    @Test
    void aNullInsideAFieldIsSentOnlyOnRequest() throws IOException {
        String line = "{\"contact\":\"a/null\",\"text\":\"x\",\"amount\":1,\"day\":\"1985-03-04\",\"parts\":[1,null]}";

        assertThat(send("Note", "null", line).exits(2).err()).contains("null at /parts/1", "--nullable parts");
        send("Note", "null", line, "--nullable=parts").exits(0);
        assertThat(outcomesOf("null")).singleElement().asString().contains("[1, null]");
    }

    @Test
    void saysWhyAReplyIsNotListed() throws IOException {
        send("Note", "long", "contact,text,amount,day,parts\na/long," + "x".repeat(5_000) + ",1,1985-03-04,[]\n")
                .exits(0);

        assertThat(outcomesOf("long")).singleElement().asString().contains("\"applied\"", "reply is not listed");
    }

    @Test
    void aDryRunShowsEachOutcomeAndChangesNothing() throws IOException {
        CommandRun dry = send("Call", "dry", "contact,expected\na/dry,0\nb/dry,7\n", "--dry-run")
                .exits(1);

        assertThat(dry.out()).contains("Dry run of 2 lines, which changed nothing: ");
        assertThat(dry.err()).contains("Line 3 would be rejected: It has 0 calls.");
        assertThat(outcomesOf("dry")).hasSize(2).first().asString().contains("\"applied\"", "\"reply\":1");
        assertThat(show("a/dry")).isEqualTo(Contacts.NONE);
    }

    @Test
    void stopsAfterTooManyRejectionsAndContinuesOnRequest() throws IOException {
        String lines = "contact,expected\n" + "a/wrong,9\n".repeat(100);

        assertThat(send("Call", "wrong", lines).exits(1).out())
                .contains("15 rejected", "85 not applied", "--max-rejections");
        assertThat(send("Call", "wrong", lines.replaceFirst("a/wrong,9\n", ""))
                        .exits(2)
                        .err())
                .contains("lacks lines");
        assertThat(send("Call", "wrong", lines, "--max-rejections", 100)
                        .exits(1)
                        .out())
                .contains("100 rejected");
    }

    @Test
    void refusesARunWhoseKeysWouldEvictThoseOfCallers() throws IOException {
        var small = node.start(Group.of(
                "small",
                Contacts.builder().retainingKeys(Duration.ofDays(1), 8_192).build()));
        result(small.ask("mine", new Call("a/caller", 0), AdminNodes.LONG));
        await().atMost(AdminNodes.LONG)
                .until(() -> send("Call", "full", calls("a/full", 50), "--group", "small", "--dry-run")
                        .err()
                        .contains("--no-keys"));

        assertThat(send("Call", "full-keys", calls("a/full", 50), "--group", "small")
                        .exits(1)
                        .err())
                .contains("Nothing was sent");
        send("Call", "full-keys", calls("a/full", 50), "--group", "small", "--no-keys")
                .exits(0);

        assertThat(result(small.ask("mine", new Call("a/caller", 0)))).isEqualTo(1);
    }

    @Test
    void itsRepliesDisplaceNoneOfACaller() throws IOException {
        var tight = node.start(Group.of(
                "tight",
                Contacts.builder().retainingKeys(Duration.ofDays(1), 16_384).build()));
        await().atMost(AdminNodes.LONG).until(() -> result(tight.status()).featureLevel() == FeatureLevel.LATEST);
        var own = new Contacts.Note("a/caller", "x".repeat(6_000), BigDecimal.ONE, LocalDate.EPOCH, List.of());
        String reply = result(tight.ask("mine", own, AdminNodes.LONG));

        send("Note", "tight", notes(20, 1_000), "--group", "tight").exits(0);

        assertThat(outcomesOf("tight")).hasSize(20).allMatch(line -> line.contains("x".repeat(1_000)));
        assertThat(result(tight.ask("mine", own))).isEqualTo(reply);
    }

    private static String notes(int count, int chars) {
        return "contact,text,amount,day,parts\n" + ("a/n," + "x".repeat(chars) + ",1,1985-03-04,[]\n").repeat(count);
    }

    @Test
    void aDryRunRejectsALineWhoseReplyIsTooLarge() throws IOException {
        // A part takes one byte in the command, and three in the reply.
        String lines = notes(1, 1) + "a/n,x,1,1985-03-04,\"[" + "1,".repeat(50_000) + "1]\"\n";

        for (CommandRun run : List.of(send("Note", "large", lines), send("Note", "large-dry", lines, "--dry-run"))) {
            assertThat(run.exits(1).out()).contains("1 applied, 1 rejected");
            assertThat(run.err()).contains("REPLY_TOO_LARGE");
        }
    }

    @Test
    void aDryRunNamesTheExceptionOfAFold() throws IOException {
        var throwing = node.start(Group.of(
                "throwing",
                Entities.startingFrom(0L, Call.class, Call::contact)
                        .on(Call.class, (sum, call, meta) -> Applied.of(sum, 6 / call.expected()))
                        .build()));
        await().atMost(AdminNodes.LONG).until(() -> result(throwing.status()).featureLevel() == FeatureLevel.LATEST);

        CommandRun dry = send("Call", "throwing", calls("a", 2), "--group", "throwing", "--dry-run");

        assertThat(dry.exits(1).err()).contains("Line 2 would be rejected", "by zero");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLineCannotStopAPlainState(boolean rejects) throws IOException {
        var builder = StateMachine.startingFrom(0L)
                .on(AdminNodes.Add.class, (sum, add, meta) -> Applied.of(sum + 6 / add.amount(), sum));
        String name = "plain-" + rejects;
        var plain = node.start(
                Group.of(name, (rejects ? builder.rejectingOnException() : builder).covering(AdminNodes.Add.class)));
        await().atMost(AdminNodes.LONG).until(() -> result(plain.status()).featureLevel() == FeatureLevel.LATEST);

        CommandRun run = send("Add", name, "amount\n1\n0\n", "--group", name, "--timeout=5s");

        assertThat(run.out() + run.err()).contains(rejects ? "1 applied, 1 rejected" : "rejectingOnException()");
        assertThat(result(plain.ask(new AdminNodes.Add(1)))).isEqualTo(rejects ? 6 : 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\n"})
    void aPipeMustEndWithALineBreak(String end) throws Exception {
        String run = "pipe" + end.length();
        Path pipe = root.resolve(run);
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        var sent = CompletableFuture.supplyAsync(
                () -> nodes.run("n1", "send --service crm Call", pipe, "--run", run, "--results", resultsOf(run)),
                task -> new Thread(task).start());

        Files.writeString(pipe, "{\"contact\":\"a/" + run + "\",\"expected\":0}" + end);

        result(sent).exits(end.isEmpty() ? 2 : 0);
        assertThat(show("a/" + run).calls()).isEqualTo(end.length());
    }

    @Test
    void aRunDoesNotContinueIfOneShardWasRestored() throws IOException {
        send("Call", "restored", calls("a/restored", 1)).exits(0);
        Path input = root.resolve("restored.results.input");
        Files.writeString(input, withOneShardRestored(Files.readString(input)));

        assertThat(send("Call", "restored", calls("a/restored", 1)).exits(2).err())
                .contains("before a restore");
    }

    private static String withOneShardRestored(String json) {
        return json.replaceFirst("(\"group\" ?: ?\")[^\"]+", "$1" + new UUID(1, 2));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRunStopsWithASummaryIfAShardFailsOrIsRestoredMeanwhile(boolean restored) throws IOException {
        String run = "meanwhile-" + restored;
        Path file = Files.writeString(root.resolve(run + ".csv"), calls("a/" + run, 30));
        UnaryOperator<String> change =
                json -> !json.contains("keyRoom") || show("a/" + run).calls() == 0
                        ? json
                        : restored ? withOneShardRestored(json) : json.replace("\"limitBytes\"", "\"error\"");

        try (EditingProxy proxy = new EditingProxy(nodes.url("n1"), change)) {
            CommandRun stopped = CommandRun.of(
                    "send",
                    "Call",
                    file,
                    "--service=crm",
                    "--run=" + run,
                    "--results=" + resultsOf(run),
                    "--rate=2",
                    "--timeout=4s",
                    "--url=" + proxy.url(),
                    "--token-file=" + nodes.tokenFile());

            long applied = show("a/" + run).calls();
            assertThat(applied).isBetween(1L, 29L);
            assertThat(stopped.exits(1).out())
                    .contains("30 lines: " + applied + " applied", restored ? "before a restore" : "to continue");
        }
    }

    @Test
    void repairsAndBackfillsWhatAQuerySelects() throws IOException {
        List.of("fix/1", "fix/2", "fix/3").forEach(key -> result(crm.ask(new Credit(key, 5))));
        String stale = """
                select _key as contact, _value as expected, json_merge_patch(_value, '{"region": "eu"}') as next
                from entities where region = 'r4'
                """;
        String repairs = nodes.run("n1", "sql --service crm --partition fix --format jsonl", stale)
                .exits(0)
                .out();
        result(crm.ask(new Credit("fix/2", 1)));

        assertThat(send("Repair", "repair", repairs).exits(1).out()).contains("2 applied, 1 rejected");
        String fills = nodes.run(
                        "n1",
                        "sql --service crm --format csv",
                        "select _key as contact, 'FR' as country from entities where country is null and region = 'eu'")
                .exits(0)
                .out();
        send("FillCountry", "fill", fills + "fix/gone,FR\n").exits(0);

        assertThat(Stream.of("fix/1", "fix/2", "fix/gone").map(SendIT::show))
                .containsExactly(
                        new Contact("eu", 5, Optional.of("FR"), ""),
                        new Contact("r4", 6, Optional.empty(), ""),
                        Contacts.NONE);
    }

    @Test
    void aPartitionIsNotLookedForInAnotherShard() {
        result(crm.ask(new Credit("own/1", 5)));
        int own = Contacts.service(1).shardOf("own");
        IntFunction<CommandRun> in = shard ->
                nodes.run("n1", "sql --partition own --group crm-" + shard + "-of-3-p2f", "select _key from entities");

        assertThat(in.apply(own).exits(0).out()).contains("own/1");
        assertThat(in.apply((own + 1) % 3).exits(2).err()).contains("is in shard " + own);
    }

    @Test
    void aWaitEndsWhenTheCountOfAllShardsIsReached() {
        var waiting = crm.await(new WithCalls(1_000), count -> count.value() == 9, AdminNodes.LONG);
        IntStream.range(0, 9).forEach(tenant -> result(crm.ask(new Credit("count" + tenant + "/x", 1_000))));

        assertThat(result(waiting)).isEqualTo(new RowCount(9, true));
        assertThat(crm.await(new WithCalls(1_000), count -> false, Duration.ofMillis(1_500)))
                .failsWithin(AdminNodes.LONG)
                .withThrowableThat()
                .withCauseInstanceOf(TimeoutException.class);
    }

    @Test
    void aRunDoesNotContinueOnAnotherInstallation(@TempDir Path directory) throws IOException {
        send("FillCountry", "rehearsed", "contact,country\nrehearsed/1,FR\n").exits(0);
        try (AdminNodes other = new AdminNodes(directory, "n1")) {
            other.start("n1", other.seedOption(), "-Dmurmuration.admin.commands=*")
                    .start(Contacts.service(1));
            other.run("n1", "shards --wait").exits(0);

            CommandRun again = other.run(
                    "n1",
                    "send FillCountry --run=rehearsed",
                    root.resolve("rehearsed.txt"),
                    "--results",
                    resultsOf("rehearsed"));

            assertThat(again.exits(2).err()).contains("another installation");
        }
    }

    @Test
    void topShowsAContendedKeyAlthoughItsCommandsAreRejected() {
        var top = CompletableFuture.supplyAsync(
                () -> nodes.run("n1", "top --service crm --seconds 2"), task -> new Thread(task).start());
        for (int count = 0; !top.isDone(); count++) {
            result(crm.ask(new Call(count % 4 == 0 ? "cold/" + count : "hot/\u001b[2J", -1))
                    .exceptionally(rejected -> 0L));
        }

        assertThat(top.join().exits(0).out())
                .containsPattern("SHARE\\R- +hot/\\\\u001b\\[2J +\\d +\\d+ +[78]\\d\\.\\d%")
                .containsPattern("SHARE\\Rhot +\\d +\\d+ .*\\Rcold ");
    }
}
