package io.murmuration.data.archive;

import io.murmuration.data.archive.ArchiveSource.Position;
import io.murmuration.data.archive.ArchiveSource.Readiness;
import io.murmuration.data.archive.ArchiveSource.Unavailable;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Finds the entries after which a timeline begins, and refuses groups whose logs could not be restored. */
final class TimelineStart {
    /** A new or upgraded group activates its feature level and stores its schema within moments. */
    static final long READY_WAIT_NANOS = 15_000_000_000L;

    private final Archiver.Host host;
    private final ArchiveDirectory directory;
    private @Nullable Long unreadySince;

    TimelineStart(Archiver.Host host, ArchiveDirectory directory) {
        this.host = host;
        this.directory = directory;
    }

    /** Returns a position of each log. */
    List<Position> positions(Replicas replicas) throws IOException, Unavailable {
        List<String> groups = replicas.survey().layout().logs();
        Map<String, Position> found = new ConcurrentHashMap<>();
        Map<String, Unavailable> failures = new ConcurrentHashMap<>();
        var _ = new Lanes(host.requests()).run(groups, () -> !failures.isEmpty(), group -> {
            try {
                found.put(group, replicas.locate(host.source(), group, null).position());
            } catch (Unavailable failure) {
                failures.put(group, failure);
            }
            return false;
        });
        for (String group : groups) {
            Position position = found.get(group);
            if (position != null && position.readiness() != Readiness.READY) {
                throw unready(group, position.readiness());
            }
        }
        unreadySince = null;
        for (String group : groups) {
            Unavailable failure = failures.get(group);
            if (failure != null) {
                throw failure;
            }
        }
        return groups.stream()
                .map(group -> Objects.requireNonNull(found.get(group)))
                .toList();
    }

    private Unavailable unready(String group, Readiness readiness) {
        String why = "Group " + group + " cannot be archived, because " + reason(readiness);
        long now = host.nanos().getAsLong();
        long since = unreadySince == null ? now : unreadySince;
        unreadySince = since;
        // A restored service may take long, and an archiver that has worked before must not give up on it.
        boolean isFirstRun = directory.newest() == null;
        if (readiness == Readiness.PLAIN_STATE || (isFirstRun && now - since >= READY_WAIT_NANOS)) {
            throw new ArchiveRefused(why);
        }
        return new Unavailable(why);
    }

    private static String reason(Readiness readiness) {
        return switch (readiness) {
            case PLAIN_STATE ->
                "it has a plain state instead of entities. Its log holds commands without their results, so a restore"
                        + " would need the folds of every past release. Schedule murmuration backup without --follow.";
            case LOW_LEVEL ->
                "its leader has not activated the feature level yet. Run murmuration explain to see what it waits for.";
            case NO_SCHEMA ->
                "its leader has not stored the schema yet, which precedes the first logged result. Run murmuration"
                        + " explain to see what it waits for.";
            case READY -> throw new IllegalArgumentException("A group that is ready is not refused.");
        };
    }
}
