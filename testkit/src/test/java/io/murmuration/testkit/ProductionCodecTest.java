package io.murmuration.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;
import io.murmuration.testkit.sim.SimulatedCluster;
import io.murmuration.testkit.sim.Violation;
import io.murmuration.testkit.sim.Workload;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** By default, the testkit and the simulator reject the values that a production node would reject. */
class ProductionCodecTest {

    record Book(SortedSet<String> bids) {}

    record Bid(String price) implements Command<Integer> {}

    record Rank(String price) implements Command<SortedSet<String>> {}

    private static SortedSet<String> with(SortedSet<String> bids, String price) {
        SortedSet<String> next = new TreeSet<>(bids);
        next.add(price);
        return next;
    }

    private static StateMachine<Book> book(Comparator<String> order) {
        return StateMachine.startingFrom(new Book(new TreeSet<>(order)))
                .on(
                        Bid.class,
                        (book, bid, meta) -> Applied.of(
                                new Book(with(book.bids(), bid.price())),
                                book.bids().size()))
                .covering(Bid.class);
    }

    private static final Workload BIDS = (random, caller) -> new Bid("p".repeat(random.nextInt(20)));

    @Test
    void theTestKitFindsAStateThatASnapshotWouldChange() {
        StateMachineTestKit<Book> byLength = StateMachineTestKit.of(book(Comparator.comparingInt(String::length)));

        assertThatThrownBy(() -> byLength.when(new Bid("a")))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("Book.bids came back without its comparator");
        byLength.withoutEncoding().when(new Bid("a")).thenReply(0);
        StateMachineTestKit.of(book(Comparator.reverseOrder()))
                .when(new Bid("a"))
                .thenReply(0);
    }

    @Test
    void theSimulatorFindsAStateThatASnapshotWouldChange() {
        assertThatThrownBy(() -> SimulatedCluster.of(book(Comparator.comparingInt(String::length)))
                        .faults()
                        .run(BIDS))
                .isInstanceOfSatisfying(
                        Violation.class, found -> assertThat(found.invariant()).isEqualTo("ENCODING"))
                .hasMessageContaining("Book.bids");
    }

    @Test
    void theSimulatorFindsAReplyThatWouldChange() {
        StateMachine<Long> ranks = StateMachine.startingFrom(0L)
                .on(
                        Rank.class,
                        (count, rank, meta) -> Applied.of(
                                count, with(new TreeSet<>(Comparator.comparingInt(String::length)), rank.price())))
                .covering(Rank.class);

        assertThatThrownBy(() -> SimulatedCluster.of(ranks).faults().run((random, caller) -> new Rank("a")))
                .isInstanceOf(Violation.class)
                .hasMessageContaining("comparator");
    }

    @Test
    void aStateOfMutableCollectionsSurvivesAllFaults() {
        for (long seed = 1; seed <= 10; seed++) {
            assertThat(SimulatedCluster.of(book(Comparator.reverseOrder()))
                            .nodes(3)
                            .seed(seed)
                            .run(BIDS)
                            .steps())
                    .isPositive();
        }
    }

    @Test
    void machineThatANodeWouldRefuseIsRefusedWithTheRemedy() {
        StateMachine<List<Long>> bare = StateMachine.startingFrom(List.<Long>of())
                .on(Bid.class, (state, bid, meta) -> Applied.of(state, 0))
                .covering(Bid.class);

        assertThatThrownBy(() -> StateMachineTestKit.of(bare).when(new Bid("a")))
                .hasMessageContainingAll("Wrap it in a record", "withoutEncoding()");
    }
}
