package io.murmuration.actor.format;

import io.murmuration.core.model.Epoch;
import io.murmuration.core.model.FoundingRpc;
import io.murmuration.core.model.Halt;
import io.murmuration.core.model.Lineage;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.NodeRpc;
import io.murmuration.core.model.Rpc;
import io.murmuration.core.model.StoreRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The binary formats of the messages and records that {@code FeatureLevel.LINEAGE} adds. */
final class LineageFormat {

    private static final int NO_HALT = 0;
    private static final int FORK = 1;
    private static final int DUPLICATE = 2;
    private static final int SUPERSEDED = 3;

    private LineageFormat() {}

    static List<Format<? extends Rpc>> messages() {
        return List.of(
                Format.first(
                        "li",
                        LogRpc.LineageIs.class,
                        (out, message) -> {
                            out.number(message.term());
                            out.number(message.sequence());
                            write(out, message.lineage());
                            out.flag(message.active());
                        },
                        in -> new LogRpc.LineageIs(in.number(), in.number(), lineage(in), in.flag())),
                Format.first(
                        "lw",
                        LogRpc.LineageWanted.class,
                        (out, message) -> {
                            out.number(message.term());
                            out.number(message.sequence());
                        },
                        in -> new LogRpc.LineageWanted(in.number(), in.number())),
                Format.first("fl", FoundingRpc.Leads.class, LineageFormat::write, LineageFormat::leads),
                Format.first(
                        "fx",
                        FoundingRpc.Forked.class,
                        (out, message) -> {
                            writeFork(out, message.fork());
                            ModelFormat.write(out, message.last());
                            out.fixed(message.branch());
                        },
                        in -> new FoundingRpc.Forked(fork(in), ModelFormat.entryId(in), in.fixed())),
                Format.first(
                        "fd",
                        FoundingRpc.Deleted.class,
                        (out, message) -> {
                            out.uuid(message.group());
                            out.number(message.index());
                        },
                        in -> new FoundingRpc.Deleted(in.uuid(), in.number())),
                Format.first(
                        "fb",
                        FoundingRpc.HoldsBackup.class,
                        (out, message) -> {
                            out.uuid(message.incarnation());
                            out.fixed(message.origin());
                        },
                        in -> new FoundingRpc.HoldsBackup(in.uuid(), in.fixed())),
                Format.first(
                        "fs",
                        FoundingRpc.Supersedes.class,
                        (out, message) -> {
                            out.uuid(message.predecessor());
                            ModelFormat.write(out, message.members());
                        },
                        in -> new FoundingRpc.Supersedes(in.uuid(), ModelFormat.members(in))),
                Format.first(
                        "nd",
                        NodeRpc.IsDeleted.class,
                        (out, message) -> out.text(message.name()),
                        in -> new NodeRpc.IsDeleted(in.text())));
    }

    static List<Format<? extends StoreRecord>> records() {
        return List.of(
                Format.first(
                        "c",
                        StoreRecord.CommitNoted.class,
                        (out, noted) -> out.number(noted.index()),
                        in -> new StoreRecord.CommitNoted(in.number())),
                Format.first(
                        "l",
                        StoreRecord.LineageNoted.class,
                        (out, noted) -> write(out, noted.lineage()),
                        in -> new StoreRecord.LineageNoted(lineage(in))),
                Format.first(
                        "h",
                        StoreRecord.HaltSet.class,
                        (out, set) -> writeHalt(out, set.halt()),
                        in -> new StoreRecord.HaltSet(halt(in))),
                Format.first(
                        "r",
                        StoreRecord.Restored.class,
                        (out, restored) -> ModelFormat.write(out, restored.point()),
                        in -> new StoreRecord.Restored(ModelFormat.restorePoint(in))),
                Format.first(
                        "x",
                        StoreRecord.Erased.class,
                        (out, erased) -> {
                            out.uuid(erased.group());
                            out.uuid(erased.incarnation());
                            out.number(erased.deletedAt());
                        },
                        in -> new StoreRecord.Erased(in.uuid(), in.uuid(), in.number())));
    }

    private static void write(BinaryOutput out, FoundingRpc.Leads message) {
        out.uuid(message.group());
        ModelFormat.write(out, message.members());
        ModelFormat.write(out, message.commit());
        write(out, message.lineage());
    }

    private static FoundingRpc.Leads leads(BinaryInput in) {
        return new FoundingRpc.Leads(in.uuid(), ModelFormat.members(in), ModelFormat.entryId(in), lineage(in));
    }

    private static void write(BinaryOutput out, Lineage lineage) {
        out.list(lineage.epochs(), (to, epoch) -> {
            to.number(epoch.term());
            to.fixed(epoch.nonce());
            ModelFormat.write(to, epoch.previous());
        });
    }

    private static Lineage lineage(BinaryInput in) {
        return new Lineage(in.list(each -> new Epoch(each.number(), each.fixed(), ModelFormat.entryId(each))));
    }

    private static void writeFork(BinaryOutput out, Halt.Fork fork) {
        out.number(fork.from());
        out.text(fork.evidence());
    }

    private static Halt.Fork fork(BinaryInput in) {
        return new Halt.Fork(in.number(), in.text());
    }

    private static void writeHalt(BinaryOutput out, @Nullable Halt halt) {
        if (halt instanceof Halt.Fork fork) {
            out.octet(FORK);
            writeFork(out, fork);
        } else if (halt instanceof Halt.Duplicate duplicate) {
            out.octet(DUPLICATE);
            out.uuid(duplicate.original());
            ModelFormat.write(out, duplicate.members());
        } else if (halt instanceof Halt.Superseded superseded) {
            out.octet(SUPERSEDED);
            out.uuid(superseded.successor());
            ModelFormat.write(out, superseded.members());
        } else {
            out.octet(NO_HALT);
        }
    }

    private static @Nullable Halt halt(BinaryInput in) {
        int kind = in.octet();
        return switch (kind) {
            case NO_HALT -> null;
            case FORK -> fork(in);
            case DUPLICATE -> new Halt.Duplicate(in.uuid(), ModelFormat.members(in));
            case SUPERSEDED -> new Halt.Superseded(in.uuid(), ModelFormat.members(in));
            default -> throw new MalformedException("Halt kind " + kind + " is unknown.");
        };
    }
}
