package io.murmuration.benchmarks.peers.etcd;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.maintenance.StatusResponse;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.PutOption;
import io.murmuration.benchmarks.peers.LeaderRefresh;
import io.murmuration.benchmarks.peers.PeerClient;
import io.murmuration.benchmarks.peers.Ports;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends requests to etcd's leader. etcd cannot increment, so a command is a put, and a key's version is its counter.
 * Thread-safe.
 */
final class EtcdClient implements PeerClient {
    private static final Logger LOG = LoggerFactory.getLogger(EtcdClient.class);
    private static final long KEY_BASE = 10_000_000;

    private final Ports ports;
    private final List<Client> clients = new ArrayList<>();
    private final List<KV> stores = new ArrayList<>();
    /** One for each command size. */
    private final Map<Integer, ByteSequence> values = new ConcurrentHashMap<>();

    private final LeaderRefresh refresh = new LeaderRefresh(this::leader);
    private volatile int leader = -1;

    EtcdClient(Ports ports) {
        this.ports = ports;
        for (int node = 0; node < Ports.NODES; node++) {
            Client client = Client.builder()
                    .endpoints(EtcdAdapter.clientUrl(ports, node))
                    .retryMaxAttempts(1)
                    .waitForReady(false)
                    .connectTimeout(Duration.ofSeconds(1))
                    .build();
            clients.add(client);
            stores.add(client.getKVClient());
        }
    }

    @Override
    public CompletableFuture<Long> add(long key, int commandBytes) {
        return call(store -> store.put(key(key), value(commandBytes)))
                .thenApply(reply -> reply.getHeader().getRevision());
    }

    @Override
    public CompletableFuture<?> fill(long from, long until, int commandBytes) {
        Op[] puts = LongStream.range(from, until)
                .mapToObj(key -> Op.put(key(key), value(commandBytes), PutOption.DEFAULT))
                .toArray(Op[]::new);
        return stores.get(leader).txn().Then(puts).commit().orTimeout(1, TimeUnit.MINUTES);
    }

    /** Has eight digits, for up to 90,000,000 keys. */
    private static ByteSequence key(long number) {
        return ByteSequence.from(String.valueOf(KEY_BASE + number), StandardCharsets.US_ASCII);
    }

    /** The value is the padding: the command without its key and delta. */
    private ByteSequence value(int commandBytes) {
        return values.computeIfAbsent(
                commandBytes, bytes -> ByteSequence.from(new byte[Math.max(1, bytes - 2 * Long.BYTES)]));
    }

    @Override
    public CompletableFuture<Long> read(long key) {
        return call(store -> store.get(key(key)))
                .thenApply(reply ->
                        reply.getKvs().isEmpty() ? 0L : reply.getKvs().get(0).getVersion());
    }

    @Override
    public int leader() {
        for (int node = 0; node < Ports.NODES; node++) {
            try {
                StatusResponse status = clients.get(node)
                        .getMaintenanceClient()
                        .statusMember(EtcdAdapter.clientUrl(ports, node))
                        // Timing out the original future would keep jetcd from closing its temporary channel.
                        .copy()
                        .orTimeout(500, TimeUnit.MILLISECONDS)
                        .join();
                if (status.getLeader() != 0
                        && status.getLeader() == status.getHeader().getMemberId()) {
                    leader = node;
                    return node;
                }
            } catch (RuntimeException e) {
                LOG.debug("Node {} did not report its status.", node, e);
            }
        }
        return leader;
    }

    @Override
    public void close() {
        clients.forEach(Client::close);
    }

    private <T> CompletableFuture<T> call(Function<KV, CompletableFuture<T>> request) {
        int node = leader;
        CompletableFuture<T> reply = node < 0
                ? CompletableFuture.failedFuture(new IOException("No leader is known."))
                : request.apply(stores.get(node));
        return reply.orTimeout(3, TimeUnit.SECONDS).whenComplete((value, failure) -> {
            if (failure != null) {
                refresh.request();
            }
        });
    }
}
