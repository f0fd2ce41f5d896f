package io.murmuration.core.election;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.OptionalInt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Seeded random runs of groups of Elections. A failure reports its seed; pass it to {@link #run} to reproduce it. */
@Tag("slow")
@Tag("cpu")
final class ElectionModelTest {
    private static final int SEEDS = 60;
    private static final ElectionSettings LEASES = new ElectionSettings(Rig.T, 0, OptionalInt.of(0));

    @ParameterizedTest(name = "{0} nodes")
    @ValueSource(ints = {1, 2, 3, 5})
    void electsSafelyUnderFaultsAndStabilizesOnceTheyEnd(int size) {
        int reads = 0;
        int commits = 0;
        for (long seed = 1; seed <= SEEDS; seed++) {
            ElectionModel model = run(seed, size);
            reads += model.confirmedReads.size();
            commits += model.committed.size();
        }
        // A model in which nothing happens proves nothing.
        assertThat(commits).isGreaterThan(SEEDS);
        assertThat(reads).isGreaterThan(SEEDS);
    }

    /** The lease is as long as T, since clocks do not drift here: a shorter one would prove less. */
    @Test
    void readsUnderLeasesReturnWhatWasCommittedBefore() {
        int reads = 0;
        for (long seed = 1; seed <= 2 * SEEDS; seed++) {
            reads += run(seed, 3, LEASES).confirmedReads.size();
        }
        assertThat(reads).isGreaterThan(2 * SEEDS);
    }

    /** A leader that cannot send loses its followers, and one that cannot receive steps down. */
    @ParameterizedTest(name = "deaf: {0}")
    @ValueSource(booleans = {true, false})
    void groupWhoseLeaderIsCutOffOneWayElectsAnotherAndKeepsIt(boolean deaf) {
        for (long seed = 1; seed <= SEEDS; seed++) {
            ElectionModel model = new ElectionModel(seed, 3);
            model.quiet(6_000);
            String before = model.settledLeader();
            ModelNode cut = model.nodes.stream()
                    .filter(node -> node.peer.node().equals(before))
                    .findFirst()
                    .orElseThrow();
            cut.deaf = deaf;
            cut.mute = !deaf;

            // T until a deaf leader notices, at most 2 T until another node campaigns, and a split vote.
            model.quiet(3_000);
            String after = model.settledLeader();
            long term = model.highestTerm();
            model.quiet(15_000);

            assertThat(after).as("seed %s", seed).isNotNull().isNotEqualTo(before);
            assertThat(model.settledLeader()).as("seed %s", seed).isEqualTo(after);
            assertThat(model.highestTerm()).as("seed %s", seed).isEqualTo(term);
            cut.deaf = false;
            cut.mute = false;
            model.quiet(6_000);
            assertThat(model.settledLeader()).as("seed %s, healed", seed).isEqualTo(after);
            assertThat(model.highestTerm()).as("seed %s, healed", seed).isEqualTo(term);
        }
    }

    /** One term-and-vote write of the candidate and two of each voter happen in sequence: here 3 T and 6 T. */
    @ParameterizedTest(name = "{0} ms")
    @ValueSource(longs = {500, 1_000})
    void electsALeaderHoweverSlowTheDisksAre(long sync) {
        for (long seed = 1; seed <= SEEDS; seed++) {
            ElectionModel model = new ElectionModel(seed, 3);
            model.sync = sync;
            model.nodes.get((int) (seed % 3)).crash();
            model.kind = true;

            model.run(40 * sync);
            String leader = model.settledLeader();
            model.run(10 * sync);

            assertThat(leader).as("seed %s", seed).isNotNull();
            assertThat(model.settledLeader()).as("seed %s, later", seed).isEqualTo(leader);
        }
    }

    /** All campaign before hearing from each other, and a loser grants the next pre-vote before the votes arrive. */
    @ParameterizedTest(name = "{0} nodes, {1} ms")
    @CsvSource({"3, 500", "4, 500", "5, 500", "4, 2000"})
    void electsALeaderAmongSimultaneousCandidatesHoweverSlowTheDisksAre(int size, long sync) {
        for (long seed = 1; seed <= SEEDS; seed++) {
            ElectionModel model = new ElectionModel(seed, size);
            model.sync = sync;
            model.kind = true;

            model.run(40 * sync);

            assertThat(model.settledLeader()).as("seed %s", seed).isNotNull();
        }
    }

    private static ElectionModel run(long seed, int size) {
        return run(seed, size, ElectionSettings.of(Rig.T));
    }

    private static ElectionModel run(long seed, int size, ElectionSettings settings) {
        try {
            ElectionModel model = new ElectionModel(seed, size, settings);
            model.trouble(12_000);
            model.quiet(6_000);
            String leader = model.settledLeader();
            long term = model.highestTerm();
            assertThat(leader).as("a leader within 12 T of quiet").isNotNull();
            model.quiet(6_000);
            assertThat(model.settledLeader()).as("the leader stays").isEqualTo(leader);
            assertThat(model.highestTerm()).as("the term stays").isEqualTo(term);
            return model;
        } catch (AssertionError | RuntimeException failure) {
            throw new AssertionError("seed " + seed + ", " + size + " nodes: " + failure.getMessage(), failure);
        }
    }
}
