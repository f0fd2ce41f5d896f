package io.murmuration.testkit.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.testkit.sim.scenario.Registers;
import java.time.Duration;
import java.util.EnumSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Seeds that once failed. A protocol change may shift what they do, so each cause also has a core test. */
final class RegressionSeedsTest {
    /** With the faults under which the seeds failed; a further one would give them unrelated runs. */
    private static final SimulatedCluster<?> CLUSTER = SimulatedCluster.of(Registers.machine())
            .withoutEncoding()
            .faults(EnumSet.complementOf(EnumSet.of(Fault.DISTANCE)).toArray(Fault[]::new));

    private static final SimulatedCluster<?> SLOW_DISKS = CLUSTER.syncDelay(Duration.ofMillis(400));

    @ParameterizedTest
    @ValueSource(longs = {147180158, 147180547, 500006078, 500014859})
    void aCommandIsRetriedWhenItsSessionHasEnded(long seed) {
        recovers(CLUSTER.seed(seed));
    }

    @ParameterizedTest
    @ValueSource(longs = 500005069)
    void aLostSnapshotIsReplacedAfterTheDiskWasFull(long seed) {
        recovers(CLUSTER.seed(seed));
    }

    @ParameterizedTest
    @ValueSource(longs = {87, 585, 992, 1337})
    void sessionsEndAndLeadersRetireOnSlowDisks(long seed) {
        recovers(SLOW_DISKS.seed(seed));
    }

    @ParameterizedTest
    @ValueSource(longs = {70, 137, 498, 524})
    void aSlowLeaderIsNotCongestedByRetriesAndAbandonedCommands(long seed) {
        recovers(SLOW_DISKS.seed(seed));
    }

    @ParameterizedTest
    @ValueSource(longs = {498, 697, 1623})
    void votersOnSlowDisksDoNotDeposeTheLeaderThatTheyElect(long seed) {
        assertThat(BuiltInMachine.REGISTERS
                        .run(seed, cluster -> cluster.syncDelay(Duration.ofMillis(400)))
                        .answered())
                .isPositive();
    }

    @ParameterizedTest
    @ValueSource(longs = 940016488)
    void aRemovedNodeFindsTheLeaderAfterAllMembersThatItKnewHaveLeft(long seed) {
        recovers(CLUSTER.seed(seed));
    }

    @ParameterizedTest
    @ValueSource(longs = 940020414)
    void aCommitRecordIsNotAttributedToAnEntryOfThePreviousProcess(long seed) {
        recovers(CLUSTER.seed(seed));
    }

    @ParameterizedTest
    @ValueSource(longs = {970016396, 970020789})
    void anIdleLeaderResignsWhenItsCommitRecordStalls(long seed) {
        recovers(CLUSTER.seed(seed));
    }

    @ParameterizedTest
    @ValueSource(longs = 990014370)
    void aGatewayLearnsThatItsSessionEndedLongAgo(long seed) {
        assertThat(BuiltInMachine.MIXED.run(seed, cluster -> cluster).answered())
                .isPositive();
    }

    @ParameterizedTest
    @ValueSource(longs = 5014263)
    void aReplicaStartsFromASnapshotThatIsCorruptedAfterItWasRead(long seed) {
        assertThat(BuiltInMachine.MIXED.run(seed, cluster -> cluster).answered())
                .isPositive();
    }

    @ParameterizedTest
    @ValueSource(longs = 306762)
    void aStopThatBeganDuringTheFaultsEndsBeforeTheLastCalls(long seed) {
        assertThat(BuiltInMachine.MIXED.run(seed, cluster -> cluster).answered())
                .isPositive();
    }

    @ParameterizedTest
    @ValueSource(longs = {1129, 1700})
    void changesAreWrittenWhileAMachineIsBehindAnUnneededDownload(long seed) {
        assertThat(BuiltInMachine.ENTITIES
                        .run(
                                seed,
                                cluster -> cluster.nodes(3).groups(1).callers(3).lasting(Duration.ofSeconds(6)))
                        .answered())
                .isPositive();
    }

    @ParameterizedTest
    @ValueSource(longs = 390)
    void aSecondProcessIsNotAddedToThePlacementGroupInPlaceOfTheFirst(long seed) {
        assertThat(BuiltInMachine.SHARDS.run(seed, cluster -> cluster).answered())
                .isPositive();
    }

    private static void recovers(SimulatedCluster<?> cluster) {
        assertThat(cluster.run(Registers::next).answered()).isPositive();
    }
}
