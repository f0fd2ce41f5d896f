package io.murmuration.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.testkit.jvm.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scala.Option;

/** Quarantines, dead clients and restarted seed nodes, with nodes in this JVM that find each other by their cluster. */
@Tag("slow")
@Tag("parallel")
final class PekkoClusterIT {
    private static final Duration LONG = TallyNodes.LONG;

    private final List<Integer> ports = FreePorts.take(5);
    private final Map<Integer, MurmurationNode> nodes = new TreeMap<>();

    @TempDir
    private Path folder;

    @AfterEach
    void stop() {
        nodes.values().stream()
                .map(MurmurationNode::stop)
                .toList()
                .forEach(stop -> stop.toCompletableFuture().join());
    }

    @Test
    void aNodeThatQuarantinedTheMajorityFailsAliveItselfAndRecoversByARestart() {
        startGroup();

        quarantine(1, 2);
        quarantine(1, 3);

        awaitOnlyNotAlive(1, "this node has quarantined");
        nodes.get(1).close();
        add(replica(start(1)));
        assertThat(nodes.keySet()).allMatch(number -> alive(number).equals("true"));
    }

    @Test
    void aDeadClientIsRemovedAndADeadMemberIsNot() {
        replica(start(1));
        replica(start(2));
        ActorSystem member = crashable(3, "n3");
        ActorSystem client = crashable(4, "job");
        try {
            awaitMembers(1, 4);
        } finally {
            member.terminate();
            client.terminate();
        }

        await().atMost(LONG).until(() -> statusOf(4).stream().allMatch(MemberStatus.down()::equals));

        assertThat(statusOf(3)).containsExactly(MemberStatus.up());
    }

    @Test
    void seedNodesThatRestartBeforeTheBootstrapStillBootstrap() {
        List.of(1, 2, 3).forEach(this::start);
        awaitMembers(3, 3);
        nodes.get(1).close();
        nodes.get(2).close();
        start(1);
        start(2);
        awaitMembers(1, 2);

        List<Replica<Tally>> replicas =
                nodes.values().stream().map(PekkoClusterIT::replica).toList();

        replicas.forEach(PekkoClusterIT::add);
    }

    private void startGroup() {
        Stream.of(1, 2, 3).map(number -> replica(start(number))).toList().forEach(PekkoClusterIT::add);
        nodes.keySet().forEach(number -> awaitMembers(number, 3));
    }

    private MurmurationNode start(int number) {
        MurmurationNode node = MurmurationNode.start(config(number, "n" + number));
        nodes.put(number, node);
        return node;
    }

    /** A cluster member that says it is a client, and does not leave when it terminates. */
    private ActorSystem crashable(int number, String name) {
        ActorSystem system = ActorSystem.create(
                MurmurationNode.SYSTEM,
                ClientReaper.withRole(config(
                        number,
                        name,
                        "-Dmurmuration.bootstrap.storage=off",
                        "-Dpekko.coordinated-shutdown.run-by-actor-system-terminate=off")));
        ClientReaper.start(system, Optional.empty());
        return system;
    }

    private Config config(int number, String name, String... more) {
        return new NodeOptions(name, "n1,n2,n3", folder.resolve(name))
                .withoutManagement()
                .with("-D" + ClientReaper.TIMEOUT + "=5s")
                .with("-Dpekko.remote.artery.canonical.hostname=127.0.0.1")
                .with("-Dpekko.remote.artery.canonical.port=" + ports.get(number))
                .with("-Dpekko.cluster.seed-nodes=[\"" + address(1) + "\",\"" + address(2) + "\"]")
                .with(more)
                .load();
    }

    private Address address(int number) {
        return new Address("pekko", MurmurationNode.SYSTEM, "127.0.0.1", ports.get(number));
    }

    private static Replica<Tally> replica(MurmurationNode node) {
        return node.start(Group.of("tally", Tally.machine()));
    }

    private static void add(Replica<Tally> replica) {
        assertThat(replica.ask(new Tally.Add("a"), Duration.ofSeconds(40))).succeedsWithin(LONG);
    }

    private ActorSystem system(int number) {
        return nodes.get(number).system().classicSystem();
    }

    private List<Member> members(int number) {
        return StreamSupport.stream(
                        Cluster.get(system(number)).state().getMembers().spliterator(), false)
                .toList();
    }

    private void awaitMembers(int number, int count) {
        await().atMost(LONG)
                .until(() -> members(number).stream()
                                .filter(member -> member.status().equals(MemberStatus.up()))
                                .count()
                        == count);
    }

    private List<MemberStatus> statusOf(int number) {
        return members(1).stream()
                .filter(member -> member.address().equals(address(number)))
                .map(Member::status)
                .toList();
    }

    private void quarantine(int by, int of) {
        long uid = Cluster.get(system(of)).selfUniqueAddress().longUid();
        ((RemoteActorRefProvider) ((ExtendedActorSystem) system(by)).provider())
                .quarantine(address(of), Option.apply(uid), "test");
    }

    private String alive(int number) {
        return new AliveCheck(system(number))
                .get()
                .handle((alive, failure) -> failure == null ? alive.toString() : failure.getMessage())
                .toCompletableFuture()
                .join();
    }

    private void awaitOnlyNotAlive(int expected, String reason) {
        await().atMost(LONG).until(() -> alive(expected).contains(reason));
        await().during(Duration.ofSeconds(3))
                .atMost(Duration.ofSeconds(10))
                .until(() -> nodes.keySet().stream()
                        .allMatch(number -> alive(number).equals("true") == (number != expected)));
        assertThat(new ReadyCheck(system(expected)).get()).isCompletedWithValue(false);
    }
}
