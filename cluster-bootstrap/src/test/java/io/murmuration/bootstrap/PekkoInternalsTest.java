package io.murmuration.bootstrap;

import static io.murmuration.bootstrap.LocalNodes.LONG;
import static io.murmuration.bootstrap.LocalNodes.add;
import static io.murmuration.bootstrap.LocalNodes.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.actor.dispatch.ElasticPool;
import io.murmuration.actor.dispatch.EventLoopGroup;
import io.murmuration.actor.transport.ArteryWatchdog;
import io.murmuration.actor.transport.Links;
import io.murmuration.actor.transport.ReleasingInterpreter;
import io.murmuration.actor.transport.SelectorMailbox;
import io.murmuration.bootstrap.tls.TestAuthority;
import io.murmuration.persistence.MurmurationStorage;
import io.murmuration.persistence.pekko.PekkoAssumption;
import io.murmuration.persistence.pekko.PekkoVersion;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.ThreadFactory;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.management.cluster.bootstrap.ClusterBootstrap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import scala.Option;

/** Murmuration reports a Pekko that differs from the one it assumes, and then falls back or refuses to start. */
@Tag("extended")
@Timeout(120)
final class PekkoInternalsTest {
    private static final String REMEDY = "import io.murmuration:murmuration-bom";

    @Test
    void everyAssumptionHoldsOnThePekkoOfThisBuild(@TempDir Path folder) {
        replicate(folder, 1);

        assertThat(PekkoAssumption.failures()).isEmpty();
    }

    @Test
    void nodesReplicateAndRecoverWhenInternalClassesAreMissing(@TempDir File folder) throws Throwable {
        List<String> warnings = new ChangedPekko()
                .without(
                        "stream.impl.fusing.ActorGraphInterpreter",
                        "actor.ActorRefWithCell",
                        "actor.EmptyLocalActorRef",
                        "io.SelectionHandler$WorkerForCommand",
                        "dispatch.Mailbox",
                        "persistence.JournalProtocol$LoopMessageSuccess",
                        "remote.RemoteActorRefProvider",
                        "remote.artery.tcp.ssl.RotatingKeysSSLEngineProvider")
                .run(() -> {
                    replicate(folder.toPath(), 1);
                    replicate(folder.toPath(), 2);
                });

        assertThat(warnings).allMatch(warning -> warning.contains("NoClassDefFoundError"));
        assertWarnedOnceEach(
                warnings,
                "stop the streams that Artery abandons",
                "reset Artery's connections to a silent node",
                "forward the messages that reference compression sends to dead letters",
                "poll Artery's connections on its event loops",
                "tell which actor a task belongs to",
                "reply to journal writes directly",
                "quarantine a node in return",
                "create Pekko's TLS provider");
    }

    @Test
    void reportsInternalsThatLinkButBehaveDifferently(@TempDir File folder) throws Throwable {
        List<String> warnings = new ChangedPekko()
                .replacing("management.cluster.bootstrap.LowestAddressJoinDecider", "lowestAddressContactPoint", "new")
                .run(() -> behaveDifferently(folder.toPath()));

        assertThat(warnings).noneMatch(warning -> warning.contains("Error"));
        assertWarnedOnceEach(
                warnings,
                "tell which actor a task belongs to",
                "poll Artery's connections on its event loops",
                "add threads to a blocked dispatcher",
                "recognize this node among the contact points",
                "stop the streams that Artery abandons",
                "reset Artery's connections to a silent node");
    }

    @ParameterizedTest
    @CsvSource({
        "actor.VirtualPathContainer, receive messages from other nodes",
        "dispatch.sysmsg.DeathWatchNotification, receive messages from other nodes",
        "persistence.SnapshotProtocol$LoadSnapshotFailed, load snapshots",
        "serialization.jackson.JacksonSerializer, recognize Jackson serializers"
    })
    void startsNoGroupWithoutAnInternalThatHasNoFallback(String type, String purpose, @TempDir File folder)
            throws Throwable {
        new ChangedPekko().without(type).run(() -> {
            try (LocalNodes nodes = new LocalNodes(folder.toPath())) {
                var system = nodes.startPlain("n1", ConfigFactory.empty());

                assertThatIllegalStateException()
                        .isThrownBy(() -> Murmuration.get(system).start(nodes.counter("bank")))
                        .withMessageContainingAll("cannot " + purpose, "Pekko " + PekkoVersion.current(), REMEDY);
            }
        });
    }

    @Test
    void everyEntryPointRefusesPekko2ByName(@TempDir File folder) throws Throwable {
        new ChangedPekko().withVersion("2.0.0").run(() -> {
            String refusal = "Pekko 2.0.0 is not supported: Murmuration needs Pekko 1.x, 1.7.1 or newer.";
            try (LocalNodes nodes = new LocalNodes(folder.toPath())) {
                var system = nodes.startPlain("n1", ConfigFactory.empty());

                assertThatThrownBy(() -> Murmuration.get(system)).hasMessageContainingAll(refusal, REMEDY);
                assertThatThrownBy(() -> MurmurationStorage.get(system)).hasMessageContaining(refusal);
                assertThatThrownBy(() -> NodeConfig.load("--node", "n2"))
                        .isInstanceOf(NodeStartException.class)
                        .hasMessageContaining(refusal);
                assertThatThrownBy(() -> MurmurationNode.start(system.settings().config()))
                        .isInstanceOf(NodeStartException.class)
                        .hasMessageContaining(refusal);
                assertThatThrownBy(() -> nodes.startPlain("n2", ConfigFactory.parseResources("loops-system.conf")))
                        .hasStackTraceContaining(refusal);
            }
        });
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2.0.0-M4",
                "2.0.0-M1+12-0a1b2c3d-SNAPSHOT",
                "10.1.0",
                "0.0.0+1-SNAPSHOT",
                "1.2.1",
                "1.7.0",
                "1.7.1-M1"
            })
    void refusesAnOlderVersionAndAnyOfAnotherMajor(String version) throws Throwable {
        new ChangedPekko()
                .withVersion(version)
                .run(() -> assertThatIllegalStateException()
                        .isThrownBy(PekkoVersion::requireSupported)
                        .withMessageStartingWith("Pekko " + version + " is not supported"));
    }

    @ParameterizedTest
    @CsvSource({"1.7.1, 0", "1.7.2, 1", "1.10.0, 1", "1.8.0-M1, 1", "1.7.1+4-0a1b2c3d-SNAPSHOT, 1"})
    void warnsOnceOfANewerPekko1(String version, int expected) throws Throwable {
        List<String> warnings = new ChangedPekko().withVersion(version).run(() -> {
            PekkoVersion.requireSupported();
            PekkoVersion.requireSupported();
        });

        assertThat(warnings)
                .hasSize(expected)
                .allSatisfy(warning -> assertThat(warning).contains("not tested with Pekko " + version, REMEDY));
    }

    /** Runs two nodes with all the optional parts that use internals, and adds 1 to their stored sum. */
    private static void replicate(Path folder, long expectedSum) {
        TestAuthority authority = new TestAuthority("ca");
        try (LocalNodes nodes = new LocalNodes(folder)) {
            List<Replica<Long>> replicas = new ArrayList<>();
            for (String name : List.of("n1", "n2")) {
                List<String> options = new ArrayList<>(authority
                        .issue(folder, name, "RSA", TestAuthority.tomorrow())
                        .options());
                options.add("-Dpekko.remote.artery.advanced.compression.actor-refs.max=256");
                options.add("-Dmurmuration.bootstrap.management=off");
                replicas.add(nodes.start(name, "n1,n2", options.toArray(String[]::new))
                        .start(nodes.counter("bank")));
            }
            assertThat(add(replicas.get(0))).isEqualTo(expectedSum);
        }
    }

    private static void behaveDifferently(Path folder) {
        try (LocalNodes nodes = new LocalNodes(folder)) {
            // The mailbox is configured, but no request reaches it.
            ActorSystem unbound = ActorSystem.create(
                    "unbound", ConfigFactory.parseString("""
                    pekko.actor.deployment."/IO-TCP/selectors/*".mailbox = murmuration.selector-mailbox
                    """).withFallback(ConfigFactory.defaultReference()));
            SelectorMailbox.checkInUse(unbound);
            unbound.terminate();
            result(unbound.getWhenTerminated());

            Config config = ConfigFactory.parseString("pekko.management.http.hostname = 127.0.0.1");
            var system = (ExtendedActorSystem) nodes.startPlain("n1", config).classicSystem();

            // A task that is not an actor's mailbox.
            result(CompletableFuture.runAsync(
                    EventLoopGroup::checkRecognizesActors, system.dispatchers().lookup("murmuration.loops")));

            ExecutorService pool = new ElasticPool.Configurator(
                            system.dispatchers().defaultDispatcherConfig(),
                            system.dispatchers().prerequisites())
                    .createExecutorServiceFactory("murmuration.test", new ForeignThreadFactory())
                    .createExecutorService();
            assertThat(pool).isInstanceOf(ForkJoinPool.class);
            assertThat(result(CompletableFuture.supplyAsync(() -> "ran", pool))).isEqualTo("ran");
            pool.shutdown();

            var _ = new RetryingJoinDecider(system, ClusterBootstrap.get(system).settings());
            ActorRef sweeper = system.systemActorOf(ReleasingInterpreter.sweeper(), "sweeper");
            ActorRef watchdog = system.systemActorOf(ArteryWatchdog.props(new Links()), "watchdog");
            String unconnected = "127.0.0.1:" + nodes.managementPort();
            ActorRef remote = system.provider()
                    .resolveActorRef("pekko://plain@" + unconnected + "/system/murmuration/" + ArteryWatchdog.NAME);
            await().atMost(LONG).until(() -> {
                watchdog.tell(new ActorIdentity(unconnected, Option.apply(remote)), ActorRef.noSender());
                return Stream.of(sweeper, watchdog).allMatch(ActorRef::isTerminated);
            });
        }
    }

    private static final class ForeignThreadFactory implements ThreadFactory, ForkJoinPool.ForkJoinWorkerThreadFactory {
        @Override
        public Thread newThread(Runnable task) {
            return new Thread(task);
        }

        @Override
        public ForkJoinWorkerThread newThread(ForkJoinPool pool) {
            return ForkJoinPool.defaultForkJoinWorkerThreadFactory.newThread(pool);
        }
    }

    private static void assertWarnedOnceEach(List<String> warnings, String... purposes) {
        assertThat(warnings)
                .allSatisfy(warning -> assertThat(warning).contains("Pekko " + PekkoVersion.current(), REMEDY))
                .extracting(warning -> warning.replaceAll("Murmuration cannot (.*) with the internals of .*", "$1"))
                .containsExactlyInAnyOrder(purposes);
    }
}
