package io.murmuration.data.release;

import static io.murmuration.data.release.Verdict.BREAKING;
import static io.murmuration.data.release.Verdict.STEP;

import io.murmuration.codec.RewrittenValues;
import io.murmuration.core.apply.feed.EventRow;
import io.murmuration.core.apply.feed.FeedLoader;
import io.murmuration.core.apply.leader.UnreadableValues;
import io.murmuration.core.apply.rows.RowFormat;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Snapshot;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.RowCounters;
import io.murmuration.core.model.text.Printable;
import io.murmuration.data.BackupRows;
import io.murmuration.machine.internal.CellKeys;
import io.murmuration.machine.internal.StoredRelations;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decodes every value of a backup file, one at a time.
 *
 * @param relations null for a plain state
 * @param meanings likewise
 */
record BackupScan(
        ReleaseCheck release,
        @Nullable RelationChanges relations,
        @Nullable MeaningChanges meanings) {

    void run(Path file, Snapshot head) throws IOException {
        try {
            var _ = release.codec().decodeHead(head.state());
        } catch (Codec.CodecException unreadable) {
            unreadable("states", unreadable.getMessage());
        }
        ManagedState managed = head.managed();
        Stream.of(managed.timers(), managed.effects(), managed.keys())
                .<Record>flatMap(List::stream)
                .forEach(this::pending);
        try (BackupRows rows = new BackupRows(file)) {
            for (Row row = rows.next(); row != null; row = rows.next()) {
                read(row, managed.rows());
            }
        }
        if (relations != null) {
            relations.finish();
        }
    }

    private void read(Row row, @Nullable RowCounters counters) {
        byte[] key = row.key();
        if (relations != null && CellKeys.holdsValue(key)) {
            String relation = StoredRelations.nameOf(key);
            if (relations.declares(relation)) {
                String what = "values of the " + StoredRelations.label(relation);
                Encoded stored = Row.entityOf(row.value());
                Object value = decoded(() -> release.codec().decodeCell(key, stored), what, CellKeys.describe(key));
                requireUnchanged(stored, value, what, CellKeys.describe(key));
                relations.addValue(key, value);
            }
        } else if (relations != null && CellKeys.isBelowEntity(key)) {
            relations.addCell(key);
        } else if (FeedLoader.isEvent(row) && release.machine().options().publishing() == null) {
            release.feedRemoved(relations != null && relations.isDescribed());
        } else if (FeedLoader.isEvent(row)) {
            EventRow event = EventRow.of(row.value());
            String why = UnreadableValues.whyNotEvent(event.value(), release.machine(), release.codec());
            if (why != null) {
                unreadable("events", example(event.key(), why));
            } else {
                requireUnchanged(event.value(), release.codec().decode(event.value()), "events", event.key());
            }
        } else if (counters != null) {
            pending(RowFormat.liveContentOf(row, counters));
        }
    }

    private void pending(@Nullable Record content) {
        if (content instanceof ManagedState.Timer timer && (relations == null || !relations.drops(timer))) {
            String why = UnreadableValues.whyNot(timer, release.machine(), release.codec());
            if (why != null && timer.hold() instanceof ManagedState.SetAside) {
                release.report()
                        .count(
                                STEP,
                                "This release cannot read timers that are set aside. Retry or discard" + " them first.",
                                example(timer.key(), why));
            } else if (why != null) {
                unreadable("timers", example(timer.key(), why));
            } else if (meanings != null) {
                meanings.addTimer(timer);
                requireUnchanged(timer.command(), release.codec().decode(timer.command()), "timers", timer.key());
            }
        } else if (content instanceof ManagedState.Effect effect) {
            String why = UnreadableValues.whyNot(effect, release.machine(), release.codec());
            if (why != null) {
                unreadable("pending effects or sent commands", example(effect.key(), why));
            } else {
                Object value = release.codec().decode(effect.value());
                requireUnchanged(effect.value(), value, "pending effects or sent commands", effect.key());
            }
        } else if (content instanceof ManagedState.Key key) {
            Encoded reply = UnreadableValues.valueOf(key.reply());
            if (reply != null) {
                keptReply(key, reply);
            }
        }
    }

    /** Entities can retire a command. No retry then receives its reply, so the release need not know that type. */
    private void keptReply(ManagedState.Key key, Encoded reply) {
        boolean known = meanings == null || !meanings.isOfRetiredCommand(reply);
        Object value = known ? decoded(reply, "replies of idempotency keys", key.key()) : null;
        requireUnchanged(reply, value, "replies of idempotency keys", key.key());
        if (meanings != null && !meanings.knowsReplies() && (!known || (value != null && !meanings.isAnswer(value)))) {
            release.report()
                    .count(
                            STEP,
                            "Idempotency keys keep replies of a type that no command of this release has. That is"
                                    + " harmless if their command is retired. Otherwise keep its reply, with an alias"
                                    + " if the class was renamed, and add a new command for a new type.",
                            example(
                                    key.key(),
                                    value == null
                                            ? reply.manifest()
                                            : value.getClass().getName()));
        }
    }

    private @Nullable Object decoded(Encoded value, String what, String key) {
        return decoded(() -> release.codec().decode(value), what, key);
    }

    private @Nullable Object decoded(Supplier<Object> decoding, String what, String key) {
        try {
            return decoding.get();
        } catch (Codec.CodecException unreadable) {
            unreadable(what, example(key, unreadable.getMessage()));
            return null;
        }
    }

    private void requireUnchanged(Encoded stored, @Nullable Object value, String what, String key) {
        if (meanings != null) {
            meanings.addValue(stored, key);
        }
        String lost = value == null ? null : RewrittenValues.lostFrom(stored, value, release.codec());
        if (lost != null) {
            release.report()
                    .count(
                            STEP,
                            "This release reads " + what + " as other values than were stored, and any later write"
                                    + " makes that permanent. Check the constructors, aliases and annotations of their"
                                    + " types. Deploy it as it is only if you intend the change.",
                            example(key, "it loses " + Printable.of(lost, 200) + "."));
        }
    }

    private static String example(String key, @Nullable String why) {
        return "Key " + Printable.quoted(key) + ": " + why;
    }

    private void unreadable(String what, @Nullable String example) {
        release.report()
                .count(
                        BREAKING,
                        "This release cannot read " + what + ". Keep their types, or add an alias or" + " a migration.",
                        String.valueOf(example));
    }
}
