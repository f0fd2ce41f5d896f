package io.murmuration.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.testkit.sim.SimulatedCluster;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.Done;
import org.junit.jupiter.api.Test;

/** Pekko's Done passes the production codec as the reply to a command and to a query. */
class DoneReplyTest {
    record Count() implements Command<Done> {}

    record Ping() implements Query<Done> {}

    private static final StateMachine<Long> MACHINE = StateMachine.startingFrom(0L)
            .on(Count.class, (count, command, meta) -> Applied.of(count + 1, Done.done()))
            .answering(Ping.class, (count, ping) -> Done.done())
            .covering(Count.class, Ping.class);

    @Test
    void passesTheTestKit() {
        StateMachineTestKit.of(MACHINE)
                .when(new Count())
                .thenReply(Done.done())
                .and()
                .whenAsked(new Ping())
                .thenAnswer(Done.done());
    }

    @Test
    void passesTheSimulator() {
        AtomicLong highest = new AtomicLong();

        SimulatedCluster.of(MACHINE)
                .seed(1)
                .faults()
                .always("counts", count -> highest.accumulateAndGet(count, Math::max) >= count)
                .run((random, caller) -> new Count());

        assertThat(highest).hasPositiveValue();
    }
}
