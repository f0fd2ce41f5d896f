package io.murmuration.core.log;

import io.murmuration.core.model.DiskLevel;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.InvariantViolation;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.ReleaseFit;
import io.murmuration.core.model.StoreRecord.EntriesAppended;
import io.murmuration.core.model.time.LinkWindows;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds the state that a replica's follower and leader roles share: the log, its durable and commit indexes, the
 * configuration, and the effects of the current message. Every change to the log goes through this class. On the hot
 * path. Not thread-safe.
 */
final class LogState {
    private final Peer self;
    private final LogSettings settings;
    private final LogTail tail;
    private final DurabilityTracker durability;
    private final ConfigurationHistory members;
    private final ApplyWindow applyWindow = new ApplyWindow();
    private final ApplyTurn applyTurn = new ApplyTurn(this);
    private final CompactedPrefix prefix;
    private final FoldedEntries folded;
    private final RecentFolds recentFolds = new RecentFolds();
    private final Members founded;
    private final long replaysUntil;
    private Set<String> announcement;
    private String yieldsTo = "";
    private ReleaseFit fit = ReleaseFit.UNKNOWN;
    private final StartupCatchUp startup = new StartupCatchUp();
    private final ForkCheck forks;
    private final MetadataWrites metadata;
    private final LogLimits limits = new LogLimits(this);
    private final DiskPressure disk = new DiskPressure(this);
    private final JournalReads reads = new JournalReads(this);
    private final ArchiveReads archiveReads = new ArchiveReads(this);
    private final ArchivePins archivePins;
    private final LogMemoryPolicy memoryPolicy = new LogMemoryPolicy(this);
    private List<Effect> effects = new ArrayList<>();
    private long commit;
    private long pieceProgress;
    private boolean dryRunsRequired;
    private boolean measuresFolds;
    private boolean leading;
    private boolean mayStand;
    private boolean wasMember;
    private int redirectPosition;
    private LinkWindows links = new LinkWindows();
    private BooleanSupplier machineBusy = () -> false;
    private BooleanSupplier activationHeld = () -> false;

    LogState(Peer self, LogSettings settings, Recovered recovered) {
        this.self = self;
        this.settings = settings;
        this.tail = new LogTail(recovered.base(), recovered.evicted(), recovered.entries(), settings.recentBytes());
        this.durability = new DurabilityTracker(tail.last());
        this.members = new ConfigurationHistory(
                recovered.baseMembers(), recovered.base().index());
        this.members.appended(recovered.evicted().configurations());
        this.members.appended(recovered.entries());
        this.founded = recovered.founded();
        this.announcement = Set.copyOf(CapabilityAnnouncement.of(settings).toNames());
        this.commit = recovered.commit();
        this.replaysUntil = recovered.commit();
        this.archivePins = new ArchivePins(this, recovered.metadata().pin());
        this.forks = new ForkCheck(this, recovered.metadata().lineage());
        this.metadata = new MetadataWrites(this, recovered);
        this.prefix = new CompactedPrefix(this, recovered.group());
        this.folded = new FoldedEntries(this, members);
        this.mayStand = standing();
        this.wasMember = mayStand || members.named(self);
    }

    Peer self() {
        return self;
    }

    LogSettings settings() {
        return settings;
    }

    /** What this node announces to each leader; see {@link CapabilityAnnouncement}. */
    Set<String> announcement() {
        // An empty announcement is never sent, so it could not withdraw a disk level.
        return disk.level() == DiskLevel.AMPLE || announcement.isEmpty()
                ? announcement
                : CapabilityAnnouncement.withDisk(announcement, disk.level());
    }

    /** Tells later leaders that a release cannot read this node's results. */
    void yieldTo(String release) {
        yieldsTo = release;
        releaseIs(fit);
    }

    ReleaseFit fit() {
        return fit;
    }

    /** Returns whether the announcement has changed. */
    boolean releaseIs(ReleaseFit reported) {
        Set<String> previous = announcement;
        fit = reported;
        announcement = Set.copyOf(
                CapabilityAnnouncement.of(settings).with(yieldsTo, fit).toNames());
        return !announcement.equals(previous);
    }

    DiskPressure disk() {
        return disk;
    }

    RecentFolds recentFolds() {
        return recentFolds;
    }

    LogLimits limits() {
        return limits;
    }

    ApplyTurn applyTurn() {
        return applyTurn;
    }

    JournalReads reads() {
        return reads;
    }

    ArchiveReads archiveReads() {
        return archiveReads;
    }

    ArchivePins archivePins() {
        return archivePins;
    }

    LogMemoryPolicy memoryPolicy() {
        return memoryPolicy;
    }

    /** The heap that evicted entries still take: in the journal's index, in reads, and waiting in the Machine. */
    long evictedHeapBytes() {
        return tail.indexBytesAfter(0) + reads.bytes() + applyWindow.waitingBytesUpTo(tail.evictedTo());
    }

    void watchMachine(BooleanSupplier busy) {
        machineBusy = busy;
    }

    boolean isMachineBusy() {
        return machineBusy.getAsBoolean();
    }

    void holdActivationWhile(BooleanSupplier held) {
        activationHeld = held;
    }

    /**
     * A new machine version waits for the replay, at which the release may yet refuse the data and need a rollback. The
     * {@link FloorActivation} is never held.
     */
    boolean holdsActivation() {
        boolean unproven = applied() < replaysUntil
                && settings.capabilities().machineVersion() > members().machineVersion();
        return unproven || activationHeld.getAsBoolean();
    }

    LinkWindows links() {
        return links;
    }

    void links(LinkWindows shared) {
        links = shared;
    }

    LogTail tail() {
        return tail;
    }

    DurabilityTracker durability() {
        return durability;
    }

    CompactedPrefix prefix() {
        return prefix;
    }

    FoldedEntries folded() {
        return folded;
    }

    StartupCatchUp startup() {
        return startup;
    }

    ForkCheck forks() {
        return forks;
    }

    MetadataWrites metadata() {
        return metadata;
    }

    /** Whether the log has activated {@link FeatureLevel#LINEAGE}, committed or not. */
    boolean hasLineage() {
        return members().featureLevel() >= FeatureLevel.LINEAGE;
    }

    /** Ends the replica if the deletion of its group is committed. */
    void reportIfDeleted() {
        if (members().deleted() && membersAt(commit).deleted()) {
            emit(new Effect.Deleted(membersIndex()));
        }
    }

    /** The initial members, even after index 0 has been compacted. */
    Members founded() {
        return founded;
    }

    Members membersAt(long index) {
        return members.at(index);
    }

    Members members() {
        return members.inForce();
    }

    /** The index of the current configuration's entry, or of the base. */
    long membersIndex() {
        return members.latest().index();
    }

    /**
     * The latest configuration that is known to be committed. A configuration is appended only after its predecessor is
     * committed (the Raft membership bug of 2015). The one before the last therefore qualifies, even if a restart has
     * reset the commit index.
     */
    Members decidedMembers() {
        return members.at(Math.max(commit, members.latest().index() - 1));
    }

    /**
     * Whether this node may campaign. A voter may. So may a removed voter until it knows that its removal is committed,
     * because it may be the only node that holds that entry and can win.
     */
    boolean mayStand() {
        return mayStand;
    }

    /** Whether any configuration in this log has contained this node. */
    boolean wasMember() {
        return wasMember;
    }

    /**
     * The node to redirect a client to if this node is not a member; otherwise null. It rotates through the last known
     * voters, because some of them may have been removed since.
     */
    @Nullable
    String redirectTarget() {
        List<Peer> voters = members().voters();
        if (voters.isEmpty() || members().contains(self)) {
            return null;
        }
        redirectPosition = (redirectPosition + 1) % voters.size();
        return voters.get(redirectPosition).node();
    }

    long commit() {
        return commit;
    }

    /** Whether this node leads, for {@code Committed.answering}. */
    void leading(boolean now) {
        leading = now;
    }

    /** A large entry is on its way, so a late commit is no reason to resign. */
    void countPieceProgress() {
        pieceProgress++;
    }

    /** Reports the Log's position to Election, as a sign of health. */
    void reportHealth() {
        boolean writing = !durability.isIdle() || tail.last().index() > durability.durable();
        emit(new Effect.LogPulse(
                tail.last(),
                commit,
                durability.durable(),
                durability.answered(),
                writing,
                pieceProgress,
                startup.isAwaited()));
    }

    void emit(Effect effect) {
        if (effect instanceof Effect.Write write) {
            tail.countRecords(1 + write.preceding().size());
        }
        effects.add(effect);
    }

    /** Ends the current message: evicts what exceeds the heap limit, and removes and returns the effects, in order. */
    List<Effect> takeEffects() {
        memoryPolicy.evict();
        if (effects.isEmpty()) {
            return List.of();
        }
        List<Effect> taken = effects;
        effects = new ArrayList<>();
        return taken;
    }

    /** Appends entries and hands them to the Store as one write. The list must be immutable. */
    void append(List<Entry> entries, long now) {
        tail.append(entries);
        ConfigurationHistory.Since before = members.latest();
        members.appended(entries);
        tellMembers(before);
        long sequence = durability.begin(entries.get(0).index(), tail.lastIndex(), now);
        emit(new Effect.Write(sequence, new EntriesAppended(entries), metadata.beforeEntries(now)));
    }

    /** Replaces the log from the first of these entries on, in one write. The list must be immutable. */
    void replace(List<Entry> entries, long now) {
        long from = entries.get(0).index();
        if (from <= commit) {
            throw new InvariantViolation("Nothing at or below the commit index " + commit
                    + " may be removed, but a truncation starts at " + from + ".");
        }
        tail.truncate(from);
        ConfigurationHistory.Since before = members.latest();
        members.truncated(from);
        tellMembers(before);
        append(entries, now);
    }

    /** Drops the entries up to this index, which are committed and in a durable snapshot. */
    void dropTo(long index) {
        tail.dropTo(index);
        members.dropTo(index);
        reads.dropTo(index);
    }

    /**
     * Replaces the log up to the snapshot's last entry, which becomes the commit index.
     *
     * @return the sequence number of the write that records the installation
     */
    long install(EntryId last, Members at, @Nullable EntryId kept, long now) {
        long sequence = durability.install(last.index(), kept == null ? commit : kept.index(), now);
        ConfigurationHistory.Since before = members.latest();
        if (kept == null) {
            tail.restart(last);
            members.truncated(last.index() + 1);
        } else {
            tail.dropTo(last.index());
        }
        members.restart(at, last.index());
        commit = last.index();
        applyWindow.suspend();
        applyTurn.releaseTo(last.index());
        reads.dropTo(last.index());
        tellMembers(before);
        return sequence;
    }

    /** Raises the commit index and passes the entries to the Machine. */
    void commitTo(long index) {
        if (index < commit || index > tail.lastIndex()) {
            throw new InvariantViolation("Commit index " + index + " is below " + commit + " or after the end "
                    + tail.last() + " of the log.");
        }
        ConfigurationHistory.Since latest = members.latest();
        boolean settles = latest.index() > commit;
        commit = index;
        feedMachine();
        if (settles) {
            tellMembers(latest);
        }
    }

    void machineReady(long index) {
        if (prefix.outdated(index)) {
            return;
        }
        if (index < tail.base().index() || index > tail.lastIndex()) {
            throw new InvariantViolation("The Machine starts at " + index + ", but the log holds the entries after "
                    + tail.base() + ", up to " + tail.last() + ".");
        }
        folded.machineReady();
        applyWindow.machineReady(index);
        commitTo(Math.max(commit, index));
    }

    void applied(long index) {
        applyWindow.applied(index);
        tail.applied(applyWindow.applied());
        applyTurn.releaseTo(applyWindow.applied());
        feedMachine();
    }

    /** The last index that the Machine no longer needs. */
    long applied() {
        return applyWindow.applied();
    }

    void feedMachine() {
        for (List<Entry> next = nextForMachine(); !next.isEmpty(); next = nextForMachine()) {
            emit(new Effect.Committed(next, leading));
        }
    }

    private List<Entry> nextForMachine() {
        long next = applyWindow.nextIndex(commit);
        if (next != 0 && !applyTurn.admits(next)) {
            return List.of();
        }
        return applyWindow.needsEvicted(tail)
                ? applyWindow.next(reads, limits.readBytes())
                : applyWindow.next(tail, commit, limits.applyWindowBytes());
    }

    private void tellMembers(ConfigurationHistory.Since before) {
        ConfigurationHistory.Since after = members.latest();
        boolean stood = mayStand;
        wasMember |= after.members().contains(self);
        mayStand = standing();
        if (!after.equals(before) || mayStand != stood) {
            emit(new Effect.MembersChanged(after.members(), after.index(), mayStand));
        }
    }

    private boolean standing() {
        return members.inForce().votes(self) || decidedMembers().votes(self);
    }

    void requireDryRuns(boolean required) {
        dryRunsRequired = required;
    }

    void measureFolds() {
        measuresFolds = true;
    }

    boolean measuresFolds() {
        return measuresFolds;
    }

    boolean dryRuns() {
        return dryRunsRequired || settings.capabilities().dryRuns();
    }
}
