package io.murmuration.testkit.jvm;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs child JVMs with this JVM's class path, each with its own directory inside one temporary directory. No child
 * outlives this JVM: {@link #close} and a shutdown hook kill them, and a child whose parent was killed exits by itself
 * ({@link JvmChild}). Thread-safe.
 *
 * <pre>{@code
 * try (JvmCluster cluster = JvmCluster.create()) {
 *     cluster.run(() -> {
 *         JvmNode n1 = cluster.node("n1", Main.class, "--port", "10001").start();
 *         n1.kill();
 *     });
 * }
 * }</pre>
 */
public final class JvmCluster implements AutoCloseable {
    /** A small heap and a fast start: tests start many JVMs, and none runs long enough to benefit from C2. */
    private static final List<String> SMALL = List.of(
            "-Xmx256m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            // The default costs two or three full collections while the classes are loaded.
            "-XX:MetaspaceSize=128m",
            "-XX:-UsePerfData",
            "-Djava.net.preferIPv4Stack=true");

    private final Path folder;
    private final Thread hook = new Thread(this::endWithThisProcess, "end-children");
    private final Map<String, JvmNode> nodes = new LinkedHashMap<>();
    private List<String> options = SMALL;
    private @Nullable JvmNetwork network;
    private boolean started;
    private boolean kept;
    private boolean closed;

    private JvmCluster(Path folder) {
        this.folder = folder;
    }

    /** The body of a test that uses the cluster. */
    @FunctionalInterface
    public interface Body {
        /**
         * Runs the test.
         *
         * @throws Exception if the test fails
         */
        void run() throws Exception;
    }

    /**
     * Creates an empty cluster in a new temporary directory. After the first few children, and rarely later, this takes
     * several seconds to build a CDS archive that makes later children start faster.
     *
     * @return the cluster, which the caller must close
     */
    public static JvmCluster create() {
        return createIn(Path.of(System.getProperty("java.io.tmpdir")));
    }

    /**
     * Creates an empty cluster in a new subdirectory of the given directory, for example to use a specific disk.
     *
     * @param parent the directory, which is created if it does not exist
     * @return the cluster, which the caller must close
     */
    public static JvmCluster createIn(Path parent) {
        try {
            Files.createDirectories(parent);
            JvmCluster cluster = new JvmCluster(Files.createTempDirectory(parent, "murmuration-jvms-"));
            Files.createDirectory(cluster.folder.resolve("log"));
            Runtime.getRuntime().addShutdownHook(cluster.hook);
            SharedClasses.OF_CHILDREN.make();
            return cluster;
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot create a directory in " + parent + ".", e);
        }
    }

    /**
     * Sets the options of the JVMs that are started from now on. The defaults are a 256 MiB heap, the serial collector,
     * the C1 compiler only, and the CDS archive.
     *
     * @param jvmOptions all options except the class path
     * @return this cluster
     */
    public synchronized JvmCluster options(String... jvmOptions) {
        options = List.of(jvmOptions);
        return this;
    }

    /**
     * Adds a node without starting it.
     *
     * @param name the name of the node and of its directory
     * @param main the main class
     * @param arguments the arguments of the main method
     * @return the node
     * @throws IllegalArgumentException if the name is taken
     */
    public synchronized JvmNode node(String name, Class<?> main, String... arguments) {
        JvmNode node = new JvmNode(this, name, main, List.of(arguments));
        if (name.equals("log") || nodes.putIfAbsent(name, node) != null) {
            throw new IllegalArgumentException("The cluster already has a node \"" + name + "\"; choose another name.");
        }
        if (network != null) {
            network.add(name);
        }
        return node;
    }

    /**
     * Returns the network between the nodes, to partition or delay it. The first call must precede the first start of a
     * node. The nodes of a cluster that never calls this connect to each other directly.
     *
     * @return the same network on each call
     * @throws IllegalStateException if the first call comes after a node was started, or the cluster is closed
     */
    public synchronized JvmNetwork network() {
        if (network == null) {
            if (started || closed) {
                throw new IllegalStateException((closed ? "The cluster is closed" : "A node has already been started")
                        + ", so the network cannot be set up. Call network() before the first node starts.");
            }
            // Among the logs, because any other name may be a node's.
            network = JvmNetwork.in(log("network"));
            nodes.keySet().forEach(network::add);
        }
        return network;
    }

    /**
     * Returns the nodes in the order in which they were added.
     *
     * @return a copy
     */
    public synchronized List<JvmNode> nodes() {
        return new ArrayList<>(nodes.values());
    }

    /**
     * Starts all nodes concurrently and waits until they are ready.
     *
     * @param within how long to wait for each node
     * @throws IllegalStateException if a node does not become ready; the message includes its output
     */
    public void startAll(Duration within) {
        nodes().forEach(JvmNode::begin);
        nodes().forEach(node -> node.awaitReady(within));
    }

    /**
     * Runs a test. If it fails, the children's output is attached to the failure and the directory is kept.
     *
     * @param body the test
     * @throws Exception what the body threw, with the output as a suppressed exception
     */
    public void run(Body body) throws Exception {
        try {
            body.run();
        } catch (Exception | Error failure) {
            StringBuilder output = new StringBuilder(keep() ? "Kept in " + folder + "." : "");
            nodes().forEach(node -> output.append(node.output()));
            failure.addSuppressed(new IllegalStateException(output.toString()));
            throw failure;
        }
    }

    /**
     * Resolves a directory for a node or for the test itself.
     *
     * @param name a name inside the cluster's directory
     * @return the path, which this method does not create
     */
    public Path folder(String name) {
        return folder.resolve(name);
    }

    /**
     * Kills all children and deletes the temporary directory, unless {@link #run} saw a failure. No node can be started
     * afterwards.
     */
    @Override
    public void close() {
        endAll();
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException shuttingDown) {
            return;
        }
        synchronized (this) {
            if (!kept) {
                deleteFolder();
            }
        }
    }

    /** Called under the starting node's lock, so that {@link #endAll} waits for the start and finds the process. */
    synchronized List<String> java(String node) {
        if (closed) {
            throw new IllegalStateException("The cluster is closed and cannot start a child; create another cluster.");
        }
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        // Without these, each child warns about RocksDB's native library and Pekko's use of sun.misc.Unsafe.
        command.addAll(List.of("--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow"));
        command.addAll(options);
        if (network != null) {
            command.addAll(network.jvmOptions(node));
        }
        started = true;
        return command;
    }

    /** Whether the children use the default options. */
    @SuppressWarnings("ReferenceEquality") // an equal list from the caller is not the default
    synchronized boolean isSmall() {
        return options == SMALL;
    }

    Path log(String name) {
        return folder.resolve("log").resolve(name);
    }

    /**
     * Keeps the directory, unless the cluster is closed: a failure caused by killing the children needs no diagnosis.
     */
    private synchronized boolean keep() {
        kept |= !closed;
        return kept;
    }

    /** The shutdown hook. Long benchmarks are ended with Ctrl-C and could otherwise leave gigabytes behind. */
    private void endWithThisProcess() {
        endAll();
        synchronized (this) {
            if (!kept) {
                deleteFolder();
            }
        }
    }

    private void endAll() {
        synchronized (this) {
            closed = true;
        }
        List<JvmNode> all = nodes();
        all.forEach(JvmNode::end);
        for (JvmNode node : all) {
            if (node.isRunning()) {
                node.awaitExit(Duration.ofSeconds(30));
            }
        }
        synchronized (this) {
            if (network != null) {
                network.close();
            }
        }
    }

    void deleteFolder() {
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        } catch (IOException | UncheckedIOException e) {
            System.err.println("The temporary directory " + folder + " could not be deleted: " + e);
        }
    }
}
