package io.murmuration.benchmarks.soak;

import static io.murmuration.benchmarks.measure.Checks.check;

import io.murmuration.benchmarks.CounterCluster.Setup;
import io.murmuration.benchmarks.measure.JvmOption;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.bootstrap.NodeConfig;
import io.murmuration.sharding.ShardedService;
import io.murmuration.testkit.jvm.FreePorts;
import io.murmuration.testkit.jvm.JvmCluster;
import io.murmuration.testkit.jvm.JvmNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Three {@link SoakNode} processes, and a client of their service in this process. One thread controls it. */
final class SoakCluster implements AutoCloseable {
    private static final List<String> MEMBERS = List.of("n1", "n2", "n3");
    private static final String CLIENT = "client";
    private static final long POLL_MILLIS = 250;

    static final List<String> JVM =
            List.of("-Xms256m", "-Xmx256m", "-XX:MetaspaceSize=128m", "-XX:+ExitOnOutOfMemoryError");

    /** Linux shares the processors equally among sessions, instead of among their threads. */
    private static final List<String> OWN_SESSION =
            Files.isExecutable(Path.of("/usr/bin/setsid")) ? List.of("/usr/bin/setsid") : List.of();

    private final JvmCluster jvms;
    private final Build build;
    private final Setup setup;
    private final int shards;
    private final Duration keyTime;
    private final Duration stepTimeout;
    private final List<JvmNode> nodes = new ArrayList<>();
    private final List<String> urls = new ArrayList<>();
    private final String addresses = Stream.concat(MEMBERS.stream(), Stream.of(CLIENT))
            .map(name -> name + "=127.0.0.1:" + FreePorts.take(1).get(0))
            .collect(Collectors.joining(","));
    private @Nullable MurmurationNode client;
    private volatile @Nullable String clientFailure;

    /** The libraries that the nodes run, and the JVM options that belong to them. */
    record Build(String classPath, List<String> options) {
        /** With the class archive that {@code benchmarks/run} has prepared, as in a deployment. */
        static Build own() {
            return new Build(
                    System.getProperty("java.class.path"),
                    Stream.ofNullable(System.getProperty("benchmarks.archive")).toList());
        }

        JvmNode begin(JvmNode node, List<String> jvm) {
            return node.classPath(classPath)
                    .options(JvmOption.withDefaults(options, jvm).toArray(String[]::new))
                    .begin();
        }
    }

    SoakCluster(Setup setup, Build build, int shards, Duration keyTime, Duration stepTimeout) {
        this.jvms = JvmCluster.createIn(setup.folder()).options();
        this.setup = setup;
        this.build = build;
        this.shards = shards;
        this.keyTime = keyTime;
        this.stepTimeout = stepTimeout;
    }

    /** Starts the nodes, and returns the client once all replicas have caught up. */
    ShardedService start() throws Exception {
        // Only this user can read the directory, unlike a command line.
        String token = UUID.randomUUID().toString();
        Files.writeString(jvms.folder("token"), token);
        Path tokens = Files.writeString(jvms.folder("tokens"), "soak admin " + token + "\n");
        for (String name : MEMBERS) {
            int port = FreePorts.take(1).get(0);
            urls.add("http://127.0.0.1:" + port);
            String[] arguments = arguments(
                    name,
                    "--data-dir",
                    jvms.folder(name).toString(),
                    "--tokens-file",
                    tokens.toString(),
                    "-Dpekko.management.http.port=" + port,
                    "-Dmurmuration.entities.storage=disk",
                    "-D" + SoakNode.KEY_TIME + "=" + keyTime.toSeconds() + "s",
                    "-D" + SoakNode.SHARDS + "=" + shards);
            Path library = Files.createDirectory(jvms.folder(name + "-library"));
            List<String> launcher = new ArrayList<>(OWN_SESSION);
            launcher.addAll(List.of("env", "MALLOC_ARENA_MAX=2", "ROCKSDB_SHAREDLIB_DIR=" + library));
            nodes.add(jvms.node(name, SoakNode.class, arguments).launchedBy(launcher.toArray(String[]::new)));
        }
        nodes.forEach(node -> begin(node, "when-empty"));
        client = MurmurationNode.start(
                NodeConfig.load(arguments(
                        CLIENT, "-Dmurmuration.bootstrap.storage=off", "-Dmurmuration.bootstrap.management=off")),
                why -> clientFailure = why);
        ShardedService service = client.client(SoakMachine.service(shards, keyTime));
        await("the creation of the shards", service.ready());
        for (JvmNode node : nodes) {
            awaitCaughtUp(node);
        }
        return service;
    }

    private String[] arguments(String name, String... own) {
        List<String> all = new ArrayList<>(
                List.of("--node", name, "--members", String.join(",", MEMBERS), "--addresses", addresses));
        all.addAll(List.of(own));
        setup.settings().forEach((key, value) -> all.add("-D" + key + "=" + value));
        return all.toArray(String[]::new);
    }

    private void begin(JvmNode node, String bootstrapMode) {
        List<String> jvm = new ArrayList<>(List.of("-Dmurmuration.bootstrap-mode=" + bootstrapMode));
        jvm.addAll(setup.jvm());
        build.begin(node, jvm);
    }

    List<JvmNode> nodes() {
        return List.copyOf(nodes);
    }

    /** Starts a killed node, and waits until its process answers. */
    void restart(JvmNode node) throws Exception {
        begin(node, "never");
        node.awaitReady(stepTimeout);
    }

    static void wipe(JvmNode node) throws IOException {
        try (Stream<Path> files = Files.walk(node.folder())) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    void awaitCaughtUp(JvmNode node) throws Exception {
        node.awaitReady(stepTimeout);
        awaitAnswer(node, "caught-up", shards);
    }

    /** Repeats a request until it has the expected answer. */
    void awaitAnswer(JvmNode node, String request, long expected) throws Exception {
        awaitAnswer(node, request, expected, () -> {});
    }

    void awaitAnswer(JvmNode node, String request, long expected, Runnable beforeEach) throws Exception {
        AtomicReference<String> last = new AtomicReference<>();
        until(() -> node.name() + " to answer \"" + request + "\" with " + expected + " instead of " + last, () -> {
            beforeEach.run();
            last.set(ask(node, request));
            return String.valueOf(expected).equals(last.get());
        });
    }

    long number(JvmNode node, String request) {
        String answer = ask(node, request);
        check(!answer.startsWith("!"), node.name() + " failed at \"" + request + "\": " + answer);
        return Long.parseLong(answer);
    }

    /** Like {@link #number}, for a node that may be unable to answer yet. */
    Optional<Long> numberIfKnown(JvmNode node, String request) {
        return Optional.of(ask(node, request))
                .filter(answer -> !answer.startsWith("!"))
                .map(Long::valueOf);
    }

    private String ask(JvmNode node, String request) {
        return await(node.name() + " to answer \"" + request + "\"", node.ask(request));
    }

    /** Returns the size of the backup. */
    long backUp() throws Exception {
        Path backup = jvms.folder("backup");
        tool(
                "backup",
                "--service",
                SoakMachine.SERVICE,
                "--out",
                backup.toString(),
                "--url",
                String.join(",", urls),
                "--token-file",
                jvms.folder("token").toString(),
                "--timeout",
                stepTimeout.toSeconds() + "s");
        return SoakMonitor.diskBytes(backup);
    }

    void checkBackup() throws Exception {
        tool("check-backup", jvms.folder("backup").toString());
    }

    private void tool(String... arguments) throws Exception {
        String command = "murmuration " + arguments[0];
        JvmNode tool = jvms.node("tool-" + arguments[0], SoakNode.Tool.class, arguments)
                .options("-Xmx128m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1")
                .begin();
        until(() -> command, () -> !tool.isRunning());
        int code = tool.awaitExit(Duration.ZERO);
        check(code == 0, command + " exited with " + code + ". See its log.");
    }

    <T> T await(String what, CompletionStage<T> stage) {
        try {
            return stage.toCompletableFuture()
                    .copy()
                    .orTimeout(stepTimeout.toSeconds(), TimeUnit.SECONDS)
                    .join();
        } catch (CompletionException e) {
            requireRunning();
            throw new IllegalStateException("Waiting for " + what + " ended with " + e.getCause(), e);
        }
    }

    void until(Supplier<String> what, BooleanSupplier done) throws InterruptedException {
        long start = System.nanoTime();
        while (!done.getAsBoolean()) {
            check(
                    System.nanoTime() - start < stepTimeout.toNanos(),
                    "Waited " + stepTimeout.toSeconds() + " s for " + what.get() + ".");
            pause();
        }
    }

    /** Lets a moment pass, and fails if a node has exited. */
    void pause() throws InterruptedException {
        TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        requireRunning();
    }

    void requireRunning() {
        check(clientFailure == null, "The client has failed: " + clientFailure);
        for (JvmNode node : nodes) {
            if (!node.isRunning()) {
                throw new IllegalStateException(node.name() + " has exited with " + node.awaitExit(Duration.ZERO) + ". "
                        + node.printed()
                                .lines()
                                .filter(line -> line.contains("OutOfMemoryError"))
                                .findFirst()
                                .orElse("See its log."));
            }
        }
    }

    /** Sends the processes' output to a new subdirectory, which outlasts their data. Call it before the start. */
    Path logInto(Path directory) throws IOException {
        Path logs = Files.createTempDirectory(directory, "logs-").toAbsolutePath();
        Files.delete(jvms.folder("log"));
        Files.createSymbolicLink(jvms.folder("log"), logs);
        return logs;
    }

    @Override
    public void close() {
        try (jvms) {
            if (client != null) {
                client.close();
            }
        }
    }
}
