package io.murmuration.chaos;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.murmuration.Explanation;
import io.murmuration.Finding;
import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.Murmuration;
import io.murmuration.NotAppliedException;
import io.murmuration.OutcomeUnknownException;
import io.murmuration.Replica;
import io.murmuration.StateComparison;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.bootstrap.NodeConfig;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.testkit.jvm.JvmChild;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.pattern.Patterns;
import org.jspecify.annotations.Nullable;

/** The main class of a node in a chaos run. It serves the runner's requests, each {@code VERB MILLIS [ARGUMENT]}. */
final class ChaosNode {
    /** The system property with the file of this process's {@link AppliedEntry applied entries}. */
    static final String APPLIED_FILE = "chaos.applied-file";

    /** What a large ping carries in each direction. */
    static final int LARGE_PING_BYTES = 8 << 10;

    private final MurmurationNode node;
    private final Map<String, String> addresses;
    private final Values values;
    private final Requests requests;

    private interface Requests {
        CompletionStage<String> answer(String verb, Duration timeout, String argument);
    }

    private ChaosNode(
            MurmurationNode node, Map<String, String> addresses, ChaosWorkload workload, OutputStream applied) {
        this.node = node;
        this.addresses = addresses;
        this.values = new Values(Murmuration.codec(node.system(), workload.group()));
        this.requests = workload instanceof ShardedChaosWorkload<?> sharded
                ? start(sharded.service(), applied)
                : start(workload.group(), applied);
    }

    private <S> Requests start(ShardedGroup<S> service, OutputStream applied) {
        return new ServiceRequests(node, service, observed(service.machine(), applied), values)::answer;
    }

    private <S> Requests start(Group<S> group, OutputStream applied) {
        Replica<S> replica = node.start(
                new Group<>(group.name(), observed(group.machine(), applied), group.handlers(), group.delivery()));
        return (verb, timeout, argument) -> answer(replica, verb, timeout, argument);
    }

    /** Shards fold on several threads, and each line is one write. */
    private <S> StateMachine<S> observed(StateMachine<S> machine, OutputStream applied) {
        return machine.observed((command, meta, before, result) -> {
            var entry = new AppliedEntry(
                    meta, values.encode(command), values.digest(command), values.digestOfResult(result));
            try {
                applied.write(entry.line().getBytes(StandardCharsets.UTF_8));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    /**
     * Runs the node until it is killed or its parent exits.
     *
     * @param arguments the workload's class, the addresses as {@code n1=host:port,...}, and the node's options
     */
    public static void main(String[] arguments) {
        try {
            Map<String, String> addresses = new TreeMap<>();
            for (String pair : arguments[1].split(",", -1)) {
                addresses.put(pair.substring(0, pair.indexOf('=')), pair.substring(pair.indexOf('=') + 1));
            }
            ChaosWorkload workload =
                    Values.instantiate(Class.forName(arguments[0]).asSubclass(ChaosWorkload.class));
            Config config = NodeConfig.load(Arrays.copyOfRange(arguments, 2, arguments.length));
            SlowDisk.install();
            MurmurationNode node = MurmurationNode.start(confined(config, addresses));
            OutputStream applied = new FileOutputStream(System.getProperty(APPLIED_FILE), true);
            JvmChild.serve(new ChaosNode(node, addresses, workload, applied)::answer);
            JvmChild.ready("");
        } catch (IOException | ReflectiveOperationException | RuntimeException | Error failure) {
            failure.printStackTrace(System.err);
            Runtime.getRuntime().halt(MurmurationNode.FAILED);
        }
    }

    /** Drops the addresses of a deployment, which the user's application.conf may list. */
    private static Config confined(Config config, Map<String, String> addresses) {
        List<String> seeds = addresses.values().stream().map(ChaosNode::system).toList();
        return config.withValue("murmuration.addresses", ConfigValueFactory.fromMap(addresses))
                .withValue("pekko.cluster.seed-nodes", ConfigValueFactory.fromIterable(seeds));
    }

    private static String system(@Nullable String address) {
        return "pekko://murmuration@" + address;
    }

    private CompletionStage<String> answer(String request) {
        String[] words = request.split(" ", -1);
        Duration timeout = Duration.ofMillis(Long.parseLong(words[1]));
        return switch (words[0]) {
            case "ping" -> ping(words[2], 0, timeout);
            case "large-ping" -> ping(words[2], LARGE_PING_BYTES, timeout);
            case "slow-disk" ->
                CompletableFuture.completedFuture(String.valueOf(SlowDisk.delay(Long.parseLong(words[2]))));
            case "starved" -> isStarved().thenApply(String::valueOf);
            case "resources" -> CompletableFuture.supplyAsync(Resources::measure, task -> new Thread(task).start());
            default -> requests.answer(words[0], timeout, words[2]);
        };
    }

    private CompletionStage<String> answer(Replica<?> replica, String verb, Duration timeout, String argument) {
        return switch (verb) {
            case "ask" -> ask(replica, values, argument, timeout);
            case "read" ->
                replica.readIndexed(state -> describe(values, state), timeout)
                        .thenApply(read -> "ok " + read.index() + " " + read.value())
                        .exceptionally(ChaosNode::failed);
            case "status" -> replica.status().thenApply(NodeStatus::line);
            case "explain" -> replica.explain().thenApply(Explanation::describe);
            case "snapshot" -> replica.admin().snapshot(timeout).thenApply(String::valueOf);
            case "add" ->
                replica.admin().members().add(List.of(argument), timeout).thenApply(done -> names(done.voters()));
            case "remove" ->
                replica.admin().members().remove(List.of(argument), timeout).thenApply(done -> names(done.voters()));
            case "replace" ->
                replica.admin().members().replace(argument, timeout).thenApply(done -> names(done.voters()));
            case "verify" -> replica.admin().verify(timeout).thenApply(ChaosNode::verdict);
            default -> throw new IllegalArgumentException("Unknown request: " + verb);
        };
    }

    static CompletionStage<String> ask(GroupClient client, Values values, String command, Duration timeout) {
        return client.ask(values.decode(command), timeout)
                .thenApply(reply -> "ok 0 " + values.digest(reply) + " " + Values.shown(reply))
                .exceptionally(ChaosNode::failed);
    }

    static String describe(Values values, Object state) {
        return values.digestOfState(state) + " " + Values.shown(state);
    }

    static String verdict(StateComparison states) {
        return !states.differing().isEmpty()
                ? "different " + states
                : states.consistent() ? "equal " + states.index() : "incomplete " + states;
    }

    private static String names(List<String> nodes) {
        return String.join(", ", nodes.stream().sorted().toList());
    }

    /** A rejection is the state machine's answer, unless the fold threw and so changed nothing. */
    static String failed(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause instanceof NotAppliedException.Rejected rejected
                && !(cause instanceof NotAppliedException.FoldThrew)) {
            return "ok " + rejected.index() + " " + Values.REJECTED + " rejected: " + Values.shown(rejected.reason());
        }
        if (cause instanceof NotAppliedException) {
            return "fail " + cause;
        }
        return (cause instanceof OutcomeUnknownException ? "unknown " : "!") + cause;
    }

    private CompletionStage<Boolean> isStarved() {
        return Murmuration.get(node.system()).replicas().stream()
                .findFirst()
                .orElseThrow()
                .explain()
                .thenApply(explanation -> explanation.findings().stream()
                        .anyMatch(finding -> finding.kind() == Finding.Kind.CPU_STARVED));
    }

    /** Measures a round trip through Artery in milliseconds. It does not involve the group. */
    private CompletionStage<String> ping(String peer, int bytes, Duration timeout) {
        long start = System.nanoTime();
        ActorSelection guardian = node.system().classicSystem().actorSelection(system(addresses.get(peer)) + "/user");
        return Patterns.ask(guardian, new Identify("x".repeat(bytes)), timeout)
                // Dead letters answer without a reference.
                .thenApply(reply -> ((ActorIdentity) reply).getActorRef().orElseThrow())
                .thenApply(found -> String.valueOf((System.nanoTime() - start) / 1_000_000));
    }
}
