package io.murmuration.bootstrap.admin;

import io.murmuration.Replica;
import io.murmuration.actor.gateway.GatewayArchive;
import io.murmuration.actor.gateway.GatewayReplica;
import io.murmuration.bootstrap.admin.json.BatchFormat;
import io.murmuration.bootstrap.admin.json.GroupDocuments.LogPosition;
import io.murmuration.bootstrap.admin.json.NodeDocuments.NodeName;
import io.murmuration.core.model.Blocks;
import io.murmuration.data.archive.ArchiveSource.Pins;
import io.murmuration.data.archive.Timeline;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** The routes through which {@code backup --follow} copies the logs of this node's replicas. Thread-safe. */
final class ArchiveRoutes {
    /** Enough for two archivers. */
    private static final int READS_MAX = 8;

    private static final int CALLERS_MAX = 64;
    private static final long AGE_MILLIS_MAX = Long.MAX_VALUE / 2;
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(8);
    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration LOG_PERIOD = Duration.ofHours(1);

    private final LocalNode node;
    private final Semaphore reads = new Semaphore(READS_MAX);
    private final Set<String> loggedCallers = new HashSet<>();
    private long loggedSince = System.nanoTime();

    ArchiveRoutes(LocalNode node) {
        this.node = node;
    }

    /** An archiver sends many requests per second, so the log names each caller only once an hour. */
    synchronized boolean logs(String caller) {
        if (System.nanoTime() - loggedSince > LOG_PERIOD.toNanos() || loggedCallers.size() == CALLERS_MAX) {
            loggedSince = System.nanoTime();
            loggedCallers.clear();
        }
        return loggedCallers.add(caller);
    }

    CompletionStage<HttpResponse> position(String group, RequestBody body) {
        return archive(node.replica(group))
                .position(timeout(body.allowing()))
                .thenApply(found -> Documents.response(
                        200,
                        new LogPosition(
                                group,
                                found.groupId(),
                                found.mark().index(),
                                found.mark().term(),
                                found.mark().nonce(),
                                found.readiness().name(),
                                found.epochs())));
    }

    CompletionStage<HttpResponse> entries(String group, RequestBody body) {
        long after = body.allowing("after", "large").index("after");
        boolean large = body.flag("large");
        Duration timeout = timeout(body);
        GatewayArchive archive = archive(node.replica(group));
        if (!reads.tryAcquire()) {
            throw ApiException.busy(READS_MAX + " reads of logs are in progress on this node. Retry in a moment.");
        }
        return archive.read(after, large, timeout)
                .thenApply(batch -> binary(BatchFormat.write(batch)))
                .whenComplete((response, failure) -> reads.release());
    }

    private static HttpResponse binary(Blocks bytes) {
        return HttpResponse.create()
                .addHeader(RawHeader.create("Cache-Control", "no-store"))
                .withEntity(HttpEntities.create(
                        ContentTypes.APPLICATION_OCTET_STREAM,
                        bytes.size(),
                        Source.from(bytes.arrays())
                                .map(ByteString::fromArrayUnsafe)
                                .backpressureTimeout(STALL_TIMEOUT)));
    }

    /** A group without a replica on this node is no error, because it may just have moved. */
    CompletionStage<HttpResponse> pin(RequestBody body) {
        String timeline = body.allowing(
                        "timeline", "indices", "intervalMillis", "restorableMillis", "archiver", "ageMillis")
                .name("timeline");
        if (!timeline.matches(Timeline.ID)) {
            throw ApiException.badRequest(
                    "\"timeline\" must be the id of a timeline, such as 20300101T120000Z-0a1b2c3d.");
        }
        Duration interval = body.duration("intervalMillis");
        if (interval.compareTo(Pins.INTERVAL_MAX) > 0) {
            throw ApiException.badRequest("\"intervalMillis\" must be at most " + Pins.INTERVAL_MAX.toMillis() + ".");
        }
        String archiver = body.name("archiver");
        if (!archiver.matches(Pins.ARCHIVER)) {
            throw ApiException.badRequest("\"archiver\" must be eight hexadecimal digits, such as 0a1b2c3d.");
        }
        Duration age = Duration.ofMillis(Math.min(body.index("ageMillis"), AGE_MILLIS_MAX));
        Pins pins =
                new Pins(archiver, timeline, body.indices("indices"), interval, body.index("restorableMillis"), age);
        node.replicas().forEach(replica -> archive(replica).pin(pins));
        return CompletableFuture.completedStage(Documents.response(200, new NodeName(node.name())));
    }

    private static GatewayArchive archive(Replica<?> replica) {
        return ((GatewayReplica<?>) replica).archive();
    }

    private static Duration timeout(RequestBody body) {
        return Collections.min(List.of(READ_TIMEOUT, body.timeout()));
    }
}
