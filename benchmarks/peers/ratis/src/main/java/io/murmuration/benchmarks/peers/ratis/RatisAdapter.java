package io.murmuration.benchmarks.peers.ratis;

import io.murmuration.benchmarks.peers.JvmAdapter;
import io.murmuration.benchmarks.peers.PeerClient;
import io.murmuration.benchmarks.peers.Ports;
import io.murmuration.benchmarks.peers.Snapshots;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/** Runs Apache Ratis over gRPC. */
public final class RatisAdapter extends JvmAdapter {
    private static final RaftGroupId GROUP =
            RaftGroupId.valueOf(UUID.fromString("02511d47-d67c-49a3-9011-abb3109a44c1"));

    public RatisAdapter() {}

    @Override
    public String settings() {
        return "gRPC; fsync before acknowledgement (default); asynchronous client with up to 1024 requests;"
                + " LINEARIZABLE reads; automatic snapshots; append-entries.compose off";
    }

    @Override
    public PeerClient client(Ports ports) {
        return new RatisClient(group(ports));
    }

    @Override
    protected void startNode(int node, Ports ports, Path directory) throws IOException {
        RaftProperties properties = new RaftProperties();
        RaftServerConfigKeys.setStorageDir(properties, List.of(directory.toFile()));
        GrpcConfigKeys.Server.setHost(properties, Ports.HOST);
        GrpcConfigKeys.Server.setPort(properties, ports.of(node, 0));
        RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, true);
        Snapshots.commands()
                .ifPresent(count -> RaftServerConfigKeys.Snapshot.setAutoTriggerThreshold(properties, count));
        // Ratis is faster without it.
        RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, false);
        RaftServerConfigKeys.Log.setAsyncFlushEnabled(properties, false);
        RaftServer.newBuilder()
                .setGroup(group(ports))
                .setProperties(properties)
                .setServerId(id(node))
                .setStateMachine(new CounterMachine())
                .setOption(RaftStorage.StartupOption.RECOVER)
                .build()
                .start();
    }

    static RaftPeerId id(int node) {
        return RaftPeerId.valueOf("n" + node);
    }

    static Message message(byte[] bytes) {
        ByteString content = UnsafeByteOperations.unsafeWrap(bytes);
        return () -> content;
    }

    private static RaftGroup group(Ports ports) {
        List<RaftPeer> peers = IntStream.range(0, Ports.NODES)
                .mapToObj(node -> RaftPeer.newBuilder()
                        .setId(id(node))
                        .setAddress(ports.address(node, 0))
                        .build())
                .toList();
        return RaftGroup.valueOf(GROUP, peers);
    }
}
