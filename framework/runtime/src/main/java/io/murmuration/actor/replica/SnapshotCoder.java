package io.murmuration.actor.replica;

import io.murmuration.GroupSettings;
import io.murmuration.actor.SnapshotsMessage.Paused;
import io.murmuration.actor.format.MalformedException;
import io.murmuration.actor.format.SnapshotFormat;
import io.murmuration.actor.memory.MemoryPool;
import io.murmuration.actor.memory.MemoryUse;
import io.murmuration.actor.table.TableSnapshots;
import io.murmuration.core.apply.FoldFailed;
import io.murmuration.core.apply.Image;
import io.murmuration.core.apply.MachineVersions;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Snapshot;
import io.murmuration.core.model.SnapshotRpc.SnapshotId;
import io.murmuration.core.model.Verification;
import io.murmuration.core.model.storage.SuccessorSnapshot;
import io.murmuration.core.model.table.TableFailed;
import io.murmuration.core.snapshot.SnapshotSettings;
import io.murmuration.machine.MachineOptions;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Encodes and decodes a Machine's image. The time grows with the state, so this is never called on a protocol thread.
 * Thread-safe if its functions are.
 *
 * @param encode converts an image to its stored form
 * @param bytesMax the maximum size of a snapshot
 * @param immutable whether an image can be encoded while folding continues
 * @param succeed derives the first image of a restored or recovered group from its predecessor's, which may be null
 * @param tables adds the entities to the snapshots; null if the machine has none
 */
public record SnapshotCoder(
        Function<Object, Snapshot> encode,
        Function<Snapshot, Object> decode,
        long bytesMax,
        Predicate<Object> immutable,
        BiFunction<SuccessorSnapshot, @Nullable Image<?>, Image<?>> succeed,
        @Nullable TableSnapshots tables) {

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotCoder.class);

    /**
     * Creates the coder for a group's Machine. It verifies each snapshot that it encodes. It checks a snapshot's
     * machine version before it decodes the state, which may have types that an older release lacks.
     */
    public static SnapshotCoder of(
            ReplicaContext replica,
            Codec codec,
            MachineOptions options,
            BiFunction<SuccessorSnapshot, @Nullable Image<?>, Image<?>> succeed) {
        return new SnapshotCoder(
                image -> verified((Image<?>) image, replica, codec),
                snapshot -> {
                    MachineVersions.requireImplemented(
                            replica.group(),
                            snapshot.last().index(),
                            options,
                            snapshot.managed().version());
                    return Image.of(snapshot, codec);
                },
                replica.settings().snapshotBytesMax(),
                image -> codec.isImmutable(((Image<?>) image).state()),
                succeed,
                null);
    }

    /** Returns the coder for one run of a replica whose machine has entities. */
    public SnapshotCoder withTables(ReplicaContext replica, Object initial, Codec codec, NodeTables node) {
        TableSnapshots.Heads heads = new TableSnapshots.Heads() {
            @Override
            public Blocks encode(Image<?> withoutTable) {
                return toBytes(withoutTable).bytes();
            }

            @Override
            public Image<?> decode(Blocks head, UnaryOperator<Image<?>> complete) {
                Function<Snapshot, Object> completing = stored -> complete.apply((Image<?>) decode.apply(stored));
                return (Image<?>) new SnapshotCoder(encode, completing, bytesMax, immutable, succeed, null)
                        .fromBytes(replica.id(), head)
                        .image();
            }
        };
        LongConsumer progress = rows -> LOG.info(
                "[{}/{} snapshots] loads entities count={}",
                replica.group(),
                replica.self().node(),
                rows);
        MemoryPool data = replica.memory().node().pool(MemoryUse.DATA);
        LongSupplier share = () -> Math.min(data.share(), data.limit() / node.storedTables(replica.group()));
        TableSnapshots snapshots = new TableSnapshots(
                new TableSnapshots.Settings(initial, codec, node.changes(), bytesMax, node.keyBytes(), progress, share),
                heads,
                node.filesOf(replica.group(), replica.settings()),
                replica.memory().node().heap());
        return new SnapshotCoder(encode, decode, bytesMax, immutable, succeed, snapshots);
    }

    SnapshotSettings.Table table() {
        return tables == null
                ? SnapshotSettings.Table.NONE
                : tables.isOnDisk() ? SnapshotSettings.Table.DISK : SnapshotSettings.Table.HEAP;
    }

    private static Snapshot verified(Image<?> image, ReplicaContext replica, Codec codec) {
        GroupSettings settings = replica.settings();
        Verification<Snapshot> result = image.verified(replica.id(), codec, settings.snapshotBytesMax());
        if (result.failure() == null) {
            return result.encoded();
        }
        if (!settings.snapshotOverrides().contains(replica.group())) {
            throw new Codec.CodecException(
                    result.failure() + ", or accept the loss with murmuration.accept-unverified-snapshots = [\""
                            + replica.group() + "\"]",
                    null);
        }
        LOG.warn(
                "[{}/{} snapshots] keeps an unverified snapshot because of murmuration.accept-unverified-snapshots"
                        + " ({}) last={}",
                replica.group(),
                settings.node(),
                result.failure(),
                image.last());
        return result.encoded();
    }

    /**
     * Wraps background work that decodes a snapshot. If this node's state machine is too old for it or has another
     * schema, the continuation throws and so stops the replica, because no other snapshot would help. The same holds
     * for a full disk.
     *
     * @param undecodable receives the cause, on the background thread, if the work fails because of this release
     */
    static Supplier<Runnable> stoppingIfFinal(Supplier<Runnable> decoding, Consumer<String> undecodable) {
        return () -> {
            try {
                return decoding.get();
            } catch (Codec.CodecException failure) {
                undecodable.accept(FoldFailed.describe(failure));
                throw failure;
            } catch (FoldFailed failure) {
                if (!failure.machineTooOld() && !failure.schemaMismatch()) {
                    undecodable.accept(failure.problem());
                    throw failure;
                }
                return () -> {
                    throw failure;
                };
            } catch (TableFailed failure) {
                if (failure.kind() == TableFailed.Kind.CORRUPT) {
                    throw failure;
                }
                return () -> {
                    throw failure;
                };
            }
        };
    }

    /** An encoded snapshot and its checksum. */
    record Bytes(Blocks bytes, long checksum) {}

    /** A decoded snapshot. */
    record Content(EntryId last, Members members, Object image) {}

    /** Whether the image may have been modified by later folds, so that it must not be encoded. */
    boolean needsPause(Object image) {
        return !(image instanceof Paused) && !immutable.test(image);
    }

    Bytes toBytes(Object image) {
        Object plain = image instanceof Paused paused ? paused.image() : image;
        Blocks bytes = tables != null
                ? tables.encode((Image<?>) plain)
                : SnapshotFormat.toBlocks(encode.apply(plain), bytesMax);
        return new Bytes(bytes, bytes.checksum());
    }

    /** Returns the bytes that a snapshot store has loaded, or null if their type or checksum is wrong. */
    static @Nullable Blocks intact(Object stored, SnapshotId id) {
        if (!(stored instanceof byte[][] arrays)) {
            return null;
        }
        Blocks bytes = Blocks.of(arrays);
        return bytes.checksum() == id.checksum() ? bytes : null;
    }

    /** Decodes a snapshot. Rejects one of another group, so that it is never installed. */
    Content fromBytes(UUID group, Blocks bytes) {
        if (tables != null) {
            Image<?> image = tables.decode(bytes);
            return new Content(image.last(), image.members(), image);
        }
        SuccessorSnapshot successor = SnapshotFormat.successor(bytes);
        if (successor != null) {
            if (!successor.start().isStartOf(group)) {
                throw new MalformedException("The snapshot starts another group than this one (" + group + ").");
            }
            Image<?> image = imageOf(successor);
            return new Content(image.last(), image.members(), image);
        }
        Snapshot snapshot = SnapshotFormat.fromBlocks(bytes);
        if (!snapshot.group().equals(group)) {
            throw new MalformedException(
                    "The snapshot belongs to group " + snapshot.group() + ", not to this group (" + group + ").");
        }
        return new Content(snapshot.last(), snapshot.members(), decode.apply(snapshot));
    }

    /** Successors are nested if a group was recovered again before it took a snapshot of its own. */
    private Image<?> imageOf(SuccessorSnapshot snapshot) {
        Blocks previous = snapshot.previous();
        if (previous.size() == 0) {
            return succeed.apply(snapshot, null);
        }
        SuccessorSnapshot nested = SnapshotFormat.successor(previous);
        return succeed.apply(
                snapshot,
                nested != null ? imageOf(nested) : (Image<?>) decode.apply(SnapshotFormat.fromBlocks(previous)));
    }
}
