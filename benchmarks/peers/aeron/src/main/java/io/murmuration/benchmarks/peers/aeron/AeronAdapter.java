package io.murmuration.benchmarks.peers.aeron;

import io.aeron.CommonContext;
import io.aeron.archive.Archive;
import io.aeron.archive.ArchiveThreadingMode;
import io.aeron.archive.client.AeronArchive;
import io.aeron.cluster.ClusteredMediaDriver;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.murmuration.benchmarks.peers.JvmAdapter;
import io.murmuration.benchmarks.peers.PeerClient;
import io.murmuration.benchmarks.peers.Ports;
import java.io.File;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.agrona.IoUtil;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NoOpLock;

/** Runs Aeron Cluster over UDP. It has no read path, so reads go through the log. */
public final class AeronAdapter extends JvmAdapter {
    /** Without the interface, a sending socket binds to all interfaces. */
    static final String UDP = "aeron:udp?interface=" + Ports.HOST;

    static final String INGRESS = UDP + "|term-length=1m";
    static final String ANY_PORT = UDP + "|endpoint=" + Ports.HOST + ":0";
    /** The client has a media driver too, numbered after those of the nodes. */
    static final int CLIENT = Ports.NODES;

    private static final String IPC = "aeron:ipc?term-length=64k";
    /** Level 1 syncs file data. The default, 0, never syncs. */
    private static final int SYNC_LEVEL = 1;
    /** A member lists its ingress, consensus, log, catch-up and archive endpoints. */
    private static final int ENDPOINTS = 5;

    private static final int ARCHIVE_PORT = 4;
    private static final int LOG_CONTROL_PORT = 6;

    public AeronAdapter() {}

    @Override
    public String settings() {
        return "fileSyncLevel=1 (default 0) for the archive, catalog and consensus module; shared driver and"
                + " archive threads that park for up to 100 us; no snapshots; reads through the log";
    }

    @Override
    public PeerClient client(Ports ports) {
        return AeronClient.start(ports);
    }

    @Override
    public void cleanUp(Ports ports) {
        for (int driver = 0; driver <= CLIENT; driver++) {
            IoUtil.delete(new File(driverDirectory(ports, driver)), true);
        }
    }

    @Override
    protected void startNode(int node, Ports ports, Path directory) {
        String driverDirectory = driverDirectory(ports, node);
        File clusterDirectory = directory.resolve("cluster").toFile();
        Archive.Context archive = new Archive.Context()
                .aeronDirectoryName(driverDirectory)
                .archiveDir(directory.resolve("archive").toFile())
                .controlChannel(UDP + "|term-length=64k|endpoint=" + ports.address(node, ARCHIVE_PORT))
                .localControlChannel(IPC)
                .replicationChannel(ANY_PORT)
                .recordingEventsEnabled(false)
                .threadingMode(ArchiveThreadingMode.SHARED)
                .idleStrategySupplier(AeronAdapter::idleStrategy)
                .fileSyncLevel(SYNC_LEVEL)
                .catalogFileSyncLevel(SYNC_LEVEL)
                .errorHandler(Throwable::printStackTrace);
        AeronArchive.Context archiveClient = new AeronArchive.Context()
                .lock(NoOpLock.INSTANCE)
                .aeronDirectoryName(driverDirectory)
                .controlRequestChannel(IPC)
                .controlResponseChannel(IPC);
        ConsensusModule.Context consensus = new ConsensusModule.Context()
                .clusterMemberId(node)
                .clusterMembers(members(ports))
                .clusterDir(clusterDirectory)
                .ingressChannel(INGRESS)
                .consensusChannel(UDP + "|term-length=64k")
                .logChannel("aeron:udp?term-length=16m|control-mode=manual|control="
                        + ports.address(node, LOG_CONTROL_PORT))
                .replicationChannel(ANY_PORT)
                .archiveContext(archiveClient.clone())
                .idleStrategySupplier(AeronAdapter::idleStrategy)
                .fileSyncLevel(SYNC_LEVEL)
                .errorHandler(Throwable::printStackTrace);
        ClusteredServiceContainer.Context service = new ClusteredServiceContainer.Context()
                .aeronDirectoryName(driverDirectory)
                .archiveContext(archiveClient.clone())
                .clusterDir(clusterDirectory)
                .clusteredService(new CounterService())
                .idleStrategySupplier(AeronAdapter::idleStrategy)
                .errorHandler(Throwable::printStackTrace);
        ClusteredMediaDriver.launch(
                mediaDriver(ports, node).errorHandler(Throwable::printStackTrace), archive, consensus);
        ClusteredServiceContainer.launch(service);
    }

    static MediaDriver.Context mediaDriver(Ports ports, int driver) {
        return new MediaDriver.Context()
                .aeronDirectoryName(driverDirectory(ports, driver))
                .dirDeleteOnStart(true)
                .dirDeleteOnShutdown(true)
                .threadingMode(ThreadingMode.SHARED)
                .sharedIdleStrategy(idleStrategy())
                .termBufferSparseFile(true);
    }

    /** Parks for up to 100 microseconds, because the processes share few cores. */
    static IdleStrategy idleStrategy() {
        return new BackoffIdleStrategy(10, 5, 1_000, 100_000);
    }

    /** On Linux, this is in shared memory. */
    private static String driverDirectory(Ports ports, int driver) {
        return CommonContext.getAeronDirectoryName() + "-" + ports.of(driver, 0);
    }

    private static String members(Ports ports) {
        return IntStream.range(0, Ports.NODES)
                .mapToObj(node -> IntStream.range(0, ENDPOINTS)
                        .mapToObj(offset -> ports.address(node, offset))
                        .collect(Collectors.joining(",", node + ",", "")))
                .collect(Collectors.joining("|"));
    }
}
