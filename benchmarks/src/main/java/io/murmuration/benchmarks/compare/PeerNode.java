package io.murmuration.benchmarks.compare;

import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.benchmarks.CounterLoad;
import io.murmuration.benchmarks.peers.MurmurationAdapter;
import io.murmuration.benchmarks.peers.Ports;
import io.murmuration.benchmarks.peers.TcpClient;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Runs one node of a replicated map of counters behind {@link PeerFront}. If {@link CounterLoad#GROUPS} is above 1, the
 * counters are spread over that many groups.
 */
final class PeerNode {
    /** The key of the sum of all counters. */
    private static final long SUM = -1;

    private PeerNode() {}

    /** Adds to a counter. The padding brings the command to the requested size. */
    @SuppressWarnings("ArrayRecordComponent") // Encoded, never compared.
    record Add(long key, long delta, byte[] padding) implements Command<Long> {}

    public static void main(String[] arguments) {
        if (arguments.length < 3) {
            System.err.println("Usage: node ID BASE_PORT DIR [-Dsetting=value ...]");
            System.exit(2);
        }
        int id = Integer.parseInt(arguments[0]);
        Ports ports = new Ports(Integer.parseInt(arguments[1]));
        List<String> members = new ArrayList<>();
        List<String> addresses = new ArrayList<>();
        for (int i = 0; i < Ports.NODES; i++) {
            members.add("n" + i);
            addresses.add("n" + i + "=127.0.0.1:" + ports.advertised(i, MurmurationAdapter.ARTERY));
        }
        List<String> options = new ArrayList<>(List.of(
                "--node",
                "n" + id,
                "--members",
                String.join(",", members),
                "--addresses",
                String.join(",", addresses),
                "--bind",
                ports.address(id, MurmurationAdapter.ARTERY),
                "--data-dir",
                arguments[2] + "/data",
                "-Dmurmuration.bootstrap.management=off",
                "-D" + CounterLoad.GROUPS + "=1"));
        options.addAll(Arrays.asList(arguments).subList(3, arguments.length));
        MurmurationNode.run(options.toArray(String[]::new), node -> {
            Function<byte[], CompletionStage<Long>> handler = "transfers".equals(System.getenv("BENCHMARK_ACCOUNTS"))
                    ? new PeerTransfers(node)::handle
                    : node.system().settings().config().hasPath(PeerAccounts.SHARDS)
                            ? new PeerAccounts(node)::handle
                            : counters(node);

            try {
                PeerFront.serve(ports.of(id, TcpClient.PORT), handler);
            } catch (IOException e) {
                throw new IllegalStateException(
                        "The front end of node " + id + " cannot bind its port. Choose another BASE_PORT.", e);
            }
        });
    }

    private static Function<byte[], CompletionStage<Long>> counters(MurmurationNode node) {
        StateMachine<Counters> machine = StateMachine.startingFrom(Counters.none())
                .on(Add.class, (state, add, meta) -> state.add(add.key(), add.delta()))
                .covering(Add.class);
        List<Replica<Counters>> groups = CounterLoad.groups(
                        node.system().settings().config())
                .stream()
                .map(group -> node.start(Group.of(group, machine)))
                .toList();
        return data -> handle(groups, data);
    }

    /** Answers a request for the leader or the term. */
    static CompletionStage<Long> leadership(Replica<?> replica, byte[] data) {
        return replica.status().thenApply(status -> {
            if (data.length == TcpClient.TERM_BYTES) {
                return status.term();
            }
            return status.leader() == null ? -1L : Long.parseLong(status.leader(), 1, 2, 10);
        });
    }

    private static CompletionStage<Long> handle(List<Replica<Counters>> groups, byte[] data) {
        ByteBuffer bytes = ByteBuffer.wrap(data);
        if (data.length <= TcpClient.TERM_BYTES) {
            return leadership(groups.get(0), data);
        }

        if (data.length == Long.BYTES) {
            long key = bytes.getLong();
            return key == SUM ? sum(groups) : group(groups, key).read(state -> state.value(key));
        }
        if (data.length < 2 * Long.BYTES) {
            return CompletableFuture.failedFuture(new IllegalArgumentException("A command needs at least 16 bytes."));
        }
        Add add = new Add(bytes.getLong(), bytes.getLong(), Arrays.copyOfRange(data, 2 * Long.BYTES, data.length));
        return group(groups, add.key()).ask(add);
    }

    private static Replica<Counters> group(List<Replica<Counters>> groups, long key) {
        return groups.get(Math.floorMod(key, groups.size()));
    }

    private static CompletionStage<Long> sum(List<Replica<Counters>> groups) {
        CompletionStage<Long> sum = CompletableFuture.completedFuture(0L);
        for (Replica<Counters> group : groups) {
            sum = sum.thenCombine(group.read(Counters::sum), Long::sum);
        }
        return sum;
    }
}
