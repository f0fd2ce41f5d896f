package io.murmuration.testkit.sim.node;

import io.murmuration.actor.driver.CleanScans;
import io.murmuration.actor.driver.ScanNotes;
import io.murmuration.testkit.sim.model.Invariant;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Stores the notes of one node's scans, and checks each skipped scan against what has happened on that node. It takes
 * the release of a result from its leader's fold, and never reads a note or a mark. Not thread-safe.
 */
final class SimScans implements ScanNotes {
    private final SimNode node;
    private final List<Scan> passed = new ArrayList<>();
    private final List<Install> installs = new ArrayList<>();
    private final NavigableMap<Long, Integer> releasesOfResults = new TreeMap<>();
    private @Nullable Scan running;

    /** It outlasts even a wipe or a restore of the disk, which is the worst case. */
    private String note = "";

    private record Scan(@Nullable UUID group, int release, long index) {}

    /** {@code scans} is the number of those that had passed before it. */
    private record Install(long index, int scans) {}

    SimScans(SimNode node) {
        this.node = node;
    }

    @Override
    public String read() {
        return note;
    }

    @Override
    public void write(String next) {
        note = next;
    }

    void committed(long index, int release) {
        releasesOfResults.put(index, release);
    }

    /** After a rollback of the group, an index can have another entry. */
    void committedWithoutResult(long index) {
        releasesOfResults.remove(index);
    }

    void installed(long index) {
        installs.add(new Install(index, passed.size()));
    }

    /** Returns whether the effect concerns the scans. */
    boolean observe(Object effect) {
        if (effect instanceof CleanScans.Decided decided) {
            running = decided.skips() ? null : new Scan(node.groupId(), node.release(), decided.index());
            if (decided.skips()) {
                requireScanned(decided.index());
            }
        } else if (effect instanceof CleanScans.Passed) {
            passed.add(Objects.requireNonNull(running));
        }
        return effect instanceof CleanScans.Decided || effect instanceof CleanScans.Passed;
    }

    private void requireScanned(long index) {
        for (int at = 0; at < passed.size(); at++) {
            if (covers(at, index)) {
                return;
            }
        }
        throw Invariant.SCANNED.violatedBy(node.label() + " skips its scan at index " + index + " with release "
                + node.release() + ", after the scans " + passed + " and the installations " + installs + ".");
    }

    private boolean covers(int number, long index) {
        Scan scan = passed.get(number);
        return Objects.equals(scan.group(), node.groupId())
                && scan.release() == node.release()
                && scan.index() <= index
                && releasesOfResults.subMap(scan.index(), false, index, true).values().stream()
                        .allMatch(release -> release == scan.release())
                && installs.stream()
                        .noneMatch(install ->
                                install.scans() > number && install.index() > scan.index() && install.index() <= index);
    }
}
