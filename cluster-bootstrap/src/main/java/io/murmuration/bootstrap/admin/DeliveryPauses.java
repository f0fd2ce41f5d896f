package io.murmuration.bootstrap.admin;

import io.murmuration.NotAppliedException;
import io.murmuration.bootstrap.admin.json.ServiceDocuments.Paused;
import io.murmuration.bootstrap.admin.json.ServiceDocuments.Resumed;
import io.murmuration.sharding.ShardedService;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The admin requests that pause and resume the commands between a service's shards, for a backup. */
final class DeliveryPauses {
    private static final String ID = "pause";
    private static final String LEASE = "leaseMillis";

    private DeliveryPauses() {}

    static Operations.Work pause(ShardedService service, RequestBody body) {
        UUID id = id(body.allowing(ID, LEASE));
        Duration lease = body.duration(LEASE);
        return work(
                service.admin()
                        .pauseDeliveries(id, lease, body.timeout())
                        .thenApply(paused -> new Paused(service.group(), id, lease.toMillis())),
                "Waiting for all shards to pause.");
    }

    static Operations.Work resume(ShardedService service, RequestBody body) {
        UUID id = id(body.allowing(ID));
        return work(
                service.admin()
                        .resumeDeliveries(id, body.timeout())
                        .thenApply(why -> new Resumed(service.group(), id, why.isEmpty(), why.orElse(null))),
                "Waiting for all shards to resume.");
    }

    private static UUID id(RequestBody body) {
        String id = body.name(ID);
        if (!id.matches("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}")) {
            throw ApiException.badRequest("\"" + ID + "\" is \"" + id + "\"; it must be a UUID, new for each pause.");
        }
        return UUID.fromString(id);
    }

    private static Operations.Work work(CompletionStage<?> result, String progress) {
        return Operations.Work.of(
                result.exceptionallyCompose(failure -> CompletableFuture.failedStage(translate(failure))),
                () -> progress);
    }

    /** The pause has ended already, or a shard has too many. */
    private static Throwable translate(Throwable failure) {
        Throwable cause = ApiException.unwrap(failure);
        return cause instanceof IllegalStateException || cause instanceof NotAppliedException.Rejected
                ? ApiException.declined(String.valueOf(cause.getMessage()))
                : cause;
    }
}
