package io.murmuration.benchmarks.peers.jraft;

import com.alipay.remoting.rpc.RpcServer;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.ReadOnlyOption;
import com.alipay.sofa.jraft.rpc.RaftRpcServerFactory;
import com.alipay.sofa.jraft.rpc.impl.BoltRpcServer;
import io.murmuration.benchmarks.peers.JvmAdapter;
import io.murmuration.benchmarks.peers.PeerClient;
import io.murmuration.benchmarks.peers.Ports;
import io.murmuration.benchmarks.peers.Snapshots;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/** Runs SOFAJRaft over Bolt, with its RocksDB log. */
public final class JraftAdapter extends JvmAdapter {
    static final String GROUP = "counters";

    public JraftAdapter() {}

    @Override
    public String settings() {
        return "Bolt RPC with raw bytes; RocksDB log with sync and syncMeta; ReadOnlySafe reads;"
                + " a snapshot every 30 s without --rate; default batching, pipelining and election timeout";
    }

    @Override
    public PeerClient client(Ports ports) {
        return new JraftClient(peers(ports));
    }

    @Override
    protected void startNode(int node, Ports ports, Path directory) {
        RawSerializer.register();
        CounterMachine machine = new CounterMachine();
        NodeOptions options = new NodeOptions();
        options.setInitialConf(new Configuration(peers(ports)));
        options.setFsm(machine);
        options.setLogUri(directory.resolve("log").toString());
        options.setRaftMetaUri(directory.resolve("meta").toString());
        options.setSnapshotUri(directory.resolve("snapshot").toString());
        // As in JRaft's counter example.
        options.setSnapshotIntervalSecs(Snapshots.commands().isPresent() ? Snapshots.SECONDS : 30);
        options.getRaftOptions().setSync(true);
        options.getRaftOptions().setSyncMeta(true);
        options.getRaftOptions().setReadOnlyOptions(ReadOnlyOption.ReadOnlySafe);
        // RaftRpcServerFactory creates the same server, but binds it to all interfaces.
        BoltRpcServer server = new BoltRpcServer(new RpcServer(Ports.HOST, ports.of(node, 0), true));
        RaftRpcServerFactory.addRaftRequestProcessors(server);
        server.registerProcessor(machine);
        machine.serveOn(new RaftGroupService(GROUP, peers(ports).get(node), options, server).start());
    }

    private static List<PeerId> peers(Ports ports) {
        return IntStream.range(0, Ports.NODES)
                .mapToObj(node -> new PeerId(Ports.HOST, ports.of(node, 0)))
                .toList();
    }
}
