package io.murmuration.persistence.journal;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Knows which segments must disappear, because they may hold deleted records. Their live records are copied forward,
 * and their files are not reused. Nothing of this is stored, so a scrub begins again after a restart. Used by the
 * writer thread only.
 */
final class Scrubber {
    private static final int IDS_MAX = 64;

    enum Progress {
        COPYING,
        /** A replay still reads a dead segment. */
        WAITING,
        DONE
    }

    /** The first clean segment of each recent scrub. All shards of a service share one, and so one rewrite. */
    private final Map<UUID, Long> firstClean = new LinkedHashMap<>();

    private long condemnedBelow;

    boolean hasBegun(UUID id) {
        return firstClean.containsKey(id);
    }

    void begin(UUID id, long nextSegment) {
        condemnedBelow = nextSegment;
        firstClean.put(id, nextSegment);
        if (firstClean.size() > IDS_MAX) {
            firstClean.remove(firstClean.keySet().iterator().next());
        }
    }

    boolean condemns(Segment segment) {
        return segment.id().number() < condemnedBelow;
    }

    /** The oldest condemned segment that has live records, or null. */
    @Nullable
    Segment nextSource(JournalIndex index) {
        return condemnedBelow == 0
                ? null
                : index.segments().stream()
                        .filter(segment -> condemns(segment) && !segment.isDead())
                        .findFirst()
                        .orElse(null);
    }

    Progress progress(UUID id, JournalIndex index) {
        if (index.segments().get(0).id().number() >= firstClean.getOrDefault(id, condemnedBelow)) {
            return Progress.DONE;
        }
        return nextSource(index) == null ? Progress.WAITING : Progress.COPYING;
    }
}
