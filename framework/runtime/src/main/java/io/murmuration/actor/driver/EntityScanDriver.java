package io.murmuration.actor.driver;

import io.murmuration.actor.LogMessage;
import io.murmuration.actor.MachineMessage;
import io.murmuration.core.apply.Change;
import io.murmuration.core.apply.FoldFailed;
import io.murmuration.core.apply.Machine;
import io.murmuration.core.apply.entities.Backing;
import io.murmuration.core.apply.entities.EntityScan;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.apply.entities.UnreadableKeys;
import io.murmuration.core.apply.leader.UnreadableValues;
import io.murmuration.core.apply.schema.ReplicaSchema;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.MachineRpc;
import io.murmuration.core.model.ReleaseFit;
import io.murmuration.core.model.ReleaseFit.Adoption;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.TableFailed;
import io.murmuration.core.model.text.Printable;
import io.murmuration.core.model.text.Remedy;
import io.murmuration.core.model.time.Deadline;
import io.murmuration.machine.internal.CellKeys;
import io.murmuration.machine.internal.IndexCheck;
import io.murmuration.machine.internal.IndexSample;
import io.murmuration.machine.internal.Kinds;
import io.murmuration.machine.internal.StoredRelations;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs an {@link EntityScan} and the check of the other values in the background: after a replica's replay, unless
 * {@link CleanScans} spares it that, after it has installed a snapshot, and when a result may have changed the outcome.
 * It reports the {@link ReleaseFit} to Log. Nothing waits for the scan, so it first checks a sample of each index. Not
 * thread-safe.
 */
final class EntityScanDriver {
    private static final long RESCAN_PAUSE_NANOS = 5_000_000_000L;

    /** A replica that applies an older result is catching up. */
    private static final long BEHIND_MILLIS = 2_000;

    /** For how long after getting a state it may pause the scans. It may stay behind, or its clock may be wrong. */
    private static final long CATCH_UP_NANOS_MAX = 120_000_000_000L;

    private static final long DIGEST_POLL_NANOS = 50_000_000;
    private static final int KEY_CHARS_MAX = 200;

    private final ReplicaId replica;
    private final Machine<?> core;
    private final ReplicaHost host;
    private final EntityScans node;
    private final Executor background;
    private final ValueCheckDriver values;
    private final CleanScans clean;
    private final long startedMillis;

    private UnreadableKeys found = new UnreadableKeys(List.of());
    private @Nullable EntityScan scan;
    private long scannedIndex;
    private long startedAt;
    private boolean hadTurn;
    private boolean closedForPause;
    private boolean listed;
    private boolean warnedOfAltered;
    private long sliceAt = Deadline.NEVER;

    /** Whether both scans wait, for the end of the replay or for the digest of the release. */
    private boolean postponed;

    /** Whether a result has changed what a scan would find since the last one began. */
    private boolean outdated;

    private long rescanAt;
    private long lastResult;
    private long lastUnreadableResult;
    private long undecodableSnapshot;

    /** Whether a value other than an entity was unreadable, and no check has shown since that none is stored. */
    private boolean failedValue;

    private ReleaseFit reported = ReleaseFit.UNKNOWN;

    /** The finding of the previous scan, until its repetition has ended. */
    private String previous = "";

    /** The finding of a fold that has lacked a class, or empty. No scan withdraws it. */
    private String missingClass = "";

    EntityScanDriver(
            ReplicaId replica,
            Machine<?> core,
            ReplicaHost host,
            EntityScans node,
            Executor background,
            ValueCheckDriver values,
            CleanScans clean) {
        this.replica = replica;
        this.core = core;
        this.host = host;
        this.node = node;
        this.background = background;
        this.values = values;
        this.clean = clean;
        this.startedMillis = host.millis();
        core.appliedState().onResult(this::applied);
    }

    /** The replica has started, with or without a state, or has installed a snapshot. */
    void start() {
        List<String> suspects = reset();
        RowTable table = table();
        postponed = table != null && (isReplaying() || clean.awaitsDigest());
        boolean scans = !postponed;
        if (table != null) {
            sample(table);
            scans = !postponed && !clean.skipsScans(!suspects.isEmpty() || hasMismatch());
        }
        if (scans && table != null) {
            begin(table);
        }
        keep(suspects);
        if (scans) {
            values.start();
        } else {
            values.stop();
        }
    }

    /** Begins the scan of the entities again. */
    private void reopen() {
        List<String> suspects = reset();
        begin(Objects.requireNonNull(table()));
        keep(suspects);
    }

    private @Nullable RowTable table() {
        return core.hasState() ? RowTable.of(core.state()) : null;
    }

    /** A suspended replica may never reach the end of its replay. */
    private boolean isReplaying() {
        return core.isReplaying() && !core.isSuspended();
    }

    private boolean hasMismatch() {
        return !Objects.requireNonNull(core.appliedState().schema())
                .mismatched()
                .isEmpty();
    }

    /** Whether the check of the other values will begin later anyway. */
    boolean isPostponed() {
        return postponed;
    }

    /** Ends any scan, and returns the entities that the next one must clear of suspicion. */
    private List<String> reset() {
        stop();
        previous = "";
        startedAt = host.nanos();
        hadTurn = false;
        closedForPause = false;
        rescanAt = Deadline.after(host.nanos(), 0);
        List<String> suspects = found.keys();
        EntityScans.Suspects left = node.takeSuspects(replica.group());
        if (left != null && left.group().equals(replica.id())) {
            suspects = left.keys();
        }
        scannedIndex = core.applied().index();
        return suspects;
    }

    private void keep(List<String> suspects) {
        found = new UnreadableKeys(scan == null && core.hasState() && !postponed ? List.of() : suspects);
        // Suspects hold a rollout until there is a state in which to check them.
        if (scan != null || postponed || !found.keys().isEmpty()) {
            list();
        }
    }

    private void list() {
        if (!listed) {
            listed = true;
            node.began(replica.group());
        }
    }

    private Kinds kinds() {
        return Objects.requireNonNull(core.appliedState().schema()).kinds();
    }

    private void sample(RowTable table) {
        Runnable sample = () -> distrust(IndexSample.mismatched(kinds(), table));
        Backing disk = table.backing();
        try {
            if (disk == null) {
                sample.run();
            } else {
                disk.query(sample);
            }
        } catch (TableFailed failure) {
            if (failure.kind() != TableFailed.Kind.UNREADABLE) {
                throw failure;
            }
            clean.doubt();
        }
    }

    private void begin(RowTable table) {
        if (table.size() > 0) {
            Kinds kinds = kinds();
            scan = table.newScan(new IndexCheck(kinds, table), key -> kinds.declares(StoredRelations.nameOf(key)));
            sliceAt = node.nextTurn(host.nanos());
        }
    }

    private void distrust(List<String> indices) {
        if (!indices.isEmpty()) {
            core.appliedState().distrust(indices, scannedIndex);
        }
    }

    private void closeScan() {
        if (scan != null) {
            scan.close();
            scan = null;
            sliceAt = Deadline.NEVER;
        }
    }

    void stop() {
        closeScan();
        if (listed) {
            listed = false;
            node.ended(replica.group());
        }
    }

    long wakeAt() {
        return Deadline.earlier(sliceAt, needsRescan() ? rescanAt : Deadline.NEVER);
    }

    private boolean needsRescan() {
        return (postponed || (outdated && scan == null && !values.isRunning())) && !isReplaying();
    }

    /**
     * A result from before this start without this release's mark may be of an earlier release, even if its description
     * is the same.
     */
    private void applied(Change result) {
        lastResult = result.meta().index();
        if ((scan != null || values.isRunning())
                && host.nanos() - startedAt < CATCH_UP_NANOS_MAX
                && host.millis() - result.meta().time().toEpochMilli() > BEHIND_MILLIS) {
            node.pause(host.nanos());
        }
        if (postponed) {
            return;
        }
        if (!found.isEmpty()) {
            result.valueEdits().forEach(edit -> outdated |= found.forget(CellKeys.describe(edit.key())));
        } else if (core.appliedState().origins().lastForeign() < lastResult
                || (result.meta().time().toEpochMilli() >= startedMillis
                        && Objects.requireNonNull(core.appliedState().schema()).isCurrent())) {
            return;
        }
        result.valueEdits().forEach(edit -> {
            byte[] value = Objects.requireNonNull(edit.value());
            if (value.length > 0 && isUnreadable(Row.entityOf(value))) {
                lastUnreadableResult = lastResult;
                suspect(CellKeys.describe(edit.key()));
            }
        });
        if (result.messages().anyMatch(this::isUnreadable)) {
            lastUnreadableResult = lastResult;
            suspect(null);
        }
    }

    /** A dry run could not read an entity, or another value if there is no key. Log learns that before its result. */
    void failedToRead(@Nullable String entity) {
        if (core.appliedState().logsResults() && !reported.unreadable()) {
            suspect(entity);
            reportFit();
        }
    }

    /** The leader gives way without failing the command, so only this finding keeps the release from the others. */
    void lacksClass(String failure) {
        if (missingClass.isEmpty()) {
            missingClass = "This release cannot fold a command, because a class is missing or incompatible. Deploy the"
                    + " previous release on this node, or a corrected one, before you restart other nodes. " + failure;
            host.log().warn("[{} machine] {}", replica.label(), missingClass);
            node.unreadableEntities(replica.group(), countUnreadable());
        }
    }

    private long countUnreadable() {
        return found.count() + (missingClass.isEmpty() ? 0 : 1);
    }

    /** It holds a rollout until the next scan has decided. */
    private void suspect(@Nullable String entity) {
        if (entity == null) {
            failedValue = true;
        } else {
            found.suspect(entity);
        }
        outdated = true;
        clean.doubt();
        list();
    }

    /** Tells Log if the fit has changed. On the hot path. */
    void reportFit() {
        RowTable table = core.appliedState().table();
        String key = table == null ? null : table.takeUnreadable();
        if (key != null && found.isEmpty() && (scan == null || lastResult > scannedIndex)) {
            suspect(key); // A release with the same types has stored it since the scan.
        }
        failedValue = values.hadAny() || (failedValue && (outdated || values.isRunning()));
        boolean unreadable = failedValue || !found.isEmpty();
        if (core.appliedState().schema() != null) {
            noteOutcome(unreadable);
        }
        Adoption adoption = adoption();
        int lacked = adoption == Adoption.UNKNOWN
                ? 0
                : Objects.requireNonNull(core.appliedState().schema()).indicesLacked();
        boolean otherFacts = adoption != Adoption.UNKNOWN
                && Objects.requireNonNull(core.appliedState().schema()).hasOtherFacts();
        String code = adoption != Adoption.UNKNOWN && reported.code().isEmpty()
                ? core.blueprint().codec().releaseDigest()
                : reported.code();
        if (unreadable != reported.unreadable()
                || !code.equals(reported.code())
                || otherFacts != reported.otherFacts()
                || adoption != reported.adoption()
                || lacked != reported.indicesLacked()) {
            String facts =
                    adoption == Adoption.UNKNOWN ? "" : core.blueprint().codec().releaseFacts();
            String hash = facts.isEmpty() ? "" : Integer.toHexString(facts.hashCode());
            reported = new ReleaseFit(adoption, unreadable, lacked, otherFacts, code, hash);
            host.toLog(new LogMessage.ReleaseIs(reported));
        }
    }

    private void noteOutcome(boolean unreadable) {
        if (unreadable || values.hasFailed() || hasMismatch() || isCorrupt()) {
            clean.doubt();
        } else if (scan == null && !values.isRunning()) {
            clean.step();
        }
    }

    /** Only a scan would find the block again after a restart. */
    private boolean isCorrupt() {
        RowTable table = core.appliedState().table();
        Backing disk = table == null ? null : table.backing();
        return disk != null && !disk.damage().isEmpty();
    }

    private Adoption adoption() {
        ReplicaSchema schema = core.hasState() ? core.appliedState().schema() : null;
        if (schema == null || !core.appliedState().logsResults()) {
            return Adoption.UNKNOWN;
        }
        // Releases with the same types may still declare other effects.
        return schema.types().isReleaseAdopted() && !schema.hasOtherFacts() ? Adoption.ADOPTED : Adoption.NOT_ADOPTED;
    }

    private boolean isUnreadable(Encoded value) {
        return UnreadableValues.whyNot(value, core.blueprint().codec()) != null;
    }

    private void rescan() {
        if (clean.awaitsDigest()) {
            rescanAt = Deadline.after(host.nanos(), DIGEST_POLL_NANOS);
            return;
        }
        String known = sentence();
        long pause = postponed ? 0 : RESCAN_PAUSE_NANOS;
        outdated = false;
        withoutGap(this::start);
        previous = scan == null ? "" : known;
        rescanAt = Deadline.after(host.nanos(), pause);
    }

    void wake() {
        if (needsRescan() && Deadline.due(rescanAt, host.nanos())) {
            rescan();
        }
        EntityScan running = scan;
        if (running != null && Deadline.due(sliceAt, host.nanos())) {
            if (hadTurn && node.isPaused(host.nanos())) {
                sliceAt = node.nextTurn(host.nanos());
                if (!closedForPause && isOnDisk() && EntityScans.closesInPause(host.nanos() - startedAt)) {
                    closedForPause = true;
                    running.close();
                }
            } else if (closedForPause && !running.resumeIn(Objects.requireNonNull(table()))) {
                restartAfterPause();
            } else {
                closedForPause = false;
                hadTurn = true;
                sliceAt = Deadline.NEVER;
                background.execute(() -> runSlice(running));
            }
        }
    }

    private boolean isOnDisk() {
        return Objects.requireNonNull(table()).backing() != null;
    }

    private void restartAfterPause() {
        String known = sentence();
        long firstStartedAt = startedAt;
        withoutGap(this::reopen);
        startedAt = firstStartedAt;
        previous = scan == null ? "" : known;
    }

    /** A rollout must not see a gap between the two scans. */
    private void withoutGap(Runnable restart) {
        node.began(replica.group());
        try {
            restart.run();
        } finally {
            node.ended(replica.group());
        }
    }

    private void runSlice(EntityScan running) {
        long began = host.nanos();
        EntityScan.Slice slice = running.next(() -> host.nanos() - began >= EntityScans.SLICE_NANOS);
        node.took(host.nanos() - began);
        host.toMachine(new MachineMessage.Scanned(running, slice));
    }

    void scanned(MachineMessage.Scanned result) {
        if (!result.scan().equals(scan)) {
            return;
        }
        EntityScan.Slice slice = result.slice();
        boolean first = sentence().isEmpty();
        // The slice shows an earlier state. A result may have replaced a value before its key was known.
        outdated |= lastResult > scannedIndex && found.isAnyNew(slice.unreadable());
        found.add(slice);
        warnOfAltered(result.scan().altered());
        if (slice.failure() != null) {
            clean.doubt();
        }
        previous = slice.ended() ? "" : previous;
        if ((first || slice.ended()) && !sentence().isEmpty()) {
            host.log().warn("[{} machine] {}", replica.label(), sentence());
        }
        if (slice.ended()) {
            node.unreadableEntities(replica.group(), slice.failure() == null ? countUnreadable() : 0);
            distrust(slice.failure() == null ? result.scan().mismatched() : List.of());
            closeScan();
            if (!outdated) {
                stop();
            }
        } else {
            sliceAt = node.nextTurn(host.nanos());
        }
    }

    /** It holds no rollout, because a node cannot tell whether the application intends the change. */
    private void warnOfAltered(@Nullable String key) {
        if (key != null && !warnedOfAltered) {
            warnedOfAltered = true;
            host.log()
                    .warn(
                            "[{} machine] this release reads stored values as other values, and a write makes that"
                                    + " permanent (a constructor, alias or annotation changes them; unless you intend"
                                    + " that, deploy the previous release, and run murmuration check-release) key={}",
                            replica.label(),
                            Printable.of(key, KEY_CHARS_MAX));
        }
    }

    /** The replica's next run still suspects these entities, and so holds a rollout until it has checked them. */
    void foldFailed(FoldFailed failure) {
        List<String> keys = Stream.concat(Stream.ofNullable(failure.unreadableEntity()), found.keys().stream())
                .toList();
        if (!keys.isEmpty()) {
            found = new UnreadableKeys(keys);
            node.leaveSuspects(replica.group(), new EntityScans.Suspects(replica.id(), found.keys()));
        }
    }

    void undecodable(long snapshot) {
        undecodableSnapshot = snapshot;
    }

    /** Tells the leader whether this release can use the applied state, once that is known. */
    void answer(String leader, MachineRpc.CheckRelease asked) {
        String problem = problemSince(asked.index());
        if (problem != null) {
            host.send(
                    Endpoint.LOG,
                    leader,
                    replica.wire(new LogRpc.ReleaseChecked(
                            asked.term(), core.applied().index(), problem)));
        }
    }

    /** Returns an empty text if there is none, and null if that is not known yet. */
    private @Nullable String problemSince(long index) {
        ReplicaSchema schema = core.appliedState().schema();
        if (core.applied().index() < undecodableSnapshot) {
            return "cannot read the group's snapshot";
        } else if (!core.hasState() || core.applied().index() < index || core.isReplaying() || postponed) {
            return null;
        } else if (!found.keys().isEmpty() || (!outdated && !found.sentence().isEmpty())) {
            return "cannot read stored entities";
        } else if (schema != null && !schema.unacceptedLosses().isEmpty()) {
            return "would drop stored fields";
        } else if (values.hasFoundAny()) {
            return "cannot read stored timers, effects, replies or events";
        } else if (lastUnreadableResult > index) {
            return "cannot read the results of recent commands";
        }
        return outdated || scan != null || values.isRunning() ? null : "";
    }

    /** Why this release must not spread to other nodes, or empty. */
    String finding() {
        return (sentence() + " " + missingClass).strip();
    }

    /** See {@link UnreadableKeys#sentence}. */
    private String sentence() {
        return previous.isEmpty() ? Remedy.named(found.sentence(), replica.group()) : previous;
    }

    /** Begins a running scan again, because it would keep the files from before a compaction for minutes. */
    void leaveOldFiles() {
        values.leaveOldFiles();
        if (scan != null) {
            reopen();
        }
    }
}
