package io.murmuration.testkit.jvm;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A child JVM that can be restarted with the same directory and arguments after it was stopped or killed. Created by
 * {@link JvmCluster#node}. Thread-safe.
 */
public final class JvmNode {
    private final JvmCluster cluster;
    private final String name;
    private final Class<?> main;
    private final List<String> arguments;
    private @Nullable String classPath;
    private List<String> launcher = List.of();
    private List<String> options = List.of();
    private @Nullable JvmProcess process;
    private int runs;

    JvmNode(JvmCluster cluster, String name, Class<?> main, List<String> arguments) {
        this.cluster = cluster;
        this.name = name;
        this.main = main;
        this.arguments = List.copyOf(arguments);
    }

    /**
     * Returns the node's name within the cluster.
     *
     * @return the name given to {@link JvmCluster#node}
     */
    public String name() {
        return name;
    }

    /**
     * Returns this node's data directory. It survives restarts, and the test kit does not create it.
     *
     * @return a path inside the cluster's temporary directory
     */
    public Path folder() {
        return cluster.folder(name);
    }

    /**
     * Sets JVM options for the next start, in addition to the cluster's.
     *
     * @param jvmOptions for example {@code -Dkey=value}
     * @return this node
     */
    public synchronized JvmNode options(String... jvmOptions) {
        options = List.of(jvmOptions);
        return this;
    }

    /**
     * Sets the class path for the next start, for example that of another release in an upgrade test.
     *
     * @param entries as for {@code java -cp}; null for the class path of this JVM
     * @return this node
     */
    public synchronized JvmNode classPath(@Nullable String entries) {
        classPath = entries;
        return this;
    }

    /**
     * Sets a wrapper command for the next start, for example a shell that sets a limit before {@code exec "$@"}. The
     * wrapper must exec the JVM, or signals will not reach it.
     *
     * @param command the wrapper, to which the JVM's command line is appended
     * @return this node
     */
    public synchronized JvmNode launchedBy(String... command) {
        launcher = List.of(command);
        return this;
    }

    /**
     * Starts the child without waiting for it to be ready.
     *
     * @return this node
     * @throws IllegalStateException if it is already running, or the cluster is closed
     */
    public synchronized JvmNode begin() {
        if (process != null && process.process().isAlive()) {
            throw new IllegalStateException(name + " cannot be started: " + process.describe());
        }
        runs++;
        // Custom options may be incompatible with the CDS archive, and the archive could distort a measurement.
        boolean shares = classPath == null
                && cluster.isSmall()
                && options.stream().noneMatch(option -> option.matches("-X(?!mx).*"));
        List<String> classes = shares
                ? SharedClasses.OF_CHILDREN.options()
                : List.of("-cp", Objects.requireNonNullElse(classPath, System.getProperty("java.class.path")));
        List<String> command = new ArrayList<>(launcher);
        command.addAll(cluster.java(name));
        command.addAll(options);
        command.addAll(classes);
        command.add(main.getName());
        command.addAll(arguments);
        process = JvmProcess.start(
                name, command, cluster.log(name + "." + runs + ".out"), cluster.log(name + "." + runs + ".err"));
        return this;
    }

    /**
     * Waits until the child reports that it is ready.
     *
     * @param within how long to wait
     * @return the note that it passed to {@link JvmChild#ready}
     * @throws IllegalStateException if the child exits or the wait times out; the message includes its output
     */
    public String awaitReady(Duration within) {
        return current().awaitReady(within);
    }

    /**
     * Starts the child and waits up to two minutes until it is ready.
     *
     * @return this node
     * @throws IllegalStateException if it does not become ready; the message includes its output
     */
    public JvmNode start() {
        begin();
        awaitReady(Duration.ofMinutes(2));
        return this;
    }

    /**
     * Sends a request to the child's {@linkplain JvmChild#serve service}. Any number of requests may be in flight.
     *
     * @param request one line
     * @return the answer; fails if the child exits first
     */
    public CompletableFuture<String> ask(String request) {
        return current().ask(request);
    }

    /** Sends SIGKILL and waits for the process to exit. Does nothing if it has already exited. */
    public void kill() {
        JvmProcess running = current();
        running.kill();
        running.awaitExit(Duration.ofSeconds(30));
    }

    /** Sends SIGSTOP, which freezes the process until {@link #resume}. It is still killed if its parent exits. */
    public void pause() {
        current().pause();
    }

    /** Sends SIGCONT to a paused process. */
    public void resume() {
        current().resume();
    }

    /** Sends SIGTERM without waiting for the process to exit. */
    public void terminate() {
        current().terminate();
    }

    /**
     * Waits for the child to exit.
     *
     * @param within how long to wait
     * @return its exit code; 143 after a SIGTERM, 137 after a SIGKILL
     * @throws IllegalStateException if it is still running after the wait; the message includes its output
     */
    public int awaitExit(Duration within) {
        return current().awaitExit(within);
    }

    /**
     * Returns whether the child is running.
     *
     * @return true if the process is alive, even if it is paused
     */
    public synchronized boolean isRunning() {
        return process != null && process.process().isAlive();
    }

    /**
     * Returns the process handle, for example to get the process id or CPU time.
     *
     * @return the handle of the latest run
     */
    public ProcessHandle handle() {
        return current().process().toHandle();
    }

    /**
     * Returns the output of the latest run.
     *
     * @return the tail of its standard output and standard error; empty if it was never started
     */
    public synchronized String output() {
        return process == null ? "" : process.output();
    }

    /**
     * Returns the standard output of the latest run.
     *
     * @return its tail; empty if the child was never started
     */
    public synchronized String printed() {
        return process == null ? "" : process.printed();
    }

    /**
     * Returns the standard error of the latest run.
     *
     * @return its tail; empty if the child was never started
     */
    public synchronized String error() {
        return process == null ? "" : process.error();
    }

    synchronized void end() {
        if (process != null) {
            process.kill();
        }
    }

    private synchronized JvmProcess current() {
        if (process == null) {
            throw new IllegalStateException(name + " was never started.");
        }
        return process;
    }
}
