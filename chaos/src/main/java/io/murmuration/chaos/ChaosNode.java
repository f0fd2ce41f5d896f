package io.murmuration.chaos;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.murmuration.Explanation;
import io.murmuration.Group;
import io.murmuration.Murmuration;
import io.murmuration.NotAppliedException;
import io.murmuration.OutcomeUnknownException;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.bootstrap.NodeConfig;
import io.murmuration.machine.StateMachine;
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
import org.jspecify.annotations.Nullable;

/** The main class of a node in a chaos run. It serves the runner's requests, each {@code VERB MILLIS [ARGUMENT]}. */
final class ChaosNode {
    /** The system property with the file of this process's {@link AppliedEntry applied entries}. */
    static final String APPLIED_FILE = "chaos.applied-file";

    private final MurmurationNode node;
    private final Map<String, String> addresses;
    private final Values values;
    private final Replica<?> replica;

    private <S> ChaosNode(MurmurationNode node, Map<String, String> addresses, Group<S> group, OutputStream applied) {
        this.node = node;
        this.addresses = addresses;
        Values codec = new Values(Murmuration.codec(node.system(), group));
        this.values = codec;
        StateMachine<S> observed = group.machine().observed((command, meta, before, result) -> {
            var entry =
                    new AppliedEntry(meta, codec.encode(command), codec.digest(command), codec.digestOfResult(result));
            try {
                applied.write(entry.line().getBytes(StandardCharsets.UTF_8));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        this.replica = node.start(new Group<>(group.name(), observed, group.handlers(), group.delivery()));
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
            Group<?> group = Values.instantiate(Class.forName(arguments[0]).asSubclass(ChaosWorkload.class))
                    .group();
            Config config = NodeConfig.load(Arrays.copyOfRange(arguments, 2, arguments.length));
            MurmurationNode node = MurmurationNode.start(confined(config, addresses));
            OutputStream applied = new FileOutputStream(System.getProperty(APPLIED_FILE));
            JvmChild.serve(new ChaosNode(node, addresses, group, applied)::answer);
            JvmChild.ready("");
        } catch (IOException | ClassNotFoundException | RuntimeException | Error failure) {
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
            case "ask" ->
                replica.ask(values.decode(words[2]), timeout)
                        .thenApply(reply -> "ok 0 " + values.digest(reply) + " " + Values.shown(reply))
                        .exceptionally(ChaosNode::failed);
            case "read" ->
                replica.readIndexed(state -> values.digestOfState(state) + " " + Values.shown(state), timeout)
                        .thenApply(read -> "ok " + read.index() + " " + read.value())
                        .exceptionally(ChaosNode::failed);
            case "status" -> replica.status().thenApply(NodeStatus::line);
            case "explain" -> replica.explain().thenApply(Explanation::words);
            case "snapshot" -> replica.snapshot(timeout).thenApply(String::valueOf);
            case "add" -> replica.members().add(List.of(words[2]), timeout).thenApply(done -> names(done.voters()));
            case "remove" ->
                replica.members().remove(List.of(words[2]), timeout).thenApply(done -> names(done.voters()));
            case "replace" -> replica.members().replace(words[2], timeout).thenApply(done -> names(done.voters()));
            case "verify" ->
                replica.verify(timeout)
                        .thenApply(states -> !states.differing().isEmpty()
                                ? "different " + states
                                : states.consistent() ? "equal " + states.index() : "incomplete " + states);
            case "ping" -> ping(words[2], timeout);
            case "resources" -> CompletableFuture.supplyAsync(Resources::measure, task -> new Thread(task).start());
            default -> throw new IllegalArgumentException("Unknown request: " + request);
        };
    }

    private static String names(List<String> nodes) {
        return String.join(", ", nodes.stream().sorted().toList());
    }

    /** A rejection is the state machine's answer, unless the fold threw and so changed nothing. */
    private static String failed(Throwable failure) {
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

    /** Measures a round trip through Artery in milliseconds. It does not involve the group. */
    private CompletionStage<String> ping(String peer, Duration timeout) {
        long start = System.nanoTime();
        return node.system()
                .classicSystem()
                .actorSelection(system(addresses.get(peer)) + "/user")
                .resolveOne(timeout)
                .thenApply(found -> String.valueOf((System.nanoTime() - start) / 1_000_000));
    }
}
