package io.murmuration.bootstrap.admin;

import io.murmuration.Backup;
import io.murmuration.BackupInfo;
import io.murmuration.Replica;
import io.murmuration.bootstrap.admin.json.GroupDocuments.BackupTaken;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Holds backups from the time they are taken until they are downloaded. Their number is bounded, and one whose download
 * does not start or stalls is dropped. A download that keeps moving has no limit on its size or duration. Thread-safe.
 */
final class Backups {
    static final int HELD_MAX = 2;

    private final ActorSystem system;
    private final Duration stallTimeout;
    private final Semaphore slots = new Semaphore(HELD_MAX);
    private final Map<String, Backup> waiting = new ConcurrentHashMap<>();
    /** The backups whose stream has not started. The code that removes an id takes over its slot. */
    private final Set<String> unstarted = ConcurrentHashMap.newKeySet();

    Backups(ActorSystem system, Duration stallTimeout) {
        this.system = system;
        this.stallTimeout = stallTimeout;
    }

    /** Takes a backup if a slot is free, and describes it. */
    CompletionStage<BackupTaken> take(Supplier<CompletionStage<Backup>> taker) {
        if (!slots.tryAcquire()) {
            throw ApiException.busy(HELD_MAX + " backups are in progress on this node. Retry when one has ended.");
        }
        return CompletableFuture.completedStage(taker)
                .thenCompose(Supplier::get)
                .thenApply(this::hold)
                .whenComplete((held, failure) -> {
                    if (failure != null) {
                        slots.release();
                    }
                });
    }

    private BackupTaken hold(Backup backup) {
        String id = UUID.randomUUID().toString();
        unstarted.add(id);
        waiting.put(id, backup);
        system.scheduler().scheduleOnce(stallTimeout, () -> expire(id), system.dispatcher());
        BackupInfo info = backup.info();
        return new BackupTaken(
                id, info.group(), info.groupId(), info.index(), info.taken().toString(), info.bytes());
    }

    /** Also covers a response that is never streamed, because its client has disconnected. */
    private void expire(String id) {
        waiting.remove(id);
        if (unstarted.remove(id)) {
            slots.release();
        }
    }

    /** Records that the caller has stored a backup. A finished download does not show that. */
    static void stored(Replica<?> replica, String taken) {
        try {
            replica.admin().backupStored(Instant.parse(taken));
        } catch (DateTimeParseException | IllegalArgumentException invalid) {
            throw ApiException.badRequest(
                    "\"taken\" is \"" + taken + "\"; it must be the time from the response to the backup request.");
        }
    }

    /** Streams a backup, once. */
    HttpResponse download(String id) {
        Backup backup = waiting.remove(id);
        if (backup == null) {
            throw new ApiException(
                    404,
                    "unknown_backup",
                    "This node holds no backup " + id + ". A backup can be downloaded once, within "
                            + stallTimeout.toSeconds() + " s. Take another one.");
        }
        Source<ByteString, NotUsed> bytes = backup.source()
                .backpressureTimeout(stallTimeout)
                .watchTermination((none, ended) -> {
                    if (unstarted.remove(id)) {
                        ended.whenCompleteAsync((done, failure) -> slots.release(), Runnable::run);
                    }
                    return none;
                });
        return HttpResponse.create()
                .addHeader(RawHeader.create("Cache-Control", "no-store"))
                .withEntity(HttpEntities.create(
                        ContentTypes.APPLICATION_OCTET_STREAM, backup.info().bytes(), bytes));
    }
}
