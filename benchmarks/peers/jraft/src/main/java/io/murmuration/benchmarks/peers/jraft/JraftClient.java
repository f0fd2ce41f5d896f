package io.murmuration.benchmarks.peers.jraft;

import com.alipay.sofa.jraft.RouteTable;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.CliOptions;
import com.alipay.sofa.jraft.rpc.impl.cli.CliClientServiceImpl;
import io.murmuration.benchmarks.peers.CounterStore;
import io.murmuration.benchmarks.peers.LeaderRefresh;
import io.murmuration.benchmarks.peers.PeerClient;
import io.murmuration.benchmarks.peers.jraft.RawSerializer.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends requests over Bolt to the leader that JRaft's route table names. Thread-safe. */
final class JraftClient implements PeerClient {
    private static final Logger LOG = LoggerFactory.getLogger(JraftClient.class);
    private static final long TIMEOUT_MILLIS = 3_000;

    private final List<PeerId> peers;
    private final CliClientServiceImpl service = new CliClientServiceImpl();
    private final LeaderRefresh refresh = new LeaderRefresh(this::leader);
    private volatile int leader = -1;

    JraftClient(List<PeerId> peers) {
        this.peers = peers;
        RawSerializer.register();
        RouteTable.getInstance().updateConfiguration(JraftAdapter.GROUP, new Configuration(peers));
        service.init(new CliOptions());
    }

    @Override
    public CompletableFuture<Long> add(long key, int commandBytes) {
        return send(CounterStore.command(key, commandBytes));
    }

    @Override
    public CompletableFuture<Long> read(long key) {
        return send(CounterStore.encode(key));
    }

    @Override
    public int leader() {
        RouteTable routes = RouteTable.getInstance();
        try {
            if (routes.refreshLeader(service, JraftAdapter.GROUP, 500).isOk()) {
                leader = peers.indexOf(routes.selectLeader(JraftAdapter.GROUP));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (TimeoutException e) {
            LOG.debug("No node reported a leader.", e);
        }
        return leader;
    }

    @Override
    public void close() {
        service.shutdown();
    }

    private CompletableFuture<Long> send(byte[] data) {
        CompletableFuture<Long> reply = new CompletableFuture<>();
        int node = leader;
        if (node < 0) {
            fail(reply, new IOException("No leader is known."));
            return reply;
        }
        try {
            service.getRpcClient()
                    .invokeAsync(
                            peers.get(node).getEndpoint(),
                            new Bytes(data),
                            (result, failure) -> complete(reply, result, failure),
                            TIMEOUT_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            fail(reply, e);
        } catch (RemotingException e) {
            fail(reply, e);
        }
        return reply;
    }

    private void complete(CompletableFuture<Long> reply, @Nullable Object result, @Nullable Throwable failure) {
        if (result instanceof Bytes bytes && bytes.data().length == Long.BYTES) {
            reply.complete(CounterStore.decode(bytes.data()));
        } else {
            fail(reply, failure != null ? failure : new IOException("The node rejected the request."));
        }
    }

    private void fail(CompletableFuture<Long> reply, Throwable cause) {
        refresh.request();
        reply.completeExceptionally(cause);
    }
}
