package io.murmuration.actor.format;

import io.murmuration.core.model.Epoch;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.LogRpc.AppendEntries;
import io.murmuration.core.model.LogRpc.Distrusted;
import io.murmuration.core.model.LogRpc.Matched;
import io.murmuration.core.model.LogRpc.Mismatched;
import io.murmuration.core.model.LogRpc.Outdated;
import io.murmuration.core.model.LogRpc.SnapshotOffer;
import io.murmuration.core.model.LogRpc.TypesKnown;
import io.murmuration.core.model.MachineRpc;
import io.murmuration.core.model.MachineRpc.OutcomeHash;
import io.murmuration.core.model.ManagedState.Retention;
import io.murmuration.core.model.Rpc;
import io.murmuration.core.model.SnapshotRpc;
import io.murmuration.core.model.SnapshotRpc.Held;
import io.murmuration.core.model.SnapshotRpc.SnapshotArrived;
import io.murmuration.core.model.SnapshotRpc.SnapshotChunk;
import io.murmuration.core.model.SnapshotRpc.SnapshotGone;
import io.murmuration.core.model.SnapshotRpc.SnapshotHeld;
import io.murmuration.core.model.SnapshotRpc.SnapshotId;
import io.murmuration.core.model.SnapshotRpc.SnapshotPull;
import io.murmuration.core.model.SnapshotRpc.SnapshotWanted;
import java.util.List;
import java.util.Set;

/** The binary formats of log replication, divergence detection and snapshot transfer messages. */
final class LogFormats {
    /** The first version of {@link AppendEntries} that ends with a nonce. */
    private static final int WITH_NONCE = 5;

    /** The version of a level's confirmation, and of the request for it, that covers the machine version. */
    private static final int WITH_MACHINE_VERSION = 2;

    /** The version of a {@link SnapshotPull} that limits the chunk's size. */
    private static final int WITH_LENGTH = 2;

    /** The version of a schema report that has the digest of a release. */
    private static final int WITH_DIGEST = 2;

    private LogFormats() {}

    /** {@return a format for each {@link LogRpc}} */
    static List<Format<? extends Rpc>> log() {
        return List.of(
                new Format<>("ae", 2, 9, AppendEntries.class, LogFormats::write, LogFormats::appendEntries),
                Format.first("ep", LogRpc.EntryPiece.class, LogFormats::write, LogFormats::entryPiece),
                Format.first("eh", LogRpc.PiecesHeld.class, LogFormats::write, LogFormats::piecesHeld),
                Format.first(
                        "ee",
                        LogRpc.EntryEnd.class,
                        (out, end) -> write(out, end.append()),
                        in -> new LogRpc.EntryEnd(appendEntries(in, true))),
                Format.first(
                        "ar",
                        LogRpc.RetainAfter.class,
                        (out, retain) -> {
                            out.number(retain.term());
                            out.number(retain.sequence());
                            out.number(retain.index());
                        },
                        in -> new LogRpc.RetainAfter(in.number(), in.number(), in.number())),
                Format.first("am", Matched.class, LogFormats::write, LogFormats::matched),
                Format.first("ax", Mismatched.class, LogFormats::write, LogFormats::mismatched),
                Format.first("ao", Outdated.class, LogFormats::write, LogFormats::outdated),
                Format.first("at", TypesKnown.class, LogFormats::write, LogFormats::typesKnown),
                Format.first(
                        "ak",
                        LogRpc.ReleaseChecked.class,
                        (out, checked) -> {
                            out.number(checked.term());
                            out.number(checked.sequence());
                            out.text(checked.problem());
                        },
                        in -> new LogRpc.ReleaseChecked(in.number(), in.number(), in.text())),
                Format.first("so", SnapshotOffer.class, LogFormats::write, LogFormats::offer),
                Format.first("ad", Distrusted.class, LogFormats::write, LogFormats::distrusted),
                Format.first("lq", LogRpc.ConfirmLevel.class, LogFormats::write, LogFormats::confirmLevel)
                        .withNextVersionIf(LogRpc.ConfirmLevel::asksVersion),
                Format.first("lc", LogRpc.LevelConfirmed.class, LogFormats::write, LogFormats::levelConfirmed)
                        .withNextVersionIf(message -> message.machineVersion() > 0));
    }

    /** {@return a format for each {@link MachineRpc}} The manifest "mu" is retired. */
    static List<Format<? extends Rpc>> machine() {
        return List.of(
                Format.first(
                        "mh",
                        OutcomeHash.class,
                        (out, hash) -> {
                            out.number(hash.index());
                            out.fixed(hash.shape());
                            out.fixed(hash.chain());
                        },
                        in -> new OutcomeHash(in.number(), in.fixed(), in.fixed())),
                Format.first(
                        "mk",
                        MachineRpc.KeySpace.class,
                        (out, report) -> out.number(report.bytes()),
                        in -> new MachineRpc.KeySpace(in.number())),
                retains(),
                Format.first(
                        "mc",
                        MachineRpc.CheckRelease.class,
                        (out, asked) -> {
                            out.number(asked.term());
                            out.number(asked.index());
                        },
                        in -> new MachineRpc.CheckRelease(in.number(), in.number())),
                Format.first(
                        "mf",
                        MachineRpc.StillFolding.class,
                        (out, report) -> {
                            out.text(report.command());
                            out.number(report.validNanos());
                            out.flag(report.overdue());
                        },
                        in -> new MachineRpc.StillFolding(in.text(), in.number(), in.flag())),
                Format.first(
                        "md",
                        MachineRpc.Declares.class,
                        (out, message) -> {
                            out.list(message.relations(), BinaryOutput::text);
                            out.flag(message.asks());
                        },
                        in -> new MachineRpc.Declares(in.list(BinaryInput::text), in.flag())),
                Format.first(
                                "ms",
                                MachineRpc.SchemaReport.class,
                                (out, report) -> {
                                    out.number(report.applied());
                                    out.flag(report.asks());
                                    List.of(report.indices(), report.dropping(), report.outdated(), report.mismatched())
                                            .forEach(names -> out.list(names, BinaryOutput::text));
                                    if (!report.digest().isEmpty()) {
                                        out.text(report.digest());
                                    }
                                },
                                in -> new MachineRpc.SchemaReport(
                                        in.number(),
                                        in.flag(),
                                        in.list(BinaryInput::text),
                                        in.list(BinaryInput::text),
                                        in.list(BinaryInput::text),
                                        in.list(BinaryInput::text),
                                        in.version() >= WITH_DIGEST ? in.text() : ""))
                        .withNextVersionIf(report -> !report.digest().isEmpty()));
    }

    private static Format<MachineRpc.Retains> retains() {
        return Format.first(
                "mt",
                MachineRpc.Retains.class,
                (out, report) -> {
                    out.number(report.keys().millis());
                    out.number(report.keys().bytes());
                    out.number(report.events().millis());
                    out.number(report.events().bytes());
                    out.flag(report.asks());
                },
                in -> new MachineRpc.Retains(
                        new Retention(in.number(), in.number()), new Retention(in.number(), in.number()), in.flag()));
    }

    /** {@return a format for each {@link SnapshotRpc}} */
    static List<Format<? extends Rpc>> snapshot() {
        return List.of(
                Format.first(
                        "sw",
                        SnapshotWanted.class,
                        (out, wanted) -> out.number(wanted.index()),
                        in -> new SnapshotWanted(in.number())),
                Format.first(
                        "sh",
                        SnapshotHeld.class,
                        (out, held) -> write(out, held.snapshot()),
                        in -> new SnapshotHeld(held(in))),
                Format.first(
                        "sa",
                        SnapshotArrived.class,
                        (out, arrived) -> write(out, arrived.id()),
                        in -> new SnapshotArrived(snapshotId(in))),
                Format.first("sp", SnapshotPull.class, LogFormats::write, LogFormats::pull)
                        .withNextVersionIf(pull -> pull.length() > 0),
                Format.first("sc", SnapshotChunk.class, LogFormats::write, LogFormats::chunk),
                Format.first(
                        "sg",
                        SnapshotGone.class,
                        (out, gone) -> write(out, gone.id()),
                        in -> new SnapshotGone(snapshotId(in))));
    }

    private static void write(BinaryOutput out, AppendEntries message) {
        out.number(message.term());
        out.number(message.sequence());
        ModelFormat.write(out, message.previous());
        EntryFormat.write(out, message.entries());
        out.number(message.commit());
        out.fixed(message.nonce());
    }

    private static AppendEntries appendEntries(BinaryInput in) {
        return appendEntries(in, in.version() >= WITH_NONCE);
    }

    private static AppendEntries appendEntries(BinaryInput in, boolean withNonce) {
        return new AppendEntries(
                in.number(),
                in.number(),
                ModelFormat.entryId(in),
                EntryFormat.entries(in),
                in.number(),
                withNonce ? in.fixed() : Epoch.NO_NONCE);
    }

    private static void write(BinaryOutput out, LogRpc.EntryPiece message) {
        out.number(message.term());
        out.number(message.sequence());
        ModelFormat.write(out, message.previous());
        ModelFormat.write(out, message.entry());
        out.signed(message.timeMillis());
        out.number(message.size());
        out.number(message.offset());
        out.blocks(message.bytes());
    }

    private static LogRpc.EntryPiece entryPiece(BinaryInput in) {
        return new LogRpc.EntryPiece(
                in.number(),
                in.number(),
                ModelFormat.entryId(in),
                ModelFormat.entryId(in),
                in.signed(),
                Math.toIntExact(in.number()),
                Math.toIntExact(in.number()),
                in.blocks());
    }

    private static void write(BinaryOutput out, LogRpc.PiecesHeld message) {
        out.number(message.term());
        out.number(message.sequence());
        out.number(message.index());
        out.number(message.bytes());
    }

    private static LogRpc.PiecesHeld piecesHeld(BinaryInput in) {
        return new LogRpc.PiecesHeld(in.number(), in.number(), in.number(), Math.toIntExact(in.number()));
    }

    private static void write(BinaryOutput out, Matched message) {
        out.number(message.term());
        out.number(message.sequence());
        out.number(message.matched());
    }

    private static Matched matched(BinaryInput in) {
        return new Matched(in.number(), in.number(), in.number());
    }

    private static void write(BinaryOutput out, Mismatched message) {
        out.number(message.term());
        out.number(message.sequence());
        ModelFormat.write(out, message.hint());
    }

    private static Mismatched mismatched(BinaryInput in) {
        return new Mismatched(in.number(), in.number(), ModelFormat.entryId(in));
    }

    private static void write(BinaryOutput out, Outdated message) {
        out.number(message.term());
        out.number(message.sequence());
    }

    private static Outdated outdated(BinaryInput in) {
        return new Outdated(in.number(), in.number());
    }

    private static void write(BinaryOutput out, Distrusted message) {
        out.number(message.term());
        out.number(message.sequence());
        out.uuid(message.incarnation());
        out.number(message.acknowledged());
    }

    private static Distrusted distrusted(BinaryInput in) {
        return new Distrusted(in.number(), in.number(), in.uuid(), in.number());
    }

    private static void write(BinaryOutput out, TypesKnown message) {
        out.number(message.term());
        out.number(message.sequence());
        out.list(message.types().stream().sorted().toList(), BinaryOutput::text);
    }

    private static TypesKnown typesKnown(BinaryInput in) {
        return new TypesKnown(in.number(), in.number(), Set.copyOf(in.list(BinaryInput::text)));
    }

    private static void write(BinaryOutput out, LogRpc.ConfirmLevel message) {
        out.number(message.term());
        out.number(message.sequence());
    }

    private static LogRpc.ConfirmLevel confirmLevel(BinaryInput in) {
        return new LogRpc.ConfirmLevel(in.number(), in.number(), in.version() >= WITH_MACHINE_VERSION);
    }

    private static void write(BinaryOutput out, LogRpc.LevelConfirmed message) {
        out.number(message.term());
        out.number(message.sequence());
        out.number(message.featureLevel());
        if (message.machineVersion() > 0) {
            out.number(message.machineVersion());
        }
    }

    private static LogRpc.LevelConfirmed levelConfirmed(BinaryInput in) {
        return new LogRpc.LevelConfirmed(
                in.number(),
                in.number(),
                Math.toIntExact(in.number()),
                in.version() >= WITH_MACHINE_VERSION ? Math.toIntExact(in.number()) : 0);
    }

    private static void write(BinaryOutput out, SnapshotId id) {
        ModelFormat.write(out, id.holder());
        out.number(id.index());
        out.fixed(id.checksum());
    }

    private static SnapshotId snapshotId(BinaryInput in) {
        return new SnapshotId(ModelFormat.peer(in), in.number(), in.fixed());
    }

    private static void write(BinaryOutput out, SnapshotOffer message) {
        out.number(message.term());
        out.number(message.sequence());
        write(out, message.snapshot());
    }

    private static SnapshotOffer offer(BinaryInput in) {
        return new SnapshotOffer(in.number(), in.number(), held(in));
    }

    private static void write(BinaryOutput out, Held held) {
        write(out, held.id());
        ModelFormat.write(out, held.last());
        out.number(held.size());
    }

    private static Held held(BinaryInput in) {
        return new Held(snapshotId(in), ModelFormat.entryId(in), in.number());
    }

    private static void write(BinaryOutput out, SnapshotPull message) {
        write(out, message.id());
        out.number(message.offset());
        if (message.length() > 0) {
            out.number(message.length());
        }
    }

    private static SnapshotPull pull(BinaryInput in) {
        return new SnapshotPull(
                snapshotId(in), in.number(), in.version() >= WITH_LENGTH ? Math.toIntExact(in.number()) : 0);
    }

    private static void write(BinaryOutput out, SnapshotChunk message) {
        write(out, message.id());
        out.number(message.offset());
        out.blocks(message.bytes());
        out.flag(message.last());
    }

    private static SnapshotChunk chunk(BinaryInput in) {
        return new SnapshotChunk(snapshotId(in), in.number(), in.blocks(), in.flag());
    }
}
