package io.murmuration.benchmarks.peers.jgroups;

import io.murmuration.benchmarks.compare.PeerFront;
import io.murmuration.benchmarks.peers.CounterStore;
import io.murmuration.benchmarks.peers.JvmAdapter;
import io.murmuration.benchmarks.peers.PeerClient;
import io.murmuration.benchmarks.peers.Ports;
import io.murmuration.benchmarks.peers.Snapshots;
import io.murmuration.benchmarks.peers.TcpClient;
import java.io.ByteArrayInputStream;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Locale;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jgroups.JChannel;
import org.jgroups.raft.RaftHandle;
import org.jgroups.raft.StateMachine;
import org.jspecify.annotations.Nullable;

/** Runs jgroups-raft. Its own remote client opens a connection per request, so the nodes use {@link PeerFront}. */
public final class JgroupsAdapter extends JvmAdapter {
    public JgroupsAdapter() {}

    @Override
    public String settings() {
        return "TCP stack with the timings of tcp.xml; FileBasedLog with log_use_fsync=true (default false);"
                + " max_log_size 64 MB without --rate; the benchmark's TCP front end; reads with RaftHandle.getAsync";
    }

    @Override
    public OptionalInt peerPort() {
        return OptionalInt.of(0);
    }

    @Override
    public PeerClient client(Ports ports) {
        return new TcpClient(ports);
    }

    @Override
    protected void startNode(int node, Ports ports, Path directory) throws Exception {
        String name = Character.toString('A' + node);
        String stack = stack(name, node, ports, directory);
        JChannel channel = new JChannel(new ByteArrayInputStream(stack.getBytes(StandardCharsets.UTF_8))).name(name);
        RaftHandle raft = new RaftHandle(channel, new CounterMachine());
        channel.connect("counters");
        PeerFront.serve(ports.of(node, TcpClient.PORT), data -> handle(raft, node, data));
    }

    private static String stack(String name, int node, Ports ports, Path directory) {
        String hosts = IntStream.range(0, Ports.NODES)
                .mapToObj(each -> Ports.HOST + "[" + ports.advertised(each, 0) + "]")
                .collect(Collectors.joining(","));
        return String.format(
                Locale.ROOT,
                """
                <config xmlns="urn:org:jgroups">
                  <TCP bind_addr="127.0.0.1" bind_port="%d" external_addr="127.0.0.1" external_port="%d"
                       port_range="0" diag.enabled="false"
                       thread_pool.min_threads="0" thread_pool.max_threads="200" thread_pool.keep_alive_time="30000"/>
                  <TCPPING async_discovery="true" initial_hosts="%s" port_range="0"/>
                  <MERGE3 min_interval="10s" max_interval="30s"/>
                  <FD_SOCK2 bind_addr="127.0.0.1" offset="5" port_range="4"/>
                  <FD_ALL3 timeout="40s" interval="5s"/>
                  <VERIFY_SUSPECT2 timeout="1.5s"/>
                  <pbcast.NAKACK2 use_mcast_xmit="false"/>
                  <UNICAST3/>
                  <pbcast.STABLE desired_avg_gossip="50s" max_bytes="4M"/>
                  <raft.NO_DUPES/>
                  <pbcast.GMS print_local_addr="false" join_timeout="2s"/>
                  <UFC max_credits="10M" min_threshold="0.4"/>
                  <MFC max_credits="10M" min_threshold="0.4"/>
                  <FRAG4 frag_size="60K"/>
                  <raft.ELECTION/>
                  <raft.RAFT members="A,B,C" raft_id="%s" log_class="org.jgroups.protocols.raft.FileBasedLog"
                             log_dir="%s" log_prefix="raft" log_use_fsync="true" max_log_size="%d"/>
                  <raft.REDIRECT/>
                </config>
                """,
                ports.of(node, 0),
                ports.advertised(node, 0),
                hosts,
                name,
                directory,
                Snapshots.commands().orElse(1_000_000) * 64);
    }

    private static CompletionStage<Long> handle(RaftHandle raft, int node, byte[] data) {
        if (data.length == 1) {
            return CompletableFuture.completedFuture(raft.isLeader() ? node : -1L);
        }
        if (data.length == TcpClient.TERM_BYTES) {
            return CompletableFuture.completedFuture(raft.currentTerm());
        }

        if (!raft.isLeader()) {
            return CompletableFuture.failedFuture(new IllegalStateException("This node is not the leader."));
        }
        try {
            CompletableFuture<byte[]> reply = data.length == Long.BYTES
                    ? raft.getAsync(data, 0, data.length, null)
                    : raft.setAsync(data, 0, data.length, null);
            return reply.thenApply(CounterStore::decode);
        } catch (Exception e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static final class CounterMachine implements StateMachine {
        private final CounterStore store = new CounterStore();

        @Override
        public byte @Nullable [] apply(byte[] data, int offset, int length, boolean replyNeeded) {
            ByteBuffer request = ByteBuffer.wrap(data, offset, length);
            long value = length == Long.BYTES ? store.get(request.getLong()) : store.apply(request);
            return replyNeeded ? CounterStore.encode(value) : null;
        }

        @Override
        public void readContentFrom(DataInput in) throws IOException {
            store.load(in);
        }

        @Override
        public void writeContentTo(DataOutput out) throws IOException {
            store.save(out);
        }
    }
}
