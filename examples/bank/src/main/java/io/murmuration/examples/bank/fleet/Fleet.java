package io.murmuration.examples.bank.fleet;

import io.murmuration.examples.bank.ledger.ShardLedger;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs bank nodes as processes on this machine, in one data directory. They end when this process does, gracefully if
 * possible. Thread-safe.
 */
public final class Fleet implements AutoCloseable {
    private static final Duration END_WITHIN = Duration.ofSeconds(10);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    private static final int SHOWN_LINES = 15;
    private static final String REQUEST = ".start";

    private final Path dir;
    private final List<NodeSpec> specs;
    private final JavaCommand java;
    private final Consumer<String> onExit;
    private final FileChannel lockFile;
    private final Watchdog watchdog;
    private final Map<String, Process> processes = new LinkedHashMap<>();
    private @Nullable Cuts cuts;
    private int shards;
    private Map<String, String> environment = Map.of();
    private int pagePort;
    private List<String> pageArguments = List.of();
    private boolean closed;

    private Fleet(
            Path dir,
            List<NodeSpec> specs,
            JavaCommand java,
            Consumer<String> onExit,
            FileChannel lockFile,
            Watchdog watchdog) {
        this.dir = dir;
        this.specs = List.copyOf(specs);
        this.java = java;
        this.onExit = onExit;
        this.lockFile = lockFile;
        this.watchdog = watchdog;
    }

    /**
     * Locks a data directory and checks the ports, without starting any node.
     *
     * @param dir the data directory; created if it does not exist
     * @param specs the nodes
     * @param java how a node's JVM is started
     * @param onExit receives a message when a node exits before the fleet is closed
     * @return the fleet, which must be closed
     * @throws FleetException if a port is taken, or the directory cannot be used or is in use
     */
    public static Fleet open(Path dir, List<NodeSpec> specs, JavaCommand java, Consumer<String> onExit) {
        FileChannel lockFile = lock(dir);
        try {
            Ports.requireFree(specs);
            return new Fleet(dir, specs, java, onExit, lockFile, Watchdog.start());
        } catch (RuntimeException e) {
            release(lockFile);
            throw e;
        }
    }

    private static FileChannel lock(Path dir) {
        FileChannel channel;
        try {
            Files.createDirectories(dir);
            channel = FileChannel.open(dir.resolve("bank.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        } catch (IOException e) {
            throw new FleetException(
                    "The directory " + dir + " cannot be used (" + e + "); choose another with" + " --dir.");
        }
        try {
            FileLock lock = channel.tryLock();
            if (lock != null) {
                return channel;
            }
        } catch (IOException | OverlappingFileLockException e) {
            // Treated as locked by another bank.
        }
        release(channel);
        throw new FleetException(
                "A bank is already running in " + dir + "; stop it, or choose another directory with" + " --dir.");
    }

    private static void release(FileChannel lockFile) {
        try {
            lockFile.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * The nodes, running or not.
     *
     * @return as given to {@link #open}
     */
    public List<NodeSpec> nodes() {
        return specs;
    }

    /**
     * Finds a node by its name.
     *
     * @param id the name
     * @return the node's ports
     */
    public NodeSpec node(String id) {
        return specs.stream()
                .filter(spec -> spec.id().equals(id))
                .findFirst()
                .orElseThrow(() -> new FleetException("There is no node " + id + "."));
    }

    /**
     * The URLs of all nodes.
     *
     * @return in the order of the nodes
     */
    public List<URI> urls() {
        return specs.stream().map(NodeSpec::url).toList();
    }

    /**
     * The data directory.
     *
     * @return as given to {@link #open}
     */
    public Path dir() {
        return dir;
    }

    /**
     * Prepares the nodes for the launcher's page: they send browsers there, and they can be cut off. Their traffic then
     * passes through this process. Call it before any node starts.
     *
     * @param page the page's address
     * @param origins the origins that may write to a node, besides its own
     */
    public synchronized void attachPage(URI page, List<String> origins) {
        cuts = Cuts.create(dir, specs);
        pagePort = page.getPort();
        pageArguments = Stream.concat(
                        Stream.of("--page=" + page), origins.stream().map(origin -> "--origin=" + origin))
                .toList();
    }

    /**
     * Makes the bank sharded. Its initial members are the first three nodes, and the others join, so a later fleet in
     * the same directory may have more nodes. Call it before any node starts.
     *
     * @param count the number of shards, or 0 for an unsharded bank
     */
    public synchronized void shard(int count) {
        shards = count;
    }

    /** {@return the number of shards, or 0 if the bank is not sharded} */
    public synchronized int shards() {
        return shards;
    }

    /**
     * Sets environment variables for the nodes that start from now on.
     *
     * @param variables the variables, in addition to those of this process
     */
    public synchronized void setEnvironment(Map<String, String> variables) {
        environment = Map.copyOf(variables);
    }

    /** Starts all nodes. */
    public void startAll() {
        specs.forEach(spec -> start(spec.id()));
    }

    /**
     * Starts a node, unless it is running.
     *
     * @param id its name
     */
    public synchronized void start(String id) {
        NodeSpec spec = node(id);
        Process running = processes.get(id);
        if (closed || (running != null && running.isAlive())) {
            return;
        }
        List<String> command = new ArrayList<>(List.of("/bin/sh", "-c", "trap '' INT; exec \"$@\"", "bank-node"));
        command.addAll(java.with(cuts == null ? List.of() : cuts.jvmOptions(id), arguments(spec)));
        try {
            // Ctrl-C reaches every process of a terminal. The nodes ignore it, and the launcher stops them gracefully.
            ProcessBuilder builder = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log(id).toFile()));
            builder.environment().putAll(environment);
            Process process = builder.start();
            watchdog.watch(process.pid());
            processes.put(id, process);
            Future<?> _ = process.onExit().thenAccept(gone -> ended(id, gone));
            writeRunFile();
        } catch (IOException e) {
            throw new FleetException("The node " + id + " cannot be started: " + e.getMessage() + ".");
        }
    }

    private List<String> arguments(NodeSpec spec) {
        List<String> arguments = new ArrayList<>(List.of("node", "--id", spec.id(), "--dir", dir.toString()));
        arguments.addAll(List.of("--host", spec.host(), "--http-port", Integer.toString(spec.httpPort())));
        arguments.addAll(List.of("--management-port", Integer.toString(spec.managementPort())));
        arguments.add("--until-stdin-ends");
        arguments.addAll(pageArguments);
        List<NodeSpec> members = shards == 0 ? specs : specs.subList(0, ShardLedger.REPLICAS);
        if (shards > 0) {
            arguments.add("--shards=" + shards);
        }
        if (!members.contains(spec)) {
            arguments.add("--join=" + spec.address());
        }
        for (NodeSpec member : members) {
            arguments.addAll(List.of("--member", member.id() + "=" + member.address()));
        }
        return arguments;
    }

    private void ended(String id, Process process) {
        watchdog.forget(process.pid());
        if (!isClosed()) {
            onExit.accept(id + " exited (exit code " + process.exitValue() + "); its log is " + log(id) + ".");
        }
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    private void writeRunFile() throws IOException {
        List<RunFile.Running> running = new ArrayList<>();
        for (NodeSpec spec : specs) {
            Process process = processes.get(spec.id());
            running.add(new RunFile.Running(spec, process == null ? null : ProcessRef.of(process.toHandle())));
        }
        new RunFile(ProcessRef.of(ProcessHandle.current()), running, pagePort).write(dir);
    }

    /**
     * Returns the file that receives a node's output.
     *
     * @param id its name
     * @return a file in the data directory
     */
    public Path log(String id) {
        return dir.resolve(id + ".log");
    }

    /**
     * Waits until a node responds to HTTP.
     *
     * @param id its name
     * @param timeout how long to wait
     * @throws FleetException with the end of its log, if it exits or does not respond in time
     */
    public void awaitReady(String id, Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        URI described = node(id).url().resolve("/openapi.yaml");
        while (!answers(described)) {
            Process process = process(id);
            if (process == null || !process.isAlive()) {
                throw new FleetException(
                        "The node " + id + " exited during startup. The end of " + log(id) + ":\n" + endOfLog(id));
            }
            if (System.nanoTime() > deadline) {
                throw new FleetException("The node " + id + " is not ready after " + timeout.toSeconds()
                        + " s. The end of " + log(id) + ":\n" + endOfLog(id));
            }
            sleep(POLL_INTERVAL);
        }
    }

    private synchronized @Nullable Process process(String id) {
        return processes.get(id);
    }

    private static boolean answers(URI url) {
        try {
            HttpURLConnection connection = (HttpURLConnection) url.toURL().openConnection();
            connection.setConnectTimeout(1000);
            connection.setReadTimeout(1000);
            try {
                return connection.getResponseCode() == 200;
            } finally {
                connection.disconnect();
            }
        } catch (IOException notYet) {
            return false;
        }
    }

    private String endOfLog(String id) {
        try {
            List<String> lines =
                    Files.readString(log(id), StandardCharsets.UTF_8).lines().toList();
            return String.join("\n", lines.subList(Math.max(0, lines.size() - SHOWN_LINES), lines.size()));
        } catch (IOException e) {
            return "(" + e.getMessage() + ")";
        }
    }

    private static void sleep(Duration time) {
        try {
            Thread.sleep(time.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new FleetException("Interrupted while waiting for a node.");
        }
    }

    /**
     * A node's process.
     *
     * @param id its name
     * @return the process, running or not
     * @throws FleetException if it was never started
     */
    public ProcessRef reference(String id) {
        Process process = process(id);
        if (process == null) {
            throw new FleetException("The node " + id + " was never started.");
        }
        return ProcessRef.of(process.toHandle());
    }

    /**
     * Kills a node (SIGKILL) and waits until it is gone.
     *
     * @param id its name
     */
    public void kill(String id) {
        Process process = process(id);
        if (process != null) {
            process.destroyForcibly().onExit().join();
        }
    }

    /**
     * Deletes the data of a stopped node, to simulate a lost disk.
     *
     * @param id its name
     * @throws FleetException if it is running, or its data cannot be deleted
     */
    public void wipe(String id) {
        Process process = process(id);
        if (process != null && process.isAlive()) {
            throw new FleetException("The node " + id + " is running; kill it before deleting its data.");
        }
        try (Stream<Path> files = Files.walk(dir.resolve(node(id).id()))) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException | UncheckedIOException e) {
            throw new FleetException("The data of " + id + " cannot be deleted (" + e + ").");
        }
    }

    /** Shuts all nodes down gracefully, including paused ones, and kills any that are left after ten seconds. */
    @Override
    public void close() {
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
        }
        List<Process> alive =
                processes.values().stream().filter(Process::isAlive).toList();
        alive.forEach(process -> ProcessRef.of(process.toHandle()).terminate());
        long deadline = System.nanoTime() + END_WITHIN.toNanos();
        for (Process process : alive) {
            while (process.isAlive() && System.nanoTime() < deadline) {
                sleep(POLL_INTERVAL);
            }
            if (process.isAlive()) {
                process.destroyForcibly().onExit().join();
            }
        }
        watchdog.close();
        try {
            if (cuts != null) {
                Cuts.delete(dir);
            }
        } finally {
            release(lockFile);
        }
    }

    /**
     * Asks the launcher of a data directory, which is another process, to restart a node.
     *
     * @param dir the data directory
     * @param id the node
     */
    public static void requestStart(Path dir, String id) {
        try {
            Files.writeString(dir.resolve(id + REQUEST), "");
        } catch (IOException e) {
            throw new FleetException("The restart request cannot be written to " + dir + ": " + e.getMessage() + ".");
        }
    }

    /** Starts the nodes that {@link #requestStart} asked for since the last call. */
    public void serveRequests() {
        for (NodeSpec spec : specs) {
            try {
                if (Files.deleteIfExists(dir.resolve(spec.id() + REQUEST))) {
                    start(spec.id());
                }
            } catch (IOException e) {
                throw new FleetException("A request in " + dir + " cannot be read: " + e.getMessage() + ".");
            }
        }
    }

    /** Kills all nodes at once (SIGKILL), as a power cut would; the fleet can start them again. */
    public void killAll() {
        List<Process> alive = specs.stream()
                .map(spec -> process(spec.id()))
                .filter(process -> process != null && process.isAlive())
                .toList();
        alive.forEach(Process::destroyForcibly);
        alive.forEach(process -> process.onExit().join());
    }
}
