package io.murmuration.compatibility.release;

import io.murmuration.GroupClient;
import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.sharding.ShardedService;
import io.murmuration.testkit.jvm.JvmChild;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * A child JVM that runs {@link Jobs} as one group and as a sharded service. It uses only the API of 0.2.0, so it runs
 * on any build since.
 */
@SuppressWarnings("deprecation") // also runs on the releases
record JobsNode(Murmuration murmuration, Replica<Jobs> group, ShardedService service) {
    /** Separates the parts of an answer: one for each replica on this node. */
    static final String SEPARATOR = " | ";

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    public static void main(String[] options) {
        MurmurationNode.run(options, node -> {
            JobsNode jobs =
                    new JobsNode(Murmuration.get(node.system()), node.start(Jobs.group()), node.start(Jobs.service()));
            JvmChild.serve(request -> jobs.answer(request.split(" ", -1)).thenApply(String::valueOf));
            JvmChild.ready("");
        });
    }

    private CompletionStage<?> answer(String[] words) {
        return switch (words[0]) {
            case "start" ->
                client(words[1]).ask("job-" + words[2], new Jobs.Start(Integer.parseInt(words[2])), TIMEOUT);
            case "done" -> done(words[1], new Jobs.Done(Jobs.Step.valueOf(words[2])));
            case "ready" -> service.ready();
            case "pause" -> service.admin().pauseDeliveries(pauseId(words[1]), Duration.ofHours(1), TIMEOUT);
            case "resume" -> service.admin().resumeDeliveries(pauseId(words[1]), TIMEOUT);
            case "status" -> onEachReplica(Replica::status);
            case "snapshot" -> onEachReplica(replica -> replica.snapshot(TIMEOUT));
            case "lead" -> onEachReplica(replica -> replica.transferLeadership(words[1], TIMEOUT));
            case "verify" ->
                onEachReplica(replica ->
                        replica.verify(TIMEOUT).thenApply(result -> result.differing() + " " + result.unanswered()));
            default -> throw new IllegalArgumentException("Unknown request " + words[0]);
        };
    }

    private static UUID pauseId(String number) {
        return new UUID(0, Long.parseLong(number));
    }

    private GroupClient client(String name) {
        return name.equals(Jobs.GROUP) ? group : service;
    }

    private CompletionStage<List<Integer>> done(String name, Jobs.Done query) {
        return name.equals(Jobs.GROUP)
                ? group.query(query, TIMEOUT)
                : service.queryAll(query, TIMEOUT)
                        .thenApply(all ->
                                all.perShard().stream().flatMap(List::stream).toList());
    }

    private CompletionStage<String> onEachReplica(Function<Replica<?>, CompletionStage<?>> request) {
        List<CompletableFuture<String>> answers = murmuration.replicas().stream()
                .map(replica ->
                        request.apply(replica).thenApply(String::valueOf).toCompletableFuture())
                .toList();
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenApply(all -> answers.stream().map(CompletableFuture::join).collect(Collectors.joining(SEPARATOR)));
    }
}
