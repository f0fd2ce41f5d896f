package io.murmuration.compatibility.consumer.programs;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.Group;
import io.murmuration.Murmuration;
import io.murmuration.Replica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Three replicas, each in an ActorSystem that the application has created with the documented settings. */
public final class EmbeddedProgram {
    private EmbeddedProgram() {}

    public static void main(String[] ports) {
        List<ActorSystem<Void>> systems = new ArrayList<>();
        try {
            for (int n = 1; n <= 3; n++) {
                systems.add(ActorSystem.create(Behaviors.empty(), "shop", onLoopback(n, ports)));
            }
            long sum = 0;
            for (Replica<Long> replica :
                    systems.stream().map(EmbeddedProgram::start).toList()) {
                sum = replica.ask(new Sum.Add(4), Duration.ofMinutes(1))
                        .toCompletableFuture()
                        .join();
            }
            System.out.println("sum = " + sum);
        } finally {
            systems.forEach(ActorSystem::terminate);
        }
    }

    private static Replica<Long> start(ActorSystem<?> system) {
        // sample start begins
        Replica<Long> sum = Murmuration.get(system).start(Group.of("sum", Sum.machine()));
        // sample start ends
        return sum;
    }

    static Config onLoopback(int n, String[] ports) {
        return ConfigFactory.parseString("""
                murmuration { node = n%1$d, data-dir = n%1$d }
                murmuration.addresses { n1 = "127.0.0.1:%3$s", n2 = "127.0.0.1:%4$s", n3 = "127.0.0.1:%5$s" }
                pekko.remote.artery.canonical { hostname = "127.0.0.1", port = %2$s }
                pekko.cluster.jmx.enabled = off
                """.formatted(n, ports[n - 1], ports[0], ports[1], ports[2]))
                .withFallback(ConfigFactory.load("embedded"));
    }
}
