package io.murmuration.compatibility.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.persistence.JournalInspection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Where each of the {@link StoredKinds} occurs in the data directories of one release. */
final class Samples {
    private final Map<String, Occurrences> byKind = new TreeMap<>();
    private final Set<String> recordVersions = new TreeSet<>();

    private record Occurrences(int count, String first) {}

    private Samples() {}

    /** Reads every record of every node, and requires intact files. */
    static Samples of(Release release, Path scratch) throws IOException {
        Samples samples = new Samples();
        for (Path archive : ReleasedData.archivesOf(release)) {
            Path data = scratch.resolve(archive.getFileName().toString());
            Zip.extract(archive, data);
            try (Stream<Path> files = Files.walk(data)) {
                files.filter(file -> file.endsWith("node.id"))
                        .map(Path::getParent)
                        .sorted()
                        .toList()
                        .forEach(node -> samples.read(
                                node, scratch.relativize(node).toString().replace('\\', '/')));
            }
        }
        return samples;
    }

    Set<String> kinds() {
        return byKind.keySet();
    }

    /** All versions that this build reads of the records that occur. */
    Set<String> recordVersions() {
        return recordVersions;
    }

    List<String> lines() {
        return byKind.entrySet().stream()
                .map(kind ->
                        "%s: %d, first in %s".formatted(kind.getKey(), kind.getValue().count, kind.getValue().first))
                .toList();
    }

    private void read(Path node, String name) {
        try (JournalInspection journal = JournalInspection.of(node)) {
            assertThat(journal.damages()).as(name).isEmpty();
            assertThat(node.getFileName()).hasToString(journal.node());
            for (Journals.Stored stored : Journals.recordsOf(journal)) {
                at(name + " " + stored.stream() + " " + stored.sequenceNr()).add(stored);
                StoredKinds.versionsOf(stored.record()).forEach(recordVersions::add);
            }
            journal.snapshots()
                    .forEach(snapshot ->
                            at(name + " " + snapshot.persistenceId()).addSnapshot(snapshot.beginning()));
        }
    }

    private StoredKinds at(String place) {
        return new StoredKinds(kind -> byKind.merge(
                kind, new Occurrences(1, place), (before, _) -> new Occurrences(before.count + 1, before.first)));
    }
}
