package io.murmuration.testkit.mutants;

import java.util.ArrayList;
import java.util.List;

/** Lists all mutants. */
final class Mutants {
    private Mutants() {}

    static List<Mutant> all() {
        List<Mutant> all = new ArrayList<>();
        all.addAll(ElectionMutants.ballots());
        all.addAll(ElectionMutants.votes());
        all.addAll(ElectionMutants.terms());
        all.addAll(ElectionMutants.reads());
        all.addAll(LogMutants.fence());
        all.addAll(LogMutants.entries());
        all.addAll(LogMutants.commitment());
        all.addAll(LogMutants.durability());
        all.addAll(LogMutants.answers());
        all.addAll(MembersMutants.changing());
        all.addAll(MembersMutants.ordering());
        all.addAll(MembersMutants.joining());
        all.addAll(LeadershipMutants.leases());
        all.addAll(LeadershipMutants.handingOver());
        all.addAll(LeadershipMutants.successors());
        all.addAll(StallMutants.resigning());
        all.addAll(StallMutants.leading());
        all.addAll(StallMutants.leases());
        all.addAll(SlowDiskMutants.leading());
        all.addAll(SlowDiskMutants.splitVotes());
        all.addAll(SlowDiskMutants.shutdowns());
        all.addAll(SlowDiskMutants.lateCommits());
        all.addAll(SimulatorMutants.wrongVerdicts());
        all.addAll(PrefixMutants.dropping());
        all.addAll(PrefixMutants.installing());
        all.addAll(PrefixMutants.recovery());
        all.addAll(ReadBackMutants.reading());
        all.addAll(ReadBackMutants.limits());
        all.addAll(SnapshotMutants.keeping());
        all.addAll(SnapshotMutants.pulling());
        all.addAll(PipelineMutants.pipelining());
        all.addAll(OtherMutants.store());
        all.addAll(JournalMutants.mark());
        all.addAll(OtherMutants.machine());
        all.addAll(ImageMutants.image());
        all.addAll(ImageMutants.expiry());
        all.addAll(ImageMutants.agreement());
        all.addAll(ReplayMutants.falseAlarms());
        all.addAll(ReplayMutants.missedChanges());
        all.addAll(OtherMutants.gateway());
        all.addAll(GroupMutants.among());
        all.addAll(GroupMutants.batching());
        all.addAll(QuiescenceMutants.quiescent());
        all.addAll(DepartureMutants.gone());
        all.addAll(UpgradeMutants.activation());
        all.addAll(UpgradeMutants.pausing());
        all.addAll(VersionMutants.activation());
        all.addAll(IncidentMutants.forks());
        all.addAll(IncidentMutants.groups());
        all.addAll(RetryMutants.retries());
        all.addAll(RetryMutants.merging());
        all.addAll(RelayMutants.all());
        all.addAll(VerifyMutants.comparing());
        all.addAll(SuccessorMutants.restores());
        all.addAll(SuccessorMutants.recoveries());
        all.addAll(ManagedMutants.timers());
        all.addAll(ManagedMutants.effects());
        all.addAll(ManagedMutants.keysAndRejections());
        all.addAll(PendingWorkMutants.overload());
        all.addAll(PendingWorkMutants.redeployment());
        all.addAll(PendingWorkMutants.handlersAndOperators());
        all.addAll(PlacementMutants.moving());
        all.addAll(PlacementMutants.secondProcess());
        all.addAll(ShardMutants.histories());
        all.addAll(ShardMutants.guards());
        all.addAll(ShardMutants.sentCommands());
        all.addAll(WaitMutants.safety());
        all.addAll(WaitMutants.liveness());
        all.addAll(EntityMutants.writing());
        all.addAll(IndexMutants.all());
        all.addAll(FeedMutants.all());
        all.addAll(PurgeMutants.all());
        all.addAll(EntityMutants.recovery());
        all.addAll(EntityMutants.transfers());
        all.addAll(EntityMutants.resources());
        all.addAll(EntityMutants.memory());
        all.addAll(EntityMutants.reuse());
        all.addAll(MemoryMutants.all());
        all.addAll(EntityMutants.folds());
        all.addAll(EntityMutants.pages());
        all.addAll(EntityMutants.unreadable());
        all.addAll(RowMutants.stored());
        all.addAll(RowMutants.leading());
        all.addAll(AvailabilityMutants.lastingFaults());
        all.addAll(AvailabilityMutants.plannedWork());
        return all;
    }
}
