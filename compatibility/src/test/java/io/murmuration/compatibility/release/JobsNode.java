package io.murmuration.compatibility.release;

import io.murmuration.GroupClient;
import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.sharding.ShardedService;
import io.murmuration.testkit.jvm.JvmChild;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A child JVM that runs {@link Jobs} as one group and as a sharded service, and {@link TableJobs}. With the system
 * property {@link #ENTITIES}, it also runs {@link EntityJobs}. It must link with the releases from 0.5.0 on.
 */
record JobsNode(Murmuration murmuration, List<Target> targets, ShardedService service) {
    static final String ENTITIES = "jobs.entities";

    /** Separates the parts of an answer: one for each replica on this node. */
    static final String SEPARATOR = " | ";

    static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** A group or service that runs jobs. */
    interface Target {
        GroupClient client();

        CompletionStage<?> start(int job);

        /** Names a job once for each time that the step was applied for it. */
        CompletionStage<?> done(Jobs.Step step);
    }

    private record WholeState(GroupClient client) implements Target {
        @Override
        public CompletionStage<?> start(int job) {
            return client.ask("job-" + job, new Jobs.Start(job), TIMEOUT);
        }

        @Override
        public CompletionStage<?> done(Jobs.Step step) {
            return client instanceof ShardedService sharded
                    ? sharded.queryAll(new Jobs.Done(step), TIMEOUT).thenApply(all -> all.perShard())
                    : client.query(new Jobs.Done(step), TIMEOUT);
        }
    }

    public static void main(String[] options) {
        MurmurationNode.run(options, node -> {
            ShardedService service = node.start(Jobs.service());
            List<Target> targets =
                    new ArrayList<>(List.of(new WholeState(node.start(Jobs.group())), new WholeState(service)));
            if (Boolean.getBoolean(ENTITIES)) {
                targets.addAll(EntityJobs.startOn(node));
            }
            targets.add(TableJobs.startOn(node));
            JobsNode jobs = new JobsNode(Murmuration.get(node.system()), targets, service);
            JvmChild.serve(request -> jobs.answer(request.split(" ", -1)).thenApply(String::valueOf));
            JvmChild.ready("");
        });
    }

    private CompletionStage<?> answer(String[] words) {
        return switch (words[0]) {
            case "start" -> target(words[1]).start(Integer.parseInt(words[2]));
            case "done" -> target(words[1]).done(Jobs.Step.valueOf(words[2]));
            case "events" ->
                ((TableJobs) target(TableJobs.SERVICE)).events(List.of(words).subList(1, words.length));
            case "findings" ->
                onEachReplica(replica -> replica.explain()
                        .thenApply(explanation -> explanation.findings().stream()
                                .filter(finding -> !finding.kind().name().equals("CPU_STARVED"))
                                .toList()));
            case "ready" -> service.ready();
            case "pause" -> service.admin().pauseDeliveries(pauseId(words[1]), Duration.ofHours(1), TIMEOUT);
            case "resume" -> service.admin().resumeDeliveries(pauseId(words[1]), TIMEOUT);
            case "status" -> onEachReplica(Replica::status);
            case "snapshot" -> onEachReplica(replica -> replica.admin().snapshot(TIMEOUT));
            case "lead" -> onEachReplica(replica -> replica.admin().transferLeadership(words[1], TIMEOUT));
            case "verify" ->
                onEachReplica(replica -> replica.admin()
                        .verify(TIMEOUT)
                        .thenApply(result -> result.differing() + " " + result.unanswered()));
            default -> throw new IllegalArgumentException("Unknown request " + words[0]);
        };
    }

    private static UUID pauseId(String number) {
        return new UUID(0, Long.parseLong(number));
    }

    private Target target(String name) {
        return targets.stream()
                .filter(target -> target.client().group().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private CompletionStage<String> onEachReplica(Function<Replica<?>, CompletionStage<?>> request) {
        return joined(murmuration.replicas().stream().map(request));
    }

    static CompletionStage<String> joined(Stream<CompletionStage<?>> parts) {
        List<CompletableFuture<String>> answers = parts.map(
                        part -> part.thenApply(String::valueOf).toCompletableFuture())
                .toList();
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenApply(all -> answers.stream().map(CompletableFuture::join).collect(Collectors.joining(SEPARATOR)));
    }
}
