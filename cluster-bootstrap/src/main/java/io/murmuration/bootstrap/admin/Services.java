package io.murmuration.bootstrap.admin;

import io.murmuration.bootstrap.admin.json.ServiceDocuments.LocalService;
import io.murmuration.bootstrap.admin.json.ServiceDocuments.ServiceList;
import io.murmuration.machine.internal.Partitions;
import io.murmuration.sharding.LocalShards;
import io.murmuration.sharding.Placement;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.ShardedService;
import io.murmuration.sharding.Sharding;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;

/** Finds this node's sharded services, and reads their placements. Changes nothing. Thread-safe. */
final class Services {
    /** Below the console's timeout, even if collecting a group's views follows. */
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(3);

    private final ActorSystem system;
    /** The read in flight for each service, which concurrent requests share. */
    private final Map<String, CompletableFuture<Placement>> reads = new ConcurrentHashMap<>();

    Services(ActorSystem system) {
        this.system = system;
    }

    /** Sorted by name. */
    Collection<ShardedService> all() {
        return Sharding.get(Adapter.toTyped(system)).services();
    }

    ShardedService named(String name) {
        Collection<ShardedService> all = all();
        return all.stream()
                .filter(service -> service.group().equals(name))
                .findFirst()
                .orElseThrow(() -> new ApiException(
                        404,
                        "unknown_service",
                        "This node runs no sharded service named \"" + name + "\"; it has "
                                + (all.isEmpty() ? "none" : Documents.map(all, ShardedService::group))
                                + ". Check the name, or ask another node."));
    }

    /** The service that a group belongs to, whether or not this node has a replica of it. */
    Optional<ShardedService> ownerOf(String group) {
        return all().stream().filter(each -> owns(each.definition(), group)).findFirst();
    }

    static boolean owns(ShardedGroup<?> definition, String group) {
        String prefix = definition.name() + "-";
        if (!group.startsWith(prefix)) {
            return false;
        }
        String number = group.substring(prefix.length()).split("-", 2)[0];
        boolean isShard = number.matches("[0-9]{1,5}") && Integer.parseInt(number) < definition.shards();
        return isShard
                ? group.equals(definition.groupName(Integer.parseInt(number)))
                : group.equals(definition.placementGroup());
    }

    /** Fails with {@code placement_unavailable}. */
    CompletionStage<Placement> placement(ShardedService service) {
        String name = service.group();
        CompletableFuture<Placement> fresh = new CompletableFuture<>();
        CompletableFuture<Placement> shared = reads.putIfAbsent(name, fresh);
        if (shared != null) {
            return shared;
        }
        CompletableFuture.completedStage(READ_TIMEOUT)
                .thenCompose(service.admin()::placement)
                .whenComplete((placement, failure) -> {
                    reads.remove(name);
                    if (failure == null) {
                        fresh.complete(placement);
                    } else {
                        fresh.completeExceptionally(unavailable(service, failure));
                    }
                });
        return fresh;
    }

    private static ApiException unavailable(ShardedService service, Throwable failure) {
        String problem = service.admin().local().problem();
        String why = problem != null
                ? problem
                : ApiException.unwrap(failure).getMessage() + " Shards that have a quorum serve without it, but no"
                        + " replica moves. Run \"murmuration explain\" on the voters of group "
                        + service.definition().placementGroup() + ".";
        return new ApiException(
                503, "placement_unavailable", "The placement of " + service.group() + " cannot be read. " + why);
    }

    /** The voters of one of a service's groups. */
    CompletionStage<List<String>> voters(ShardedService service, String group) {
        return placement(service)
                .thenApply(placement -> placement.shards().stream()
                        .filter(shard -> shard.group().equals(group))
                        .map(Placement.Shard::voters)
                        .findFirst()
                        .orElse(placement.placementVoters()));
    }

    /** This node's part in each service. */
    CompletionStage<ServiceList> list(String node) {
        return CompletableFuture.completedStage(new ServiceList(node, Documents.map(all(), Services::describe)));
    }

    private static LocalService describe(ShardedService service) {
        LocalShards local = service.admin().local();
        Partitions partitions = Partitions.of(service.definition().machine());
        return new LocalService(
                service.group(),
                service.definition().shards(),
                service.definition().replicationFactor(),
                partitions.isDeclared() ? partitions.separator() : null,
                local.host(),
                local.problem(),
                local.groups().stream().sorted().toList(),
                local.moving().stream().sorted().toList());
    }
}
