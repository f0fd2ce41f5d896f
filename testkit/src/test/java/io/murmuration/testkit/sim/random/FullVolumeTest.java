package io.murmuration.testkit.sim.random;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.DiskLevel;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.StateMachine;
import io.murmuration.testkit.sim.model.SimCall;
import io.murmuration.testkit.sim.model.SimCodec;
import io.murmuration.testkit.sim.model.SimGroup;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.SimVolume;
import io.murmuration.testkit.sim.node.Trace;
import io.murmuration.testkit.sim.profile.SimRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Callers fill small volumes, whose free space follows from what the simulated replicas store. */
@Tag("slow")
@Tag("cpu")
final class FullVolumeTest {
    private static final long T = ScriptedRun.T;
    private static final int VOLUME_BYTES = 1 << 20;
    private static final int DOC_BYTES = 8_000;

    /** A seed whose settings never make a snapshot due. */
    private static final long RARE_SNAPSHOTS = 21;

    record Doc(int bytes) implements SimCodec.Sized {}

    /** A size of 0 deletes. */
    record Put(String key, int bytes) implements Command<Void> {}

    private static final StateMachine<Entities<Doc>> DOCS = Entities.startingFrom(new Doc(0), Put.class, Put::key)
            .on(
                    Put.class,
                    (doc, put, meta) -> put.bytes() == 0 ? Applied.of(doc).delete() : Applied.of(new Doc(put.bytes())))
            .build();

    /** Its folds add far more than their commands hold. */
    private final StateMachine<Map<String, String>> plain = StateMachine.startingFrom(Map.<String, String>of())
            .on(Put.class, (docs, put, meta) -> {
                this.folds++;
                Map<String, String> next = new HashMap<>(docs);
                next.compute(put.key(), (key, old) -> put.bytes() == 0 ? null : "x".repeat(put.bytes()));
                return Applied.of(Map.copyOf(next));
            })
            .covering(Put.class);

    private final List<String> stored = new ArrayList<>();
    private final Set<DiskLevel> levels = EnumSet.noneOf(DiskLevel.class);
    private Simulation simulation;
    private RunningGroup group;
    private Put next;
    private boolean inHeap;
    private int keys;
    private int folds;
    private long seed;
    private long leastFree = Long.MAX_VALUE;

    private void start(long seed) {
        start(seed, DOCS, DOC_BYTES / 2);
    }

    private void start(long seed, StateMachine<?> machine, int commandBytes) {
        this.seed = seed;
        SimGroup named = SimGroup.of(List.of("n1", "n2", "n3"), machine, Duration.ofNanos(T), List.of());
        SimApplication application =
                new SimApplication((random, caller) -> next, (random, command) -> "key" + keys++, Map.of());
        simulation = new Simulation(named, 1, Set.of(), 1, application, seed, new Trace(null));
        group = simulation.groups().get(0);
        if (seed % 2 == 1) {
            // With little heap, every change causes a snapshot.
            simulation.tables().calm();
        }
        if (inHeap) {
            simulation.tables().alwaysInHeap();
        }
        named.codec().weigh(commandBytes);
        for (SimNode node : group.nodes()) {
            volume(node).resize(VOLUME_BYTES);
            node.host().start();
        }
        simulation.engine().runFor(20 * T);
    }

    private static SimVolume volume(SimNode node) {
        return node.host().volume();
    }

    private void pass(long nanos) {
        for (long left = nanos; left > 0; left -= T / 5) {
            simulation.engine().runFor(T / 5);
            for (SimNode node : group.nodes()) {
                leastFree = Math.min(leastFree, volume(node).freeBytes());
                node.disk().deleteObsolete();
                volume(node).measure();
                levels.add(volume(node).space().status().level());
            }
        }
    }

    private void await(String what, BooleanSupplier holds) {
        for (int step = 0; !holds.getAsBoolean(); step++) {
            assertThat(step).as(what).isLessThan(150);
            pass(T / 5);
        }
    }

    private SimNode leader() {
        await("a leader", () -> group.nodes().stream().anyMatch(SimNode::leads));
        return group.nodes().stream().filter(SimNode::leads).findFirst().orElseThrow();
    }

    private List<SimNode> followers() {
        SimNode leader = leader();
        return group.nodes().stream().filter(node -> node != leader).toList();
    }

    /** Requires answers to the command and to a read. Returns whether the command was applied. */
    private boolean ask(Put put) {
        next = put;
        List<SimCall> history = group.clients().history();
        int before = history.size();
        group.clients().close();
        group.clients().lastCalls(List.of(leader()));
        await("the answers", () -> group.clients().open() == 0);
        for (SimCall call : history.subList(before, history.size())) {
            assertThat(call.status)
                    .as("%s with seed %d: %s", call, seed, call.failure)
                    .isEqualTo(SimCall.Status.OK);
        }
        return !FillingVolumes.refused(history.get(before));
    }

    private boolean add() {
        String key = "doc" + keys;
        return ask(new Put(key, DOC_BYTES)) && stored.add(key);
    }

    private void delete(int count) {
        for (int deleted = 0; deleted < count; deleted++) {
            assertThat(ask(new Put(stored.remove(0), 0)))
                    .as("a deletion passes")
                    .isTrue();
        }
    }

    private void fillAndDelete(long seed, int bursts) {
        start(seed);
        SimRandom random = SimRandom.named(seed, "test");
        group.nodes().forEach(node -> volume(node).leave(VOLUME_BYTES - random.nextInt(VOLUME_BYTES / 32)));
        for (int refused = 0; refused < 20; refused += add() ? 0 : 1) {
            assertThat(leastFree).as("the least free space with seed %d", seed).isPositive();
        }
        for (int burst = 0; burst < bursts; burst++) {
            group.clients().lastCommands(Collections.nCopies(6, leader()));
            await("the refusals", () -> group.clients().open() == 0);
        }
        assertThat(levels).contains(DiskLevel.LOW, DiskLevel.FULL);
        assertThat(stored.size() * DOC_BYTES).isGreaterThan(VOLUME_BYTES / 4);
        if (random.nextBoolean()) {
            simulation.kill(random.pick(group.nodes()), "SIGKILL", T);
            pass(10 * T);
        }

        delete(stored.size() / 2);
        pass(15 * T);

        assertThat(add()).as("growth resumes with seed %d", seed).isTrue();
        assertThat(leastFree).isPositive();
    }

    @Test
    void growthIsRefusedInTimeAndResumesAfterDeletions() {
        fillAndDelete(RARE_SNAPSHOTS, 40);
    }

    @Test
    void theSameHoldsForRandomStoragesVolumesAndCrashes() {
        for (long seed = 16; seed < 16 + Integer.getInteger("volume.seeds", 2); seed++) {
            new FullVolumeTest().fillAndDelete(seed, 5);
        }
    }

    @Test
    void aPlainStateWithoutASnapshotMayOnlyShrinkOnAFullVolume() {
        start(RARE_SNAPSHOTS, plain, 0);
        while (stored.size() < 5) {
            assertThat(add()).isTrue();
        }
        leaveOnAll(VOLUME_BYTES / 20);
        assertThat(add()).isFalse();
        delete(5);
    }

    @Test
    void theDryRunsOfAPlainStateEndWithEachShortage() {
        start(RARE_SNAPSHOTS, plain, 0);
        while (stored.size() < 10) {
            assertThat(add()).isTrue();
        }
        int usual = foldsOfOneCommand();

        for (int shortage = 0; shortage < 2; shortage++) {
            leaveOnAll(VOLUME_BYTES / 20);
            assertThat(add()).isFalse();
            assertThat(foldsOfOneCommand()).isGreaterThan(usual);

            leaveOnAll(VOLUME_BYTES);
            assertThat(foldsOfOneCommand()).isEqualTo(usual);
        }
    }

    private int foldsOfOneCommand() {
        pass(T);
        folds = 0;
        delete(1);
        pass(T);
        return folds;
    }

    @Test
    void aPlainStateThatOutgrowsItsLogCountsTowardTheReserve() {
        start(RARE_SNAPSHOTS, plain, 0);
        assertThat(ask(new Put("large", VOLUME_BYTES / 2))).isTrue();
        pass(2 * T);
        assertThat(group.nodes())
                .allMatch(node -> volume(node).space().status().level().reaches(DiskLevel.FULL));
        assertThat(add()).isFalse();
        assertThat(ask(new Put("large", 0))).isTrue();
        pass(2 * T);
        assertThat(add()).isTrue();
    }

    @Test
    void deletionsPassAFullLogUntilTheSnapshotFits() {
        fillLogsAndLeave(VOLUME_BYTES / 12);
        assertThat(add()).isFalse();
        delete(stored.size());
        pass(15 * T);
        assertThat(add()).isTrue();
        assertThat(leastFree).isPositive();
    }

    @Test
    void aLogWithoutRoomForADeletionNamesTheDisk() {
        fillLogsAndLeave(VOLUME_BYTES / 40);
        List<SimCall> history = group.clients().history();
        next = new Put(stored.get(0), 0);
        group.clients().lastCommands(List.of(leader()));
        SimCall deletion = history.get(history.size() - 1);
        for (int step = 0; step < 200 && deletion.failure == null; step++) {
            pass(T);
        }
        assertThat(deletion.failure).hasMessageContaining("no disk space for its log");
        assertThat(leastFree).isPositive();
    }

    /** Other files arrive when the logs hold more than even a follower may keep on a full volume. */
    private void fillLogsAndLeave(long freeBytes) {
        inHeap = true;
        start(RARE_SNAPSHOTS, DOCS, 0);
        group.nodes().forEach(node -> volume(node).resize(64L * VOLUME_BYTES));
        pass(2 * T);
        while (stored.size() < 20) {
            assertThat(add()).isTrue();
        }
        group.nodes().forEach(node -> volume(node).resize(VOLUME_BYTES));
        leaveOnAll(freeBytes);
    }

    private void leaveOnAll(long freeBytes) {
        group.nodes().forEach(node -> volume(node).leave(freeBytes));
        pass(3 * T);
    }

    @Test
    void oneDeletionInAnIdleGroupFreesItsSpace() {
        start(RARE_SNAPSHOTS);
        ask(new Put("large", VOLUME_BYTES / 5));
        while (stored.size() < 10) {
            assertThat(add()).isTrue();
        }
        pass(5 * T);
        group.nodes().forEach(node -> volume(node).leave(VOLUME_BYTES / 10 * 3));
        pass(15 * T);
        assertThat(add()).isFalse();

        assertThat(ask(new Put("large", 0))).isTrue();
        pass(15 * T);

        assertThat(add()).isTrue();
    }

    @Test
    void theGroupGrowsWhileAQuorumOfRunningVotersHasRoom() {
        start(1);
        List<SimNode> followers = followers();
        assertThat(addsWith(followers.get(0), VOLUME_BYTES / 10)).isTrue();
        assertThat(addsWith(followers.get(1), VOLUME_BYTES / 10)).isFalse();
        assertThat(addsWith(followers.get(1), VOLUME_BYTES)).isTrue();

        simulation.kill(followers.get(1), "SIGKILL", 100 * T);
        pass(10 * T);

        assertThat(add()).isFalse();
        delete(2);
    }

    private boolean addsWith(SimNode node, long freeBytes) {
        volume(node).leave(freeBytes);
        pass(T);
        return add();
    }

    @Test
    void aFullLeaderGivesWayBeforeItFailsAndLaterCatchesUp() {
        start(1);
        SimNode full = leader();
        assertThat(addsWith(full, VOLUME_BYTES / 20)).isTrue();
        pass(2 * T);
        assertThat(leader()).isNotSameAs(full);
        assertThat(leastFree).isPositive();

        while (stored.size() < 15) {
            assertThat(add()).isTrue();
        }
        assertThat(leastFree).isNotPositive();

        volume(full).leave(VOLUME_BYTES);
        awaitCatchUp(full);
    }

    @Test
    void leadersThatAreExhaustedInTurnGiveWayEverMoreRarely() {
        start(1);
        int transfers = 0;
        for (int round = 0; round < 30; round++) {
            SimNode before = leader();
            group.nodes().forEach(node -> volume(node).leave(VOLUME_BYTES / (node == before ? 20 : 9)));
            pass(T);
            ask(new Put("absent", 0));
            pass(T);
            transfers += leader() == before ? 0 : 1;
        }
        assertThat(transfers).isBetween(3, 15);
    }

    @Test
    void aRefillThatDoesNotFitLeavesRoomForTheJournal() {
        start(1);
        SimNode behind = followers().get(0);
        simulation.kill(behind, "SIGKILL", 25 * T);
        pass(12 * T);
        while (stored.size() < 30) {
            assertThat(add()).isTrue();
        }
        volume(behind).resize(16L * VOLUME_BYTES);
        volume(behind).leave(15 * DOC_BYTES);
        long process = behind.host().process();
        pass(15 * T);
        assertThat(leastFree).isPositive();
        assertThat(behind.host().process()).isEqualTo(process + 1);
        pass(20 * T);
        long instance = behind.instanceOf(ActorKind.SNAPSHOTS);
        pass(60 * T);
        assertThat(behind.instanceOf(ActorKind.SNAPSHOTS))
                .as("no further attempt fails")
                .isEqualTo(instance);

        volume(behind).leave(16L * VOLUME_BYTES);
        awaitCatchUp(behind);
    }

    private void awaitCatchUp(SimNode node) {
        await(
                "the catch-up",
                () -> node.machine() != null
                        && node.machine().applied().equals(leader().machine().applied()));
    }
}
