package io.murmuration.compatibility.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** This build reads every record that a release has recorded, and those records include all {@link StoredKinds}. */
final class RecordedFormatsTest {
    /** What this build reads, although no release writes it to a journal. */
    private static final Set<String> NEVER_STORED = Set.of(
            "EntriesAppended 2", // It predates the first release.
            "Cause KEY_REUSED", // Each replica derives it, and only replies have it.
            "OnClock"); // Only stored timers have it, which ReleasedUndoIT reads.

    /** What has been added since a release. The next release must record it. */
    private static final Map<Release, Set<String>> ADDED_AFTER = Map.of(Release.V0_6_0, Set.of());

    private static final Map<Release, Samples> SAMPLES = new EnumMap<>(Release.class);

    @BeforeAll
    static void readAllJournals(@TempDir Path scratch) throws IOException {
        for (Release release : Release.values()) {
            SAMPLES.put(release, Samples.of(release, scratch));
        }
    }

    /** Fails if two codes are swapped, even if both kinds still occur. */
    @ParameterizedTest
    @EnumSource(Release.class)
    void findsEachKindWhereTheReleaseHasStoredIt(Release release) throws IOException {
        assertThat(SAMPLES.get(release).lines()).containsAll(Files.readAllLines(ReleasedData.samplesOf(release)));
    }

    @Test
    void eachKindOfEntryAndRecordHasASample() {
        Set<String> missing = StoredKinds.all();
        SAMPLES.values().forEach(samples -> missing.addAll(samples.recordVersions()));
        SAMPLES.values().forEach(samples -> missing.removeAll(samples.kinds()));
        Set<String> excused = new HashSet<>(NEVER_STORED);
        excused.addAll(ADDED_AFTER.getOrDefault(Release.NEWEST, Set.of()));

        assertThat(missing)
                .as("kinds without a sample: let a writer store them, and list them in ADDED_AFTER until the release")
                .containsExactlyInAnyOrderElementsOf(excused);
    }
}
