package io.murmuration.core.snapshot;

import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.SnapshotRpc;
import io.murmuration.core.model.SnapshotRpc.Held;
import io.murmuration.core.model.SnapshotRpc.SnapshotArrived;
import io.murmuration.core.model.SnapshotRpc.SnapshotChunk;
import io.murmuration.core.model.SnapshotRpc.SnapshotGone;
import io.murmuration.core.model.SnapshotRpc.SnapshotHeld;
import io.murmuration.core.model.SnapshotRpc.SnapshotId;
import io.murmuration.core.model.SnapshotRpc.SnapshotPull;
import io.murmuration.core.model.SnapshotRpc.SnapshotWanted;
import io.murmuration.core.model.time.Deadline;
import io.murmuration.core.model.time.LinkWindows;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Manages one replica's durable snapshots, whether taken by its own Machine or downloaded from another node (§7, thesis
 * 5.1). It deletes a snapshot only after a newer one and Log's record of that one are both durable.
 *
 * <p>Each method handles one message and returns the effects to perform, in order. Not thread-safe: one actor owns it.
 * Deterministic: no clock, no randomness, no I/O. {@code now} is the monotonic clock in nanoseconds. At most one
 * snapshot is downloaded, one taken and one served at a time, and each is in memory once. Entities on disk are
 * streamed.
 */
public final class Snapshots {
    /** Requests from other nodes trigger at most one snapshot per this many T. */
    static final int TAKE_FOR_OTHERS_TIMEOUTS = 10;

    private final Peer self;
    private final SnapshotSettings settings;
    private final EffectBuffer out = new EffectBuffer();
    private final SaveQueue saves = new SaveQueue();
    private final SnapshotReceiver receiver;
    private final SnapshotSender sender;
    private @Nullable Held newest;
    private @Nullable StateRequester requester;
    private @Nullable LostSnapshotReplacement replacement;
    private @Nullable TableRepair repair;
    private List<Peer> others = List.of();

    /** The highest index that this run has held or begun to save. A restart could not use a lower snapshot. */
    private long highest;

    private boolean repaired;
    /** Whether a snapshot of this node's Machine is being encoded or saved. */
    private boolean taking;

    private long covered;
    private boolean tookForOthers;
    private long tookForOthersAt;
    private SnapshotsView.@Nullable Failure failure;

    /**
     * Creates the Snapshots of a replica that has just started.
     *
     * @param self this node and its incarnation
     * @param settings limits and timeouts
     * @param newest the newest snapshot that this node holds, durable and readable; null if there is none
     */
    public Snapshots(Peer self, SnapshotSettings settings, @Nullable Held newest) {
        this(self, settings, newest, new LinkWindows());
    }

    /** The same, with the windows for downloads that the node's groups share. */
    public Snapshots(Peer self, SnapshotSettings settings, @Nullable Held newest, LinkWindows links) {
        this.self = self;
        this.settings = settings;
        this.newest = newest;
        this.highest = newest == null ? 0 : newest.id().index();
        this.receiver = new SnapshotReceiver(self, settings, out, links);
        this.sender = new SnapshotSender(settings, out);
    }

    /**
     * Requests a snapshot from the other members, because Machine has no state, until an {@link #installed} one reaches
     * the index. A later call replaces the earlier one.
     *
     * @param index the lowest index that the snapshot must include
     * @param others the other members
     * @param now the monotonic clock
     */
    public List<Effect> seed(long index, List<Peer> others, long now) {
        requester = new StateRequester(settings, out, index, others, now);
        return wake(now);
    }

    /**
     * The configuration has changed. If Machine has no state, these members are asked from now on.
     *
     * @param members the current configuration
     * @param now the monotonic clock
     */
    public List<Effect> membersAre(Members members, long now) {
        others = members.othersThan(self);
        if (requester != null) {
            requester.others(others);
        }
        return wake(now);
    }

    /**
     * The Machine has taken a snapshot. It takes no other before {@link Effect.TakeEnded}.
     *
     * @param image its state at {@code last}
     * @param last the last entry that is included
     */
    public List<Effect> taken(Object image, EntryId last) {
        // Only encoding writes the changes of a table on disk, so it is needed even behind a downloaded snapshot.
        if (holds(last.index()) && settings.table() != SnapshotSettings.Table.DISK) {
            endTake(last.index());
        } else {
            taking = true;
            out.emit(new Effect.Encode(image, last));
        }
        return out.take();
    }

    /**
     * The local snapshot has been encoded.
     *
     * @param last the last entry that is included
     * @param bytes the encoded snapshot
     * @param checksum {@link Blocks#checksum} of the bytes, computed by the encoder
     */
    public List<Effect> encoded(EntryId last, Blocks bytes, long checksum) {
        if (bytes.size() > settings.bytesMax()) {
            return encodingFailed(
                    last,
                    "it has " + bytes.size() + " bytes and exceeds murmuration.snapshot-bytes-max ("
                            + settings.bytesMax() + "); raise that on all nodes, or split the state into more groups");
        }
        highest = Math.max(highest, last.index());
        saves.add(new SaveQueue.Job(last, bytes, checksum, false));
        saveNext();
        return out.take();
    }

    /**
     * The local snapshot could not be encoded. The log grows until a later one succeeds.
     *
     * @param last the last entry that is included
     * @param why the problem and the remedy, as a clause
     */
    public List<Effect> encodingFailed(EntryId last, String why) {
        out.warn("The snapshot at " + last + " is not kept: " + why + ".");
        failure = new SnapshotsView.Failure(last.index(), why);
        takeEnded(last.index(), false);
        return out.take();
    }

    /**
     * The store has made a snapshot durable.
     *
     * @param index its index
     */
    public List<Effect> saved(long index) {
        SaveQueue.Job job = saves.ended(index);
        if (repairs(job)) {
            // The download never ends, so no snapshot of the corrupt table follows it.
            repaired = true;
            return out.take();
        }
        durable(job);
        saveNext();
        return out.take();
    }

    /**
     * The store could not make a snapshot durable.
     *
     * @param index its index
     * @param why what went wrong
     * @param now the monotonic clock
     */
    public List<Effect> saveFailed(long index, String why, long now) {
        SaveQueue.Job failed = saves.ended(index);
        out.warn("The snapshot at " + failed.last() + " could not be saved (" + why
                + "). Check this node's disk. The log is retained until a snapshot is saved.");
        if (failed.pulled()) {
            receiver.storeFailed(now);
        } else {
            failure = new SnapshotsView.Failure(index, "it could not be saved (" + why + "); check this node's disk");
            takeEnded(index, false);
        }
        saveNext();
        // Pekko deletes what the store had at that index.
        return newest != null && newest.id().index() == index ? unreadable(newest.id(), now) : out.take();
    }

    /**
     * Log no longer continues from a snapshot, so its downloads give way to any request for a newer one.
     *
     * @param index the index of that snapshot
     * @param now the monotonic clock
     */
    public List<Effect> outdated(long index, long now) {
        sender.outdated(index, withholds(now) ? null : newest);
        return out.take();
    }

    /**
     * Log's record of a snapshot is durable, so older snapshots can be deleted.
     *
     * @param index the index of that snapshot
     */
    public List<Effect> covered(long index) {
        covered = Math.max(covered, index);
        deleteOlder();
        return out.take();
    }

    /**
     * Downloads a snapshot that the leader has offered to Log.
     *
     * @param offer the snapshot and its holder
     * @param now the monotonic clock
     */
    public List<Effect> fetch(Held offer, long now) {
        receiver.fetch(offer, now);
        return out.take();
    }

    /**
     * Handles a message from another node's Snapshots.
     *
     * @param from the sender
     * @param message the message
     * @param now the monotonic clock
     */
    public List<Effect> receive(Peer from, SnapshotRpc message, long now) {
        if (message instanceof SnapshotPull probe && DownloadProbe.isProbe(probe.id())) {
            sender.probe(from, probe, withholds(now) ? null : newest, now);
        } else if (message instanceof SnapshotChunk answer && DownloadProbe.isProbe(answer.id())) {
            receiver.probed(from, answer.id(), answer.offset(), now);
        } else if (message instanceof SnapshotGone answer && DownloadProbe.isProbe(answer.id())) {
            receiver.probed(from, answer.id(), 0, now);
        } else if (message instanceof SnapshotPull pull) {
            sender.pull(from, pull, withholds(now) ? null : newest, now);
        } else if (message instanceof SnapshotArrived arrived) {
            sender.arrived(from, arrived.id(), newest);
        } else if (message instanceof SnapshotChunk chunk) {
            receiver.chunk(from, chunk, now);
        } else if (message instanceof SnapshotGone gone) {
            if (receiver.gone(from, gone.id()) && requester != null) {
                requester.askNow(now);
            }
        } else if (message instanceof SnapshotWanted wanted && !withholds(now)) {
            wanted(from, wanted.index(), now);
        } else if (message instanceof SnapshotHeld held) {
            if (requester != null && held.snapshot().id().index() >= requester.index()) {
                receiver.fetch(held.snapshot(), now);
            } else if (canRepair(held.snapshot().id().index())) {
                receiver.fetch(held.snapshot(), now);
            }
        }
        return out.take();
    }

    /**
     * The store has read a snapshot.
     *
     * @param id the snapshot
     * @param bytes its bytes, whose checksum matches the id; null if it could not be read
     * @param now the monotonic clock
     */
    public List<Effect> loaded(SnapshotId id, @Nullable Blocks bytes, long now) {
        return sender.loaded(id, bytes, newest, now) ? out.take() : unreadable(id, now);
    }

    /**
     * Instead of {@link #loaded}: the snapshot's entities are on the disk, and {@link Effect.Export} can read them
     * until {@link #serves} is false.
     *
     * @param id the snapshot
     * @param size its size with the entities
     * @param now the monotonic clock
     */
    public List<Effect> opened(SnapshotId id, long size, long now) {
        sender.opened(id, size, newest, now);
        return out.take();
    }

    /**
     * {@return whether a snapshot is being served}
     *
     * @param id the snapshot
     */
    public boolean serves(SnapshotId id) {
        return sender.serves(id);
    }

    /**
     * {@return whether a download has neither ended nor been dropped}
     *
     * @param download its number
     */
    public boolean downloads(long download) {
        return receiver.downloads(download);
    }

    /** Limits the bytes of a download that are on their way or wait for the disk. */
    public void limitBuffer(long bytes) {
        receiver.limitBuffer(bytes);
    }

    /**
     * A chunk of {@link Effect.Import} has been written.
     *
     * @param download the number of its download
     * @param end the offset after it
     * @param now the monotonic clock
     */
    public List<Effect> imported(long download, long end, long now) {
        receiver.imported(download, end, now);
        return out.take();
    }

    /**
     * A download could not be written into a table, or decoded.
     *
     * @param download its number
     * @param why what went wrong
     * @param now the monotonic clock
     */
    public List<Effect> importFailed(long download, String why, long now) {
        receiver.importFailed(download, why, now);
        return out.take();
    }

    /**
     * Like {@link #decoded}, after {@link Effect.FinishImport}.
     *
     * @param last the last entry that it claims to include
     * @param members the configuration at that entry
     * @param image the decoded state, for Machine
     * @param bytes what to save, which names the durable table in place of the entities
     * @param now the monotonic clock
     */
    public List<Effect> importEnded(EntryId last, Members members, Object image, Blocks bytes, long now) {
        receiver.importEnded(bytes);
        return decoded(last, members, image, now);
    }

    /**
     * A snapshot could not be read. If it is the newest, another one is taken.
     *
     * @param id the snapshot
     * @param now the monotonic clock
     */
    public List<Effect> unreadable(SnapshotId id, long now) {
        Held held = newest;
        if (held != null && id.equals(held.id())) {
            newest = null;
            out.emit(new Effect.Lost(id));
            out.warn("The snapshot at " + held.last() + " can no longer be read here, so a new one will be taken."
                    + " Check this node's disk.");
            if (replacement == null) {
                replacement = new LostSnapshotReplacement(settings, out, id.index(), now);
            }
            replacement.wake(taking, now);
        }
        return out.take();
    }

    /**
     * The downloaded snapshot has been decoded.
     *
     * @param last the last entry that it claims to include
     * @param members the configuration at that entry
     * @param image the decoded state, for Machine
     * @param now the monotonic clock
     */
    public List<Effect> decoded(EntryId last, Members members, Object image, long now) {
        SaveQueue.Job job = receiver.decoded(last, members, image, now);
        if (job != null) {
            saves.add(job);
            saveNext();
        }
        return out.take();
    }

    /**
     * The downloaded snapshot cannot be decoded, or belongs to another group.
     *
     * @param why what is wrong with it
     * @param now the monotonic clock
     */
    public List<Effect> undecodable(String why, long now) {
        receiver.undecodable(why, now);
        return out.take();
    }

    /**
     * Log has installed the downloaded snapshot.
     *
     * @param index its index
     */
    public List<Effect> installed(long index) {
        repair = null;
        receiver.ended(index);
        if (requester != null && index >= requester.index()) {
            requester = null;
        }
        tellLog();
        return out.take();
    }

    /**
     * Log did not need the downloaded snapshot.
     *
     * @param index its index
     */
    public List<Effect> unneeded(long index) {
        receiver.ended(index);
        tellLog();
        return out.take();
    }

    /** Handles a local request to take a snapshot. A failure that is reported afterwards is a new one. */
    public List<Effect> requested() {
        failure = null;
        out.emit(new Effect.TakeNow());
        return out.take();
    }

    /**
     * Handles the timers that are due. May be called before {@link #wakeAt}.
     *
     * @param now the monotonic clock
     */
    public List<Effect> wake(long now) {
        receiver.wake(now);
        sender.wake(newest, now);
        if (requester != null) {
            requester.wake(receiver.busy(now), now);
        }
        if (repair != null) {
            repair.wake(requester == null ? others : List.of(), highest, receiver.busy(now), now);
        }
        if (replacement != null) {
            replacement.wake(taking, now);
        }
        return out.take();
    }

    /** {@return when to call {@link #wake}, on the monotonic clock; {@link Long#MAX_VALUE} for never} */
    public long wakeAt() {
        long at = Deadline.earlier(receiver.wakeAt(), sender.wakeAt());
        at = replacement == null ? at : Deadline.earlier(at, replacement.askAt());
        at = repair == null ? at : Deadline.earlier(at, repair.askAt());
        return requester == null ? at : Deadline.earlier(at, requester.askAt());
    }

    /** {@return how far a follower's download has come, from 0 to 1} */
    public double fractionOf(Effect.Pulled pull) {
        return sender.fractionOf(pull);
    }

    /**
     * {@return the progress of the snapshot transfers}
     *
     * @param now the monotonic clock
     */
    public SnapshotsView view(long now) {
        return new SnapshotsView(
                receiver.view(now), sender.view(), failure == null || holds(failure.index()) ? null : failure);
    }

    /** {@return the newest durable snapshot on this node; null if there is none} */
    public @Nullable Held newest() {
        return newest;
    }

    /** Whether a download still lacks chunks. */
    public boolean isReceiving() {
        return receiver.isReceiving();
    }

    public boolean isTaking() {
        return taking;
    }

    /** Whether the log is based on a snapshot from this index on, so that no earlier one is needed or will be saved. */
    public boolean isCovered(long index) {
        return covered >= index && holds(index);
    }

    /**
     * A read has found the table corrupt. The replica keeps it, and downloads another member's snapshot beside it.
     *
     * @param now the monotonic clock
     */
    public List<Effect> damaged(long now) {
        sender.withdraw();
        if (settings.table() != SnapshotSettings.Table.DISK) {
            // The rows in the heap are intact.
            return newest == null ? out.take() : unreadable(newest.id(), now);
        }
        repair = repair == null ? new TableRepair(settings, out, now) : repair;
        repair.readFailed(now);
        return wake(now);
    }

    /** Whether a replacement is arriving. No local snapshot may be saved then, because it would overtake that. */
    public boolean isRepairing(long now) {
        return repair != null && receiver.busy(now);
    }

    /** Whether the replacement is the newest durable snapshot, so that the replica must restart from it. */
    public boolean isRepaired() {
        return repaired;
    }

    /** Whether the other members have had their time to replace a corrupt table, and none is doing so. */
    public boolean lacksRepair(long now) {
        return repair != null && repair.hasAskedInVain() && !receiver.busy(now);
    }

    private boolean withholds(long now) {
        return repair != null && repair.withholds(now);
    }

    private boolean repairs(SaveQueue.Job job) {
        return job.pulled() && canRepair(job.last().index());
    }

    /** A Machine without a state needs no restart, because Log installs the snapshot. */
    private boolean canRepair(long index) {
        return repair != null && requester == null && index >= highest;
    }

    /** Offers a snapshot that reaches the index, or takes one for the requester's next retry. */
    private void wanted(Peer from, long index, long now) {
        Held held = newest;
        if (held != null && held.id().index() >= index) {
            out.emit(new Effect.Send(from.node(), new SnapshotHeld(held)));
        } else if (!tookForOthers || now - tookForOthersAt >= settings.timeouts(TAKE_FOR_OTHERS_TIMEOUTS)) {
            tookForOthers = true;
            tookForOthersAt = now;
            out.emit(new Effect.TakeNow());
        }
    }

    private boolean holds(long index) {
        return newest != null && newest.id().index() >= index;
    }

    /**
     * Only a repair saves at an index that a durable snapshot reaches. After a failed save, Pekko deletes the snapshot
     * with that sequence number, which would be the durable one.
     */
    private void saveNext() {
        for (SaveQueue.Job job = saves.next(); job != null; job = saves.next()) {
            long index = job.last().index();
            if (!holds(index) || repairs(job)) {
                highest = Math.max(highest, index);
                out.emit(new Effect.Save(job.last(), job.bytes()));
                return;
            }
            durable(saves.ended(index));
        }
    }

    /** This snapshot, or one that reaches further, is durable. */
    private void durable(SaveQueue.Job job) {
        long index = job.last().index();
        if (!holds(index)) {
            newest = new Held(
                    new SnapshotId(self, index, job.checksum()), job.last(), settings.transferBytes(job.bytes()));
            sender.replaced(newest);
        }
        if (replacement != null && holds(replacement.index())) {
            replacement = null;
        }
        if (job.pulled()) {
            receiver.stored();
        } else {
            endTake(index);
        }
        if (index < covered) {
            deleteOlder();
        }
    }

    private void takeEnded(long index, boolean stored) {
        taking = false;
        out.emit(new Effect.TakeEnded(index, stored));
    }

    private void endTake(long index) {
        takeEnded(index, true);
        if (newest != null && newest.id().index() == index) {
            out.emit(new Effect.Compact(newest));
        }
    }

    /** Tells Log the newest snapshot after a download. As leader, it would otherwise offer one that is not served. */
    private void tellLog() {
        if (newest != null) {
            out.emit(new Effect.Compact(newest));
        }
    }

    private void deleteOlder() {
        if (newest != null) {
            out.emit(new Effect.DeleteBelow(Math.min(covered, newest.id().index())));
        }
    }

    /** Frees the chunks of a download, which starts again later. Returns no effects if none is receiving chunks. */
    public List<Effect> heapFull(long now) {
        receiver.abandon(
                "It does not fit in the heap. If this recurs, raise the heap"
                        + (settings.table() == SnapshotSettings.Table.HEAP
                                ? ", or set murmuration.entities.storage = disk."
                                : "."),
                now);
        return out.take();
    }
}
