package io.murmuration.actor.replica;

import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.actor.dispatch.BackgroundTasks;
import io.murmuration.actor.format.MalformedException;
import io.murmuration.actor.replica.SnapshotCoder.Content;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.SnapshotRpc.Held;
import io.murmuration.core.model.SnapshotRpc.SnapshotId;
import io.murmuration.core.model.table.TableEnvelope;
import io.murmuration.core.model.table.TableFailed;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds a replica's newest snapshot that can be read and decoded, and reports why it skips each newer one. */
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
        AtomicBoolean reported = new AtomicBoolean();
        background.run(
                SnapshotCoder.stoppingIfFinal(
                        () -> {
                            SnapshotsMessage.Stored stored = decoded(index, found.snapshot());
                            return () -> {
                                context.recorder()
                                        .snapshotRecovered(
                                                index, found.metadata().timestamp());
                                answer.accept(stored);
                            };
                        },
                        why -> {
                            reported.set(true);
                            group.accept(new GroupMessage.Undecodable(index, why));
                        }),
                why -> () -> {
                    String skipReason =
                            "The snapshot at index " + index + " of " + id + " cannot be used (" + why + ").";
                    if (!reported.get()) {
                        LOG.warn(
                                "[{}/{} snapshots] skipping a snapshot and looking for an older one ({})",
                                context.group(),
                                context.self().node(),
                                skipReason);
                    }
                    upTo(index - 1, skipReason);
                });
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
