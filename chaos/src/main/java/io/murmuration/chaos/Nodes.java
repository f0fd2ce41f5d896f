package io.murmuration.chaos;

import io.murmuration.testkit.jvm.FreePorts;
import io.murmuration.testkit.jvm.JvmCluster;
import io.murmuration.testkit.jvm.JvmNode;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The processes of a run. One thread controls them, and any thread may {@link #ask} them. Every wait of the controlling
 * thread ends with a {@link Violation} if a node exits by itself.
 */
final class Nodes {
    /** How long a node may take to start, and the group to recover. Generous, because the machine may be busy. */
    static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(2);
    /** How much later than its own timeout a request may be answered. */
    private static final Duration SLACK = Duration.ofSeconds(10);

    private final Map<String, Member> members = new LinkedHashMap<>();
    private final Path applied;
    private final boolean sharded;

    private static final class Member {
        final JvmNode jvm;
        /** A write to a paused process may block. Clients bound the queue by their calls in flight. */
        final ExecutorService sender = Executors.newSingleThreadExecutor();

        volatile boolean serving;
        boolean paused;
        int starts;
        long startedNanos;

        Member(JvmNode jvm) {
            this.jvm = jvm;
        }
    }

    Nodes(JvmCluster cluster, Settings settings, @Nullable PlantedBug bug) throws IOException, InterruptedException {
        applied = Files.createDirectories(cluster.folder("applied"));
        sharded = settings.isSharded();
        List<String> common = common(cluster, settings);
        String classPath = null;
        if (bug != null) {
            bug.compile(cluster.folder("planted"));
            classPath = cluster.folder("planted") + File.pathSeparator + System.getProperty("java.class.path");
        }
        for (String name : settings.names()) {
            List<String> arguments = new ArrayList<>(common);
            arguments.addAll(
                    List.of("--node", name, "--data-dir", cluster.folder(name).toString()));
            JvmNode jvm = cluster.node(name, ChaosNode.class, arguments.toArray(String[]::new));
            members.put(name, new Member(jvm.classPath(classPath)));
        }
    }

    private static List<String> common(JvmCluster cluster, Settings settings) throws IOException, InterruptedException {
        List<Integer> ports = FreePorts.take(settings.nodes());
        String addresses = IntStream.range(0, settings.nodes())
                .mapToObj(i -> settings.names().get(i) + "=127.0.0.1:" + ports.get(i))
                .collect(Collectors.joining(","));
        List<String> arguments = new ArrayList<>(List.of(settings.workload().getName(), addresses));
        arguments.addAll(List.of("--addresses", addresses, "--members", String.join(",", settings.names())));
        // These override what the user's application.conf sets for a deployment.
        arguments.addAll(List.of(
                "-Dmurmuration.bootstrap.management=off",
                "-Dmurmuration.bootstrap.discovery.method=static",
                "-Dmurmuration.bootstrap.bind=127.0.0.1",
                "-Dmurmuration.journal-plugin=murmuration.journal",
                "-Dmurmuration.snapshot-plugin=murmuration.snapshot-store",
                "-Dmurmuration.replace-lost=" + (settings.isSharded() ? "sharded" : "manual"),
                "-Dmurmuration.links.port=0",
                "-Dmurmuration.links.enabled=" + settings.links(),
                // Bounded buffers that fill slowly would look like leaks.
                "-Dmurmuration.watch-bytes-max=0",
                "-Dmurmuration.journal.segment-bytes=1MiB"));
        arguments.addAll(
                settings.faults().contains(ChaosFault.SNAPSHOT)
                        ? List.of("-Dmurmuration.snapshot-every-bytes=16KiB", "-Dmurmuration.tail-bytes-max=16KiB")
                        : List.of("-Dmurmuration.snapshot-every-bytes=256KiB", "-Dmurmuration.tail-bytes-max=256KiB"));
        arguments.addAll(
                settings.tls()
                        ? Certificates.create(cluster.folder("tls"))
                        : Stream.of("certificate", "key", "ca")
                                .map(key -> "-Dmurmuration.tls." + key + "=")
                                .toList());
        return arguments;
    }

    /** Whether the nodes run a sharded service instead of one group. */
    boolean areSharded() {
        return sharded;
    }

    List<String> names() {
        return List.copyOf(members.keySet());
    }

    List<String> others(Collection<String> nodes) {
        return members.keySet().stream().filter(name -> !nodes.contains(name)).toList();
    }

    /** The nodes that clients can call, which includes paused ones. */
    List<String> serving() {
        return members.keySet().stream().filter(name -> member(name).serving).toList();
    }

    /** The directory with each process's {@link AppliedEntry applied entries}. */
    Path applied() {
        return applied;
    }

    // ---- processes

    /** Starts the nodes concurrently. Only the first node's first start may bootstrap the group. */
    void start(List<String> nodes) {
        for (String name : nodes) {
            Member member = member(name);
            boolean bootstraps = ++member.starts == 1 && name.equals(names().get(0));
            member.jvm
                    .options(
                            "-Dmurmuration.bootstrap-mode=" + (bootstraps ? "once" : "never"),
                            "-D" + ChaosNode.APPLIED_FILE + "=" + applied.resolve(process(name)),
                            "-Dlogback.configurationFile=io/murmuration/chaos/logback.xml")
                    .begin();
        }
        for (String name : nodes) {
            Member member = member(name);
            try {
                member.jvm.awaitReady(TIMEOUT);
            } catch (IllegalStateException notReady) {
                throw new Violation("Process " + process(name) + " did not start. " + notReady.getMessage());
            }
            member.startedNanos = System.nanoTime();
            member.serving = true;
        }
    }

    /** Kills the nodes at once, and returns their exit codes. */
    List<Integer> kill(List<String> nodes) {
        requireAlive();
        for (String name : nodes) {
            member(name).serving = false;
            member(name).jvm.handle().destroyForcibly();
        }
        return nodes.stream().map(name -> member(name).jvm.awaitExit(TIMEOUT)).toList();
    }

    void pause(String node) {
        requireAlive();
        member(node).jvm.pause();
        member(node).paused = true;
    }

    void resume(String node) {
        member(node).jvm.resume();
        member(node).paused = false;
    }

    /** Deletes the data directory of a node that is down. */
    void wipe(String node) {
        try (Stream<Path> files = Files.walk(member(node).jvm.folder())) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Kills all nodes for good. Afterwards their logs are complete, and no request is pending. */
    void stop() throws InterruptedException {
        for (Member member : members.values()) {
            member.serving = false;
            if (member.starts > 0) {
                member.jvm.kill();
            }
            member.sender.shutdown();
        }
        for (Member member : members.values()) {
            if (!member.sender.awaitTermination(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                throw new IllegalStateException("A request to " + member.jvm.name() + " is still being sent.");
            }
        }
    }

    /** The node's name and the number of its current start, which also names its log. */
    String process(String node) {
        return node + "." + member(node).starts;
    }

    Duration age(String node) {
        return Duration.ofNanos(System.nanoTime() - member(node).startedNanos);
    }

    void requireAlive() {
        members.forEach((name, member) -> {
            if (member.serving && !member.jvm.isRunning()) {
                throw new Violation("Process " + process(name) + " exited without being killed by the run, with code "
                        + member.jvm.awaitExit(TIMEOUT) + ". See logs/" + process(name) + ".log.");
            }
        });
    }

    // ---- requests

    /** Sends a request; see {@link ChaosNode}. The future fails if the process ends first. */
    CompletableFuture<String> ask(String node, String verb, Duration timeout, String argument) {
        Member member = member(node);
        String request = verb + " " + timeout.toMillis() + " " + argument;
        return CompletableFuture.completedFuture(request).thenComposeAsync(member.jvm::ask, member.sender);
    }

    /** Waits for the answer to a request; empty if it fails or times out. */
    Optional<String> answer(String node, String verb, Duration timeout, String argument) {
        return answer(ask(node, verb, timeout, argument), timeout);
    }

    Optional<String> answer(CompletableFuture<String> asked, Duration timeout) {
        CompletableFuture<String> answer = asked.exceptionally(ended -> "!")
                .completeOnTimeout("!", timeout.plus(SLACK).toMillis(), TimeUnit.MILLISECONDS);
        String text = answer.join();
        requireAlive();
        return text.startsWith("!") ? Optional.empty() : Optional.of(text);
    }

    /** The status of each of these nodes that runs and answers. */
    Map<String, NodeStatus> statuses(List<String> nodes) {
        Map<String, CompletableFuture<String>> asked = new LinkedHashMap<>();
        nodes.stream()
                .filter(name -> member(name).serving && !member(name).paused)
                .forEach(name -> asked.put(name, ask(name, "status", STATUS_TIMEOUT, "")));
        Map<String, NodeStatus> statuses = new LinkedHashMap<>();
        asked.forEach((name, answer) ->
                answer(answer, STATUS_TIMEOUT).ifPresent(line -> statuses.put(name, NodeStatus.parse(line))));
        return statuses;
    }

    /** The one of these nodes that leads in the highest term. */
    Optional<String> leader(List<String> nodes) {
        return statuses(nodes).entrySet().stream()
                .filter(node -> node.getValue().leads())
                .max(Comparator.comparingLong(node -> node.getValue().term()))
                .map(Map.Entry::getKey);
    }

    // ---- waiting

    /** Returns whether the condition became true in time. */
    boolean await(Duration within, BooleanSupplier condition) {
        long deadline = System.nanoTime() + within.toNanos();
        while (!condition.getAsBoolean()) {
            long left = deadline - System.nanoTime();
            if (left <= 0) {
                return false;
            }
            try {
                TimeUnit.NANOSECONDS.sleep(Math.min(left, POLL.toNanos()));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("The run was interrupted.", e);
            }
            requireAlive();
        }
        return true;
    }

    void pass(Duration time) {
        await(time, () -> false);
    }

    private Member member(String node) {
        return Objects.requireNonNull(members.get(node), node);
    }
}
