package io.murmuration.actor.driver;

import static io.murmuration.actor.driver.GatewayNetwork.MEMBERS;
import static io.murmuration.actor.driver.GatewayNetwork.T;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.driver.GatewayNetwork.Node;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.ClientRpc.Relayed;
import io.murmuration.core.model.RouteProbe;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Clients that cannot reach the leader directly. The scenarios {@code relay-*} add the real replicas. */
final class RelayedRequestsTest {
    private static final List<String> NODES = List.of("c", "n1", "n2", "n3", "n4", "n5");

    private final GatewayNetwork network = new GatewayNetwork();

    @Test
    void everyCallerWithinTwoRelaysOfTheLeaderIsServedWithinThreeTimeoutsWhileLinksAndLeadersChange() {
        for (int seed = 0; seed < 150; seed++) {
            Random random = new Random(seed * 7_919L);
            GatewayNetwork run = new GatewayNetwork();
            String caller = random.nextBoolean() ? "c" : "n3";
            for (int change = 0; change < 6; change++) {
                String leader = MEMBERS.get(random.nextInt(MEMBERS.size()));
                cutAtRandom(run, caller, leader, random);
                run.elect(leader);
                for (int call = 0; call < 6; call++) {
                    Node node = run.node(caller);
                    boolean query = caller.equals("c") && random.nextBoolean();
                    assertThat(query ? node.queries(3 * T) : node.asks(3 * T))
                            .as("seed %d, change %d, call %d: %s", seed, change, call, node.failures)
                            .isTrue();
                    run.run(random.nextLong(2 * T));
                }
            }
        }
    }

    private static void cutAtRandom(GatewayNetwork run, String caller, String leader, Random random) {
        do {
            run.cut.clear();
            for (String from : NODES) {
                NODES.stream()
                        .filter(to -> !to.equals(from) && random.nextInt(3) == 0)
                        .forEach(to -> run.cut.add(List.of(from, to)));
            }
        } while (MEMBERS.stream()
                .filter(first -> run.linked(caller, first))
                .noneMatch(first -> MEMBERS.stream().anyMatch(it -> run.linked(first, it) && run.linked(it, leader))));
    }

    private Node cutOff(String name) {
        network.cutBothWays("n1", name);
        network.elect("n1");
        assertThat(network.node(name).asks(2 * T)).isTrue();
        network.sent.clear();
        return network.node(name);
    }

    @Test
    void onlyTheFirstRequestIsDelayedAndEachCopyTakesOnePath() {
        Node node = cutOff("n2");
        for (int call = 0; call < 50; call++) {
            assertThat(node.asks(T / 100) && node.queries(T / 100)).isTrue();
            network.run(5 * T);
        }
        assertThat(network.sent)
                .filteredOn(it -> it.from().equals("n2") && Relayed.unwrap(it.body()) instanceof ClientRpc.Propose)
                .hasSize(50);
    }

    @Test
    void aMemberForwardsItsQueriesAndRelaysOnlyUntilTheLinkIsBack() {
        Node node = cutOff("n2");
        assertThat(node.core.forwardsQueries()).isTrue();

        network.cut.clear();
        network.run(2 * T);
        network.sent.clear();

        assertThat(node.core.forwardsQueries()).isFalse();
        assertThat(node.asks(T / 100)).isTrue();
        network.run(10 * T);
        assertThat(network.sent).noneMatch(it -> it.body() instanceof Relayed || RouteProbe.in(it.body()) != null);
    }

    /** Returns a node whose direct link has failed twice, and passes probes again. */
    private Node afterARelapse() {
        Node node = cutOff("n2");
        network.cut.clear();
        network.run(3 * T);
        network.cutBothWays("n1", "n2");
        assertThat(node.asks(2 * T)).isTrue();
        network.cut.clear();
        return node;
    }

    @Test
    void aRelayIsKeptForAWhileIfTheDirectLinkSoonFailsAgain() {
        Node node = afterARelapse();

        network.run(15 * T);
        assertThat(node.core.forwardsQueries()).isTrue();

        network.run(10 * T);
        assertThat(node.core.forwardsQueries()).isFalse();
    }

    @Test
    void aKeptRelayIsGivenUpWhenItFails() {
        Node node = afterARelapse();

        List.of("n3", "n4", "n5").forEach(relay -> network.cutBothWays("n2", relay));

        assertThat(node.asks(3 * T)).isTrue();
    }

    @Test
    void aMemberThatReachesOnlyAVoterThatItsLogLacksRelaysThroughIt() {
        Node node = network.node("n2");
        node.driver.perform(node.core.members(List.of("n1", "n2", "n3"), 0));
        network.cutBothWays("n2", "n1", "n3");
        network.elect("n1");
        assertThat(node.asks(3 * T)).isFalse();

        node.driver.receive(new GatewayMessage.VotersReported(List.of("n4")));

        assertThat(node.asks(3 * T) && node.queries(T)).isTrue();
    }

    @Test
    void aLostRequestIsResentToALeaderThatAnswersProbes() {
        network.elect("n1");
        Node client = network.node("c");
        assertThat(client.asks(T)).isTrue();
        network.cutBothWays("c", "n1");
        network.at(client.nanos() + T / 2, network.cut::clear);

        assertThat(client.asks(16 * T / 10)).isTrue();
    }

    @Test
    void anIdleClientStopsProbing() {
        cutOff("c");
        network.run(125 * T);
        network.sent.clear();
        network.run(100 * T);
        assertThat(network.sent).isEmpty();
    }

    @Test
    void callersWhoseTimeoutsAreShorterThanTheElectionTimeoutGetAPathToo() {
        network.cut.add(List.of("n2", "n1"));
        network.elect("n1");
        assertThat(IntStream.range(0, 10).anyMatch(call -> network.node("n2").asks(T / 5)))
                .isTrue();
    }

    @Test
    void membersOfAnOlderReleaseReceiveNoRelayedMessage() {
        network.old.addAll(List.of("n3", "n4"));
        Node node = cutOff("n2");
        assertThat(node.asks(T)).isTrue();

        network.cutBothWays("n2", "n3");
        network.elect("n3");

        assertThat(node.asks(10 * T)).isFalse();
        assertThat(network.sent).noneMatch(it -> network.old.contains(it.to()) && it.body() instanceof Relayed);
    }

    @Test
    void readFunctionsThatACutOffReplicaCannotRunLeaveRoomForLocalReads() {
        Node node = cutOff("n2");
        for (int read = 1; read <= 10_100; read++) {
            node.driver.perform(node.core.read(node.request(T / 10), node.nanos()));
            network.run(read % 100 == 0 ? T / 5 : 0);
        }
        assertThat(node.failures).hasSize(10_100).last().asString().contains("link to n1", "Use a query");

        node.driver.perform(node.core.readLocal(node.request(T), node.nanos()));
        assertThat(node.failures).hasSize(10_100);
    }
}
