package io.murmuration.compatibility.release;

import static io.murmuration.compatibility.release.FixtureCluster.murmuration;
import static io.murmuration.compatibility.release.FixtureNode.NAMES;
import static io.murmuration.compatibility.release.FixtureNode.join;
import static io.murmuration.compatibility.release.ServicesWriter.GROUP;
import static io.murmuration.compatibility.release.ServicesWriter.RECOVERED;
import static io.murmuration.compatibility.release.ServicesWriter.RESTORED;
import static io.murmuration.compatibility.release.ServicesWriter.TRANSFER;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.Delivery;
import io.murmuration.GroupClient;
import io.murmuration.StateComparison;
import io.murmuration.Status;
import io.murmuration.compatibility.release.Accounts.Credit;
import io.murmuration.compatibility.release.Accounts.Event;
import io.murmuration.compatibility.release.Accounts.Letter;
import io.murmuration.examples.bank.ledger.ShardLedger;
import io.murmuration.examples.bank.ledger.ShardQuery;
import io.murmuration.sharding.Placement;
import io.murmuration.sharding.ShardedService;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * This build finishes, exactly once, the work that a release left in its data directories and backups. The date does
 * not matter: timers, keys and sessions measure elapsed log time, in which any downtime counts as at most 10 s.
 */
@Tag("extended")
@Tag("parallel")
final class ReleasedServicesIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** The distinct deliveries of each letter, by its text. */
    private final Map<String, Set<String>> deliveries = new ConcurrentHashMap<>();

    @TempDir
    Path directory;

    private FixtureCluster cluster;

    static List<Release> earlierReleases() {
        return ReleasedData.SERVICES.earlierReleases();
    }

    @AfterEach
    void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @OnNewestRelease
    void finishesTheWorkInTheDataDirectories(Release release) throws Exception {
        Path data = ReleasedData.SERVICES.extract(release, directory);
        start(data);
        GroupClient group = startGroup(2);
        ShardedService service = startService();
        GroupClient recovered = cluster.node("n1").start(Accounts.group(RECOVERED, 1, this::post));
        GroupClient restored = cluster.node("n2").start(Accounts.group(RESTORED, 1, this::post));
        ShardedService bank = cluster.onEach(node -> node.start(ShardLedger.service(ServicesWriter.BANK_SHARDS)))
                .get(0);

        requireFinished(recovered, Recording.read(data, RECOVERED));
        requireFinished(restored, Recording.read(data, RESTORED));
        requireFinished(group, Recording.read(data, GROUP));
        requireFinished(service, Recording.read(data, Accounts.SERVICE));
        requireNewCreditsToArrive(service);
        assertThat(Recording.describe(awaitBalanced(service)))
                .isEqualTo(Files.readAllLines(data.resolve(ServicesWriter.PLACEMENT)));

        // The bank remembers both payments, and does not pay them again.
        join(bank.ask(ServicesWriter.DEPOSIT, TIMEOUT));
        join(bank.ask(TRANSFER, TIMEOUT));
        assertThat(join(bank.query(new ShardQuery.BalanceOf(TRANSFER.account()))))
                .hasValue(ServicesWriter.DEPOSIT.cents() - TRANSFER.cents());
        assertThat(join(bank.query(new ShardQuery.BalanceOf(TRANSFER.payee())))).hasValue(TRANSFER.cents());
    }

    @OnNewestRelease
    void finishesTheWorkInTheBackups(Release release) throws Exception {
        Path backups = ReleasedData.SERVICES.extract(release, directory).resolve(ServicesWriter.BACKUPS);
        Path data = Files.createDirectory(directory.resolve("restored"));
        for (String node : NAMES) {
            murmuration(
                    "restore",
                    backups.resolve(GROUP + ".backup"),
                    backups.resolve(Accounts.SERVICE),
                    "--data-dir=" + data.resolve(node),
                    "--node=" + node,
                    "--members=" + String.join(",", NAMES));
        }
        start(data);
        GroupClient group = startGroup(1);
        ShardedService service = startService();

        requireFinished(group, Recording.read(backups, GROUP));
        requireFinished(service, Recording.read(backups, Accounts.SERVICE));
        requireNewCreditsToArrive(service);
        // The restored map has forgotten the drain of n3.
        assertThat(awaitBalanced(service).nodes())
                .extracting(Placement.Node::replicas)
                .containsExactly(2, 2, 2);
    }

    @ParameterizedTest
    @MethodSource("earlierReleases")
    @Tag("slow")
    void finishesTheWorkInTheDataDirectoriesOfEarlierReleases(Release release) throws Exception {
        finishesTheWorkInTheDataDirectories(release);
    }

    @ParameterizedTest
    @MethodSource("earlierReleases")
    @Tag("slow")
    void finishesTheWorkInTheBackupsOfEarlierReleases(Release release) throws Exception {
        finishesTheWorkInTheBackups(release);
    }

    private void requireFinished(GroupClient client, Recording recorded) {
        List<String> groups = AccountsScript.groupsOf(client);
        for (int at = 0; at < groups.size(); at++) {
            awaitIdle(groups.get(at), recorded.groups().get(at).distantTimers());
        }
        for (Recording.Call call : recorded.calls()) {
            assertThat(Recording.call(client, call.key(), call.command())).isEqualTo(call);
            Accounts.Book other = new Accounts.Book(call.command().account(), 1);
            assertThat(Recording.call(client, call.key(), other).outcome()).startsWith("KeyReused");
        }

        List<Accounts> states = AccountsScript.read(client);
        for (int at = 0; at < groups.size(); at++) {
            requireContents(groups.get(at), states.get(at), recorded.groups().get(at));
        }
        recorded.deliveries()
                .forEach((text, delivery) -> assertThat(deliveries.get(text))
                        .as("the deliveries of %s", text)
                        .containsExactly(delivery));
        assertThat(deliveries)
                .allSatisfy((text, distinct) -> assertThat(distinct).hasSize(1));
    }

    private void requireContents(String group, Accounts state, Recording.Contents recorded) {
        assertThat(state.history())
                .as("the history of %s", group)
                .startsWith(recorded.history().toArray(Event[]::new));
        Map<String, List<String>> later = state.history().stream()
                .skip(recorded.history().size())
                .collect(groupingBy(Event::queue, mapping(Event::note, toList())));
        assertThat(later)
                .as("what %s did after it was opened", group)
                .containsExactlyInAnyOrderEntriesOf(recorded.pending());
        assertThat(state.balances()).as("the balances of %s", group).isEqualTo(recorded.balances());
        StateComparison replicas = join(cluster.replicas(group).get(0).admin().verify(TIMEOUT));
        assertThat(replicas.differing())
                .as("the diverged replicas of %s", group)
                .isEmpty();
        assertThat(replicas.unanswered()).isEmpty();
    }

    /** A shard that had lost count of what it sent would have these taken for duplicates. */
    private static void requireNewCreditsToArrive(ShardedService service) {
        Map<String, Long> before = balances(service);
        // Each account pays and receives the same sum.
        for (String from : AccountsScript.ACCOUNTS) {
            AccountsScript.ACCOUNTS.stream()
                    .map(to -> service.ask(new Accounts.Send(from, new Credit(to, "new " + to, 1)), TIMEOUT))
                    .toList()
                    .forEach(FixtureNode::join);
        }
        eventually().untilAsserted(() -> assertThat(balances(service)).isEqualTo(before));
    }

    private static Map<String, Long> balances(ShardedService service) {
        Map<String, Long> all = new ConcurrentHashMap<>();
        AccountsScript.read(service).forEach(shard -> shard.balances().forEach((k, v) -> all.merge(k, v, Long::sum)));
        return all;
    }

    /** Waits until every replica has caught up, and has nothing left but its distant timers. */
    private void awaitIdle(String group, int timers) {
        eventually()
                .untilAsserted(() -> assertThat(cluster.statuses(group))
                        .as("the replicas of %s", group)
                        .isNotEmpty()
                        .allSatisfy(status -> assertThat(status)
                                .returns(null, Status::problem)
                                .returns(0, Status::effects)
                                .returns(timers, Status::timers)));
    }

    private static Placement awaitBalanced(ShardedService service) {
        return eventually().until(() -> join(service.admin().placement(TIMEOUT)), Placement::balanced);
    }

    private static ConditionFactory eventually() {
        return await().atMost(TIMEOUT).pollDelay(Duration.ZERO);
    }

    /** No group may start anew in place of one that cannot be read. */
    private void start(Path data) {
        cluster = new FixtureCluster(data, NAMES, name -> List.of("-Dmurmuration.bootstrap-mode=never"));
    }

    private GroupClient startGroup(int version) {
        return cluster.onEach(node -> node.start(Accounts.group(GROUP, version, this::post)))
                .get(0);
    }

    /** Returns the service on n3, which has no shard in the data directories and must find them. */
    private ShardedService startService() {
        return cluster.onEach(node -> node.start(
                        Accounts.service(this::post, credit -> false, (command, meta, before, result) -> {})))
                .get(2);
    }

    private CompletionStage<?> post(Letter letter, Delivery delivery) {
        deliveries
                .computeIfAbsent(letter.text(), text -> ConcurrentHashMap.newKeySet())
                .add(Recording.describe(delivery));
        return Accounts.sign(letter, delivery);
    }
}
