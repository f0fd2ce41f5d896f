package io.murmuration.compatibility.life;

import static io.murmuration.compatibility.life.Waits.TIMEOUT;
import static io.murmuration.compatibility.life.Waits.join;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.ConfigFactory;
import io.murmuration.Finding;
import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.Status;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.http.HttpApi;
import io.murmuration.http.HttpServer;
import io.murmuration.machine.Query;
import io.murmuration.projection.Projection;
import io.murmuration.sharding.ShardedService;
import io.murmuration.sharding.Sharding;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A real node in this JVM. It keeps its ActorSystem while the classes and the data directory stay the same. */
final class Node {
    private static final ObjectMapper JSON = new ObjectMapper();

    final String name;
    private final Hosts.Host host;
    private final Builds builds;
    private final Targets targets;

    private MurmurationNode process;
    private Builds.Build build;
    private Release release;
    private ShardedService service;
    private Projection report;
    private Projection history;
    private HttpServer api;

    Node(Hosts.Host host, Builds builds, Targets targets) {
        this.name = host.name();
        this.host = host;
        this.builds = builds;
        this.targets = targets;
    }

    /** Starts or restarts the service. Stop the node first to change its directory. */
    void run(Release next, Path directory) {
        Builds.Build wanted = builds.of(next);
        closeApi();
        closeProjections();
        if (process != null && wanted.equals(build)) {
            join(Sharding.get(process.system()).stop(Application.NAME));
        } else {
            join(stop());
            process = host.launch(wanted.loader(), wanted.configuration(), directory);
        }
        build = wanted;
        service = process.start(application().service(next));
        startProjections(next);
    }

    /** Stands for the rollout of a release that only renames its projections. */
    void replaceProjections(Release next) {
        closeProjections();
        startProjections(next);
    }

    private void startProjections(Release next) {
        release = next;
        report = targets.startReport(next, service, application());
        history = targets.startHistory(next, service, application());
    }

    private void closeProjections() {
        if (process != null) {
            report.close();
            history.close();
        }
    }

    CompletionStage<?> stop() {
        closeApi();
        MurmurationNode stopping = process;
        process = null;
        return stopping == null ? CompletableFuture.allOf() : stopping.stop();
    }

    Release release() {
        return release;
    }

    Application application() {
        return build.application();
    }

    ShardedService service() {
        return service;
    }

    Projection report() {
        return report;
    }

    Projection history() {
        return history;
    }

    /** Opens the tenants' API at its first use. A token is its holder's name, which begins with the tenant. */
    URI api() {
        if (api == null) {
            api = application()
                    .expose(HttpApi.of(process.system(), service))
                    .bearerTokens(Optional::of)
                    .recordingCallers()
                    .scoping((caller, tenant) -> caller.startsWith(tenant + "."))
                    .configured(ConfigFactory.parseMap(Map.of("host", "127.0.0.1", "port", 0)))
                    .bind();
        }
        return api.uri();
    }

    private void closeApi() {
        if (api != null) {
            api.close();
            api = null;
        }
    }

    String url() {
        return host.url();
    }

    <R> R query(Query<R> query) {
        return join(service.query(query));
    }

    /** The replicas of shards that have started so far. */
    List<Replica<?>> shards() {
        return process == null
                ? List.of()
                : Murmuration.get(process.system()).replicas().stream()
                        .filter(replica ->
                                !replica.group().equals(service.definition().placementGroup()))
                        .toList();
    }

    List<Status> statuses() {
        return shards().stream().map(shard -> join(shard.status())).toList();
    }

    /** What {@code murmuration explain} prints, apart from the load of the test's machine. */
    List<Finding> findings() {
        return shards().stream()
                .flatMap(shard -> join(shard.explain()).findings().stream())
                .filter(finding -> finding.kind() != Finding.Kind.CPU_STARVED)
                .toList();
    }

    boolean serves() {
        List<Status> all = statuses();
        return all.size() == release.shards
                && all.stream()
                        .allMatch(status -> status.leader() != null
                                && status.problem() == null
                                && status.commit() > 0
                                && status.applied() >= status.commit());
    }

    /** Whether it may still find entities that its release cannot read. */
    boolean isScanning() throws IOException {
        try (InputStream in = URI.create(url() + "/murmuration/explain").toURL().openStream()) {
            return !JSON.readTree(in).required("scanning").isEmpty();
        }
    }

    /** Takes snapshots that hold all acknowledged writes. */
    void snapshot() {
        shards().forEach(Node::snapshot);
    }

    private static void snapshot(Replica<?> shard) {
        join(shard.read(state -> true));
        join(shard.admin().snapshot(TIMEOUT));
    }
}
