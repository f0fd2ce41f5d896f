package io.murmuration.benchmarks.ladder;

import io.murmuration.GroupClient;
import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.benchmarks.ladder.Rung.Feature;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.bootstrap.NodeConfig;
import io.murmuration.http.HttpApi;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Three nodes in this JVM, which run one service over TCP and with fsyncs. n1 gets the load. Not thread-safe. */
final class RungCluster implements AutoCloseable {
    private static final List<String> NAMES = List.of("n1", "n2", "n3");
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    final Deposits deposits;
    private final List<MurmurationNode> nodes;
    private final List<GroupClient> clients;
    private final CostProbe probe;
    private long commands;
    private long nanos;

    /** The settings have the form {@code -Dkey=value}. */
    RungCluster(Service service, List<Integer> ports, Path directory, List<String> settings) {
        nodes = inParallel(NAMES, name -> {
            List<String> options = new ArrayList<>(List.of("--node", name, "--members", String.join(",", NAMES)));
            options.addAll(List.of("--data-dir", directory.resolve(name).toString()));
            NAMES.forEach(each ->
                    options.add("-Dmurmuration.addresses." + each + "=127.0.0.1:" + ports.get(NAMES.indexOf(each))));
            options.add("-Dmurmuration.entities.storage=" + (service.rung().has(Feature.DISK) ? "disk" : "heap"));
            options.add("-Dpekko.management.http.port=" + ports.get(NAMES.size() + NAMES.indexOf(name)));
            options.addAll(settings);
            return MurmurationNode.start(NodeConfig.load(options.toArray(String[]::new)));
        });
        clients = inParallel(nodes, service::startOn);
        clients.forEach(client -> client.ready().toCompletableFuture().join());
        GroupClient first = clients.get(0);
        if (first instanceof Replica<?> replica) {
            replica.admin()
                    .transferLeadership("n1", TIMEOUT)
                    .toCompletableFuture()
                    .join();
        }
        int httpPort = service.rung().has(Feature.HTTP)
                ? HttpApi.of(nodes.get(0).system(), first)
                        .command(Service.Deposit.class)
                        .bind()
                        .port()
                : 0;
        deposits = new Deposits(service, first, httpPort);
        probe = new CostProbe(nodes);
    }

    /** Ends with a snapshot of every replica, so that even a few accounts are read from the disk. */
    void fill() throws IOException {
        deposits.fill();
        List<Replica<?>> replicas = nodes.stream()
                .flatMap(node -> Murmuration.get(node.system()).replicas().stream())
                .toList();
        inParallel(
                replicas,
                replica ->
                        replica.admin().snapshot(TIMEOUT).toCompletableFuture().join());
    }

    /** Runs a load that returns its number of commands. The result is cumulative, so no work falls between windows. */
    Costs measure(Callable<Long> load) throws Exception {
        long start = System.nanoTime();
        commands += load.call();
        nanos += System.nanoTime() - start;
        return new Costs(commands, nanos, probe.totals());
    }

    FeedConsumer consumerOn(int node) {
        return new FeedConsumer(nodes.get(node), clients.get(node), deposits);
    }

    private static <T, R> List<R> inParallel(List<T> inputs, Function<T, R> task) {
        List<CompletableFuture<R>> running = inputs.stream()
                .map(input -> CompletableFuture.supplyAsync(() -> task.apply(input), work -> new Thread(work).start()))
                .toList();
        return running.stream().map(CompletableFuture::join).toList();
    }

    @Override
    public void close() throws IOException {
        deposits.close();
        inParallel(nodes, node -> {
            node.close();
            return node;
        });
    }
}
