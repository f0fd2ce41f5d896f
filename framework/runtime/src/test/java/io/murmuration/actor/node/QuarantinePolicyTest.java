package io.murmuration.actor.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The policies of several nodes, on a network that drops what Artery drops. */
final class QuarantinePolicyTest {
    private static final String N1 = "n1:1";
    private static final String N2 = "n2:1";
    private static final String N3 = "n3:1";
    private static final String CLIENT = "app:1";

    @Test
    void aPausedNodeThatBothOthersQuarantinedRestartsAndNoOtherDoes() {
        Network network = new Network(3).quarantine(N2, N1).quarantine(N3, N1);

        network.paused.add(N1);
        assertThat(network.run()).isEmpty();
        network.paused.clear();

        assertThat(network.run()).containsExactly(N1);
        assertThat(network.nodes.get(N1).reason()).contains("n2:1 has quarantined this node", "restart this node");
        assertThat(network.quarantines).as("quarantines in return").contains(List.of(N1, N2), List.of(N1, N3));
    }

    @Test
    void aNodeThatQuarantinedBothOthersRestartsItself() {
        assertThat(new Network(3).quarantine(N1, N2).quarantine(N1, N3).run()).containsExactly(N1);
    }

    @Test
    void oneWayQuarantineRestartsTheQuarantinedNode() {
        assertThat(new Network(3).quarantine(N1, N3).run()).containsExactly(N3);
        assertThat(new Network(3).quarantine(N3, N1).run()).containsExactly(N1);
    }

    @Test
    void mutualQuarantineRestartsOneOfTheTwoNodes() {
        assertThat(new Network(3).quarantine(N1, N3).quarantine(N3, N1).run()).containsExactly(N3);
        assertThat(new Network(2).quarantine(N1, N2).quarantine(N2, N1).run()).containsExactly(N2);
    }

    @Test
    void aClientRestartsAndNeverAMember() {
        for (int voters : new int[] {1, 3}) {
            assertThat(new Network(voters).quarantine(N1, CLIENT).run()).containsExactly(CLIENT);
            assertThat(new Network(voters).quarantine(CLIENT, N1).run()).containsExactly(CLIENT);
            assertThat(new Network(voters)
                            .quarantine(CLIENT, N1)
                            .quarantine(N1, CLIENT)
                            .run())
                    .containsExactly(CLIENT);
        }
    }

    @Test
    void aQuarantineOfDeadProcessesRestartsNoNode() {
        Network network = new Network(3).quarantine(N3, N1).quarantine(N3, N2).quarantine(N3, CLIENT);
        network.dead.addAll(List.of(N1, N2, CLIENT));

        assertThat(network.run()).isEmpty();
    }

    @Test
    void aDeadClientIsForgotten() {
        Network network = new Network(3).quarantine(N3, CLIENT);
        network.dead.add(CLIENT);

        for (int i = 0; i < 4; i++) {
            network.run();
        }

        assertThat(network.nodes.get(N3).isIdle()).isTrue();
    }

    @Test
    void restartOfTheQuarantiningNodeCancelsThePeersRestart() {
        Network network = new Network(3).quarantine(N1, N3);
        assertThat(network.run()).containsExactly(N3);

        network.restart(N1);
        network.run();

        assertThat(network.nodes.values()).allMatch(node -> node.reason() == null && node.isIdle());
    }

    @Test
    void anAnswerThatWasInFlightDoesNotEndAQuarantine() {
        QuarantinePolicy policy = new QuarantinePolicy(N1);
        policy.quarantined(N2);

        policy.answered(N2, policy.now());

        assertThat(policy.isIdle()).isFalse();
    }

    @Test
    void anyQuarantinesInvolvingOneNodeAreResolvedByRestartingAMinority() {
        for (int minority = 1; minority <= 5; minority++) {
            // Each of the four other nodes: no quarantine, either direction, or both.
            for (int directions = 0; directions < 256; directions++) {
                Network network = new Network(5);
                String one = "n" + minority + ":1";
                List<String> others = network.voters.stream()
                        .filter(node -> !node.equals(one))
                        .toList();
                for (int i = 0; i < others.size(); i++) {
                    if ((directions >> (2 * i) & 1) != 0) {
                        network.quarantine(one, others.get(i));
                    }
                    if ((directions >> (2 * i) & 2) != 0) {
                        network.quarantine(others.get(i), one);
                    }
                }

                Set<String> restarting = network.run();

                assertThat(restarting).as("%s", network.quarantines).hasSizeLessThan(3);
                restarting.forEach(network::restart);
                assertThat(network.quarantines)
                        .as("after a restart of %s", restarting)
                        .isEmpty();
            }
        }
    }

    private static final class Network {
        private final Map<String, QuarantinePolicy> nodes = new TreeMap<>();
        private final List<String> voters;
        /** Pairs of the quarantining node and the quarantined one. */
        private final Set<List<String>> quarantines = new HashSet<>();

        private final Set<String> paused = new HashSet<>();
        private final Set<String> dead = new HashSet<>();

        Network(int size) {
            voters =
                    IntStream.rangeClosed(1, size).mapToObj(i -> "n" + i + ":1").toList();
            voters.forEach(this::restart);
            restart(CLIENT);
        }

        void restart(String node) {
            quarantines.removeIf(pair -> pair.contains(node));
            QuarantinePolicy policy = new QuarantinePolicy(node);
            Set<String> others = new HashSet<>(voters);
            boolean votes = others.remove(node);
            policy.groupsAre(Set.of(new QuarantinePolicy.Voters(others, votes)));
            nodes.put(node, policy);
        }

        Network quarantine(String by, String of) {
            quarantines.add(List.of(by, of));
            nodes.get(by).quarantined(of);
            return this;
        }

        /** Runs for twenty ticks, and returns each node that asked for a restart at any of them. */
        Set<String> run() {
            Set<String> restarting = new TreeSet<>();
            for (int i = 0; i < 20; i++) {
                nodes.forEach((name, node) -> {
                    if (runs(name)) {
                        tick(name, node);
                        if (node.reason() != null) {
                            restarting.add(name);
                        }
                    }
                });
            }
            assertThat(restarting)
                    .as("a reason must last")
                    .allMatch(name -> quarantines.isEmpty() || nodes.get(name).reason() != null);
            return restarting;
        }

        private void tick(String name, QuarantinePolicy node) {
            node.tick();
            voters.forEach(voter -> arrives(name, voter)); // The group's own traffic.
            node.cutVoters().forEach(peer -> node.listens(peer, !dead.contains(peer)));
            for (String peer : node.probes()) {
                if (arrives(name, peer) && !quarantines.contains(List.of(name, peer))) {
                    node.answered(peer, node.now());
                }
            }
            for (QuarantinePolicy.Report report : node.reports()) {
                if (arrives(name, report.to())
                        || node.relays().stream()
                                .anyMatch(relay -> arrives(name, relay) && arrives(relay, report.to()))) {
                    nodes.get(report.to())
                            .reported(QuarantinePolicy.Report.decode(report.encode())
                                    .orElseThrow());
                }
            }
        }

        /** A node drops all that comes from one that it has quarantined, and answers with a rejection. */
        private boolean arrives(String from, String to) {
            boolean rejected = quarantines.contains(List.of(to, from));
            if (runs(to) && rejected && !quarantines.contains(List.of(from, to))) {
                nodes.get(from).rejectedBy(to);
                if (nodes.get(from).quarantinesInReturn(to)) {
                    quarantine(from, to);
                }
            }
            return runs(to) && !rejected;
        }

        private boolean runs(String node) {
            return !paused.contains(node) && !dead.contains(node);
        }
    }
}
