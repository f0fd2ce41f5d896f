package io.murmuration.compatibility.release;

import static io.murmuration.compatibility.release.FixtureCluster.murmuration;
import static io.murmuration.compatibility.release.FixtureNode.NAMES;
import static io.murmuration.compatibility.release.FixtureNode.TIMEOUT;
import static io.murmuration.compatibility.release.FixtureNode.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.Delivery;
import io.murmuration.GroupClient;
import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.Status;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.compatibility.release.Accounts.Credit;
import io.murmuration.compatibility.release.Accounts.Letter;
import io.murmuration.examples.bank.ledger.ShardCommand;
import io.murmuration.examples.bank.ledger.ShardLedger;
import io.murmuration.examples.bank.ledger.ShardQuery;
import io.murmuration.machine.Command;
import io.murmuration.sharding.Placement;
import io.murmuration.sharding.ShardedService;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import org.apache.pekko.stream.javadsl.FileIO;
import org.awaitility.Awaitility;

/**
 * Writes the data of three nodes with unfinished work, their backups, and the {@link Recording}s of both, into the
 * directory named by its argument. It runs on the classes of the newest release, and ends as in a crash.
 *
 * <p>The work of the round "snapshot" is in the backups and in each replica's snapshot. That of the round "tail" is
 * only in the logs.
 */
final class ServicesWriter {
    static final String GROUP = "accounts";
    static final String RECOVERED = "recovered";
    static final String RESTORED = "restored";
    static final String BACKUPS = "backups";
    static final String PLACEMENT = "placement.txt";
    static final int BANK_SHARDS = 2;
    static final ShardCommand.Deposit DEPOSIT = new ShardCommand.Deposit("ann", 1_000, "deposit");
    static final ShardCommand.Transfer TRANSFER = new ShardCommand.Transfer("ann", "bob", 300, "transfer");

    private static final Credit UNCONFIRMED = new Credit("ann", "unconfirmed credit", 77);

    private final Path data;
    private final ManagementPorts ports = new ManagementPorts();
    private final Map<String, String> deliveries = new ConcurrentHashMap<>();
    private final Set<String> unconfirmedAppliedBy = ConcurrentHashMap.newKeySet();
    private final FixtureCluster cluster;
    private volatile String stalledNode = "";
    private volatile Replica<?> stalled;

    private ServicesWriter(Path data) {
        this.data = data;
        this.cluster = new FixtureCluster(data, NAMES, name -> ports.options(name, List.of()));
    }

    public static void main(String[] arguments) throws IOException {
        FixtureWriter.haltOnFailure();
        Awaitility.setDefaultTimeout(TIMEOUT);
        Awaitility.setDefaultPollInterval(Duration.ofMillis(10));
        Path data = Path.of(arguments[0]);
        writeSuccessors(data);
        new ServicesWriter(data).write();
        Runtime.getRuntime().halt(0);
    }

    /**
     * Leaves a recovered group on n1, whose snapshot consists of its predecessor's snapshot and log, and a restored
     * group on n2 that has never been started.
     */
    private static void writeSuccessors(Path data) throws IOException {
        Path backup = data.resolve(RESTORED + ".backup");
        try (FixtureCluster alone = new FixtureCluster(data, List.of("n1"), name -> List.of())) {
            MurmurationNode node = alone.node("n1");
            writeKeys(node.start(Accounts.group(RECOVERED, 1, Accounts::sign)), data);
            Replica<Accounts> original = node.start(Accounts.group(RESTORED, 1, Accounts::sign));
            writeKeys(original, data);
            join(join(original.admin().backup(TIMEOUT)).source().runWith(FileIO.toPath(backup), node.system()));
        }
        murmuration("recover", "--data-dir", data.resolve("n1"), "--group", RECOVERED, "--confirm", RECOVERED);
        murmuration("restore", backup, "--data-dir", data.resolve("n2"), "--node", "n2", "--members", "n2");
        Files.delete(backup);
    }

    private static void writeKeys(Replica<Accounts> group, Path data) throws IOException {
        AccountsScript script = new AccountsScript(group);
        script.book("snapshot");
        join(group.admin().snapshot(TIMEOUT));
        script.book("tail");
        script.recording(AccountsScript.read(group), Map.of()).write(data, group.group());
    }

    private void write() throws IOException {
        // Starts the recovered group once, so that it has a log of its own.
        AccountsScript.read(cluster.node("n1").start(Accounts.group(RECOVERED, 1, Accounts::sign)));
        writeBank();
        ShardedService service = startDrainedService();
        List<AccountsScript> scripts = List.of(new AccountsScript(startGroup(1)), new AccountsScript(service));
        // The first backup in a JVM is slow, so one precedes the timers.
        backUp();

        play("snapshot", scripts);
        for (AccountsScript script : scripts) {
            script.recording(AccountsScript.read(script.client()), deliveries)
                    .write(data.resolve(BACKUPS), script.client().group());
        }
        backUp();
        scripts.forEach(script -> AccountsScript.groupsOf(script.client()).forEach(this::snapshot));
        snapshot(service.definition().placementGroup());

        cluster.onEach(node -> Murmuration.get(node.system()).stop(GROUP)).forEach(FixtureNode::join);
        scripts.get(0).use(startGroup(2));
        play("tail", scripts);
        scripts.forEach(script -> script.revise("snapshot"));
        Files.write(
                data.resolve(PLACEMENT), Recording.describe(join(service.admin().placement(TIMEOUT))));
        List<Accounts> group = AccountsScript.read(scripts.get(0).client());
        List<Accounts> shards = AccountsScript.read(service);
        sendUnconfirmed(service, scripts.get(1));
        scripts.get(0).recording(group, deliveries).write(data, GROUP);
        scripts.get(1).recording(shards, deliveries).write(data, service.group());
        for (AccountsScript script : scripts) {
            await().until(() -> counts(script, Status::effects).equals(script.heldEffects()));
            assertThat(counts(script, Status::timers))
                    .as("A timer has fired. Record again when the machine is idle.")
                    .isEqualTo(script.timers());
        }
    }

    private void writeBank() {
        ShardedService bank = cluster.onEach(node -> node.start(ShardLedger.service(BANK_SHARDS)))
                .get(0);
        join(bank.ask(new ShardCommand.Open(TRANSFER.account())));
        join(bank.ask(new ShardCommand.Open(TRANSFER.payee())));
        join(bank.ask(DEPOSIT));
        join(bank.ask(TRANSFER));
        await().until(() -> join(bank.queryAll(new ShardQuery.TotalsOf())).perShard().stream()
                .allMatch(totals -> totals.pending() == 0));
        snapshot(bank.definition().groupName(bank.definition().shardOf(TRANSFER)));
    }

    private void snapshot(String group) {
        cluster.replicas(group).stream()
                .map(replica -> replica.admin().snapshot(TIMEOUT))
                .toList()
                .forEach(FixtureNode::join);
    }

    /** A drain is known only to the placement map, which cannot learn it again from the nodes. */
    private ShardedService startDrainedService() {
        ShardedService service = NAMES.stream()
                .map(name -> cluster.node(name)
                        .start(Accounts.service(
                                this::post,
                                credit -> credit.queue().startsWith(AccountsScript.HELD),
                                (command, meta, before, result) -> folded(name, command))))
                .toList()
                .get(0);
        join(service.ready());
        await().until(() -> join(service.admin().placement(TIMEOUT)).balanced());
        join(service.admin().drain("n3", TIMEOUT));
        await().until(
                        () -> join(service.admin().placement(TIMEOUT)),
                        map -> map.balanced() && map.nodes().get(2).state() == Placement.NodeState.DRAINED);
        return service;
    }

    private GroupClient startGroup(int version) {
        GroupClient group = cluster.onEach(node -> node.start(Accounts.group(GROUP, version, this::post)))
                .get(0);
        await().until(() -> cluster.statuses(GROUP).stream().allMatch(status -> status.machineVersion() == version));
        return group;
    }

    private void play(String round, List<AccountsScript> scripts) {
        for (AccountsScript script : scripts) {
            script.book(round);
            script.mail(round);
            if (script.client() instanceof ShardedService) {
                script.send(round);
            }
        }
        for (AccountsScript script : scripts) {
            await().until(() -> counts(script, Status::effects).equals(script.heldEffects()));
        }
        scripts.forEach(script -> script.remind(round));
    }

    /**
     * Leaves a credit that its target has applied, and that is still in its sender's backlog. The target's leader has
     * it in its log and never replies, and the follower has it in a snapshot.
     */
    private void sendUnconfirmed(ShardedService service, AccountsScript script) {
        int target = service.definition().shardOf(UNCONFIRMED);
        String sender = AccountsScript.ACCOUNTS.stream()
                .filter(account -> service.definition().shardOf(account) != target)
                .findFirst()
                .orElseThrow();
        List<Replica<?>> replicas =
                new ArrayList<>(cluster.replicas(service.definition().groupName(target)));
        stalled = replicas.stream().filter(Replica::isLeader).findFirst().orElseThrow();
        stalledNode = join(stalled.status()).node();
        replicas.remove(stalled);
        script.sendPending(sender, UNCONFIRMED);
        await().until(() -> unconfirmedAppliedBy.size() == service.definition().replicationFactor());
        replicas.forEach(follower -> join(follower.admin().snapshot(TIMEOUT)));
    }

    private void folded(String node, Command<?> command) {
        if (command.equals(UNCONFIRMED)) {
            unconfirmedAppliedBy.add(node);
            if (node.equals(stalledNode)) {
                new Semaphore(0).acquireUninterruptibly();
            }
        }
    }

    private void backUp() throws IOException {
        Path backups = Files.createDirectories(data.resolve(BACKUPS));
        murmuration(
                "backup",
                "--url=" + ports.url("n1"),
                "--group=" + GROUP,
                "--out=" + backups.resolve(GROUP + ".backup"));
        murmuration(
                "backup",
                "--url=" + ports.urls(),
                "--service=" + Accounts.SERVICE,
                "--out=" + backups.resolve(Accounts.SERVICE));
    }

    /** A count from the status of each of the script's groups. */
    private List<Integer> counts(AccountsScript script, Function<Status, Integer> count) {
        return AccountsScript.groupsOf(script.client()).stream()
                .map(group -> cluster.replicas(group).stream()
                        .filter(replica -> !replica.equals(stalled))
                        .findFirst()
                        .orElseThrow())
                .map(replica -> count.apply(join(replica.status())))
                .toList();
    }

    private CompletionStage<?> post(Letter letter, Delivery delivery) {
        if (!letter.queue().startsWith(AccountsScript.HELD)) {
            return Accounts.sign(letter, delivery);
        }
        deliveries.put(letter.text(), Recording.describe(delivery));
        return new CompletableFuture<>();
    }
}
