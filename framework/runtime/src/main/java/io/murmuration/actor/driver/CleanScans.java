package io.murmuration.actor.driver;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.murmuration.core.apply.Machine;
import io.murmuration.core.model.SnapshotRpc.SnapshotId;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Lets a replica skip the scans after a restart. Its note states that one release, starting from one snapshot of this
 * replica, has a state without findings at one index. That remains true whatever happens later, so neither a crash nor
 * another release must withdraw it: after them, the replica starts from another snapshot, or replays a foreign result.
 *
 * <p>A state is clean after both scans have found nothing, and stays so while all results are of this release. Each of
 * its snapshots is then noted in turn. Not thread-safe.
 */
public final class CleanScans {
    private static final long NONE = -1;
    private static final Pattern INDEX = Pattern.compile("(\\d{1,18}) .*");

    /** For how long a start with a note waits for the digest of its release. */
    private static final long DIGEST_NANOS_MAX = 10_000_000_000L;

    private final ReplicaId replica;
    private final Machine<?> core;
    private final ReplicaHost host;
    private final ScanNotes notes;
    private final Executor writing;
    private final long startedAt;
    private final @Nullable Base start;

    /** What the previous run has noted, until the first scan begins or is skipped. */
    private String inherited;

    /** The last snapshot that this state has come from or has produced, unless another member has sent it. */
    private @Nullable Base base;

    private long installedAt = NONE;

    /** The index at which the scans began, or {@link #NONE} if they prove nothing. */
    private long scannedFrom = NONE;

    private long cleanAt = NONE;
    private boolean due;

    /** The only field that the writing jobs read. */
    private volatile String note;

    /** For a host that observes effects: the replica begins to scan its state at an index, or skips that. */
    public record Decided(long index, boolean skips) {}

    /** For the same: the scans have ended without a finding. */
    public record Passed() {}

    private record Base(long index, long checksum) {}

    /** {@code snapshot} is the one from which the Machine has started, if any. Blocks to read the note. */
    CleanScans(
            ReplicaId replica,
            Machine<?> core,
            ReplicaHost host,
            ScanNotes notes,
            @Nullable SnapshotId snapshot,
            Executor writing) {
        this.replica = replica;
        this.core = core;
        this.host = host;
        this.notes = notes;
        this.writing = writing;
        this.startedAt = host.nanos();
        this.start =
                core.hasState() ? new Base(core.applied().index(), snapshot == null ? 0 : snapshot.checksum()) : null;
        this.base = start;
        this.note = notes.read();
        this.inherited = start == null ? "" : note;
        if (start == null) {
            // Another member's snapshot may have the index of the noted one, and all of entities have one checksum.
            write("");
        }
    }

    /** Whether it cannot tell yet if the note is this release's. */
    boolean awaitsDigest() {
        return !inherited.isEmpty() && digest().isEmpty() && host.nanos() - startedAt < DIGEST_NANOS_MAX;
    }

    private String digest() {
        return core.blueprint().codec().decodingDigest();
    }

    /** Returns false if both scans must now begin, which they always do if something is suspected. */
    boolean skipsScans(boolean suspected) {
        long index = core.applied().index();
        long noted = notedIndex();
        boolean skips = !suspected && noted != NONE && noted <= index && lastForeign() <= noted;
        inherited = "";
        scannedFrom = skips ? noted : index;
        cleanAt = skips ? noted : NONE;
        due = skips;
        host.beforeEffect(new Decided(index, skips));
        return skips;
    }

    private long notedIndex() {
        Matcher matcher = INDEX.matcher(inherited);
        if (start == null || !matcher.matches()) {
            return NONE;
        }
        long index = Long.parseLong(matcher.group(1));
        return inherited.equals(noteOf(start, index)) ? index : NONE;
    }

    private long lastForeign() {
        return core.appliedState().origins().lastForeign();
    }

    /** The hash also covers the index, so a torn note matches nothing. */
    private String noteOf(Base from, long index) {
        String facts = digest() + " " + replica.id() + " " + replica.self().incarnation() + " " + from.index() + " "
                + from.checksum() + " " + index;
        return index + " " + UUID.nameUUIDFromBytes(facts.getBytes(UTF_8));
    }

    /** Another member's snapshot has replaced the state. */
    void installed() {
        installedAt = core.applied().index();
        base = null;
        inherited = "";
        scannedFrom = NONE;
        cleanAt = NONE;
    }

    /** A snapshot that this replica has encoded is durable. */
    void taken(long index, long checksum) {
        if (index > installedAt) {
            base = new Base(index, checksum);
            due = true;
        }
    }

    /** A value is unreadable, mismatched or not scanned. The next start must scan, whichever release wrote it. */
    void doubt() {
        inherited = "";
        scannedFrom = NONE;
        cleanAt = NONE;
        write("");
    }

    /** Called after each message while nothing is in doubt and no scan runs. On the hot path. */
    void step() {
        if (cleanAt == NONE && scannedFrom != NONE) {
            cleanAt = core.applied().index();
            due = true;
            host.beforeEffect(new Passed());
        }
        if (due && cleanAt != NONE && base != null && !digest().isEmpty()) {
            due = false;
            if (lastForeign() <= scannedFrom) {
                write(noteOf(base, Math.max(base.index(), cleanAt)));
            }
        }
    }

    /** The jobs may run in any order, so each writes the latest note. */
    private void write(String next) {
        if (!next.equals(note)) {
            note = next;
            writing.execute(this::writeLatest);
        }
    }

    private synchronized void writeLatest() {
        notes.write(note);
    }
}
