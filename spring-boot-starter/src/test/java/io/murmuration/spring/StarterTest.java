package io.murmuration.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import io.micrometer.core.instrument.MeterRegistry;
import io.murmuration.Group;
import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.bootstrap.NodeConfig;
import io.murmuration.bootstrap.NodeStartException;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Predecessors;
import io.murmuration.core.model.RestorePoint;
import io.murmuration.core.model.storage.SuccessorRecords;
import io.murmuration.http.HttpApi;
import io.murmuration.persistence.OfflineStorage;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.ShardedService;
import io.murmuration.spring.sample.Counter;
import io.murmuration.spring.sample.CounterApi;
import io.murmuration.spring.test.MurmurationTest;
import io.murmuration.testkit.jvm.FreePorts;
import io.murmuration.tool.recovery.SuccessorWriter;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.actuate.health.HealthEndpoint;
import org.springframework.boot.actuate.health.Status;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.Environment;

/** Runs applications with a real node. {@code SpringBootIT} covers clusters, web servers and Spring Boot 4. */
@Tag("slow")
final class StarterTest {
    private static final Duration WAIT = Duration.ofSeconds(30);

    private final List<Integer> ports = FreePorts.take(2);

    @TempDir
    private Path directory;

    @EnableAutoConfiguration
    static class OneGroup {
        @Bean
        Group<Counter> counter() {
            return Group.of("counter", Counter.machine());
        }
    }

    record Users(Replica<Counter> counter, Replica<Accounts> east, Replica<Accounts> west, ShardedService bank) {}

    @MurmurationTest
    static class ManyGroups extends OneGroup {
        @Bean
        Group<Accounts> east() {
            return Group.of("east", Accounts.machine());
        }

        @Bean
        Group<Accounts> west() {
            return Group.of("west", Accounts.machine());
        }

        @Bean
        ShardedGroup<Accounts> bank() {
            return Accounts.sharded("bank", 3);
        }

        @Bean
        Users users(
                Replica<Counter> byType,
                @Qualifier("east") Replica<Accounts> byQualifier,
                Replica<Accounts> westReplica,
                ShardedService service) {
            return new Users(byType, byQualifier, westReplica, service);
        }
    }

    @Test
    void injectsEachReplicaAndServiceOfATestNodeThatIgnoresTheRealCluster() {
        Path data;
        try (ConfigurableApplicationContext context = run(
                ManyGroups.class,
                "--murmuration.node=${POD}",
                "--murmuration.members=n1,n2",
                "--murmuration.bootstrap-mode=never",
                "--murmuration.tls.ca=missing.pem")) {
            Users users = context.getBean(Users.class);
            data = Path.of(node(context).system().settings().config().getString("murmuration.data-dir"));

            assertThat(users.counter().ask(new Counter.Add(2)))
                    .succeedsWithin(WAIT)
                    .isEqualTo(2L);
            assertThat(users.east().group()).isEqualTo("east");
            assertThat(users.west().group()).isEqualTo("west");
            assertThat(users.bank().supports(Accounts.Total.class)).isTrue();
            assertThat(users.bank().supports(Counter.Add.class)).isFalse();
            assertThat(users.bank().ask(new Accounts.Deposit("a", 3)))
                    .succeedsWithin(WAIT)
                    .isEqualTo(3L);
            MeterRegistry meters = context.getBean(MeterRegistry.class);
            assertThat(meters.get("murmuration.asks")
                            .tag("outcome", "ok")
                            .functionCounter()
                            .count())
                    .isPositive();
            assertThat(meters.get("murmuration.call")
                            .tag("group", "bank")
                            .timer()
                            .count())
                    .isEqualTo(1);
            await().atMost(WAIT)
                    .until(() -> meters.find("murmuration.sharding.replicas").meter() != null);
            assertThat(data).isNotEmptyDirectory();
        }
        assertThat(data).doesNotExist();
        assertThat(directory).isEmptyDirectory();
    }

    @EnableAutoConfiguration
    static class Namesake {
        @Bean
        ShardedGroup<Accounts> service() {
            return Accounts.sharded("counter", 1);
        }
    }

    @Import(OneGroup.class)
    static class BothNamesakes extends Namesake {}

    @Test
    void failsToStartAServiceBesideARestoredGroupThatItDoesNotRun() throws IOException {
        // The group waits for n2, so it needs no snapshot.
        var point = new RestorePoint(1, new EntryId(1_000, 2), List.of("n1", "n2"), 0, Predecessors.NONE);
        try (OfflineStorage storage = OfflineStorage.create(directory, "n1")) {
            new SuccessorWriter(storage, "counter", "n1")
                    .append(SuccessorRecords.restored(point, new Peer("n1", UUID.randomUUID())));
            storage.complete();
        }

        assertThatThrownBy(() -> run(Namesake.class).close())
                .isInstanceOf(NodeStartException.class)
                .hasMessageContainingAll("restored group counter", "--shards");
        try (ConfigurableApplicationContext context = run(BothNamesakes.class)) {
            assertThat(context.getBean(ShardedService.class).ready()).succeedsWithin(WAIT);
        }
    }

    @Test
    void createsAServiceBesideAStoredGroupOnlyIfItRunsThatToo() {
        try (ConfigurableApplicationContext context = run(OneGroup.class)) {
            assertThat(context.getBean(Replica.class).ready()).succeedsWithin(WAIT);
        }

        try (ConfigurableApplicationContext context = run(Namesake.class)) {
            Murmuration node =
                    Murmuration.get(context.getBean(MurmurationNode.class).system());
            await().atMost(WAIT)
                    .untilAsserted(() -> assertThat(node.replica("counter-placement"))
                            .map(placement -> placement
                                    .status()
                                    .toCompletableFuture()
                                    .join()
                                    .problem())
                            .get(STRING)
                            .contains("holds the group counter", "--shards"));
        }
        try (ConfigurableApplicationContext context = run(BothNamesakes.class)) {
            assertThat(context.getBean(ShardedService.class).ready()).succeedsWithin(WAIT);
        }
    }

    @Import(CounterApi.class)
    static class TwoApis extends OneGroup {
        @Bean
        HttpApi second(MurmurationNode node, Replica<Counter> counter, Environment environment) {
            return HttpApi.of(node.system(), counter)
                    .command(Counter.Add.class)
                    .configured(ConfigFactory.parseString(environment.getProperty("second", "")));
        }
    }

    @MurmurationTest
    static class Production extends TwoApis {
        @Bean
        @Order(Ordered.HIGHEST_PRECEDENCE)
        NodeConfigOverrides production(Environment environment) {
            return () -> ConfigFactory.parseMap(Map.of(
                    "murmuration.data-dir", environment.getRequiredProperty("murmuration.data-dir"),
                    "murmuration.members", List.of("test", "n2"),
                    "murmuration.addresses.n2", environment.getRequiredProperty("murmuration.addresses.n1")));
        }
    }

    @Test
    void theTestNodeIgnoresTheApplicationsOverridesAndTheAddressesOfItsApis() throws Exception {
        try (ConfigurableApplicationContext context = run(
                Production.class,
                "--murmuration.http.tokens-file=missing",
                "--murmuration.http.tls.key=missing.pem",
                "--second=port = " + ports.get(1) + ", tls.certificate = missing.pem")) {
            HttpApiServers servers = context.getBean(HttpApiServers.class);

            assertThat(add(servers.get("api").uri())).isEqualTo("\"1\"");
            assertThat(add(servers.get("second").uri())).isEqualTo("\"2\"");
            assertThat(servers.get("second").port()).isNotEqualTo(ports.get(1));
            assertThat(node(context).system().settings().config().hasPath("murmuration.addresses.n2"))
                    .isFalse();
            assertThat(directory).isEmptyDirectory();
        }
    }

    @Test
    void twoApisOnOnePortAreRefusedWithTheRemedy() {
        assertThatThrownBy(() -> run(TwoApis.class, "--murmuration.http.port=" + ports.get(1)))
                .cause()
                .hasMessageContainingAll("api", "second", "needs its own port");
    }

    @MurmurationTest
    static class TestedOwnNode extends OwnNode {}

    @Test
    void aTestRefusesTheApplicationsOwnNodeBeforeItStarts() {
        assertThatThrownBy(() -> run(TestedOwnNode.class)).hasMessageContaining("own MurmurationNode, the bean node");

        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void theTestNodeAlsoIgnoresTheAddressesOfApplicationConf() {
        var settings = ConfigFactory.parseResources(MurmurationTest.class, "single-node.conf")
                .withFallback(ConfigFactory.parseString("murmuration.addresses.n1 = \"127.0.0.1:1\""));

        assertThat(NodeConfig.from(settings).getObject("murmuration.addresses").keySet())
                .isEmpty();
    }

    @EnableAutoConfiguration
    static class Layered {
        final List<String> destroyed = new CopyOnWriteArrayList<>();
        MurmurationNode node;

        @Bean
        DisposableBean user(Replica<Counter> counter) {
            return () -> destroyed.add("user got "
                    + counter.ask(new Counter.Add(1)).toCompletableFuture().join());
        }

        @Bean
        Group<Counter> counter(@Qualifier("database") DisposableBean database) {
            return Group.of("counter", Counter.machine());
        }

        @Bean
        DisposableBean database() {
            return () -> destroyed.add("database closed after the node: "
                    + node.system().getWhenTerminated().toCompletableFuture().isDone());
        }
    }

    @Test
    void aNodeWithoutAQuorumIsAliveButNotReadyEvenWithLazyInitialization() {
        try (ConfigurableApplicationContext context = run(
                OneGroup.class,
                "--spring.main.lazy-initialization=true",
                "--murmuration.members=n1,n2",
                "--murmuration.addresses.n2=127.0.0.1:" + ports.get(1))) {
            assertThat(context.getBeanFactory().containsSingleton("counterReplica"))
                    .isTrue();
            ApplicationAvailability availability = context.getBean(ApplicationAvailability.class);

            assertThat(availability.getLivenessState()).isEqualTo(LivenessState.CORRECT);
            assertThat(availability.getReadinessState()).isEqualTo(ReadinessState.REFUSING_TRAFFIC);
            assertThat(health(context)).isEqualTo(Status.OUT_OF_SERVICE);
        }
    }

    @Test
    void aNodeThatTerminatesBreaksLivenessAndLeavesTheJvmRunning() {
        try (ConfigurableApplicationContext context = run(OneGroup.class)) {
            ApplicationAvailability availability = context.getBean(ApplicationAvailability.class);
            await().atMost(WAIT).until(() -> health(context).equals(Status.UP));
            assertThat(availability.getReadinessState()).isEqualTo(ReadinessState.ACCEPTING_TRAFFIC);
            AvailabilityChangeEvent.publish(context, ReadinessState.REFUSING_TRAFFIC);
            assertThat(availability.getReadinessState()).isEqualTo(ReadinessState.REFUSING_TRAFFIC);

            node(context).system().terminate();

            awaitBroken(context, "terminated unexpectedly");
            assertThat(SpringApplication.exit(context)).isEqualTo(MurmurationNode.FAILED);
        }
    }

    /** An application without a web server, whose node fails. */
    static final class FailingProcess {
        private FailingProcess() {}

        public static void main(String[] arguments) {
            node(new SpringApplicationBuilder(OneGroup.class)
                            .web(WebApplicationType.NONE)
                            .run(arguments))
                    .system()
                    .terminate();
        }
    }

    @Test
    void aFailureOfTheNodeThatLeavesNoThreadIsNotACleanExit() throws Exception {
        Path log = directory.resolve("log");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        FailingProcess.class.getName(),
                        "--murmuration.node=n1",
                        "--murmuration.members=n1",
                        "--murmuration.addresses.n1=127.0.0.1:" + ports.get(0),
                        "--murmuration.data-dir=" + directory.resolve("data"),
                        "--murmuration.bootstrap.management=false")
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(process.onExit()).succeedsWithin(WAIT.multipliedBy(4));
            assertThat(log).content().contains("terminated unexpectedly", "nothing else runs");
            assertThat(process.exitValue()).isEqualTo(MurmurationNode.FAILED);
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    void aFailedJournalStopsTheNodeAndLeavesTheJvmRunning() throws IOException {
        try (ConfigurableApplicationContext context = run(OneGroup.class, "--murmuration.journal.segment-bytes=64KB")) {
            Replica<?> counter = context.getBean(Replica.class);
            assertThat(counter.ready()).succeedsWithin(WAIT);
            var terminated = node(context).system().getWhenTerminated().toCompletableFuture();

            // The journal cannot begin its next segment.
            Files.move(directory.resolve("journal"), directory.resolve("moved"));
            await().atMost(WAIT).pollInterval(Duration.ofMillis(10)).until(() -> {
                for (int i = 0; i < 100; i++) {
                    var _ = counter.ask(new Counter.Add(1));
                }
                return terminated.isDone();
            });

            awaitBroken(context, "journal");
        }
    }

    private static void awaitBroken(ConfigurableApplicationContext context, String reason) {
        ApplicationAvailability availability = context.getBean(ApplicationAvailability.class);
        await().atMost(WAIT)
                .until(() ->
                        availability.getLastChangeEvent(LivenessState.class).getState() == LivenessState.BROKEN);
        assertThat(availability.getLastChangeEvent(LivenessState.class).getSource())
                .asString()
                .contains(reason);
        assertThat(health(context)).isEqualTo(Status.DOWN);
    }

    @Test
    void stopsAfterTheUsersOfAReplicaAndBeforeWhatItsGroupUses() {
        ConfigurableApplicationContext context = run(Layered.class);
        Layered beans = context.getBean(Layered.class);
        beans.node = node(context);

        context.close();

        assertThat(beans.destroyed).containsExactly("user got 1", "database closed after the node: true");
    }

    record Handler(Replica<Counter> replica, MurmurationNode node, List<String> destroyed) implements DisposableBean {
        @Override
        public void destroy() {
            destroyed.add("handler closed after the node: "
                    + node.system().getWhenTerminated().toCompletableFuture().isDone());
        }
    }

    @EnableAutoConfiguration
    static class Circular {
        final List<String> destroyed = new CopyOnWriteArrayList<>();

        @Bean
        Handler first(@Lazy Replica<Counter> counter, MurmurationNode node) {
            return new Handler(counter, node, destroyed);
        }

        @Bean
        Handler second(@Lazy Replica<Counter> counter, MurmurationNode node) {
            return new Handler(counter, node, destroyed);
        }

        @Bean
        Group<Counter> counter(List<Handler> handlers) {
            return Group.of("counter", Counter.machine());
        }

        @Bean
        DisposableBean user(Replica<Counter> counter) {
            return () -> destroyed.add("user got "
                    + counter.ask(new Counter.Add(1)).toCompletableFuture().join());
        }
    }

    @Test
    void stopsBeforeTheHandlersThatUseTheirOwnGroupsReplica() {
        ConfigurableApplicationContext context = run(Circular.class);
        List<String> destroyed = context.getBean(Circular.class).destroyed;
        for (Handler handler : context.getBeansOfType(Handler.class).values()) {
            assertThat(handler.replica().ready()).succeedsWithin(WAIT);
        }

        context.close();

        assertThat(destroyed)
                .containsExactly(
                        "user got 1", "handler closed after the node: true", "handler closed after the node: true");
    }

    @Import(CounterApi.class)
    static class WithApi extends OneGroup {}

    @Test
    void anHttpApiStopsAndStartsWithTheContext() throws Exception {
        try (ConfigurableApplicationContext context =
                run(WithApi.class, "--murmuration.http.port=0", "--spring.main.lazy-initialization=true")) {
            URI first = context.getBean(HttpApiServers.class).get("api").uri();
            assertThat(add(first)).isEqualTo("\"1\"");

            context.stop();
            assertThatThrownBy(() -> add(first)).isInstanceOf(ConnectException.class);

            context.start();
            assertThat(add(context.getBean(HttpApiServers.class).get("api").uri()))
                    .isEqualTo("\"2\"");
        }
    }

    static String add(URI server) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(server.resolve("/add"))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString("{\"amount\": \"1\"}"))
                .build();
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .build()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
    }

    static class Failing extends OneGroup {
        @Bean
        String broken(Replica<Counter> counter) {
            throw new IllegalStateException("This bean cannot start.");
        }
    }

    @Test
    void aContextThatFailsToStartReleasesThePortAndTheDirectory() {
        assertThatThrownBy(() -> run(Failing.class)).hasRootCauseMessage("This bean cannot start.");

        try (ConfigurableApplicationContext context = run(OneGroup.class)) {
            assertThat(context.getBean(Replica.class).ready()).succeedsWithin(WAIT);
        }
    }

    static class OwnNode extends OneGroup {
        @Bean
        MurmurationNode node(Environment environment) {
            return MurmurationNode.start(NodeConfig.load(
                    "-Dpekko.jvm-shutdown-hooks=off",
                    "-Dmurmuration.bootstrap.management=off",
                    "-Dmurmuration.node=own",
                    "-Dmurmuration.members=own",
                    "-Dmurmuration.addresses=own=" + environment.getProperty("murmuration.addresses.n1"),
                    "-Dmurmuration.data-dir=" + environment.getProperty("murmuration.data-dir")));
        }
    }

    @Test
    void startsTheGroupsOnTheApplicationsOwnNode() {
        try (ConfigurableApplicationContext context = run(OwnNode.class)) {
            assertThat(context.getBeansOfType(MurmurationNode.class)).containsOnlyKeys("node");
            assertThat(Murmuration.get(node(context).system()).replica("counter"))
                    .isPresent();
        }
    }

    private ConfigurableApplicationContext run(Class<?> application, String... arguments) {
        return new SpringApplicationBuilder(application)
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false)
                .properties(
                        "murmuration.node=n1",
                        "murmuration.members=n1",
                        "murmuration.addresses.n1=127.0.0.1:" + ports.get(0),
                        "murmuration.data-dir=" + directory,
                        "murmuration.bootstrap.management=false")
                .run(arguments);
    }

    private static MurmurationNode node(ConfigurableApplicationContext context) {
        return context.getBean(MurmurationNode.class);
    }

    private static Status health(ConfigurableApplicationContext context) {
        return context.getBean(HealthEndpoint.class)
                .healthForPath("murmuration")
                .getStatus();
    }
}
