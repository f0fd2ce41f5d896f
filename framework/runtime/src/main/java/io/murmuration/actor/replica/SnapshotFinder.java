package io.murmuration.actor.replica;

import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.actor.dispatch.BackgroundTasks;
import io.murmuration.actor.format.MalformedException;
import io.murmuration.actor.replica.SnapshotCoder.Content;
import io.murmuration.core.apply.FoldFailed;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.SnapshotRpc.Held;
import io.murmuration.core.model.SnapshotRpc.SnapshotId;
import io.murmuration.core.model.table.TableEnvelope;
import io.murmuration.core.model.table.TableFailed;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds a replica's newest snapshot that is not corrupt. If this release cannot decode that one, there is no result: a
 * release need not keep the folds of the entries before a snapshot, so replaying them could rewrite the past.
 */
final class SnapshotFinder {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotFinder.class);

    private final ReplicaContext context;
    private final String id;
    private final SnapshotCoder coder;
    private final SnapshotLoads loads;
    private final BackgroundTasks background;
    private final Consumer<GroupMessage> group;
    private final Consumer<SnapshotsMessage.Stored> answer;

    SnapshotFinder(
            ReplicaContext context,
            String id,
            SnapshotCoder coder,
            SnapshotLoads loads,
            BackgroundTasks background,
            Consumer<GroupMessage> group,
            Consumer<SnapshotsMessage.Stored> answer) {
        this.context = context;
        this.id = id;
        this.coder = coder;
        this.loads = loads;
        this.background = background;
        this.group = group;
        this.answer = answer;
    }

    void load() {
        upTo(Long.MAX_VALUE, null);
    }

    /** {@code skipReason} says why the last snapshot was skipped, or is null if none was. */
    private void upTo(long index, @Nullable String skipReason) {
        loads.newest(
                0,
                index,
                found -> {
                    if (found != null) {
                        decode(found);
                    } else if (skipReason == null) {
                        answer.accept(new SnapshotsMessage.None());
                    } else {
                        answer.accept(new SnapshotsMessage.Unreadable(skipReason));
                    }
                },
                cause -> {
                    // Another member's snapshot would not fit either.
                    if (SnapshotLoads.isHeapFull(cause)) {
                        throw TableFailed.heapFull();
                    }
                    answer.accept(
                            new SnapshotsMessage.Unreadable("The snapshots of " + id + " cannot be read: " + cause));
                });
    }

    private void decode(SelectedSnapshot found) {
        long index = found.metadata().sequenceNr();
        AtomicReference<@Nullable String> described = new AtomicReference<>();
        background.run(SnapshotCoder.stoppingIfFinal(() -> answerOrSkip(found), described::set), message -> () -> {
            String why = Objects.requireNonNullElse(described.get(), message);
            group.accept(new GroupMessage.Undecodable(index, why));
            answer.accept(new SnapshotsMessage.Unreadable(sentence(index, why)));
        });
    }

    private Runnable answerOrSkip(SelectedSnapshot found) {
        long index = found.metadata().sequenceNr();
        try {
            SnapshotsMessage.Stored stored = decoded(index, found.snapshot());
            return () -> {
                context.recorder().snapshotRecovered(index, found.metadata().timestamp());
                answer.accept(stored);
            };
        } catch (RuntimeException | Error failure) {
            if (!isCorruption(failure)) {
                if (isExplained(failure)) {
                    throw failure;
                }
                // The snapshot may be usable, so the replica restarts and reads it again.
                return () -> {
                    throw failure instanceof OutOfMemoryError
                            ? TableFailed.heapFull()
                            : new IllegalStateException(sentence(index, failure.toString()), failure);
                };
            }
            String skipReason = sentence(index, String.valueOf(failure.getMessage()));
            LOG.warn(
                    "[{}/{} snapshots] skipping a snapshot and looking for an older one ({})",
                    context.group(),
                    context.self().node(),
                    skipReason);
            return () -> upTo(index - 1, skipReason);
        }
    }

    /** Whether the cause is this release, or one that {@link SnapshotCoder#stoppingIfFinal} handles. */
    private static boolean isExplained(Throwable failure) {
        return failure instanceof Codec.CodecException
                || failure instanceof MalformedException
                || failure instanceof LinkageError
                || failure instanceof FoldFailed
                || failure instanceof TableFailed;
    }

    private static boolean isCorruption(Throwable failure) {
        return failure instanceof TableEnvelope.Malformed
                || (failure instanceof MalformedException bytes && !bytes.isUnsupported())
                || (failure instanceof TableFailed table && table.kind() == TableFailed.Kind.CORRUPT);
    }

    private String sentence(long index, String why) {
        return "The snapshot at index " + index + " of " + id + " cannot be used (" + why + ").";
    }

    private SnapshotsMessage.Stored decoded(long index, Object stored) {
        if (!(stored instanceof byte[][] arrays)) {
            throw new MalformedException(
                    "It is a " + stored.getClass().getName() + ", which is not a snapshot format of this version.");
        }
        Blocks bytes = Blocks.of(arrays);
        Content content = coder.fromBytes(context.id(), bytes);
        EntryId last = content.last();
        if (last.index() != index) {
            throw new MalformedException("It ends at " + last + ", but is stored under index " + index + ".");
        }
        long size = coder.tables() == null ? bytes.size() : TableEnvelope.transferBytes(bytes);
        Held held = new Held(new SnapshotId(context.self(), index, bytes.checksum()), last, size);
        return new SnapshotsMessage.Newest(held, content.members(), content.image());
    }
}
