package io.murmuration.compatibility.consumer.programs;

import com.typesafe.config.ConfigFactory;
import io.murmuration.Group;
import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.machine.Entities;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** A group of one, which reads an entity that a snapshot has written to RocksDB. */
public final class EntitiesProgram {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private EntitiesProgram() {}

    static Group<Entities<Long>> group() {
        return Group.of(
                "sums",
                Entities.startingFrom(0L, Sum.Add.class, add -> "sum")
                        .fold(Sum.Add.class, (sum, add) -> sum + add.amount())
                        .build());
    }

    public static void main(String[] ports) {
        ActorSystem<Void> system = ActorSystem.create(
                Behaviors.empty(),
                "shop",
                ConfigFactory.systemProperties()
                        .withFallback(
                                ConfigFactory.parseString("murmuration { members = [n1], entities.storage = disk }"))
                        .withFallback(EmbeddedProgram.onLoopback(1, ports)));
        try {
            Replica<Entities<Long>> sums = Murmuration.get(system).start(group());
            long sum = sums.ask(new Sum.Add(4), TIMEOUT)
                    .thenCompose(first -> sums.admin().snapshot(TIMEOUT))
                    .thenCompose(index -> sums.ask(new Sum.Add(8), TIMEOUT))
                    .toCompletableFuture()
                    .join();
            System.out.println("sum = " + sum);
        } finally {
            system.terminate();
        }
    }
}
