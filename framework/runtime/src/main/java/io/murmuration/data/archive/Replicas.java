package io.murmuration.data.archive;

import io.murmuration.data.archive.ArchiveSource.Position;
import io.murmuration.data.archive.ArchiveSource.Replica;
import io.murmuration.data.archive.ArchiveSource.Survey;
import io.murmuration.data.archive.ArchiveSource.Unavailable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Chooses among the replicas of a survey. Immutable. */
final class Replicas {
    /** A position, with the replica that has reported it. That replica has the group's current history. */
    record Located(Replica replica, Position position) {}

    private final Survey survey;
    private final Map<String, List<Replica>> byGroup;

    Replicas(Survey survey) {
        this.survey = survey;
        this.byGroup = survey.replicas().stream().collect(Collectors.groupingBy(Replica::group));
    }

    Survey survey() {
        return survey;
    }

    /** Healthy replicas come first. Among them, the preferred node's does, and then those of followers. */
    List<Replica> of(String group, @Nullable String preferred) {
        return byGroup.getOrDefault(group, List.of()).stream()
                .sorted(Comparator.comparing((Replica replica) -> !replica.serves())
                        .thenComparing(replica -> !replica.node().equals(preferred))
                        .thenComparing(Replica::leads))
                .toList();
    }

    List<Replica> serving(String group, @Nullable String preferred) {
        return of(group, preferred).stream().filter(Replica::serves).toList();
    }

    Located locate(ArchiveSource source, String group, @Nullable String preferred) throws Unavailable {
        List<String> failures = new ArrayList<>();
        for (Replica replica : serving(group, preferred)) {
            try {
                return new Located(replica, source.position(replica));
            } catch (Unavailable failure) {
                failures.add(String.valueOf(failure.getMessage()));
            }
        }
        throw unavailable(group, failures);
    }

    /** The error after all healthy replicas have been tried. */
    Unavailable unavailable(String group, List<String> failures) {
        if (!failures.isEmpty()) {
            return new Unavailable("Group " + group + " is unavailable. " + failures.get(0));
        }
        return new Unavailable("None of the known nodes has a healthy replica of " + group + "."
                + survey.failures().stream()
                        .limit(3)
                        .map(failure -> " " + failure)
                        .collect(Collectors.joining())
                + " List all nodes in --url or add --discover, and check them with murmuration explain.");
    }
}
