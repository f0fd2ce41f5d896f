package io.murmuration.compatibility.life.verdict;

import static io.murmuration.compatibility.life.Waits.TIMEOUT;
import static io.murmuration.compatibility.life.Waits.join;

import io.murmuration.Group;
import io.murmuration.GroupAdmin;
import io.murmuration.GroupClient;
import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.ShardedService;
import io.murmuration.sharding.Sharding;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;

/** One release of one application, running on one node. */
final class Instance {
    /** An attempt to deliver an effect. It never succeeds, and is cancelled when its node stops leading. */
    record Attempt(String key, long amount, CompletableFuture<Void> outcome) {}

    final String host;
    final MurmurationNode node;
    final Program program;
    final Probe probe;
    final GroupClient client;
    final Queue<Attempt> attempts = new ConcurrentLinkedQueue<>();

    Instance(String host, MurmurationNode node, ClassLoader loader, Program program)
            throws ReflectiveOperationException {
        this.host = host;
        this.node = node;
        this.program = program;
        this.probe =
                (Probe) loader.loadClass(program.mainClass()).getConstructor().newInstance();
        Object definition = probe.definition((key, amount) -> {
            Attempt attempt = new Attempt(key, amount, new CompletableFuture<>());
            attempts.add(attempt);
            return attempt.outcome();
        });
        this.client =
                definition instanceof ShardedGroup<?> service ? node.start(service) : node.start((Group<?>) definition);
    }

    Form form() {
        return program.form();
    }

    /** Those of its group, or of all its shards. */
    List<GroupAdmin> admins() {
        return client instanceof ShardedService service
                ? IntStream.range(0, service.definition().shards())
                        .mapToObj(service.admin()::shard)
                        .toList()
                : List.of(((Replica<?>) client).admin());
    }

    List<Replica<?>> replicas() {
        return Murmuration.get(node.system()).replicas().stream()
                .filter(replica -> program.owns(replica.group()))
                .toList();
    }

    void avoidLeadership() {
        if (client instanceof ShardedService service) {
            service.admin().avoidLeadership(true);
        }
    }

    void snapshot() {
        replicas().forEach(replica -> join(replica.admin().snapshot(TIMEOUT)));
    }

    void stop() {
        join(
                client instanceof ShardedService
                        ? Sharding.get(node.system()).stop(program.name())
                        : Murmuration.get(node.system()).stop(program.name()));
    }

    @Override
    public String toString() {
        return host;
    }
}
