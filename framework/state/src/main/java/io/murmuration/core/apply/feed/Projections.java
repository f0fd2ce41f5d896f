package io.murmuration.core.apply.feed;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.table.Row;
import io.murmuration.machine.internal.Kinds;
import java.util.ArrayList;
import java.util.List;

/** Applies logged changes to the {@link ProjectionRecord}s of a group. Replay depends on all of this. */
public final class Projections {
    /** Their records fit into one message. */
    private static final int COUNT_MAX = 64;

    /** A change is logged as its name, a space and a record. */
    public enum Change {
        /** Replaces the record if it still has this revision. */
        REPORT,
        REBUILD,
        FORGET;

        public String of(ProjectionRecord projection) {
            return name() + " " + projection.text();
        }
    }

    private final FeedTable table;

    Projections(FeedTable table) {
        this.table = table;
    }

    /** The record with a name, or all for an empty one. */
    List<ProjectionRecord> named(String name) {
        List<byte[]> rows = new ArrayList<>();
        if (name.isEmpty()) {
            table.current().scan(FeedTable.PROJECTIONS, FeedTable.HEAD, false, cell -> rows.add(cell.stored()));
        } else {
            rows.add(table.current().valueOf(FeedTable.projection(name)));
        }
        return rows.stream()
                .filter(row -> row.length > 0)
                .map(row -> ProjectionRecord.parse(new String(row, UTF_8)))
                .toList();
    }

    /** While projections are {@code held}, no instance can become the owner of one. */
    public Reply apply(String logged, long index, long millis, long elapsedMillis, boolean held) {
        Change change;
        ProjectionRecord next;
        try {
            String[] parts = logged.split(" ", 2);
            change = Change.valueOf(parts[0]);
            next = ProjectionRecord.parse(parts[parts.length - 1]);
            Kinds.requireName("projection", next.name());
        } catch (IllegalArgumentException malformed) {
            return new Reply.Declined("The change of a projection is malformed.");
        }
        ProjectionRecord stored = named(next.name()).stream().findFirst().orElse(ProjectionRecord.absent(next.name()));
        if (change == Change.REPORT && stored.revision() != next.revision()) {
            return new Reply.Declined("Another node has changed the record of the projection.");
        }
        if (held
                && change == Change.REPORT
                && !next.instance().isEmpty()
                && !next.instance().equals(stored.instance())) {
            return new Reply.Declined("The projections are held until \"murmuration release projections\" is run.");
        }
        if (stored.revision() == 0 && change != Change.REPORT) {
            return new Reply.Declined("No projection with this name has run.");
        }
        if (stored.revision() == 0 && named("").size() >= COUNT_MAX) {
            return new Reply.Declined(
                    "The feed already has " + COUNT_MAX + " projections. Forget one that no longer runs.");
        }
        // The time keeps generations rising after the group was restored from a backup.
        long rebuilt = Math.max(millis, Math.max(stored.wanted(), stored.generation()) + 1);
        ProjectionRecord result = change == Change.REPORT
                ? next.revised(index, elapsedMillis, stored.wanted())
                : stored.revised(index, elapsedMillis, rebuilt);
        table.put(
                FeedTable.projection(next.name()),
                change == Change.FORGET ? Row.DELETED : result.text().getBytes(UTF_8),
                index);
        return Reply.Replied.VOID;
    }
}
