package io.murmuration.compatibility.release;

import static io.murmuration.compatibility.release.FixtureNode.NAMES;
import static io.murmuration.compatibility.release.FixtureNode.TIMEOUT;
import static io.murmuration.compatibility.release.FixtureNode.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.Group;
import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.Status;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.bootstrap.NodeConfig;
import io.murmuration.compatibility.release.Diary.Plan;
import io.murmuration.compatibility.release.Diary.Write;
import io.murmuration.machine.Command;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/**
 * Writes the data of three nodes with each {@link StoppedGroup}, and their {@link DiaryRecording}s. The arguments are
 * the directory and the feature level. It runs on the classes of the newest release.
 */
final class StoppedClusterWriter {
    static final String STORAGE = "-Dmurmuration.entities.storage=heap";

    private final Map<String, MurmurationNode> nodes;
    private final StoppedGroup group;
    private final int level;
    private final Map<String, Replica<?>> running = new TreeMap<>();
    private final List<String> acknowledged = new ArrayList<>();
    private final List<String> plans = new ArrayList<>();
    private final Map<String, CompletionStage<?>> unacknowledged = new TreeMap<>();
    private Diary committed = Diary.EMPTY;

    private StoppedClusterWriter(Map<String, MurmurationNode> nodes, StoppedGroup group, int level) {
        this.nodes = nodes;
        this.group = group;
        this.level = level;
    }

    public static void main(String[] arguments) throws Exception {
        FixtureWriter.haltOnFailure();
        Awaitility.setDefaultTimeout(TIMEOUT);
        Awaitility.setDefaultPollInterval(Duration.ofMillis(100));
        Awaitility.doNotCatchUncaughtExceptionsByDefault();
        Path data = Path.of(arguments[0]);
        int level = Integer.parseInt(arguments[1]);
        String addresses = FixtureNode.freeAddresses();
        Map<String, MurmurationNode> nodes = new HashMap<>();
        for (String name : NAMES) {
            List<String> options = new ArrayList<>(FixtureNode.options(name, NAMES, addresses, data));
            // A leader that has lost its majority must keep appending until its tail is written.
            options.addAll(
                    List.of("-Dmurmuration.election-timeout=8s", "-Dmurmuration.feature-level-max=" + level, STORAGE));
            nodes.put(name, MurmurationNode.start(NodeConfig.load(options.toArray(String[]::new))));
        }
        ExecutorService threads = Executors.newCachedThreadPool();
        List<Future<?>> groups = new ArrayList<>();
        for (StoppedGroup group : StoppedGroup.at(level)) {
            groups.add(threads.submit(() -> new StoppedClusterWriter(nodes, group, level).write(data)));
        }
        for (Future<?> group : groups) {
            group.get();
        }
        Runtime.getRuntime().halt(0);
    }

    private StoppedGroup write(Path data) throws IOException {
        start("n1", "n2", "n3");
        await().until(() ->
                running.keySet().stream().allMatch(node -> status(node).featureLevel() == level));
        lead("n1");
        acknowledge("n1", "on all");
        switch (group) {
            case CONFLICTING, ENTITIES -> writeConflicting();
            case LAGGING -> writeLagging();
            case JOINT -> writeJoint();
            case JOINT_ON_LEADER -> writeJointOnLeader();
            case DIFFERING -> throw new IllegalArgumentException("Entities cannot differ at level " + level + ".");
        }
        assertThat(committed.texts()).containsAll(acknowledged);
        assertThat(unacknowledged.values())
                .map(CompletionStage::toCompletableFuture)
                .allMatch(reply -> !reply.isDone() || reply.isCompletedExceptionally());
        new DiaryRecording(committed, List.copyOf(unacknowledged.keySet()), plans).write(data, group);
        return group;
    }

    private void writeConflicting() {
        stop("n3");
        acknowledge("n1", "without n3");
        stop("n2");
        append("n1", "only on n1");
        stop("n1");
        start("n2", "n3");
        lead("n2");
        acknowledge("n2", "without n1");
        stop("n3");
        append("n2", "only on n2");
        stop("n2");
    }

    private void writeLagging() {
        stop("n3");
        acknowledge("n1", "in the snapshot");
        snapshot();
        acknowledge("n1", "after the snapshot");
        stop("n2");
        append("n1", "only on n1");
        stop("n1");
    }

    private void writeJoint() {
        stop("n3");
        beginRemoval("n2");
        await().until(() -> status("n2").durable() == status("n1").last());
        stop("n2");
        stop("n1");
    }

    private void writeJointOnLeader() {
        stop("n2", "n3");
        append("n1", "only on n1");
        beginRemoval("n3");
        stop("n1");
    }

    private void start(String... names) {
        Stream.of(names).forEach(name -> running.put(name, nodes.get(name).start(definition())));
    }

    /** No effect is ever delivered. */
    private Group<?> definition() {
        return group.definition(_ -> new CompletableFuture<>());
    }

    private void stop(String... names) {
        for (String name : names) {
            running.remove(name);
            join(Murmuration.get(nodes.get(name).system()).stop(group.group()));
        }
    }

    private void lead(String node) {
        await().ignoreExceptions().until(() -> {
            join(running.get(node).admin().transferLeadership(node, TIMEOUT));
            return status(node).role().equals("leader");
        });
    }

    /** The leader accepts the change because it has just heard from the stopped members. */
    private void beginRemoval(String node) {
        running.get("n1").admin().members().remove(node);
        await().until(() -> status("n1"), now -> !now.outgoing().isEmpty() && now.durable() == now.last());
    }

    private void snapshot() {
        running.values().forEach(replica -> join(replica.admin().snapshot(TIMEOUT)));
    }

    private void acknowledge(String leader, String round) {
        commands(round).forEach((text, command) -> {
            join(running.get(leader).ask(command));
            acknowledged.add(text);
            if (command instanceof Plan plan) {
                await().until(() -> group.read(running.get(leader))
                        .texts()
                        .contains(plan.consequences().get(0)));
            }
        });
        readOnAll(leader);
    }

    private void readOnAll(String leader) {
        committed = group.read(running.get(leader));
        running.values().forEach(group::read);
    }

    /** Returns once the leader has stored commands that it cannot commit. Its gateway may hold some of them back. */
    private void append(String leader, String round) {
        long last = status(leader).last();
        Map<String, Command<?>> commands = commands(round);
        commands.forEach(
                (text, command) -> unacknowledged.put(text, running.get(leader).ask(command)));
        await().during(Duration.ofMillis(500)).until(() -> status(leader).durable() > last);
    }

    private Map<String, Command<?>> commands(String round) {
        Map<String, Command<?>> commands = new TreeMap<>();
        Stream.of(round + " 1", round + " 3").forEach(text -> commands.put(text, new Write(text)));
        plans.add(round + " 2");
        commands.put(round + " 2", new Plan(round + " 2"));
        return commands;
    }

    private Status status(String node) {
        return join(running.get(node).status());
    }
}
