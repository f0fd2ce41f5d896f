package io.murmuration.testkit.mutants;

import java.util.List;
import java.util.stream.Stream;

/** Lists all mutants: one for each invariant of the simulator, and one for each of Raft's safety rules. */
final class Mutants {
    private Mutants() {}

    static List<Mutant> all() {
        return Stream.of(
                        ElectionMutants.ALL,
                        LogMutants.ALL,
                        MembersMutants.ALL,
                        MachineMutants.ALL,
                        ManagedMutants.ALL,
                        EntityMutants.ALL,
                        ShardMutants.ALL,
                        AvailabilityMutants.ALL,
                        ArchiveMutants.ALL)
                .flatMap(List::stream)
                .toList();
    }
}
