package io.murmuration.benchmarks.peers.ratis;

import io.murmuration.benchmarks.peers.CounterStore;
import io.murmuration.benchmarks.peers.PeerClient;
import io.murmuration.benchmarks.peers.Ports;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.client.RaftClientConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.GroupInfoReply;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.retry.RetryPolicies;
import org.apache.ratis.util.TimeDuration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends requests through the asynchronous API of Ratis, which finds the leader and retries. Thread-safe. */
final class RatisClient implements PeerClient {
    private static final Logger LOG = LoggerFactory.getLogger(RatisClient.class);

    private final RaftClient client;

    RatisClient(RaftGroup group) {
        RaftProperties properties = new RaftProperties();
        RaftClientConfigKeys.Async.setOutstandingRequestsMax(properties, 1024);
        client = RaftClient.newBuilder()
                .setProperties(properties)
                .setRaftGroup(group)
                .setRetryPolicy(RetryPolicies.retryUpToMaximumCountWithFixedSleep(
                        400, TimeDuration.valueOf(50, TimeUnit.MILLISECONDS)))
                .build();
    }

    @Override
    public CompletableFuture<Long> add(long key, int commandBytes) {
        return client.async()
                .send(RatisAdapter.message(CounterStore.command(key, commandBytes)))
                .thenApply(RatisClient::value);
    }

    @Override
    public CompletableFuture<Long> read(long key) {
        return client.async()
                .sendReadOnly(RatisAdapter.message(CounterStore.encode(key)))
                .thenApply(RatisClient::value);
    }

    @Override
    public int leader() {
        for (int node = 0; node < Ports.NODES; node++) {
            try {
                GroupInfoReply info =
                        client.getGroupManagementApi(RatisAdapter.id(node)).info(client.getGroupId());
                if (info.getRoleInfoProto().getRole() == RaftPeerRole.LEADER) {
                    return node;
                }
            } catch (IOException e) {
                LOG.debug("Node {} did not report its role.", node, e);
            }
        }
        return -1;
    }

    @Override
    public void close() throws IOException {
        client.close();
    }

    private static long value(RaftClientReply reply) {
        if (!reply.isSuccess()) {
            throw new IllegalStateException(reply.getException());
        }
        return reply.getMessage().getContent().asReadOnlyByteBuffer().getLong();
    }
}
