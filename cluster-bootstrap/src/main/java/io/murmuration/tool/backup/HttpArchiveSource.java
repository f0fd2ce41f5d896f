package io.murmuration.tool.backup;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.BackupInfo;
import io.murmuration.ReplicaRole;
import io.murmuration.bootstrap.admin.json.BatchFormat;
import io.murmuration.bootstrap.admin.json.GroupDocuments.BackupTaken;
import io.murmuration.bootstrap.admin.json.GroupDocuments.GroupStatus;
import io.murmuration.bootstrap.admin.json.GroupDocuments.LogPosition;
import io.murmuration.bootstrap.admin.json.NodeDocuments.NodeHealth;
import io.murmuration.bootstrap.admin.json.ServiceDocuments.LocalService;
import io.murmuration.bootstrap.admin.json.ServiceDocuments.ServiceList;
import io.murmuration.data.archive.ArchiveSource;
import io.murmuration.tool.cli.ByteProgress;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.cli.Output;
import io.murmuration.tool.client.Connection;
import io.murmuration.tool.client.MemberDiscovery;
import io.murmuration.tool.client.NodeClient;
import io.murmuration.tool.client.RemoteCommand;
import io.murmuration.tool.client.RemoteCommand.Target;
import io.murmuration.tool.client.TimedRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Reaches the nodes of an archive through their admin API. A node's name is its URL. */
final class HttpArchiveSource implements ArchiveSource {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration ENTRIES_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration LARGE_ENTRY_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration DISCOVERY_PERIOD = Duration.ofSeconds(10);
    private static final int RESPONSE_BYTES_MAX = 128 << 20;

    /** Keeps a request below the limit of its body. */
    private static final int PINS_PER_REQUEST = 500;

    /** One node's part of a survey. */
    private record Report(
            NodeClient node,
            @Nullable Layout layout,
            List<GroupStatus> replicas,
            @Nullable CommandException failure) {}

    private interface Request<T> {
        T send(NodeClient node);
    }

    private final Connection connection;
    private final String name;
    private final boolean sharded;
    private final Duration downloadTimeout;
    private final Executor executor;
    private volatile Map<String, NodeClient> nodes;
    private CompletableFuture<?> discovery = CompletableFuture.completedFuture(true);
    private long discoveredAt = System.nanoTime();

    HttpArchiveSource(
            Connection connection,
            List<NodeClient> known,
            String name,
            boolean sharded,
            Duration downloadTimeout,
            Executor executor) {
        this.connection = connection;
        this.nodes = byUrl(known);
        this.name = name;
        this.sharded = sharded;
        this.downloadTimeout = downloadTimeout;
        this.executor = executor;
    }

    private static Map<String, NodeClient> byUrl(List<NodeClient> clients) {
        Map<String, NodeClient> byUrl = new LinkedHashMap<>();
        clients.forEach(node -> byUrl.putIfAbsent(node.url(), node));
        return byUrl;
    }

    @Override
    public synchronized Survey survey() throws Unavailable {
        if (connection.discovers()
                && discovery.isDone()
                && System.nanoTime() - discoveredAt > DISCOVERY_PERIOD.toNanos()) {
            discoveredAt = System.nanoTime();
            discovery = CompletableFuture.runAsync(this::discover, executor);
        }
        List<CompletableFuture<Report>> asked = nodes.values().stream()
                .map(node -> CompletableFuture.supplyAsync(() -> report(node), executor))
                .toList();
        List<Report> reports = asked.stream().map(CompletableFuture::join).toList();
        List<String> failures = new ArrayList<>();
        Survey best = null;
        for (Report report : reports) {
            if (report.failure() != null) {
                failures.add(unavailable(report.failure()).getMessage());
            }
        }
        // After a restore with other shards, a node of the old service may still answer.
        for (Layout layout : reports.stream().map(Report::layout).distinct().toList()) {
            Survey survey =
                    layout == null ? null : new Survey(layout, replicas(layout, reports), failures, clock(reports));
            best = survey != null && (best == null || serving(survey) > serving(best)) ? survey : best;
        }
        if (best == null) {
            throw new Unavailable("No known node runs " + name + ". " + String.join(" ", failures));
        }
        return best;
    }

    /** The header Date has whole seconds, and a server may reuse it for another second. */
    private static @Nullable Instant clock(List<Report> reports) {
        return reports.stream()
                .filter(report -> report.failure() == null)
                .flatMap(report -> report.node().clock().stream())
                .max(Instant::compareTo)
                .map(latest -> latest.plusSeconds(2))
                .orElse(null);
    }

    private static long serving(Survey survey) {
        return survey.replicas().stream().filter(Replica::serves).count();
    }

    /** The listed nodes may all be down or gone, so the others stay known until one of them answers again. */
    private void discover() {
        try {
            nodes = byUrl(new MemberDiscovery(connection.listed()).all());
        } catch (CommandException incomplete) {
            // The survey reports the nodes that do not answer.
        }
    }

    private Report report(NodeClient node) {
        try {
            Layout layout = sharded ? layoutOn(node) : new Layout(0, List.of(name), null);
            NodeClient.Response<NodeHealth<GroupStatus>> statuses =
                    node.read(node.get("groups", REQUEST_TIMEOUT), NodeHealth.class, GroupStatus.class);
            return new Report(node, layout, statuses.value().groups(), null);
        } catch (CommandException failure) {
            return new Report(node, null, List.of(), failure);
        }
    }

    /** This needs no placement group, without which the shards still serve. */
    private @Nullable Layout layoutOn(NodeClient node) {
        for (LocalService service :
                node.get("services", ServiceList.class, REQUEST_TIMEOUT).services()) {
            List<String> groups = BackupTaker.groupsOf(service);
            if (service.service().equals(name) && groups.size() > 1) {
                int shards = groups.size() - 1;
                return new Layout(service.replicationFactor(), groups.subList(0, shards), groups.get(shards));
            }
        }
        return null;
    }

    private static List<Replica> replicas(Layout layout, List<Report> reports) throws Unavailable {
        Set<String> groups = Set.copyOf(layout.groups());
        Map<String, Target> serving = new HashMap<>();
        List<Replica> replicas = new ArrayList<>();
        for (Report report : reports) {
            for (GroupStatus status : report.replicas()) {
                if (!groups.contains(status.group())) {
                    continue;
                }
                Target replica = new Target(report.node(), status);
                Target other = replica.participates() ? serving.putIfAbsent(status.group(), replica) : null;
                if (other != null && !other.status().groupId().equals(status.groupId())) {
                    throw new Unavailable(
                            other.node().url() + " and " + report.node().url() + " run different groups named "
                                    + status.group() + ". List the nodes of one cluster only.");
                }
                // A replica with a finding may still answer, and only a linearizable read can tell.
                boolean serves = status.leader() != null && status.replicaRole().participates();
                replicas.add(new Replica(
                        report.node().url(), status.group(), serves, status.replicaRole() == ReplicaRole.LEADER));
            }
        }
        return replicas;
    }

    @Override
    public Position position(Replica replica) throws Unavailable {
        return ask(replica.node(), node -> position(node, replica.group()));
    }

    private static Position position(NodeClient node, String group) {
        ObjectNode body = Output.object().put("timeoutMillis", REQUEST_TIMEOUT.toMillis());
        LogPosition found = node.read(
                        node.post("groups/" + group + "/log/position", body, RemoteCommand.STATUS_TIMEOUT),
                        LogPosition.class)
                .value();
        try {
            return new Position(
                    found.groupId(),
                    new Mark(found.index(), found.term(), found.nonce()),
                    Readiness.valueOf(found.readiness()),
                    Objects.requireNonNullElse(found.epochs(), List.of()));
        } catch (IllegalArgumentException unknown) {
            throw CommandException.unusable("Group " + group + " reports " + found.readiness()
                    + ", which this command does not know. Use the murmuration command of the nodes' release.");
        }
    }

    @Override
    public Batch read(Replica replica, long after, boolean large) throws Unavailable {
        ObjectNode body = Output.object().put("after", after).put("large", large);
        try {
            return BatchFormat.read(ask(
                    replica.node(),
                    node -> node.postForBytes(
                            "groups/" + replica.group() + "/log/entries",
                            body,
                            RESPONSE_BYTES_MAX,
                            large ? LARGE_ENTRY_TIMEOUT : ENTRIES_TIMEOUT)));
        } catch (IOException invalid) {
            throw new Unavailable(replica.node() + ": " + invalid.getMessage() + ".");
        }
    }

    @Override
    public void pin(String url, Pins pins) throws Unavailable {
        List<Map.Entry<String, Long>> all = List.copyOf(pins.indices().entrySet());
        for (int from = 0; from < all.size(); from += PINS_PER_REQUEST) {
            ObjectNode body = Output.object()
                    .put("timeline", pins.timeline())
                    .put("intervalMillis", pins.interval().toMillis())
                    .put("restorableMillis", pins.restorableMillis())
                    .put("archiver", pins.archiver())
                    .put("ageMillis", pins.age().toMillis());
            ObjectNode indices = body.putObject("indices");
            all.subList(from, Math.min(all.size(), from + PINS_PER_REQUEST))
                    .forEach(pin -> indices.put(pin.getKey(), pin.getValue()));
            var _ = ask(url, node -> node.post("archive/pin", body, REQUEST_TIMEOUT));
        }
    }

    @Override
    public Download backup(Replica replica, Path file) throws Unavailable, IOException {
        NodeClient node = client(replica.node());
        try {
            Target target = new Target(node, node.get("groups/" + replica.group(), GroupStatus.class, REQUEST_TIMEOUT));
            ObjectNode taken = TimedRequest.run(
                    node,
                    target.path("backup"),
                    Output.object(),
                    downloadTimeout,
                    () -> ReplicaDownloads.requireLeader(target));
            // Only the process that took the backup has it, so a successful download shows that it answered this too.
            Mark reached = position(node, replica.group()).mark();
            BackupInfo info = BackupFiles.download(
                    target,
                    node.read(taken, BackupTaken.class).value(),
                    file,
                    downloadTimeout,
                    size -> {},
                    new ByteProgress(line -> {}));
            return new Download(info, reached);
        } catch (CommandException failure) {
            throw unavailable(failure);
        }
    }

    private <T> T ask(String url, Request<T> request) throws Unavailable {
        try {
            return request.send(client(url));
        } catch (CommandException failure) {
            throw unavailable(failure);
        }
    }

    private NodeClient client(String url) throws Unavailable {
        NodeClient node = nodes.get(url);
        if (node == null) {
            throw new Unavailable(url + " is no longer a member.");
        }
        return node;
    }

    /** Throws a failure that waiting does not fix. */
    private static Unavailable unavailable(CommandException failure) {
        if (RemoteCommand.isFinal(failure)) {
            throw failure;
        }
        return new Unavailable(String.valueOf(failure.getMessage()));
    }
}
