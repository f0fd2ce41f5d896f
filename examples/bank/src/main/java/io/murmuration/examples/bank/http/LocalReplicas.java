package io.murmuration.examples.bank.http;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.Explanation;
import io.murmuration.Finding;
import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.Status;
import io.murmuration.examples.bank.client.Placements;
import io.murmuration.sharding.LocalShards;
import io.murmuration.sharding.ShardedService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorSystem;

/** Reports on the replicas that one node of a sharded bank hosts. Each is an ordinary replica of its shard's group. */
final class LocalReplicas {
    private static final Duration PLACEMENT_WITHIN = Duration.ofMillis(1500);

    private final Murmuration murmuration;
    private final String node;
    private final ShardedService bank;
    private final LongSupplier diskBytes;

    LocalReplicas(ActorSystem<?> system, ShardedService bank, LongSupplier diskBytes) {
        this.murmuration = Murmuration.get(system);
        this.node = system.settings().config().getString("murmuration.node");
        this.bank = bank;
        this.diskBytes = diskBytes;
    }

    CompletionStage<ObjectNode> view() {
        return each(Replica::status).thenApply(statuses -> {
            ObjectNode view = Json.object().put("group", bank.group()).put("node", node);
            view.put("shards", bank.definition().shards()).put("diskBytes", diskBytes.getAsLong());
            view.put("why", bank.admin().local().problem());
            ArrayNode replicas = view.putArray("replicas");
            for (Status status : statuses) {
                ObjectNode replica = EventStream.view(status, diskBytes, null).put("outbox", status.effects());
                replica.remove("diskBytes");
                replicas.add(replica);
            }
            return view;
        });
    }

    CompletionStage<Explanation> explain() {
        CompletionStage<String> placement = bank.admin()
                .placement(PLACEMENT_WITHIN)
                .thenApply(Placements::describe)
                .exceptionally(failure -> Placements.UNAVAILABLE);
        return each(Replica::explain).thenCombine(placement, this::merge);
    }

    private Explanation merge(List<Explanation> replicas, String placement) {
        LocalShards local = bank.admin().local();
        List<Finding> findings = new ArrayList<>();
        if (local.problem() != null) {
            findings.add(new Finding(Finding.Kind.REPLICA_DOWN, node, local.problem()));
        }
        for (Explanation replica : replicas) {
            // A replica that is arriving or leaving is expected not to be a member.
            if (!local.moving().contains(replica.group())) {
                replica.findings()
                        .forEach(one -> findings.add(
                                new Finding(one.kind(), one.node(), replica.group() + ": " + one.message())));
            }
        }
        if (placement.equals(Placements.UNAVAILABLE)) {
            findings.add(new Finding(Finding.Kind.NOT_ANSWERED, null, placement));
        }
        long hosted = local.groups().stream()
                .filter(group -> !group.equals(bank.definition().placementGroup()))
                .count();
        String summary = node + " hosts " + hosted + " of " + bank.definition().shards() + " shards. " + placement;
        return new Explanation(bank.group(), node, summary, findings);
    }

    /** Asks all replicas, and leaves out any that has just moved away. */
    private <T> CompletionStage<List<T>> each(Function<Replica<?>, CompletionStage<T>> ask) {
        List<CompletableFuture<Optional<T>>> answers = murmuration.replicas().stream()
                .sorted(Comparator.comparing(Replica::group))
                .map(replica -> ask.apply(replica)
                        .handle((answer, failure) -> Optional.ofNullable(answer))
                        .toCompletableFuture())
                .toList();
        return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> answers.stream()
                        .flatMap(answer -> answer.join().stream())
                        .toList());
    }
}
