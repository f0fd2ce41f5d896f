package io.murmuration.http;

import com.typesafe.config.ConfigFactory;
import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.bootstrap.NodeConfig;
import io.murmuration.testkit.jvm.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** One node for all tests of a JVM, which stops with it. Each test uses its own counters. */
final class TestNode {
    static final MurmurationNode NODE = start();
    static final Replica<Counters> COUNTERS = NODE.start(Group.of("counters", Counters.machine()));

    static {
        // Requests have the default timeout, which a cold JVM can spend on the first election.
        COUNTERS.ready().toCompletableFuture().join();
    }

    private TestNode() {}

    private static MurmurationNode start() {
        try {
            return MurmurationNode.start(NodeConfig.load(
                    "-Dmurmuration.node=n1",
                    "-Dmurmuration.members.0=n1",
                    "-Dmurmuration.addresses.n1=127.0.0.1:" + FreePorts.take(1).get(0),
                    "-Dmurmuration.data-dir="
                            + Files.createTempDirectory(Files.createDirectories(Path.of("target")), "node"),
                    "-Dmurmuration.bootstrap.management=off",
                    "-Dmurmuration.http.port=0"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** An API that exposes nothing yet. */
    static HttpApi empty(GroupClient client, String settings) {
        return HttpApi.of(NODE.system(), client).configured(ConfigFactory.parseString(settings));
    }

    /** Exposes all but SecretReset. */
    static HttpApi api(String settings) {
        return api(COUNTERS, settings);
    }

    static HttpApi api(GroupClient client, String settings) {
        return empty(client, settings)
                .command(Counters.Add.class)
                .command(Counters.Clear.class)
                .command(Counters.Throw.class)
                .command(Counters.Divide.class)
                .command(Counters.Store.class)
                .query(Counters.ValueOf.class)
                .query(Counters.Broken.class)
                .query(Counters.Echo.class)
                .queryUntil(Counters.Reached.class, answer -> answer.isPresent());
    }

    static long valueOf(String name) {
        return COUNTERS.query(new Counters.ValueOf(name)).toCompletableFuture().join();
    }

    static void add(String name, long amount) {
        COUNTERS.ask(new Counters.Add(name, amount)).toCompletableFuture().join();
    }
}
