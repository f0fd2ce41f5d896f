package io.murmuration.tool.data;

import io.murmuration.core.apply.feed.FeedOffset;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.table.Row;
import io.murmuration.machine.internal.CellKeys;
import io.murmuration.machine.internal.HeldWork;
import io.murmuration.machine.internal.Incarnations;
import io.murmuration.machine.internal.StoredRelations;
import io.murmuration.machine.internal.StoredSchema;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * One piece of a group's data, in a form that does not depend on the number of shards. Times are relative to its
 * shard's.
 */
sealed interface Item {
    /** Stands for the shard of an item that comes from a plain file, or from a line that was added to an export. */
    int NO_SHARD = -1;

    /** Receives all data of a group or service. */
    interface Sink {
        /** Comes first. */
        void begin(Cut cut) throws IOException;

        /** {@code origin} says where the item was read, for an error that shows only later. */
        void accept(int shard, Item item, long origin) throws IOException;

        /** Receives a row about the effects that a restore has undone. Returns whether it keeps what that means. */
        default boolean keepsOutcomes(int shard, Row row) {
            return false;
        }

        /** Follows the items if they have changes of the state for which there are no events. */
        default void stateWasEdited() {}
    }

    /** Where and when the data was taken, and its description if it has one. */
    record Cut(
            Layout layout,
            Instant taken,
            List<Shard> shards,
            @Nullable StoredSchema schema) {}

    /**
     * What a shard's log continues from. It keeps its feature level, or older rules would apply until the next
     * activation. Data from below the floor is raised to it, which is safe because every row is built anew.
     */
    record Shard(
            EntryId last,
            long timeMillis,
            long elapsedMillis,
            int version,
            ManagedState.Retention retention,
            int featureLevel,
            Set<HeldWork> held) {
        public Shard {
            featureLevel = Math.max(featureLevel, FeatureLevel.FLOOR);
        }

        /** The same with a time that is not after the given one. */
        Shard notAfter(Instant time) {
            return new Shard(
                    last,
                    Math.min(timeMillis, time.toEpochMilli()),
                    elapsedMillis,
                    version,
                    retention,
                    featureLevel,
                    held);
        }

        static Shard empty(int version) {
            return new Shard(
                    new EntryId(1, 1), 0, 0, version, ManagedState.Retention.INITIAL, FeatureLevel.FLOOR, Set.of());
        }
    }

    /** An entity. The first kind has an empty name. */
    record Owner(String kind, String key) {
        static @Nullable Owner of(byte[] cell) {
            if (cell.length == 0) {
                return null;
            }
            List<String> names = CellKeys.namesOf(cell);
            return new Owner(names.get(0), names.get(1));
        }

        static byte[] cellOf(@Nullable Owner owner) {
            return owner == null ? new byte[0] : CellKeys.entity(owner.kind, owner.key);
        }
    }

    /** The state of a machine without entities. */
    record State(Object value) implements Item {}

    /** An entity, or unless the table is empty one of its rows. */
    record Cell(Owner owner, String table, String row, Object value, Encoded stored) implements Item {}

    /** An entity awaits the answer to a request. See {@link Incarnations.Awaited}. */
    record Awaited(Owner owner, UUID request, String incarnation) implements Item {}

    /** A timer under its stored key, with any wall-clock time, and why it is set aside. */
    record Timer(
            String key,
            long dueInMillis,
            @Nullable Instant dueAt,
            @Nullable String setAside,
            Encoded command) implements Item {}

    /** An effect, or a command in flight without its envelope. */
    record Effect(
            @Nullable Owner owner, String queue, UUID id, long index, long timeMillis, long ageMillis, Encoded value)
            implements Item {}

    /** The data of a table or kind is left out, because the release drops it. */
    record Dropped(String relation) implements Item {
        String warning() {
            return "The " + StoredRelations.label(relation) + " is dropped, so its data was left out.";
        }
    }

    /** One use of an idempotency key. */
    record Key(
            @Nullable Owner owner, String key, long fingerprint, long contents, long index, long ageMillis, Reply reply)
            implements Item {}

    /** The offset before a feed's oldest event. */
    record FeedStart(FeedOffset offset) implements Item {}

    record Event(String key, FeedOffset offset, long timeMillis, long ageMillis, Encoded value) implements Item {}

    /**
     * A projection, with the number of events that it has had, and whether the state can replace the others.
     * {@code edited} means that its target has the state from before an export was edited.
     */
    record Projection(String name, long count, boolean loadsState, boolean retired, boolean edited) implements Item {}
}
