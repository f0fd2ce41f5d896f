package io.murmuration.actor.format;

import io.murmuration.core.model.StoreRecord;
import io.murmuration.core.model.StoreRecord.BallotCast;
import io.murmuration.core.model.StoreRecord.Base;
import io.murmuration.core.model.StoreRecord.EntriesAppended;
import io.murmuration.core.model.StoreRecord.Founded;
import io.murmuration.core.model.StoreRecord.PrefixDropped;
import io.murmuration.core.model.StoreRecord.Prepared;
import io.murmuration.core.model.StoreRecord.SnapshotInstalled;
import java.util.List;

/** The binary formats of a replica's journal records. Each must stay readable for as long as a journal may hold it. */
final class RecordFormats {
    /** Of records with a {@link Base} whose members have a feature level. One before any activation has version 3. */
    private static final int BASE_WITH_LEVEL = 4;

    private RecordFormats() {}

    /** {@return a format for each {@link StoreRecord}} */
    static List<Format<? extends StoreRecord>> records() {
        return List.of(
                Format.first(
                        "p",
                        Prepared.class,
                        (out, prepared) -> out.uuid(prepared.incarnation()),
                        in -> new Prepared(in.uuid())),
                Format.first("f", Founded.class, RecordFormats::write, RecordFormats::founded),
                Format.first(
                        "b",
                        BallotCast.class,
                        (out, cast) -> ModelFormat.write(out, cast.ballot()),
                        in -> new BallotCast(ModelFormat.ballot(in))),
                new Format<>(
                        "e",
                        2,
                        8,
                        EntriesAppended.class,
                        (out, appended) -> EntryFormat.write(out, appended.entries()),
                        in -> new EntriesAppended(EntryFormat.entries(in))),
                new Format<>(
                                "d",
                                3,
                                PrefixDropped.class,
                                (out, dropped) -> write(out, dropped.base()),
                                in -> new PrefixDropped(base(in)))
                        .withNextVersionIf(dropped ->
                                ModelFormat.hasFeatureLevel(dropped.base().members())),
                new Format<>("s", 3, SnapshotInstalled.class, RecordFormats::write, RecordFormats::installed)
                        .withNextVersionIf(installed ->
                                ModelFormat.hasFeatureLevel(installed.base().members())));
    }

    private static void write(BinaryOutput out, Founded founded) {
        out.uuid(founded.group());
        ModelFormat.write(out, founded.members());
    }

    private static Founded founded(BinaryInput in) {
        return new Founded(in.uuid(), ModelFormat.members(in));
    }

    private static void write(BinaryOutput out, SnapshotInstalled installed) {
        write(out, installed.base());
        out.optional(installed.kept(), ModelFormat::write);
    }

    private static SnapshotInstalled installed(BinaryInput in) {
        return new SnapshotInstalled(base(in), in.optional(ModelFormat::entryId));
    }

    private static void write(BinaryOutput out, Base base) {
        out.uuid(base.group());
        out.uuid(base.incarnation());
        ModelFormat.write(out, base.founded());
        ModelFormat.writeWithLevel(out, base.members());
        ModelFormat.write(out, base.ballot());
        ModelFormat.write(out, base.last());
    }

    private static Base base(BinaryInput in) {
        return new Base(
                in.uuid(),
                in.uuid(),
                ModelFormat.members(in),
                ModelFormat.membersWithLevel(in, in.version() >= BASE_WITH_LEVEL),
                ModelFormat.ballot(in),
                ModelFormat.entryId(in));
    }
}
