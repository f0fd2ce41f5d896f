package io.murmuration.compatibility.release;

import com.sun.net.httpserver.HttpServer;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.murmuration.Group;
import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.bootstrap.NodeConfig;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.Sharding;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Two nodes that export every metric of 0.2.0, because they use each feature that has series of its own. It uses only
 * the API of 0.2.0, so that it runs on that release too.
 */
@SuppressWarnings("deprecation") // also runs on the releases
public final class MeteredNodes {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    record Place(String item) implements Command<Void> {}

    record Ship(String item) {}

    private MeteredNodes() {}

    /**
     * The ports: remoting of n1 and n2, management of n1 and n2, and the one that lists Micrometer's meters. The
     * {@link Release} follows. Since 0.3.0, the last port also has a {@link MeteredEntitiesNode} at {@code /n3}.
     */
    public static void main(String[] ports) throws Exception {
        FixtureWriter.haltOnFailure();
        MeterRegistry registry = new SimpleMeterRegistry();
        Replica<Long> orders = start(1, ports, registry);
        start(2, ports, registry);
        Release release = Release.valueOf(ports[5]);
        Supplier<String> third =
                release.isAtLeast(Release.V0_3_0) ? MeteredEntitiesNode.start(registry, release)::scrape : () -> "";
        orders.ask("key", new Place("item"), TIMEOUT)
                // A follower that has applied nothing yet would take no snapshot.
                .thenCompose(placed -> orders.readIndexed(count -> count, TIMEOUT))
                .thenCompose(applied -> orders.snapshot(TIMEOUT))
                .toCompletableFuture()
                .join();

        HttpServer server = HttpServer.create(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(ports[4])), 0);
        serve(server, "/n3", third);
        serve(
                server,
                "/meters",
                () -> registry.getMeters().stream()
                        .map(Meter::getId)
                        .filter(id -> id.syntheticAssociation() == null) // not this registry's gauges for buckets
                        .filter(id -> id.getType()
                                != Meter.Type.LONG_TASK_TIMER) // nor what Micrometer adds to an observation
                        .map(MeteredNodes::describe)
                        .collect(Collectors.joining("\n")));
        server.start();
    }

    private static void serve(HttpServer server, String path, Supplier<String> text) {
        server.createContext(path, exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().write(text.get().getBytes(StandardCharsets.UTF_8));
            }
        });
    }

    private static Replica<Long> start(int n, String[] ports, MeterRegistry registry) {
        String options = "--node n%d --data-dir n%d --members n1,n2 --addresses n1=127.0.0.1:%s,n2=127.0.0.1:%s"
                        .formatted(n, n, ports[0], ports[1])
                + " -Dmurmuration.election-timeout=2s -Dpekko.management.http.port=" + ports[n + 1];
        MurmurationNode node = MurmurationNode.start(NodeConfig.load(options.split(" ", -1)));
        Murmuration.get(node.system()).metrics().bindTo(registry);
        Sharding.get(node.system()).metrics().bindTo(registry);

        StateMachine<Long> plain = StateMachine.startingFrom(0L)
                .on(Place.class, (count, place, meta) -> Applied.of(count + 1))
                .covering(Place.class);
        node.start(ShardedGroup.of("sharded", plain, Place.class, Place::item, 1, 2));
        if (n == 1) {
            // Without its other member, this group has a finding.
            node.start(Group.of("leaderless", plain));
        }
        StateMachine<Long> orders = StateMachine.startingFrom(0L)
                .on(
                        Place.class,
                        (count, place, meta) -> Applied.of(count + 1)
                                .schedule("reorder", Duration.ofDays(1), place)
                                .emit(place.item(), new Ship(place.item())))
                .emitting(Ship.class)
                .version(1)
                .covering(Place.class);
        return node.start(
                Group.of("orders", orders).handling(Ship.class, (ship, delivery) -> new CompletableFuture<>()));
    }

    private static String describe(Meter.Id id) {
        List<String> keys = id.getTags().stream().map(Tag::getKey).sorted().toList();
        return id.getName() + " " + id.getType().name().toLowerCase(Locale.ROOT) + " " + keys;
    }
}
