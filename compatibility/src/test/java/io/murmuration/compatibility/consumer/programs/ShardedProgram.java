package io.murmuration.compatibility.consumer.programs;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.ShardedService;
import io.murmuration.sharding.Sharding;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.pcollections.TreePMap;

/** A sharded service on three ActorSystems that the application has created and joined into a Pekko cluster. */
public final class ShardedProgram {
    private ShardedProgram() {}

    record Stock(TreePMap<String, Long> byItem) {} // the state of one shard

    record Receive(String item, long count) implements Command<Long> {
        Receive {
            if (item == null || count < 1 || count > 1_000_000) {
                throw new IllegalArgumentException("Name an item, and a count from 1 to 1,000,000.");
            }
        }
    }

    sealed interface Question {}

    record CountOf(String item) implements Question, Query<Long> {}

    record Total() implements Question, Query<Long> {}

    private static StateMachine<Stock> machine() {
        return StateMachine.startingFrom(new Stock(TreePMap.empty()))
                .on(Receive.class, (stock, receive, meta) -> {
                    long count = stock.byItem().getOrDefault(receive.item(), 0L) + receive.count();
                    return Applied.of(new Stock(stock.byItem().plus(receive.item(), count)), count);
                })
                .answering(CountOf.class, (stock, asked) -> stock.byItem().getOrDefault(asked.item(), 0L))
                .answering(
                        Total.class,
                        (stock, asked) -> stock.byItem().values().stream().reduce(0L, Long::sum))
                .covering(Receive.class, Question.class);
    }

    private static ShardedService start(ActorSystem<?> system) {
        // sample start begins
        ShardedGroup<Stock> definition = ShardedGroup.of(
                        "stock",
                        machine(),
                        Receive.class,
                        Receive::item,
                        ShardSettings.ofShards(12).withReplicationFactor(3))
                .routing(CountOf.class, CountOf::item);
        ShardedService stock = Sharding.get(system).start(definition);
        // sample start ends
        return stock;
    }

    private static CompletionStage<Long> receive(ShardedService stock, String item) {
        return stock.ask(new Receive(item, 4)) // on the item's shard, exactly once
                .thenCompose(count -> stock.query(new CountOf(item))); // linearizable
    }

    private static CompletionStage<Long> total(ShardedService stock) {
        return stock.queryAll(new Total()) // not one snapshot
                .thenApply(totals -> totals.perShard().stream().reduce(0L, Long::sum));
    }

    public static void main(String[] ports) {
        List<ActorSystem<Void>> systems = new ArrayList<>();
        try {
            for (int n = 1; n <= 3; n++) {
                systems.add(ActorSystem.create(Behaviors.empty(), "shop", inCluster(n, ports)));
            }
            List<ShardedService> nodes =
                    systems.stream().map(ShardedProgram::start).toList();
            for (int n = 0; n < 3; n++) {
                nodes.get(n).ready().toCompletableFuture().join();
                long count =
                        receive(nodes.get(n), "item-" + n).toCompletableFuture().join();
                System.out.println("count = " + count);
            }
            System.out.println(
                    "sum = " + total(nodes.get(0)).toCompletableFuture().join());
        } finally {
            systems.forEach(ActorSystem::terminate);
        }
    }

    private static Config inCluster(int n, String[] ports) {
        return ConfigFactory.parseString("""
                pekko.cluster.seed-nodes = ["pekko://shop@127.0.0.1:%s"]
                murmuration.ask-timeout = 1m
                """.formatted(ports[0])).withFallback(EmbeddedProgram.onLoopback(n, ports));
    }
}
